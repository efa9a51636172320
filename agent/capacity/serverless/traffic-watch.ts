import type { Serverless, ServerlessTally } from '../../../model/capacity/serverless.ts';
import { isInstanceReady, type Queue, type Workload } from '../../../model/inventory.ts';
import { type CapacityContext, CapacityMetricReader, instancesOfEntity, sumBy } from '../capacity-context.ts';
import { assumedStartUpMs } from '../replica-model.ts';
import { recordTraffic, type TrafficHistory } from './traffic-history.ts';
import { WarmUpCounter } from './warm-up-counter.ts';

export type ServerlessRevision = Workload & { readonly serverless: Serverless };

/** Where a service's traffic is read from. */
export interface ServerlessTrafficSource {
  readonly series: string | undefined;
  readonly queues: readonly Queue[];
}

const startTimesMax = 10;
const startUpMsMax = 30 * 60_000;
/** Maximum time counted between two samples, so that agent downtime is not counted as idle replica time. */
const tickMsMax = 60_000;

/** The longest idle time before a revision with traffic scales to zero. */
export function idleAfterMsOf(revisions: readonly ServerlessRevision[]): number {
  const routed = revisions.filter(({ serverless }) => serverless.trafficShare > 0);
  return Math.max(...(routed.length > 0 ? routed : revisions).map(({ serverless }) => serverless.idleAfterMs));
}

/** Tracks one serverless service on every tick: its bursts, its start-up time, and actual and avoided cold starts. */
export class ServerlessTrafficTracker {
  readonly history: TrafficHistory;
  /** Current request rate; null while not measured. */
  load: number | null = null;
  isQueried = false;
  /**
   * Whether the service has a traffic metric that works while replicas run; null if unknown because none is running.
   */
  isMeasured: boolean | null = null;
  readonly #had = new WarmUpCounter();
  readonly #would = new WarmUpCounter();
  #coldStarts = 0;
  #before: {
    readonly atMs: number;
    readonly desired: number;
    readonly ids: readonly string[];
    readonly isWarmAndReady: boolean;
  } | null = null;
  #startingSinceMs: number | null = null;

  constructor(history: TrafficHistory) {
    this.history = history;
  }

  /** The slowest recent start-up time. */
  get startUpMs(): number {
    return this.history.startsMs.length === 0 ? assumedStartUpMs : Math.max(...this.history.startsMs);
  }

  /**
   * Samples the service's traffic and updates the cold-start counts.
   * @param recommended the warm-up that the agent would have made, if the policy only lets it recommend
   */
  watch(
    context: CapacityContext,
    revisions: readonly ServerlessRevision[],
    source: ServerlessTrafficSource,
    recommended: { readonly replicas: number; readonly sinceMs: number } | null,
  ): void {
    const [{ nowMs }, before, { history }] = [context, this.#before, this];
    const desired = sumBy(revisions, (one) => one.desired);
    const warmed = revisions.filter(({ serverless }) => serverless.warm > 0 && !serverless.isOverridden);
    const routed = revisions.filter(({ serverless }) => serverless.trafficShare > 0);
    const wakes = before?.desired === 0 && desired > 0;
    // A new revision starts replicas without any request, before traffic is routed to it.
    const isRequested = wakes && routed.some((one) => one.desired > 0 && before.ids.includes(one.id));
    const hasFloor = revisions.some(({ serverless }) => serverless.warm + serverless.ownerMin > 0);
    // A scale-up from zero also counts as traffic, because metrics lag and may miss a single request.
    const isActive = this.#read(context, revisions, source, desired) || (isRequested && !hasFloor);
    const isKnown = (isActive || this.isMeasured === true || desired === 0) && !routed.some(isPaused);
    const idleAfterMs = idleAfterMsOf(revisions);
    const begins = isKnown && recordTraffic(history, { atMs: nowMs, isActive, load: this.load ?? 0, idleAfterMs });
    const isIdle = nowMs - (history.bursts.at(-1)?.toMs ?? Number.NEGATIVE_INFINITY) > idleAfterMs;
    const isCold = begins && (wakes || !this.#isServing(context, routed));
    if (isCold) this.#coldStarts += 1;
    const forMs = Math.max(0, Math.min(tickMsMax, nowMs - (before?.atMs ?? nowMs)));
    this.#had.count({
      forMs,
      isIdle,
      isWarm: warmed.length > 0,
      replicas: sumBy(warmed, (one) => Math.min(one.desired, one.serverless.warm)),
      isAvoided: begins && before?.isWarmAndReady === true,
    });
    this.#would.count({
      forMs,
      isIdle,
      isWarm: recommended !== null,
      replicas: recommended?.replicas ?? 0,
      isAvoided: isCold && recommended !== null && nowMs - recommended.sinceMs >= this.startUpMs,
    });
    this.#learnStart(context, revisions, wakes, desired);
    this.#before = {
      atMs: nowMs,
      desired,
      ids: revisions.map(({ id }) => id),
      isWarmAndReady: this.#isServing(context, warmed),
    };
  }

  /** Returns the counts since the last call and resets them. */
  take(): ServerlessTally {
    const coldStarts = this.#coldStarts;
    this.#coldStarts = 0;
    return { coldStarts, had: this.#had.take(), would: this.#would.take() };
  }

  /** @returns whether traffic is arriving */
  #read(
    context: CapacityContext,
    revisions: readonly ServerlessRevision[],
    { series, queues }: ServerlessTrafficSource,
    desired: number,
  ): boolean {
    const meter = new CapacityMetricReader(context);
    const values =
      series === undefined
        ? queues.map(({ id }) => meter.now({ kind: 'queue', id }, 'queue.enqueued'))
        : revisions.map(({ id }) => meter.now({ kind: 'workload', id }, series));
    const known = values.filter((value): value is number => value !== null && value >= 0);
    const flags = revisions.flatMap(({ serverless }) => serverless.isActive ?? []);
    this.load = known.length === 0 ? null : sumBy(known, Number);
    this.isQueried ||= meter.isQueried;
    // A missing traffic metric proves nothing at zero replicas, because no replica is there to export it.
    if (known.length + flags.length > 0) this.isMeasured = true;
    else this.isMeasured = desired > 0 ? false : null;
    return (this.load ?? 0) > 0 || flags.includes(true);
  }

  #isServing(context: CapacityContext, revisions: readonly ServerlessRevision[]): boolean {
    return revisions.some(({ id }) => instancesOfEntity(context, { kind: 'workload', id }).some(isInstanceReady));
  }

  #learnStart(
    context: CapacityContext,
    revisions: readonly ServerlessRevision[],
    wakes: boolean,
    desired: number,
  ): void {
    const { history } = this;
    history.hasScaledToZero ||= desired === 0;
    if (wakes || desired === 0) this.#startingSinceMs = wakes ? context.nowMs : null;
    const ready = revisions
      .flatMap(({ id }) => instancesOfEntity(context, { kind: 'workload', id }))
      .find(isInstanceReady);
    if (ready === undefined) return;
    history.size = { cpuCores: ready.cpuLimitCores, memoryBytes: ready.memoryLimitBytes };
    if (this.#startingSinceMs === null) return;
    const tookMs = Math.max(1_000, context.nowMs - this.#startingSinceMs);
    if (tookMs <= startUpMsMax) history.startsMs = [...history.startsMs, tookMs].slice(-startTimesMax);
    this.#startingSinceMs = null;
  }
}

const isPaused = ({ serverless }: ServerlessRevision): boolean => serverless.blocked === 'paused';
