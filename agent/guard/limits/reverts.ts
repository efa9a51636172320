import { type ActionSpec, settingsOf } from '../../../model/actions.ts';
import { changeHeading, optInHint, protectionWarning } from '../../../model/changes/change-lines.ts';
import { missingOptIns, type RecordedChange } from '../../../model/changes/recorded-change.ts';
import { findRecordedChange, findRevertibleChange } from '../../../model/changes/revertible-change.ts';
import { whyNotUndoable } from '../../../model/changes/undo-bounds.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { RehearsedChange } from '../../../model/patches/graph-rehearsal.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { quietPeriodMs } from '../../policy/workload-limits.ts';
import { failedCheck } from '../check.ts';
import type { GuardContext } from '../guard-input.ts';

/** The recorded change that an action would revert; empty if it reverts none (docs/adr/0055). */
export function changesRevertedBy(action: ActionSpec, inventory: Inventory): RehearsedChange[] {
  const { revert } = settingsOf(action);
  const change = revert && findRevertibleChange(inventory, action.target.id, revert);
  return change === undefined ? [] : [change];
}

const notRevertible = (why: Statement): GuardCheck => failedCheck('revertible', 'deny', 'GUARD_NOT_REVERTIBLE', why);

export function checkReverts(context: GuardContext): GuardCheck[] {
  const { targets, facts, policy, nowMs } = context;
  return targets.flatMap(({ action, sets: { revert } }) => {
    if (revert === undefined) return [];
    const { changeId, rollouts, scope } = revert;
    const [change] = changesRevertedBy(action, facts.inventory);
    const recorded = scope && findRecordedChange(facts.inventory, action.target.id, changeId);
    if (change === undefined || !(recorded || change.isOffered) || change.rolledIds.length !== rollouts)
      return notRevertible(statement('change-not-revertible', { changeId }));
    if (recorded) return checkUndo(recorded, context);
    const [agoMs, quietMs] = [nowMs - change.atMs, quietPeriodMs(action.target, policy.limits, facts.inventory)];
    if (!change.mayBeManual || agoMs >= quietMs) return [];
    const why = statement('change-is-recent', { changeId, agoMs, quietMs });
    return failedCheck('recentChange', 'ask', 'GUARD_RECENT_CHANGE', why);
  });
}

/** The undo of a recorded change needs its opt-ins, and always an approver, who is told whose work it undoes. */
function checkUndo(change: RecordedChange, { policy, facts, plan }: GuardContext): GuardCheck[] {
  const { protection, triedAtMs = Number.NEGATIVE_INFINITY } = change;
  const missing = missingOptIns(change, policy.limits.widerRepairs);
  if (missing.length > 0) return [notRevertible(optInHint(missing))];
  // A step that was interrupted, or that replaces instances in turn, goes on although the values are back.
  const isUnderWay = triedAtMs >= plan.atMs && change.ended?.how === 'taken-back';
  const whyNot = isUnderWay ? null : whyNotUndoable(change, facts.inventory.workloads);
  if (whyNot !== null) return [notRevertible(whyNot)];
  const ask = (name: string, why: Statement) => failedCheck(name, 'ask', 'GUARD_RECENT_CHANGE', why);
  // The changes of a set have one author, so the approver reads this once.
  const whose = templated(phrase('the change may have been intended: {0}'), changeHeading(plan.undoes?.[0] ?? change));
  return [
    ask('recentChange', whose),
    ...(protection ? [ask(`stateAfter.protection.${change.entity.id}`, protectionWarning(protection))] : []),
  ];
}

/** Whether the plan only undoes recorded changes. Its opt-in and its approval are left to `checkReverts`. */
export const undoesChangeSet = ({ plan }: Pick<GuardContext, 'plan'>): boolean =>
  plan.steps.length > 0 && plan.steps.every(({ action }) => settingsOf(action).revert?.scope === 'change-set');
