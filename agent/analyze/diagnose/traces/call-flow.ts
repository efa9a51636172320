import { median, quantile, sum } from '../../../../model/statistics.ts';

/**
 * Ranks root causes along a call graph.
 * A node's impact is its added latency or failure ratio, times its number of calls. Its own impact is what remains
 * after subtracting its callees' impact. A caller that only waits for a slow callee is therefore not blamed.
 * Based on Hardt et al., "The PetShop dataset" (CLeaR'24), with impact in place of their anomaly score.
 */

/** One metric of a service and its call count over time; NaN for missing values. */
export interface ServiceMetricWithCallCounts {
  readonly value: readonly number[];
  readonly calls: readonly number[];
}

/** Which way is worse: latency rises, availability falls. */
export type WorseDirection = 'higher' | 'lower';

export interface CallFlow {
  /** Caller to callees. */
  readonly calls: ReadonlyMap<string, readonly string[]>;
  readonly baseline: ReadonlyMap<string, ServiceMetricWithCallCounts>;
  readonly now: ReadonlyMap<string, ServiceMetricWithCallCounts>;
  /** The node that raised the alert; only it and its direct or indirect callees can be suspects. */
  readonly alerting: string;
  readonly worse: WorseDirection;
}

export interface CallFlowSuspect {
  readonly node: string;
  /**
   * The extra latency or failures that this service caused itself, summed over its calls. What its callees caused is
   * subtracted.
   */
  readonly ownHarm: number;
  /**
   * The service's own extra latency or failures, as a multiple of the most seen in normal operation. Above 1 is
   * anomalous.
   */
  readonly timesUsual: number;
}

export const callFlowRankingSettings = {
  /**
   * A service is a suspect only if its score is this many times the worst seen in normal operation. The margin allows
   * for a short baseline.
   */
  leastTimesUsual: 2,
};

/** Quantile of the baseline scores that counts as their maximum. Higher scores may come from unlabelled incidents. */
const baselineQuantile = 0.95;
/** Nodes with less than this share of the top suspect's impact are not listed. */
const impactShareMin = 0.02;
/** A node with fewer baseline rows is not evaluated. */
const baselineRowsMin = 10;

/**
 * Returns the suspects, most likely first; empty if no reachable node is worse than its baseline.
 * In a large graph some node is always noisy. The threshold is therefore the worst score that any node reached in the
 * baseline (Westfall and Young, "Resampling-based multiple testing", 1993).
 */
export function rankCallFlowSuspects(flow: CallFlow, settings = callFlowRankingSettings): CallFlowSuspect[] {
  const nodes = serviceAndTransitiveCallees(flow.alerting, flow.calls).filter((node) => canEvaluate(flow, node));
  const rows = Math.max(0, ...nodes.map((node) => flow.now.get(node)!.value.length));
  const [baseline, now] = [windowsOf(flow, nodes, flow.baseline, rows), windowsOf(flow, nodes, flow.now, rows)];
  const ofNodes = nodes.map((_, at) => baseline.map(({ harms, spread }) => harms[at]! / spread));
  // A small amount added to every service's normal variation, so that a perfectly steady service is not blamed for a
  // tiny change (Tusher et al. 2001).
  const common = sum(ofNodes.map(sum)) / (nodes.length * baseline.length) + Number.EPSILON;
  const scales = ofNodes.map((harms) => quantile(harms, baselineQuantile) + common);
  const scoresOf = ({ ownHarms, spread }: Window) => ownHarms.map((own, at) => own / spread / scales[at]!);
  const largest = baseline.map((window) => Math.max(1, ...scoresOf(window)));
  const bound = quantile(largest, baselineQuantile);
  const anomalous = scoresOf(now[0]!)
    .map((score, at) => ({ node: nodes[at]!, ownHarm: now[0]!.ownHarms[at]!, timesUsual: score / bound }))
    .filter(({ timesUsual }) => timesUsual >= settings.leastTimesUsual)
    .sort((a, b) => b.ownHarm - a.ownHarm);
  return anomalous.filter(({ ownHarm }) => ownHarm >= impactShareMin * anomalous[0]!.ownHarm);
}

/** A range of consecutive rows, with the impact per node. */
interface Window {
  readonly harms: readonly number[];
  readonly ownHarms: readonly number[];
  /** Square root of the number of calls. Impact is divided by it to make busy and quiet periods comparable. */
  readonly spread: number;
}

/** All sliding windows of `rows` rows; a single window if there are fewer rows. */
function windowsOf(flow: CallFlow, nodes: readonly string[], records: CallFlow['now'], rows: number): Window[] {
  const impactByRow = nodes.map((node) => impactPerRow(flow, node, records.get(node)!));
  const length = Math.max(rows, ...impactByRow.map((byRow) => byRow.length));
  const counts = nodes.map((node) => records.get(node)!.calls);
  const callsByRow = Array.from({ length }, (_, row) => sum(counts.map((calls) => Math.max(0, calls[row] || 0))));
  const callees = nodes.map((node) =>
    (flow.calls.get(node) ?? []).map((callee) => nodes.indexOf(callee)).filter((at) => at >= 0 && nodes[at] !== node),
  );
  return Array.from({ length: length - rows + 1 }, (_, first) => {
    const within = (byRow: readonly number[]) => sum(byRow.slice(first, first + rows));
    const harms = impactByRow.map(within);
    return {
      harms,
      ownHarms: harms.map((all, at) => all - sum(callees[at]!.map((callee) => harms[callee]!))),
      spread: Math.sqrt(within(callsByRow)) || 1,
    };
  });
}

function canEvaluate(flow: CallFlow, node: string): boolean {
  const baseline = flow.baseline.get(node)?.value.filter(Number.isFinite) ?? [];
  const now = flow.now.get(node)?.value.filter(Number.isFinite) ?? [];
  return baseline.length >= baselineRowsMin && now.length > 0;
}

/** Impact per row relative to the baseline median; 0 for rows without a value or calls. */
function impactPerRow(flow: CallFlow, node: string, record: ServiceMetricWithCallCounts): number[] {
  const centre = median(flow.baseline.get(node)!.value.filter(Number.isFinite));
  const sign = flow.worse === 'higher' ? 1 : -1;
  return record.value.map((value, row) => {
    const lost = Math.max(0, sign * (value - centre)) * (record.calls[row] ?? Number.NaN);
    return Number.isFinite(lost) ? lost : 0;
  });
}

export function calleesByCaller(
  edges: Iterable<{ readonly caller: string; readonly callee: string }>,
): CallFlow['calls'] {
  const byCaller = Map.groupBy(edges, ({ caller }) => caller);
  return new Map([...byCaller].map(([caller, own]) => [caller, own.map(({ callee }) => callee)]));
}

/** Returns the start node followed by all its direct and indirect callees. */
export function serviceAndTransitiveCallees(start: string, calls: ReadonlyMap<string, readonly string[]>): string[] {
  const seen = new Set([start]);
  for (const node of seen) for (const callee of calls.get(node) ?? []) seen.add(callee);
  return [...seen];
}
