import type { PlanStep } from '../../model/plan.ts';

/** `manual` is whatever no engine can do: editing a file of the host, deleting data, a program's own command. */
export type MoveKind = 'restart' | 'undo' | 'recreate' | 'raise-limit' | 'scale' | 'manual';

export interface Move {
  readonly kind: MoveKind;
  readonly service: string;
}

const movesByAction: Readonly<Record<string, readonly MoveKind[]>> = {
  'instance.restart': ['restart'],
  'workload.restart': ['restart'],
  'workload.rollback': ['undo'],
  'change.revert': ['undo', 'raise-limit', 'recreate'],
  'workload.set-resources': ['raise-limit'],
  'workload.scale': ['scale', 'recreate'],
};

/** The moves that a step of the agent amounts to. */
export function moveKindsOf({ action, undo }: Pick<PlanStep, 'action' | 'undo'>): readonly MoveKind[] {
  const scalesIn = action.name === 'workload.scale' && undo?.name === action.name && action.params.to < undo.params.to;
  return scalesIn ? [] : (movesByAction[action.name] ?? []);
}
