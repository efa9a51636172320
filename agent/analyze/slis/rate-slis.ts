import type { EntityRef } from '../../../model/entity.ts';
import type { Sli } from '../../../model/telemetry/sli.ts';
import { secondMs } from '../../../model/time.ts';
import { lastSampleAtMs, type SeriesId } from '../../monitor/series-store.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { addToSteps, type WorkPeriod } from '../../monitor/slis/work-history.ts';
import { historyMs, levelsOf, type ServiceScope, seriesFor } from '../services/readings.ts';
import { taskQueuesOf, workloadRef } from '../services/service-graph.ts';

/*
 * Engines and profiles also report work as rates, such as `work.completed` or `call.rate`. This file presents those series
 * as one more SLI, so that `readSli` reads them like any count.
 */

interface RateSeries {
  readonly unit: 'jobs' | 'requests';
  /** For jobs, those that succeeded or left their queue. For requests, all that were answered. */
  readonly done: readonly SeriesId[];
  /** For jobs, those that failed. For requests, the share that failed. */
  readonly failed: readonly SeriesId[];
  /** `done` includes the failed work. */
  readonly isTotal: boolean;
}

function rateSeriesOf(scope: ServiceScope, workloadId: string): RateSeries | null {
  const { monitor, topology, nowMs } = scope;
  const find = (metric: string, entities: readonly EntityRef[] = [workloadRef(workloadId)]) =>
    entities
      .flatMap((entity) => seriesFor(scope, entity, metric))
      .filter((id) => (lastSampleAtMs(monitor.series, id) ?? 0) > nowMs - historyMs);
  const [completed, failed] = [find('work.completed'), find('work.errors')];
  if (completed.length > 0) return { unit: 'jobs', done: completed, failed, isTotal: false };
  const dequeued = find('queue.dequeued', taskQueuesOf(topology, workloadId));
  if (dequeued.length + failed.length > 0) return { unit: 'jobs', done: dequeued, failed, isTotal: true };
  const [done, shares] = [find('call.rate'), find('call.failures')];
  return done.length + shares.length > 0 ? { unit: 'requests', done, failed: shares, isTotal: true } : null;
}

/** The SLI that a workload's rates amount to; null if it has none. */
export function rateSliOf(scope: ServiceScope, workloadId: string): Sli | null {
  const series = rateSeriesOf(scope, workloadId);
  if (series === null) return null;
  return {
    id: `${workloadId}:rates`,
    name: 'rates',
    source: 'rate',
    unit: series.unit,
    application: applicationOf(scope.monitor, workloadId),
    workloadId,
    isTrusted: true,
    ...((series.done.length === 0 || series.failed.length === 0) && { cannotConfirm: true }),
  };
}

/** The recent work of a rate SLI, oldest first. */
export function rateStepsOf(scope: ServiceScope, { workloadId }: Sli): WorkPeriod[] {
  const series = rateSeriesOf(scope, workloadId);
  if (series === null) return [];
  // In these steps, `good` holds the sum of `done`, and `bad` the sum of `failed`, each multiplied by its seconds.
  const steps: WorkPeriod[] = [];
  for (const id of [...series.done, ...series.failed]) {
    const isDone = series.done.includes(id);
    const cadenceMs = scope.monitor.series.cadenceMs[id] ?? 0;
    let previousMs = -Infinity;
    for (const { atMs: toMs, value } of levelsOf(scope, id, scope.nowMs - historyMs, scope.nowMs)) {
      // A sample after a gap says nothing about the work during the gap.
      const fromMs = toMs - previousMs <= 2 * cadenceMs ? previousMs : toMs - cadenceMs;
      const amount = (value * (toMs - fromMs)) / secondMs;
      addToSteps(steps, { fromMs, toMs, good: isDone ? amount : 0, bad: isDone ? 0 : amount });
      previousMs = toMs;
    }
  }
  return steps.map((step) => countsOf(series, step));
}

function countsOf({ unit, done, isTotal }: RateSeries, step: WorkPeriod): WorkPeriod {
  if (unit === 'jobs') return isTotal ? { ...step, good: Math.max(0, step.good - step.bad) } : step;
  const seconds = (step.toMs - step.fromMs) / secondMs;
  // Where only the share of failures is reported, one request a second stands in for the unknown rate.
  const total = done.length > 0 ? step.good : seconds;
  const bad = total * Math.min(1, step.bad / seconds || 0);
  return { ...step, good: total - bad, bad };
}

/** A rate of requests, like an SLO's, is an average over a window. It still moves after the work has changed. */
export const isAveraged = ({ source, unit }: Sli): boolean =>
  source === 'slo' || (source === 'rate' && unit === 'requests');
