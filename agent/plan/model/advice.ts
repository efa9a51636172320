import { phrase } from '../../../model/messages/language.ts';
import type { MenuChoice, ModelAdvice } from '../../../model/plans/brief.ts';
import { type Statement, statement, templated, verbatimStatement } from '../../../model/statement.ts';

export function describeChoices(choices: readonly MenuChoice[]): Statement {
  const all = choices.map(({ action, target, value }) =>
    verbatimStatement([['step', 'playbook'].includes(action) ? value : action, target?.id].join(' ').trim()),
  );
  return templated(phrase('the model chose: {0}'), statement('each', { all }));
}

const isPassive = ({ target }: MenuChoice): boolean => target === null;

/** The model's choices up to the first `wait` or `hand-over`. What it lists after those is not to be done now. */
export function actionsChosenIn(advice: ModelAdvice | null): readonly MenuChoice[] {
  const choices = advice?.choices ?? [];
  const end = choices.findIndex(isPassive);
  return end < 0 ? choices : choices.slice(0, end);
}

/** Whether the model wants nothing done beyond the actions that it has chosen. */
export const endsWithoutAction = ({ choices }: ModelAdvice): boolean => choices.some(isPassive);
