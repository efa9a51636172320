import { workloadHoldsData } from '../../../model/cluster/stored-data.ts';
import { entityKey } from '../../../model/entity.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { rolloutSeenWithinMs } from '../../analyze/services/symptoms.ts';
import type { ActionHistoryEntry } from '../../knowledge/track-record.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { isRestrictingOn } from '../../policy/domain-policy.ts';
import { quietPeriodMs } from '../../policy/workload-limits.ts';
import { failedCheck, passedCheck } from '../check.ts';
import { affectedWithAncestors, type Effect, isUndoEffect } from '../effects.ts';
import type { GuardContext } from '../guard-input.ts';
import { rollsBackOutage } from '../state-after/rollout-outage.ts';
import { changesRevertedBy, undoesChangeSet } from './reverts.ts';

/** Denies actions on an entity that an operator has put on hold, and on everything that belongs to it. */
export function checkOperatorHolds(context: GuardContext): GuardCheck {
  const affected = affectedWithAncestors(context.effects);
  for (const hold of context.facts.holds) {
    const leftMs = hold.untilMs - context.nowMs;
    if (leftMs <= 0 || !affected.has(entityKey(hold.entity))) continue;
    const why = statement('target-held', { target: hold.entity.id, person: hold.personId, leftMs, why: hold.why });
    return failedCheck('holds', 'deny', 'GUARD_HELD', why, leftMs);
  }
  return passedCheck('holds', statement('nothing-held'));
}

/** Maximum difference between two timestamps of the same change, one from its event and one from the action history. */
const sameChangeMs = 250;

/** Denies actions on an entity for a quiet period after an operator has changed it. */
export function checkManualChange(context: GuardContext): GuardCheck {
  const quietUntilMs = ({ atMs, target }: ActionHistoryEntry) =>
    atMs + quietPeriodMs(target, context.policy.limits, context.facts.inventory);
  const affected = affectedWithAncestors(context.effects);
  // When reverting a manual change, only later manual changes block the plan. `checkReverts` handles the reverted
  // change itself.
  const reverted = context.actions.flatMap((action) => changesRevertedBy(action, context.facts.inventory));
  const sinceMs = Math.max(...reverted.map(({ atMs }) => atMs + sameChangeMs));
  let last: ActionHistoryEntry | null = null;
  let untilMs = context.nowMs;
  for (const entry of context.facts.history) {
    if (entry.by !== 'person' || entry.atMs <= sinceMs || !affected.has(entityKey(entry.target))) continue;
    if (quietUntilMs(entry) <= context.nowMs) continue;
    untilMs = Math.max(untilMs, quietUntilMs(entry));
    if (last === null || entry.atMs >= last.atMs) last = entry;
  }
  if (last === null) return passedCheck('personChange', statement('nobody-changes-it'));
  const change = last.did ?? statement('changed-by-person', { person: null, did: 'other', target: last.target.id });
  const why = statement('left-to-person', { change, agoMs: context.nowMs - last.atMs, untilMs });
  // A patch is bound to the values that its approver reads, and most often corrects that very change. So does the
  // undo of a change set, and the rollback of a deploy that took everything down.
  const corrects = (target: Effect) =>
    target.sets.fields || rollsBackOutage(target, context) || mayRollBack(target, change, context);
  const mayAsk = isBeforeFault(last, change, context);
  if (last.atMs <= context.plan.atMs && (mayAsk || undoesChangeSet(context) || context.targets.every(corrects)))
    return failedCheck('personChange', 'ask', 'GUARD_RECENT_CHANGE', change);
  return failedCheck('personChange', 'deny', 'GUARD_PERSON_CHANGE', why, untilMs - context.nowMs);
}

/**
 * Where people deploy by hand, the quiet period would otherwise keep every bad release in place. A quiet period that a
 * team or the platform has set has no such exception.
 */
function mayRollBack({ entity, sets }: Effect, change: Statement, { policy, facts }: GuardContext): boolean {
  if (isRestrictingOn(policy, 'personQuiet') || sets.version === undefined) return false;
  const workload = indexInventory(facts.inventory).workloads.get(entity.id);
  const isDeploy = change.code === 'changed-by-person' && change.values.did === 'version';
  return isDeploy && !workloadHoldsData(workload);
}

const faultSinceMs = ({ causeSinceMs, recalledOnsetMs = Infinity }: GuardContext['facts']): number =>
  Math.min(causeSinceMs, recalledOnsetMs);

/** An operator who deployed or scaled before a fault began is not working on that fault. A stop may be meant to last. */
function isBeforeFault({ atMs }: ActionHistoryEntry, change: Statement, { plan, facts }: GuardContext): boolean {
  const isRoutine = change.code === 'changed-by-person' && !['stop', 'other'].includes(change.values.did);
  return plan.kind === 'remediation' && isRoutine && atMs < faultSinceMs(facts);
}

/** Whether somebody has stopped a target, or has restarted or scaled it during the fault. */
export function isPersonAtWork({ facts, effects, policy, targets, nowMs }: GuardContext): boolean {
  const affected = affectedWithAncestors(effects);
  const recent = facts.history.flatMap(({ did, target, atMs }) =>
    did?.code === 'changed-by-person' && affected.has(entityKey(target)) && nowMs - atMs < policy.limits.personQuiet
      ? { kind: did.values.did, atMs }
      : [],
  );
  const deploys = recent.filter(({ kind }) => kind === 'version' || kind === 'settings');
  // A symptom that returns keeps its earlier age, but a regression begins with its deploy.
  const onsetMs = Math.max(
    faultSinceMs(facts),
    ...(targets.every(isUndoEffect) ? deploys.map(({ atMs }) => atMs) : []),
  );
  // An engine may report the last part of a deploy after its first symptom.
  return recent
    .filter((change) => !deploys.includes(change))
    .some(({ kind, atMs }) => kind === 'stop' || kind === 'other' || atMs > onsetMs + rolloutSeenWithinMs);
}
