import { snapshotMetricOf } from '../../model/simulation/cluster-snapshot.ts';
import { mean, median } from '../../model/statistics.ts';
import type { Slo } from '../../model/telemetry/slo.ts';
import { measuredValues, type TwinMetricHistory } from './history.ts';

/** The error ratio or latency of a request SLO. */
export interface RequestIndicator {
  /** NaN without a recent sample. */
  readonly value: number;
  readonly isViolated: boolean;
  /** The last step in which the SLO was met; -1 if there is none. */
  readonly metStep: number;
}

/** Errors in one sample can be chance, unless they are this share of the events. */
const outageRatio = 0.25;
/** The short window of the fastest burn rate, in 10 s steps. */
const burnSteps = 30;

/** @param asOf the first step that is not read */
export function readRequestIndicator(history: TwinMetricHistory, slo: Slo, asOf = history.asOf): RequestIndicator {
  const values = history.values(slo.entity, snapshotMetricOf(slo)).subarray(0, Math.max(0, asOf));
  const value = measuredValues(values, asOf - 6).at(-1) ?? Number.NaN;
  const metStep = values.findLastIndex((sample) => sample <= slo.bound);
  if (slo.events === undefined || !(value < outageRatio)) return { value, metStep, isViolated: value > slo.bound };
  const minutes = [0, 1, 2, 3, 4].map((back) => mean(measuredValues(values, asOf - 6 * (back + 1), asOf - 6 * back)));
  const isBurning = minutes.filter((ratio) => ratio > 3 * slo.bound).length >= 4 && minutes[0] !== 0;
  const lasts = value > 3 * slo.bound && asOf - metStep > 6;
  return {
    value: isBurning ? mean(measuredValues(values, asOf - burnSteps)) : value,
    metStep,
    isViolated: isBurning || lasts,
  };
}

/** Requests must rise by this factor to explain a violation. */
const surgeFactor = 1.3;
/** The rate that a saturated service answers is less than the demand. */
const headroom = 1.2;

/** By what factor a workload's replicas must grow to meet a violated SLO; null if its load has not risen. */
export function replicaFactorNeeded(history: TwinMetricHistory, slo: Slo, workloadId: string): number | null {
  const { value, metStep } = readRequestIndicator(history, slo);
  const before = (values: Float64Array) => median(measuredValues(values, 0, metStep + 1));
  const own = { kind: 'workload', id: workloadId } as const;
  const entity = Number.isNaN(history.latest(own, 'call.rate')) ? slo.entity : own;
  const rise = history.latest(entity, 'call.rate') / before(history.values(entity, 'call.rate'));
  if (!(rise >= surgeFactor)) return null;
  // The requests that succeed are the capacity.
  if (slo.events || slo.metric === 'call.failures') return Math.min(rise, headroom / (1 - value));
  // M/M/1: latency = service time / (1 - utilization). The loads before and now give both unknowns.
  const slowdown = value / before(history.values(slo.entity, slo.metric));
  const utilization = (slowdown - 1) / (slowdown - 1 / rise);
  const factor = (headroom * utilization) / (1 - (value * (1 - utilization)) / slo.bound);
  return factor > 1 ? Math.min(rise, factor) : rise;
}
