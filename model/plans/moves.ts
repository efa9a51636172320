import type { CustomValues } from '../actions/custom-action.ts';
import { type ActionSpec, goesBack, type RiskClass, settingsOf } from '../actions.ts';
import type { EntityRef, IncidentId } from '../entity.ts';
import type { Statement } from '../statement.ts';

/** A repair that works on any program. */
export type Move =
  | { readonly kind: 'restart'; readonly workloadId: string; readonly instanceId?: string }
  /** `to` is a replica count, cores or bytes. */
  | { readonly kind: 'scale' | 'cpu' | 'memory'; readonly workloadId: string; readonly to: number }
  | { readonly kind: 'custom'; readonly workloadId: string; readonly name: string; readonly values?: CustomValues };

/** Undoes the change in effect that has this object and these fields. */
export interface UndoMove {
  readonly kind: 'undo';
  readonly entity: EntityRef;
  readonly edit: string;
}

/** Why a plan that no playbook made is offered. It needs an approval, unless the guard proves its fact. */
export interface MoveBasis {
  readonly source: 'fact' | 'guess' | 'operator' | 'model';
  readonly why: Statement;
  /** The incident that an operator last ended this way. */
  readonly learntFrom?: IncidentId;
  /** That repair has ended the fault more than once, or counted work has confirmed it, and no risk was named for it. */
  readonly isConfirmed?: true;
}

export interface PlanOption {
  readonly steps: readonly { readonly action: ActionSpec; readonly undo: ActionSpec | null }[];
  readonly risk: RiskClass;
  readonly why: Statement;
  readonly droppedBecause: Statement | null;
}

/** What the planner considered for an incident, the best first. None is written while there is only one plan. */
export interface IncidentOptions {
  readonly type: 'options';
  readonly incidentId: IncidentId;
  readonly atMs: number;
  readonly options: readonly PlanOption[];
}

/** The same for plans that differ only in their values. */
export const optionKeyOf = ({ steps }: Pick<PlanOption, 'steps'>): string =>
  steps
    .map(({ action: { name, target, params } }) => {
      const written = Object.entries(params).flatMap(([key, value]) => (value === null ? [] : key));
      return `${name} ${target.id} ${written.sort()}`;
    })
    .sort()
    .join();

/** An operator's change after which an incident recovered, or a move of the model that counted work has confirmed. */
export interface ManualRepair {
  readonly type: 'repair';
  readonly incidentId: IncidentId;
  readonly atMs: number;
  readonly changedAtMs: number;
  readonly move: Move | UndoMove;
  readonly isModelsChoice?: true;
  /** The model named a risk of it. The knowledge adds this from the replies in the journal. */
  readonly hasNamedRisk?: true;
  /** What was seen before the change, as keys that name no instance. */
  readonly symptoms: readonly string[];
  readonly causes: readonly string[];
}

/** What an operator did, and to what. */
export function summaryOfRepair({ move }: ManualRepair): { readonly kind: string; readonly target: EntityRef } {
  return { kind: move.kind, target: move.kind === 'undo' ? move.entity : { kind: 'workload', id: move.workloadId } };
}

export const isRestartStep = ({ action }: PlanOption['steps'][number]): boolean =>
  action.name === 'instance.restart' || action.name === 'workload.restart';

export const onlyRestarts = ({ steps }: Pick<PlanOption, 'steps'>): boolean => steps.every(isRestartStep);

/** Whether a plan returns to an earlier version or to earlier settings. */
export const hasUndoStep = ({ steps }: Pick<PlanOption, 'steps'>): boolean =>
  steps.some(({ action }) => goesBack(settingsOf(action)));
