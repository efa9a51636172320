/**
 * Ranks causes along a call graph. Harm is counted where it can be added up: what a call lost against its usual value
 * (seconds late, or share failed) times the number of calls. Harm travels from callee to caller, so what a node shows
 * beyond the harm of those it calls is its own, and a caller is "explained away" by a callee that is as badly off.
 * The call-graph reading of blame follows Hardt et al., "The PetShop dataset" (CLeaR'24); counting harm in calls,
 * so that it is conserved along edges, is what replaces their anomaly score per node.
 */
import { median, quantile } from './order-statistics.ts';

/** One metric of a node beside its number of calls, row by row; NaN where there was none. */
export interface NodeRecord {
  readonly value: readonly number[];
  readonly calls: readonly number[];
}

/** Which way is worse: latency rises, availability falls. */
export type Worse = 'higher' | 'lower';

export interface CallFlow {
  /** Caller to callees. */
  readonly calls: ReadonlyMap<string, readonly string[]>;
  readonly usual: ReadonlyMap<string, NodeRecord>;
  readonly now: ReadonlyMap<string, NodeRecord>;
  /** Where the alert was raised; only what it calls, directly or not, can be to blame. */
  readonly alerting: string;
  readonly worse: Worse;
}

export interface Suspect {
  readonly node: string;
  /** Harm beyond that of its callees, in the metric's unit times calls. */
  readonly ownHarm: number;
  /** Own harm against the most that the usual rows let one expect of it; above 1 is unusual. */
  readonly timesUsual: number;
}

export const flowSettings = {
  /** Margin on the usual bound: the past is short, and the next day is never quite like it. */
  leastTimesUsual: 2,
};

/** The usual windows above it may hold incidents nobody labelled. */
const usualQuantile = 0.95;
/** Own harm below this share of the worst is not worth naming. */
const leastShare = 0.02;
/** A node with less history than this cannot be called unusual. */
const leastUsualRows = 10;

/**
 * Suspects, worst first; empty when nothing reachable is worse than it usually gets. Among many nodes one is always having
 * a bad moment, so the bound is what the worst of them all showed in usual windows of the same length: a conformal bound
 * on the largest score (Westfall and Young, "Resampling-based multiple testing", 1993).
 */
export function rankSuspects(flow: CallFlow, settings = flowSettings): Suspect[] {
  const nodes = reachableFrom(flow.alerting, flow.calls).filter((node) => judgeable(flow, node));
  const rows = Math.max(0, ...nodes.map((node) => flow.now.get(node)!.value.length));
  const [usual, now] = [windowsOf(flow, nodes, flow.usual, rows), windowsOf(flow, nodes, flow.now, rows)];
  const ofNodes = nodes.map((_, at) => usual.map(({ harms, spread }) => harms[at]! / spread));
  // Added to each scale, or a node that happened never to move would be unusual at its first stir (Tusher et al. 2001).
  const common = total(ofNodes.map(total)) / (nodes.length * usual.length) + Number.EPSILON;
  const scales = ofNodes.map((harms) => quantile(harms, usualQuantile) + common);
  const scoresOf = ({ ownHarms, spread }: Window) => ownHarms.map((own, at) => own / spread / scales[at]!);
  const largest = usual.map((window) => Math.max(1, ...scoresOf(window)));
  const bound = quantile(largest, usualQuantile);
  const unusual = scoresOf(now[0]!)
    .map((score, at) => ({ node: nodes[at]!, ownHarm: now[0]!.ownHarms[at]!, timesUsual: score / bound }))
    .filter(({ timesUsual }) => timesUsual >= settings.leastTimesUsual)
    .sort((a, b) => b.ownHarm - a.ownHarm);
  return unusual.filter(({ ownHarm }) => ownHarm >= leastShare * unusual[0]!.ownHarm);
}

/** Some rows that follow each other; harm is by node. */
interface Window {
  readonly harms: readonly number[];
  readonly ownHarms: readonly number[];
  /** The noise in a sum over calls grows with the root of their number: divided by that, a busy hour and a night compare. */
  readonly spread: number;
}

/** Every stretch of so many rows; a single one where there are fewer. */
function windowsOf(flow: CallFlow, nodes: readonly string[], records: CallFlow['now'], rows: number): Window[] {
  const harmByRow = nodes.map((node) => harm(flow, node, records.get(node)!));
  const length = Math.max(rows, ...harmByRow.map((byRow) => byRow.length));
  const counts = nodes.map((node) => records.get(node)!.calls);
  const callsByRow = Array.from({ length }, (_, row) => total(counts.map((calls) => Math.max(0, calls[row] || 0))));
  const callees = nodes.map((node) =>
    (flow.calls.get(node) ?? []).map((callee) => nodes.indexOf(callee)).filter((at) => at >= 0 && nodes[at] !== node),
  );
  return Array.from({ length: length - rows + 1 }, (_, first) => {
    const within = (byRow: readonly number[]) => total(byRow.slice(first, first + rows));
    const harms = harmByRow.map(within);
    return {
      harms,
      ownHarms: harms.map((all, at) => all - total(callees[at]!.map((callee) => harms[callee]!))),
      spread: Math.sqrt(within(callsByRow)) || 1,
    };
  });
}

function judgeable(flow: CallFlow, node: string): boolean {
  const usual = flow.usual.get(node)?.value.filter(Number.isFinite) ?? [];
  const now = flow.now.get(node)?.value.filter(Number.isFinite) ?? [];
  return usual.length >= leastUsualRows && now.length > 0;
}

/** Harm per row against the usual median; rows without a value or calls did none. */
function harm(flow: CallFlow, node: string, record: NodeRecord): number[] {
  const centre = median(flow.usual.get(node)!.value.filter(Number.isFinite));
  const sign = flow.worse === 'higher' ? 1 : -1;
  return record.value.map((value, row) => {
    const lost = Math.max(0, sign * (value - centre)) * (record.calls[row] ?? Number.NaN);
    return Number.isFinite(lost) ? lost : 0;
  });
}

/** Caller to callees. */
export function calleesOf(edges: Iterable<{ readonly caller: string; readonly callee: string }>): CallFlow['calls'] {
  const byCaller = Map.groupBy(edges, ({ caller }) => caller);
  return new Map([...byCaller].map(([caller, own]) => [caller, own.map(({ callee }) => callee)]));
}

/** A node, and after it all that it calls, directly or not. */
export function reachableFrom(start: string, calls: ReadonlyMap<string, readonly string[]>): string[] {
  const seen = new Set([start]);
  for (const node of seen) for (const callee of calls.get(node) ?? []) seen.add(callee);
  return [...seen];
}

function total(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0);
}
