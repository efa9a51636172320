import { z } from 'zod';
import { tryParseJson } from '../../../model/strings/json.ts';
import { dayMs } from '../../../model/time.ts';

/** Traffic history is kept for just over four weeks, which gives four samples of each weekday. */
const retentionMs = 29 * dayMs;
const entriesMax = 3_000;
/** Gaps in observation up to this long, such as an agent restart, are ignored. */
const gapMs = 3 * 60_000;

const amount = z.number().min(0);
const span = z.object({ fromMs: amount, toMs: amount });
/**
 * A burst is a period of traffic with no pause long enough for the platform to scale to zero. `isFromIdle` is true if
 * the agent saw it begin.
 */
const burst = span.extend({ peak: amount, isFromIdle: z.boolean() });

const schema = z.object({
  /** Periods in which the agent could observe the service's traffic, oldest first. */
  observed: z.array(span),
  bursts: z.array(burst),
  startsMs: z.array(amount),
  /**
   * Whether the service was ever seen at zero replicas. If not, it may have a cluster-wide minimum that the agent
   * cannot see.
   */
  hasScaledToZero: z.boolean(),
  size: z.object({ cpuCores: amount.nullable(), memoryBytes: amount.nullable() }),
  overriddenAtMs: amount.nullable(),
});

/** Persisted history of one serverless service. Traffic is mostly zero, so only its bursts are stored. */
export type TrafficHistory = z.output<typeof schema>;
export type TrafficSpan = z.output<typeof span>;

export const trafficHistoryKey = (serviceId: string): string => `capacity serverless/${serviceId}`;

export const emptyTrafficHistory = (): TrafficHistory => ({
  observed: [],
  bursts: [],
  startsMs: [],
  hasScaledToZero: false,
  size: { cpuCores: null, memoryBytes: null },
  overriddenAtMs: null,
});

/** Returns an empty history for corrupt state or another version's format; the history is then learned again. */
export function parseTrafficHistory(text: string | undefined): TrafficHistory {
  return schema.safeParse(tryParseJson(text)).data ?? emptyTrafficHistory();
}

interface Sample {
  readonly atMs: number;
  readonly isActive: boolean;
  readonly load: number;
  readonly idleAfterMs: number;
}

/**
 * Adds a traffic sample to the history.
 * @returns true if a new burst begins, which means a cold start unless a replica is warm
 */
export function recordTraffic(history: TrafficHistory, { atMs, isActive, load, idleAfterMs }: Sample): boolean {
  const [seen, last] = [history.observed.at(-1), history.bursts.at(-1)];
  // After the clock is set back, nothing is recorded until it has caught up.
  if (seen !== undefined && atMs < seen.toMs && seen.toMs - atMs < dayMs) return false;
  const isContinued = seen !== undefined && atMs >= seen.toMs && atMs - seen.toMs <= gapMs;
  if (isContinued) seen.toMs = atMs;
  else history.observed = [...recent(history.observed, atMs), { fromMs: atMs, toMs: atMs }];
  if (!isActive) return false;
  if (last !== undefined && atMs >= last.toMs && atMs - last.toMs <= idleAfterMs) {
    Object.assign(last, { toMs: atMs, peak: Math.max(last.peak, load) });
    return false;
  }
  history.bursts = [...recent(history.bursts, atMs), { fromMs: atMs, toMs: atMs, peak: load, isFromIdle: isContinued }];
  return isContinued;
}

const recent = <Item extends TrafficSpan>(items: readonly Item[], nowMs: number): Item[] =>
  items.filter(({ toMs }) => toMs <= nowMs && nowMs - toMs < retentionMs).slice(-entriesMax);
