import { type CapacitySizing, percentileName, type SizingBasis } from '../../model/capacity/capacity.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { type LoadForecast, peakWithMargin } from './load-forecast.ts';
import { clampReplicas, replicasAtSaturation, replicasForLoad } from './replica-count.ts';

/** Inputs to one scaling decision for a workload. */
export interface ScalingInput {
  readonly nowMs: number;
  /** Current arrival rate; null without metrics. */
  readonly load: number | null;
  /** Extra processing rate needed to clear the backlog, in the same unit as `load`. */
  readonly backlog: number;
  readonly unit: string;
  readonly forecast: Pick<LoadForecast, 'peak' | 'last'>;
  readonly sizing: CapacitySizing;
  readonly startUpMs: number;
  readonly downAfterMs: number;
  /**
   * A load spike declared in the policy, such as a sale, that is in progress or begins before a new replica would be
   * ready.
   */
  readonly event?: { readonly why: string; readonly factor: number } | undefined;
  /** Why the forecast must be ignored. */
  readonly distrust?: Statement | undefined;
  /** Why more replicas would not help now. */
  readonly scaleUpBlocker?: Statement | undefined;
  /** Why scaling down is not allowed now. */
  readonly scaleDownBlocker?: Statement | undefined;
  /**
   * If true, an autoscaler already follows the current load, and the agent only sets that autoscaler's minimum replica
   * count.
   */
  readonly hasAutoscaler?: boolean;
}

export interface ReplicaTarget {
  readonly members: number;
  readonly basis: SizingBasis;
  readonly why: Statement;
}

/** The replica count stays unchanged between `least` and `most`. This hysteresis prevents flapping. */
interface ReplicaBand extends Omit<ReplicaTarget, 'members'> {
  readonly least: number;
  readonly most: number;
  /** The count that is kept for `downAfter` from now on; default: `most`. */
  readonly held?: number;
}

/** Scale down only if the remaining replicas could carry this multiple of the load. */
const scaleDownHeadroom = 1.2;
/** The same for the load within `lookaheadMs`, whose forecast has a wider margin of its own. */
const lookaheadHeadroom = 1.1;
/** Without a forecast, the reactive rule provisions for this multiple of the current load. */
const reactiveHeadroom = 1.2;
/**
 * The forecast is ignored if the load is far outside its 98 % interval: above the upper bound times this factor, or
 * below the lower bound divided by it.
 */
const outlierFactor = 2;
const distrustMs = 10 * 60_000;
/** Replicas that will be needed within this time are not removed. */
const lookaheadMs = 15 * 60_000;
const downAtOnceRatio = 0.25;
/** A load below this share of one replica's capacity counts as idle. */
const idleRatio = 0.02;

/** Decides the replica count of one workload, scaling up at once and down slowly. */
export class ReplicaScaler {
  /**
   * The highest replica count worth keeping, for each recent planning cycle. Scaling down never goes below any of them.
   */
  #useful: { readonly atMs: number; readonly members: number }[] = [];
  #forecastMiss: { readonly atMs: number; readonly why: Statement } | null = null;
  #last: { readonly members: number; readonly sinceMs: number } | null = null;

  /** @param cover the load quantile to provision for */
  decide(members: number, cover: number, situation: ScalingInput): ReplicaTarget {
    const { nowMs, load, backlog, sizing, downAfterMs, scaleDownBlocker, unit } = situation;
    if (this.#last?.members !== members || this.#last.sinceMs > nowMs) this.#last = { members, sinceMs: nowMs };
    const { basis, why, ...band } = withEvent(this.#band(members, cover, situation), cover, situation);
    const full = replicasAtSaturation((load ?? 0) + backlog, sizing);
    const least = clampReplicas(Math.max(band.least, full), sizing);
    if (least > members && situation.scaleUpBlocker) return { members, basis: 'hold', why: situation.scaleUpBlocker };
    this.#useful = this.#useful.filter(({ atMs }) => atMs <= nowMs && nowMs - atMs < downAfterMs);
    // With no recent history, as after a restart, assume that all current replicas are needed.
    if (this.#useful.length === 0) this.#useful.push({ atMs: nowMs, members });
    if (basis === 'hold') return { members: Math.max(members, least), basis, why };
    this.#useful.push({ atMs: nowMs, members: Math.max(least, clampReplicas(band.held ?? band.most, sizing)) });
    const because = (also: Statement) => ({ basis, why: statement('each', { all: [why, also] }) });
    if (band.least > sizing.ceiling && members <= least)
      return { members: least, ...because(statement('held-at-ceiling', { ceiling: least })) };
    if (least > members && full > band.least)
      return { members: least, ...because(statement('load-fills', { load: load! + backlog, unit, members: full })) };
    if (least >= members) return { members: least, basis, why };
    const useful = Math.max(clampReplicas(band.most, sizing), ...this.#useful.map((entry) => entry.members));
    if (useful >= members || nowMs - this.#last.sinceMs < downAfterMs / 3) return { members, basis, why };
    if (scaleDownBlocker !== undefined) return { members, ...because(scaleDownBlocker) };
    const fewer = Math.max(useful, members - Math.ceil(downAtOnceRatio * members));
    return { members: fewer, ...because(statement('spare-for', { members: useful, forMs: downAfterMs })) };
  }

  #band(members: number, cover: number, situation: ScalingInput): ReplicaBand {
    const { nowMs, load, unit, forecast, sizing, startUpMs } = situation;
    const wrong = detectForecastMiss(situation);
    if (wrong !== null) this.#forecastMiss = { atMs: nowMs, why: wrong };
    else if (Math.abs(nowMs - (this.#forecastMiss?.atMs ?? nowMs)) >= distrustMs) this.#forecastMiss = null;
    const distrust = situation.distrust ?? this.#forecastMiss?.why;
    const covered = distrust === undefined ? forecast.peak(startUpMs, cover) : null;
    const least = replicasForLoad(covered ?? 0, sizing);
    if (load === null) return { basis: 'hold', why: statement('load-unmeasured'), least, most: least };
    if (sizing.perMember === null) return { basis: 'hold', why: statement('member-unknown'), least, most: least };
    if (covered === null) return reactiveBand(load, distrust ?? statement('no-forecast-yet'), situation);
    const soon = (probability: number) => forecast.peak(startUpMs + lookaheadMs, probability) ?? covered;
    if (load === 0 && sizing.floor === 0 && soon(0.5) < idleRatio * sizing.perMember)
      return { basis: 'forecast', why: statement('nothing-expected'), least: 0, most: 0 };
    const planned = least > members ? Math.max(covered, scaleUpLoad(cover, situation)) : covered;
    const count = replicasForLoad(planned, sizing);
    return {
      basis: 'forecast',
      why: statement('load-expected', { load: planned, unit, cover: percentileName(cover), members: count }),
      least: count,
      most: replicasForLoad(Math.max(scaleDownHeadroom * covered, lookaheadHeadroom * soon(cover)), sizing),
      // The forecast remembers a burst by itself. Holding its headroom too would pay for the burst twice.
      held: replicasForLoad(soon(cover), sizing),
    };
  }
}

/**
 * New replicas stay for a while anyway, so a scale-up takes the safety margin for that time. A foreseen rise is not
 * brought forward, because its nodes may not be ready yet.
 */
function scaleUpLoad(cover: number, { forecast, startUpMs, downAfterMs }: ScalingInput): number {
  const marginMs = startUpMs + Math.min(downAfterMs, lookaheadMs) + lookaheadMs;
  return peakWithMargin(forecast, cover, { expectedMs: startUpMs, marginMs }) ?? 0;
}

function reactiveBand(load: number, reason: Statement, { sizing, unit, hasAutoscaler }: ScalingInput): ReplicaBand {
  if (hasAutoscaler)
    return { basis: 'reactive', why: statement('left-to-autoscaler', { why: reason }), least: 0, most: 0 };
  const least = replicasForLoad(reactiveHeadroom * load, sizing);
  const why = statement('reactive-rule', { why: reason, load, unit, members: least });
  return { basis: 'reactive', why, least, most: replicasForLoad(scaleDownHeadroom * reactiveHeadroom * load, sizing) };
}

/** Raises the acceptable range of replica counts to cover a load spike that the policy declares, such as a sale. */
function withEvent(
  band: ReplicaBand,
  cover: number,
  { event, forecast, startUpMs, sizing, unit }: ScalingInput,
): ReplicaBand {
  if (event === undefined) return band;
  const load = event.factor * (forecast.peak(startUpMs, cover) ?? forecast.last() ?? 0);
  const members = replicasForLoad(load, sizing);
  if (members <= band.least) return band;
  const why = statement('each', {
    all: [band.why, statement('event-expected', { why: event.why, factor: event.factor, load, unit, members })],
  });
  return { basis: band.basis, why, least: members, most: Math.max(band.most, members) };
}

function detectForecastMiss({
  load,
  unit,
  forecast,
  startUpMs,
  sizing: { perMember },
  event,
}: ScalingInput): Statement | null {
  const [low, baselineHigh] = [forecast.peak(startUpMs, 0.01), forecast.peak(startUpMs, 0.99)];
  if (load === null || low === null || baselineHigh === null || perMember === null) return null;
  const high = baselineHigh * (event?.factor ?? 1);
  // The forecast counts as wrong only if it also misses by more than one replica's capacity.
  const isOutlier =
    load > Math.max(outlierFactor * high, high + perMember) || load < Math.min(low / outlierFactor, low - perMember);
  return isOutlier ? statement('forecast-wrong', { load, low, high, unit }) : null;
}
