/**
 * Detects added delay between services. The delay of a call is the caller's span minus the callee's span: time spent in
 * the network and in queues. Medians are compared with the baseline, so that single slow calls do not count.
 */

import { median, quantile } from '../../../../model/statistics.ts';
import type { CallTransitTimes } from '../../../monitor/calls/traced-minutes.ts';

/**
 * At most this many delayed calls count as evidence, because calls within one minute tend to be slow for the same
 * reason.
 */
const samplesMax = 5;
/** Delays are rounded up to this value, because smaller ones cannot be measured precisely. */
const delayMsMin = 1;

export interface CallEdgeDelay {
  readonly caller: string;
  readonly callee: string;
  readonly baselineMs: number;
  readonly nowMs: number;
  readonly nats: number;
}

/** Finds the edges with more delay than in the baseline. A new edge is compared with the median of all others. */
export function findCallEdgeDelays(
  baseline: readonly CallTransitTimes[],
  now: readonly CallTransitTimes[],
): CallEdgeDelay[] {
  const edgeOf = ({ caller, callee }: CallTransitTimes) => JSON.stringify([caller, callee]);
  const lossOf = (hops: readonly CallTransitTimes[]) =>
    Math.max(delayMsMin, median(hops.flatMap(({ lostMs }) => lostMs)));
  const known = new Map([...Map.groupBy(baseline, edgeOf)].map(([edge, hops]) => [edge, lossOf(hops)]));
  const commonMs = median([...known.values()]);
  return now.flatMap((hop) => {
    const { caller, callee, lostMs } = hop;
    const baselineMs = known.get(edgeOf(hop)) ?? commonMs;
    // Use a cautious estimate of the median delay (its lower 95 % bound). With only a few calls, all of them must be
    // slow to count.
    const lowerBoundMs = quantile(lostMs, Math.max(0, 0.5 - 1 / Math.sqrt(lostMs.length)));
    const nats = (Math.log(lowerBoundMs / baselineMs) ** 2 / 2) * Math.min(lostMs.length, samplesMax);
    return lowerBoundMs > baselineMs ? [{ caller, callee, baselineMs, nowMs: lossOf([hop]), nats }] : [];
  });
}
