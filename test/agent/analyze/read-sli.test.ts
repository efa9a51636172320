import { expect, test } from 'vitest';
import { createResourceState } from '../../../agent/analyze/predict/resources/tracks.ts';
import { vitalsAt, vitalsBefore } from '../../../agent/analyze/services/readings.ts';
import { applicationStateOf, slisJudging, slisServedBy } from '../../../agent/analyze/slis/application-state.ts';
import { readSli } from '../../../agent/analyze/slis/read-sli.ts';
import { readAttemptWork } from '../../../agent/execute/judge/attempt-work.ts';
import { ingestObservations } from '../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../agent/monitor/monitor.ts';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import type { Instance } from '../../../model/inventory.ts';
import type { Sli } from '../../../model/telemetry/sli.ts';
import { sliText } from '../../../views/work/text.ts';
import { noonMs, testCluster, testInstance } from '../guard/fixture.ts';

/** So many scrapes, each with this good and bad work; without counts, the series is missing. */
type Phase = readonly [scrapes: number, good?: number, bad?: number];
const calm: Phase = [20, 30];
const at = (scrape: number) => noonMs + 15_000 * scrape;
const workload = (id: string) => ({ kind: 'workload', id }) as const;
const queue = { kind: 'queue', id: 'orders' } as const;
const sliOf = (id: string): Sli => ({
  id,
  name: 'work',
  source: 'metric',
  unit: 'jobs',
  application: 'shop',
  workloadId: id,
  isTrusted: true,
});

interface Surroundings {
  readonly states?: Record<string, Partial<Instance>>;
  /** The queue's depth from the end of the calm on. Each task adds a second of waiting. */
  readonly depths?: readonly number[];
  /** The worker's counters, by how much they grow with each scrape. */
  readonly tasks?: Record<string, number>;
  readonly unit?: Sli['unit'];
}

/** The gateway calls the worker and fills its queue, and the worker needs the broker. */
function scopeOf(work: Record<string, readonly Phase[]>, surroundings: Surroundings = {}) {
  const { states = {}, depths = [], tasks = {}, unit = 'jobs' } = surroundings;
  const monitor = createMonitor({ clusterId: 'test' });
  let nowMs = 0;
  for (const [id, phases] of Object.entries(work))
    for (const [scrape, [, good, bad = 0]] of phases.flatMap((phase) => Array<Phase>(phase[0]).fill(phase)).entries()) {
      nowMs = at(scrape + 1);
      if (good !== undefined) monitor.work.add({ ...sliOf(id), unit }, { fromMs: at(scrape), toMs: nowMs, good, bad });
    }
  for (const [scrape, depth] of [...Array<number>(calm[0]).fill(0), ...depths].entries()) {
    const sample = {
      kind: 'metric',
      source: 'test',
      entity: queue,
      type: 'gauge',
      observedAtMs: at(scrape + 1),
    } as const;
    ingestObservations(monitor, sample.observedAtMs, [
      { ...sample, name: 'queue.depth', unit: '{message}', value: depth },
      { ...sample, name: 'queue.oldest_age', unit: 'ms', value: 1_000 * depth },
      ...Object.entries(tasks).map(([name, growth]) => ({
        ...sample,
        entity: workload('worker'),
        type: 'counter' as const,
        name,
        unit: '{item}',
        value: growth * scrape,
      })),
    ]);
  }
  const inventory = testCluster({
    instances: ['gateway', 'worker', 'broker'].map((id) => testInstance(`${id}-1`, id, 'node-1', states[id])),
    queues: [{ id: 'orders', kind: 'task-queue', consumerPaused: false }],
    edges: [
      { kind: 'depends-on', from: workload('gateway'), to: workload('worker') },
      { kind: 'depends-on', from: workload('worker'), to: workload('broker') },
      { kind: 'produces-to', from: workload('gateway'), to: queue },
      { kind: 'consumes-from', from: workload('worker'), to: queue },
    ],
  });
  return { monitor, topology: topologyOf(inventory), nowMs };
}

const stoppedAt = (scrape: number): Partial<Instance> => ({
  state: 'stopped',
  exits: [{ atMs: at(scrape), code: 0, reason: 'exited' }],
});

// biome-ignore format: one case a line
test.each<[string, Phase[], string | null, Surroundings?]>([
  ['two stray failures', [calm, [1, 28, 2]], null],
  ['one scrape of failures', [calm, [1, 0, 30]], 'failing'],
  ['a tenth of failures since the start', [[30, 27, 3]], 'no-baseline'],
  ['a tenth of failures for half an hour', [[130, 27, 3]], null],
  ['three tenths of failures for an hour', [[240, 21, 9]], 'no-baseline'],
  ['failures that outlast the calm', [calm, [100, 22, 8]], 'failing'],
  ['failures from the start', [[20, 0, 30]], 'failing'],
  ['sparse work', [[40, 0.25]], null],
  ['demand that has ended', [calm, [4, 0]], 'idle'],
  ['demand that has fallen', [calm, [4, 4]], null],
  ['no work while tasks wait', [calm, [2, 0]], 'stalled', { depths: [5, 9] }],
  ['no work since a dependency stopped', [calm, [4, 0]], 'stalled', { states: { broker: stoppedAt(20) } }],
  ['no work long after a migration ended', [calm, [4, 0]], 'idle', { states: { broker: stoppedAt(0) } }],
  ['no work since its client stopped', [calm, [4, 0]], 'idle', { states: { gateway: stoppedAt(20) } }],
  ['lost telemetry', [calm, [4]], 'unmeasured'],
  ['series that vanish with the workload', [calm, [4]], 'stalled', { states: { worker: { ready: false } } }],
  ['a growing backlog', [calm, [2, 30]], 'late', { depths: [40, 60] }],
  ['a shrinking backlog', [calm, [2, 30]], 'catching-up', { depths: [60, 40] }],
])('%s', (_, worker, reason, surroundings) => {
  expect(readSli(scopeOf({ worker }, surroundings), sliOf('worker')).reason).toBe(reason);
});

// biome-ignore format: one case a line
test.each<[string, Phase[], string]>([
  ['is as busy as before', [[24, 30]], 'stalled'],
  ['has lost as much', [[20, 50], [4, 20]], 'idle'],
  ['is far busier', [[24, 900]], 'idle'],
])('no work, beside a caller that %s', (_, gateway, reason) => {
  const reading = readSli(scopeOf({ gateway, worker: [calm, [4, 0]] }), sliOf('worker'));
  expect(reading).toMatchObject({ reason, sinceMs: at(20) });
});

test('retries and the work that is caught up after them are not the usual pace', () => {
  const { usual } = readSli(
    scopeOf({
      worker: [
        [8, 30],
        [20, 150, 50],
        [4, 400],
        [4, 30],
      ],
    }),
    sliOf('worker'),
  );
  expect(15_000 * usual.perMs).toBeCloseTo(30);
});

// biome-ignore format: one case a line
test.each<[string, Phase[], boolean]>([
  ['failed before the plan, so its counts judge', [calm, [8, 0, 30]], true],
  ['did good work, so the stall is the plan’s doing', [[28, 30]], false],
])('a server gets no requests after a plan, and its caller %s', (_, gateway, isStarved) => {
  const context = scopeOf({ gateway, worker: [[24, 30], [4, 0]] }, { states: { broker: stoppedAt(24) }, unit: 'requests' });
  const goal = { changedIds: ['broker'], workingIds: ['gateway', 'worker'], fixedAtMs: at(24), onsetMs: at(20), badSlis: new Map() };
  const { slis } = readAttemptWork(goal as never, { telemetry: { analysis: { context, resources: createResourceState() } } } as never, at(24));
  expect(slis.find(({ after }) => after.sli.id === 'worker')).toMatchObject({ after: { reason: 'stalled' }, isStarved });
});

const change = { onsetMs: at(20), sinceMs: at(24) };

// biome-ignore format: one case a line
test.each<[string, Phase[], string]>([
  ['one clean scrape confirms a cure', [[4, 0, 30], [1, 30]], 'good'],
  ['it does not where few requests had failed', [[4, 27, 3], [1, 30]], 'unknown'],
  ['three then do', [[4, 27, 3], [3, 30]], 'good'],
  ['silence confirms nothing', [[4, 0, 30], [4, 0]], 'unknown'],
  ['nor does a trickle', [[4, 0], [8, 2]], 'unknown'],
  ['nor work that stops again', [[4, 0], [1, 30], [1, 0]], 'unknown'],
  ['failing every task is bad', [[4, 0], [1, 0, 100]], 'bad'],
])('after a change, %s', (_, phases, state) => {
  expect(readSli(scopeOf({ worker: [calm, ...phases] }), sliOf('worker'), change).state).toBe(state);
});

test('the backlog of an uncounted consumer makes its producer late, and draining it confirms nothing', () => {
  const scope = scopeOf({ gateway: [[26, 30]] }, { depths: [15, 30, 45, 60, 0, 0] });
  expect(slisServedBy(scope, ['worker'])).toEqual([sliOf('gateway')]);
  expect(readSli({ ...scope, nowMs: at(24) }, sliOf('gateway')).reason).toBe('late');
  expect(readSli(scope, sliOf('gateway'), change).state).toBe('unknown');
});

test.each([
  [{ 'work.completed': 30, 'work.errors': 0 }, 'good'],
  [{ 'work.completed': 3, 'work.errors': 27 }, 'unknown'],
  [{ 'work.completed': 30 }, 'unknown'],
])('a backlog that is drained at the rates %j leaves its producer %s', (tasks, state) => {
  const scope = scopeOf({ gateway: [[26, 30]] }, { depths: [15, 30, 45, 60, 0, 0], tasks });
  expect(readSli(scope, sliOf('gateway'), change).state).toBe(state);
});

test('pushed counts decide only for an application that has no others', () => {
  const good = readSli(scopeOf({ worker: [calm] }), sliOf('worker'));
  const forged = { ...good, state: 'bad', sli: { ...sliOf('worker:pushed'), isTrusted: false } } as const;
  expect([[good, forged], [forged], []].map(applicationStateOf)).toEqual(['good', 'bad', 'unknown']);
});

test('a consumer without a profile has the pace of its job counter, and none once that is missing', () => {
  const scope = scopeOf({ worker: [calm, [4, 45]] });
  expect([vitalsBefore(scope, 'worker', at(20)).donePerS, vitalsAt(scope, 'worker').donePerS]).toEqual([2, 3]);
  expect(vitalsAt(scopeOf({ worker: [calm, [4]] }), 'worker').donePerS).toBeNaN();
});

test('a bad SLI whose work is all good says why', () => {
  const { sli, ...reading } = readSli(scopeOf({ worker: [[23, 30]] }, { depths: [40, 60, 80] }), sliOf('worker'));
  expect(sliText({ ...sli, ...reading })).toBe('worker: 60 of 60 jobs good, but late');
});

// biome-ignore format: one case a line
test.each<[string, Phase[], object | null, Surroundings?]>([
  ['the last minute of good work', [calm], { good: 120, bad: 0 }],
  ['the fault without the step in which it began', [calm, [1, 20, 10], [2, 0, 30]], { good: 0, bad: 60 }],
  ['that step alone while there is no other', [calm, [1, 10, 20]], { good: 10, bad: 20, includesEarlierWork: true }],
  ['the jobs that were due', [calm, [3, 0]], { good: 0, bad: 0, waiting: 90 }, { depths: [30, 60, 90] }],
  ['nothing if the counts are missing', [calm, [4]], null],
])('the period to compare is %s', (_, worker, work, surroundings) => {
  expect(readSli(scopeOf({ worker }, surroundings), sliOf('worker')).work).toEqual(work);
});

test('a fault that outlasts the history is still read against the work before it', () => {
  const { usual } = readSli(scopeOf({ worker: [calm] }), sliOf('worker'));
  const scope = scopeOf({ worker: [calm, [300, 26, 4]] });
  expect(readSli(scope, sliOf('worker'), { onsetMs: at(20), usual }).reason).toBe('failing');
});

test('a backlog that shrinks after a change is not catching up while nothing shows good work', () => {
  const scope = scopeOf({ gateway: [[27, 30]] }, { depths: [50, 100, 150, 200, 150, 100, 50] });
  expect(readSli(scope, sliOf('gateway')).reason).toBe('catching-up');
  expect(readSli(scope, sliOf('gateway'), change).state).toBe('unknown');
});

test('an SLI that has never counted anything judges no change', () => {
  expect(slisJudging(scopeOf({ gateway: [calm], worker: [[20, 0]] }), ['worker'])).toEqual([sliOf('gateway')]);
});
