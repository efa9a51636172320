import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import { recallAll } from '../agent/knowledge/recall.ts';
import { incidentIdOfNumber, numberOfId } from '../agent/knowledge/summaries.ts';
import type { IncidentId } from '../model/entity.ts';
import { type IncidentSummary, incidentsView } from './incident.ts';

export const incidentPageSize = { usual: 100, max: 1_000 };

export interface IncidentPageQuery {
  readonly state: 'open' | 'resolved' | 'all';
  /** Counts resolved incidents only: the first page has every open one. */
  readonly limit: number;
  readonly before?: string | undefined;
}

export interface IncidentPage {
  readonly incidents: readonly IncidentSummary[];
  /** The `before` of the next page. Absent on the last one. */
  readonly next?: string;
}

export function incidentPage(
  knowledge: Knowledge,
  { state, limit, before }: IncidentPageQuery,
  nowMs: number,
): IncidentPage {
  const found = state === 'open' ? { knowledge, ids: [] } : resolvedBefore(knowledge, before, limit + 1);
  const shown = new Set(found.ids.slice(0, limit));
  const showsOpen = state !== 'resolved' && before === undefined;
  return {
    incidents: incidentsView(found.knowledge, nowMs, ({ id, resolvedAtMs }) =>
      resolvedAtMs === null ? showsOpen : shown.has(id),
    ),
    ...(found.ids.length > limit && { next: found.ids[limit - 1] }),
  };
}

/** At least `count` resolved incidents if there are so many, newest first. Erased ones leave gaps in the numbers. */
function resolvedBefore(recent: Knowledge, before: string | undefined, count: number) {
  const ids: IncidentId[] = [];
  let knowledge = recent;
  let number = Math.min(recent.lastIncidentNumber, before === undefined ? Infinity : numberOfId(before) - 1);
  for (let size = count; number > 0 && ids.length < count; size = Math.max(count - ids.length, 100)) {
    const batch = Array.from({ length: Math.min(size, number) }, () => incidentIdOfNumber(number--));
    knowledge = recallAll(knowledge, batch);
    const found = batch.flatMap((id) => knowledge.incidents.get(id) ?? []);
    ids.push(...found.flatMap(({ id, resolvedAtMs, stormId }) => (resolvedAtMs === null || stormId ? [] : id)));
  }
  return { knowledge, ids };
}
