import { type Instance, isInstanceReady } from '../../../model/inventory.ts';
import { steadyMsMin } from '../../../model/outcome.ts';
import type { Plan } from '../../../model/plan.ts';
import { canaryWorkloadOf, isExperiment, restoresLogin } from '../../../model/plans/experiment.ts';
import type { ExperimentState, WorkBaseline } from '../../../model/plans/experiment-state.ts';
import { sum } from '../../../model/statistics.ts';
import { type Sli, totalWork } from '../../../model/telemetry/sli.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import type { DependencyOutage } from '../../analyze/health/dependencies.ts';
import type { ServiceScope } from '../../analyze/services/readings.ts';
import { taskQueuesOf } from '../../analyze/services/service-graph.ts';
import { isTaskQueueBehind } from '../../analyze/services/symptoms.ts';
import { slisJudging } from '../../analyze/slis/application-state.ts';
import { isMostWorkLost } from '../../analyze/slis/bad-work.ts';
import { isWorkSucceeding, readSli } from '../../analyze/slis/read-sli.ts';
import { topologyOf } from '../../monitor/topology.ts';
import type { ExecutionContext, ExecutionTransitionContext } from '../execution.ts';
import { failingAveragesOf, workBetween } from '../judge/attempt-work.ts';
import { outageAround } from '../judge/outage.ts';
import type { ExperimentReading, WorkSample } from './compare.ts';

/** Without a health check, a replica counts as ready before it listens, and its callers fail meanwhile. */
export const uncheckedStartMs = 15 * secondMs;

export function workScopeOf({ inventory, telemetry, nowMs }: ExecutionContext): ServiceScope | null {
  const monitor = telemetry?.analysis.context?.monitor;
  return inventory && monitor ? { monitor, topology: topologyOf(inventory), nowMs } : null;
}

export const replicasOf = ({ topology }: ServiceScope, workloadIds: readonly string[]): Instance[] =>
  workloadIds
    .flatMap((id) => topology.instancesOfWorkload.get(id) ?? [])
    .filter(({ state, unreadyByDesign }) => state !== 'terminating' && !unreadyByDesign);

const keepsCrashing = ({ restarts, exits }: Instance, nowMs: number): boolean =>
  restarts > 1 && exits.some(({ atMs }) => nowMs - atMs < minuteMs);

const isDown = (replica: Instance, nowMs: number): boolean =>
  !isInstanceReady(replica) || keepsCrashing(replica, nowMs);

const hasFailed = (replica: Instance, nowMs: number): boolean =>
  replica.state === 'starting' || replica.state === 'pending' ? keepsCrashing(replica, nowMs) : isDown(replica, nowMs);

/** The state before a plan's first call; null if the plan is no experiment. */
export function baselineOf(plan: Plan, context: ExecutionContext): ExperimentState | null {
  const scope = workScopeOf(context);
  if (scope === null || !isExperiment(plan, scope.topology.inventory)) return null;
  const { topology, nowMs } = scope;
  const { workloads } = plan.blastRadius;
  const canaryId = canaryWorkloadOf(plan, topology.inventory);
  const replicas = replicasOf(scope, canaryId === undefined ? [] : [canaryId]);
  // Anybody may have written a log line or a pushed count, so those judge only a plan that rests on such evidence.
  const slis = slisJudging(scope, workloads).filter(({ isTrusted }) => isTrusted || plan.trust === 'pushed');
  const work = withoutLaggingRates(slis.map((sli) => lastMinuteOf(scope, sli, replicas)));
  const down = sum(
    workloads.map((id) => {
      const own = replicasOf(scope, [id]);
      const wanted = own.length || (topology.workloads.get(id)?.desired ?? 0);
      return wanted - own.filter((replica) => !isDown(replica, nowMs)).length;
    }),
  );
  // Jobs come from a queue, even if none is known.
  const sharesQueue = slis.some(({ workloadId, unit }) => workloadId === canaryId && unit === 'jobs');
  const isCanary = replicas.length > 1 && !sharesQueue && (down > 0 || work.some(({ isPerReplica }) => isPerReplica));
  const generations = replicasOf(scope, workloads).map(({ generation }) => generation);
  return { stage: isCanary ? 'canary' : 'whole', beganAtMs: nowMs, work, down, generations };
}

/** An SLO's rate keeps rising for its whole window after a fault begins, so any undo would look worse by it. */
function withoutLaggingRates(work: readonly WorkBaseline[]): WorkBaseline[] {
  const isCounted = work.some(({ sli, harm }) => sli.source === 'metric' && harm === 'failures');
  return work.filter(({ sli }) => !isCounted || sli.source !== 'slo');
}

function lastMinuteOf(scope: ServiceScope, sli: Sli, replicas: readonly Instance[]): WorkBaseline {
  const minute = { fromMs: scope.nowMs - minuteMs, toMs: scope.nowMs };
  const { state, reason, work } = readSli(scope, sli);
  const fails = reason === 'failing' || (state === 'unknown' && work !== null && work.bad > 0);
  return {
    sli,
    ...(work === null ? { counts: { good: 0, bad: 0 }, isUnmeasured: true } : { counts: work }),
    harm: fails ? 'failures' : state === 'bad' ? 'delay' : null,
    isPerReplica:
      replicas.length > 1 &&
      replicas.every(({ id }) => totalWork(scope.monitor.work.count(sli.id, { ...minute, instanceIds: [id] })) > 0),
  };
}

/** The work between a dependency's outage and the undo. There is none unless the outage had ended by then. */
function baselinesAfterOutage(
  scope: ServiceScope,
  workloadIds: readonly string[],
  { work, beganAtMs }: ExperimentState,
  { untilMs }: DependencyOutage,
  servesFromMs: number,
): WorkBaseline[] {
  if (untilMs > beganAtMs) return [];
  const counted = work.map(({ sli }) => sli);
  // An average still holds the downtime of the undo, so it counts only if most work fails well after that.
  const averages = failingAveragesOf(scope, workloadIds, counted, servesFromMs).filter(
    (sli) => scope.nowMs - servesFromMs >= steadyMsMin && isMostWorkLost(readSli(scope, sli)),
  );
  return [...counted, ...averages].flatMap((sli) => {
    const counts = workBetween(scope, sli, untilMs, beganAtMs);
    return counts ? { sli, counts, harm: null, isPerReplica: false } : [];
  });
}

/** What the changed replicas have done since they became ready, or failed. Null while they start. */
export function readExperiment(
  { execution, context }: Pick<ExecutionTransitionContext, 'execution' | 'context'>,
  experiment: ExperimentState,
  scope: ServiceScope,
): ExperimentReading | null {
  const { stage, beganAtMs, generations, work, down } = experiment;
  const { topology, monitor, nowMs } = scope;
  const { workloads } = execution.plan.blastRadius;
  const isCanary = stage === 'canary';
  const isChanged = ({ generation, version, workloadId }: Instance) =>
    !isCanary || (!generations.includes(generation) && version === topology.workloads.get(workloadId)?.version);
  const replicas = replicasOf(scope, workloads);
  const [tried, control] = [replicas.filter(isChanged), replicas.filter((replica) => !isChanged(replica))];
  const isRolling = !isCanary && workloads.some((id) => topology.workloads.get(id)?.rollout !== undefined);
  const failed = tried.filter((replica) => hasFailed(replica, nowMs));
  // Those that failed before may still wait for their turn, or for the end of their back-off.
  const hasFailures = failed.length > down || failed.some(({ generation }) => !generations.includes(generation));
  if (!hasFailures && (isRolling || tried.length === 0 || tried.some((replica) => isDown(replica, nowMs)))) {
    execution.settled = null;
    return null;
  }
  if (execution.settled?.hasFailures !== hasFailures) execution.settled = { hasFailures, sinceMs: nowMs };
  const { sinceMs } = execution.settled;
  const servesFromMs = sinceMs + (tried.some(({ ready }) => ready === null) ? uncheckedStartMs : 0);
  const sampleOf = (baseline: WorkBaseline): WorkSample => {
    const { sli, isPerReplica } = baseline;
    const queryOf = (some: readonly Instance[], fromMs: number) => ({
      fromMs,
      toMs: nowMs,
      instanceIds: some.map(({ id }) => id),
    });
    // A probe fails too until the canary listens, which its first good answer shows.
    const firstGood = monitor.work.periods(sli.id, queryOf(tried, sinceMs)).find(({ good }) => good > 0);
    const fromMs = sli.source === 'probe' ? Math.min(servesFromMs, firstGood?.fromMs ?? servesFromMs) : sinceMs;
    const workOf = (some: readonly Instance[]) => monitor.work.count(sli.id, queryOf(some, fromMs));
    if (isCanary && isPerReplica)
      return { ...baseline, tried: workOf(tried), control: workOf(control), keepsUp: false };
    const reading = readSli(scope, sli, { sinceMs: servesFromMs, onsetMs: execution.goal?.onsetMs ?? beganAtMs });
    return {
      ...baseline,
      tried: reading.work ?? { good: 0, bad: 0 },
      keepsUp: isWorkSucceeding(reading),
      isDrained: reading.reason === 'unmeasured' && reading.counts.good > 0,
    };
  };
  const outage = isCanary ? null : outageAround(execution, context);
  const isBehind = (id: string) => taskQueuesOf(topology, id).some((queue) => isTaskQueueBehind(scope, queue));
  return {
    isCanary: control.length > 0,
    work: work.map(sampleOf),
    down: { before: down, tried: failed.length, control: control.filter((replica) => isDown(replica, nowMs)).length },
    watchedMs: nowMs - sinceMs,
    outage: outage?.why ?? null,
    workAfterOutage: outage
      ? baselinesAfterOutage(scope, workloads, experiment, outage, servesFromMs).map(sampleOf)
      : [],
    isLoginInDoubt: !isCanary && restoresLogin(execution.plan) && workloads.some(isBehind),
  };
}
