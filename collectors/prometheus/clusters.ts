import type { Clock, Collector, SteppedTimeRange, Timer } from '../../agent/ports.ts';
import { t } from '../../model/messages/language.ts';
import {
  clusterLabels,
  type SelectionProblem,
  selectorText,
  severalClustersProblem,
} from '../../model/telemetry/cluster-selector.ts';
import { minuteMs, secondMs } from '../../model/time.ts';
import { formatHttpFailure } from '../../net/fetch-text.ts';
import { startRepeatingTask } from '../../net/repeat.ts';
import {
  type PrometheusQueryRunner,
  runPrometheusQueries,
  runPromqlInstantQuery,
  runPromqlRangeQuery,
} from './query.ts';
import type { PrometheusLabels } from './series.ts';
import type { PrometheusSource } from './source.ts';

/** Kubernetes' own metrics have no cluster label, so one that they carry was added for the store. */
const platformMetrics = ['kube_node_info', 'kube_pod_info', 'kubelet_node_name'];
/** Targets of one cluster may differ in these, so they count only on Kubernetes' own metrics. */
const environmentLabels = ['env', 'environment', 'deployment_environment'];
const queries = [
  { metric: 'up', expression: `group by (job,${clusterLabels}) ($)` },
  ...platformMetrics.map((metric) => ({
    metric,
    expression: `group by (${[...clusterLabels, ...environmentLabels]}) ($)`,
  })),
];

/**
 * The values of a label, if they are clusters. Databases and proxies use the same labels for their own clusters, but
 * only on their own targets. So without Kubernetes, every job must carry it, and one job must run in several.
 */
function clustersBy(label: string, series: readonly PrometheusLabels[]): string[] {
  const valuesOf = (some: readonly PrometheusLabels[]) => [...new Set(some.map((labels) => labels[label] ?? ''))];
  const { up = [], ...ofPlatform } = Object.groupBy(series, ({ __name__ = '' }) => __name__);
  const [most] = Object.values(ofPlatform)
    .map((own = []) => valuesOf(own))
    .sort((a, b) => b.length - a.length);
  if (most?.some(Boolean)) return most;
  if (environmentLabels.includes(label)) return [];
  // A central server scrapes itself without the label.
  const targets = up.filter((labels) => label in labels || labels.job !== 'prometheus');
  const isJobShared = [...Map.groupBy(targets, ({ job }) => job).values()].some((own) => valuesOf(own).length > 1);
  return isJobShared && targets.every((labels) => label in labels) ? valuesOf(targets) : [];
}

export function severalClustersIn(series: readonly PrometheusLabels[]): SelectionProblem | null {
  for (const label of [...clusterLabels, ...environmentLabels]) {
    const values = clustersBy(label, series);
    if (values.length > 1) return severalClustersProblem(label, values);
  }
  return null;
}

const pastLooks = 100;

/** Only clusters at the same time count, since a label may have been added or renamed. */
async function severalClustersSince(source: PrometheusSource, period: Period, signal: AbortSignal) {
  const stepMs = minuteMs * Math.ceil((period.toMs - period.fromMs) / pastLooks / minuteMs);
  const run: PrometheusQueryRunner = (query) => runPromqlRangeQuery(source, query, { ...period, stepMs }, signal);
  const result = await runPrometheusQueries(run, queries);
  const seen = result.ok
    ? result.found.flatMap(({ labels, points }) => points.map(({ atMs }) => ({ labels, atMs })))
    : [];
  const problems = [...Map.groupBy(seen, ({ atMs }) => atMs).values()].map((look) =>
    severalClustersIn(look.map(({ labels }) => labels)),
  );
  return problems.find(Boolean) ?? null;
}

type Period = Omit<SteppedTimeRange, 'stepMs'>;

/** Null if the server cannot be read. */
async function readTargetLabels(source: PrometheusSource, signal: AbortSignal): Promise<PrometheusLabels[] | null> {
  const result = await runPrometheusQueries((query) => runPromqlInstantQuery(source, query, signal), queries);
  return result.ok ? result.found.map(({ labels }) => labels) : null;
}

/**
 * Null if `only` selects one cluster. A server that cannot be read is left to the caller's other queries to report.
 * @param period a past that will be read too
 */
export async function findSelectionProblem(
  source: PrometheusSource,
  signal: AbortSignal,
  period?: Period,
): Promise<SelectionProblem | null> {
  const selected = await readTargetLabels(source, signal);
  return selected && selectionProblemOf(selected, source, signal, period);
}

async function selectionProblemOf(
  selected: readonly PrometheusLabels[],
  source: PrometheusSource,
  signal: AbortSignal,
  period?: Period,
): Promise<SelectionProblem | null> {
  if (selected.length > 0 || Object.keys(source.only).length === 0)
    return severalClustersIn(selected) ?? (period ? severalClustersSince(source, period, signal) : null);
  const all = await readTargetLabels({ ...source, only: {} }, signal);
  if (!all?.length) return null;
  const why = t`no target has the labels ${selectorText(source.only)}`;
  const several = severalClustersIn(all);
  return several
    ? { why: `${why}; ${several.why}`, fix: several.fix }
    : {
        why,
        fix: t`correct the selector, or set \`only: {}\` for a server that stores this cluster without the labels`,
      };
}

/** A server that could not be read is asked again soon, since its polls may work at any moment. */
const checkIntervalsMs = { read: 5 * minuteMs, unread: 15 * secondMs };

/**
 * Checks the selection before the first poll and then regularly, since a cluster may join the store at any time. It keeps
 * reporting a problem, and withholds all data while that is a mix of several clusters.
 */
export function withSelectionCheck(
  collector: Collector,
  { source, ...schedule }: { readonly source: PrometheusSource; readonly clock: Clock; readonly timer: Timer },
): Collector {
  let stop = (): void => {};
  let problem: string | null = null;
  let isMixed = false;
  let intervalMs = checkIntervalsMs.unread;

  const check = async (signal: AbortSignal) => {
    const selected = await readTargetLabels(source, signal);
    intervalMs = selected === null ? checkIntervalsMs.unread : checkIntervalsMs.read;
    if (selected === null) return;
    const found = await selectionProblemOf(selected, source, signal);
    problem = found && formatHttpFailure({ ok: false, ...found });
    isMixed = severalClustersIn(selected) !== null;
  };
  const startPolling: Collector['start'] = (emit, report) => {
    let hasOtherProblem = false;
    // `status` shows only a source's last problem, and only while it is recent.
    collector.start(
      (batch) => {
        if (!isMixed) emit(batch);
        if (batch[0]?.kind !== 'inventory') return;
        if (problem !== null && !hasOtherProblem) report(problem);
        hasOtherProblem = false;
      },
      (other) => {
        hasOtherProblem = true;
        report(other);
      },
    );
  };
  return {
    ...collector,
    start(emit, report) {
      const stopping = new AbortController();
      let isPolling = false;
      const task = startRepeatingTask({ ...schedule, intervalMs: () => intervalMs }, async () => {
        await check(stopping.signal);
        if (stopping.signal.aborted) return;
        if (problem !== null) report(problem);
        if (!isPolling) startPolling(emit, report);
        isPolling = true;
      });
      stop = () => {
        stopping.abort();
        task.end();
      };
    },
    readFacts(request, done) {
      if (isMixed) done({ ok: false, code: 'SEVERAL_CLUSTERS', message: problem ?? '' });
      else collector.readFacts(request, done);
    },
    stop() {
      stop();
      collector.stop();
    },
  };
}
