import { type ActionName, isCustomAction } from '../../model/actions.ts';
import { canonicalJson } from '../../model/collections/canonical-json.ts';
import { type EntityKey, entityKey } from '../../model/entity.ts';
import { patchReviewOf } from '../../model/patches/patch-review.ts';
import { isPreparationStep, type Plan, type PlanStep } from '../../model/plan.ts';
import { isRestartStep, type Move, onlyRestarts, optionKeyOf } from '../../model/plans/moves.ts';
import { servicesBehind } from '../analyze/services/service-graph.ts';
import type { Topology } from '../monitor/topology.ts';
import type { PlanDraft } from './playbooks/bind-playbook.ts';
import { replicasAddedBy } from './ranking/plan-cost.ts';
import { isTestable } from './sources/evidence.ts';

/** What a plan does to a workload, in the terms that hold for any program. */
export type MoveEffect = Pick<Move, 'kind' | 'workloadId'>;

function moveKindOf(step: PlanStep): Move['kind'] | null {
  const { action } = step;
  if (isRestartStep(step)) return 'restart';
  if (action.name === 'workload.scale') return 'scale';
  if (action.name === 'workload.set-resources') return action.params.memoryBytes === null ? 'cpu' : 'memory';
  return isCustomAction(action) ? 'custom' : null;
}

/** Goes by the first step that is more than a preparation. Bringing back what is stopped or missing has none. */
export function moveEffectOf(draft: PlanDraft, topology: Topology): MoveEffect | null {
  const step = draft.steps.find((found) => !isPreparationStep(found));
  if (step === undefined || startsStopped(draft)) return null;
  const [kind, [workloadId]] = [moveKindOf(step), servicesBehind(topology, step.action.target)];
  if (kind === 'scale' && replicasAddedBy(step.action, topology.inventory) === 0) return null;
  return kind === null || workloadId === undefined ? null : { kind, workloadId };
}

/** The ids of the entities to which a plan applies an action. */
export const targetsOfAction = ({ steps }: Pick<Plan, 'steps'>, name: ActionName): string[] =>
  steps.flatMap(({ action }) => (action.name === name ? action.target.id : []));

export const causeKeyOf = ({ cause }: Pick<Plan, 'cause'>): EntityKey => entityKey(cause.entity);

const memoryOf = ({ steps: [step] }: PlanDraft): number =>
  (step?.action.name === 'workload.set-resources' && step.action.params.memoryBytes) || 0;

/** Whether one plan does all that another would. A restart in turn and a rolling restart are the same. */
export function covers(plan: PlanDraft, other: PlanDraft): boolean {
  if (isTestable(plan) && memoryOf(other) > memoryOf(plan)) return false;
  if (!onlyRestarts(plan) || !onlyRestarts(other)) return optionKeyOf(plan) === optionKeyOf(other);
  return other.blastRadius.instances.every((id) => plan.blastRadius.instances.includes(id));
}

/** What a plan changes, from which values to which. A patch is the same on any version of its object. */
export function effectKeyOf(plan: Plan): string {
  const review = patchReviewOf(plan);
  return canonicalJson(
    review
      ? [plan.steps[0]!.action.target, review.object, review.diff]
      : plan.steps.map(({ action, undo }) => [action, undo]),
  );
}

export function startsStopped({ steps, exits = {} }: PlanDraft): boolean {
  return steps.every(({ action }) => Object.hasOwn(exits, action.target.id));
}
