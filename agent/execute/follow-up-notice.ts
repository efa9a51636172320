import type { DecisionId, IncidentId } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import { phrase } from '../../model/messages/language.ts';
import { type Statement, statement, templated } from '../../model/statement.ts';
import type { AgentNotification } from '../core.ts';
import { approvalLines, offeredRepairOf } from '../knowledge/briefing/offers.ts';
import { summarizeFault } from '../knowledge/briefing/summary.ts';
import { summaryLines, summaryRows } from '../knowledge/briefing/summary-rows.ts';
import { isWrittenOfferPaged } from '../knowledge/briefing/written-offer-page.ts';
import type { Decision, Knowledge } from '../knowledge/knowledge.ts';
import { lastModelDecision } from '../knowledge/model-decisions.ts';
import { pagesOfIncident } from '../knowledge/notifications.ts';

/* These texts are journalled, so they hold none of the model's words. The daemon adds those as it sends them. */

interface News {
  /** Tells it from the other news of its incident. */
  readonly name: string;
  readonly title: Statement;
  readonly lines: readonly Statement[];
  readonly decisionId: DecisionId | null;
}

/** The news that a repair awaits approval, with its summary. */
function waitingRepairNews(knowledge: Knowledge, decision: Decision, nowMs: number): News {
  const summary = summarizeFault({ knowledge, nowMs }, { incident: undefined, decision });
  return {
    name: `${decision.id}-requested`,
    title: templated(phrase('A repair for {0} awaits approval'), decision.plan.incidentId),
    lines: summaryLines(summaryRows(summary, approvalLines(knowledge, decision))),
    decisionId: decision.id,
  };
}

/** Whoever was paged must hear of a repair that has been offered since. A repeated offer of the same actions is no news. */
function laterRepairNews(knowledge: Knowledge, incident: Incident): News | null {
  if (pagesOfIncident(knowledge, incident.id).length === 0) return null;
  const decision = offeredRepairOf(knowledge, incident);
  if (decision?.approval?.state !== 'requested' || decision.plan.proposal !== undefined) return null;
  const actionsOf = (id: DecisionId | null) =>
    JSON.stringify(id && knowledge.decisions.get(id)?.plan.steps.map(({ action }) => [action.name, action.target]));
  const isTold = knowledge.notifications
    .get(incident.id)
    ?.some(({ note }) => actionsOf(note.decisionId) === actionsOf(decision.id));
  return isTold ? null : waitingRepairNews(knowledge, decision, decision.approval.atMs);
}

/** The notice that is due about the end of an investigation, or about a repair that no page has described. */
export function followUpNotice(knowledge: Knowledge, incident: Incident): AgentNotification | null {
  const { id, openedAtMs, title } = incident;
  if (isWrittenOfferPaged(knowledge, incident)) return null;
  const news = laterRepairNews(knowledge, incident) ?? investigationNews(knowledge, id);
  if (news === null) return null;
  const key = `${id}-${openedAtMs}-${news.name}`;
  if (knowledge.notifications.get(id)?.some(({ note }) => note.key === key)) return null;
  return {
    kind: 'notice',
    key,
    severity: 4,
    title: statement('each', { all: [news.title, title] }),
    text: [...news.lines, statement('command', { command: `homeostat incident show ${id}` })],
    incidentId: id,
    decisionId: news.decisionId,
    reason: null,
  };
}

function investigationNews(knowledge: Knowledge, id: IncidentId): News | null {
  const last = knowledge.drafts.get(id)?.at(-1);
  if (!last?.draft?.investigation) return null;
  const decision = lastModelDecision(knowledge, id);
  const hasExpiredSince = decision?.approval?.state === 'expired' && decision.approval.atMs >= last.atMs;
  if (last.result !== 'used' && !hasExpiredSince) {
    // Whoever is paged later reads the findings in the page.
    const wasPaged = pagesOfIncident(knowledge, id).some(({ raisedAtMs }) => raisedAtMs < last.atMs);
    if (!wasPaged || (last.draft.retryAtMs !== undefined && last.result !== 'late')) return null;
    return {
      name: `investigation-${last.draft.number}`,
      title: templated(phrase('The investigation of {0} has ended'), id),
      lines: [],
      decisionId: null,
    };
  }
  if (decision?.approval?.state === 'requested') return waitingRepairNews(knowledge, decision, decision.approval.atMs);
  if (decision?.approval?.state !== 'expired') return null;
  return {
    name: `${decision.id}-expired`,
    title: templated(phrase('The repair for {0} expired without an answer'), id),
    lines: [statement('command', { command: `homeostat plan draft ${id}` })],
    decisionId: decision.id,
  };
}
