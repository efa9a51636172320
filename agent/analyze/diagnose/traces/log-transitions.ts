/**
 * Finds services whose sequence of log lines within a span has changed, such as an error instead of a result, or an
 * early end.
 * Based on Yu et al., "Nezha" (FSE'23). The change is measured as a log-likelihood ratio, so that services with
 * different traffic are comparable.
 */
import type { LogTransition } from '../../../monitor/calls/traced-minutes.ts';

/** Added to every count, so that a sequence of log lines that was never seen does not get probability zero. */
const prior = 0.5;

/**
 * A known sequence of log lines may become this many times more frequent without being suspicious, because the mix of
 * requests varies.
 */
const drift = 3;

/**
 * How strongly a service's log sequences differ from the baseline, in nats. Measured at the log line with the largest
 * change.
 */
export interface LogPathDeviation {
  /** Deviation at log lines that are no longer followed by any of their usual successors. */
  readonly newWays: number;
  /** Deviation at log lines that are still followed by their usual successors, but less often. */
  readonly shiftedWays: number;
}

export const noLogPathDeviation: LogPathDeviation = { newWays: 0, shiftedWays: 0 };

export function logPathDeviations(
  baseline: readonly LogTransition[],
  now: readonly LogTransition[],
): Map<string, LogPathDeviation> {
  const forkOf = ({ service, from }: LogTransition) => JSON.stringify([service, from]);
  const known = Map.groupBy(baseline, forkOf);
  const most = new Map<string, LogPathDeviation>();
  for (const [fork, after] of Map.groupBy(now, forkOf)) {
    const before = known.get(fork);
    if (before === undefined) continue;
    const { service } = after[0]!;
    const wentBefore = new Set(before.map(({ to }) => to));
    const kind = after.some(({ to }) => wentBefore.has(to)) ? 'shiftedWays' : 'newWays';
    const own = most.get(service) ?? noLogPathDeviation;
    most.set(service, { ...own, [kind]: Math.max(own[kind], rise(before, after)) });
  }
  return most;
}

function rise(before: readonly LogTransition[], after: readonly LogTransition[]): number {
  const known = Map.groupBy(before, ({ to }) => to);
  const kinds = new Set([...before, ...after].map(({ to }) => to)).size;
  const [beforeTotal, afterTotal] = [tracesOf(before), tracesOf(after)];
  const usedToEnd = known.size === 1 && known.has(null);
  const risen = after.flatMap((transition) => {
    const was =
      ((transition.isError ? 1 : drift) * tracesOf(known.get(transition.to) ?? []) + prior) /
      (beforeTotal + prior * kinds);
    const is = (transition.traces + prior) / (afterTotal + prior * kinds);
    // Ignore new non-error lines after a line that used to end the span: additional work is not a defect.
    return is > was && (transition.isError || !usedToEnd)
      ? [{ ...transition, nats: transition.traces * Math.log(is / was) }]
      : [];
  });
  // A changed log sequence counts more if it affects most traces. If it affects only a few, it may just be a new kind
  // of request.
  const weight = (tracesOf(risen) / afterTotal) ** 2;
  // Scale the evidence down if the baseline has fewer traces than the faulty period, because a small baseline is
  // unreliable.
  const knownShare = Math.min(1, beforeTotal / afterTotal);
  return knownShare * risen.reduce((sum, { nats, isError }) => sum + (isError ? nats : weight * nats), 0);
}

export function tracesOf(transitions: readonly LogTransition[]): number {
  return transitions.reduce((sum, { traces }) => sum + traces, 0);
}
