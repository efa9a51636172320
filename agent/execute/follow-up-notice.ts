import type { NotificationMessage } from '../../model/alerts/paging.ts';
import type { DecisionId } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import { phrase } from '../../model/messages/language.ts';
import { isPageOnlyPlan } from '../../model/plan.ts';
import { shortPlanHash } from '../../model/plans/written-line.ts';
import { isReadingPlan, isWrittenPlan } from '../../model/plans/written-steps.ts';
import { type Statement, statement, templated } from '../../model/statement.ts';
import { minuteMs, secondMs } from '../../model/time.ts';
import type { AgentNotification } from '../core.ts';
import { lastDecision } from '../knowledge/blocks.ts';
import { approvalLines, offeredRepairOf } from '../knowledge/briefing/offers.ts';
import { summarizeFault } from '../knowledge/briefing/summary.ts';
import { type SummaryKey, summaryLines, summaryRows } from '../knowledge/briefing/summary-rows.ts';
import type { SummaryScope } from '../knowledge/briefing/summary-subject.ts';
import { isLeftToPerson } from '../knowledge/briefing/written-lines.ts';
import { incidentHeadline } from '../knowledge/incident-title.ts';
import type { Decision, Knowledge } from '../knowledge/knowledge.ts';
import { type ModelAnswer, modelAnswerOf } from '../knowledge/model-answer.ts';
import { lastModelDecision } from '../knowledge/model-decisions.ts';
import { pagesOfIncident } from '../knowledge/notifications.ts';
import { isBlindSpotNotice } from './blind-spot-notice.ts';
import { isWaveFailure } from './storm-paging.ts';

/*
 * A message follows a page only if the cause, the repair or the result has changed. Each one states the present cause, so that
 * no second message need do so.
 */

/** How long a repair waits for the page that will describe it. That page may never come, as after an acknowledgement. */
const awaitsPageMs = 2 * minuteMs;
/** How long a new cause waits for the repair that the model has chosen to be checked and offered. */
const awaitsRepairMs = 15 * secondMs;
/** A request loses one target after another while the engine heals them. Its notices are then this far apart. */
const shrinksForMs = minuteMs;

interface News {
  /** Tells it from the other news of its incident. */
  readonly name: string;
  readonly title: Statement;
  /** The repair to describe. */
  readonly decision: Decision | null;
  readonly next: readonly Statement[];
  readonly decisionId?: DecisionId;
}

/** The title states the impact, and the page has given the evidence. */
const omittedRows: readonly SummaryKey[] = ['impact', 'changed', 'evidence', 'log'];

function messageOf(scope: SummaryScope, incident: Incident, news: News): AgentNotification {
  const { id, openedAtMs } = incident;
  const summary = summarizeFault(scope, { incident, decision: news.decision });
  const rows = summaryRows({ ...summary, sinceMs: null }, news.next).filter(({ key }) => !omittedRows.includes(key));
  return {
    key: `${id}-${openedAtMs}-${news.name}`,
    severity: 4,
    title: statement('each', { all: [news.title, incidentHeadline(scope.knowledge, incident)] }),
    text: [...summaryLines(rows), templated(phrase('Details: {0}'), `homeostat incident show ${id}`)],
    incidentId: id,
    decisionId: news.decision?.id ?? news.decisionId ?? null,
    reason: null,
  };
}

/** The written plan that a person can approve now, or run by hand. */
function writtenOfferOf(knowledge: Knowledge, incident: Incident): Decision | null {
  const decision = offeredRepairOf(knowledge, incident);
  if (decision === null || !isWrittenPlan(decision.plan)) return null;
  const isByHand = isLeftToPerson(decision) && !isReadingPlan(decision.plan);
  return decision.approval?.state === 'requested' || isByHand ? decision : null;
}

/**
 * The page for a written plan that came on offer after on-call was paged; null if none is due. It goes to the same people, and
 * is as urgent, because a silent notice would let the offer expire while they work on the fault by hand.
 */
export function writtenOfferPage(scope: SummaryScope, incident: Incident): AgentNotification | null {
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
  const title = approval
    ? waitingTitleOf(decision)
    : templated(phrase('There is a repair for {0} that the agent may not run'), incident.id);
  const next = approval ? approvalLines(knowledge, decision) : [];
  return {
    ...messageOf(scope, incident, { name: `${id}-written`, title, decision, next }),
    severity: Math.min(severity, incident.severity) as Incident['severity'],
    ...(rung !== undefined && { rung }),
    ...(to !== undefined && { to }),
  };
}

const waitingTitleOf = ({ plan }: Decision): Statement =>
  templated(
    isReadingPlan(plan)
      ? phrase('A request to read for {0} awaits approval')
      : phrase('A repair for {0} awaits approval'),
    plan.incidentId,
  );

/**
 * The notice that is due about a repair or a cause that no message has stated; null if there is none.
 * @param expectsPage whether the incident pages soon if nothing changes
 */
export function followUpNotice(
  scope: SummaryScope,
  incident: Incident,
  expectsPage: boolean,
): AgentNotification | null {
  const { knowledge } = scope;
  const isPaged = [incident.id, ...(incident.storm?.faultIds ?? [])].some(
    (id) => pagesOfIncident(knowledge, id).length > 0,
  );
  if (pagesOfIncident(knowledge, incident.id).length > 0 && writtenOfferOf(knowledge, incident) !== null) return null;
  const isSent = ({ name }: News) =>
    knowledge.notifications.get(incident.id)?.some(({ note }) => note.key?.endsWith(`${incident.openedAtMs}-${name}`));
  const news = [
    waitingRepairNews(scope, incident, isPaged, expectsPage),
    isPaged ? stormNews(knowledge, incident) : null,
    expiryNews(knowledge, incident),
    isPaged ? causeNews(scope, incident) : null,
  ].find((one) => one !== null && !isSent(one));
  return news ? { ...messageOf(scope, incident, news), kind: 'notice' } : null;
}

/** Whoever was paged hears of each repair that has been offered since. Until then, only the model's repairs are announced. */
function waitingRepairNews(
  { knowledge, nowMs }: SummaryScope,
  incident: Incident,
  isPaged: boolean,
  expectsPage: boolean,
): News | null {
  const ofModel = lastModelDecision(knowledge, incident.id);
  const decision = ofModel?.approval?.state === 'requested' ? ofModel : offeredRepairOf(knowledge, incident);
  if (decision?.approval?.state !== 'requested') return null;
  const { id, plan, approval } = decision;
  if (decision !== ofModel && (!isPaged || plan.proposal !== undefined)) return null;
  if (!isPaged && expectsPage && Math.abs(nowMs - approval.atMs) < awaitsPageMs) return null;
  const hasStopped = plan.parts !== undefined && decision.verdict?.checks.some(isWaveFailure);
  // A repeated offer of the same actions is no news, unless they have been tried. Two proposals may differ only in their values.
  const actionsOf = (one: DecisionId | null) => {
    const steps = (one && knowledge.decisions.get(one)?.plan.steps) ?? [];
    return steps.map(({ action }) => JSON.stringify(plan.proposal ? action : [action.name, action.target]));
  };
  const own = actionsOf(id);
  const isCoveredBy = ({ decisionId: toldId, kind }: NotificationMessage, toldAtMs: number) => {
    const told = actionsOf(toldId);
    const isUnanswered = toldId !== null && knowledge.decisions.get(toldId)?.approval?.answers.length === 0;
    const mayStillShrink =
      kind === 'notice' && !plan.proposal && isUnanswered && Math.abs(nowMs - toldAtMs) < shrinksForMs;
    return mayStillShrink ? new Set(own).isSubsetOf(new Set(told)) : own.join() === told.join();
  };
  const isTold = knowledge.notifications
    .get(incident.id)
    ?.some(
      ({ raisedAtMs, note }) =>
        note.text.includes('homeostat approve') &&
        (raisedAtMs >= approval.atMs || (!hasStopped && isCoveredBy(note, raisedAtMs))),
    );
  if (isTold) return null;
  return {
    name: `${id}-requested`,
    title: hasStopped
      ? templated(phrase('A wave did not help, so the repair of {0} has stopped and asks again'), incident.id)
      : waitingTitleOf(decision),
    decision,
    next: approvalLines(knowledge, decision),
  };
}

/** Whoever was paged for one fault must hear that it has turned out to be a part of a storm. */
function stormNews({ notifications }: Knowledge, { id, storm, state }: Incident): News | null {
  if (storm === undefined || notifications.has(id) || state === 'planned') return null;
  return { name: 'storm', title: templated(phrase('More has failed; see {0}'), id), decision: null, next: [] };
}

function expiryNews(knowledge: Knowledge, { id }: Incident): News | null {
  const decision = lastModelDecision(knowledge, id);
  const lastReplyAtMs = knowledge.drafts.get(id)?.at(-1)?.atMs ?? 0;
  if (decision?.approval?.state !== 'expired' || decision.approval.atMs < lastReplyAtMs) return null;
  return {
    name: `${decision.id}-expired`,
    title: templated(phrase('The repair for {0} expired without an answer'), id),
    decision: null,
    decisionId: decision.id,
    next: [statement('command', { command: `homeostat reoffer ${id}` })],
  };
}

function isRepairing(decision: Decision | null | undefined): boolean {
  if (!decision || isPageOnlyPlan(decision.plan)) return false;
  const { actions, approval, outcome } = decision;
  return outcome ? outcome.result === 'succeeded' : actions.size > 0 || approval?.state === 'approved';
}

const blameOf = (answer: ModelAnswer | null): string =>
  JSON.stringify(answer && [answer.culprit?.id, answer.changeId, answer.advice?.isHarmed]);

/** The model's first cause, or another culprit than the last message named. While a repair is judged, its result is the news. */
function causeNews({ knowledge, nowMs }: SummaryScope, incident: Incident): News | null {
  const { id, pendingRecovery, waitsFor } = incident;
  const answer = modelAnswerOf(knowledge, id);
  const told = knowledge.notifications.get(id)?.findLast(({ note }) => !isBlindSpotNotice(note));
  if (answer === null || told === undefined || pendingRecovery !== undefined || waitsFor != null) return null;
  if (blameOf(modelAnswerOf(knowledge, id, told.raisedAtMs)) === blameOf(answer)) return null;
  if ([lastDecision(knowledge, incident), lastModelDecision(knowledge, id)].some(isRepairing)) return null;
  if (answer.advice?.choices[0]?.target && Math.abs(nowMs - answer.atMs) < awaitsRepairMs) return null;
  const offered = offeredRepairOf(knowledge, incident);
  const decision = offered?.approval?.state === 'requested' ? offered : null;
  return {
    name: `cause-${answer.atMs}`,
    title: templated(phrase('The model has explained {0}'), id),
    decision,
    next: decision ? approvalLines(knowledge, decision) : [],
  };
}
