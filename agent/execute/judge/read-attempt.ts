import type { Plan } from '../../../model/plan.ts';
import type { Signal } from '../../../model/signal.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { healthOf } from '../../analyze/health/health.ts';
import type { HealthScope } from '../../analyze/health/scope.ts';
import { servicesBehind } from '../../analyze/services/service-graph.ts';
import { openIncidents } from '../../knowledge/incident-queries.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { topologyOf } from '../../monitor/topology.ts';
import { callsForRepair } from '../../plan/moves/fault.ts';
import type { Execution, ExecutionContext } from '../execution.ts';
import type { AttemptReadings } from './attempt.ts';
import {
  hasFaultReturned,
  othersDownOf,
  readCrashes,
  readExits,
  readNewErrors,
  readSideEffects,
  secondFaultOf,
  startedInstances,
  whyNotInPlace,
} from './attempt-evidence.ts';
import { type AttemptGoal, attemptGoalOf } from './attempt-goal.ts';
import { type AttemptWork, confirmsRepair, readAttemptWork } from './attempt-work.ts';
import { lateRecoveryMsOf } from './late-recovery.ts';
import { outageAround } from './outage.ts';
import { badSlisIn } from './work-before.ts';

export function healthScopeOf({ inventory, nowMs, telemetry }: ExecutionContext): HealthScope | null {
  return inventory ? { topology: topologyOf(inventory), nowMs, telemetry } : null;
}

/** Fixes what a plan has to achieve: before its first action, or when a restarted agent takes it up. */
export function goalOf(execution: Execution, context: ExecutionContext): AttemptGoal | null {
  const scope = execution.goal === null ? healthScopeOf(context) : null;
  if (scope === null) return execution.goal;
  const goal = attemptGoalOf(execution.plan, scope, context.knowledge);
  const decision = context.knowledge?.decisions.get(execution.plan.decisionId);
  const [first] = decision?.actions.values() ?? [];
  const analyzed = scope.telemetry?.analysis.context;
  execution.goal = goal;
  if (first === undefined || !analyzed) return goal;
  // What a restarted agent measures now is already the plan's doing.
  const { id, atMs, workBefore = [] } = first;
  const fixedAtMs = Math.min(goal.fixedAtMs, decision?.intendedAtMs.get(id) ?? atMs);
  const onsetMs = Math.min(goal.onsetMs ?? fixedAtMs, fixedAtMs);
  const badSlis = first.workBefore ? badSlisIn(analyzed, workBefore) : goal.badSlis;
  execution.goal = { ...goal, fixedAtMs, onsetMs, workBefore, badSlis };
  return execution.goal;
}

/** A signal's newest record says when it cleared. */
function withCurrentSignals(goal: AttemptGoal, { knowledge }: ExecutionContext): AttemptGoal {
  return { ...goal, signals: (goal.signals ?? []).map((signal) => knowledge?.clearedSignals.get(signal.id) ?? signal) };
}

/** Collects all that the judge reads; null without an inventory. */
export function readAttempt(execution: Execution, context: ExecutionContext, holds: boolean): AttemptReadings | null {
  const { plan, watch, serving, lastEffectAtMs } = execution;
  const [scope, goal] = [healthScopeOf(context), goalOf(execution, context)];
  if (scope === null || goal === null) return null;
  const { topology, nowMs } = scope;
  const { repairs } = plan.verification;
  const outage = outageAround(execution, context);
  const work = readAttemptWork(goal, scope, Math.max(lastEffectAtMs, watch.startingAtMs ?? 0), outage?.untilMs);
  const started = startedInstances(plan, goal, topology);
  const watched = goal.isRepair || goal.steadyMs > 0 ? started : [];
  const health = [
    ...readCrashes(plan, goal, watched, scope),
    ...readExits(plan, goal, watched, watch.restarts),
    ...(repairs ? readSideEffects(repairs, topology) : []),
    ...healthOf(scope, withoutOutdatedSymptoms(withCurrentSignals(goal, context), work), lastEffectAtMs).readings,
    ...(goal.workingIds?.length && !work.slis.some(confirmsRepair) ? readNewErrors(goal, scope) : []),
  ];
  const workOf = (workingIds: readonly string[]) =>
    healthOf(scope, { workingIds, onsetMs: goal.onsetMs ?? nowMs }, lastEffectAtMs);
  const analyzed = scope.telemetry?.analysis.context;
  const beside = faultsBeside(goal, scope, context);
  const readyAtMs = Math.max(...health.map(({ of, sinceMs = 0 }) => (of === 'replicas' ? sinceMs : 0)));
  return {
    holds,
    plan,
    goal,
    nowMs,
    lastEffectAtMs,
    work,
    health,
    started,
    hasTelemetry: scope.telemetry !== undefined,
    overwritten: context.knowledge || repairs ? whyNotInPlace(execution, topology) : null,
    othersDown: othersDownOf(plan, goal, topology, context.knowledge),
    secondFault: secondFaultOf(plan, goal, scope),
    outage: outage?.why ?? null,
    isUndoUndecided: execution.experiment?.finding?.result === 'undecided',
    hasFaultReturned: hasFaultReturned(goal, scope, Math.max(lastEffectAtMs, readyAtMs)),
    targetWork: workOf(goal.changedIds),
    hasRateRecovered: !work.hadRecovered && workOf(goal.hurtIds).readings.some(({ isCounted }) => isCounted),
    lateRecoveryMs: analyzed && serving ? lateRecoveryMsOf(analyzed, goal, work, serving) : null,
    lastingFault: describeFirst(lastingFaultsOf(plan, goal, beside)),
    laterFault: describeFirst(beside.filter(({ sinceMs, clearedAtMs }) => sinceMs > lastEffectAtMs && !clearedAtMs)),
  };
}

/**
 * A rate shows failures for a whole window after they have ended, and any stray line prolongs the errors of a log. Where counts
 * show the work to be back, they decide.
 */
function withoutOutdatedSymptoms(goal: AttemptGoal, { slis }: AttemptWork): AttemptGoal {
  const backIds = slis.filter(confirmsRepair).map(({ after }) => after.sli.workloadId);
  const isOutdated = ({ kind, metric, entity, condition }: Signal) =>
    (['traffic-lost', 'counter-started'].includes(kind) ||
      condition?.type === 'errors-logged' ||
      condition?.key.startsWith('failed-answers/') ||
      metric === 'call.failures' ||
      metric === 'work.errors') &&
    servicesBehind(goal.before, entity).some((id) => backIds.includes(id));
  // The judge reads the SLI behind a signal of bad work itself.
  return {
    ...goal,
    signals: (goal.signals ?? []).filter((signal) => signal.kind !== 'bad-work' && !isOutdated(signal)),
  };
}

/** The faults of open incidents in the applications that a plan changed. A signal may clear before its fault has ended. */
function faultsBeside({ changedIds }: AttemptGoal, scope: HealthScope, { knowledge }: ExecutionContext): Signal[] {
  const context = scope.telemetry?.analysis.context;
  if (!context || !knowledge) return [];
  const applications = changedIds.map((id) => applicationOf(context.monitor, id));
  const isBeside = ({ entity }: Signal) =>
    servicesBehind(context.topology, entity).some((id) => applications.includes(applicationOf(context.monitor, id)));
  return openIncidents(knowledge)
    .flatMap(({ signalIds }) => signalIds)
    .flatMap((id) => knowledge.signals.get(id) ?? knowledge.clearedSignals.get(id) ?? [])
    .filter((signal) => callsForRepair(context, signal) && isBeside(signal))
    .filter((signal) => signal.clearedAtMs === null || healthOf(scope, { signals: [signal] }).state !== 'good');
}

/**
 * The faults from before a move or an order that go on. If the plan has symptoms of its own, only another backlog counts,
 * because a queue also drains when the stage before it has stalled.
 */
function lastingFaultsOf(plan: Plan, { fixedAtMs, signals = [] }: AttemptGoal, beside: readonly Signal[]): Signal[] {
  // A playbook says itself what it must achieve.
  if ((plan.proposal ?? plan.move) === undefined) return [];
  const ownQueueIds = signals.flatMap(({ entity }) => (entity.kind === 'queue' ? entity.id : []));
  const isOtherBacklog = ({ entity, clearedAtMs }: Signal) =>
    ownQueueIds.length > 0 && entity.kind === 'queue' && !ownQueueIds.includes(entity.id) && clearedAtMs === null;
  return beside.filter((signal) => signal.sinceMs <= fixedAtMs && (signals.length === 0 || isOtherBacklog(signal)));
}

const describeFirst = ([signal]: readonly Signal[]): Statement | null =>
  signal ? statement('about', { what: signal.entity.id, why: signal.explanation }) : null;
