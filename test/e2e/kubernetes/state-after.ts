import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import type { ReasonCode } from '../../../model/plans/reason-codes.ts';
import { adminShell, appManifest, serveReadyScript, TestNamespace } from './cluster.ts';
import { type KubernetesTestAgent, startKubernetesAgent } from './start-agent.ts';

/* Each test has a case in which an allowed action would do harm, and a twin in which the same action runs. */

const withinMs = 300_000;
const hostname = 'kubernetes.io/hostname';

function agentThatMay(action: string, effect: 'auto' | 'ask', spaces: readonly TestNamespace[] = []) {
  const policy = stringify({
    version: 1,
    name: 'state',
    mode: 'autonomous',
    timezone: 'UTC',
    people: { oncall: { users: ['token:local'] } },
    approval: { from: ['oncall'] },
    limits: {
      targetsAtOnce: 10,
      capacityAtOnce: 1,
      keepHealthy: { worker: 0, storage: 0 },
      storm: { unhealthyOver: '90%' },
      holdDown: { 'node-pressure': '5s' },
    },
    rules: [{ id: 'test', effect, actions: [action], why: 'It is a test.' }],
  });
  return startKubernetesAgent({ namespaces: spaces.map(({ name }) => name), kubelets: 'none' }, [], { policy });
}

const isAbout = (agent: KubernetesTestAgent, { name }: TestNamespace, id: string): boolean =>
  agent.records('plan').some(({ decisionId, steps }) => decisionId === id && steps[0]!.action.target.id.includes(name));

const verdictWith = (agent: KubernetesTestAgent, space: TestNamespace, effect: string, code: ReasonCode) =>
  agent.untilRecord(
    'verdict',
    withinMs,
    (one) =>
      one.effect === effect && one.checks.some((check) => check.code === code) && isAbout(agent, space, one.decisionId),
  );

async function expectSuccess(agent: KubernetesTestAgent, space: TestNamespace, evidence: string): Promise<void> {
  const { result, why } = await agent.untilRecord('outcome', withinMs, (one) => isAbout(agent, space, one.decisionId));
  expect([result, JSON.stringify(why)]).toEqual(['succeeded', expect.stringContaining(evidence)]);
}

/** The claim `data`, bound to a volume that only nodes with this label can attach. */
function claimOn({ name }: TestNamespace, key: string, value: string, source: object): object[] {
  const [size, both] = [{ storage: '1Gi' }, { storageClassName: name, accessModes: ['ReadWriteOnce'] }];
  const nodeAffinity = {
    required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'In', values: [value] }] }] },
  };
  return [
    {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name },
      spec: { ...both, ...source, capacity: size, nodeAffinity },
    },
    {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: 'data' },
      spec: { ...both, resources: { requests: size } },
    },
  ];
}
const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
const volumeMounts = [{ name: 'data', mountPath: '/data' }];

/** Two simulated nodes that only this namespace's StatefulSet uses. */
async function poolWith(replicas: number, pod: object, objects: (space: TestNamespace) => object[] = () => []) {
  const space = await TestNamespace.create();
  const pool = space.name;
  const nodes = [`${pool}-a`, `${pool}-b`].map((name) => ({
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name, annotations: { 'kwok.x-k8s.io/node': 'fake' }, labels: { pool, [hostname]: name } },
    spec: { taints: [{ key: 'pool', value: pool, effect: 'NoSchedule' }] },
  }));
  const inPool = { nodeSelector: { pool }, tolerations: [{ key: 'pool', operator: 'Exists' }], ...pod };
  await space.start(...nodes, ...objects(space), appManifest({ kind: 'StatefulSet', replicas, pod: inPool }));
  const node = await space.get('pod/app-0', '.spec.nodeName');
  const pressure = (status: string) => JSON.stringify({ status: { conditions: [{ type: 'MemoryPressure', status }] } });
  return {
    space,
    node,
    setPressure: (status: 'True' | 'False') =>
      adminShell(`kubectl patch node ${node} --subresource=status -p '${pressure(status)}'`),
    async [Symbol.asyncDispose]() {
      await space[Symbol.asyncDispose]();
      await adminShell(`kubectl delete nodes -l pool=${pool}`);
    },
  };
}

async function drains(): Promise<void> {
  const spread = {
    maxSkew: 1,
    topologyKey: hostname,
    whenUnsatisfiable: 'DoNotSchedule',
    labelSelector: { matchLabels: { app: 'app' } },
  };
  await using local = await poolWith(1, { volumes }, (space) =>
    claimOn(space, hostname, `${space.name}-a`, { local: { path: '/mnt/d' } }),
  );
  await using skewed = await poolWith(2, { topologySpreadConstraints: [spread] });
  await using safe = await poolWith(1, { volumes }, (space) =>
    claimOn(space, 'pool', space.name, { flexVolume: { driver: 'example/memory' } }),
  );
  await using agent = await agentThatMay('node.drain', 'auto');
  await local.setPressure('True');
  await verdictWith(agent, local.space, 'deny', 'GUARD_STRANDED');
  // The playbook drains a node only while no other one is unhealthy.
  await local.setPressure('False');
  await skewed.setPressure('True');
  await verdictWith(agent, skewed.space, 'ask', 'GUARD_STRANDED');
  await skewed.setPressure('False');
  await safe.setPressure('True');
  await expectSuccess(agent, safe.space, 'ready-after-move');
  expect(await safe.space.get('pod/app-0', '.spec.nodeName')).not.toBe(safe.node);
  expect(agent.changes().map(({ spec }) => spec.target.id)).toEqual([safe.node]);
  // The real scheduler agrees with both predictions.
  for (const { space, node } of [local, skewed]) {
    await adminShell(`kubectl drain ${node}`);
    await expect
      .poll(() => space.get('pods', '..conditions[*].reason'), { timeout: withinMs, interval: 1_000 })
      .toContain('Unschedulable');
  }
}

async function rollbacks(): Promise<void> {
  await using stateful = await TestNamespace.create();
  await using safe = await TestNamespace.create();
  const path = mkdtempSync(join(tmpdir(), 'forge-data-'));
  const forge = (release: string, hasClaim: boolean) =>
    appManifest({
      replicas: 1,
      runs: `mkdir -p /data; echo $RELEASE >/data/opened-by; [ $RELEASE = 1 ] || exit 1; ${serveReadyScript}`,
      spec: { strategy: { type: 'Recreate' } },
      pod: { volumes: hasClaim ? volumes : [] },
      container: { env: [{ name: 'RELEASE', value: release }], volumeMounts: hasClaim ? volumeMounts : [] },
    });
  await Promise.all([
    stateful.start(...claimOn(stateful, hostname, 'node-1', { local: { path } }), forge('1', true)),
    safe.start(forge('1', false)),
  ]);
  await using agent = await agentThatMay('workload.rollback', 'auto', [stateful, safe]);
  await Promise.all([stateful.apply(forge('2', true)), safe.apply(forge('2', false))]);
  await verdictWith(agent, stateful, 'ask', 'GUARD_OLDER_VERSION');
  await expectSuccess(agent, safe, 'conditions-met');
  expect([agent.changes(stateful.name), readFileSync(join(path, 'opened-by'), 'utf8')]).toEqual([[], '2\n']);
}

async function reverts(): Promise<void> {
  await using broken = await TestNamespace.create();
  await using safe = await TestNamespace.create();
  const settings = (key: string) => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'settings' },
    data: { [key]: '1', mode: 'fast' },
  });
  const reader = (name: string, key: string) =>
    appManifest({
      name,
      replicas: 1,
      runs: serveReadyScript,
      container: { env: [{ name: 'SETTING', valueFrom: { configMapKeyRef: { name: 'settings', key } } }] },
    });
  await Promise.all([broken, safe].map((space) => space.start(settings('dbHost'), reader('reports', 'dbHost'))));
  await using agent = await agentThatMay('change.revert', 'ask', [broken, safe]);
  await Promise.all(
    [broken, safe].map(async (space) => {
      await space.start(settings('databaseHost'), reader('checkout', space === broken ? 'databaseHost' : 'mode'));
      await space.kubectl('delete pods -l app=reports');
    }),
  );
  const denial = await verdictWith(agent, broken, 'deny', 'GUARD_DANGLING_REFERENCE');
  expect(JSON.stringify(denial.checks)).toContain(`${broken.name}/settings[databaseHost]`);
  const { id, planHash } = await agent.untilRecord('approval', withinMs, (one) => isAbout(agent, safe, one.id));
  expect((await agent.cli('status')).stdout).toContain(`Deployment ${safe.name}/checkout`);
  expect(await agent.cli('approve', id, '--confirm', id, '--plan', planHash)).toMatchObject({ code: 0 });
  await expectSuccess(agent, safe, 'references-resolve');
  expect(await broken.get('configmap/settings', '.data.databaseHost')).toBe('1');
}

export function stateAfterTests(): void {
  test('a node is drained only if its pods can run elsewhere', drains, 3 * withinMs);
  test('a rollback over a PVC waits for an approval', rollbacks, 3 * withinMs);
  test('a revert does not remove a key that another workload reads', reverts, 3 * withinMs);
}
