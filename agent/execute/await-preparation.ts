import { stated } from '../../model/statement.ts';
import { explain, type Turn } from './execution.ts';
import { fail } from './undo.ts';

/** Pause between two readings, ms. */
const pollMs = 2_000;

/**
 * Holds a step back until the `until` conditions of the step before it are met on fresh facts. Unknown is not met. When that
 * step's timeout is over, the plan fails and is undone.
 * @returns whether the step must not begin in this turn
 */
export function awaitPreparation(turn: Turn): boolean {
  const { execution, context } = turn;
  const previous = execution.plan.steps[execution.stepIndex - 1];
  if (execution.purpose !== 'apply' || previous?.until === undefined) return false;
  const unmet = previous.until
    .map((condition) => context.evaluate(condition, previous.action.target))
    .find(({ value }) => value !== true);
  if (unmet === undefined) return false;
  if (context.nowMs < execution.lastEffectAtMs + previous.timeoutMs) {
    // The wait does not count against the next step's own timeout.
    execution.stepBeganAtMs = context.nowMs;
    execution.nextAtMs = context.nowMs + pollMs;
  } else {
    const code = unmet.value === null ? 'VERIFY_NO_DATA' : 'VERIFY_NOT_MET';
    fail(turn, { result: 'failed', why: explain(code, stated('about', { what: previous.id, why: unmet.why })) });
  }
  return true;
}
