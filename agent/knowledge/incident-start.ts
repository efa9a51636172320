import type { Incident } from '../../model/incident.ts';
import type { Knowledge } from './knowledge-types.ts';
import { likelyChangesOf } from './undo-queries.ts';

/**
 * The one start time that pages, screens and reports give for an incident: that of its first symptom, but never before
 * its known cause. A count of work covers a whole scrape interval, which can begin before the fault.
 */
export function incidentStartMs(knowledge: Knowledge, { id, openedAtMs }: Incident): number {
  const { firstSymptomAtMs = openedAtMs, exitAtMs } = knowledge.histories.get(id) ?? {};
  const causeAtMs = likelyChangesOf(knowledge, id)[0]?.atMs ?? exitAtMs;
  return causeAtMs !== undefined && causeAtMs <= openedAtMs ? Math.max(firstSymptomAtMs, causeAtMs) : firstSymptomAtMs;
}
