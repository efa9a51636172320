import type { IncidentId } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import { phrase } from '../../model/messages/language.ts';
import { type Statement, statement, templated } from '../../model/statement.ts';
import type { AgentNotification } from '../core.ts';
import { approvalLines } from '../knowledge/briefing/offers.ts';
import { summarizeFault } from '../knowledge/briefing/summary.ts';
import { summaryLines, summaryRows } from '../knowledge/briefing/summary-rows.ts';
import type { Knowledge } from '../knowledge/knowledge.ts';
import { lastModelDecision } from '../knowledge/model-decisions.ts';
import { pagesOfIncident } from '../knowledge/notifications.ts';

/* These texts are journalled, so they hold none of the model's words. The daemon adds those as it sends them. */

/** The lines of a notice about the model's draft that awaits approval. */
function describeWaitingDraft(knowledge: Knowledge, incidentId: IncidentId): Statement[] {
  const decision = lastModelDecision(knowledge, incidentId);
  if (decision?.approval?.state !== 'requested') return [];
  const subject = { incident: undefined, decision };
  const summary = summarizeFault({ knowledge, nowMs: decision.approval.atMs }, subject);
  return summaryLines(summaryRows(summary, approvalLines(knowledge, decision)));
}

/** The notice that is due about an investigation that has ended: its findings, its draft, or the draft's expiry. */
export function investigationNotice(
  knowledge: Knowledge,
  { id, openedAtMs, title }: Incident,
): AgentNotification | null {
  const news = latestNews(knowledge, id);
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
    decisionId: news.decisionId ?? null,
    reason: null,
  };
}

function latestNews(knowledge: Knowledge, id: IncidentId) {
  const last = knowledge.drafts.get(id)?.at(-1);
  if (!last?.draft?.investigation) return null;
  if (last.result !== 'used') {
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
  const { id: decisionId, approval } = lastModelDecision(knowledge, id) ?? {};
  const about = { name: `${decisionId}-${approval?.state}`, decisionId };
  if (approval?.state === 'requested')
    return {
      ...about,
      title: templated(phrase('A repair for {0} awaits approval'), id),
      lines: describeWaitingDraft(knowledge, id),
    };
  if (approval?.state !== 'expired') return null;
  const lines = [statement('command', { command: `homeostat plan draft ${id}` })];
  return { ...about, title: templated(phrase('The repair for {0} expired without an answer'), id), lines };
}
