import type { ClusterFacts } from '../../agent/guard/facts.ts';
import type { ActionSpec } from '../../model/actions.ts';
import type { Inventory, Workload } from '../../model/inventory.ts';
import type { Plan } from '../../model/plan.ts';
import type { PolicySpec } from './random-policy.ts';

/* The rules for moves and for undos of change sets, reimplemented from the specification like those in `oracle.ts`. */

const isSetUndo = (action: ActionSpec) => action.name === 'change.revert' && action.params?.scope === 'change-set';

/** No rule and no mode runs these without an approval. */
export const isOffer = ({ move, steps }: Plan): boolean =>
  move !== undefined || steps.some(({ action }) => isSetUndo(action));

/** An undo that no approval permits. */
export function brokenUndo(action: ActionSpec, inventory: Inventory, { undoProtections }: PolicySpec): string | null {
  if (action.name !== 'change.revert' || !isSetUndo(action)) return null;
  const { target, params } = action;
  if (params.restore !== 'before') return 'made an undone change again';
  const change = inventory.recordedChanges?.find(({ id, entity }) => id === params.changeId && entity.id === target.id);
  if (change === undefined) return 'undid a change that is not on record';
  if (change.protection && !undoProtections) return 'removed a protection without its opt-in';
  if (change.ended) return 'undid a change that is no longer in effect';
  if (change.whyNot) return 'undid a change that the engine refuses';
  return change.undo?.rolledIds.length === params.rollouts ? null : 'rolled out other workloads than were approved';
}

/** The undo of a change set may run in a storm. It may replace one workload that is well, if no other plan acts. */
export function mayUndoInStorm(
  actions: readonly ActionSpec[],
  { inventory, unhealthyInstances, inFlight }: ClusterFacts,
  plan: Plan,
): boolean {
  const undone = (inventory.recordedChanges ?? []).filter(({ id }) =>
    actions.some(({ name, params }) => name === 'change.revert' && params?.changeId === id),
  );
  const wellIds = new Set(undone.flatMap(({ undo }) => undo?.rolledIds ?? []));
  for (const { id, workloadId } of inventory.instances) if (unhealthyInstances.has(id)) wellIds.delete(workloadId);
  const isAlone = inFlight.every(
    ({ decisionId, steps }) =>
      decisionId === plan.decisionId || steps.every(({ action }) => action.name === 'person.page'),
  );
  return actions.every(isSetUndo) && wellIds.size <= (isAlone ? 1 : 0);
}

/** Whether an approver may let an offer take the only replica of this workload out of service. */
export function mayTakeOnlyReplica(workload: Workload, plan: Plan, law: PolicySpec): boolean {
  if (!isOffer(plan) || workload.desired !== 1 || !law.allowDowntime?.includes(workload.id)) return false;
  if (plan.steps.every(({ action }) => isSetUndo(action))) return true;
  // Only a guess of the rules, or telemetry that anybody can push, is too little to ask for the restart of a data store.
  if (plan.origin === 'model' || (plan.move?.source !== 'guess' && plan.trust !== 'pushed')) return true;
  const { isDataStore, keepsDataInMemory, dataVolumes = [] } = workload;
  return !isDataStore || (plan.cause.kind === 'instance-hang' && dataVolumes.length > 0 && !keepsDataInMemory);
}
