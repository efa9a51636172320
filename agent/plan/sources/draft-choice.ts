import { isBuiltInActionName } from '../../../model/actions.ts';
import type { RecordedChange } from '../../../model/changes/recorded-change.ts';
import type { MenuChoice } from '../../../model/plans/brief.ts';
import type { MoveBasis } from '../../../model/plans/moves.ts';
import type { Fault } from '../moves/fault.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import { undoPlanParts, undoPlaybook } from '../undo/undo-plan.ts';
import { draftMove, draftStart, partsOfMove } from './draft-move.ts';
import { draftStep } from './draft-step.ts';
import { mayUndo } from './undo.ts';

/** The plan for an entry of the menu that needs no playbook. Null if it would change nothing now, or no engine can do it. */
export function draftChoice(
  scope: Fault,
  { action, target, value, values }: MenuChoice,
  basis: MoveBasis,
): PlanDraft | null {
  if (target === null) return null;
  if (action === 'undo') return draftUndo(scope, changesUndoneBy(scope, value), basis);
  if (action === 'step')
    return value !== null && isBuiltInActionName(value) ? draftStep(scope, value, target, basis) : null;
  const instance = target.kind === 'instance' ? scope.topology.instances.get(target.id) : undefined;
  const workloadId = instance?.workloadId ?? target.id;
  switch (action) {
    case 'start':
      return draftStart(scope, workloadId, basis);
    case 'restart':
      return draftMove(scope, { kind: action, workloadId, ...(instance && { instanceId: instance.id }) }, basis);
    case 'scale':
    case 'cpu':
    case 'memory':
      return draftMove(scope, { kind: action, workloadId, to: Number(value) }, basis);
    case 'custom':
      return draftMove(scope, { kind: action, workloadId, name: value ?? '', ...(values && { values }) }, basis);
    default:
      return null;
  }
}

/** The recorded changes that the value of an `undo` entry names. */
export function changesUndoneBy({ topology }: Pick<Fault, 'topology'>, value: string | null): RecordedChange[] {
  const ids = value?.split(' ') ?? [];
  return topology.inventory.recordedChanges?.filter(({ id }) => ids.includes(id)) ?? [];
}

/** Null unless the policy and the engine allow all of these changes to be undone. */
export function draftUndo(scope: Fault, changes: readonly RecordedChange[], basis: MoveBasis): PlanDraft | null {
  if (changes.length === 0 || !changes.every((change) => mayUndo(scope.agent, change))) return null;
  const parts = undoPlanParts(changes);
  return { ...parts, ...partsOfMove(scope, parts.steps, basis), playbook: undoPlaybook };
}
