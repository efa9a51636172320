import { randomUUID } from 'node:crypto';
import type { AgentState } from '../../agent/agent-state.ts';
import { awaitedForRecovery } from '../../agent/analyze/health/health.ts';
import { acknowledgementsOf } from '../../agent/knowledge/acknowledgements.ts';
import {
  isIncidentStillUnhealthy,
  isMutedOrSilenced,
  openListedIncidents,
} from '../../agent/knowledge/incident-queries.ts';
import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import { pagesOfIncident } from '../../agent/knowledge/notifications.ts';
import { owningTeamOf } from '../../agent/monitor/domains.ts';
import { isSourceSilent } from '../../agent/monitor/monitor.ts';
import { incidentPageKeyOf, pageRecordOf } from '../../agent/paging/outbox.ts';
import type { AgentShell } from '../../agent/shell.ts';
import { isDeliveryOutstanding, isNotificationDelivered, type Notification } from '../../model/alerts/paging.ts';
import { noIncident } from '../../model/entity.ts';
import { type Incident, isHighSeverity } from '../../model/incident.ts';
import { type DisplayLanguage, inLanguage } from '../../model/messages/language.ts';
import {
  faultEvidenceOf,
  incidentSubjectsOf,
  isSameFault,
  openIncidentAbout,
  outagePageKeyOf,
  outagePageOf,
} from './outage-incidents.ts';
import type { BacklogEntry, PageBacklog, StoredPages } from './page-backlog.ts';

/** How old an incident must be to be paged, in ms. With the lease's 30 s, that is the usual 50 s. */
const pageAfterMs = 20_000;
/** A standby may be cut off alone. It leaves a leader this long to repair the fault, or to page for it. */
const standbyPageAfterMs = 300_000;
/** How long no incident must match a page before it is resolved. A new leader needs time to find the fault again. */
const quietSecondsMax = 120;

/** Pages SEV1 and SEV2 while the store is away, and journals those pages afterwards. Called once a second. */
export class OutagePager {
  /** Whether another replica held the lease when the store was last reached. */
  hasOtherLeader = false;
  readonly #backlog: PageBacklog;
  readonly #language: DisplayLanguage;
  /** The entries whose rows are not durable yet, with the loop that wrote them. */
  readonly #recording = new WeakMap<BacklogEntry, AgentShell>();

  constructor(backlog: PageBacklog, language: DisplayLanguage = 'en') {
    this.#backlog = backlog;
    this.#language = language;
  }

  /** Takes over the last leader's current pages, whose rows may be lost. */
  keepPagesOf(known: Knowledge, seeing: AgentState): void {
    for (const pages of currentPagesOf(known, seeing, (id) => this.#backlog.get(id) !== undefined)) {
      const last = pages.notifications.at(-1)!;
      const kept = this.#backlog.get(pages.id)?.alert.notifications;
      if (!kept?.some(({ id, atMs }) => id === last.id && atMs >= last.atMs)) this.#backlog.put(pages);
    }
  }

  /** Notes the open pages outside the journal, so that they are resolved even if a restore loses their rows. */
  copyOpenPages(leader: AgentState): void {
    const copies = currentPagesOf(leader.knowledge, leader).flatMap((pages) => {
      const page = pages.notifications.find((one) => one.kind === 'page' && isNotificationDelivered(one));
      if (page === undefined) return [];
      // The text may quote logs, and erasure does not reach the copy. Its early time lets the journal's version win.
      const note = { ...page.note, text: page.note.title };
      const deliveries = page.deliveries.filter((one) => !isDeliveryOutstanding(one));
      return { ...pages, notifications: [{ ...page, atMs: page.raisedAtMs, note, deliveries }] };
    });
    this.#backlog.setCopies(copies);
  }

  /**
   * @param known what the journal said last
   * @param seeing the state of the loop that only monitors
   */
  withoutStore(known: Knowledge, seeing: AgentState, fault: () => string | null, nowMs: number): void {
    const seen = seeing.knowledge;
    const waitMs = this.hasOtherLeader ? standbyPageAfterMs : pageAfterMs;
    for (const incident of openListedIncidents(seen).filter(isHighSeverity)) {
      if (Math.abs(nowMs - incident.openedAtMs) < waitMs || !isIncidentStillUnhealthy(seen, incident)) continue;
      const subjects = incidentSubjectsOf(seen, incident);
      if (isMutedOrSilenced(seen, incident.id, nowMs) || this.#isPaged(subjects, nowMs)) continue;
      if (incident.waitsFor != null && isHighSeverity(seen.incidents.get(incident.waitsFor))) continue;
      const same = openIncidentAbout(known, subjects);
      if (same !== undefined && isAttended(known, same, nowMs)) continue;
      const key = same === undefined ? outagePageKeyOf(incident) : incidentPageKeyOf(known, same);
      const note = inLanguage(this.#language, () => outagePageOf(seeing, incident, fault() ?? ''));
      const about = { id: randomUUID(), key, subjects, team: teamOf(seeing, incident), isNumbered: same !== undefined };
      this.#backlog
        .put({ ...about, fault: faultEvidenceOf(seen, incident), notifications: [] })
        .alert.page({ ...note, key, incidentId: same?.id ?? null });
    }
    for (const entry of this.#backlog.all()) {
      if (!entry.isNumbered && entry.subjects.length > 0) resolveIfQuiet(entry, seeing, nowMs);
      // A leader that still works knows of acknowledgements, and escalates its own pages.
      if (!(entry.isNumbered && this.hasOtherLeader)) escalateIfDue(entry, known, seeing, nowMs);
      entry.alert.flush();
    }
  }

  /**
   * Hands each open page to the incident that it is about, which then escalates and resolves it under the same key.
   * Any other page is journalled once it has been resolved.
   */
  asLeader(shell: AgentShell, nowMs: number): void {
    const { knowledge } = shell.agent;
    for (const entry of this.#backlog.all()) {
      if (this.#recording.get(entry) === shell) continue;
      const isOpen = entry.subjects.length > 0 && entry.alert.openPage !== null;
      const owner = isOpen ? ownerOf(knowledge, entry) : undefined;
      const journalled = new Set([...knowledge.notifications.values()].flat().map(({ id }) => id));
      const missing = entry.alert.notifications.filter(({ id }) => !journalled.has(id));
      if (owner === undefined && missing.length > 0 && (isOpen || entry.alert.isDelivering)) {
        resolveIfQuiet(entry, shell.agent, nowMs);
        entry.alert.flush();
        continue;
      }
      this.#recording.set(entry, shell);
      shell.record(
        missing.flatMap((one) => recordsOf(one, owner)),
        () => this.#backlog.delete(entry.id),
      );
    }
  }

  /** A page that every receiver has rejected counts for five minutes. */
  #isPaged(subjects: readonly string[], nowMs: number): boolean {
    return this.#backlog.all().some(({ alert, subjects: paged }) => {
      const page = alert.openPage;
      if (page === null || !isHighSeverity(page.note) || !isSameFault(paged, subjects)) return false;
      const isFresh = page.deliveries.length === 0 || Math.abs(nowMs - page.raisedAtMs) < 300_000;
      return isFresh || alert.isDelivering || isNotificationDelivered(page);
    });
  }
}

/** The pages of each incident that is open, is still being delivered, or `isKept`. */
function currentPagesOf(known: Knowledge, seeing: AgentState, isKept?: (id: string) => boolean): StoredPages[] {
  return [...known.notifications].flatMap(([incidentId, all]) => {
    const incident = known.incidents.get(incidentId);
    const notifications = all.filter(({ kind }) => kind !== 'notice');
    const [first, last] = [notifications[0], notifications.at(-1)];
    if (incident === undefined || first === undefined || last === undefined) return [];
    if (incident.resolvedAtMs !== null && !last.deliveries.some(isDeliveryOutstanding) && !isKept?.(first.id))
      return [];
    const about = {
      subjects: incidentSubjectsOf(known, incident),
      fault: faultEvidenceOf(known, incident),
      team: teamOf(seeing, incident),
    };
    return { ...about, id: first.id, key: incidentPageKeyOf(known, incident), isNumbered: true, notifications };
  });
}

const teamOf = ({ monitor: { inventory } }: AgentState, { entity }: Incident) =>
  inventory && owningTeamOf(entity, inventory);

function isAttended(known: Knowledge, { id }: Incident, nowMs: number): boolean {
  return isMutedOrSilenced(known, id, nowMs) || acknowledgementsOf(known, id).at(-1)?.handsBack === false;
}

/** An incident has one key, so it takes over a page only if it has that key or none yet. */
function ownerOf(knowledge: Knowledge, { key, subjects }: BacklogEntry): Incident | undefined {
  const same = openIncidentAbout(knowledge, subjects);
  const isUnpaged =
    same !== undefined && pagesOfIncident(knowledge, same.id).length === 0 && !knowledge.calls.has(same.id);
  return (
    openListedIncidents(knowledge).find((one) => incidentPageKeyOf(knowledge, one) === key) ??
    (isUnpaged ? same : undefined)
  );
}

function escalateIfDue({ alert, subjects }: BacklogEntry, known: Knowledge, seeing: AgentState, nowMs: number): void {
  const seen = openIncidentAbout(seeing.knowledge, subjects);
  const same = openIncidentAbout(known, subjects);
  if (seen === undefined || !isIncidentStillUnhealthy(seeing.knowledge, seen)) return;
  if (isMutedOrSilenced(seeing.knowledge, seen.id, nowMs) || (same !== undefined && isAttended(known, same, nowMs)))
    return;
  alert.escalate(seeing.guard.policy);
}

const missingData: readonly string[] = ['awaits-inventory', 'awaits-source', 'awaits-samples'];

function resolveIfQuiet(entry: BacklogEntry, agent: AgentState, nowMs: number): void {
  const { knowledge, monitor } = agent;
  const { alert, subjects, fault = { signals: [] } } = entry;
  const awaited = awaitedForRecovery(agent, fault);
  // Without its signals, any source may be the one that showed the fault.
  const sources = fault.signals.length > 0 ? [] : monitor.integrations.filter(({ owns }) => owns.length > 0);
  const isBlind =
    awaited.some(({ code }) => missingData.includes(code)) ||
    sources.some(({ name }) => isSourceSilent(monitor, name, nowMs));
  entry.quietSeconds = isBlind || openIncidentAbout(knowledge, subjects) !== undefined ? 0 : entry.quietSeconds + 1;
  if (alert.openPage !== null && entry.quietSeconds >= quietSecondsMax && awaited.length === 0)
    alert.resolve(alert.openPage.note);
}

function recordsOf(sent: Notification, owner: Incident | undefined) {
  // The number of a decision that was never committed may have been given to another.
  const note = { ...sent.note, incidentId: owner?.id ?? null, decisionId: null };
  const notification = { ...sent, incidentId: owner?.id ?? noIncident, note };
  return [notification, ...(isNotificationDelivered(sent) ? pageRecordOf(notification) : [])];
}
