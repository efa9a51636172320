import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import { redactText } from '../agent/knowledge/redact.ts';
import { partsOf, runsInWaves } from '../agent/knowledge/storms.ts';
import { addFindings } from '../investigate/incidents/page-findings.ts';
import type { Notification } from '../model/alerts/paging.ts';
import { inOwnNames } from '../model/incidents/own-names.ts';
import { inLanguage, type Language } from '../model/messages/language.ts';
import { outcomeLabelOf } from '../model/messages/outcome-label.ts';
import { renderForDisplay } from '../model/messages/render.ts';
import type { Outcome } from '../model/outcome.ts';
import { planTitleOf } from '../model/plans/plan-title.ts';
import { type Statement, templated } from '../model/statement.ts';
import type { Announcement, DaemonOptions } from './daemon-options.ts';
import type { LiveAgentApi } from './live-api.ts';

/** A notification is journaled before it is sent, and again after each answer of a receiver. */
const isFirstRecord = ({ atMs, raisedAtMs, deliveries }: Notification): boolean =>
  atMs === raisedAtMs && deliveries.every(({ attempts }) => attempts === 0);

/** No message is sent for the result of an approved repair, unless it needs a person. Whoever watches the output waits for it. */
function resultOf(knowledge: Knowledge, outcome: Outcome, language: Language = 'en'): Announcement | null {
  const decision = knowledge.decisions.get(outcome.decisionId);
  if (decision?.approval?.state !== 'approved') return null;
  // The result of a storm's request stands for those of its plans.
  const hasRun = [decision, ...partsOf(knowledge, decision.plan)].some(({ actions }) => actions.size > 0);
  if (!hasRun || runsInWaves(knowledge, decision.plan)) return null;
  const { decisionId, incidentId, atMs, why } = outcome;
  const named = inOwnNames(planTitleOf(decision.plan), knowledge.incidents.get(incidentId)?.namePrefix);
  const title = templated('{0} {1} ({2})', decisionId, named, templated(outcomeLabelOf(outcome)));
  const line = (text: Statement) => inLanguage(language, () => redactText(renderForDisplay(text)));
  const note = { severity: 4, title: line(title), text: line(why), incidentId, decisionId, reason: null } as const;
  return { kind: 'notice', raisedAtMs: atMs, note };
}

/**
 * Reports each page, notice and resolve message, and the result of each approved repair, on the agent's own output, so that it
 * can be read also where no receiver is configured.
 * @returns a function that stops this
 */
export function announceNotifications(
  api: Pick<LiveAgentApi, 'onRow' | 'investigator' | 'knowledge'>,
  { config, logger, shadows, onNotification }: Pick<DaemonOptions, 'config' | 'logger' | 'shadows' | 'onNotification'>,
): () => void {
  const announce = (announcement: Announcement) => {
    const { kind, note } = announcement;
    const { incidentId, severity, title, text } = note;
    // Like the journal, the log may have readers who must not see the model's findings.
    if (onNotification === undefined) logger.info({ notification: kind, incidentId, severity, text }, title);
    else onNotification({ ...announcement, note: addFindings(note, api.investigator, config.language) });
  };
  return api.onRow(({ record }) => {
    if (shadows) return;
    if (record.type === 'notification' && isFirstRecord(record)) announce(record);
    const result = record.type === 'outcome' ? resultOf(api.knowledge(), record, config.language) : null;
    if (result !== null) announce(result);
  });
}
