import { expect, test } from 'vitest';
import { planOf, reads, SteppedExecution, startMs } from './stepped-execution.ts';

const withLatency = (latencyMs: number) => new SteppedExecution(planOf(), { latencyOf: () => latencyMs });

test.each([
  [0, [5_000, 15_000, 5_000]],
  [10_000, [85_000, 415_000, 85_000]],
  [3_600_000, [245_000, 915_000, 245_000]],
])('at a latency of %d ms, the read, the call and its read-back get %j', (latencyMs, timeouts) => {
  const { requests } = withLatency(latencyMs).facts().answer('unknown');
  expect(requests).toMatchObject(timeouts.map((timeoutMs) => ({ timeoutMs })));
});

test('verification has the time of one more read', () => {
  const run = withLatency(10_000).succeed().given(reads(false));
  expect(run.poll(139_000).phase).toBe('verifying');
  expect(run.poll(140_000).facts().sent).toEqual(['apply s1', 'undo s1']);
});

test.each([
  ['is sent again if its time ran out before the first write', 15_000, 600_000, 2],
  ['is not sent again after the engine has refused it', 1_000, 600_000, 1],
  ['is not sent again after the approval has expired', 15_000, 15_000, 1],
])('an approved call %s', (_, refusedAtMs, expiresMs, calls) => {
  const run = new SteppedExecution(planOf(), { approvedUntilMs: startMs + expiresMs });
  expect(run.facts().at(refusedAtMs).answer('refused').poll(20_000).sent).toHaveLength(calls);
});
