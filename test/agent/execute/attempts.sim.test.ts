import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { applyRecordToKnowledge, createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { rejectedVersionsOf } from '../../../agent/knowledge/rejected-versions.ts';
import { noIncident } from '../../../model/entity.ts';
import type { Workload } from '../../../model/inventory.ts';
import type { Slo } from '../../../model/telemetry/slo.ts';
import { incidentView } from '../../../views/incident.ts';
import { askFirstPolicy, noMovesRule, type StackSetup, WatchedStack } from '../../fixtures/task-stack/watch.ts';

const ask = readFileSync('examples/policies/ask.yaml', 'utf8');
const withDowntime = askFirstPolicy.replace('expires: 10m', 'expires: 10m, ownRequest: true');
const objective = { direction: 'below', target: 0.99, windowMs: 604_800_000 } as const;
const slos: Slo[] = [
  { id: 'errors', entity: { kind: 'workload', id: 'api' }, metric: 'call.failures', bound: 0.05, ...objective },
];

const watch = (setup: StackSetup = {}) => new WatchedStack({ policy: ask, ...setup }).run(140);
const api = ({ stack }: WatchedStack) => stack.workloads.get('api')!;

function mark({ stack }: WatchedStack, id: string, change: Partial<Workload>): void {
  stack.workloads.set(id, { ...stack.workloads.get(id)!, ...change });
}

function runUntilAction(watched: WatchedStack): void {
  for (let seconds = 0; seconds < 300 && watched.actions.length === 0; seconds += 1) watched.run(1);
  expect(watched.actions).toHaveLength(1);
}

function order({ shell }: WatchedStack, action: string, target: string): void {
  const proposal = { steps: [{ action, target, value: null }], clears: null, reason: null };
  const command = { type: 'propose', incidentId: noIncident, origin: 'person', dryRun: false, proposal } as const;
  shell.submit({ idempotencyKey: action, person: { id: 'token:local', via: 'cli' }, command }, () => {});
}

test.each([
  ['failing', 'v1'],
  ['v2', 'v2'],
])('after the release %s during a two-minute outage of Redis, %s runs', (deployed, atEnd) => {
  const watched = watch({ slos });
  watched.stack.frozen.add('redis');
  watched.run(60).stack.deploy('api', deployed);
  watched.run(60).stack.frozen.clear();
  expect(api(watched.run(900)).version, JSON.stringify(watched.summary())).toBe(atEnd);
});

test.each([
  ['failing', 'v1'],
  ['v2', 'v2'],
])('after the release %s of workers that get no task for 13 minutes, %s runs', (deployed, atEnd) => {
  const watched = watch();
  watched.stack.frozen.add('redis');
  watched.run(60).stack.deploy('worker', deployed);
  watched.run(780).stack.frozen.clear();
  expect(watched.run(400).stack.workloads.get('worker')?.version).toBe(atEnd);
});

describe('a release that fails every request', () => {
  test.each([
    ['control: nothing else happens', false],
    ['Redis freezes for 11 minutes after the rollback', true],
  ])('stays rolled back (%s)', (_, freezes) => {
    const watched = watch({ slos });
    watched.stack.deploy('api', 'failing');
    runUntilAction(watched);
    watched.run(20);
    if (freezes) watched.stack.frozen.add('redis');
    watched.run(660).stack.frozen.clear();
    expect(api(watched.run(600)).version, JSON.stringify(watched.summary())).toBe('v1');
  });

  test('is not deployed again by "roll back api"', () => {
    const watched = watch();
    watched.stack.deploy('api', 'failing');
    expect(api(watched.run(420)).version).toBe('v1');
    order(watched, 'workload.rollback', 'workload/api');
    const deployed = api(watched.run(30)).version;
    expect(deployed, JSON.stringify({ ...watched.run(600).summary(), atEnd: api(watched).version })).toBe('v1');
  });

  test('is not deployed again when the rollback fails', () => {
    const watched = watch();
    watched.stack.deploy('api', 'failing');
    runUntilAction(watched);
    watched.stack.isApiBroken = true;
    expect(watched.run(180).summary().outcomes).toEqual(['failed']);
    expect(api(watched.run(600)).version).toBe('v1');
  });

  test('is passed over by "roll back api" after a second bad release', () => {
    const watched = watch({ approvesAfterMs: 1e9 });
    watched.stack.deploy('api', 'failing');
    watched.run(120).stack.deploy('api', 'slow');
    order(watched.run(20), 'workload.rollback', 'workload/api');
    const { plan } = [...watched.run(6).shell.agent.knowledge.decisions.values()].findLast(
      ({ plan }) => plan.proposal,
    )!;
    expect(plan.steps[0]?.action.params).toEqual({ toVersion: 'v1' });
  });

  test.each([
    ['after a good release', 300, ['v2'], 'v2'],
    ['before hasty fixes', 0, ['v2', 'v3', 'v4'], 'v1'],
  ])('that came %s is rolled back to the last version that ran well', (_, wellForS, versions, toVersion) => {
    const watched = watch({ playbooks: [] });
    for (const version of versions) {
      watched.stack.isApiBroken = wellForS === 0;
      watched.stack.deploy('api', version);
      watched.run(wellForS || 40);
    }
    watched.stack.deploy('api', 'failing');
    order(watched.run(120), 'workload.rollback', 'workload/api');
    expect(api(watched.run(20)).version).toBe(toVersion);
  });

  test.each([
    ['before', 'doubted', -1_000],
    ['after', 'bad', 1_000],
  ])('whose rollback fails %s its incident has ended is %s', (_, standing, afterMs) => {
    const watched = watch();
    watched.stack.deploy('api', 'failing');
    const { records } = watched.run(570);
    const [incident] = watched.shell.agent.knowledge.incidents.values();
    const failure = { result: 'failed', atMs: incident!.resolvedAtMs! + afterMs } as const;
    const knowledge = createKnowledge();
    for (const record of records)
      applyRecordToKnowledge(knowledge, record.type === 'outcome' ? { ...record, ...failure } : record);
    expect(rejectedVersionsOf(knowledge, 'api').get('failing')?.standing).toBe(standing);
  });

  test('is forgiven once it has run well', () => {
    const watched = watch();
    const rejected = () => [...rejectedVersionsOf(watched.shell.agent.knowledge, 'api').keys()];
    watched.stack.deploy('api', 'v2');
    watched.stack.isApiBroken = true;
    runUntilAction(watched);
    watched.stack.isApiBroken = false;
    watched.run(420).stack.deploy('api', 'v2');
    expect([watched.run(300).summary().outcomes, rejected()]).toEqual([['succeeded'], ['v2']]);
    watched.stack.deploy('api', 'v3');
    order(watched.run(660), 'workload.rollback', 'workload/api');
    expect([api(watched.run(30)).version, rejected()]).toEqual(['v2', ['v3']]);
  });

  test.each([
    ['the agent', 3_000, { action: 'workload.rollback', by: 'agent' }],
    ['an operator', 1e9, { action: 'deploy', by: 'person' }],
  ])('is an attempt on record, and a bad version, when %s takes it back', (_, approvesAfterMs, attempt) => {
    const watched = watch({ approvesAfterMs });
    watched.stack.deploy('api', 'failing');
    if (api(watched.run(150)).version !== 'v1') watched.stack.deploy('api', 'v1');
    const knowledge = createKnowledge();
    for (const record of watched.run(420).records) applyRecordToKnowledge(knowledge, record);
    const attempts = [...knowledge.incidents.keys()].flatMap(
      (id) => incidentView(knowledge, id, watched.kernel.nowMs())?.trials,
    );
    expect(attempts).toMatchObject([{ ...attempt, target: expect.stringContaining('api'), result: 'succeeded' }]);
    expect(rejectedVersionsOf(knowledge, 'api').get('failing')).toMatchObject({ standing: 'bad', fallback: 'v1' });
  });
});

test.each([
  ['control: its metrics go on', false],
  ['its metrics stop', true],
])('an action after which the API still fails every request has not succeeded (%s)', (_, stops) => {
  let isSilent = false;
  const watched = watch({
    policy: ask
      .replace('actions: ["*"]', 'actions: ["*", custom.reload]')
      .replace('rules:\n', `rules:\n${noMovesRule}`),
    actions: [{ name: 'reload', workload: 'api', signal: 'SIGHUP', effects: [] }],
    tamper: (_source, sent) => sent.filter((seen) => !(isSilent && seen.kind === 'metric' && seen.entity.id === 'api')),
  });
  mark(watched, 'api', { version: 'failing' });
  order(watched.run(150), 'custom.reload', 'api');
  runUntilAction(watched);
  isSilent = stops;
  expect(watched.run(420).summary().outcomes).toEqual([expect.stringMatching(/failed|inconclusive/)]);
});

test('a restart of a service that serves nothing is no success, although no incident is open', () => {
  const watched = watch({ playbooks: [], policy: withDowntime, without: /nginx|jobs/ });
  watched.stack.jobsPerS = 0;
  order(watched.run(50), 'instance.restart', 'instance/api-1');
  expect(watched.run(420).summary().outcomes).toEqual(['inconclusive']);
});

test('a restart does not answer for the SLO of a service that it has no link to', () => {
  const watched = watch({ playbooks: [], policy: withDowntime, slos });
  order(watched, 'instance.restart', 'instance/tax-1');
  runUntilAction(watched);
  watched.stack.depth = 300;
  watched.stack.isApiBroken = true;
  expect(watched.run(200).summary().outcomes).toEqual(['succeeded']);
});

test('a scale-out that needs several calls is one attempt, with one approval', () => {
  const watched = watch({ addsAtOnce: 1 });
  watched.stack.jobsPerS = 4.2;
  expect(watched.run(240).summary()).toMatchObject({ approvals: 1, outcomes: ['succeeded'] });
  expect(watched.records).toContainEqual(expect.objectContaining({ type: 'action', state: 'answered', ok: false }));
});

test('consumers that use little CPU keep the replicas that a surge needs, until it ends', () => {
  const watched = watch();
  const replicas = () => watched.stack.workloads.get('worker')?.desired;
  watched.stack.jobsPerS = 4.2;
  expect(watched.run(900).summary().incidents).toEqual(['recovered']);
  expect(replicas()).toBeGreaterThan(3);
  watched.stack.jobsPerS = 1.5;
  watched.run(900);
  expect(replicas()).toBe(3);
});
