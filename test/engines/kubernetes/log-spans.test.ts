import { expect, test } from 'vitest';
import { ContainerLogReader } from '../../../engines/kubernetes/conditions/log-reader.ts';
import type { PodWithReplicaSlot } from '../../../engines/kubernetes/pod-members.ts';
import type { KubernetesApi } from '../../../engines/shared/kube-api.ts';

const startMs = Date.UTC(2026, 0, 7);
const request = {
  owner: 'shop/worker',
  namespace: 'shop',
  pod: 'worker-a',
  container: 'app',
  previous: false,
  isFailing: false,
};
const pod = { metadata: { namespace: 'shop', name: 'worker-a' }, spec: { containers: [{ name: 'app' }] } };
const members = [{ id: 'shop/worker-1', pod }] as unknown as PodWithReplicaSlot[];

const linesAt = (seconds: readonly number[]) =>
  seconds.map((second) => `${new Date(startMs + 1_000 * second).toISOString()} job done\n`).join('');

/** The seconds for which each read vouches. A read is its time and the tail that it got, or null if it failed. */
async function spansOf(...reads: readonly (readonly [second: number, tail: string | null])[]) {
  let tail: string | null = null;
  const text = async () => tail ?? Promise.reject(new Error('the node is unreachable'));
  const reader = new ContainerLogReader({ text } as unknown as KubernetesApi);
  const spans: number[][] = [];
  for (const [second, given] of reads) {
    tail = given;
    await reader.read([request], 1, () => startMs + 1_000 * second, new AbortController().signal);
    const times = reader
      .freshSpans(members)
      .flatMap(({ logRead, observedAtMs }) => [logRead?.fromMs ?? 0, observedAtMs]);
    spans.push(times.map((atMs) => (atMs - startMs) / 1_000));
  }
  return spans;
}

test('a read without new lines vouches for the time since the last read, and one that fails for none', async () => {
  const tail = linesAt([5, 20]);
  expect(await spansOf([30, tail], [60, tail], [90, null], [120, tail])).toEqual([[5, 30], [30, 60], [], [60, 120]]);
});

test('a full tail of new lines vouches only for the time since its first line', async () => {
  const full = linesAt(Array.from({ length: 100 }, (_, index) => 50 + index / 10));
  expect((await spansOf([30, linesAt([5])], [60, full])).at(-1)).toEqual([50, 60]);
});
