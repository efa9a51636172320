import type { Action } from '../../model/action.ts';
import type { ActionName } from '../../model/actions.ts';
import { type EntityRef, isSameEntity } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import type { RolloutHost } from '../../model/patching/rollout.ts';
import type { Knowledge } from './knowledge.ts';

/**
 * The actions that a rollout sent to a host, oldest first. Includes actions with an unknown result, but not refused
 * ones.
 */
export function rolloutActionsOn({ decisions }: Knowledge, { decisionIds }: RolloutHost): Action[] {
  return decisionIds
    .flatMap((id) => [...(decisions.get(id)?.actions.values() ?? [])])
    .filter(({ state }) => state !== 'refused');
}

const removalActions: readonly ActionName[] = ['node.cordon', 'instance.drain'];
const returnActions: readonly ActionName[] = ['node.uncordon', 'instance.undrain'];

/** Whether the rollout cordoned or drained an entity, and no operator has changed it since. */
export function isCordonedOrDrainedByRollout(knowledge: Knowledge, host: RolloutHost, entity: EntityRef): boolean {
  const last = rolloutActionsOn(knowledge, host).findLast(
    ({ spec: { name, target }, ok }) =>
      isSameEntity(target, entity) && (removalActions.includes(name) || (returnActions.includes(name) && ok === true)),
  );
  if (last === undefined || !removalActions.includes(last.spec.name)) return false;
  return !knowledge.controls.some(
    (control) =>
      control.event === 'person-change-seen' && control.atMs >= last.atMs && isSameEntity(control.entity!, entity),
  );
}

/** True if the incident exists only to hold the approval request of a patch rollout. */
export function isRolloutApprovalIncident({ rollouts }: Knowledge, { decisionIds }: Incident): boolean {
  return rollouts.values().some(({ approvalId }) => approvalId !== null && decisionIds.includes(approvalId));
}
