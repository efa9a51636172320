import { canonicalJson } from '../../../model/collections/canonical-json.ts';
import { patchRequestOf } from '../../../model/patches/patch-review.ts';
import type { Plan } from '../../../model/plan.ts';

/** What a plan changes, for comparison. A patch is the same whichever version of its object it was previewed on. */
export const actionsTextOf = (plan: Plan): string =>
  canonicalJson(patchRequestOf(plan) ?? plan.steps.map(({ action }) => action));

/** The same, but a command or a setting stays the same after its container was restarted or replaced. */
export function writtenTextOf(plan: Plan): string {
  if (plan.proposal?.written === undefined) return actionsTextOf(plan);
  return canonicalJson(
    plan.steps.map(({ action }) => {
      if (action.name === 'command.run')
        return [action.target, action.params.command.script, action.params.command.user];
      if (action.name !== 'setting.change') return action;
      return [action.target, action.params.setting.edit, action.params.setting.applies];
    }),
  );
}
