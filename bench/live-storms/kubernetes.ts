/** The example's real control plane, with simulated nodes and applications in place of the example's own. */
import { existsSync, readFileSync } from 'node:fs';
import { until } from '../../test/e2e/fixture/until.ts';
import { adminShell, exampleDir, kubeconfig, TestNamespace } from '../../test/e2e/kubernetes/cluster.ts';
import {
  podsPerDeployment,
  simulatedNode,
  startSimulatedApps,
  widerServiceRange,
} from '../../test/e2e/kubernetes/simulated-apps.ts';
import { installAgent } from './agent-pod.ts';
import type { Stage, StormOptions } from './stage.ts';

const podsPerNamespace = 1_000;
/** The default of Kubernetes. The example's is shorter. */
const nodeGraceS = 50;

const settings = `. ${exampleDir}/settings.sh`;

const nameOfNode = (index: number) => `sim-${index}`;
/** Every tenth node has a KWOK of its own, whose end is that of their kubelets. */
const isDoomed = (index: number) => index % 10 === 0;
const startDoomedKwok = `start doomed-kwok $programs/kwok --kubeconfig=$KUBECONFIG --manage-all-nodes=false \\
  --config=$programs/kwok.yaml --config=$here/missing-image.yaml --node-lease-duration-seconds=${nodeGraceS / 2} \\
  --manage-nodes-with-annotation-selector=kwok.x-k8s.io/node=doomed`;

function nodeAt(index: number): object {
  const name = nameOfNode(index);
  const labels = { type: 'fake', 'kubernetes.io/hostname': name, 'topology.kubernetes.io/zone': `zone-${index % 3}` };
  // Addresses that RFC 2544 sets aside for benchmarks.
  const podCIDR = `198.${18 + (index >> 8)}.${index % 256}.0/24`;
  const spec = { podCIDR, taints: [{ key: 'type', value: 'fake', effect: 'NoSchedule' }] };
  return simulatedNode(name, { labels, spec, kwok: isDoomed(index) ? 'doomed' : 'fake' });
}

/** Each application's Deployment, by `namespace/name`, and whether all its pods are of its current version and ready. */
async function readDeployments(): Promise<ReadonlyMap<string, boolean>> {
  const fields =
    '{.metadata.namespace}/{.metadata.name} {.status.replicas} {.status.updatedReplicas} {.status.readyReplicas}';
  const lines = await adminShell(`kubectl get deployments -A -o jsonpath='{range .items[*]}${fields}{"\\n"}{end}'`);
  const rows = lines.split('\n').map((line) => line.split(' '));
  const areFull = (counts: string[]) => counts.filter((count) => Number(count) === podsPerDeployment).length === 3;
  return new Map(rows.filter(([id]) => id!.includes('/app-')).map(([id, ...counts]) => [id!, areFull(counts)]));
}

const isWhole = async () => (await readDeployments()).values().every(Boolean);

export const endCluster = async () => void (await adminShell(`${exampleDir}/down`));
export const isClusterUp = () => existsSync(kubeconfig);

async function startCluster({ pods, nodes }: StormOptions): Promise<void> {
  await adminShell(`${exampleDir}/build helm; NODE_GRACE_S=${nodeGraceS} ${exampleDir}/up
    ${settings}; stop load; ${startDoomedKwok}
    kubectl delete namespace orders shop; kubectl delete nodes -l type=fake`);
  const items = [widerServiceRange, ...Array.from({ length: nodes }, (_, index) => nodeAt(index))];
  await adminShell('kubectl create -f -', JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  for (let left = pods; left > 0; left -= podsPerNamespace)
    await startSimulatedApps(await TestNamespace.create(), Math.min(left, podsPerNamespace));
}

/** Storms share the cluster, which takes minutes to fill. Each gets a new agent, once the last one's faults have passed. */
async function stageCluster(opened: AsyncDisposableStack, options: StormOptions) {
  if (!isClusterUp()) await startCluster(options);
  const nodes = (await adminShell('kubectl get nodes -l type=fake -o name')).split('\n').length;
  if (nodes !== options.nodes || (await readDeployments()).size * podsPerDeployment !== options.pods)
    throw new Error(`another cluster is running; end it with ${exampleDir}/down`);
  await until('every Deployment is ready', 900_000, isWhole, undefined, 5_000);
  const { pid, ...agent } = await installAgent(opened, options);
  const manager = Number(readFileSync(`${exampleDir}/.run/pids/kube-controller-manager`, 'utf8'));
  return {
    ...agent,
    processes: async () => ({ agent: await pid(), 'kube-controller-manager': manager }),
    isRepaired: isWhole,
  };
}

/** A tenth of the nodes fall silent. Kubernetes marks them as lost, and evicts their pods five minutes later. */
export async function stageLostNodes(opened: AsyncDisposableStack, options: StormOptions): Promise<Stage> {
  opened.defer(async () => void (await adminShell(`${settings}; ! runs kwok || ${startDoomedKwok}`)));
  const cluster = await stageCluster(opened, options);
  const lost = [...Array(options.nodes).keys()].filter(isDoomed).map(nameOfNode);
  const fields = '{.spec.nodeName} {.metadata.namespace}/{.metadata.labels.app}';
  const placed = await adminShell(`kubectl get pods -A -o jsonpath='{range .items[*]}${fields}{"\\n"}{end}'`);
  const workloads = placed
    .split('\n')
    .map((line) => line.split(' '))
    .flatMap(([node, workload]) => (lost.includes(node!) ? [workload!] : []));
  return {
    ...cluster,
    description: `${lost.length} of ${options.nodes} nodes are lost, with ${workloads.length} of ${options.pods} pods`,
    struck: new Set([...lost, ...workloads]),
    strike: async () => void (await adminShell(`${settings}; stop doomed-kwok`)),
  };
}

async function setImages(ids: readonly string[], tag: string): Promise<void> {
  for (const [namespace, own] of Map.groupBy(ids, (id) => id.split('/')[0])) {
    const names = own.map((id) => id.split('/')[1]).join(' ');
    await adminShell(`kubectl -n ${namespace} set image deployments ${names} app=docker.io/homeostat/example:${tag}`);
  }
}

/** Every fifth Deployment gets an image that cannot be pulled. */
export async function stageBadRelease(opened: AsyncDisposableStack, options: StormOptions): Promise<Stage> {
  const released: string[] = [];
  // It is deferred first, so that the agent is gone before the images go back.
  opened.defer(() => setImages(released, '1'));
  const cluster = await stageCluster(opened, options);
  const all = [...(await readDeployments()).keys()];
  released.push(...all.filter((id) => Number(id.split('-').at(-1)) % 5 === 0));
  return {
    ...cluster,
    description: `${released.length} of ${all.length} Deployments get a bad image, among ${options.pods} pods`,
    struck: new Set(released),
    strike: () => setImages(released, 'missing'),
  };
}
