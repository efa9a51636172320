import { describe, expect, test } from 'vitest';
import { renderForDisplay } from '../../../model/messages/render.ts';
import type { Observation } from '../../../model/observation.ts';
import { Night, presetPolicy } from '../../fixtures/task-stack/night.ts';
import { type StackSetup, WatchedStack } from '../../fixtures/task-stack/watch.ts';
import { breakApi, never, offers, policy, restartOf, start } from '../plan/moves-fixture.ts';

/** No profile reads this stack's rates, so only its counts show the work. */
const onlyCounts: StackSetup = { countsWork: true, without: / (call|work)\./ };
const asLog = (_: string, sent: Observation[]): Observation[] =>
  sent.map((item) => (item.kind === 'work' ? { ...item, measure: { ...item.measure, source: 'access-log' } } : item));

function untilAction(watched: WatchedStack): WatchedStack {
  for (let waited = 0; waited < 400 && watched.actions.length === 0; waited++) watched.run(1);
  return watched;
}
const outcomeOf = ({ records }: WatchedStack) =>
  records.filter((record) => record.type === 'outcome').find(({ work }) => work);
const incidentsOf = ({ shell }: WatchedStack) => [...shell.agent.knowledge.incidents.values()];

test('counts alone open a SEV2, and confirm its cure within a minute', () => {
  const watched = start(onlyCounts);
  breakApi(watched, restartOf('api-1'));
  expect(untilAction(watched).actions).toEqual(['instance.restart api-1']);
  const outcome = outcomeOf(watched.run(60));
  expect(outcome).toMatchObject({ result: 'succeeded', verifiedBy: 'work' });
  expect(renderForDisplay(outcome!.why)).toMatch(/^before: 0 of \d+ requests good; after: (\d+) of \1/);
  expect(incidentsOf(watched.run(120))).toMatchObject([{ severity: 2, resolution: 'recovered' }]);
});

test('a restart after which every request still fails has failed', () => {
  const watched = start(onlyCounts);
  breakApi(watched, never);
  expect(outcomeOf(untilAction(watched).run(150))?.result).toBe('failed');
});

test('a restart after which no request arrives has not succeeded', () => {
  const watched = start(onlyCounts);
  breakApi(watched, restartOf('api-1'));
  untilAction(watched).stack.jobsPerS = 0;
  expect(outcomeOf(watched.run(400))?.result).toBe('inconclusive');
});

test('a restart that empties the queue by failing every job has failed', () => {
  const watched = start({ countsWork: true, without: / work\.errors/ });
  for (const n of [1, 2, 3]) watched.stack.deaf.add(`worker-${n}`);
  untilAction(watched);
  for (const n of [1, 2, 3]) watched.stack.set(`worker-${n}`, { version: 'failing' });
  expect(outcomeOf(watched.run(400))?.result).toBe('failed');
});

describe('the restart of the first of three hung workers', () => {
  const workerIds = ['worker-1', 'worker-2', 'worker-3'];

  function firstOutcome(isCured: boolean) {
    const watched = start({ countsWork: true });
    const { stack, kernel } = watched;
    const hang = () => {
      for (const id of workerIds) stack.deaf.add(id);
    };
    hang();
    if (!isCured) kernel.every(200, kernel.nowMs(), hang);
    watched.run(60);
    for (const id of workerIds) stack.set(id, { ready: false });
    expect(untilAction(watched).actions).toEqual(['instance.restart worker-1']);
    return watched.run(180).records.find((record) => record.type === 'outcome');
  }

  test('is a step of the recovery once it has done some work', () => {
    expect(firstOutcome(true)).toMatchObject({ result: 'succeeded', verifiedBy: 'readiness' });
  });

  test('is no success if it is ready and does no work', () => {
    expect(firstOutcome(false)).toMatchObject({ result: 'failed' });
  });
});

test('a measure that stayed good proves nothing: the start of a spare replica succeeds by readiness', () => {
  const watched = start(onlyCounts);
  watched.stack.set('worker-3', { state: 'stopped', ready: null });
  const outcome = outcomeOf(untilAction(watched).run(90));
  expect(outcome).toMatchObject({ result: 'succeeded', verifiedBy: 'readiness' });
  expect(renderForDisplay(outcome!.why)).toContain('verified by readiness');
});

test.each([
  [false, { result: 'succeeded', verifiedBy: 'readiness' }],
  [true, { result: 'inconclusive' }],
])('a log neither confirms nor fails what the engine opened (it shows failures: %s)', (fails, expected) => {
  const watched = start({ ...onlyCounts, tamper: asLog, approvesAfterMs: 120_000 });
  watched.stack.set('api-1', { state: 'stopped', ready: null });
  untilAction(watched).stack.isApiBroken = fails;
  expect(incidentsOf(watched)[0]).toMatchObject({ severity: 2, signalSeverity: 3 });
  expect(outcomeOf(watched.run(400))).toMatchObject(expected);
});

test.each([
  ['failing', ['workload.rollback api']],
  ['v2', []],
])('45 s after the release %s, the agent has run %j', (version, actions) => {
  const watched = start(onlyCounts);
  watched.stack.readsPerS = 2;
  watched.run(120).stack.deploy('api', version);
  expect(watched.run(45).actions).toEqual(actions);
  expect(incidentsOf(watched.run(200))).toHaveLength(actions.length);
});

test('a release that did good work is not blamed for a later fault', () => {
  const watched = start(onlyCounts);
  watched.stack.deploy('api', 'v2');
  breakApi(watched.run(150), restartOf('api-1'));
  expect(untilAction(watched).actions).toEqual(['instance.restart api-1']);
});

test.each([
  [restartOf('api-1'), { result: 'succeeded', verifiedBy: 'work' }],
  [never, { result: 'failed' }],
])(
  'with only an access log, an outage is a SEV2 within a minute, and that log judges its repair (%#)',
  (cure, expected) => {
    const watched: WatchedStack = new WatchedStack({
      policy,
      without: / (call|work|queue|scrape)\./,
      tamper: (source, sent, observedAtMs) => {
        const text = `10.0.0.1 - - [-] "GET /orders HTTP/1.1" ${watched.stack.isApiBroken ? 500 : 200} 5`;
        const line = {
          kind: 'log',
          source,
          observedAtMs,
          entity: { kind: 'instance', id: 'api-1' },
          severity: 'unknown',
          text,
        } as const;
        return source === 'docker' ? [...sent, line, line, line] : sent;
      },
    });
    breakApi(watched.run(240), cure);
    expect(incidentsOf(watched.run(60))).toMatchObject([{ severity: 2 }]);
    expect(outcomeOf(untilAction(watched).run(200))).toMatchObject(expected);
  },
);

test.each([
  ['succeeds by readiness', 0, { result: 'succeeded', verifiedBy: 'readiness' }],
  ['shows nothing while another stage has stalled', 2, { result: 'inconclusive' }],
])('a restart that drains a queue of uncounted work %s', (_, growthPerS, expected) => {
  const entity = { kind: 'queue', id: 'uploads' } as const;
  let stalledAtMs = Infinity;
  const tamper: StackSetup['tamper'] = (source, sent, observedAtMs) =>
    sent.flatMap((seen): Observation[] => {
      if (source !== 'prometheus' || seen.kind !== 'inventory') return [seen];
      const { queues = [], edges = [] } = seen.part;
      const value = (growthPerS * Math.max(0, observedAtMs - stalledAtMs)) / 1_000;
      const part = {
        queues: [...queues, { id: entity.id, kind: 'task-queue', consumerPaused: false }],
        edges: [...edges, { kind: 'consumes-from', from: { kind: 'workload', id: 'api' }, to: entity }],
      } as const;
      return [
        { ...seen, part },
        { kind: 'metric', type: 'gauge', name: 'queue.depth', unit: '{message}', entity, value, source, observedAtMs },
      ];
    });
  const watched = start({ tamper, without: / (call\.|work\.|subscribers)/, approvesAfterMs: 30_000 });
  for (const id of ['worker-1', 'worker-2', 'worker-3']) watched.stack.deaf.add(id);
  for (let waited = 0; waited < 400 && watched.approvals === 0; waited++) watched.run(1);
  stalledAtMs = watched.kernel.nowMs();
  expect(offers(watched.run(400))[0]?.outcome).toMatchObject(expected);
});

test('a restart after which no request succeeds has failed about a minute later', () => {
  const watched = start(onlyCounts);
  breakApi(watched, never);
  expect(outcomeOf(untilAction(watched).run(75))?.result).toBe('failed');
});

test('a count that cannot show a failure confirms no repair', () => {
  const tamper: StackSetup['tamper'] = (_, sent) =>
    sent.map((seen) => (seen.kind === 'work' ? { ...seen, measure: { ...seen.measure, cannotConfirm: true } } : seen));
  const watched = start({ ...onlyCounts, tamper });
  breakApi(watched, restartOf('api-1'));
  const outcome = outcomeOf(untilAction(watched).run(400));
  expect(outcome?.result).toBeDefined();
  expect(outcome?.verifiedBy).not.toBe('work');
});

test('a dependency whose samples have stopped is no second fault', () => {
  const tamper: StackSetup['tamper'] = (_, sent) =>
    sent.filter((seen) => !(watched.actions.length > 0 && seen.kind === 'metric' && seen.entity.id === 'db'));
  const watched: WatchedStack = new WatchedStack({ policy, countsWork: true, tamper });
  breakApi(watched.run(240), never);
  expect(outcomeOf(untilAction(watched).run(400))?.result).toBe('failed');
});

test('stray errors in the log do not keep a cure from being confirmed by its counts', () => {
  const night = new Night({ policy: presetPolicy('ask@2'), approvesAfterMs: 3_000 });
  breakApi(night.watched, restartOf('api-1'));
  night.logs.set('api-1', 'ERROR the request failed: connection reset by peer');
  expect(untilAction(night.watched).actions).toEqual(['instance.restart api-1']);
  expect(night.watched.records).toContainEqual(
    expect.objectContaining({ condition: expect.objectContaining({ type: 'errors-logged' }) }),
  );
  expect(outcomeOf(night.run(90).watched)).toMatchObject({ result: 'succeeded', verifiedBy: 'work' });
});
