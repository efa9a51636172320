import { entityKey } from '../../model/entity.ts';
import { isGeneric, isPage } from '../../model/plan.ts';
import { canonicalJson } from '../knowledge/chain.ts';
import { wasInterrupted } from '../knowledge/exits.ts';
import type { Decision, Knowledge } from '../knowledge/knowledge.ts';
import { hasRelapsedOn } from '../knowledge/relapse.ts';
import type { PlanDraft } from './propose.ts';

/** How often a remedy may fail an incident before the next on the list has its turn. */
const triesMax = 2;
/** How often it may be stopped before its first action, as when a check has flipped. */
const unstartedMax = 4;

/** What has failed twice, or succeeded twice without ending the trouble, is not tried a third time. */
export function withoutVain(knowledge: Knowledge, drafts: readonly PlanDraft[]): readonly PlanDraft[] {
  const inVain = [...knowledge.decisions.values()].filter(
    ({ outcome, relapsed }) =>
      outcome !== null && !wasInterrupted(outcome) && (relapsed || outcome.result !== 'succeeded'),
  );
  const triesOf = (draft: PlanDraft) =>
    inVain.filter((past) => isSame(draft, past)).reduce((sum, past) => sum + weightOf(past), 0);
  return drafts
    .filter((draft) => triesOf(draft) < triesMax || isPage(draft) || isLeftToBreaker(knowledge, draft))
    .filter((draft) => !undoesRollback(knowledge, draft));
}

/** How many tries a decision has used. A generic mitigation that did not help had the wrong suspect, and gets no second. */
function weightOf({ actions, plan, outcome }: Decision): number {
  if (actions.size === 0) return triesMax / unstartedMax;
  return isGeneric(plan) && outcome?.result !== 'succeeded' ? triesMax : 1;
}

/** After a rollback the previous version is the bad one: going back to it would release it again. */
function undoesRollback({ decisions }: Knowledge, { steps }: PlanDraft): boolean {
  const rollbacks = steps.filter(({ action }) => action.name === 'workload.rollback');
  if (rollbacks.length === 0) return false;
  const undos = [...decisions.values()]
    .filter(({ outcome }) => outcome?.result === 'succeeded' || outcome?.result === 'inconclusive')
    .flatMap(({ plan }) => plan.steps.map(({ undo }) => canonicalJson(undo)));
  return rollbacks.some(({ action }) => undos.includes(canonicalJson(action)));
}

function isSame(draft: PlanDraft, past: Decision): boolean {
  const { plan, outcome, relapsed } = past;
  // Who restarts members in turn is not done after the first.
  if (plan.cause.kind === 'planned-restart' && outcome?.result === 'succeeded') return false;
  if (plan.incidentId !== draft.incidentId || plan.playbook !== draft.playbook) return false;
  // The nodes of a zone are handled a few at a time: each has tries of its own.
  if (draft.cause.entity.kind === 'zone' && draft.steps.every(({ action }) => action.target.kind === 'node'))
    return Object.keys(draft.footprint.targets).some((key) => key in plan.footprint.targets);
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
