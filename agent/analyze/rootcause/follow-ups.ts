/**
 * What follows what: after a log line, which comes next in the same span? A defect changes the answer at the service that
 * holds it: an error where there was a result, an end where work went on. Event patterns whose support differs between a
 * fault-free and a faulty period are the idea of Yu et al., "Nezha" (FSE'23); here the difference is a log-likelihood
 * ratio, so that services with unequal traffic compare.
 */
import type { Way } from '../../monitor/calls/traced-minutes.ts';

/** Added to every count, so that the never seen has a probability: about half a sighting. */
const prior = 0.5;

/** A known way may become this many times as frequent only because people ask for other things. */
const drift = 3;

/** How much more often a service goes ways it rarely went before, in nats, at the line where it shows most. */
export interface Deviation {
  /** Where it goes none of its usual ways any more. */
  readonly newWays: number;
  /** Where it still does, only less often. */
  readonly shiftedWays: number;
}

export const noDeviation: Deviation = { newWays: 0, shiftedWays: 0 };

/** By service. */
export function deviations(usual: readonly Way[], now: readonly Way[]): Map<string, Deviation> {
  const forkOf = ({ service, from }: Way) => JSON.stringify([service, from]);
  const known = Map.groupBy(usual, forkOf);
  const most = new Map<string, Deviation>();
  for (const [fork, after] of Map.groupBy(now, forkOf)) {
    const before = known.get(fork);
    if (before === undefined) continue;
    const { service } = after[0]!;
    const wentBefore = new Set(before.map(({ to }) => to));
    const kind = after.some(({ to }) => wentBefore.has(to)) ? 'shiftedWays' : 'newWays';
    const own = most.get(service) ?? noDeviation;
    most.set(service, { ...own, [kind]: Math.max(own[kind], rise(before, after)) });
  }
  return most;
}

function rise(before: readonly Way[], after: readonly Way[]): number {
  const known = Map.groupBy(before, ({ to }) => to);
  const kinds = new Set([...before, ...after].map(({ to }) => to)).size;
  const [beforeTotal, afterTotal] = [tracesOf(before), tracesOf(after)];
  const usedToEnd = known.size === 1 && known.has(null);
  const risen = after.flatMap((way) => {
    const was = ((way.isError ? 1 : drift) * tracesOf(known.get(way.to) ?? []) + prior) / (beforeTotal + prior * kinds);
    const is = (way.traces + prior) / (afterTotal + prior * kinds);
    // Work that goes on where it used to stop is no defect.
    return is > was && (way.isError || !usedToEnd) ? [{ ...way, nats: way.traces * Math.log(is / was) }] : [];
  });
  // A defect takes the place of the usual way; a new kind of request only comes beside it.
  const weight = (tracesOf(risen) / afterTotal) ** 2;
  // What was seldom seen before is badly known: no more traces count than there were then.
  const knownShare = Math.min(1, beforeTotal / afterTotal);
  return knownShare * risen.reduce((sum, { nats, isError }) => sum + (isError ? nats : weight * nats), 0);
}

function tracesOf(ways: readonly Way[]): number {
  return ways.reduce((sum, { traces }) => sum + traces, 0);
}
