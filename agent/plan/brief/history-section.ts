import { idNamed } from '../../../model/cluster/entity-alias.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { describeOutcomeWork } from '../../../model/messages/work-counts.ts';
import { isPageOnlyPlan, type Plan } from '../../../model/plan.ts';
import { isReadingPlan, isWrittenPlan } from '../../../model/plans/written-steps.ts';
import { formatAction } from '../../../model/text.ts';
import { appliedStepsOf } from '../../knowledge/attempts.ts';
import { type Cure, curesBefore, stepTextsOf } from '../../knowledge/cures.ts';
import { resembles } from '../../knowledge/earlier-cure.ts';
import type { Decision } from '../../knowledge/knowledge-types.ts';
import { ago, inTurns, listed } from './figures.ts';
import { runbookFacts } from './runbooks.ts';
import type { BriefScope, Fact } from './scope.ts';

const curesMax = 3;
/** The longest command with its place. */
const stepCharsMax = 820;

/** What was tried in this incident, what has worked on these workloads before, and what the owner's runbooks say. */
export function historySection(scope: BriefScope): Fact[] {
  const decisions = [...scope.agent.knowledge.decisions.values()]
    .filter(({ plan }) => !isPageOnlyPlan(plan) && !isReadingPlan(plan))
    .filter(({ plan }) => plan.steps.some(({ action }) => scope.concerns(action.target)))
    .filter(({ plan }) =>
      plan.steps.every(
        ({ action }) =>
          action.target.kind === 'resource' || scope.mayRead(action.target) || scope.concerns(action.target),
      ),
    )
    .reverse();
  // An incident that was merged into this one has its own id.
  const isOfFault = ({ plan }: Decision) => plan.incidentId === scope.incident?.id || plan.atMs >= scope.onsetMs;
  const tried = decisions.filter(isOfFault).flatMap((decision) => describeAttempt(scope, decision) ?? []);
  const earlier = earlierCures(scope);
  return [
    ...tried.map((text, index) => ({ text, place: -index })),
    ...inTurns([earlier.map((text) => ({ text, place: 1 })), runbookFacts(scope).map((text) => ({ text, place: 2 }))]),
  ];
}

/** The commands of an attempt share its line with the result, so each is shortened. */
function stepsOf(scope: BriefScope, plan: Plan): string {
  if (isWrittenPlan(plan) && scope.mayInspect)
    return stepTextsOf(plan)
      .map((step) => scope.quote(step, 480 / plan.steps.length))
      .join(', then ');
  return listed(
    plan.steps.map(({ action }) => formatAction(action)),
    3,
    ', then ',
  );
}

/** Null for an offer that has neither run nor been rejected. It would only pass on the rules' guess. */
function describeAttempt(scope: BriefScope, decision: Decision): string | null {
  const { plan, outcome, approval, actions, relapsed } = decision;
  if (approval?.state === 'rejected') return `A person rejected ${stepsOf(scope, plan)} ${ago(scope, approval.atMs)}`;
  if (actions.size === 0) return null;
  const tried = `Tried ${ago(scope, appliedStepsOf(decision)[0]?.atMs ?? plan.atMs)}: ${stepsOf(scope, plan)}`;
  if (outcome === null) return `${tried}. Its result is not known yet`;
  const work = describeOutcomeWork(outcome);
  const parts = [
    `${tried}. Result: ${outcome.result.toUpperCase()}, ${scope.quote(outcome.why, 180)}`,
    work && scope.quote(work, 120),
    outcome.undone === 'undone' && 'It was taken back',
    outcome.undone === 'undo-failed' && 'It could not be taken back',
    relapsed && 'The fault came back',
  ];
  return parts.filter(Boolean).join('. ');
}

/** The newest cures of earlier incidents of these workloads, those with the same symptoms first. Commands are quoted whole. */
function earlierCures(scope: BriefScope): string[] {
  const { incident, onsetMs, topology } = scope;
  const { knowledge } = scope.agent;
  const concerns = (target: EntityRef) =>
    scope.concerns({ ...target, id: idNamed([topology.inventory], target.kind, target.id) ?? target.id });
  const isAlike = ({ incidentId }: Cure) => incident !== null && resembles(knowledge, incidentId, incident);
  const cures = curesBefore(knowledge, Math.max(onsetMs, incident?.openedAtMs ?? 0))
    .filter(({ targets }) => targets.some(concerns))
    .filter(({ targets }) => targets.every((one) => one.kind === 'resource' || scope.mayRead(one) || concerns(one)))
    .sort((a, b) => Number(isAlike(b)) - Number(isAlike(a)));
  return [...Map.groupBy(cures, ({ steps }) => steps.join()).values()]
    .slice(0, curesMax)
    .flatMap(([last, ...others]) => (last ? describeCure(scope, last, others.length) : []));
}

function describeCure(scope: BriefScope, cure: Cure, timesBefore: number): string[] {
  const { incidentId, endedAtMs, cause, steps, by, keptAs } = cure;
  const entity = scope.agent.knowledge.incidents.get(incidentId)?.entity;
  const fault =
    cause !== null && (scope.mayInspect || by === 'action') && (entity === undefined || scope.concerns(entity))
      ? ` (${scope.quote(cause, 300)})`
      : '';
  const times = timesBefore > 0 ? `, and ${timesBefore} times before that` : '';
  const head = `Worked ${ago(scope, endedAtMs)} in ${incidentId}${fault}${times}`;
  if (by !== 'written' && keptAs === null)
    return [`${head}: ${listed(steps, 3, ', then ')}${by === 'hand' ? ', by hand' : ''}`];
  const kept = keptAs === null ? '' : `, which the owner has kept as ${keptAs}`;
  const what = `${head}: a repair ${by === 'hand' ? 'by hand' : 'that a model wrote'}${kept}`;
  if (!scope.mayInspect) return [what];
  const quoted = steps.map((step) => scope.quote(step, stepCharsMax));
  return [what, ...quoted.map((step, index) => `Step ${index + 1} of ${steps.length} in ${incidentId}: ${step}`)];
}
