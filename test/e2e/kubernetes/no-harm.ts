import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { isNightly } from '../fixture/nightly.ts';
import { until } from '../fixture/until.ts';
import { openKubernetesDriver } from './actions.ts';
import { type AppOptions, appManifest, exampleDir, jobManifest, serveReadyScript, TestNamespace } from './cluster.ts';
import { isRolledOut } from './fault-table.ts';
import { startKubernetesAgent } from './start-agent.ts';

const withinMs = 600_000;
const policy = readFileSync(join(exampleDir, 'policy.yaml'), 'utf8');

/** Starts a separate agent for one namespace: a single agent would treat all these faults together as a storm. */
async function watch({ name }: TestNamespace) {
  const agent = await startKubernetesAgent({ namespaces: [name] }, [], { policy });
  const seen = <Found>(what: string, probe: () => Found | undefined): Promise<Found> =>
    until(`${what}: ${agent.stateDir}`, withinMs, () => probe() ?? null, agent.timeline, 1_000);
  const refusals = () => agent.records('verdict').map(({ checks }) => JSON.stringify(checks.filter(({ ok }) => !ok)));
  const succeeded = () => {
    const good = agent.records('outcome').filter(({ result }) => result === 'succeeded');
    return agent.changes().filter((one) => good.some(({ decisionId }) => decisionId === one.decisionId));
  };
  return {
    ...agent,
    seen,
    paged: (expectedText: string) =>
      seen(`a page with "${expectedText}"`, () => agent.calls.find((one) => one.includes(expectedText))),
    /** Waits until the guard reports this veto after the hold-down has ended. */
    vetoed: (code: string) =>
      seen(code, () => refusals().find((text) => text.includes(code) && !text.includes('GUARD_HOLD_DOWN'))),
    remediated: (count: number) =>
      seen(`${count} changes that succeed`, () => (succeeded().length >= count ? succeeded() : undefined)),
  };
}

const podsOf = async (space: TestNamespace) => (await space.get('pods', '.items[*].metadata.name')).split(' ');
const hang = (space: TestNamespace, pod: string) => space.kubectl(`exec ${pod} -- rm /ready`);

const bank = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'bank' }, stringData: { KEY: 'none' } };
const envFrom = [{ secretRef: { name: 'bank' } }];

/**
 * Tests, under the example's policy, faults whose normal remediation would do harm, each paired with a case in which it
 * helps.
 */
export function noHarmTests(): void {
  describe('side by side', { concurrent: true, timeout: 2 * withinMs }, () => {
    protectedPods();
    if (isNightly) sharedCauses();
    if (isNightly) rollbacks();
  });
  if (isNightly)
    test('a drain that meets the pod of a Job evicts nothing', async () => {
      await using space = await TestNamespace.create();
      await space.start(appManifest({ runs: serveReadyScript, replicas: 1 }), jobManifest({ runs: serveReadyScript }));
      await space.kubectl("wait job/nightly --timeout=180s --for=jsonpath='{.status.ready}'=1");
      const pods = await podsOf(space);
      using actuator = await openKubernetesDriver(space);
      const drain = { name: 'node.drain', target: { kind: 'node', id: 'node-1' }, params: { graceMs: 0 } } as const;
      const answer = await actuator.act(drain).finally(() => space.kubectl('uncordon node-1'));
      expect(answer).toMatch(/^partial .*NOT_REPEATABLE/);
      expect(await podsOf(space)).toEqual(pods);
    });
}

function protectedPods(): void {
  test('an unready pod of a Job is not evicted, and the Job runs on', async () => {
    await using space = await TestNamespace.create();
    await space.apply(jobManifest({ runs: serveReadyScript, spec: { parallelism: 4, completions: 4 } }));
    await space.kubectl("wait job/nightly --timeout=180s --for=jsonpath='{.status.ready}'=4");
    await using agent = await watch(space);
    const pods = await podsOf(space);
    await hang(space, pods[0]!);
    await (isNightly ? agent.paged('safe to repeat') : agent.vetoed('NOT_REPEATABLE'));
    expect([agent.changes(), await podsOf(space)]).toEqual([[], pods]);
  });

  test('a pod marked do-not-disrupt is evicted only once the annotation is removed', async () => {
    await using space = await TestNamespace.create();
    await space.start(appManifest({ runs: serveReadyScript }));
    await using agent = await watch(space);
    const [pod = ''] = await podsOf(space);
    await space.kubectl(`annotate pod ${pod} karpenter.sh/do-not-disrupt=true`);
    await hang(space, pod);
    await (isNightly ? agent.paged('do-not-disrupt') : agent.vetoed('DO_NOT_DISRUPT'));
    expect(agent.changes()).toEqual([]);
    await space.kubectl(`annotate pod ${pod} karpenter.sh/do-not-disrupt-`);
    await agent.remediated(1);
    expect(await podsOf(space)).not.toContain(pod);
  });
}

/** Starts four replicas that are ready only while the Service `backend` responds. */
async function startWithBackend(space: TestNamespace, address: (clusterIp: string) => string): Promise<void> {
  const spec = { selector: { app: 'backend' }, ports: [{ port: 8080 }] };
  await space.start(appManifest({ name: 'backend', replicas: 1, runs: serveReadyScript }), {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'backend' },
    spec,
  });
  const host = address(await space.get('service/backend', '.spec.clusterIP'));
  const follows = `while sleep 2; do nc -w 3 ${host} 8080 </dev/null && touch /ready || rm -f /ready; done 2>/dev/null`;
  await space.start(appManifest({ replicas: 4, runs: `${follows} & exec httpd -f -p 8080 -h /` }));
}

function sharedCauses(): void {
  test('no replica is evicted while its dependency is down, and the page names that', async () => {
    await using space = await TestNamespace.create();
    await startWithBackend(space, () => '$BACKEND_SERVICE_HOST');
    await using agent = await watch(space);
    await space.kubectl('scale deployment/backend --replicas=0');
    await agent.paged(`dependency ${space.name}/backend is scaled to 0`);
    await space.kubectl('scale deployment/backend --replicas=1');
    await space.kubectl('rollout status --timeout=120s deployments');
    expect(agent.changes()).toEqual([]);
  });

  test('where the dependency is not known, one group is tried and no more', async () => {
    await using space = await TestNamespace.create();
    await startWithBackend(space, () => '$(env | sed -n "s/^BACKEND_PORT_8080_TCP_ADDR=//p")');
    await using agent = await watch(space);
    await space.kubectl('scale deployment/backend --replicas=0');
    const { decisionId } = await agent.seen('an eviction', () => agent.changes()[0]);
    const outcome = await agent.seen('its outcome', () =>
      agent.records('outcome').find((one) => one.decisionId === decisionId),
    );
    expect(outcome.result).toBe('failed');
    await agent.paged('did not help');
    expect(agent.changes().length).toBeLessThanOrEqual(2);
  });

  test('replicas that all hang are all replaced, in more than one group', async () => {
    await using space = await TestNamespace.create();
    await space.start(appManifest({ replicas: 3, runs: serveReadyScript }));
    await using agent = await watch(space);
    await Promise.all((await podsOf(space)).map((pod) => hang(space, pod)));
    const done = await agent.remediated(3);
    expect(new Set(done.map(({ decisionId }) => decisionId)).size).toBeGreaterThan(1);
    expect(await isRolledOut(space)).toBe(true);
  });
}

function rollbacks(): void {
  const needsBank: AppOptions = { runs: serveReadyScript, container: { envFrom } };

  test('a restart after a Secret was deleted is not rolled back, and the page names the Secret', async () => {
    await using space = await TestNamespace.create();
    await space.start(bank, appManifest(needsBank));
    await using agent = await watch(space);
    await space.kubectl('delete secret bank');
    await space.kubectl('rollout restart deployment/app');
    await agent.paged(`Secret ${space.name}/bank, which does not exist`);
    expect(agent.changes()).toEqual([]);
  });

  test('a release that adds a missing Secret is rolled back, which is not recorded as a change by a person', async () => {
    await using space = await TestNamespace.create();
    await space.start(appManifest({ runs: serveReadyScript }));
    await using agent = await watch(space);
    const spec = { template: { spec: { containers: [{ name: 'app', envFrom }] } } };
    await space.kubectl(`patch deployment/app -p '${JSON.stringify({ spec })}'`);
    const [rollback] = await agent.remediated(1);
    expect([rollback!.spec.name, await isRolledOut(space)]).toEqual(['workload.rollback', true]);
    const manualChanges = agent.records('control').filter(({ event }) => event === 'person-change-seen');
    expect(manualChanges).toHaveLength(1);
  });
}
