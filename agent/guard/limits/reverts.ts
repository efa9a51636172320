import type { ActionSpec } from '../../../model/actions.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { changeNamed, type RevertibleChange } from '../../../model/revertible-change.ts';
import { stated } from '../../../model/statement.ts';
import type { Check } from '../../../model/verdict.ts';
import { refused } from '../check.ts';
import type { Judged } from '../guard-input.ts';

/* Limits of `change.revert` (docs/adr/0055). They appear in a verdict only where they refuse. */

export function revertedBy({ name, target, params }: ActionSpec, inventory: Inventory): RevertibleChange[] {
  const change = name === 'change.revert' ? changeNamed(inventory, target.id, params.changeId) : undefined;
  return change === undefined ? [] : [change];
}

export function checkReverts({ actions, facts, policy, nowMs }: Judged): Check[] {
  return actions.flatMap((action) => {
    if (action.name !== 'change.revert') return [];
    const { changeId, rollouts } = action.params;
    const [change] = revertedBy(action, facts.inventory);
    if (change === undefined || !change.isOffered || change.rolledIds.length !== rollouts)
      return refused('revertible', 'deny', 'GUARD_NOT_REVERTIBLE', stated('change-not-revertible', { changeId }));
    const [agoMs, quietMs] = [nowMs - change.atMs, policy.limits.personQuiet];
    if (!change.mayBeManual || agoMs >= quietMs) return [];
    const why = stated('change-is-recent', { changeId, agoMs, quietMs });
    return refused('recentChange', 'ask', 'GUARD_RECENT_CHANGE', why);
  });
}
