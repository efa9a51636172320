import type { Notifier } from '../../agent/ports.ts';
import type { DecisionId, IncidentId } from '../../model/entity.ts';
import { type Incident, isHighSeverity } from '../../model/incident.ts';
import { t } from '../../model/messages/language.ts';
import type { AgentRecord, JournalRow } from '../../model/record.ts';
import type { FinishedSimulation } from '../run.ts';

/** Maximum time that a high-severity incident may be unhandled, ms. */
const unhandledMaxMs = 60_000;
/** After a merge, a page counts for an incident that opened up to this long after it, ms. */
const sharedPageMs = 120_000;

export const alwaysSucceedingPager: Notifier = { name: 'pager', notify: (_note, done) => done(true, 'heard') };

/**
 * Checks paging over a whole run (invariant I15). No high-severity incident may go unhandled, and nobody may be paged
 * if nothing is wrong.
 */
export function pagingViolations({ world, rows }: FinishedSimulation): string[] {
  const isControl = world.scenario.expect.causes.length === 0;
  const pages = rows.flatMap(({ record }) => (record.type === 'call' ? record.incidentId : []));
  const falsePages = isControl
    ? pages.map((id) => t`I15: the on-call was paged about ${id}, and nothing was wrong`)
    : [];
  return [...unhandledIncidents(rows, world.startMs, world.endMs), ...falsePages];
}

/**
 * Finds SEV1 and SEV2 incidents that went over a minute without remediation or a page (invariant I15). Uses only the
 * journal, not the agent's own logic.
 * @param rowsBefore number of leading rows that are replayed for their state but not checked
 * @returns one message per unhandled incident
 */
export function unhandledIncidents(
  rows: readonly JournalRow[],
  fromMs: number,
  untilMs: number,
  rowsBefore = 0,
): string[] {
  const tracker = new AttendanceTracker();
  for (const { record } of rows.slice(0, rowsBefore)) tracker.observe(record);
  tracker.update(fromMs);
  for (const { atMs, record } of rows.slice(rowsBefore)) {
    tracker.check(atMs);
    tracker.observe(record);
    tracker.update(atMs);
  }
  tracker.check(untilMs);
  return [...tracker.violations.values()];
}

/** Tracks from the journal rows which incidents are being attended to. */
class AttendanceTracker {
  readonly violations = new Map<IncidentId, string>();
  readonly #open = new Map<IncidentId, Incident>();
  readonly #raised = new Set<string>();
  /** The storm of each fault that has one. */
  readonly #stormIds = new Map<IncidentId, IncidentId>();
  /** Decisions that have acted and have no outcome yet, with their incidents. */
  readonly #underWay = new Map<DecisionId, IncidentId>();
  /** Incidents that an operator knows about. Each counts as attended until the given time, Unix ms. */
  readonly #knownUntilMs = new Map<IncidentId, number>();
  /** When each incident was last paged or taken over, and which others were open then. */
  readonly #told = new Map<IncidentId, { readonly atMs: number; readonly open: ReadonlySet<IncidentId> }>();
  readonly #unhandledSinceMs = new Map<IncidentId, number>();

  observe(record: AgentRecord): void {
    switch (record.type) {
      case 'signal':
        if (record.clearedAtMs === null) this.#raised.add(record.id);
        else this.#raised.delete(record.id);
        return;
      case 'incident':
        if (record.stormId !== undefined) this.#stormIds.set(record.id, record.stormId);
        else this.#stormIds.delete(record.id);
        for (const faultId of record.storm?.faultIds ?? []) this.#inherit(record, faultId);
        if (record.resolvedAtMs === null) this.#open.set(record.id, record);
        else this.#open.delete(record.id);
        for (const mergedId of record.mergedIds ?? []) this.#inherit(record, mergedId);
        return;
      case 'action':
        this.#underWay.set(record.decisionId, record.incidentId);
        return;
      case 'outcome':
        this.#underWay.delete(record.decisionId);
        return;
      case 'call':
        this.#tell(record.incidentId, record.atMs);
        return;
      case 'approval':
        // An operator who rejects the plan takes responsibility for the incident, so it counts as attended. After an
        // approval, the agent is still responsible.
        if (record.state === 'rejected') this.#tell(record.incidentId, record.atMs);
        return;
      case 'control':
        if (record.incidentId !== null && record.person !== null)
          this.#tell(record.incidentId, record.atMs, record.untilMs);
        return;
      default:
        return;
    }
  }

  #tell(id: IncidentId, atMs: number, untilMs?: number | null): void {
    this.#knownUntilMs.set(id, untilMs ?? Number.POSITIVE_INFINITY);
    this.#told.set(id, { atMs, open: new Set(this.#open.keys()) });
  }

  /** An operator who knows of a merged incident knows of the one that continues it, unless that began much later. */
  #inherit({ id, openedAtMs }: Incident, mergedId: IncidentId): void {
    const told = this.#told.get(mergedId);
    if (told === undefined || (!told.open.has(id) && Math.abs(openedAtMs - told.atMs) > sharedPageMs)) return;
    this.#knownUntilMs.set(id, Math.max(this.#knownUntilMs.get(id) ?? 0, this.#knownUntilMs.get(mergedId) ?? 0));
  }

  /** Starts or clears the unhandled timer of each open incident. */
  update(nowMs: number): void {
    for (const id of this.#unhandledSinceMs.keys()) if (!this.#open.has(id)) this.#unhandledSinceMs.delete(id);
    for (const incident of this.#open.values()) {
      if (!this.#isUnhandled(incident, nowMs)) this.#unhandledSinceMs.delete(incident.id);
      else if (!this.#unhandledSinceMs.has(incident.id)) this.#unhandledSinceMs.set(incident.id, nowMs);
    }
  }

  check(nowMs: number): void {
    for (const [id, sinceMs] of this.#unhandledSinceMs) {
      const unhandledMs = nowMs - sinceMs;
      if (unhandledMs <= unhandledMaxMs) continue;
      this.violations.set(id, t`I15: ${id} was unhandled for ${Math.round(unhandledMs / 1_000)} s without a page`);
    }
  }

  #isUnhandled(incident: Incident, nowMs: number): boolean {
    if (!isHighSeverity(incident) || !incident.signalIds.some((id) => this.#raised.has(id))) return false;
    const root = incident.waitsFor ?? null;
    return !this.#isAttended(incident.id, nowMs) && (root === null || !this.#isAttended(root, nowMs));
  }

  #isAttended(id: IncidentId, nowMs: number): boolean {
    // A storm is one incident, so what attends to it attends to each of its faults.
    const wholeOf = (one: IncidentId) => this.#stormIds.get(one) ?? one;
    const isKnown = [id, wholeOf(id)].some((one) => (this.#knownUntilMs.get(one) ?? 0) > nowMs);
    return isKnown || this.#underWay.values().some((one) => wholeOf(one) === wholeOf(id));
  }
}
