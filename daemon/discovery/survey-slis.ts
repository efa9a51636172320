import { applicationOf, listApplications } from '../../agent/monitor/slis/applications.ts';
import { countAccessLine, ingestAccessLogs } from '../../agent/monitor/slis/ingest-access-logs.ts';
import { ingestWork } from '../../agent/monitor/slis/ingest-work.ts';
import { idNamed } from '../../model/cluster/entity-alias.ts';
import type { SurveyedSli } from '../../model/telemetry/metric-survey.ts';
import type { Sli, WorkCounts } from '../../model/telemetry/sli.ts';
import { minuteMs } from '../../model/time.ts';
import { type JoinedScans, serviceIdOf } from './join-scans.ts';
import { countLogLines, presentMs } from './work-lines.ts';

export interface SliSurvey {
  /** Each with its present value. */
  readonly slis: readonly (Sli & WorkCounts)[];
  readonly applicationsWithoutSli: readonly string[];
}

/**
 * Feeds what the scans counted to their monitor, so that it finds the SLIs that the agent will have.
 * @param more the counts of probes and direct scrapes
 * @param withSlo the workloads that have an SLO of events, which no scan counts
 */
export function surveySlis(
  joined: JoinedScans,
  more: readonly SurveyedSli[],
  withSlo: readonly string[] = [],
): SliSurvey {
  const { monitor, logs, sources, nowMs } = joined;
  for (const line of logs) countAccessLine(monitor, line, 'engine', nowMs);
  // No more lines will come, so the newest period is complete too.
  ingestAccessLogs(monitor, nowMs + minuteMs);
  const rows = [...sources.flatMap(({ result }) => result.metrics?.slis ?? []), ...more, ...countLogLines(joined)];
  for (const [index, { workload, instance, measure, good, bad }] of rows.entries()) {
    const id = idNamed([monitor.observedInventory ?? {}], 'instance', instance ?? '') ?? '';
    const subject = { entity: { kind: 'instance', id }, workloadId: serviceIdOf(joined, workload) } as const;
    const period = { reporter: String(index), fromMs: nowMs - presentMs, observedAtMs: nowMs };
    // No scan lists the jobs under `scrape`. The agent makes a workload of each, even without an engine.
    const trust = monitor.observedInventory === null ? 'engine' : 'queried';
    ingestWork(monitor, { kind: 'work', source: 'scan', measure, good, bad, ...subject, ...period }, trust);
  }
  const applications = listApplications(monitor);
  const covered = withSlo.map((id) => applicationOf(monitor, id));
  return {
    slis: applications
      .flatMap(({ slis }) => slis)
      .map((sli) => ({ ...sli, ...monitor.work.count(sli.id, { fromMs: nowMs - presentMs, toMs: Infinity }) })),
    applicationsWithoutSli: applications.flatMap(({ name, slis }) =>
      slis.length > 0 || covered.includes(name) ? [] : name,
    ),
  };
}
