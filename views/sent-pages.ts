import { acknowledgementsOf } from '../agent/knowledge/acknowledgements.ts';
import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import { pagesOfIncident } from '../agent/knowledge/notifications.ts';
import type { IncidentId } from '../model/entity.ts';
import { t, translated } from '../model/messages/language.ts';
import { renderForDisplay } from '../model/messages/render.ts';
import { reasonCodes } from '../model/plans/reason-codes.ts';

/** One page to on-call about an incident. */
export interface PageView {
  readonly person: string;
  readonly atMs: number;
  /** Null until the page is acknowledged. */
  readonly acknowledgedAtMs: number | null;
  readonly acknowledgedBy: string | null;
  readonly why: string;
  /** False if no receiver was configured; absent if a receiver accepted the page. */
  readonly sent?: false;
}

/** Timeline entries for pages and acknowledgements. An acknowledgement that covers several pages appears once. */
export function pageTimelineEntries(pages: readonly PageView[]): { readonly atMs: number; readonly text: string }[] {
  const acknowledgements = new Map(
    pages.flatMap(({ acknowledgedAtMs: atMs, acknowledgedBy: by }) =>
      atMs === null ? [] : [[`${atMs} ${by}`, { atMs, text: t`acknowledged by ${by}` }]],
    ),
  );
  const sent = pages.filter((one) => one.sent !== false);
  return [
    ...sent.map(({ atMs, person, why }) => ({ atMs, text: t`paged ${person}: ${why}` })),
    ...acknowledgements.values(),
  ];
}

/**
 * The pages sent for an incident, oldest first. If the incident is a consequence of another one, that incident's pages
 * are included.
 */
export function incidentPages(knowledge: Knowledge, id: IncidentId): PageView[] {
  const root = knowledge.incidents.get(id)?.waitsFor ?? null;
  return [
    ...pagesAbout(knowledge, id),
    ...(root === null ? [] : pagesAbout(knowledge, root, t`about ${root}, `)),
  ].toSorted((a, b) => a.atMs - b.atMs);
}

/** The first page that was due while no receiver was configured. */
export function unsentPages(knowledge: Knowledge, id: IncidentId): PageView[] {
  const page = pagesOfIncident(knowledge, id).find(({ deliveries }) => deliveries.length === 0);
  if (page === undefined) return [];
  const { reason: cause, title } = page.note;
  const reason = cause ? `${cause.rule}: ${translated(reasonCodes[cause.code])}` : title;
  const why = t`a page was due, but no receiver is configured (set notify: in the configuration): ${reason}`;
  return [{ person: t`nobody`, atMs: page.raisedAtMs, acknowledgedAtMs: null, acknowledgedBy: null, why, sent: false }];
}

function pagesAbout(knowledge: Knowledge, id: IncidentId, about = ''): PageView[] {
  const pages = knowledge.calls.get(id) ?? [];
  const acknowledgements = pages.length === 0 ? [] : acknowledgementsOf(knowledge, id);
  return pages.map(({ to, atMs, rule, code }) => {
    const acknowledgement = acknowledgements.find((one) => one.atMs >= atMs);
    return renderForDisplay<PageView>({
      person: to.join(', ') || t`the default receivers`,
      atMs,
      acknowledgedAtMs: acknowledgement?.atMs ?? null,
      acknowledgedBy: acknowledgement?.by ?? null,
      why: `${about}${rule}: ${translated(reasonCodes[code])}`,
    });
  });
}
