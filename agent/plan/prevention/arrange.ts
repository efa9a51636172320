import { entityKey } from '../../../model/entity.ts';
import { isPreparationStep, type PlanStep } from '../../../model/plan.ts';
import { type AgentStateForGuard, failedChecksOfPlan } from '../../guard/guard.ts';
import type { Decision } from '../../knowledge/knowledge.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { finalizePlan, type PlanDraft } from '../playbooks/bind-playbook.ts';

/** Replicas that leak alike keep overtaking each other. The current plan stays unless another is clearly more urgent. */
const overtakeRatio = 1.3;

const subjectOf = ({ cause }: PlanDraft) => entityKey(cause.entity);

/** Puts the most urgent of the plans that prevent a failure first among them. Other plans keep their places. */
export function arrangePreventions(
  agent: AgentStateForGuard,
  drafts: readonly PlanDraft[],
  current: Decision | null,
  nowMs: number,
): readonly PlanDraft[] {
  const own = drafts.filter(({ prevents }) => prevents !== undefined).map((draft) => withinVolumeMax(agent, draft));
  if (own.length === 0) return drafts;
  const currentSubject = current?.outcome === null ? subjectOf(current.plan) : null;
  const leftMs = (draft: PlanDraft) =>
    (draft.prevents?.leftMs ?? 0) / (subjectOf(draft) === currentSubject ? overtakeRatio : 1);
  const dueFirst = (a: PlanDraft, b: PlanDraft) => Number(a.waits !== undefined) - Number(b.waits !== undefined);
  const [first] = own.toSorted((a, b) => dueFirst(a, b) || leftMs(a) - leftMs(b));
  const isLater = (draft: PlanDraft) => Number(first !== undefined && subjectOf(draft) !== subjectOf(first));
  // The rest go by name, because each new order is rehearsed again.
  const arranged = own.toSorted(
    (a, b) =>
      isLater(a) - isLater(b) ||
      dueFirst(a, b) ||
      subjectOf(a).localeCompare(subjectOf(b)) ||
      obstacleOf(agent, a, nowMs) - obstacleOf(agent, b, nowMs) ||
      Number(b.steps.some(isPreparationStep)) - Number(a.steps.some(isPreparationStep)),
  );
  return drafts.map((draft) => (draft.prevents === undefined ? draft : (arranged.shift() ?? draft)));
}

/** 0 if a plan will run unattended once it is due, 1 if it needs an approval, and 2 if it is denied. */
function obstacleOf(agent: AgentStateForGuard, draft: PlanDraft, nowMs: number): number {
  const failed = failedChecksOfPlan(agent, finalizePlan(draft, 'D-0', 0), nowMs);
  if (failed.some(({ effect, retryAfterMs }) => effect === 'deny' && retryAfterMs === null)) return 2;
  return Number(failed.some(({ effect }) => effect === 'ask'));
}

/** A smaller gain is not worth a resize, which some clouds allow only once in 6 h. */
const growthRatioMin = 1.1;

/** Enlarges a volume up to the policy's ceiling, if its playbook asks for more. */
function withinVolumeMax({ guard, monitor: { inventory } }: AgentStateForGuard, draft: PlanDraft): PlanDraft {
  const { volumeMax } = guard.policy.limits;
  if (volumeMax === undefined || inventory === null) return draft;
  const capped = (step: PlanStep): PlanStep => {
    const { action } = step;
    if (action.name !== 'storage.enlarge' || action.params.bytes <= volumeMax) return step;
    const volumes = indexInventory(inventory).instances.get(action.target.id)?.volumes;
    const bytes = volumes?.find(({ id }) => id === action.params.volumeId)?.orderedBytes ?? volumeMax;
    if (volumeMax < growthRatioMin * bytes) return step;
    return { ...step, action: { ...action, params: { ...action.params, bytes: volumeMax } } };
  };
  return { ...draft, steps: draft.steps.map(capped) };
}

/**
 * Whether the current plan has become due, or has ceased to be. It is then made again, with a new rehearsal and
 * baseline. A request that approvers have seen stays, unless only the wait holds it up.
 */
export function hasTimingChanged({ plan, approval, verdict }: Decision, drafts: readonly PlanDraft[]): boolean {
  const isHeldUp = verdict?.checks.some(({ code }) => code === 'GUARD_NOT_DUE') === true;
  if (approval !== null && !isHeldUp) return false;
  const same = drafts.find((draft) => draft.playbook === plan.playbook && subjectOf(draft) === subjectOf(plan));
  return same !== undefined && same.waits?.mayAsk !== plan.waits?.mayAsk;
}
