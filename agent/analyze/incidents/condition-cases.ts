import { entityKey } from '../../../model/entity.ts';
import { isCondition } from '../../../model/signal.ts';
import type { Topology } from '../../monitor/topology.ts';
import type { SignalGroup } from './anchor.ts';
import type { Case, IncidentBook } from './book.ts';
import { ownersOf, reachOf } from './coverage.ts';
import { isTrouble } from './gravity.ts';

/** Anybody who can make a process log a line can raise a suspected condition (docs/adr/0027). */
const suspectedPerHourMax = 12;
const hourMs = 3_600_000;

/** Whether a group may open an incident; one that rests on log text alone is counted against the hourly limit. */
export function admitSuspected(book: IncidentBook, { signals, lead }: SignalGroup, nowMs: number): boolean {
  if (!lead?.suspected || isTrouble(signals.filter(({ condition }) => !condition?.suspected))) return true;
  book.suspectedAtMs = book.suspectedAtMs.filter((atMs) => Math.abs(nowMs - atMs) < hourMs);
  if (book.suspectedAtMs.length >= suspectedPerHourMax) return false;
  book.suspectedAtMs.push(nowMs);
  return true;
}

/**
 * Of the cases that share a signal with a condition's group, those that it continues. One that is about something wider
 * hands the shared signals over and goes on without them, or every fault on a busy node would become one incident.
 */
export function casesContinued(held: readonly Case[], group: SignalGroup, topology: Topology): readonly Case[] {
  if (group.lead === undefined || group.lead.security !== undefined) return held;
  const conditions = group.signals.filter(isCondition);
  const reach = new Set(conditions.flatMap(({ condition }) => reachOf(condition)));
  const ids = new Set(group.signals.map(({ id }) => id));
  const continued = held.filter(
    ({ incident, signals }) =>
      conditions.some(({ id }) => signals.has(id)) ||
      ownersOf(incident.entity, topology).some((key) => reach.has(key) || key === entityKey(group.anchor)) ||
      signals.keys().every((id) => ids.has(id)),
  );
  for (const other of held.filter((one) => !continued.includes(one))) {
    for (const id of ids) other.signals.delete(id);
    other.incident = { ...other.incident, signalIds: other.incident.signalIds.filter((id) => !ids.has(id)) };
  }
  return continued;
}
