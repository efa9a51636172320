import { isPreparationStep, type Plan } from '../../../model/plan.ts';
import type { MenuChoice, MenuEntry } from '../../../model/plans/brief.ts';
import { servicesBehind, workloadRef } from '../../analyze/services/service-graph.ts';
import type { Topology } from '../../monitor/topology.ts';
import { moveEffectOf, startsStopped } from '../plan-effects.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import { isCatalogueStep } from '../sources/draft-step.ts';

/** An entry with the plan that would carry it out. */
export interface PlannedEntry extends MenuEntry {
  /** Null for `wait`, for `hand-over`, and for an undo that only a person can make. */
  readonly draft: PlanDraft | null;
  /** The rules have drafted it too. */
  readonly isOfRules: boolean;
}

export type Ruling = Pick<PlannedEntry, 'verdict' | 'why'>;

/** An entry before the guard has been asked about it. */
export interface ListedChoice extends Pick<PlannedEntry, 'draft' | 'isOfRules'> {
  readonly choice: MenuChoice;
  /** Asks the guard, which costs more than all the rest of an entry. */
  readonly ruling: () => Ruling;
}

/** Names a plan as the menu does, so that the same action is one entry whichever source drafted it. */
export function choiceOf(draft: PlanDraft, topology: Topology): MenuChoice {
  const steps = draft.steps.filter((step) => !isPreparationStep(step));
  const action = steps[0]?.action;
  if (action === undefined) return { action: 'playbook', target: draft.cause.entity, value: draft.playbook };
  const { target } = action;
  if (isCatalogueStep(draft)) return { action: 'step', target, value: action.name };
  if (draft.undoes !== undefined) return { action: 'undo', target, value: undoValueOf(draft.undoes) };
  if (action.name === 'workload.rollback') return { action: 'undo', target, value: null };
  const [workloadId] = servicesBehind(topology, target);
  if (workloadId !== undefined && startsStopped(draft))
    return { action: 'start', target: workloadRef(workloadId), value: null };
  const effect = moveEffectOf(draft, topology);
  if (effect?.kind === 'restart') {
    const replicaCount = topology.instancesOfWorkload.get(effect.workloadId)?.length ?? 0;
    const isOneOfSeveral = steps.length === 1 && target.kind === 'instance' && replicaCount > 1;
    return { action: 'restart', target: isOneOfSeveral ? target : workloadRef(effect.workloadId), value: null };
  }
  if (effect?.kind === 'custom')
    return { action: 'custom', target: workloadRef(effect.workloadId), value: action.name };
  if (effect !== null && action.name === 'workload.scale')
    return { action: 'scale', target, value: `${action.params.to}` };
  if (effect !== null && action.name === 'workload.set-resources')
    return { action: effect.kind, target, value: `${action.params.memoryBytes ?? action.params.cpuCores}` };
  return { action: 'playbook', target, value: draft.playbook };
}

/** The value of an entry that undoes these changes. */
export const undoValueOf = (changes: NonNullable<Plan['undoes']>): string =>
  changes
    .map(({ id }) => id)
    .sort()
    .join(' ');
