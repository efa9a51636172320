import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import type { ActionName } from '../../../model/actions.ts';
import { causeTitle } from '../../../model/incidents/cause-title.ts';
import type { Plan } from '../../../model/plan.ts';
import { startFakeGitHost } from '../../servers/fake-git-host.ts';
import { type AgentProcess, openSite, startAgent } from '../fixture/agent.ts';
import { isNightly } from '../fixture/nightly.ts';
import { until } from '../fixture/until.ts';
import { adminShell, appManifest, pdbManifest, serveReadyScript, TestNamespace } from './cluster.ts';
import { isRolledOut, pageOnlyFaults, remediatedFaults } from './fault-table.ts';
import { type KubernetesTestAgent, startKubernetesAgent } from './start-agent.ts';

const withinMs = 420_000;
const selectRows = <Row extends { nightly?: true }>(rows: Record<string, Row>) =>
  Object.entries(rows).filter(([, row]) => isNightly || !row.nightly);

let agent: KubernetesTestAgent;
let shadow: AgentProcess;
let gitHost: Awaited<ReturnType<typeof startFakeGitHost>>;

function seen<Found>(
  what: string,
  about: string,
  probe: () => Found | undefined,
  deadlineMs = withinMs,
): Promise<Found> {
  const timeline = () =>
    [...agent.timeline().split('\n'), ...agent.calls].filter((line) => line.includes(about)).join('\n');
  return until(`${what}: ${agent.stateDir} ${about}`, deadlineMs, () => probe() ?? null, timeline, 1_000);
}

async function expectRemediated(prefix: string, by: ActionName, deadlineMs?: number): Promise<void> {
  const { spec, decisionId } = await seen('an act', prefix, () => agent.changes(prefix)[0], deadlineMs);
  expect(spec.name).toBe(by);
  const outcome = await seen('its outcome', prefix, () =>
    agent.records('outcome').find((one) => one.decisionId === decisionId),
  );
  expect(outcome).toMatchObject({ result: 'succeeded' });
  expect(agent.changes(prefix)).toHaveLength(1);
}

/** Waits until the guard, after the hold-down, refuses a plan in the namespace with the given reason. */
function refusal({ name }: TestNamespace, reason: string) {
  const isOwn = ({ cause }: Plan) => cause.entity.id.startsWith(name);
  return seen(reason, name, () => {
    const own = new Set(
      agent
        .records('plan')
        .filter(isOwn)
        .map(({ decisionId }) => decisionId),
    );
    const reasons = agent
      .records('verdict')
      .flatMap(({ decisionId, checks }) => (own.has(decisionId) ? JSON.stringify(checks.filter(({ ok }) => !ok)) : []));
    return reasons.find((text) => text.includes(reason) && !text.includes('GUARD_HOLD_DOWN'));
  });
}

const hangOne = (space: TestNamespace) => space.kubectl('exec deployment/app -- rm /ready');

export function onCallTests(): void {
  beforeAll(async () => {
    gitHost = await startFakeGitHost('github');
    agent = await startKubernetesAgent({ repositories: [gitHost.repository] });
    shadow = await startAgent(agent, { program: ['bin/homeostat', 'run', '--shadow'] });
    // A shadow that starts late misses the faults that are mended first.
    await shadow.untilReady(150_000);
  });
  afterAll(async () => {
    await Promise.all([agent?.[Symbol.asyncDispose](), shadow?.stop()]);
    gitHost.close();
  });
  describe('workloads', { concurrent: true, timeout: 3 * withinMs }, () => {
    rowTests();
    vetoTests();
    gitOpsTests();
  });
  test('a shadow of the same version has decided alike, and done nothing', async () => {
    const { code, stdout } = await agent.cli('shadow');
    expect(JSON.parse(stdout).alike).toBeGreaterThanOrEqual(5);
    // Exit code 8, because the shadow has run for less than a day.
    expect(code).toBe(8);
    expect(openSite(agent.config, join(agent.stateDir, 'shadow'), '').records('action')).toEqual([]);
  });
  describe('nodes', { timeout: 2 * withinMs }, nodeTests);
}

function rowTests(): void {
  test.each(selectRows(remediatedFaults))('%s is mended', async (_, { fault, by, isRecovered, deadlineMs }) => {
    await using space = await TestNamespace.create();
    await using unaided = isNightly ? await TestNamespace.create({ policy: 'mode: observe' }) : null;
    await Promise.all([fault(space), unaided && fault(unaided)]);
    await expectRemediated(space.name, by, deadlineMs);
    expect(await isRecovered(space)).toBe(true);
    expect(await space.get('events', '.items[*].message')).toContain('homeostat why D-');
    if (unaided !== null) expect([await isRecovered(unaided), agent.changes(unaided.name)]).toEqual([false, []]);
  });

  test.each(selectRows(pageOnlyFaults))(
    '%s is left alone, and its team is called',
    async (_, { fault, cause, pageText, deadlineMs }) => {
      await using space = await TestNamespace.create({ team: 'payments', pager: 'payments' });
      await fault(space);
      // The page of a prediction says what will happen, and names no cause.
      const name = `${space.name}/[\\w-]+`;
      const subject = new RegExp(
        cause === 'disk-fill' ? `${name} will run out of disk space` : causeTitle(cause, name),
      );
      const call = await seen('a call', space.name, () => agent.calls.find((one) => subject.test(one)), deadlineMs);
      expect(call).toMatch(pageText);
      expect(call).toMatch(/^\/payments /);
      expect(agent.changes(space.name)).toEqual([]);
    },
  );
}

function vetoTests(): void {
  test('a pod that hangs waits while its budget forbids the eviction, and is replaced once it does not', async () => {
    await using space = await TestNamespace.create();
    await space.start(appManifest({ runs: serveReadyScript }), pdbManifest(2));
    await hangOne(space);
    await refusal(space, 'DISRUPTION_BUDGET');
    expect([agent.changes(space.name), await isRolledOut(space)]).toEqual([[], false]);
    await space.apply(pdbManifest(1));
    await expectRemediated(space.name, 'instance.restart');
    expect(await isRolledOut(space)).toBe(true);
  });

  test('while its registry is down a pod that hangs is not evicted', async () => {
    await using space = await TestNamespace.create();
    const from = (name: string) => ({ image: `down.invalid/${name}:1` });
    await adminShell(
      `ctr -a examples/kubernetes/.run/containerd.sock -n k8s.io images tag --force docker.io/homeostat/example:1 ${from('app').image}`,
    );
    await space.start(appManifest({ runs: serveReadyScript, replicas: 1, container: from('app') }));
    await space.apply(
      ...['a', 'b', 'c'].map((name) =>
        appManifest({ name, replicas: 1, runs: serveReadyScript, container: from(name) }),
      ),
    );
    const waiting = () =>
      agent.records('signal').filter(({ kind, entity }) => kind === 'pending' && entity.id.startsWith(space.name));
    await seen('three images that fail', space.name, () => waiting()[2]);
    await hangOne(space);
    await refusal(space, 'NO_IMAGES');
    expect(agent.changes(space.name)).toEqual([]);
  });
}

/** The test simulates Argo CD by applying the main branch. */
function gitOpsTests(): void {
  test('what a repository owns is rolled back by a pull request, and verified once that is merged', async () => {
    await using space = await TestNamespace.create();
    const { project } = gitHost;
    const path = `apps/${space.name}.yaml`;
    const metadata = {
      namespace: space.name,
      annotations: { 'argocd.argoproj.io/tracking-id': 'shop:apps/Deployment:app' },
    };
    const sync = () => space.apply(parse(project.read('main', path)));
    await space.start(appManifest({ metadata, runs: serveReadyScript }));
    project.main.set(path, stringify(appManifest({ metadata, runs: 'exit 3' }), { aliasDuplicateObjects: false }));
    await sync();

    const pull = await seen('a pull request', space.name, () =>
      project.pulls.find(({ title }) => title.includes(space.name)),
    );
    expect(pull.text).toContain(project.versionOf(path));
    await seen('a call', space.name, () =>
      agent.calls.find((one) => one.includes(space.name) && one.includes('forge.example/pulls')),
    );
    expect(await space.get('deployment/app', '.metadata.generation')).toBe('2');
    project.merge(pull);
    await sync();
    await expectRemediated(space.name, 'workload.rollback');
    expect(await isRolledOut(space)).toBe(true);
  });
}

/** Creates fake nodes for one test, each with one pod. */
async function someNodes(count: number) {
  const space = await TestNamespace.create();
  const names = Array.from({ length: count }, (_, i) => `${space.name}-${i}`);
  const resources = { cpu: 8, memory: '16Gi', pods: 1 };
  await space.apply(
    ...names.map((name, i) => ({
      apiVersion: 'v1',
      kind: 'Node',
      metadata: {
        name,
        annotations: { 'kwok.x-k8s.io/node': 'fake' },
        labels: { type: 'fake', own: space.name, 'topology.kubernetes.io/zone': `zone-${'abc'[i]}` },
      },
      spec: { taints: [{ key: 'type', value: 'fake', effect: 'NoSchedule' }] },
    })),
  );
  const setStatus = (name: string, status: object) =>
    adminShell(`kubectl patch node ${name} --subresource=status -p '${JSON.stringify({ status })}'`);
  await adminShell(`kubectl wait --for=condition=Ready node ${names.join(' ')}`);
  for (const name of names) await setStatus(name, { allocatable: resources, capacity: resources });
  const preference = { matchExpressions: [{ key: 'own', operator: 'In', values: [space.name] }] };
  const affinity = { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }] } };
  await space.start(appManifest({ replicas: 6, pod: { affinity } }));
  return {
    space,
    lose: () => adminShell(`kubectl label node ${names.join(' ')} node-not-ready.stage.kwok.x-k8s.io=true`),
    press: () => setStatus(names[0]!, { conditions: [{ type: 'DiskPressure', status: 'True' }] }),
    async [Symbol.asyncDispose]() {
      await space[Symbol.asyncDispose]();
      await adminShell(`kubectl -n ${space.name} delete pods --all --force; kubectl delete node ${names.join(' ')}`);
    },
  };
}

function nodeTests(): void {
  test('three nodes that are lost at once are one call, and no eviction', async () => {
    await using own = await someNodes(3);
    const { name } = own.space;
    await own.lose();
    const calls = () => agent.calls.filter((one) => one.includes(name));
    await seen('a call', name, () => calls()[0]);
    const latest = new Map(agent.records('incident').map((one) => [one.id, one]));
    const open = [...latest.values()].filter(
      ({ resolvedAtMs, signalIds }) => resolvedAtMs === null && signalIds.join().includes(name),
    );
    expect(open).toMatchObject([{ entity: { kind: 'cluster' }, severity: 2 }]);
    expect([calls().length, agent.changes(name)]).toEqual([1, []]);
  });

  test.each(isNightly ? (['lose', 'press'] as const) : [])('the one node that we %s is drained', async (fault) => {
    await using own = await someNodes(1);
    await own[fault]();
    await expectRemediated(own.space.name, 'node.drain');
    expect(await isRolledOut(own.space)).toBe(true);
  });
}
