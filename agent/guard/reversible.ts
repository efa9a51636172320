import { type ActionRef, actionEntryOf } from '../../model/actions.ts';

export function isReversible(action: ActionRef, hasNoUndo: boolean): boolean {
  const { inverse, reversible } = actionEntryOf(action);
  // If undoing an action takes an inverse action, the plan must include that inverse for the action to count as
  // reversible.
  return reversible && !(inverse !== null && hasNoUndo);
}
