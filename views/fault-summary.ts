import { offeredRepairOf } from '../agent/knowledge/briefing/offers.ts';
import { type FaultSummary, summarizeFault } from '../agent/knowledge/briefing/summary.ts';
import { type SummaryKey, summaryRows } from '../agent/knowledge/briefing/summary-rows.ts';
import type { SummarySubject } from '../agent/knowledge/briefing/summary-subject.ts';
import { applicationsOfIncident, withoutWorkOfOthers } from '../agent/knowledge/briefing/work-impacts.ts';
import type { DecisionId } from '../model/entity.ts';
import type { Incident } from '../model/incident.ts';
import { renderForDisplay } from '../model/messages/render.ts';
import { statement } from '../model/statement.ts';
import { impactsOfIncident } from './situation/impacts.ts';
import type { SituationSources } from './situation/sources.ts';

/** One labelled row of a fault's summary, in the reader's language, and escaped. */
export interface FaultSummaryRow {
  readonly key: SummaryKey;
  readonly label: string;
  readonly lines: readonly string[];
}

/** The summary of an open incident, as its page has it. */
export interface FaultSummaryView {
  /** The repair that it describes. */
  readonly decisionId: DecisionId | null;
  readonly rows: readonly FaultSummaryRow[];
}

const otherImpactsMax = 2;

/** Summarizes a fault from what a front end can read. */
export function faultSummaryOf(
  sources: SituationSources,
  subject: Pick<SummarySubject, 'incident' | 'decision' | 'cause'>,
): FaultSummary {
  const { incident } = subject;
  if (incident?.resolvedAtMs !== null) return summarizeFault(sources, subject);
  const impacts = impactsOfIncident(sources, incident)
    .filter(({ sliId }) => sliId === undefined)
    .slice(0, otherImpactsMax)
    .map(({ title, detail }) => statement('about', { what: title, why: detail }));
  const work = applicationsOfIncident(sources.status?.applications ?? [], sources.inventory, incident);
  return summarizeFault(sources, {
    ...subject,
    impacts,
    applications: withoutWorkOfOthers(work, incident, sources.knowledge.incidents.values()),
    logLines: sources.logLinesOf?.(incident.id).map((line) => ({ ...line, source: line.entity })) ?? [],
  });
}

/** A front end shows a written plan's text with its step, where nothing wraps or cuts it. */
export const faultSummaryRowsOf = (summary: FaultSummary): FaultSummaryRow[] =>
  renderForDisplay(summaryRows(summary).filter(({ key }) => key !== 'written'));

export function faultSummaryView(
  sources: SituationSources,
  incident: Incident,
  decision = offeredRepairOf(sources.knowledge, incident),
): FaultSummaryView {
  return {
    decisionId: decision?.id ?? null,
    rows: faultSummaryRowsOf(faultSummaryOf(sources, { incident, decision })),
  };
}
