import { sum } from '../../../model/statistics.ts';
import { badRatioOf, sumWork, totalWork } from '../../../model/telemetry/sli.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import { recentLevels, type ServiceScope, seriesFor, vitalsBefore } from '../../analyze/services/readings.ts';
import { taskQueuesOf } from '../../analyze/services/service-graph.ts';
import { isAveraged } from '../../analyze/slis/rate-slis.ts';
import { workStepsOf } from '../../analyze/slis/read-sli.ts';
import type { WorkPeriod } from '../../monitor/slis/work-history.ts';
import type { Serving } from '../execution.ts';
import type { AttemptGoal } from './attempt-goal.ts';
import { type AttemptWork, confirmsRepair, type SliOfAttempt } from './attempt-work.ts';

/** A cure shows this soon in the work of a replica that is known to be up. */
const promptMs = 25 * secondMs;
/** Callers may keep a stale address or an open breaker, and a replica without a health check may still be starting. */
const allowedMs = { callers: 35 * secondMs, unchecked: minuteMs };
/** Work fails alike while its share of failures is at least this part of the earlier one. */
const alikeRatio = 0.6;

/**
 * For how long a fault went on unchanged after a plan's replicas were ready, if that was too long for the plan to be what
 * ended it. Null if any SLI that confirms the repair followed promptly.
 */
export function lateRecoveryMsOf(
  scope: ServiceScope,
  goal: AttemptGoal,
  { slis }: AttemptWork,
  { sinceMs, isUnchecked }: Serving,
): number | null {
  const isOwn = ({ after: { sli } }: SliOfAttempt) =>
    goal.changedIds.includes(sli.workloadId) && sli.source !== 'probe';
  const confirming = slis.filter((sli) => confirmsRepair(sli) && !isAveraged(sli.after.sli));
  // A workload's own counts show its recovery first.
  const telling = confirming.some(isOwn) ? confirming.filter(isOwn) : confirming;
  const delays = telling.map((attempt) => {
    const { sli, usual } = attempt.after;
    const steps = workStepsOf(scope, sli).filter(({ toMs }) => toMs > sinceMs);
    const startMs = isUnchecked ? allowedMs.unchecked : isOwn(attempt) ? promptMs : allowedMs.callers;
    if (attempt.before.reason === 'stalled') {
      // A replica may finish a first batch, and then stall as before.
      const worked = steps.filter(({ good }) => good > 0);
      const fromMs = Math.max(sinceMs, steps[0]?.fromMs ?? 0);
      const idleMs = Math.max(0, ...worked.map((step, index) => step.fromMs - (worked[index - 1]?.toMs ?? fromMs)));
      const jobMs = vitalsBefore(scope, sli.workloadId, attempt.before.sinceMs).durationMs || 0;
      return idleMs > startMs + jobMs + usual.pauseMs ? idleMs : null;
    }
    if (attempt.before.reason !== 'failing') return null;
    // A workload is up once it counts work of its own, whatever its health check. The first count may be its predecessor's.
    const firstOwn = steps.findIndex((step, index) => index > 0 && totalWork(step) > 0);
    const worked = isOwn(attempt) && firstOwn > 1 ? steps.slice(firstOwn) : steps;
    const failedMs =
      failedUntilMs(worked, badRatioOf(attempt.before.counts)) - Math.max(sinceMs, worked[0]?.fromMs ?? 0);
    return failedMs > (isOwn(attempt) ? promptMs : startMs) + backlogMsOf(scope, goal, attempt, sinceMs)
      ? failedMs
      : null;
  });
  return delays.length > 0 && delays.every((ms) => ms !== null) ? Math.min(...delays) : null;
}

/** Until when work went on failing as it did before, in a share of `badRatio`. The last count may have failed only in part. */
function failedUntilMs(steps: readonly WorkPeriod[], badRatio: number): number {
  const last = steps.findLastIndex((step) => badRatioOf(step) >= alikeRatio * badRatio);
  const [step, next] = [steps[last], steps[last + 1]];
  if (step === undefined || badRatioOf(sumWork(steps.slice(0, last + 1))) < alikeRatio * badRatio) return 0;
  const failedMsOf = (one?: WorkPeriod) =>
    one ? (one.toMs - one.fromMs) * Math.min(1, badRatioOf(one) / badRatio || 0) : 0;
  return step.fromMs + failedMsOf(step) + failedMsOf(next);
}

/**
 * How long the jobs that waited at some time would take at the usual pace. They may fail for having waited, so a cure shows
 * only once they are gone. A scale-out is made for a backlog, even if nothing measures that.
 */
function backlogMsOf(
  scope: ServiceScope,
  goal: AttemptGoal,
  { after: { sli, usual } }: SliOfAttempt,
  atMs: number,
): number {
  if (sli.unit !== 'jobs') return 0;
  const depths = taskQueuesOf(scope.topology, sli.workloadId)
    .flatMap((queue) => seriesFor(scope, queue, 'queue.depth'))
    .flatMap((id) => recentLevels({ ...scope, nowMs: atMs }, id).at(-1)?.value ?? []);
  if (depths.length === 0) return goal.rivalIds?.length ? Infinity : 0;
  return sum(depths) / usual.perMs || 0;
}
