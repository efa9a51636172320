import type { ActionName } from '../actions.ts';
import type { Plan } from '../plan.ts';

/** Only an integration's preview can build these actions, so no playbook or proposer may name them. */
export const isWrittenAction = (name: ActionName | string | null): boolean =>
  name === 'command.run' || name === 'setting.change';

/** Whether the model wrote a plan, be it a repair or a request to read. */
export const isWrittenPlan = ({ steps }: Pick<Plan, 'steps'>): boolean =>
  steps.some(({ action }) => isWrittenAction(action.name));

/** Whether a plan only runs commands that the model wants the output of. It is no attempt at a repair. */
export const isReadingPlan = ({ steps, proposal }: Pick<Plan, 'steps' | 'proposal'>): boolean =>
  proposal?.written?.kind === 'reading' &&
  steps.every(({ action }) => action.name === 'command.run' && action.params.command?.isReading);
