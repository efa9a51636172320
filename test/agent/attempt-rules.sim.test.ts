import { describe, expect, test } from 'vitest';
import { askFirstPolicy, type WatchedStack } from '../fixtures/task-stack/watch.ts';
import { breakApi, never, nobodyAnswers, offers, restartOf, start, whyDropped } from './plan/moves-fixture.ts';

/* Each rule is seen from outside the agent, beside a case that differs only in what the rule is about. */

function runUntilAction(watched: WatchedStack): WatchedStack {
  for (let seconds = 0; seconds < 400 && watched.actions.length === 0; seconds += 1) watched.run(1);
  expect(watched.actions).toHaveLength(1);
  return watched;
}

describe('under a rule that restarts without asking', () => {
  const policy = askFirstPolicy
    .replace('genericMitigations: true\n', '')
    .replace('allowDowntime: ["*"]', 'capacityAtOnce: "100%", keepHealthy: { worker: 0 }')
    .replace('guarded', 'autonomous')
    .replace('effect: ask', 'effect: auto');

  test('a move always asks, even if nothing else speaks against it', () => {
    const watched = start({ policy, trust: 'engine', ...nobodyAnswers });
    breakApi(watched, never);
    expect(watched.run(240).summary()).toMatchObject({ actions: [], approvals: 1 });
    expect(
      offers(watched)[0]
        ?.verdict?.checks.filter(({ ok }) => !ok)
        .map(({ name }) => name),
    ).toEqual(['origin']);
  });

  test('a playbook does not ask', () => {
    const watched = start({ policy, trust: 'engine', ...nobodyAnswers });
    const exits = [{ atMs: watched.kernel.nowMs(), reason: 'exited', code: 137 }] as const;
    watched.stack.set('worker-1', { state: 'stopped', ready: false, exits });
    expect(runUntilAction(watched).approvals).toBe(0);
  });
});

test.each([
  ['has failed', null, 'failed'],
  ['is excused by a second fault in a dependency', 'db-1', 'inconclusive'],
  ['is not excused by a fault elsewhere', 'tax-1', 'failed'],
])('an attempt after which the service still fails %s', (_, downId, result) => {
  const watched = start();
  breakApi(watched, never);
  runUntilAction(watched).run(8);
  if (downId !== null) watched.stack.restart(downId, 3_600_000);
  expect(offers(watched.run(300))[0]?.outcome?.result).toBe(result);
});

test.each([
  ['is not credited with the cure that the agent makes next', 'api-1', { source: 'guess' }],
  ['is credited if the agent did nothing', 'nginx-1', { source: 'operator' }],
])('an operator who restarts a caller %s', (_, curedBy, move) => {
  const watched = start(curedBy === 'api-1' ? { approvesAfterMs: 20_000 } : nobodyAnswers);
  const { stack, kernel } = watched;
  breakApi(watched, restartOf(curedBy));
  for (let seconds = 0; seconds < 400 && watched.approvals === 0; seconds += 1) watched.run(1);
  watched.run(10).stack.restart('nginx-1');
  stack.events.push({ entity: { kind: 'instance', id: 'nginx-1' }, name: 'instance.restarted', attributes: {} });
  expect(watched.run(600).summary().incidents).toEqual(['recovered']);
  expect(watched.records.filter(({ type }) => type === 'repair')).toHaveLength(curedBy === 'api-1' ? 0 : 1);
  watched.run(1_500);
  const sinceMs = kernel.nowMs();
  breakApi(watched, never);
  expect(offers(watched.run(200), sinceMs)[0]?.plan).toMatchObject({
    move,
    steps: [{ action: { target: { id: curedBy } } }],
  });
});

test.each([
  ['is planned if its data is on a volume', { dataVolumes: ['data'] }, true],
  ['is dropped by the planner if it has no volume', {}, false],
  [
    'is dropped by the planner if it keeps its data in memory',
    { dataVolumes: ['data'], keepsDataInMemory: true },
    false,
  ],
] as const)('the restart of a frozen store %s', (_, facts, isPlanned) => {
  const watched = start();
  const { workloads, frozen } = watched.stack;
  for (const [id, workload] of workloads) if (id === 'redis') workloads.set(id, { ...workload, ...facts });
  frozen.add('redis');
  const steps = watched.run(400).records.flatMap((record) => (record.type === 'plan' ? record.steps : []));
  expect(steps.some(({ action }) => action.target.id === 'redis-1')).toBe(isPlanned);
  // The guard would deny it too, but for its downtime.
  if (!isPlanned) expect(whyDropped(watched, 'redis-1')).toContain('may lose its data');
});
