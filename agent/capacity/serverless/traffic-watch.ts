import { isReady, type Queue, type Workload } from '../../../model/inventory.ts';
import type { Serverless, ServerlessTally } from '../../../model/serverless.ts';
import { assumedStartUpMs } from '../member-model.ts';
import { Meter, membersOf, type Sight, sumOf } from '../sight.ts';
import { recordTraffic, type TrafficHistory } from './traffic-history.ts';
import { WarmUpCounter } from './warm-up-counter.ts';

export type Revision = Workload & { readonly serverless: Serverless };

/** Where a service's traffic is read from. */
export interface TrafficSource {
  readonly series: string | undefined;
  readonly queues: readonly Queue[];
}

const startsKept = 10;
const startUpMsMax = 30 * 60_000;
/** Time in which the agent did not run is not counted. */
const tickMsMax = 60_000;

/** The longest that a revision with traffic stays up. */
export const idleAfterMsOf = (revisions: readonly Revision[]): number =>
  Math.max(...revisions.map(({ serverless }) => serverless.idleAfterMs));

/** Follows one service tick by tick: its bursts, its start-up time, and the cold starts that happened or were avoided. */
export class TrafficWatch {
  readonly history: TrafficHistory;
  /** Null while it is not measured. */
  load: number | null = null;
  isQueried = false;
  /** Whether traffic would be noticed while a replica is kept warm; null until the first replica runs. */
  isMeasured: boolean | null = null;
  readonly #had = new WarmUpCounter();
  readonly #would = new WarmUpCounter();
  #coldStarts = 0;
  #before: { readonly atMs: number; readonly desired: number; readonly isWarmAndReady: boolean } | null = null;
  #startingSinceMs: number | null = null;

  constructor(history: TrafficHistory) {
    this.history = history;
  }

  /** The slowest of the last starts. */
  get startUpMs(): number {
    return this.history.startsMs.length === 0 ? assumedStartUpMs : Math.max(...this.history.startsMs);
  }

  /** @param recommended the warm-up that `recommend` mode would have in place */
  watch(
    sight: Sight,
    revisions: readonly Revision[],
    source: TrafficSource,
    recommended: { readonly replicas: number; readonly sinceMs: number } | null,
  ): void {
    const [{ nowMs }, before, { history }] = [sight, this.#before, this];
    const desired = sumOf(revisions, (one) => one.desired);
    const warmed = revisions.filter(({ serverless }) => serverless.warm > 0 && !serverless.isOverridden);
    const routed = revisions.filter(({ serverless }) => serverless.trafficShare > 0);
    const wakes = before?.desired === 0 && desired > 0;
    const hasFloor = revisions.some(({ serverless }) => serverless.warm + serverless.ownerMin > 0);
    // The platform leaves zero only for traffic, which metrics show later, or never if it was a single request.
    const isActive = this.#read(sight, revisions, source, desired) || (wakes && !hasFloor);
    const isKnown = (isActive || this.isMeasured === true || desired === 0) && !routed.some(isPaused);
    const idleAfterMs = idleAfterMsOf(revisions);
    const begins = isKnown && recordTraffic(history, { atMs: nowMs, isActive, load: this.load ?? 0, idleAfterMs });
    const isIdle = nowMs - (history.bursts.at(-1)?.toMs ?? Number.NEGATIVE_INFINITY) > idleAfterMs;
    const isCold = begins && (wakes || !this.#isServing(sight, routed));
    if (isCold) this.#coldStarts += 1;
    const forMs = Math.max(0, Math.min(tickMsMax, nowMs - (before?.atMs ?? nowMs)));
    this.#had.count({
      forMs,
      isIdle,
      isWarm: warmed.length > 0,
      replicas: sumOf(warmed, (one) => Math.min(one.desired, one.serverless.warm)),
      isAvoided: begins && before?.isWarmAndReady === true,
    });
    this.#would.count({
      forMs,
      isIdle,
      isWarm: recommended !== null,
      replicas: recommended?.replicas ?? 0,
      isAvoided: isCold && recommended !== null && nowMs - recommended.sinceMs >= this.startUpMs,
    });
    this.#learnStart(sight, revisions, wakes, desired);
    this.#before = { atMs: nowMs, desired, isWarmAndReady: this.#isServing(sight, warmed) };
  }

  /** What was counted since the last call. */
  take(): ServerlessTally {
    const coldStarts = this.#coldStarts;
    this.#coldStarts = 0;
    return { coldStarts, had: this.#had.take(), would: this.#would.take() };
  }

  /** @returns whether traffic arrives */
  #read(sight: Sight, revisions: readonly Revision[], { series, queues }: TrafficSource, desired: number): boolean {
    const meter = new Meter(sight);
    const values =
      series === undefined
        ? queues.map(({ id }) => meter.now({ kind: 'queue', id }, 'queue.enqueued'))
        : revisions.map(({ id }) => meter.now({ kind: 'workload', id }, series));
    const known = values.filter((value): value is number => value !== null && value >= 0);
    const flags = revisions.flatMap(({ serverless }) => serverless.isActive ?? []);
    this.load = known.length === 0 ? null : sumOf(known, Number);
    this.isQueried ||= meter.isQueried;
    // Without a replica there is nobody to export a series.
    if (known.length + flags.length > 0) this.isMeasured = true;
    else this.isMeasured = desired > 0 ? false : null;
    return (this.load ?? 0) > 0 || flags.includes(true);
  }

  #isServing(sight: Sight, revisions: readonly Revision[]): boolean {
    return revisions.some(({ id }) => membersOf(sight, { kind: 'workload', id }).some(isReady));
  }

  #learnStart(sight: Sight, revisions: readonly Revision[], wakes: boolean, desired: number): void {
    const { history } = this;
    history.hasScaledToZero ||= desired === 0;
    if (wakes || desired === 0) this.#startingSinceMs = wakes ? sight.nowMs : null;
    const ready = revisions.flatMap(({ id }) => membersOf(sight, { kind: 'workload', id })).find(isReady);
    if (ready === undefined) return;
    history.size = { cpuCores: ready.cpuLimitCores, memoryBytes: ready.memoryLimitBytes };
    if (this.#startingSinceMs === null) return;
    const tookMs = Math.max(1_000, sight.nowMs - this.#startingSinceMs);
    if (tookMs <= startUpMsMax) history.startsMs = [...history.startsMs, tookMs].slice(-startsKept);
    this.#startingSinceMs = null;
  }
}

const isPaused = ({ serverless }: Revision): boolean => serverless.blocked === 'paused';
