import { expect, test } from 'vitest';
import { adminShell } from './cluster.ts';
import { repairPolicy } from './repairs.ts';
import { startKubernetesAgent } from './start-agent.ts';

const namespace = 'bad-patches';
const kubectl = (args: string, input?: string) => adminShell(`kubectl -n ${namespace} ${args}`, input);
const serves = 'printenv BROKEN && exit 1; echo ok >/tmp/index.html; exec httpd -f -p 8080 -h /tmp';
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

const items = [
  {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'web' },
    spec: { selector: { app: 'web' }, ports: [{ port: 80, targetPort: 8080 }] },
  },
  workload('Deployment', 'web'),
  workload('Deployment', 'caller', 1, `${calls} ${serves}`),
  workload('Deployment', 'edited'),
  workload('StatefulSet', 'store', 2),
];

export function badPatchTests(): void {
  test('one that breaks a healthy object is undone, and one that is overwritten is no success', {
    timeout: 1_200_000,
    retry: 0,
  }, async () => {
    await kubectl(`create namespace ${namespace}`);
    await using _removal = {
      [Symbol.asyncDispose]: async () => void (await kubectl(`delete ns --wait=false ${namespace}`)),
    };
    await kubectl('create -f -', JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    const untilHealthy = () => kubectl('rollout status --timeout=180s deployments,statefulsets');
    await untilHealthy();
    await using agent = await startKubernetesAgent({ namespaces: [namespace], kubelets: 'none' }, [], {
      policy: repairPolicy,
    });
    const outcomeOf = async (kind: string, name: string, set: string, meanwhile?: string) => {
      expect(await agent.cli('plan', 'propose', '--patch', `${kind}/${namespace}/${name}`, '--set', set)).toMatchObject(
        { code: 6 },
      );
      const { decisionId: id, planHash } = await agent.untilRecord('plan', 60_000, ({ steps }) =>
        steps[0]!.action.target.id.endsWith(name),
      );
      await agent.cli('approve', id, '--confirm', id, '--plan', planHash);
      await agent.untilRecord('action', 120_000, ({ decisionId, state }) => decisionId === id && state !== 'intended');
      if (meanwhile) await kubectl(meanwhile);
      const { result, undone } = await agent.untilRecord('outcome', 700_000, ({ decisionId }) => decisionId === id);
      return `${result} ${undone}`;
    };
    const outcomes = await Promise.all([
      outcomeOf('Service', 'web', 'ports[0].targetPort=8081'),
      outcomeOf('StatefulSet', 'store', 'env.BROKEN=1'),
      outcomeOf('Deployment', 'edited', 'env.BROKEN=1', 'set env deploy/edited BROKEN-'),
    ]);
    expect(outcomes).toEqual(['failed undone', 'failed undone', 'inconclusive not-needed']);
    await untilHealthy();
  });
}
