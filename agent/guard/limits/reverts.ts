import { type ActionSpec, settingsOf } from '../../../model/actions.ts';
import { changeHeading, protectionWarning, undoCommandOf } from '../../../model/changes/change-lines.ts';
import { partLeftOut, partsOfDeploy, wholeRollbackHint } from '../../../model/changes/deploys.ts';
import type { RecordedChange } from '../../../model/changes/recorded-change.ts';
import { findRecordedChange, findRevertibleChange } from '../../../model/changes/revertible-change.ts';
import { dataRiskOfUndo, undoRefusals, whyNotPermitted, whyNotUndoable } from '../../../model/changes/undo-bounds.ts';
import { isSameEntity } from '../../../model/entity.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { RehearsedChange } from '../../../model/patches/graph-rehearsal.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { quietPeriodMs } from '../../policy/workload-limits.ts';
import { failedCheck, passedCheck } from '../check.ts';
import type { GuardContext } from '../guard-input.ts';

/** The recorded change that an action would revert; empty if it reverts none (docs/adr/0055). */
export function changesRevertedBy(action: ActionSpec, inventory: Inventory): RehearsedChange[] {
  const { revert } = settingsOf(action);
  const change = revert && findRevertibleChange(inventory, action.target.id, revert);
  return change === undefined ? [] : [change];
}

const notRevertible = (why: Statement): GuardCheck => failedCheck('revertible', 'deny', 'GUARD_NOT_REVERTIBLE', why);

const ask = (name: string, why: Statement): GuardCheck => failedCheck(name, 'ask', 'GUARD_RECENT_CHANGE', why);

/** The bounds of going back, whether by a rollback, a revert or an undo. */
export function checkReverts(context: GuardContext): GuardCheck[] {
  const ofTargets = context.targets.flatMap(({ action, sets: { version } }) =>
    version === undefined ? checkRevert(action, context) : checkRollback(action.target.id, version, context),
  );
  return [...leftOutNotes(context), ...ofTargets];
}

function checkRevert(action: ActionSpec, context: GuardContext): GuardCheck[] {
  const { facts, policy, plan, nowMs } = context;
  const { revert } = settingsOf(action);
  if (revert === undefined) return [];
  const { changeId, rollouts, scope } = revert;
  const [change] = changesRevertedBy(action, facts.inventory);
  // Only an experiment's return may apply a change set again.
  const reapplies = scope !== undefined && revert.restore === 'after';
  if (change === undefined || reapplies || !(scope || change.isOffered) || change.rolledIds.length !== rollouts)
    return [notRevertible(statement('change-not-revertible', { changeId }))];
  // A recording of an early release has no history.
  const recorded = findRecordedChange(facts.inventory, action.target.id, changeId);
  const whyNot = recorded && whyOutOfBounds(recorded, scope === undefined, context);
  if (whyNot) return [notRevertible(whyNot)];
  const dataRisk = recorded && dataRiskOfUndo(recorded, facts.inventory.workloads);
  const warnings = [
    ...protectionChecks(action.target.id, recorded?.protection ? [recorded.protection] : []),
    ...(dataRisk && scope
      ? [failedCheck(`stateAfter.upgrade.${action.target.id}`, 'ask', 'GUARD_OLDER_VERSION', dataRisk)]
      : []),
  ];
  if (recorded && scope) {
    // The changes of a set have one author, so the approver reads this once.
    const heading = changeHeading(plan.undoes?.[0] ?? recorded);
    return [ask('recentChange', templated(phrase('the change may have been intended: {0}'), heading)), ...warnings];
  }
  const [agoMs, quietMs] = [nowMs - change.atMs, quietPeriodMs(action.target, policy.limits, facts.inventory)];
  if (!change.mayBeManual || agoMs >= quietMs) return warnings;
  return [ask('recentChange', statement('change-is-recent', { changeId, agoMs, quietMs })), ...warnings];
}

/** @param isBlamed whether the engine itself blames the change */
function whyOutOfBounds(change: RecordedChange, isBlamed: boolean, { policy, plan }: GuardContext): Statement | null {
  if (change.protection && !policy.limits.undoProtections) return templated(undoRefusals.protection);
  // A step that was interrupted, or that replaces instances in turn, goes on although the values are back.
  const isUnderWay = (change.triedAtMs ?? Number.NEGATIVE_INFINITY) >= plan.atMs && change.ended?.how === 'taken-back';
  return isBlamed || isUnderWay ? (change.whyNot ?? null) : whyNotUndoable(change);
}

const protectionChecks = (id: string, all: readonly Statement[]): GuardCheck[] =>
  all.length === 0 ? [] : [ask(`stateAfter.protection.${id}`, protectionWarning(statement('each', { all })))];

/** A rollback may write what an undo may not, but only with an approver who has read it. */
function checkRollback(id: string, version: string, { facts }: GuardContext): GuardCheck[] {
  const workload = indexInventory(facts.inventory).workloads.get(id);
  if (workload?.rollbacks === undefined) return [];
  const name = `stateAfter.credentials.${id}`;
  const rollback = workload.rollbacks.find(({ toVersion }) => toVersion === version);
  if (rollback === undefined) {
    const why = templated(phrase('it is not known whether version {0} of {1} has earlier credentials'), version, id);
    return version === workload.version ? [] : [failedCheck(name, 'ask', 'GUARD_STATE_UNKNOWN', why)];
  }
  const { credentials, protections } = rollback;
  const restored = templated(
    phrase('the rollback restores earlier credentials of {0}: {1}'),
    id,
    credentials.join(', '),
  );
  return [...(credentials.length > 0 ? [ask(name, restored)] : []), ...protectionChecks(id, protections)];
}

/** Tells the approver which parts of a deploy its undo does not write. A plan has one step for each object. */
function leftOutNotes({ plan: { undoes = [] }, facts, policy }: GuardContext): GuardCheck[] {
  const { recordedChanges = [] } = facts.inventory;
  const undone = undoes.find(({ deploy }) => deploy) ?? undoes[0];
  if (undone === undefined) return [];
  const ofSameObjects = recordedChanges.filter(
    ({ setId, entity, traits, ended }) =>
      !ended &&
      !traits.includes('adds') &&
      undoes.some((part) => part.setId === setId && isSameEntity(part.entity, entity)),
  );
  const parts = [...new Set([...partsOfDeploy(undone, recordedChanges), ...ofSameObjects])].filter(
    ({ ended }) => ended?.how !== 'taken-back',
  );
  const notes = parts.flatMap((part) => {
    const whyNot = whyNotPermitted(part, policy.limits);
    if (whyNot) return part.deploy ? partLeftOut(part, whyNot) : [];
    if (undoes.some(({ id }) => id === part.id)) return [];
    const paths = part.fields.map(({ path }) => path).join(', ');
    return templated(
      phrase('{0} keeps its new {1}; to undo that afterwards: {2}'),
      part.entity.id,
      paths,
      undoCommandOf(part.id),
    );
  });
  const command = notes.length > 0 && parts[0]?.deploy?.rollbackCommand;
  return [...notes, ...(command ? [wholeRollbackHint(command)] : [])].map((why, index) =>
    passedCheck(`stateAfter.leftOut.${index + 1}`, why),
  );
}

/** Whether the plan only undoes recorded changes. Its opt-in and its approval are left to `checkReverts`. */
export const undoesChangeSet = ({ plan }: Pick<GuardContext, 'plan'>): boolean =>
  plan.steps.length > 0 && plan.steps.every(({ action }) => settingsOf(action).revert?.scope === 'change-set');
