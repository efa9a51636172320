import { expect, test } from 'vitest';
import { dockerClusterReader } from '../../../engines/docker/cluster-reader.ts';
import { EngineLatency } from '../../../engines/shared/engine-latency.ts';
import { measuredKubeApi } from '../../../engines/shared/kube-latency.ts';
import { VirtualTime } from '../../recordings/harness/virtual-time.ts';

const clock = { nowMs: () => Date.now() };
const after = <Value>(ms: number, value: Value) => new Promise<Value>((resolve) => setTimeout(resolve, ms, value));

test('the latency is the slowest request of two minutes, between 1 s and 60 s', () => {
  let nowMs = 0;
  const latency = new EngineLatency({ nowMs: () => nowMs });
  const measured = [999, 30_000, 5_000, 500_000, 40_000, 45_000, 40_000].map((tookMs) => {
    const end = latency.begin();
    nowMs += tookMs;
    end();
    return latency.ms;
  });
  expect(measured).toEqual([0, 30_000, 30_000, 60_000, 60_000, 60_000, 45_000]);
  nowMs += 120_001;
  expect(latency.reported).toEqual({});
});

test('a deadline grows with what is measured while it runs', async () => {
  using time = new VirtualTime(0);
  const latency = new EngineLatency(clock);
  const signal = latency.deadline(5_000, 2);
  setTimeout(latency.begin(), 4_000);
  await time.advance(20_999);
  expect(signal.aborted).toBe(false);
  await time.advance(1);
  expect(signal.reason).toMatchObject({ name: 'TimeoutError' });
});

test.each([
  ['/readyz', 9_000],
  ['/api/v1/nodes/a/proxy/stats/summary', 0],
  ['/apis/metrics.k8s.io/v1beta1/pods', 0],
])("9 s for %s make the API server's latency %d ms", async (path, latencyMs) => {
  using time = new VirtualTime(0);
  const api = measuredKubeApi({ text: () => after(9_000, '') } as never, new EngineLatency(clock));
  await Promise.all([api.text({ path }), time.advance(9_000)]);
  expect(api.latency?.ms).toBe(latencyMs);
});

test("Docker's reads take turns, and one that gives up lets no other overtake", async () => {
  using time = new VirtualTime(0);
  const beganAtMs: number[] = [];
  const connect = () => after(10_000, beganAtMs.push(Date.now())).then(() => Promise.reject(new Error('busy')));
  const reader = dockerClusterReader(connect, 'a=b', clock, null);
  const endedAtMs = [60_000, 1_000, 60_000].map((ms) => reader.read(AbortSignal.timeout(ms)).then(clock.nowMs));
  await time.advance(30_000);
  expect(beganAtMs).toEqual([0, 10_000]);
  expect(await Promise.all(endedAtMs)).toEqual([10_000, 1_000, 20_000]);
});
