import { allowedMs, requestsIn } from '../../model/deadline.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { PlanStep } from '../../model/plan.ts';
import { isWrittenCommand } from '../../model/plans/written-steps.ts';
import type { ExecutionContext, ExecutionTransitionContext } from './execution.ts';

/** Timeout for reading fresh facts from sources that answer at once, in ms. */
const factsTimeoutMs = 5_000;

/** Timeout for asking an engine whether an action took effect, in ms. */
export const readBackTimeoutMs = 5_000;

/**
 * Maximum timeout of one call to an engine that answers at once, in ms. It must be shorter than the lease TTL, so that
 * the lease cannot expire during the call. A slow engine gets longer, and checks the lease before each write.
 */
export const leasedCallMsMax = 20_000;

/** Grace period after a timeout before a request counts as unanswered, in ms. */
const graceMs = 1_000;

export function actionCallTimeoutMs(step: PlanStep, context: ExecutionContext): number {
  // A command is one write, and its result cannot be asked for later.
  const baseMs = isWrittenCommand(step.action) ? step.timeoutMs : Math.min(step.timeoutMs, leasedCallMsMax);
  return allowedMs(baseMs, latencyOfStep(step, context), requestsIn.action);
}

/** The time that a step has for all its calls and waits. */
export function stepTimeoutMs(step: PlanStep, context: ExecutionContext): number {
  return allowedMs(step.timeoutMs, latencyOfStep(step, context), requestsIn.action);
}

/** `baseMs`, and the time for one read of the slowest source. */
export function withReadTimeMs(baseMs: number, context: ExecutionContext): number {
  return allowedMs(baseMs, context.latencyOf?.() ?? 0, requestsIn.read);
}

export function latencyOfStep({ action }: PlanStep, context: ExecutionContext): number {
  const { integration } = context.addressOf(action);
  return integration == null ? 0 : (context.latencyOf?.(integration) ?? 0);
}

/** The deadline for the response to a call that is sent now. */
export function responseDeadlineMs(nowMs: number, timeoutMs: number): number {
  return nowMs + timeoutMs + graceMs;
}

/** Whether the call that is being answered has used up its time. The engine's timer may fire a little early. */
export function hasCallTimedOut({ execution: { phase, waitsUntilMs }, context }: ExecutionTransitionContext): boolean {
  return phase === 'acting' && waitsUntilMs !== null && context.nowMs >= waitsUntilMs - 2 * graceMs;
}

/** Sends the request that the current execution phase needs, if none is outstanding and the lease is held. */
export function sendDueExecutionRequest({ execution, context, requests }: ExecutionTransitionContext): void {
  const { nowMs, epoch } = context;
  if (execution.waitsUntilMs !== null || nowMs < execution.nextAtMs || epoch === null) return;
  switch (execution.phase) {
    case 'checking':
    case 'verifying': {
      const { decisionId, steps } = execution.plan;
      const actuators = steps.map(({ action }) => context.addressOf(action).integration);
      const needed = [...new Set(actuators)].filter((name) => typeof name === 'string');
      const timeoutMs = allowedMs(
        factsTimeoutMs,
        Math.max(0, ...steps.map((step) => latencyOfStep(step, context))),
        requestsIn.read,
      );
      requests.push({ type: 'read-facts', decisionId, entities: entitiesOf(steps), needed, timeoutMs });
      execution.waitsUntilMs = responseDeadlineMs(nowMs, timeoutMs);
      return;
    }
    case 'reading-back': {
      if (execution.intended === null) return;
      const timeoutMs = withReadTimeMs(readBackTimeoutMs, context);
      requests.push({ type: 'read-back', action: execution.intended, timeoutMs });
      execution.waitsUntilMs = responseDeadlineMs(nowMs, timeoutMs);
      return;
    }
    case 'acting':
      // Nothing to send: the action was sent when the execution entered the `acting` phase.
      return;
    default:
      execution.phase satisfies never;
  }
}

/** The distinct entities that the plan acts on or makes predictions about. */
function entitiesOf(steps: readonly PlanStep[]): readonly EntityRef[] {
  const predicted = steps.flatMap((step) => (step.predict === null ? [] : [step.predict.entity]));
  const all = [...steps.map((step) => step.action.target), ...predicted];
  return [...new Map(all.map((entity) => [`${entity.kind}/${entity.id}`, entity])).values()];
}
