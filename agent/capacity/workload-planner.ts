import {
  type CapacityModel,
  type CapacityRecord,
  type CapacitySizing,
  percentileName,
} from '../../model/capacity/capacity.ts';
import type { EntityRef } from '../../model/entity.ts';
import { isHighSeverity } from '../../model/incident.ts';
import type { Queue } from '../../model/inventory.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { servicesBehind } from '../analyze/services/service-graph.ts';
import { openIncidents } from '../knowledge/incident-queries.ts';
import { replicasCannotHelp } from '../plan/vetoes/misses-cause.ts';
import { type CapacitySettings, capacitySettingsFor, matchesNamePattern } from '../policy/capacity-schema.ts';
import { trackAutoscalerBounds, workloadScalingParameters } from './bounds.ts';
import type { CapacityContext } from './capacity-context.ts';
import { CapacityUsageRecorder, isUnderProvisioned, ScalerSimulations } from './ledger.ts';
import { forecastIntervalsPerHour, LoadForecast, loadForecastIntervalMs, roundLoad } from './load-forecast.ts';
import {
  hasBacklog,
  type ReplicaCounts,
  readWorkloadLoad,
  replicaCountsOf,
  type WorkloadLoadMeasurement,
} from './load-reading.ts';
import { replicaCostPerHour } from './prices.ts';
import { assumedStartUpMs, fitCapacityModel, withThroughputSample } from './replica-model.ts';
import { recordResourceUsage } from './resize.ts';
import { ReplicaScaler, type ReplicaTarget, type ScalingInput } from './scaler.ts';
import type { StoredWorkloadState } from './workload-state.ts';

/** Result of one planning cycle for a workload or streaming job. */
export interface WorkloadPlanningResult {
  readonly entity: EntityRef;
  readonly wanted: CapacitySettings;
  readonly learned: StoredWorkloadState;
  readonly reading: WorkloadLoadMeasurement;
  readonly situation: ScalingInput;
  readonly count: ReplicaTarget;
  /** The load to provision for in each five-minute interval of the next day; empty without a forecast. */
  readonly day: readonly number[];
  readonly records: readonly CapacityRecord[];
}

/** Target time for working off a backlog, in seconds. */
const catchUpS = 300;
/** For this long after scaling, rates still reflect the previous replica count. */
const settleMs = 45_000;
/** A job's load is ignored for this long after rescaling, while the job catches up from its checkpoint. */
const jobSettleMs = 180_000;
/** Start-ups slower than this are treated as faults and are not recorded. */
const startUpMsMax = 30 * 60_000;
const startTimesMax = 10;
/** A deleted autoscaler suggests that the workload is being reconfigured, so the forecast is ignored for this long. */
const autoscalerGoneMs = 3_600_000;

/** Plans the capacity of one workload or streaming job. */
export class WorkloadPlanner {
  readonly entity: EntityRef;
  readonly learned: StoredWorkloadState;
  readonly forecast: LoadForecast;
  readonly #scaler = new ReplicaScaler();
  readonly #trials = new ScalerSimulations();
  readonly #ledger = new CapacityUsageRecorder();
  #seen: ReplicaCounts | null = null;
  #changedAtMs = Number.NEGATIVE_INFINITY;
  #growing: { readonly to: number; readonly sinceMs: number } | null = null;

  constructor(entity: EntityRef, learned: StoredWorkloadState) {
    this.entity = entity;
    this.learned = learned;
    this.forecast = new LoadForecast(learned.history);
  }

  /**
   * Measures how long new replicas take to serve after a scale-up, whoever made it. Called on every pass of the control
   * loop.
   */
  watch(context: CapacityContext): void {
    const [before, now, { nowMs }] = [this.#seen, replicaCountsOf(context, this.entity), context];
    this.#seen = now ?? before;
    if (before === null) return;
    if (now?.members !== before.members || now.serving !== before.serving) this.#changedAtMs = nowMs;
    if (now === null || this.entity.kind === 'job') return;
    if (now.members > before.members) this.#growing ??= { to: now.members, sinceMs: nowMs };
    if (now.members < before.members) this.#growing = null;
    if (this.#growing === null || now.serving < this.#growing.to) return;
    const tookMs = Math.max(1_000, nowMs - this.#growing.sinceMs);
    if (tookMs <= startUpMsMax) this.learned.startsMs = [...this.learned.startsMs, tookMs].slice(-startTimesMax);
    this.#growing = null;
  }

  /** Measures the load and decides the replica count. Called once per planning period. */
  plan(context: CapacityContext, queues: readonly Queue[]): WorkloadPlanningResult {
    const { entity, learned } = this;
    const wanted = capacitySettingsFor(entity.id, context.policy);
    const reading = this.#learn(context, readWorkloadLoad(context, entity, learned.gauge, queues));
    const { members, serving, autoscaler, load, unit, missesSlo } = reading;
    const model = fitCapacityModel(learned, reading, wanted.perMember);
    const sizing = workloadScalingParameters(context, entity, { wanted, learned, reading, model });
    const situation = this.#situation(context, reading, model, sizing, wanted);
    const [cover, would] = [percentileName(wanted.cover), this.#trials.run(wanted.cover, members, situation)];
    const count = wanted.acts ? this.#count(reading, wanted, situation) : would[cover]!;
    const day = this.forecast
      .day(wanted.cover)
      .map(
        (baseline, slot) =>
          baseline *
          (announcedLoadEventWithin(context, this.entity, slot * loadForecastIntervalMs, loadForecastIntervalMs)
            ?.factor ?? 1),
      );
    const { basis, why, members: planned } = count;
    const hasAutoscaler = autoscaler !== undefined;
    const records = this.#ledger.record(context, {
      entity,
      status: {
        acts: wanted.acts,
        cover,
        basis,
        why,
        members,
        planned,
        hasAutoscaler,
        load,
        unit,
        model,
        sizing,
        hours: hourly(day),
      },
      had: { members, isShort: isUnderProvisioned(serving, situation) },
      would,
      missesSlo,
      memberHour: replicaCostPerHour(context, learned.size),
    });
    return { entity, wanted, learned, reading, situation, count, day, records };
  }

  #count(
    { members, autoscaler }: WorkloadLoadMeasurement,
    { cover, floor }: CapacitySettings,
    situation: ScalingInput,
  ): ReplicaTarget {
    const now = autoscaler?.floor ?? members;
    const isOff = members === 0 && (floor !== 0 || autoscaler !== undefined);
    return isOff
      ? { members: now, basis: 'hold', why: statement('switched-off') }
      : this.#scaler.decide(now, cover, situation);
  }

  /**
   * Adds a measurement to the workload's stored history and returns it. The load is set to null for a job that was just
   * rescaled.
   */
  #learn(context: CapacityContext, measured: WorkloadLoadMeasurement): WorkloadLoadMeasurement {
    const { entity, learned } = this;
    const steadyMs = Math.abs(context.nowMs - this.#changedAtMs);
    const reading = entity.kind === 'job' && steadyMs < jobSettleMs ? { ...measured, load: null } : measured;
    // Do not record load during a spike that the policy declares, or it would inflate later forecasts.
    this.forecast.record(
      context.nowMs,
      announcedLoadEventWithin(context, this.entity, 0, 0) === undefined ? reading.load : null,
    );
    recordResourceUsage(context, entity, learned);
    trackAutoscalerBounds(context, entity, learned, reading.autoscaler);
    if (steadyMs >= settleMs && reading.serving === reading.members)
      learned.looks = withThroughputSample(learned.looks, reading, context.nowMs);
    return reading;
  }

  #situation(
    context: CapacityContext,
    reading: WorkloadLoadMeasurement,
    model: CapacityModel,
    sizing: CapacitySizing,
    { downAfterMs }: CapacitySettings,
  ): ScalingInput {
    const { nowMs, policy } = context;
    const { load, unit, waiting, serving, done } = reading;
    const startUpMs = model.startUpMs ?? assumedStartUpMs;
    const hasAutoscaler = reading.autoscaler !== undefined;
    const isGone =
      !hasAutoscaler && nowMs - (this.learned.autoscaler?.seenAtMs ?? Number.NEGATIVE_INFINITY) < autoscalerGoneMs;
    // A backlog with replicas under 50 % utilization is stuck, and more replicas would not clear it.
    const isStuck = (done ?? 0) < 0.5 * serving * (sizing.perMember ?? 0);
    return {
      nowMs,
      load,
      unit,
      backlog: load === null ? 0 : (isStuck ? Math.min(1, waiting) : waiting) / catchUpS,
      forecast: this.forecast,
      sizing,
      startUpMs,
      downAfterMs,
      hasAutoscaler,
      event: announcedLoadEventWithin(context, this.entity, 0, startUpMs + policy.period + loadForecastIntervalMs),
      distrust: isGone ? statement('autoscaler-gone') : undefined,
      scaleUpBlocker: whyNoScaleUp(context, this.entity),
      scaleDownBlocker: whyNoScaleDown(context, this.entity, reading),
    };
  }
}

/** The largest load spike, such as a sale, that the policy declares for a future time window. */
export function announcedLoadEventWithin(
  { policy, nowMs }: CapacityContext,
  { id }: EntityRef,
  inMs: number,
  forMs: number,
): ScalingInput['event'] {
  const [event] = policy.events
    .filter(({ at, lasts: durationMs }) => at <= nowMs + inMs + forMs && at + durationMs > nowMs + inMs)
    .filter(({ workloads }) => workloads?.some((name) => matchesNamePattern(id, name)) ?? true)
    .sort((a, b) => b.load - a.load);
  return event && { why: event.why, factor: event.load };
}

/**
 * Returns the reason why scaling down is unsafe now, if any. During an outage the load only looks low, and it returns
 * all at once.
 */
function whyNoScaleDown(
  { agent, topology }: CapacityContext,
  { id }: EntityRef,
  reading: WorkloadLoadMeasurement,
): Statement | undefined {
  const severe = openIncidents(agent.knowledge).find(isHighSeverity);
  if (severe !== undefined) return statement('not-during-incident', { incident: severe.id });
  const isChanging = reading.serving < reading.members || topology.workloads.get(id)?.rollout !== undefined;
  return isChanging || reading.missesSlo || hasBacklog(reading) ? statement('not-while-unwell') : undefined;
}

/** Replicas that wait for a dependency look busy, and more of them would only add to its load. */
function whyNoScaleUp(
  { agent: { knowledge, monitor }, topology }: CapacityContext,
  entity: EntityRef,
): Statement | undefined {
  const incident = openIncidents(knowledge).find(({ id, signalIds, pendingRecovery }) => {
    const diagnosis = knowledge.diagnoses.get(id);
    const cause = diagnosis?.causes[0];
    if (diagnosis === undefined || cause === undefined || cause.kind === 'load-surge' || pendingRecovery) return false;
    const isAffected = signalIds.some((signalId) => {
      const signal = knowledge.signals.get(signalId);
      return signal !== undefined && servicesBehind(topology, signal.entity).includes(entity.id);
    });
    return isAffected && replicasCannotHelp({ monitor, topology }, diagnosis, entity);
  });
  return incident && statement('more-replicas-cannot-help', { incident: incident.id });
}

function hourly(day: readonly number[]): number[] {
  const peakOf = (hour: number) =>
    Math.max(...day.slice(hour * forecastIntervalsPerHour, (hour + 1) * forecastIntervalsPerHour));
  return Array.from({ length: Math.ceil(day.length / forecastIntervalsPerHour) }, (_, hour) => roundLoad(peakOf(hour)));
}
