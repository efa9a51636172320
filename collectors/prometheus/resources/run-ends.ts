import { entityKey } from '../../../model/entity.ts';
import type { RunEnd } from '../../../model/prediction/run-ends.ts';
import type { PrometheusLabels } from '../series.ts';
import { containerEntityOf, hostEntityOf, podIdOf, type SeriesEntityLookups } from '../series-entities.ts';
import type { StepTimes } from './readings.ts';
import { type SeriesSteps, targetSubjectOf, type UsageRow } from './usage-rows.ts';

export const processStart = 'process_start_time_seconds';
const boot = 'node_boot_time_seconds';
const containerStart = 'container_start_time_seconds';
export const podContainerStart = 'kube_pod_container_state_started';
/** Read only in the steps in which it rose, and only from a server that lacks the start times. */
export const podContainerRestarts = 'kube_pod_container_status_restarts_total';
export const lastExitReason = 'kube_pod_container_status_last_terminated_reason';
/** Read as its changes around each step. */
export const hostOomKills = 'node_vmstat_oom_kill';

/** The metrics that show the end of a run. The inventory has the present values of those that only `past` lists. */
export const runEndMetrics = {
  current: [processStart, hostOomKills],
  past: [processStart, hostOomKills, boot, containerStart, podContainerStart, podContainerRestarts, lastExitReason],
} as const;

const isOfPod = (metric: string) => metric === podContainerStart || metric === podContainerRestarts;

function ownerKeyOf(metric: string, labels: PrometheusLabels, names: SeriesEntityLookups): string | undefined {
  if (isOfPod(metric)) return entityKey({ kind: 'instance', id: podIdOf(labels) ?? '' });
  const owner =
    metric === processStart
      ? targetSubjectOf(labels, names)
      : metric === containerStart
        ? containerEntityOf(labels, names)
        : hostEntityOf(labels, names);
  return owner ? entityKey(owner.entity) : undefined;
}

const containerNameOf = (labels: PrometheusLabels) => labels.exported_container ?? labels.container;
const containerKeyOf = ({ labels }: SeriesSteps) => `${podIdOf(labels)} ${containerNameOf(labels)}`;

/** Gives each resource that a restart frees the restarts, boots and kills of its entity. */
export function withRunEnds(
  rows: readonly UsageRow[],
  seriesOf: (metric: string) => readonly SeriesSteps[],
  names: SeriesEntityLookups,
  { fromMs, stepMs }: StepTimes,
): readonly UsageRow[] {
  const oomKilled = new Map(seriesOf(lastExitReason).map((series) => [containerKeyOf(series), series.highs]));
  const ending = runEndMetrics.past.filter((metric) => metric !== lastExitReason);
  const found = ending.flatMap((metric) =>
    seriesOf(metric).map((series) => {
      const kills = isOfPod(metric) ? oomKilled.get(containerKeyOf(series)) : undefined;
      const ends = series.highs.flatMap((value, step): RunEnd | [] => {
        if (!(value > 0)) return [];
        // The kernel also counts kills at a container's limit, so only the usage can show that the host ran out.
        const wasKilled = kills?.[step] === 1;
        const isCounter = metric === hostOomKills || metric === podContainerRestarts;
        if (isCounter) return { atMs: fromMs + (step - 0.5) * stepMs, wasKilled };
        return value === series.highs[step - 1] ? [] : { atMs: 1_000 * value, wasKilled };
      });
      return { owner: ownerKeyOf(metric, series.labels, names), container: containerNameOf(series.labels), ends };
    }),
  );
  if (found.length === 0) return rows;
  const byOwner = Map.groupBy(found, ({ owner }) => owner);
  return rows.map((row) => {
    const own = row.role === 'usage' && row.type.isFreedByRestart ? (byOwner.get(entityKey(row.entity)) ?? []) : [];
    const part = row.type.name === 'memory' ? row.part : null;
    const ends = own.flatMap(({ container, ends }) => (part === null || container === part ? ends : []));
    return ends.length === 0 ? row : { ...row, ends };
  });
}
