/** The agent as a pod on the example's real node, from the Helm chart with the values that `init` writes. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { homeostatIn } from '../../test/e2e/fixture/approving-owner.ts';
import { adminShell, exampleDir, kubeconfig } from '../../test/e2e/kubernetes/cluster.ts';
import { initArguments } from '../faults/engines.ts';
import { incidentsPath, type Stage, type StormOptions } from './stage.ts';

const ctr = `ctr -a ${exampleDir}/.run/containerd.sock -n k8s.io`;
const kubectl = 'kubectl -n homeostat';
const receiverPort = 9099;
/** Runs beside the agent, and prints each message. */
const receiver = `http.createServer(async (request, reply) => {
  console.log(JSON.stringify({ atMs: Date.now(), ...(await require('stream/consumers').json(request)) }));
  reply.end();
}).listen(${receiverPort}, '127.0.0.1')`;

async function importImage(folder: string): Promise<string> {
  const archive = join(folder, 'homeostat.tar');
  await adminShell(`node tools/image.ts --out ${folder}; ${ctr} images import ${archive}; rm ${archive}`);
  return adminShell(`${ctr} images ls -q | grep /homeostat:`);
}

export async function installAgent(opened: AsyncDisposableStack, { folder, policy }: StormOptions) {
  const image = await importImage(folder);
  const said = await homeostatIn(folder, ...initArguments(['--kubeconfig', kubeconfig], null, '.', policy));
  writeFileSync(join(folder, 'init.txt'), said);
  const values = {
    image,
    // The example has no storage class. Its volumes are held in memory, which would count toward the pod's limit.
    persistence: { enabled: false },
    config: { notify: { webhookUrl: `http://127.0.0.1:${receiverPort}` } },
    sidecars: [{ name: 'receiver', image, command: ['node', '-e', receiver] }],
  };
  const install = `helm install homeostat charts/homeostat -n homeostat --create-namespace --wait`;
  await adminShell(`${install} -f ${folder}/helm-values.yaml -f -`, JSON.stringify(values));
  const podUid = () => adminShell(`${kubectl} get pods -o jsonpath='{.items[*].metadata.uid}'`);
  const firstUid = await podUid();
  opened.defer(async () => {
    const [run, uid] = [`${exampleDir}/.run`, await podUid()];
    await adminShell(`cp -r ${run}/kubelet/pods/${uid}/volumes/kubernetes.io~empty-dir/state/state ${folder}
      cat ${run}/pod-logs/homeostat_*_${uid}/agent/* >${folder}/agent.log
      helm uninstall homeostat -n homeostat; ${kubectl} delete pods --all --grace-period=1`);
  });

  const status = (field: string) =>
    adminShell(`${kubectl} get pods -o jsonpath='{.items[*].status.containerStatuses[?(@.name=="agent")].${field}}'`);
  let pid: number | null = null;
  return {
    /** Null while its container is not running. */
    async pid(): Promise<number | null> {
      if (pid !== null && existsSync(`/proc/${pid}`)) return pid;
      const id = (await status('containerID')).replace('containerd://', '');
      const found = new RegExp(`^${id}\\s+(\\d+)\\s+RUNNING`, 'm').exec(await adminShell(`${ctr} tasks ls`));
      pid = found && Number(found[1]);
      return pid;
    },
    approve: (args) => adminShell(`${kubectl} exec deploy/homeostat -c agent -- homeostat approve ${args.join(' ')}`),
    restarts: async () => Number(await status('restartCount')) + Number((await podUid()) !== firstUid),
    messages: async () =>
      (await adminShell(`${kubectl} logs deploy/homeostat -c receiver`))
        .split('\n')
        .flatMap((line) => (line === '' ? [] : [JSON.parse(line)])),
    async incidents() {
      const script = `fetch("http://127.0.0.1:7070${incidentsPath}").then((answer) => answer.text()).then(console.log)`;
      return JSON.parse(await adminShell(`${kubectl} exec deploy/homeostat -c receiver -- node -e '${script}'`))
        .incidents;
    },
  } satisfies Partial<Stage> & { pid: unknown };
}
