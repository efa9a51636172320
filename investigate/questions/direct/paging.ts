import { harmPagesAfterMs } from '../../../agent/analyze/incidents/timing.ts';
import { isUnattendedChange } from '../../../agent/knowledge/attempts.ts';
import { externalSilenceOf, listedIncidents } from '../../../agent/knowledge/incident-queries.ts';
import type { Incident } from '../../../model/incident.ts';
import { t } from '../../../model/messages/language.ts';
import { durationText, formatTimeOfDay } from '../../../model/text.ts';
import { dayMs } from '../../../model/time.ts';
import { notificationDeliveryText, notificationsView } from '../../../views/notifications.ts';
import { relatedIncidents } from '../../../views/query/related-incidents.ts';
import { incidentPages } from '../../../views/sent-pages.ts';
import { incidentTitle } from '../../../views/situation/titles.ts';
import { findIncidentByReference } from '../../tools/run-tool.ts';
import { type DirectAnswer, listText, type RecordQuery, subjectText } from './query.ts';

/** Why an incident did or did not page, from the journal's record of its pages. */
export function answerWhyPaged(query: RecordQuery): DirectAnswer {
  const incidents = askedIncidents(query);
  if (incidents.length === 0)
    return { answer: t`Nobody was paged, because the agent saw no incident of ${subjectText(query)} in the last day.` };
  const details = incidents.map((incident) => ({
    from: 'incidents' as const,
    id: incident.id,
    text: incidentTitle(query.knowledge, incident),
  }));
  const isLost = incidents.some(({ id }) => lastPageOf(query, id)?.delivered === false);
  const first = incidents[0]!.id;
  return {
    answer: `${listText(
      incidents.map((incident) => pagingText(query, incident)),
      '; ',
      2,
    )}.`,
    details,
    nextSteps: [
      ...(isLost ? [{ text: t`Send a test page to each receiver`, command: 'homeostat doctor --test-page' }] : []),
      { text: t`See the incident`, command: `homeostat incident show ${first}` },
    ],
  };
}

/** The open incidents, or else those of the last day, newest first. A small one counts too, since it may be the reason. */
function askedIncidents(query: RecordQuery): Incident[] {
  const { knowledge, reference, entities, nowMs, backMs } = query;
  const named = reference && findIncidentByReference(query, reference);
  if (named) return [named];
  if (entities[0] !== undefined) return relatedIncidents({ ...query, entity: entities[0] });
  const recent = listedIncidents(knowledge).filter(
    ({ resolvedAtMs, resolution }) => resolution !== 'merged' && nowMs - (resolvedAtMs ?? nowMs) < (backMs ?? dayMs),
  );
  const open = recent.filter(({ resolvedAtMs }) => resolvedAtMs === null);
  return (open.length > 0 && backMs === null ? open : recent).toReversed();
}

const lastPageOf = ({ knowledge }: RecordQuery, id: Incident['id']) =>
  notificationsView(knowledge, id).findLast(({ kind }) => kind === 'page');

function pagingText(query: RecordQuery, incident: Incident): string {
  const { id } = incident;
  const page = lastPageOf(query, id);
  if (page?.delivered === false)
    return t`A page for ${id} was due at ${formatTimeOfDay(page.raisedAtMs)}, but it was ${notificationDeliveryText(page)}`;
  const [sent] = incidentPages(query.knowledge, id);
  if (sent !== undefined) return t`${id} paged ${sent.person} at ${formatTimeOfDay(sent.atMs)}: ${sent.why}`;
  if (page !== undefined)
    return t`A page for ${id} was ${notificationDeliveryText(page)} at ${formatTimeOfDay(page.raisedAtMs)}`;
  return t`Nobody was paged for ${id}, because ${whyNoPage(query, incident)}`;
}

function whyNoPage({ knowledge, nowMs }: RecordQuery, incident: Incident): string {
  const { id, openedAtMs, resolvedAtMs, severity, decisionIds, waitsFor } = incident;
  const events = knowledge.controls.flatMap(({ event, incidentId }) => (incidentId === id ? event : []));
  if (events.includes('muted') || events.includes('silenced') || externalSilenceOf(knowledge, id, nowMs))
    return t`its pages were muted or silenced`;
  if (events.includes('owned')) return t`an operator had already taken it`;
  if (waitsFor) return t`it is a consequence of ${waitsFor}`;
  const own = decisionIds
    .flatMap((decisionId) => knowledge.decisions.get(decisionId) ?? [])
    .findLast(isUnattendedChange);
  if (own?.outcome === null) return t`the agent is repairing it alone, and a page waits for the result of ${own.id}`;
  if (own?.outcome.result === 'succeeded') return t`the agent repaired it alone (${own.id})`;
  const [lastedMs, after] = [(resolvedAtMs ?? nowMs) - openedAtMs, durationText(harmPagesAfterMs)];
  if (lastedMs >= harmPagesAfterMs) return t`it is a SEV${severity}, and was not seen to harm work for ${after} on end`;
  return resolvedAtMs === null
    ? t`it has lasted only ${durationText(lastedMs)}, and harm pages after ${after}`
    : t`it ended after ${durationText(lastedMs)}, and harm pages after ${after}`;
}
