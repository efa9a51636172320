import { entityKey } from '../../model/entity.ts';
import { isPage } from '../../model/plan.ts';
import { wasInterrupted } from '../knowledge/exits.ts';
import type { Decision, Knowledge } from '../knowledge/knowledge.ts';
import { hasRelapsedOn } from '../knowledge/relapse.ts';
import type { PlanDraft } from './propose.ts';

/** How often a remedy may fail an incident before the next on the list has its turn. */
const triesMax = 2;

/** What has failed twice, or succeeded twice without ending the trouble, is not tried a third time. */
export function withoutVain(knowledge: Knowledge, drafts: readonly PlanDraft[]): readonly PlanDraft[] {
  const inVain = [...knowledge.decisions.values()].filter(
    ({ outcome, relapsed }) =>
      outcome !== null && !wasInterrupted(outcome) && (relapsed || outcome.result !== 'succeeded'),
  );
  return drafts.filter(
    (draft) =>
      inVain.filter((past) => isSame(draft, past)).length < triesMax ||
      isPage(draft) ||
      isLeftToBreaker(knowledge, draft),
  );
}

function isSame(draft: PlanDraft, past: Decision): boolean {
  const { plan, outcome, relapsed } = past;
  // Who restarts members in turn is not done after the first.
  if (plan.cause.kind === 'planned-restart' && outcome?.result === 'succeeded') return false;
  if (plan.incidentId !== draft.incidentId || plan.playbook !== draft.playbook) return false;
  if (!startsStopped(draft)) return entityKey(plan.cause.entity) === entityKey(draft.cause.entity);
  // A group names one instance as its cause, whose crash loop says nothing about starting the others.
  const hadItInVain = (id: string) =>
    plan.steps.some(({ action }) => action.target.id === id) && (!relapsed || hasRelapsedOn(past, id));
  return draft.steps.every(({ action }) => hadItInVain(action.target.id));
}

function startsStopped({ steps, exits = {} }: PlanDraft): boolean {
  return steps.every(({ action }) => Object.hasOwn(exits, action.target.id));
}

/** Once its breaker has opened, a start stays proposed: else an approval, a reset or an override would have nothing to free. */
function isLeftToBreaker({ controls }: Knowledge, draft: PlanDraft): boolean {
  const opened = controls.filter(
    ({ event, incidentId }) => event === 'breaker-opened' && incidentId === draft.incidentId,
  );
  return (
    startsStopped(draft) &&
    draft.steps.some(({ action }) => opened.some(({ entity }) => entity?.id === action.target.id))
  );
}
