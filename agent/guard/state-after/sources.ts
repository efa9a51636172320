import { type ActionSpec, settingsOf } from '../../../model/actions.ts';
import { describeFieldSource } from '../../../model/changes/describe-field-source.ts';
import type { FieldSource } from '../../../model/changes/field-source.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { isWrittenSetting } from '../../../model/plans/written-steps.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { failedCheck, passedCheck } from '../check.ts';
import type { GuardContext } from '../guard-input.ts';
import { changesRevertedBy } from '../limits/reverts.ts';

/** Who declares what an action writes; undefined if the live object is the only declaration that is known. */
export function sourceOfAction(action: ActionSpec, inventory: Inventory): FieldSource | undefined {
  if (isWrittenSetting(action)) return action.params.setting.source;
  const { fields, revert } = settingsOf(action);
  if (fields !== undefined) return fields.patch.source;
  if (revert !== undefined) return changesRevertedBy(action, inventory)[0]?.source;
  const { workloads, instances } = indexInventory(inventory);
  const { target, params, name } = action;
  if ('volumeId' in params) return instances.get(target.id)?.volumes?.find(({ id }) => id === params.volumeId)?.source;
  return workloads.get(target.id)?.sources?.find((source) => source.action === name);
}

/** Names who would revert each change, and asks if that owner's next deploy would fail. */
export function checkSources({ actions, facts, plan }: GuardContext): GuardCheck[] {
  // A give-back returns to what the source declares.
  if (plan.kind === 'give-back') return [];
  return actions.flatMap((action) => {
    const source = sourceOfAction(action, facts.inventory);
    // A setting is always shown with its source.
    if (source === undefined || (isWrittenSetting(action) && source.resolve === undefined)) return [];
    const name = `stateAfter.source.${action.target.id}`;
    const why = describeFieldSource(source);
    return source.resolve === undefined ? passedCheck(name, why) : failedCheck(name, 'ask', 'GUARD_BREAKS_DEPLOY', why);
  });
}
