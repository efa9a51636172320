import { type IncidentId, noIncident } from '../model/entity.ts';
import { t } from '../model/messages/language.ts';

/** The address of an incident in the web UI; null if the configuration does not say where readers reach it. */
export const incidentUrl = (pageUrl: string | undefined, id: IncidentId | null): string | null =>
  pageUrl === undefined || id === null || id === noIncident ? null : new URL(`/stories/${id}`, pageUrl).href;

/** The line that links to an incident, if it has an address. */
export function incidentLinkLines(pageUrl: string | undefined, id: IncidentId | null): string[] {
  const url = incidentUrl(pageUrl, id);
  return url === null ? [] : [t`Web UI: ${url}`];
}
