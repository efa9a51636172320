import { afterAll, beforeAll, test } from 'vitest';
import { adminShell } from './cluster.ts';
import { repairPolicy } from './repairs.ts';
import { type KubernetesTestAgent, startKubernetesAgent } from './start-agent.ts';

const serves = 'env | grep -q BROKEN && exit 1; echo ok >/tmp/index.html; exec httpd -f -p 8080 -h /tmp';
const calls =
  'while sleep 3; do timeout 3 wget -qO /dev/null $WEB_SERVICE_HOST 2>&- || echo "ERROR GET http://web: Connection refused"; done &';

function workload(kind: string, name: string, replicas = 1, script = serves) {
  const labels = { app: name };
  const container = {
    name: 'app',
    image: 'docker.io/homeostat/example:1',
    imagePullPolicy: 'Never',
    command: ['sh', '-c', script],
    ports: [{ containerPort: 8080 }],
    readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 3, timeoutSeconds: 5 },
  };
  const template = { metadata: { labels }, spec: { terminationGracePeriodSeconds: 1, containers: [container] } };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name },
    spec: { replicas, selector: { matchLabels: labels }, template },
  };
}

const service = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'web' },
  spec: { selector: { app: 'web' }, ports: [{ port: 80, targetPort: 8080 }] },
};
const web = workload('Deployment', 'web');
const undone = { result: 'failed', undone: 'undone' };

/** The first object is patched. */
const cases = [
  {
    namespace: 'wrong-port',
    items: [service, web, workload('Deployment', 'caller', 1, `${calls} ${serves}`)],
    set: 'ports[0].targetPort=8081',
    ends: undone,
  },
  { namespace: 'crashing-member', items: [workload('StatefulSet', 'web', 2)], set: 'env.BROKEN=1', ends: undone },
  {
    namespace: 'overwritten',
    items: [web],
    set: 'env.A=1',
    meanwhile: 'set env deploy/web A=2',
    ends: { result: 'inconclusive' },
  },
  { namespace: 'harmless-beside-those', items: [web], set: 'env.A=1', ends: { result: 'succeeded' } },
];

const untilHealthy = (namespace: string) =>
  adminShell(`kubectl -n ${namespace} rollout status --timeout=300s deployments,statefulsets`);

export function badPatchTests(): void {
  const namespaces = cases.map(({ namespace }) => namespace);
  let agent: KubernetesTestAgent;
  beforeAll(async () => {
    for (const { namespace, items } of cases)
      await adminShell(
        `kubectl create ns ${namespace}; kubectl -n ${namespace} create -f -`,
        JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
      );
    await Promise.all(namespaces.map(untilHealthy));
    agent = await startKubernetesAgent({ namespaces, kubelets: 'none' }, [], { policy: repairPolicy });
  }, 600_000);
  afterAll(async () => {
    await Promise.all([
      agent?.[Symbol.asyncDispose](),
      adminShell(`kubectl delete ns --wait=false ${namespaces.join(' ')}`),
    ]);
  });
  test.for(cases)(
    '$namespace ends as $ends.result, with healthy pods',
    { timeout: 1_200_000, retry: 0 },
    async ({ namespace, items, set, meanwhile, ends }, { expect }) => {
      // One proposer may have only three proposals open.
      const propose = () => agent.cli('plan', 'propose', '--patch', `${items[0]!.kind}/${namespace}/web`, '--set', set);
      await expect.poll(propose, { timeout: 400_000, interval: 15_000 }).toMatchObject({ code: 6 });
      const { decisionId: id, planHash } = await agent.untilRecord('plan', 60_000, ({ steps }) =>
        steps[0]!.action.target.id.includes(namespace),
      );
      await agent.cli('approve', id, '--confirm', id, '--plan', planHash);
      await agent.untilRecord('action', 120_000, ({ decisionId, state }) => decisionId === id && state !== 'intended');
      if (meanwhile) await adminShell(`kubectl -n ${namespace} ${meanwhile}`);
      expect(await agent.untilRecord('outcome', 700_000, ({ decisionId }) => decisionId === id)).toMatchObject(ends);
      await untilHealthy(namespace);
    },
  );
}
