import type { Action } from '../../../model/action.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { DroppedJobs, Outcome } from '../../../model/outcome.ts';
import { runsCommand } from '../../../model/plans/written-steps.ts';
import { statement, templated } from '../../../model/statement.ts';
import { sum } from '../../../model/statistics.ts';
import { type Sli, sumWork, totalWork } from '../../../model/telemetry/sli.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import { levelsOf, type ServiceScope, seriesFor } from '../../analyze/services/readings.ts';
import { isTaskQueue } from '../../analyze/services/service-graph.ts';
import { rateSliOf } from '../../analyze/slis/rate-slis.ts';
import { workStepsOf } from '../../analyze/slis/read-sli.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { consumersOf } from '../../monitor/topology.ts';
import type { ExecutionTransitionContext } from '../execution.ts';

/* A queue looks the same whether its jobs were done or thrown away. Only the count of the jobs that ended tells which. */

interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Jobs in flight and the timing of the samples explain a smaller gap. */
const missingMin = { count: 5, ratio: 0.5 };
/** An older depth says too little of what was waiting. */
const depthAgeMsMax = 2 * minuteMs;
/** The first sample after a command may have been taken before it. */
const samplesAfter = 2;
/** A job leaves its queue when it begins, and is counted when it ends. */
const endsWithinMs = 15 * secondMs;

/** Adds the jobs that a plan's commands made vanish. A recovery that was bought with them is no plain success. */
export function withDroppedJobs({ execution, context }: ExecutionTransitionContext, outcome: Outcome): Outcome {
  const scope = context.telemetry?.analysis.context;
  const decision = context.knowledge?.decisions.get(outcome.decisionId);
  const hasRun = ({ spec, purpose, state }: Action) => runsCommand(spec) && purpose === 'apply' && state !== 'refused';
  const commands = [...(decision?.actions.values() ?? [])].filter(hasRun);
  if (!scope || !decision || commands.length === 0) return outcome;
  const fromMs = Math.min(...commands.map(({ id, atMs }) => decision.intendedAtMs.get(id) ?? atMs));
  const toMs = Math.max(...commands.map(({ atMs }) => atMs));
  const dropped = droppedJobsIn(scope, execution.goal?.changedIds ?? [], { fromMs, toMs });
  if (dropped.length === 0) return outcome;
  const text = phrase('about {0} waiting jobs vanished from {1} without being done or failing; check what was lost');
  const all = [...dropped.map(({ count, queueId }) => templated(text, count, queueId)), outcome.why];
  const { verifiedBy: _, result, ...rest } = outcome;
  return {
    ...rest,
    result: result === 'succeeded' ? 'inconclusive' : result,
    dropped,
    why: statement('each', { all }),
  };
}

/** The queues of these workloads' applications that lost far more jobs around a time than are counted to have ended. */
function droppedJobsIn(scope: ServiceScope, workloadIds: readonly string[], during: Span): DroppedJobs[] {
  const applications = workloadIds.map((id) => applicationOf(scope.monitor, id));
  const peerIds = [...scope.topology.workloads.keys()].filter((id) =>
    applications.includes(applicationOf(scope.monitor, id)),
  );
  return [...scope.topology.queues.keys()].flatMap((queueId) => {
    const consumerIds = consumersOf(scope.topology, queueId).map(({ id }) => id);
    const fall = fallOfDepth(scope, queueId, during);
    if (fall === null || (consumerIds.length > 0 && !consumerIds.some((id) => peerIds.includes(id)))) return [];
    const span = { fromMs: fall.fromMs, toMs: fall.toMs + endsWithinMs };
    const ended = jobsEnded(scope, queueId, consumerIds.length > 0 ? consumerIds : peerIds, span);
    const count = Math.round(fall.count - (ended ?? fall.count));
    return count >= Math.max(missingMin.count, missingMin.ratio * fall.count) ? { queueId, count } : [];
  });
}

/** How far a queue's depth fell from the last sample before a time to the first ones after it; null if it is not measured. */
function fallOfDepth(scope: ServiceScope, id: string, { fromMs, toMs }: Span): (Span & { count: number }) | null {
  const levels = seriesFor(scope, { kind: 'queue', id }, 'queue.depth').flatMap((series) =>
    levelsOf(scope, series, fromMs - depthAgeMsMax, scope.nowMs),
  );
  const before = levels.findLast(({ atMs }) => atMs <= fromMs);
  const [lowest] = levels
    .filter(({ atMs }) => atMs > toMs)
    .slice(0, samplesAfter)
    .sort((a, b) => a.value - b.value);
  return before && lowest ? { fromMs: before.atMs, toMs: lowest.atMs, count: before.value - lowest.value } : null;
}

/** The most jobs that any measure counts as done or failed in a time; null if nothing counts them. */
function jobsEnded(scope: ServiceScope, id: string, workloadIds: readonly string[], span: Span): number | null {
  const countOf = (sli: Sli) =>
    totalWork(sumWork(workStepsOf(scope, sli).filter(({ fromMs, toMs }) => toMs > span.fromMs && fromMs < span.toMs)));
  const ofWorkloads = workloadIds.flatMap((workloadId) => {
    const own = scope.monitor.work.list().filter((sli) => sli.workloadId === workloadId);
    const slis = [...own, rateSliOf(scope, workloadId) ?? []].flat().filter(({ unit }) => unit === 'jobs');
    return slis.length === 0 ? [] : Math.max(...slis.map(countOf));
  });
  // A consumer may count a batch as one job. The position in a stream also advances over the records that were skipped.
  const queue = { kind: 'queue', id } as const;
  const acknowledged = (isTaskQueue(scope.topology, queue) ? seriesFor(scope, queue, 'queue.dequeued') : []).map(
    (series) =>
      sum(
        levelsOf(scope, series, span.fromMs, span.toMs).map(
          ({ atMs, value }, index, all) => (value * (atMs - (all[index - 1]?.atMs ?? span.fromMs))) / secondMs,
        ),
      ),
  );
  return ofWorkloads.length + acknowledged.length === 0 ? null : Math.max(sum(ofWorkloads), ...acknowledged);
}
