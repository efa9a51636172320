import { watchedByExporter } from '../../../model/cluster/entity-alias.ts';
import { flatMap } from '../../../model/collections/flat-map.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { type Instance, isInstanceReady } from '../../../model/inventory.ts';
import { statement } from '../../../model/statement.ts';
import { minuteMs } from '../../../model/time.ts';
import { findSeries } from '../../monitor/series-store.ts';
import type { AnalysisContext, Finding } from '../signals/finding.ts';
import { historyMs, levelsOf, recentLevels, type ServiceScope } from './readings.ts';
import { workloadRef } from './service-graph.ts';
import { trailingRun } from './symptoms.ts';

const metric = 'scrape.up';
/** Three scrapes, 15 s apart. */
const lastsMs = 28_000;
/** A failure this soon after a start may mean that the process has not answered yet. It then gets `startUpMs`. */
const afterStartMs = 45_000;
const startUpMs = 3 * minuteMs;

/** The scrapes that have failed in a row until now. */
function failedScrapes(scope: ServiceScope, entity: EntityRef) {
  const id = findSeries(scope.monitor.series, entity, metric);
  if (id === null || recentLevels(scope, id).length === 0) return [];
  return trailingRun(levelsOf(scope, id, scope.nowMs - historyMs, scope.nowMs), (up) => up === 0);
}

/** Since when a running instance has not answered its scrapes. Where there is a health check, that decides instead. */
export function unansweredSinceMs(scope: ServiceScope, { id, state, ready, startedAtMs }: Instance): number | null {
  if (state !== 'running' || ready !== null) return null;
  const failed = failedScrapes(scope, { kind: 'instance', id });
  const [first, last] = [failed[0], failed.at(-1)];
  if (first === undefined || last === undefined) return null;
  const sinceMs =
    startedAtMs !== null && first.atMs < startedAtMs + afterStartMs ? startedAtMs + startUpMs : first.atMs;
  return last.atMs - sinceMs >= lastsMs ? sinceMs : null;
}

export function findUnansweringInstances(context: AnalysisContext): Finding[] {
  return flatMap(context.inventory.instances, (instance): Finding[] => {
    const sinceMs = unansweredSinceMs(context, instance);
    if (sinceMs === null) return [];
    const found = { kind: 'hung', metric, score: 10, severity: 'critical', model: 'silence' } as const;
    return [
      { ...found, entity: { kind: 'instance', id: instance.id }, sinceMs, explanation: statement('scrapes-fail') },
    ];
  });
}

/** Whether the exporters that watch a service are running, so that a missing answer is not simply their absence. */
function exportersRun({ topology: { inventory, instancesOfWorkload } }: ServiceScope, workloadId: string): boolean {
  return watchedByExporter(inventory.edges)
    .entries()
    .every(([exporter, watched]) => watched !== workloadId || instancesOfWorkload.get(exporter)?.some(isInstanceReady));
}

/** Whether a service's exporter runs, but gets no answer. The exporter may be at fault, so this only explains symptoms. */
export const isUnreachedByExporter = (scope: ServiceScope, workloadId: string): boolean =>
  failedScrapes(scope, workloadRef(workloadId)).length > 0 && exportersRun(scope, workloadId);

/**
 * Until when a service may have left its exporter without an answer. That is the first good scrape after the last failed one,
 * or infinity if there has been none yet. Null if it has answered throughout since `sinceMs`.
 */
export function unreachedUntilMs(scope: ServiceScope, workloadId: string, sinceMs: number): number | null {
  const id = findSeries(scope.monitor.series, workloadRef(workloadId), metric);
  const scrapes = id === null ? [] : levelsOf(scope, id, sinceMs - minuteMs, scope.nowMs);
  const lastFailed = scrapes.findLastIndex(({ value }) => value === 0);
  const untilMs = scrapes[lastFailed + 1]?.atMs ?? Infinity;
  return lastFailed >= 0 && untilMs >= sinceMs && exportersRun(scope, workloadId) ? untilMs : null;
}
