import type { PageRecord } from '../../model/alerts/page-record.ts';
import type { IncidentId } from '../../model/entity.ts';
import { type Incident, isHighSeverity } from '../../model/incident.ts';
import { harmPagesAfterMs } from '../analyze/incidents/timing.ts';
import { acknowledgementsOf } from '../knowledge/acknowledgements.ts';
import { isBlindSpot, isBlindSpotOverdue } from '../knowledge/blind-spots.ts';
import { withPartIds } from '../knowledge/incident-queries.ts';
import type { Knowledge } from '../knowledge/knowledge.ts';
import { pagesOfIncident } from '../knowledge/notifications.ts';
import type { Policy } from '../policy/policy.ts';
import type { PagedGroup } from '../ports.ts';

/** How long a page or an acknowledgement stays valid. After that, escalation restarts at level 1. */
const escalationResetMs = 60 * 60_000;
/** How long before an incident opened a page may have been sent for another, and still count for it after a merge. */
const sharedPageMs = 2 * 60_000;

/**
 * The escalation level (from 1) to page for an incident now. Null if the incident is acknowledged or the last page has
 * not timed out.
 * An earlier page stands in neither for a more severe SEV1 or SEV2 page, nor for an outage that began after it.
 */
export function dueEscalationLevel(
  knowledge: Knowledge,
  { escalation }: Pick<Policy, 'escalation'>,
  { id, severity }: Pick<Incident, 'id' | 'severity'>,
  nowMs: number,
): number | null {
  const isRecent = ({ atMs }: { readonly atMs: number }) => Math.abs(nowMs - atMs) < escalationResetMs;
  const acknowledgement = acknowledgementsOf(knowledge, id).filter(isRecent).at(-1);
  if (acknowledgement?.handsBack === false) return null;
  // A page raised now must count as the last one, or it would be due again at once. So it follows an acknowledgement
  // from the same instant, or from the future after the clock was set back, and pages are ordered by level.
  const handedBackAtMs = acknowledgement?.atMs ?? Number.NEGATIVE_INFINITY;
  const followsHandBack = (atMs: number) => atMs >= handedBackAtMs || (handedBackAtMs > nowMs && atMs <= nowMs);
  const outageAtMs = newestOutageAtMs(knowledge, id, nowMs);
  const lastPage = raisedPages(knowledge, id)
    .filter(({ atMs }) => atMs >= outageAtMs)
    .filter(
      (page) =>
        isRecent(page) && followsHandBack(page.atMs) && (page.severity <= severity || !isHighSeverity({ severity })),
    )
    .toSorted((a, b) => (a.rung ?? 1) - (b.rung ?? 1))
    .at(-1);
  if (lastPage === undefined) return holdsBackBlindSpot(knowledge, { id, severity }, nowMs) ? null : 1;
  const next = (lastPage.rung ?? 1) + 1;
  const level = escalation[next - 1];
  return level !== undefined && Math.abs(nowMs - lastPage.atMs) >= level.afterMs ? next : null;
}

/** When the latest of an incident's SLIs began to lose most of its work, of those that have done so for long enough to page. */
function newestOutageAtMs({ incidents, signals }: Knowledge, id: IncidentId, nowMs: number): number {
  const outages = (incidents.get(id)?.signalIds ?? [])
    .flatMap((signalId) => signals.get(signalId) ?? [])
    .filter(({ kind, severity }) => kind === 'bad-work' && severity === 'critical')
    // An outage that comes and goes keeps its first date, so its reader is not paged for each return.
    .filter(({ flappedMs, outageSinceMs }) => !flappedMs || outageSinceMs !== undefined)
    .map(({ sinceMs, outageSinceMs = sinceMs }) => outageSinceMs);
  return Math.max(...outages.filter((sinceMs) => nowMs - sinceMs >= harmPagesAfterMs));
}

/** Lost telemetry pages late, and once. A page that is more severe than its incident is about something else. */
function holdsBackBlindSpot(
  knowledge: Knowledge,
  { id, severity }: Pick<Incident, 'id' | 'severity'>,
  nowMs: number,
): boolean {
  const incident = knowledge.incidents.get(id);
  if (incident === undefined || severity < incident.severity || !isBlindSpot(knowledge, incident)) return false;
  return !isBlindSpotOverdue(knowledge, incident, nowMs) || raisedPages(knowledge, id).length > 0;
}

type RaisedPage = Pick<PageRecord, 'atMs' | 'severity' | 'rung'>;

/**
 * The pages sent to on-call for an incident and for those that were merged into it, oldest first. A page from long before
 * the incident opened does not count, because its reader knows nothing of the fault that has come since.
 */
export function raisedPages(knowledge: Knowledge, id: IncidentId): RaisedPage[] {
  const fromMs = (knowledge.incidents.get(id)?.openedAtMs ?? 0) - sharedPageMs;
  const pagesOf = (one: IncidentId) => {
    // A page can be dated after its incident was merged only if the clock was set back, so its age is unknown.
    const mergedAtMs = knowledge.incidents.get(one)?.resolvedAtMs ?? Number.POSITIVE_INFINITY;
    return ownPages(knowledge, one).filter(({ atMs }) => one === id || (atMs >= fromMs && atMs <= mergedAtMs));
  };
  return withPartIds(knowledge, id)
    .flatMap(pagesOf)
    .toSorted((a, b) => a.atMs - b.atMs);
}

/** Each page is dated when it was raised, so that slow delivery does not delay escalation. */
function ownPages(knowledge: Knowledge, id: IncidentId): RaisedPage[] {
  const sent = pagesOfIncident(knowledge, id).map(({ raisedAtMs, note: { severity, rung = 1 } }) => ({
    atMs: raisedAtMs,
    severity,
    rung,
  }));
  return [...(knowledge.calls.get(id) ?? []).filter(({ pageId }) => pageId === undefined), ...sent];
}

/** The recipients at a 1-based escalation level. */
export function pageRecipientsOf(
  { escalation, people }: Pick<Policy, 'escalation' | 'people'>,
  level: number,
): PagedGroup[] {
  return (escalation[level - 1]?.to ?? []).map((group) => {
    const slackGroup = people[group]?.slackGroup;
    return slackGroup === undefined ? { group } : { group, slackGroup };
  });
}
