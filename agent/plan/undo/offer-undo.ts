import { settingsOf } from '../../../model/actions.ts';
import { needsManualRollback } from '../../../model/changes/deploys.ts';
import { missingOptIns, type RecordedChange } from '../../../model/changes/recorded-change.ts';
import { findRecordedChange } from '../../../model/changes/revertible-change.ts';
import { whyNotUndoable } from '../../../model/changes/undo-bounds.ts';
import type { Incident } from '../../../model/incident.ts';
import { isInstanceReady } from '../../../model/inventory.ts';
import { isPageOnlyPlan, type Plan, type PlanStep } from '../../../model/plan.ts';
import { aftermathMs, hasFailedSince } from '../../analyze/diagnose/rank-changes.ts';
import { failedChecksOfPlan } from '../../guard/guard.ts';
import { incidentUndoingFor, likelyChangesOf, undoDecisionsFor } from '../../knowledge/undo-queries.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { topologyOf } from '../../monitor/topology.ts';
import { unboundDraftParts } from '../candidates/unbound-draft.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import { runsUnattended } from '../ranking/ready-first.ts';
import { areOptInActionsGranted } from '../vetoes/reverts.ts';
import { undoneAtOnce, undoPlanParts, undoPlaybook } from './undo-plan.ts';

/** The recorded changes on which an incident is blamed, the likeliest first. */
function blamedChangesOf(
  { knowledge, monitor: { inventory } }: AgentStateForPlanner,
  { id }: Incident,
): RecordedChange[] {
  return likelyChangesOf(knowledge, id).flatMap(
    (suspect) => (inventory && findRecordedChange(inventory, suspect.entity.id, suspect.id)) || [],
  );
}

export const mayUndo = ({ guard, monitor }: AgentStateForPlanner, change: RecordedChange): boolean =>
  missingOptIns(change, guard.policy.limits.widerRepairs).length === 0 &&
  whyNotUndoable(change, monitor.inventory?.workloads ?? []) === null;

/** One plan that undoes all blamed changes. None if the likeliest cannot be undone, or an approver wants to keep it. */
export function undoDrafts(agent: AgentStateForPlanner, incident: Incident, nowMs: number): PlanDraft[] {
  const { knowledge, guard, monitor } = agent;
  const { inventory } = monitor;
  const blamed = blamedChangesOf(agent, incident);
  const changes = blamed.filter((change) => mayUndo(agent, change));
  if (inventory === null || changes.length === 0 || changes[0] !== blamed[0]) return [];
  if (undoDecisionsFor(knowledge, incident.id).some(({ approval }) => approval?.state === 'rejected')) return [];
  const parts = undoPlanParts(guard.policy.limits.undoInTurn ? changes : undoneAtOnce(changes, inventory));
  if (!areOptInActionsGranted(parts, guard.policy)) return [];
  const [cause] = knowledge.diagnoses.get(incident.id)?.causes ?? [];
  const draft: PlanDraft = {
    ...parts,
    ...unboundDraftParts(parts, { knowledge, inventory, incident, cause, nowMs }),
    playbook: undoPlaybook,
    trust: cause?.suspected ? 'pushed' : (incident.trust ?? 'engine'),
  };
  return [draft];
}

/**
 * Puts the undo of a blamed change before the plans that treat its symptoms. Those that run by themselves stay ahead,
 * since the undo always waits for an approver.
 */
export function orderAroundUndo(
  agent: AgentStateForPlanner,
  incident: Incident,
  given: readonly Plan[],
  nowMs: number,
): readonly Plan[] {
  const plans = given.filter((plan) => !returnsToUndoneVersion(agent, plan));
  const [best] = blamedChangesOf(agent, incident);
  if (best === undefined) return plans;
  const isFixed = isFixedByHand(agent, incident, best);
  const rollsBack = ({ action }: PlanStep) =>
    settingsOf(action).version !== undefined && best.workloadIds.includes(action.target.id);
  const useful = plans.filter((plan) => !reloadsChange(agent, plan, best) && !(isFixed && plan.steps.some(rollsBack)));
  const unattended = useful.filter((plan) => !isPageOnlyPlan(plan) && runsUnattended(agent, plan, nowMs));
  const isDraining =
    best.triedAtMs !== undefined && best.ended !== undefined && nowMs - best.ended.atMs < aftermathMs / 2;
  if (isDraining || incidentUndoingFor(agent.knowledge, incident.id, nowMs) !== null) return unattended;
  if (needsManualRollback(likelyChangesOf(agent.knowledge, incident.id), nowMs - aftermathMs / 2)) return unattended;
  const undo = useful.find(({ undoes }) => undoes !== undefined);
  const isBlocked = (plan: Plan) =>
    failedChecksOfPlan(agent, plan, nowMs).some(
      ({ effect, retryAfterMs }) => effect === 'deny' && retryAfterMs === null,
    );
  // Giving way to a plan that is blocked too would only cost the undo its approval.
  return undo === undefined || (isBlocked(undo) && useful.some((plan) => !isPageOnlyPlan(plan) && !isBlocked(plan)))
    ? useful
    : [...new Set([...unattended, ...useful.filter(({ move }) => move?.source === 'operator'), undo, ...useful])];
}

/** Whether a release that crashed has been replaced by one that does not. A rollback would then discard the fix. */
function isFixedByHand(
  { knowledge, monitor: { inventory } }: AgentStateForPlanner,
  { signalIds }: Incident,
  { ended, workloadIds }: RecordedChange,
): boolean {
  const hadCrashed = signalIds.some(
    (id) => (knowledge.signals.get(id) ?? knowledge.clearedSignals.get(id))?.kind === 'crash-looping',
  );
  if (inventory === null || ended?.how !== 'overwritten' || !hadCrashed) return false;
  return !hasFailedSince({ workloadIds, atMs: ended.atMs, verb: 'updated' }, topologyOf(inventory));
}

/** A restart is useless if the fault began when the workload loaded a setting that is still wrong. */
function reloadsChange(
  { monitor: { inventory } }: AgentStateForPlanner,
  { steps }: Plan,
  change: RecordedChange,
): boolean {
  if (inventory === null || change.ended !== undefined || change.entity.kind !== 'resource') return false;
  return steps.every(({ action: { name, target } }) => {
    const instance = name === 'instance.restart' ? indexInventory(inventory).instances.get(target.id) : undefined;
    const serving = instance && isInstanceReady(instance) ? instance.workloadId : null;
    const restartedId = name === 'workload.restart' ? target.id : serving;
    return change.traits.includes('setting') && change.loads.some(({ workloadId }) => workloadId === restartedId);
  });
}

/** After an undo, a workload's previous version is the one that was undone. */
function returnsToUndoneVersion({ monitor: { inventory } }: AgentStateForPlanner, { steps }: Plan): boolean {
  return steps.some(({ action }) => {
    if (settingsOf(action).version === undefined) return false;
    const last = inventory?.recordedChanges?.find(
      ({ isOwn, workloadIds }) => !isOwn && workloadIds.includes(action.target.id),
    );
    return last?.triedAtMs !== undefined && last.ended?.how === 'taken-back';
  });
}
