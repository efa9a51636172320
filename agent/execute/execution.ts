import type { Action } from '../../model/action.ts';
import { type ActionSpec, halfDoneActionAndUndo, isCustomAction } from '../../model/actions.ts';
import type { Throughput } from '../../model/capacity/throughput.ts';
import type { PullRequest } from '../../model/changes/field-source.ts';
import type { ActionId, DecisionId, EntityRef } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { Outcome } from '../../model/outcome.ts';
import { isPreparationStep, type Plan, type PlanStep, type PredictedEffect } from '../../model/plan.ts';
import { chooserOf } from '../../model/plans/chooser.ts';
import { returnOf } from '../../model/plans/experiment.ts';
import type { ExperimentState } from '../../model/plans/experiment-state.ts';
import type { ReasonCode } from '../../model/plans/reason-codes.ts';
import type { ExpectedMove } from '../../model/plans/state-after.ts';
import type { AgentRecord } from '../../model/record.ts';
import { type Statement, statement, verbatimStatement } from '../../model/statement.ts';
import type { Verdict } from '../../model/verdict.ts';
import type { Telemetry } from '../analyze/health/scope.ts';
import type { ActionCallResult, CoreRequest } from '../core.ts';
import type { ActionRouting } from '../monitor/action-address.ts';
import type { ThroughputQuery } from '../monitor/throughput.ts';
import type { AttemptGoal } from './judge/attempt-goal.ts';
import type { AttemptKnowledge } from './judge/attempt-symptoms.ts';
import type { SliOfAttempt } from './judge/attempt-work.ts';
import type { ClusterHealth } from './judge/cluster-snapshot.ts';
import { type AttemptWatch, unwatched } from './judge/watch.ts';

/** The executor's view of the cluster's current facts, provided by the agent loop. */
export interface ExecutionContext {
  readonly nowMs: number;
  /** The lease epoch. Null while the lease is not held, in which case nothing new is started. */
  readonly epoch: number | null;
  readonly inventory?: Inventory | null;
  /** Asks the guard about the next action. To undo or finish a step, pass a plan that contains only that step. */
  checkGuard(plan: Plan, purpose: 'apply' | 'undo', step: PlanStep): Verdict;
  /** Evaluates a CEL expression with `target` bound. The value is null if it could not be evaluated. */
  evaluate(expression: string, target: EntityRef): { readonly value: boolean | null; readonly why: Statement };
  /** The latest value of a predicted effect's metric, in the metric's unit. */
  measure(effect: PredictedEffect): { readonly value: number; readonly atMs: number } | null;
  throughput?(query: ThroughputQuery): Throughput | null;
  /** Whether the target is replaying a log or restoring its state, and is making progress. */
  isCatchingUp(target: EntityRef): boolean;
  /** Instances that the plan started and that have since been killed externally. */
  killedSince?(plan: Plan): readonly string[];
  /**
   * The cluster's current health, used to detect that a proposed (non-playbook) plan makes things worse. Null if
   * unknown.
   */
  health?(plan: Plan): ClusterHealth | null;
  readonly telemetry?: Telemetry;
  readonly knowledge?: AttemptKnowledge;
  /** The integration that executes an action, and what that integration reported about the target. */
  addressOf(action: ActionSpec): ActionRouting;
  /** The measured latency of an integration, or of the slowest if none is named. */
  latencyOf?(integration?: string | null): number;
  /**
   * How long SLOs have been violated since the plan was made (`lostMs`), out of the total time elapsed (`overMs`). Null
   * if not measured.
   */
  readonly sloLost: { readonly lostMs: number; readonly overMs: number } | null;
  /** The pull request opened for this decision, while its change has not reached the cluster. */
  readonly pullRequest?: PullRequest | null;
  /** When the plan's granted approval expires; absent if it has none. */
  readonly approvedUntilMs?: number | undefined;
  /** When fresh facts were last read for this decision. */
  readonly factsAtMs: number;
}

/**
 * `checking` reads fresh facts and re-evaluates the guard; `acting` waits for the engine; `reading-back` asks the
 * engine whether an unanswered call took effect; `verifying` waits and measures.
 */
export const executionPhases = ['checking', 'acting', 'reading-back', 'verifying'] as const;
export type ExecutionPhase = (typeof executionPhases)[number];

/** Why a plan cannot succeed. */
export interface ExecutionFailure {
  readonly result: 'failed' | 'error' | 'inconclusive';
  readonly why: Statement;
  /** The plan did harm, so it is undone even if that brings back a version that is known to be bad. */
  readonly isWorse?: true;
}

/**
 * A metric that the plan is predicted to change: its value before the plan ran, and its latest value after the plan's
 * last action.
 */
export interface EffectMeasurement {
  before: number | null;
  after: { readonly value: number; readonly atMs: number } | null;
  hit: boolean;
}

/** Since when the replicas that a plan has started have all been ready, and whether some of them have no health check. */
export interface Serving {
  readonly sinceMs: number;
  readonly isUnchecked: boolean;
}

/** The state of one running plan. Only the executor changes it. */
export interface Execution {
  readonly plan: Plan;
  readonly beganAtMs: number;
  phase: ExecutionPhase;
  purpose: Action['purpose'];
  /** Index into `plan.steps` of the step being applied or undone. */
  stepIndex: number;
  stepBeganAtMs: number;
  /** Indexes of the steps that took effect and were not undone, in order. */
  applied: number[];
  undoneSteps: number;
  /** The latest record of the most recent call to the engine. */
  call: Action | null;
  /**
   * The journal record written just before the most recent call. Its timestamp is needed to ask the engine later
   * whether the call took effect.
   */
  intended: Action | null;
  actionsSent: number;
  /** How often the current request has been tried in this phase. */
  attempts: number;
  /** Deadline of the outstanding request, or null if there is none. */
  waitsUntilMs: number | null;
  /** When to send the phase's next request, if none is outstanding. */
  nextAtMs: number;
  lastEffectAtMs: number;
  verifyUntilMs: number;
  /** The latest result of each success condition, per target, if it could be evaluated. */
  readonly readings: Map<string, { readonly value: boolean; readonly why: Statement }>;
  readonly measured: Map<string, EffectMeasurement>;
  readonly moves: ExpectedMove[];
  failure: ExecutionFailure | null;
  /**
   * Why verification succeeded. Stored here while the plan's temporary changes are undone, and then reported as the
   * outcome.
   */
  achieved: Statement | null;
  /** An operator's reason for stopping after the current step. */
  stopWhy: Statement | null;
  /**
   * Why the engine refused one of several concurrent calls. If set, verification does not wait for that call's effect.
   */
  refusal: Statement | null;
  /**
   * Set if the component that created the plan has abandoned it, with the reason. The plan fails as soon as no call is
   * in flight.
   */
  abandoned: ExecutionFailure | null;
  /** True if the change went through a pull request. The agent does not revert such a change itself. */
  wasProposed: boolean;
  remindAtMs: number;
  /**
   * The cluster's health before the plan's first step. Set only for proposed (non-playbook) plans, which are undone if
   * health gets worse.
   */
  healthBefore: ClusterHealth | null;
  goal: AttemptGoal | null;
  watch: AttemptWatch;
  /** The counts as of the last reading, and what showed a success. */
  work: readonly SliOfAttempt[];
  verifiedBy?: Outcome['verifiedBy'];
  /** Since when all the capacity that the plan added has been measured at work. */
  scaledOutAtMs: number | null;
  serving: Serving | null;
  experiment: ExperimentState | null;
  /** Since when the replicas of the experiment's present stage have been ready, or some have failed. */
  settled: { readonly sinceMs: number; readonly hasFailures: boolean; isJudged?: true } | null;
}

export interface Executions {
  readonly running: Map<DecisionId, Execution>;
  /** Calls whose plan continued or ended without the engine's response. A late response is still recorded. */
  readonly unanswered: Map<ActionId, Action>;
  /**
   * Calls that have no known result while their plan goes on. This happens when a plan starts several stopped instances
   * at once.
   */
  readonly awaited: Set<ActionId>;
  /**
   * Calls that got no response and that no plan is waiting for. At `dueAtMs` the agent asks the engine again whether
   * each took effect.
   */
  readonly followUps: Map<ActionId, { readonly intended: Action; dueAtMs: number; tries: number }>;
  /** Whether the plans that were running before a restart have been resumed. */
  resumed: boolean;
  has(id: DecisionId): boolean;
  /** Whether a plan is in verification and none of its calls is still in flight. */
  isVerifying(id: DecisionId): boolean;
  /** Whether a playbook's plan has had its effect, has nothing to undo, and only waits to see that the effect lasts. */
  isOnlyWatching(id: DecisionId): boolean;
  plans(): readonly Plan[];
}

export function createExecutions(): Executions {
  const running = new Map<DecisionId, Execution>();
  const awaited = new Set<ActionId>();
  const unanswered = new Map<ActionId, Action>();
  return {
    running,
    unanswered,
    awaited,
    followUps: new Map(),
    resumed: false,
    has: (id) => running.has(id),
    isVerifying: (id) =>
      running.get(id)?.phase === 'verifying' &&
      ![...awaited].some((call) => call.startsWith(`${id}.`) && unanswered.get(call)?.state !== 'unknown'),
    isOnlyWatching(id) {
      const { plan, watch } = running.get(id) ?? {};
      if (watch?.heldSinceMs == null || plan?.kind !== 'remediation') return false;
      // All that such a prevention has to undo is its temporary replica.
      return (
        plan.steps.every(({ undo }) => undo === null) || (!!plan.prevents && plan.verification.afterwards === 'undo')
      );
    },
    plans: () => [...running.values()].map(({ plan }) => plan),
  };
}

export function createExecution(plan: Plan, nowMs: number): Execution {
  return {
    plan,
    beganAtMs: nowMs,
    phase: 'checking',
    purpose: 'apply',
    stepIndex: 0,
    stepBeganAtMs: nowMs,
    applied: [],
    undoneSteps: 0,
    call: null,
    intended: null,
    actionsSent: 0,
    attempts: 0,
    waitsUntilMs: null,
    nextAtMs: nowMs,
    lastEffectAtMs: nowMs,
    verifyUntilMs: 0,
    readings: new Map(),
    measured: new Map(),
    moves: [],
    failure: null,
    achieved: null,
    stopWhy: null,
    refusal: null,
    abandoned: null,
    wasProposed: false,
    remindAtMs: 0,
    healthBefore: null,
    goal: null,
    watch: unwatched,
    work: [],
    scaledOutAtMs: null,
    serving: null,
    experiment: null,
    settled: null,
  };
}

/**
 * Everything that one state transition of a running plan needs, plus the lists to which it appends its records and
 * requests.
 */
export interface ExecutionTransitionContext {
  readonly executions: Executions;
  readonly execution: Execution;
  readonly context: ExecutionContext;
  readonly records: AgentRecord[];
  readonly requests: CoreRequest[];
}

export function currentPlanStep({ plan, stepIndex }: Execution): PlanStep {
  const step = plan.steps[stepIndex];
  if (step === undefined) throw new Error(`${plan.decisionId} has no step ${stepIndex}`);
  return step;
}

/** The action to send for the current step, depending on whether it is being applied, undone or finished. */
export function currentActionSpec(execution: Execution): ActionSpec | null {
  const step = currentPlanStep(execution);
  if (execution.purpose === 'apply') return step.action;
  if (execution.experiment?.stage === 'return') return returnOf(step, execution.plan);
  return execution.purpose === 'undo' ? step.undo : (halfDoneActionAndUndo(step.action)?.undo ?? null);
}

/** Moves an execution to a phase, whose first request is sent at `atMs`. */
export function enterExecutionPhase(execution: Execution, phase: ExecutionPhase, atMs: number): void {
  execution.phase = phase;
  execution.attempts = 0;
  execution.waitsUntilMs = null;
  execution.nextAtMs = atMs;
}

/** The distinct targets that the plan's checks and verification apply to. */
export function planTargets(plan: Plan): readonly EntityRef[] {
  const steps = plan.steps.filter((step) => !isPreparationStep(step));
  const byKey = new Map(steps.map(({ action }) => [`${action.target.kind}/${action.target.id}`, action.target]));
  return [...byKey.values()];
}

/**
 * Pairs each of a plan's preconditions (`checks`) or success conditions (`expect`) with the entity on which it is
 * evaluated. Plan-wide conditions come before those of single steps.
 */
export function planConditionsWithTargets(plan: Plan, which: 'checks' | 'expect'): (readonly [string, EntityRef])[] {
  const declared = ({ action }: PlanStep) =>
    which === 'expect' && isCustomAction(action) ? action.definition.verify : [];
  const shared = which === 'checks' ? plan.checks : plan.verification.expect;
  return [
    ...shared.flatMap((condition) => planTargets(plan).map((target) => [condition, target] as const)),
    ...plan.steps.flatMap((step) =>
      [...(step[which] ?? []), ...declared(step)].map((condition) => [condition, step.action.target] as const),
    ),
  ];
}

export function reasonWithDetail(code: ReasonCode, detail: Statement): Statement {
  return statement('reason-with-detail', { code, detail });
}

/** The detail of a call result as a statement, whether it came from the engine or the agent. */
export function callResultDetail({ detail }: ActionCallResult): Statement {
  return typeof detail === 'string' ? verbatimStatement(detail) : detail;
}

/** Whether a plan runs without an operator's approval or order. */
export const isUnattended = ({ execution: { plan }, context }: ExecutionTransitionContext): boolean =>
  context.approvedUntilMs === undefined && chooserOf(plan) !== 'person';

/** Whether the call that is due takes back an experiment, an unattended plan that failed, or any plan that did harm. */
export function isReturn(turn: ExecutionTransitionContext): boolean {
  const { purpose, failure, experiment } = turn.execution;
  if (purpose !== 'undo' || failure === null) return false;
  return experiment?.stage === 'return' || failure.isWorse === true || isUnattended(turn);
}
