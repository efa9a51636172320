import { type ActionSpec, settingsOf } from '../../../model/actions.ts';
import type { FieldSource } from '../../../model/changes/field-source.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { failedCheck, passedCheck } from '../check.ts';
import type { GuardContext } from '../guard-input.ts';
import { changesRevertedBy } from '../limits/reverts.ts';

/** Who declares what an action writes; undefined if the live object is the only declaration that is known. */
export function sourceOfAction(action: ActionSpec, inventory: Inventory): FieldSource | undefined {
  if (action.name === 'setting.change') return action.params.setting.source;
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
    if (source === undefined || (action.name === 'setting.change' && source.resolve === undefined)) return [];
    const name = `stateAfter.source.${action.target.id}`;
    const why = describeFieldSource(source);
    return source.resolve === undefined ? passedCheck(name, why) : failedCheck(name, 'ask', 'GUARD_BREAKS_DEPLOY', why);
  });
}

const templates = {
  'at-once': phrase('{0} would revert a direct change, so {1} has to change at its source'),
  'at-deploy': phrase('the next deploy by {0} can revert this; to keep it, change {1} at the source'),
  never: phrase('{0} does not declare {1}; add it at the source, or a new install will lack it'),
  fails: phrase('the next deploy by {0} would fail; change {1} at the source, and deploy with `{2}`'),
  keeps: phrase(
    '{0}; a client-side apply keeps the fields that only the earlier version has, unless you deploy with `{1}`',
  ),
};

export function describeFieldSource({ owner, field, reverts, resolve, prune }: FieldSource): Statement {
  if (resolve !== undefined) return templated(templates.fails, owner, field, resolve);
  const why = templated(templates[reverts], owner, field);
  return prune === undefined ? why : templated(templates.keeps, why, prune);
}
