import type { Incident } from '../../../model/incident.ts';
import { phrase } from '../../../model/messages/language.ts';
import { shortPlanHash } from '../../../model/plans/written-line.ts';
import { isReadingPlan, isWrittenPlan } from '../../../model/plans/written-steps.ts';
import { statement, templated } from '../../../model/statement.ts';
import type { AgentNotification } from '../../core.ts';
import type { Decision, Knowledge } from '../knowledge.ts';
import { pagesOfIncident } from '../notifications.ts';
import { approvalLines, offeredRepairOf } from './offers.ts';
import { summarizeFault } from './summary.ts';
import { summaryLines, summaryRows } from './summary-rows.ts';
import type { SummaryScope } from './summary-subject.ts';
import { isLeftToPerson } from './written-lines.ts';

/** The written plan that a person can approve now, or run by hand. */
function writtenOfferOf(knowledge: Knowledge, incident: Incident): Decision | null {
  const decision = offeredRepairOf(knowledge, incident);
  if (decision === null || !isWrittenPlan(decision.plan)) return null;
  const isByHand = isLeftToPerson(decision) && !isReadingPlan(decision.plan);
  return decision.approval?.state === 'requested' || isByHand ? decision : null;
}

/** Whether the news of an incident is a written offer that goes out as a page, so that no notice need repeat it. */
export const isWrittenOfferPaged = (knowledge: Knowledge, incident: Incident): boolean =>
  pagesOfIncident(knowledge, incident.id).length > 0 && writtenOfferOf(knowledge, incident) !== null;

/**
 * The page for a written plan that came on offer after on-call was paged; null if none is due. It goes to the same people, and
 * is as urgent, because a silent notice would let the offer expire while they work on the fault by hand.
 */
export function writtenOfferPage(
  scope: Omit<SummaryScope, 'nowMs'>,
  incident: Incident,
  nowMs: number,
): AgentNotification | null {
  const { knowledge } = scope;
  const pages = pagesOfIncident(knowledge, incident.id);
  const decision = pages.length === 0 ? null : writtenOfferOf(knowledge, incident);
  if (decision === null) return null;
  const { id, plan, approval } = decision;
  const names = [shortPlanHash(plan.planHash), `homeostat why ${id}`];
  const isTold = pages.some(
    ({ raisedAtMs, note }) =>
      (raisedAtMs >= plan.atMs || note.decisionId === id) && names.some((name) => note.text.includes(name)),
  );
  if (isTold) return null;
  const { severity, rung, to } = pages.at(-1)!.note;
  const summary = summarizeFault({ ...scope, nowMs }, { incident: undefined, decision });
  const waiting = isReadingPlan(plan)
    ? phrase('A request to read for {0} awaits approval')
    : phrase('A repair for {0} awaits approval');
  const news = templated(
    approval === null ? phrase('There is a repair for {0} that the agent may not run') : waiting,
    incident.id,
  );
  return {
    key: `${incident.id}-${incident.openedAtMs}-${id}-written`,
    severity: Math.min(severity, incident.severity) as Incident['severity'],
    title: statement('each', { all: [news, incident.title] }),
    text: [
      ...summaryLines(summaryRows(summary, approval === null ? [] : approvalLines(knowledge, decision))),
      templated(phrase('Details: {0}'), `homeostat incident show ${incident.id}`),
    ],
    incidentId: incident.id,
    decisionId: id,
    reason: null,
    ...(rung !== undefined && { rung }),
    ...(to !== undefined && { to }),
  };
}
