import { z } from 'zod';

export const dayMs = 86_400_000;
/** Four of each weekday. */
const keptMs = 29 * dayMs;
const entriesMax = 3_000;
/** A restart of the agent is no hole in the history. */
const gapMs = 3 * 60_000;

const amount = z.number().min(0);
const span = z.object({ fromMs: amount, toMs: amount });
/** Traffic without a pause that would let the platform scale to zero. `isFromIdle`: its beginning was seen. */
const burst = span.extend({ peak: amount, isFromIdle: z.boolean() });

const schema = z.object({
  /** When it was known whether traffic arrived. Oldest first, as `bursts`. */
  observed: z.array(span),
  bursts: z.array(burst),
  startsMs: z.array(amount),
  /** It was seen without replicas. A cluster-wide minimum that the inventory does not show would prevent that. */
  hasScaledToZero: z.boolean(),
  size: z.object({ cpuCores: amount.nullable(), memoryBytes: amount.nullable() }),
  overriddenAtMs: amount.nullable(),
});

/** What is known of one serverless service beyond the life of a process. Traffic that is mostly zero is kept as its bursts. */
export type TrafficHistory = z.output<typeof schema>;
export type Span = z.output<typeof span>;

export const historyKey = (serviceId: string): string => `capacity serverless/${serviceId}`;

export const noTraffic = (): TrafficHistory => ({
  observed: [],
  bursts: [],
  startsMs: [],
  hasScaledToZero: false,
  size: { cpuCores: null, memoryBytes: null },
  overriddenAtMs: null,
});

/** A text that is torn or of another version costs only the time to learn it again. */
export function parseHistory(text: string | undefined): TrafficHistory {
  try {
    return schema.safeParse(JSON.parse(text ?? 'null')).data ?? noTraffic();
  } catch (error) {
    if (error instanceof SyntaxError) return noTraffic();
    throw error;
  }
}

interface Sample {
  readonly atMs: number;
  readonly isActive: boolean;
  readonly load: number;
  readonly idleAfterMs: number;
}

/** @returns whether a burst begins, which without a warm-up is a cold start */
export function recordTraffic(history: TrafficHistory, { atMs, isActive, load, idleAfterMs }: Sample): boolean {
  const [seen, last] = [history.observed.at(-1), history.bursts.at(-1)];
  // After the clock was set back, nothing is recorded until it has caught up.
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

const recent = <Item extends Span>(items: readonly Item[], nowMs: number): Item[] =>
  items.filter(({ toMs }) => toMs <= nowMs && nowMs - toMs < keptMs).slice(-entriesMax);
