/**
 * Time lost between services: the caller's span less the callee's is what the network, the queue and the callee's
 * threads took. The median of an edge is judged against its usual median on a log scale, so single slow calls (a
 * garbage collection) do not count.
 */
import type { Hop } from '../../monitor/calls/traced-minutes.ts';
import { median, quantile } from './order-statistics.ts';

/** Calls of one minute are not independent: more than this many say no more. */
const mostSamples = 5;
/** Losses below this are measured too coarsely to compare. */
const leastMs = 1;

export interface Delay {
  readonly caller: string;
  readonly callee: string;
  readonly usualMs: number;
  readonly nowMs: number;
  readonly nats: number;
}

/** The edges that lose more time than they used to. One that was never seen is held against all others. */
export function delaysOf(usual: readonly Hop[], now: readonly Hop[]): Delay[] {
  const edgeOf = ({ caller, callee }: Hop) => JSON.stringify([caller, callee]);
  const lossOf = (hops: readonly Hop[]) => Math.max(leastMs, median(hops.flatMap(({ lostMs }) => lostMs)));
  const known = new Map([...Map.groupBy(usual, edgeOf)].map(([edge, hops]) => [edge, lossOf(hops)]));
  const commonMs = median([...known.values()]);
  return now.flatMap((hop) => {
    const { caller, callee, lostMs } = hop;
    const usualMs = known.get(edgeOf(hop)) ?? commonMs;
    // The median is at least this, with about 95 % (the sign test). Of a few calls, all have to be late.
    const surelyMs = quantile(lostMs, Math.max(0, 0.5 - 1 / Math.sqrt(lostMs.length)));
    const nats = (Math.log(surelyMs / usualMs) ** 2 / 2) * Math.min(lostMs.length, mostSamples);
    return surelyMs > usualMs ? [{ caller, callee, usualMs, nowMs: lossOf([hop]), nats }] : [];
  });
}
