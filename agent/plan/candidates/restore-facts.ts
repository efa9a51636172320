import type { ActionSpec } from '../../../model/actions.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { type Statement, statement } from '../../../model/statement.ts';

/**
 * If a plan restores a job from a savepoint, adds the job's exception and the savepoint's age to the summary for the
 * approver.
 */
export function withJobRestoreDetails(
  summary: Statement,
  actions: readonly ActionSpec[],
  inventory: Inventory,
): Statement {
  const job = actions.find(({ name }) => name === 'job.restore')?.target;
  const loop = job && inventory.complaints?.find(({ kind, entity }) => kind === 'job-looping' && entity.id === job.id);
  return loop === undefined
    ? summary
    : statement('each', { all: [summary, statement('complaint', { complaint: loop })] });
}
