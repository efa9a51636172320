import { type Instance, isInstanceReady } from '../../model/inventory.ts';
import { phrase } from '../../model/messages/language.ts';
import { steadyMsMin } from '../../model/outcome.ts';
import { type Statement, statement, templated } from '../../model/statement.ts';
import { minuteMs } from '../../model/time.ts';
import { healthOf } from '../analyze/health/health.ts';
import type { HealthReading } from '../analyze/health/reading.ts';
import type { HealthScope } from '../analyze/health/scope.ts';
import { topologyOf } from '../monitor/topology.ts';
import { type Execution, type ExecutionContext, reasonWithDetail } from './execution.ts';
import { isRollback, isScaling } from './plan-purpose.ts';
import {
  hasFaultReturned,
  isPartOfRecovery,
  readCrashes,
  readSideEffects,
  secondFaultOf,
  startedInstances,
  whyNotInPlace,
} from './trial-evidence.ts';
import { type TrialGoal, trialGoalOf } from './trial-goal.ts';

/** How a plan would end now. */
export interface Judgement {
  readonly result: 'succeeded' | 'failed' | 'inconclusive';
  /** Null if health has nothing to add to the plan's own conditions. */
  readonly why: Statement | null;
  /** Waiting cannot change the result. */
  readonly isFinal?: boolean;
  /** Conditions that are not met do not count against the plan. */
  readonly excuses?: boolean;
  /** The result needs until then to show, even past the plan's deadline. */
  readonly needsUntilMs?: number;
}

/** Rates and latencies are averages, which still show a fault this long after it has ended. */
const samplesLagMs = 4 * minuteMs;

export function healthScopeOf({ inventory, nowMs, telemetry }: ExecutionContext): HealthScope | null {
  return inventory ? { topology: topologyOf(inventory), nowMs, telemetry } : null;
}

/** Fixes what a plan has to achieve: before its first action, or when a restarted agent takes it up. */
export function goalOf(execution: Execution, context: ExecutionContext): TrialGoal | null {
  const scope = execution.goal === null ? healthScopeOf(context) : null;
  if (scope !== null) execution.goal = trialGoalOf(execution.plan, scope, context.knowledge);
  return execution.goal;
}

const all = (readings: readonly HealthReading[]): Statement =>
  statement('each', { all: readings.slice(0, 4).map(({ why }) => why) });

/**
 * Judges every plan alike: its change is in place, what it was for is healthy, and it stays so.
 * @param holds whether the plan's own conditions hold
 */
export function judgeTrial(execution: Execution, context: ExecutionContext, holds: boolean): Judgement {
  const { plan, watch, lastEffectAtMs } = execution;
  const [scope, goal] = [healthScopeOf(context), goalOf(execution, context)];
  if (scope === null || goal === null) return { result: 'succeeded', why: null };
  const { topology, nowMs } = scope;
  watch.heldSinceMs = holds ? (watch.heldSinceMs ?? nowMs) : null;
  watch.hasHeld ||= holds;
  const overwritten = context.knowledge || plan.verification.repairs ? whyNotInPlace(execution, topology) : null;
  if (overwritten !== null) {
    // The first readings may come before the engine reports the write.
    const isFinal = (holds || watch.wasInPlace) && nowMs - lastEffectAtMs >= steadyMsMin;
    watch.goodSinceMs = null;
    return { result: 'inconclusive', why: overwritten, isFinal };
  }
  watch.wasInPlace = true;
  if (holds && isPartOfRecovery(plan, goal, topology, context.knowledge))
    return {
      result: 'succeeded',
      why: templated(phrase('this is one step of a recovery; other instances are still down')),
    };
  const started = goal.isRepair || goal.steadyMs > 0 ? startedInstances(plan, goal, topology) : [];
  const { repairs } = plan.verification;
  const readings = [
    ...readCrashes(plan, goal, started, scope),
    ...readExits(execution, goal, started),
    ...(repairs ? readSideEffects(repairs, topology) : []),
    ...healthOf(scope, withCurrentSignals(goal, context), lastEffectAtMs).readings,
  ];
  const isGood = readings.every(({ state }) => state === 'good');
  // Added replicas do not answer for an older one that flaps.
  const keepsAdded =
    watch.goodSinceMs !== null &&
    plan.steps.every(({ action }) => isScaling(action)) &&
    started.length > 0 &&
    started.every(isInstanceReady);
  if (isGood && (holds || keepsAdded)) return judgeRecovery(execution, goal, readings, nowMs);
  watch.goodSinceMs = null;
  if (!holds || readings.some(({ state, of }) => state === 'bad' && of === 'replicas')) watch.unsteadyAtMs = nowMs;
  return judgeFault(execution, goal, readings, scope);
}

/** A signal's newest record says when it cleared. */
function withCurrentSignals(goal: TrialGoal, { knowledge }: ExecutionContext): TrialGoal {
  return { ...goal, signals: (goal.signals ?? []).map((signal) => knowledge?.clearedSignals.get(signal.id) ?? signal) };
}

/** The started instances that have exited. A restart policy can bring one back between two readings, which only its count shows. */
function readExits({ plan, watch }: Execution, { before }: TrialGoal, started: readonly Instance[]): HealthReading[] {
  const exited = started.filter(({ id, state, restarts, startedAtMs, exits }) => {
    const count = watch.restarts.get(id);
    if (count !== undefined) return restarts > count || state === 'stopped' || state === 'crash-looping';
    const hasRun = startedAtMs !== null && startedAtMs !== before.instances.get(id)?.startedAtMs;
    return state === 'stopped' && hasRun && (exits.at(-1)?.atMs ?? 0) > startedAtMs;
  });
  const wereReady = watch.restarts;
  watch.restarts = new Map(started.filter(isInstanceReady).map(({ id, restarts }) => [id, restarts]));
  // One exit is too little to undo a rollback or a scale-out.
  const isFinal = plan.steps.every(({ undo }) => undo === null);
  return exited.map(({ id }) => ({
    state: 'bad',
    of: 'replicas',
    why: templated(
      wereReady.has(id) ? phrase('{0} was ready, but then exited') : phrase('{0} started, but then exited'),
      id,
    ),
    isFinal,
  }));
}

function judgeRecovery(
  { plan, watch, lastEffectAtMs }: Execution,
  goal: TrialGoal,
  readings: readonly HealthReading[],
  nowMs: number,
): Judgement {
  const { repairs, steadyMs: asked = repairs?.steadyMs, withinMs } = plan.verification;
  if (repairs?.isDeferred && repairs.findingKeys.length === 0)
    return keptForLater(templated(phrase('no instance is known to run with it yet')));
  // The data may show that all has been well since before this reading. A plan that asks for a time is watched for it.
  const shownSinceMs = Math.max(lastEffectAtMs, watch.unsteadyAtMs ?? 0, ...readings.map(({ sinceMs = 0 }) => sinceMs));
  watch.goodSinceMs ??= asked === undefined ? Math.min(nowMs, shownSinceMs) : nowMs;
  const seconds = Math.round(goal.steadyMs / 1_000);
  if (nowMs - watch.goodSinceMs >= goal.steadyMs) {
    const lasted = seconds > 0 ? [templated(phrase('the effect held for {0} s'), seconds)] : [];
    const shown = goal.isRepair
      ? readings
          .filter(({ of }) => of !== 'replicas')
          .slice(0, 4)
          .map(({ why }) => why)
      : [];
    return {
      result: 'succeeded',
      why: shown.length + lasted.length === 0 ? null : statement('each', { all: [...shown, ...lasted] }),
    };
  }
  const why = templated(phrase('the effect did not hold for {0} s'), seconds);
  // The first recovery, or one that began in time, may prove itself past the deadline.
  const isInTime = !watch.hasRecovered || watch.goodSinceMs <= lastEffectAtMs + withinMs;
  watch.hasRecovered = true;
  return { result: 'failed', why, ...(isInTime && { needsUntilMs: watch.goodSinceMs + goal.steadyMs }) };
}

function keptForLater(detail: Statement): Judgement {
  const kept = phrase('the patch is kept, but reaches the instances only when they are replaced or next run; {0}');
  return { result: 'inconclusive', why: templated(kept, detail), excuses: true };
}

function judgeFault(
  { plan, watch, lastEffectAtMs }: Execution,
  goal: TrialGoal,
  readings: readonly HealthReading[],
  scope: HealthScope,
): Judgement {
  const { nowMs } = scope;
  const open = readings.filter(({ state }) => state !== 'good');
  const bad = open.filter(({ state }) => state === 'bad');
  const isStarting = open.some(({ of }) => of === 'replicas');
  const hasRelapsed =
    !isStarting &&
    hasFaultReturned(
      goal,
      scope,
      Math.max(lastEffectAtMs, ...readings.map(({ of, sinceMs = 0 }) => (of === 'replicas' ? sinceMs : 0))),
    );
  const isFinal = (hasRelapsed || bad.some((reading) => reading.isFinal)) && plan.verification.afterwards !== 'undo';
  if (bad.some(({ of }) => of === 'existence'))
    return { result: 'failed', why: all(bad), isFinal: nowMs - lastEffectAtMs >= steadyMsMin };
  const secondFault = secondFaultOf(plan, goal, scope);
  if (secondFault !== null) {
    const hasHadTime =
      !isStarting && nowMs - lastEffectAtMs >= samplesLagMs / 2 && plan.verification.afterwards !== 'undo';
    return {
      result: 'inconclusive',
      why: secondFault,
      excuses: true,
      isFinal: isFinal || (hasHadTime && open.length > 0),
    };
  }
  if (open.length === 0) return { result: 'inconclusive', why: null };
  if (plan.verification.repairs?.isDeferred && !isFinal) return keptForLater(all(open));
  const { heldSinceMs } = watch;
  const waits =
    scope.telemetry && heldSinceMs !== null && !isStarting ? { needsUntilMs: lastEffectAtMs + samplesLagMs } : {};
  if (bad.length === 0) return { result: 'inconclusive', why: reasonWithDetail('VERIFY_NO_DATA', all(open)), ...waits };
  // Its callers may not reach it for a reason of their own, such as a stale address. Any other change may be that reason.
  const own = healthOf(scope, { workingIds: goal.changedIds, onsetMs: goal.onsetMs ?? nowMs }, lastEffectAtMs);
  if (
    own.state === 'unknown' &&
    !isStarting &&
    plan.steps.every(({ action, undo }) => undo === null || isRollback(action))
  )
    return {
      result: 'inconclusive',
      why: reasonWithDetail('VERIFY_NO_DATA', all([...own.evidence, ...bad])),
      excuses: true,
      isFinal,
      ...waits,
    };
  // Taking capacity or a cure away again would only deepen a backlog, which may have a cause of its own.
  const isScaleOut = !goal.isRepair && plan.kind !== 'give-back' && plan.steps.every(({ action }) => isScaling(action));
  if (plan.proposal === undefined && (isScaleOut || bad.every(({ of }) => of === 'backlog'))) {
    const hasLasted = heldSinceMs !== null && nowMs - heldSinceMs >= steadyMsMin && open.length === bad.length;
    return { result: 'inconclusive', why: statement('not-enough', { why: all(bad) }), isFinal: hasLasted, ...waits };
  }
  return { result: 'failed', why: all(bad), isFinal, ...waits };
}
