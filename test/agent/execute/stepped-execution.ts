import type { ActionCallResult, CoreRequest, StepResult } from '../../../agent/core.ts';
import * as executor from '../../../agent/execute/executor.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import type { ActionId } from '../../../model/entity.ts';
import type { Plan, PlanStep, Verification } from '../../../model/plan.ts';
import type { ReasonCode } from '../../../model/plans/reason-codes.ts';
import type { AgentRecord } from '../../../model/record.ts';
import { statement, verbatimStatement } from '../../../model/statement.ts';
import { actionOn } from '../guard/fixture.ts';
import { decisionId, scalePlan, scriptedVerdict } from './plans.ts';

export const startMs = 1_000_000;
/** The detail of every scripted answer and reading. */
export const detail = verbatimStatement('as scripted');
export const proposal: NonNullable<Plan['proposal']> = {
  source: 'person',
  by: null,
  reason: null,
  steps: [],
  clears: [],
};
export const reads = (value: boolean | null) => ({ evaluate: () => ({ value, why: detail }) });
export const about = (what: string, why = detail) => statement('about', { what, why });
export const reason = (code: ReasonCode, why = detail) => statement('reason-with-detail', { code, detail: why });
export const startStep = (id: string): Partial<PlanStep> => ({ action: actionOn('instance.start', id), undo: null });

/** Steps `s1`, `s2`... that scale `w1`, `w2`... and time out after 15 s. Verification runs from 10 s to 60 s. */
export function planOf(
  steps: readonly Partial<PlanStep>[] = [{}],
  more: Partial<Plan> = {},
  verify: Partial<Verification> = {},
): Plan {
  const plan = scalePlan({ steps: steps.length });
  return {
    ...plan,
    steps: plan.steps.map((step, index) => ({ ...step, id: `s${index + 1}`, ...steps[index] })),
    verification: { ...plan.verification, ...verify },
    ...more,
  };
}

/** Runs the executor one event at a time, so that a test chooses each answer and its millisecond. */
export class SteppedExecution {
  executions = executor.createExecutions();
  readonly records: AgentRecord[] = [];
  readonly requests: CoreRequest[] = [];
  /** What the latest event produced. */
  last: StepResult = { records: [], requests: [] };
  context: executor.ExecutionContext = {
    nowMs: startMs,
    epoch: 1,
    checkGuard: () => scriptedVerdict('auto'),
    ...reads(true),
    measure: () => null,
    addressOf: () => ({ integration: 'lab', generation: '1' }),
    isCatchingUp: () => false,
    sloLost: null,
    factsAtMs: 0,
  };

  constructor(plan = planOf(), context: Partial<executor.ExecutionContext> = {}) {
    this.records.push(plan);
    this.given(context).#take(executor.beginExecution(this.executions, plan, scriptedVerdict('auto'), this.context));
  }

  given(context: Partial<executor.ExecutionContext>): this {
    this.context = { ...this.context, ...context };
    return this;
  }

  /** Sets the clock, in ms since the start. */
  at(ms: number): this {
    return this.given({ nowMs: startMs + ms });
  }

  tick(ms: number): this {
    return this.at(ms).#take(executor.onExecutionTick(this.executions, decisionId, this.context));
  }

  /** Answers the request for facts, if there is one. */
  facts(ok = true, factsAtMs = this.context.nowMs): this {
    return this.given({ factsAtMs }).#take(
      executor.resumeExecutionWithFacts(this.executions, decisionId, ok, this.context),
    );
  }

  poll(ms: number): this {
    return this.tick(ms).facts();
  }

  answer(
    status: ActionCallResult['status'],
    more: object = {},
    id: ActionId = this.requested('act').at(-1)!.action.id,
  ): this {
    return this.#take(executor.handleActionResponse(this.executions, id, { status, detail, ...more }, this.context));
  }

  /** Lets the next calls be sent and succeed. */
  succeed(calls = 1): this {
    for (let call = 0; call < calls; call += 1) this.facts().answer('ok');
    return this;
  }

  stop(): this {
    executor.stopAfterStep(this.executions, decisionId);
    return this;
  }

  /** Resumes from the records alone, as after a crash. */
  restart(executions = executor.createExecutions()): this {
    const knowledge = createKnowledge();
    for (const record of this.records) applyRecordToKnowledge(knowledge, record);
    this.executions = executions;
    return this.#take(executor.resumeExecutions(executions, knowledge, this.context));
  }

  requested<Type extends CoreRequest['type']>(type: Type) {
    return this.requests.filter((one): one is Extract<CoreRequest, { type: Type }> => one.type === type);
  }

  /** The calls so far, such as `undo s1`. */
  get sent(): string[] {
    return this.requested('act').map(({ action }) => `${action.purpose} ${action.stepId}`);
  }

  /** The types of the requests that the latest event produced. */
  get asks(): string[] {
    return this.last.requests.map(({ type }) => type);
  }

  get phase() {
    return executor.executionPhaseOf(this.executions, decisionId);
  }

  get outcome() {
    return this.records.find((one) => one.type === 'outcome') ?? null;
  }

  #take(result: StepResult): this {
    this.last = result;
    this.requests.push(...result.requests);
    this.records.push(...result.records, ...result.requests.flatMap((one) => (one.type === 'act' ? one.action : [])));
    return this;
  }
}
