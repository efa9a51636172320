import type { IncidentId } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import { phrase } from '../../../model/messages/language.ts';
import { patchReviewOf } from '../../../model/patches/patch-review.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import { confirmedApprovalCommand, needsConfirmation } from '../../../model/plans/confirmation.ts';
import { planTitleOf } from '../../../model/plans/plan-title.ts';
import { shortPlanHash } from '../../../model/plans/written-line.ts';
import { isWrittenPlan } from '../../../model/plans/written-steps.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { lastDecision } from '../blocks.ts';
import type { Decision, Knowledge } from '../knowledge.ts';
import { isRuledOutByModel } from '../model-answer.ts';
import { decidingFaultOf, decisionsShownUnder, isStorm, type StormIncident } from '../storms.ts';
import { writtenLinesOf } from './written-lines.ts';
import { isWholeOnPage } from './written-page.ts';

const requestsOf = (knowledge: Knowledge, incidentId: IncidentId): Decision[] =>
  decisionsShownUnder(knowledge, incidentId).filter(({ approval }) => approval?.state === 'requested');

/**
 * The repair that an incident's summary describes: the one that runs or asks, or else the latest that may still start.
 * One that the model has ruled out is not advised.
 */
export function offeredRepairOf(knowledge: Knowledge, incident: Incident): Decision | null {
  if (isStorm(incident)) return offeredRepairOfStorm(knowledge, incident);
  const last = lastDecision(knowledge, incident);
  const isDropped = last?.approval?.state === 'superseded' || last?.approval?.state === 'withdrawn';
  const open = last !== null && last.outcome === null && !isDropped && !isPageOnlyPlan(last.plan) ? last : null;
  if (open && open.actions.size > 0) return open;
  // A plan that is dropped before it has asked leaves no record but its incident's state.
  const mayStart =
    incident.state !== 'open' && incident.state !== 'abstained' && incident.pendingRecovery === undefined;
  const offers = [
    ...(open?.approval?.state === 'requested' ? [open] : []),
    ...requestsOf(knowledge, incident.id),
    ...(open && mayStart ? [open] : []),
  ];
  return offers.find(({ plan }) => !isRuledOutByModel(knowledge, plan)) ?? null;
}

/** Without a request, one fault's plan stands for those that run unattended or are blocked. */
function offeredRepairOfStorm(knowledge: Knowledge, storm: StormIncident): Decision | null {
  const requests = requestsOf(knowledge, storm.id);
  const last = lastDecision(knowledge, storm);
  const approved = last?.approval?.state === 'approved' && last.outcome === null ? last : undefined;
  const fault = decidingFaultOf(knowledge, storm);
  const ofFault = fault && offeredRepairOf(knowledge, fault);
  const unasked = ofFault?.approval?.state === 'requested' ? null : ofFault;
  return requests.find(({ plan }) => isWrittenPlan(plan)) ?? requests[0] ?? approved ?? unasked ?? null;
}

const othersMax = 2;

/** How to approve a waiting repair. The incident's id names it, unless other plans of that incident wait too. */
export function approvalLines(knowledge: Knowledge, decision: Decision): Statement[] {
  const { id, plan } = decision;
  const others = requestsOf(knowledge, plan.incidentId).filter((other) => other.id !== id);
  const alsoWaiting = others
    .filter((other) => !isRuledOutByModel(knowledge, other.plan))
    .slice(0, othersMax)
    .map((other) => templated(phrase('Also waiting: {0} ({1})'), planTitleOf(other.plan), `homeostat why ${other.id}`));
  if (isWrittenPlan(plan)) {
    // Without the hash, the command shows the text before it takes an answer.
    const named = isWholeOnPage(writtenLinesOf({}, decision)) ? `--plan ${shortPlanHash(plan.planHash)}` : id;
    const command = statement('command', { command: `homeostat approve ${named}` });
    return [templated(phrase('If you agree with all of this text, run:')), command, ...alsoWaiting];
  }
  // The hash binds the approval to the diff or the targets that the reader has seen.
  const hash = patchReviewOf(plan) === null && plan.parts === undefined ? '' : ` --plan ${plan.planHash.slice(0, 12)}`;
  const name = others.length === 0 ? plan.incidentId : id;
  const confirmation = [
    templated(
      plan.risk === 'severe'
        ? phrase('This repair has severe risk, so you must confirm it. Without a terminal, run:')
        : phrase('This repair has high risk, so you must confirm it. Without a terminal, run:'),
    ),
    statement('command', { command: confirmedApprovalCommand(name, plan.planHash) }),
  ];
  return [
    ...(plan.parts ? [templated(phrase('Every target is listed by: {0}'), `homeostat why ${id}`)] : []),
    templated(phrase('If you agree with this repair, run:')),
    statement('command', { command: `homeostat approve ${name}${hash}` }),
    ...(needsConfirmation(plan.risk) ? confirmation : []),
    ...alsoWaiting,
  ];
}
