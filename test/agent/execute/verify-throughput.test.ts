import { expect, test } from 'vitest';
import { attemptsOf } from '../../../agent/knowledge/attempts.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { capacitySetBy } from '../../../agent/monitor/throughput.ts';
import { meetsSameLimit } from '../../../agent/plan/vetoes/already-tried.ts';
import type { Throughput } from '../../../model/capacity/throughput.ts';
import type { Plan } from '../../../model/plan.ts';
import { dayMs } from '../../../model/time.ts';
import { actionOn } from '../guard/fixture.ts';
import { scriptedVerdict } from './plans.ts';
import { planOf, reads, SteppedExecution, startMs } from './stepped-execution.ts';

const scale = (to: number, id = 'w1') => actionOn('workload.scale', id, { to });
const rate = (capacity: number, perS: number, keepsUp = false): Throughput => ({ capacity, perS, keepsUp });
const measuring = (now: Throughput | null) => ({ throughput: () => now });
const scaleOut = (to = 8, more: Partial<Plan> = {}, withinMs = 600_000) =>
  planOf([{ action: scale(to), undo: scale(4) }], more, { withinMs });
const run = (after: Throughput | null, plan = scaleOut(), before: Throughput | null = rate(4, 100)) =>
  new SteppedExecution(plan, measuring(before)).succeed().given(measuring(after));
const causedBy = (kind: string, of: string) =>
  ({ cause: { ...planOf().cause, kind, entity: { kind: of, id: 'a' } } }) as Partial<Plan>;

test.each([
  [rate(8, 126), 'succeeded'],
  [rate(8, 125), undefined],
  [rate(16, 126), 'succeeded'],
  [rate(6, 113), 'succeeded'],
  [rate(6, 112), undefined],
  [rate(8, 50, true), 'succeeded'],
  [rate(4, 200), undefined],
])('from 4 replicas and 100 records/s, %o gives the outcome %s', (after, result) => {
  expect(run(after).poll(10_000).outcome?.result).toBe(result);
});

test.each([
  ['a capacity plan', scaleOut(8, { kind: 'capacity' }), rate(4, 100), false],
  ['a proposal', scaleOut(8, { kind: 'proposal' }), rate(4, 100), true],
  ['a remedy for a job', scaleOut(8, causedBy('job-overloaded', 'job')), rate(4, 100), true],
  ['a mitigation', scaleOut(8, causedBy('suspected-capacity', 'workload')), rate(4, 100), true],
  ['a remedy for a lost node', scaleOut(8, causedBy('node-crash', 'node')), rate(4, 100), false],
  ['a remedy for a hot key', scaleOut(8, causedBy('hot-key', 'queue')), rate(4, 100), false],
  ['a plan that adds nothing', scaleOut(4), rate(4, 100), false],
  ['a plan of two steps', planOf([{}, {}]), rate(1, 100), false],
  ['a plan without an undo', planOf([{ undo: null }]), rate(1, 100), false],
  ['a workload that lacks a replica', scaleOut(), rate(3, 100), false],
  ['a workload that keeps up', scaleOut(), rate(4, 100, true), false],
  ['a workload without a queue', scaleOut(), null, false],
])('whether %s gets a baseline', (_, plan, before, isJudged) => {
  expect(run(null, plan, before).requested('act')[0]!.action.throughput).toEqual(isJudged ? before : undefined);
});

test.each([
  [10_000, 150_000],
  [200_000, 260_000],
])('a useless scale-out that is first measured at %i ms is undone at %i ms', (firstMs, undoneMs) => {
  const at = (ms: number) => run(rate(8, 100)).poll(firstMs).poll(ms).facts().sent;
  expect([at(undoneMs - 1), at(undoneMs)]).toEqual([['apply s1'], ['apply s1', 'undo s1']]);
});

test.each([null, rate(6, 100)])('the time to judge starts again after the reading %o', (between) => {
  const execution = run(rate(8, 100)).poll(10_000).given(measuring(between)).poll(200_000);
  expect(execution.given(measuring(rate(8, 100))).poll(259_000).phase).toBe('verifying');
});

test('a restarted agent measures the same step, undoes the scale-out and pages with the name', () => {
  const execution = run(null, scaleOut(), { ...rate(4, 100), step: { id: 'v', name: 'store' } }).restart();
  execution.given({
    throughput: ({ stepId, sinceMs }) => (stepId === 'v' && sinceMs === startMs ? rate(8, 99) : null),
  });
  execution.poll(10_000).poll(150_000).succeed();
  const why = {
    code: 'scale-out-did-not-help',
    values: { what: 'w1 (store)', from: 4, to: 8, beforePerS: 100, afterPerS: 99 },
  };
  expect(execution.outcome).toMatchObject({ result: 'failed', undone: 'undone', why });
  expect(execution.requested('notify')).toMatchObject([{ note: { text: [why] } }]);
});

test('without a measurement it is inconclusive, and a short deadline is extended for one', () => {
  const execution = run(null, scaleOut(8, {}, 20_000)).poll(140_000);
  expect(execution.outcome).toBeNull();
  expect(execution.poll(150_000).outcome).toMatchObject({ result: 'inconclusive', undone: 'not-needed' });
});

test('a scale-out that helps, but not enough, is kept', () => {
  const execution = run(rate(8, 200)).given(reads(false)).poll(10_000).poll(590_000);
  expect(execution.outcome).toBeNull();
  expect(execution.poll(600_000).outcome).toMatchObject({ result: 'inconclusive', undone: 'not-needed' });
});

test.each([
  [rate(6, 200), false],
  [rate(6, 100), true],
])('one that never completes (%o) is undone at the deadline', (after, holds) => {
  expect(run(after).given(reads(holds)).poll(10_000).poll(600_000).succeed().outcome?.undone).toBe('undone');
});

test('one that came through a pull request fails, and is left to a person', () => {
  const execution = run(rate(8, 100));
  for (const one of execution.executions.running.values()) one.wasProposed = true;
  expect(execution.poll(10_000).poll(150_000).outcome).toMatchObject({ result: 'failed', undone: 'not-needed' });
});

test('the journal keeps a useless scale-out from being repeated, until its limit has gone', () => {
  const knowledge = createKnowledge();
  for (const record of run(rate(8, 100)).poll(10_000).poll(150_000).succeed().records)
    applyRecordToKnowledge(knowledge, record);
  const repeats = (plan: Plan, now: Throughput | null, afterMs = 0) =>
    attemptsOf(knowledge).some((attempt) => meetsSameLimit(attempt, plan, () => now, startMs + afterMs));
  const later = scaleOut(6, { incidentId: 'INC-99' });
  expect([repeats(later, rate(4, 125)), repeats(later, rate(4, 126)), repeats(later, rate(3, 70))]).toEqual([
    true,
    false,
    false,
  ]);
  expect([repeats(later, null, dayMs - 1), repeats(later, null, dayMs), repeats(scaleOut(), null, dayMs)]).toEqual([
    true,
    false,
    true,
  ]);
  expect([repeats(scaleOut(4), null), repeats(planOf([{ action: scale(8, 'w2') }]), null)]).toEqual([false, false]);
});

test.each([
  [3, false, [8, 5, 4], 'undone'],
  [1, true, [8, 7, 6, 5, 4], 'undone'],
  [0, false, [8], 'undo-failed'],
])('if %i replicas may go at once (agent restarts: %s), the counts are %j', (atOnce, restarts, counts, undone) => {
  const execution = run(rate(8, 100));
  const sent = () => execution.requested('act').map(({ action }) => capacitySetBy(action.spec)!);
  execution.given({
    checkGuard: ({ steps }) =>
      scriptedVerdict(sent().at(-1)! - capacitySetBy(steps[0]!.undo!)! <= atOnce ? 'auto' : 'deny'),
  });
  execution.poll(10_000).poll(150_000);
  for (let ms = 150_000; execution.outcome === null && ms < 300_000; ms += 20_000) {
    if (execution.poll(ms).phase === 'acting') execution.answer('ok');
    expect(execution.tick(ms + 19_999).asks).toEqual([]);
    if (restarts) execution.restart();
  }
  expect([sent(), execution.outcome?.result, execution.outcome?.undone]).toEqual([counts, 'failed', undone]);
});
