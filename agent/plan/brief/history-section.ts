import type { Incident } from '../../../model/incident.ts';
import { describeOutcomeWork } from '../../../model/messages/work-counts.ts';
import { isPageOnlyPlan, type Plan } from '../../../model/plan.ts';
import { summaryOfRepair } from '../../../model/plans/moves.ts';
import { formatAction } from '../../../model/text.ts';
import { appliedStepsOf } from '../../knowledge/attempts.ts';
import type { Decision } from '../../knowledge/knowledge-types.ts';
import { ago, inTurns, listed, nameOf } from './figures.ts';
import { runbookFacts } from './runbooks.ts';
import type { BriefScope, Fact } from './scope.ts';

const precedentsMax = 3;

/** What was tried in this incident, what has worked on these workloads before, and what the owner's runbooks say. */
export function historySection(scope: BriefScope): Fact[] {
  const decisions = [...scope.agent.knowledge.decisions.values()]
    .filter(({ plan }) => !isPageOnlyPlan(plan) && plan.steps.some(({ action }) => scope.concerns(action.target)))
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
  const earlier = precedents(
    scope,
    decisions.filter((decision) => !isOfFault(decision)),
  );
  return [
    ...tried.map((text, index) => ({ text, place: -index })),
    ...inTurns([earlier.map((text) => ({ text, place: 1 })), runbookFacts(scope).map((text) => ({ text, place: 2 }))]),
  ];
}

const stepsOf = ({ steps }: Plan): string =>
  listed(
    steps.map(({ action }) => formatAction(action)),
    3,
    ', then ',
  );

/** Null for an offer that has neither run nor been rejected. It would only pass on the rules' guess. */
function describeAttempt(scope: BriefScope, decision: Decision): string | null {
  const { plan, outcome, approval, actions, relapsed } = decision;
  if (approval?.state === 'rejected') return `A person rejected ${stepsOf(plan)} ${ago(scope, approval.atMs)}`;
  if (actions.size === 0) return null;
  const tried = `Tried ${ago(scope, appliedStepsOf(decision)[0]?.atMs ?? plan.atMs)}: ${stepsOf(plan)}`;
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

/** The newest repairs of each kind that ended an earlier incident of these workloads. */
function precedents(scope: BriefScope, decisions: readonly Decision[]): string[] {
  const { repairs, incidents } = scope.agent.knowledge;
  const ofAgent = decisions
    .filter(({ outcome, relapsed }) => outcome?.result === 'succeeded' && outcome.undone === 'not-needed' && !relapsed)
    .map(({ plan }) => ({ atMs: plan.atMs, incidentId: plan.incidentId, what: stepsOf(plan) }));
  const byHand = repairs.flatMap((repair) => {
    const { atMs, incidentId } = repair;
    const { kind, target } = summaryOfRepair(repair);
    const isEarlier = atMs < scope.onsetMs && scope.concerns(target);
    return isEarlier ? { atMs, incidentId, what: `${kind} ${nameOf(target)}, by hand` } : [];
  });
  const newestFirst = [...ofAgent, ...byHand]
    .filter(({ incidentId }) => incidents.has(incidentId))
    .sort((a, b) => b.atMs - a.atMs);
  const faultOf = (incident: Incident | undefined) =>
    incident && scope.concerns(incident.entity) ? ` (${scope.quote(incident.title, 100)})` : '';
  return [...Map.groupBy(newestFirst, ({ what }) => what).values()]
    .slice(0, precedentsMax)
    .flatMap(([last, ...others]) => {
      if (last === undefined) return [];
      const times = others.length > 0 ? `, and ${others.length} times before that` : '';
      return `Worked ${ago(scope, last.atMs)} in ${last.incidentId}${faultOf(incidents.get(last.incidentId))}${times}: ${last.what}`;
    });
}
