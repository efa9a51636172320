import { type EntityKey, type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Inventory } from '../../../model/inventory.ts';
import type { SettingLimit, Share } from '../../../model/prediction/limit.ts';
import type { SamplingGap } from '../../../model/prediction/unwatched.ts';
import { hourMs, minuteMs, secondMs } from '../../../model/time.ts';
import { indexInventory } from '../inventory-index.ts';

export interface Point {
  readonly atMs: number;
  readonly used: number;
  /** How far it lies above the earlier peak, and how fast it got there. Noise and cycles seldom set a new peak. */
  readonly rise: number;
  readonly perMs: number;
}

/** The last minutes of one resource of one entity. The predictor keeps the long history. */
export interface RecentUsage {
  used: number;
  given: number | null;
  atMs: number;
  /** What has measured it. A program's connections may be worked out from its `threads`. */
  origin: 'engine' | 'look' | 'threads' | 'gauge' | 'metric';
  /** What the process used once it had started, which no cache of its own accounts for. */
  settled: number;
  beganAtMs: number;
  points: readonly Point[];
  /** Oldest first. */
  holders: readonly { readonly atMs: number; readonly shares: readonly Share[] }[];
}

type Sample = Pick<RecentUsage, 'used' | 'given' | 'atMs' | 'origin'>;

const points = { everyMs: 25 * secondMs, keptMs: 10 * minuteMs, riseOverMs: 45 * secondMs };
const settlesInMs = minuteMs;
const holdersMax = 32;
const none: ReadonlyMap<string, RecentUsage> = new Map();

/** What is known of each resource apart from its history: the limits of settings, the holders, and what is not sampled. */
export class Quantities {
  /** By workload id. */
  readonly limits = new Map<string, readonly SettingLimit[]>();
  readonly gaps = new Map<string, readonly SamplingGap[]>();
  readonly #usage = new Map<EntityKey, Map<string, RecentUsage>>();
  #sweptAtMs = 0;

  /** By metric. */
  of(entity: EntityRef): ReadonlyMap<string, RecentUsage> {
    return this.#usage.get(entityKey(entity)) ?? none;
  }

  /** The settings of all workloads that may limit a quantity that only a metric shows. */
  metricSettings(): SettingLimit[] {
    return [...this.limits.values().flatMap((own) => own.filter(({ resource }) => resource === 'metric'))];
  }

  add(entity: EntityRef, metric: string, sample: Sample): void {
    const { used, atMs } = sample;
    const own = this.#usage.getOrInsertComputed(entityKey(entity), () => new Map());
    const usage = own.getOrInsertComputed(metric, () => ({
      ...sample,
      ...{ settled: used, beganAtMs: atMs, points: [], holders: [] },
    }));
    // A late sample is dropped, but a clock that was set back is followed.
    if (atMs < usage.atMs && usage.atMs - atMs < points.keptMs) return;
    Object.assign(usage, sample);
    if (used < usage.settled / 2) usage.beganAtMs = atMs;
    if (atMs - usage.beganAtMs <= settlesInMs) usage.settled = used;
    if (Math.abs(atMs - (usage.points.at(-1)?.atMs ?? -Infinity)) >= points.everyMs)
      usage.points = withPoint(usage.points, atMs, used);
  }

  /** Older counts are thinned out, so that a growth of days still has one from near its start. */
  addHolders(entity: EntityRef, metric: string, atMs: number, shares: readonly Share[]): void {
    const usage = this.of(entity).get(metric);
    if (usage === undefined) return;
    const all = [...usage.holders, { atMs, shares }];
    const crowding = all.map((one, index) => {
      const spanMs = (all[index + 1]?.atMs ?? Infinity) - (all[index - 1]?.atMs ?? -Infinity);
      return spanMs / (atMs - one.atMs + 1);
    });
    usage.holders = all.length > holdersMax ? all.toSpliced(crowding.indexOf(Math.min(...crowding)), 1) : all;
  }

  /** Forgets what no longer reports, at most once a minute. */
  sweep(inventory: Inventory | null, nowMs: number): void {
    if (inventory === null || Math.abs(nowMs - this.#sweptAtMs) < minuteMs) return;
    this.#sweptAtMs = nowMs;
    for (const [key, own] of this.#usage) {
      for (const [metric, { atMs }] of own) if (Math.abs(nowMs - atMs) > hourMs) own.delete(metric);
      if (own.size === 0) this.#usage.delete(key);
    }
    const { workloads } = indexInventory(inventory);
    for (const byWorkload of [this.limits, this.gaps])
      for (const id of byWorkload.keys()) if (!workloads.has(id)) byWorkload.delete(id);
  }
}

function withPoint(before: readonly Point[], atMs: number, used: number): Point[] {
  const kept = before.filter((point) => point.atMs < atMs && atMs - point.atMs <= points.keptMs);
  const earlier = kept.filter((point) => atMs - point.atMs >= points.riseOverMs);
  const last = earlier.at(-1);
  const rise = last === undefined ? 0 : used - Math.max(...earlier.map((point) => point.used));
  return [...kept, { atMs, used, rise, perMs: last === undefined ? 0 : rise / (atMs - last.atMs) }];
}

/** A program's own count of its connections, from a gauge or an exporter, is kept under this name. */
export const reportedConnections = 'reported connections';

/** Several samples may be missed, and a large cluster is sampled less often. */
export const isFresh = (usage: RecentUsage | undefined, nowMs: number): usage is RecentUsage =>
  usage !== undefined && Math.abs(nowMs - usage.atMs) <= 6 * minuteMs;
