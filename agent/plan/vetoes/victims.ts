import { servicesBehind, withAllCallers } from '../../analyze/services/service-graph.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';

/** A caller of a hung service fails its probes, which looks like a fault of its last change. That change stays. */
export function withoutRevertsOfVictims(
  { knowledge, analysis: { context } }: AgentStateForPlanner,
  drafts: readonly PlanDraft[],
): readonly PlanDraft[] {
  return drafts.filter((draft) => {
    const [leading] = knowledge.diagnoses.get(draft.incidentId)?.causes ?? [];
    if (context === null || leading?.kind !== 'unresponsive-service' || leading.suspected) return true;
    const isOfVictim = (id: string) =>
      id !== leading.entity.id && withAllCallers(context.topology, [leading.entity.id]).has(id);
    const reverts = draft.steps.some(({ action }) => action.name === 'change.revert');
    return !(reverts && servicesBehind(context.topology, draft.cause.entity).some(isOfVictim));
  });
}
