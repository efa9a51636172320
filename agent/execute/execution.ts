import type { Action } from '../../model/action.ts';
import { type ActionSpec, halfOf } from '../../model/actions.ts';
import type { ActionId, DecisionId, EntityRef } from '../../model/entity.ts';
import type { PullRequest } from '../../model/inventory.ts';
import { isPreparation, type Plan, type PlanStep, type PredictedEffect } from '../../model/plan.ts';
import type { ReasonCode } from '../../model/reason-codes.ts';
import type { AgentRecord } from '../../model/record.ts';
import { quoted, type Statement, stated } from '../../model/statement.ts';
import type { Verdict } from '../../model/verdict.ts';
import type { CallAnswer, CoreRequest } from '../core.ts';
import type { Address } from '../monitor/address.ts';
import type { Health } from './health.ts';

/** What the executor may ask the loop about the cluster, as the facts stand now. */
export interface ExecutionContext {
  readonly nowMs: number;
  /** Epoch of the lease; null while it is not held: then nothing new is begun. */
  readonly epoch: number | null;
  /** The guard's answer for what would be sent next: the plan to apply, or a plan of the one step to undo or finish. */
  judge(plan: Plan, purpose: 'apply' | 'undo', step: PlanStep): Verdict;
  /** One CEL expression with `target` bound; null where it could not be evaluated. */
  evaluate(expression: string, target: EntityRef): { readonly value: boolean | null; readonly why: Statement };
  /** The newest value of the metric that an effect speaks of, in the metric's unit. */
  measure(effect: PredictedEffect): { readonly value: number; readonly atMs: number } | null;
  /** Whether it replays a log or restores its state, and gets on with that. */
  isCatchingUp(target: EntityRef): boolean;
  /** Instances that a plan has started, and that were killed from outside since. */
  killedSince?(plan: Plan): readonly string[];
  /** For proposals: what they must not make worse, and whether a signal that they name has ended; null where unknown. */
  health?(plan: Plan): Health | null;
  hasCleared?(plan: Plan, signalId: string): boolean | null;
  /** To whom an action goes, with what that integration said of the target. */
  addressOf(action: ActionSpec): Address;
  /** SLO-milliseconds lost since the plan was made, and how long ago that was; null where it was not watched. */
  readonly sloLost: { readonly lostMs: number; readonly overMs: number } | null;
  /** Where this decision has led to a pull request whose change has not arrived. */
  readonly pullRequest?: PullRequest | null;
  /** When facts were last read anew for this decision. */
  readonly factsAtMs: number;
}

/**
 * `checking` reads fresh facts and asks the guard again; `acting` waits for the engine; `reading-back` asks it what
 * became of a call without an answer; `verifying` waits and measures.
 */
export const phases = ['checking', 'acting', 'reading-back', 'verifying'] as const;
export type Phase = (typeof phases)[number];

/** What keeps a plan from succeeding, once that is known. */
export interface Failure {
  readonly result: 'failed' | 'error';
  readonly why: Statement;
}

/** What one predicted effect was before, and what was measured of it since the last step. */
export interface Measured {
  before: number | null;
  after: { readonly value: number; readonly atMs: number } | null;
  hit: boolean;
}

/** One plan under way. Owned and changed by the executor alone. */
export interface Execution {
  readonly plan: Plan;
  readonly beganAtMs: number;
  phase: Phase;
  purpose: Action['purpose'];
  /** Index into `plan.steps` of the step that is applied or undone now. */
  stepIndex: number;
  stepBeganAtMs: number;
  /** Indexes of the steps that took effect and were not undone, in order. */
  applied: number[];
  undoneSteps: number;
  /** The last call to the engine, as last recorded. */
  call: Action | null;
  /** When that call was intended, which is what a read-back compares with. */
  intended: Action | null;
  actionsSent: number;
  /** Tries of the same request in this phase. */
  attempts: number;
  /** Until when the outstanding request may be answered; null with none outstanding. */
  waitsUntilMs: number | null;
  /** When the phase's next request goes out, with none outstanding. */
  nextAtMs: number;
  lastEffectAtMs: number;
  verifyUntilMs: number;
  /** The last answer of each condition for success and target that could be evaluated. */
  readonly readings: Map<string, { readonly value: boolean; readonly why: Statement }>;
  readonly measured: Map<string, Measured>;
  failure: Failure | null;
  /** What was found when everything held, while what was meant for a while is taken back. */
  achieved: Statement | null;
  /** A person's reason to stop after the step at hand. */
  stopWhy: Statement | null;
  /** A call that had left together with others and changed nothing: what it was for cannot be waited for. */
  refusal: Statement | null;
  /** Why whoever made the plan has given it up. It fails as soon as no call is under way. */
  abandoned: Failure | null;
  /** It went through a pull request: what people merged is theirs to take back. */
  wasProposed: boolean;
  remindAtMs: number;
  /** Of a proposal: the cluster before its first step, and since when it has been worse than that. */
  healthBefore: Health | null;
  regressedAtMs: number | null;
}

/** Every plan that is under way. */
export interface Executions {
  readonly running: Map<DecisionId, Execution>;
  /** Calls whose plan went on or ended without the engine's own answer; a late answer is still recorded. */
  readonly unanswered: Map<ActionId, Action>;
  /** Calls at which the engine still works while their plan goes on: what is down is started together. */
  readonly awaited: Set<ActionId>;
  /** Calls at which no plan waits, as they were intended, with when the engine is asked next what became of them. */
  readonly followUps: Map<ActionId, { readonly intended: Action; dueAtMs: number; tries: number }>;
  /** Whether those that were under way before a restart have been taken up. */
  resumed: boolean;
  has(id: DecisionId): boolean;
  /** Whether a plan has done all that it does, and the engine with it. */
  isVerifying(id: DecisionId): boolean;
  plans(): readonly Plan[];
}

export function createExecutions(): Executions {
  const running = new Map<DecisionId, Execution>();
  const awaited = new Set<ActionId>();
  return {
    running,
    unanswered: new Map(),
    awaited,
    followUps: new Map(),
    resumed: false,
    has: (id) => running.has(id),
    isVerifying: (id) =>
      running.get(id)?.phase === 'verifying' && ![...awaited].some((call) => call.startsWith(`${id}.`)),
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
    failure: null,
    achieved: null,
    stopWhy: null,
    refusal: null,
    abandoned: null,
    wasProposed: false,
    remindAtMs: 0,
    healthBefore: null,
    regressedAtMs: null,
  };
}

/** One turn of one execution: what is known, what came of it. */
export interface Turn {
  readonly executions: Executions;
  readonly execution: Execution;
  readonly context: ExecutionContext;
  readonly records: AgentRecord[];
  readonly requests: CoreRequest[];
}

export function stepOf({ plan, stepIndex }: Execution): PlanStep {
  const step = plan.steps[stepIndex];
  if (step === undefined) throw new Error(`${plan.decisionId} has no step ${stepIndex}`);
  return step;
}

/** What would be sent for the step at hand. */
export function specOf(execution: Execution): ActionSpec | null {
  const step = stepOf(execution);
  if (execution.purpose === 'apply') return step.action;
  return execution.purpose === 'undo' ? step.undo : (halfOf(step.action)?.undo ?? null);
}

/** Moves to a phase; its first request goes out at `atMs`. */
export function enter(execution: Execution, phase: Phase, atMs: number): void {
  execution.phase = phase;
  execution.attempts = 0;
  execution.waitsUntilMs = null;
  execution.nextAtMs = atMs;
}

/** What the plan's checks and verification are about, each once. */
export function targetsOf(plan: Plan): readonly EntityRef[] {
  const steps = plan.steps.filter((step) => !isPreparation(step));
  const byKey = new Map(steps.map(({ action }) => [`${action.target.kind}/${action.target.id}`, action.target]));
  return [...byKey.values()];
}

/** The checks or the expectations of a plan, each with the target that it is about: the plan's own, then those of its steps. */
export function conditionsOf(plan: Plan, which: 'checks' | 'expect'): (readonly [string, EntityRef])[] {
  const shared = which === 'checks' ? plan.checks : plan.verification.expect;
  return [
    ...shared.flatMap((condition) => targetsOf(plan).map((target) => [condition, target] as const)),
    ...plan.steps.flatMap((step) => (step[which] ?? []).map((condition) => [condition, step.action.target] as const)),
  ];
}

/** A stable code, what it means, and the numbers. */
export function explain(code: ReasonCode, detail: Statement): Statement {
  return stated('reason-with-detail', { code, detail });
}

/** What an answer says, whoever gave it. */
export function detailOf({ detail }: CallAnswer): Statement {
  return typeof detail === 'string' ? quoted(detail) : detail;
}
