import type { IncidentId } from '../../model/entity.ts';
import { t } from '../../model/messages/language.ts';
import type { Brief } from '../../model/plans/brief.ts';
import { type Html, html } from '../../views/html/html.ts';
import { headlineHtml, incidentLink, type WebScreenProps } from './screen.ts';

export const briefLinkHtml = (id: IncidentId): Html => html`<a href="/stories/${id}/brief">${t`Read the brief`}</a>`;

/** @param brief as this viewer may read it; null for an unknown incident */
export function briefScreen({ knowledge, about }: WebScreenProps, brief: Brief | null): Html | null {
  const incident = knowledge.incidents.get(about as IncidentId);
  if (incident === undefined || brief === null) return null;
  const sections = brief.text.trim().split('\n\n');
  const blocks = sections.map(
    (section) => html`<div class="log" lang="en">${section.split('\n').map((line) => html`${line}`)}</div>`,
  );
  return html`${headlineHtml(t`Brief of ${incident.id}`)}<p class="lead">${incidentLink(knowledge, incident)}</p>${blocks}`;
}
