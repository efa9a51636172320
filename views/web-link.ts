import { type IncidentId, noIncident } from '../model/entity.ts';
import { t } from '../model/messages/language.ts';

/** The line that links to an incident in the web UI; none if the configuration does not say where readers reach it. */
export const incidentLinkLines = (pageUrl: string | undefined, id: IncidentId | null): string[] =>
  pageUrl === undefined || id === null || id === noIncident
    ? []
    : [t`Web UI: ${new URL(`/stories/${id}`, pageUrl).href}`];
