import { t } from '../../../model/messages/language.ts';
import { upperMedian } from '../../../model/statistics.ts';
import { rankSuspects } from '../diagnose/ranking.ts';
import {
  callFlowRankingSettings,
  rankCallFlowSuspects,
  type ServiceMetricWithCallCounts,
} from '../diagnose/traces/call-flow.ts';

/** Metrics of all services, aligned on the same rows; NaN for missing values. */
export interface RecordedIncident {
  /** Metric values over time, keyed by service name and then by metric name. */
  readonly services: ReadonlyMap<string, ReadonlyMap<string, readonly number[]>>;
  readonly rows: number;
  /** First row of the incident, from 0. */
  readonly startRow: number;
  /** Callees by caller; null if the call graph is unknown. */
  readonly calls: ReadonlyMap<string, readonly string[]> | null;
  /** Service that raised the alert; null if unknown. */
  readonly alerting: string | null;
}

export interface MetricEvidence {
  readonly metric: string;
  readonly usualMedian: number;
  readonly incidentMedian: number;
  /**
   * The latency or failures that the service itself added, as a multiple of the most that it added before the incident.
   */
  readonly timesUsual: number;
  /** The latency or failures that the service itself added, relative to the top suspect (which has 1). */
  readonly harmShareRatio: number;
}

export interface SuspectService {
  readonly service: string;
  /**
   * How strongly the metrics point to this service as the cause; higher is stronger. The most incriminating metric
   * decides.
   */
  readonly weightNats: number;
  readonly evidence: readonly MetricEvidence[];
}

export interface BacktestDiagnosis {
  /** Inclusive, zero-based row ranges that were compared; null if there are too few rows. */
  readonly usualRows: readonly [number, number] | null;
  readonly incidentRows: readonly [number, number] | null;
  /** Most likely cause first; empty if the diagnosis abstains. */
  readonly suspects: readonly SuspectService[];
  readonly abstained: string | null;
  /** Set only when abstaining: the services closest to being anomalous, closest first. */
  readonly weakSuspects: readonly SuspectService[];
  /** Additional inputs that would make the diagnosis more certain. */
  readonly wouldSettle: readonly string[];
}

/**
 * Limits on the rows that are compared. Run time grows with incident rows x baseline rows. 288 rows are one day at 5
 * min intervals.
 */
const incidentRowsMax = 288;
const baselineRowsMax = 4_000;
/** The minimum that `rankCallFlowSuspects` requires. */
const baselineRowsMin = 10;
/** Caps the ratio, which would be infinite for any change in a metric with a constant baseline. */
const baselineRatioMax = 1_000;
const weakSuspectsMax = 5;
/** Beyond this, sums overflow; no metric of a cluster is that large. */
const valueMax = 1e100;

/**
 * Names of metrics that count calls. They are used only to give busy periods more weight, and are not checked for
 * anomalies.
 */
const callCounts = ['requests', 'calls', 'request_count', 'rps'];
const lowerIsWorse = /availab|success|throughput|hit_?ratio|free|idle|ready|uptime/i;
/** Virtual caller of every service, used if no alert gives a starting point. No real service can have this name. */
const virtualRoot = '\u0000';

/**
 * Ranks the services that may have caused an incident, using the call graph. Each metric is analyzed separately. Only a
 * service's strongest metric counts, because metrics such as p50 and p99 latency repeat the same evidence.
 */
export function backtestDiagnose(incident: RecordedIncident, settings = callFlowRankingSettings): BacktestDiagnosis {
  const { rows, startRow } = incident;
  const wouldSettle = describeMissingInputs(incident);
  const baseline = [Math.max(0, startRow - baselineRowsMax), startRow - 1] as const;
  const now = [startRow, Math.min(rows, startRow + incidentRowsMax) - 1] as const;
  if (startRow < baselineRowsMin || startRow >= rows) {
    const abstained = t`${startRow} rows before the incident are too few for a baseline`;
    const longer = t`at least ${baselineRowsMin} rows from before the incident`;
    return {
      usualRows: null,
      incidentRows: null,
      suspects: [],
      weakSuspects: [],
      abstained,
      wouldSettle: [longer, ...wouldSettle],
    };
  }
  const suspects = suspectsOf(incident, baseline, now, settings);
  const weakSuspects = suspects.length > 0 ? [] : weakSuspectsOf(incident, baseline, now);
  const abstained = suspects.length > 0 ? null : t`no service was clearly worse during the incident than its baseline`;
  const more =
    suspects.length > 0 ? [] : [t`--at with the start of the incident`, t`the metric that triggered the alert`];
  return {
    usualRows: baseline,
    incidentRows: now,
    suspects,
    weakSuspects,
    abstained,
    wouldSettle: [...more, ...wouldSettle],
  };
}

function suspectsOf(
  incident: RecordedIncident,
  baseline: Rows,
  now: Rows,
  settings: typeof callFlowRankingSettings,
): SuspectService[] {
  const found = new Map<string, { service: string; features: { ownHarm: number }; evidence: MetricEvidence[] }>();
  for (const metric of metricsOf(incident.services)) {
    const ranked = evidenceOf(incident, metric, baseline, now, settings);
    for (const [service, one] of ranked) {
      // Cap `timesUsual` at the top suspect's value. Otherwise a service with a very flat baseline could outrank the
      // one that did the most harm.
      const nats = one.harmShareRatio * Math.log(Math.min(one.timesUsual, ranked[0]![1].timesUsual));
      const { features, evidence = [] } = found.get(service) ?? {};
      const ownHarm = Math.max(features?.ownHarm ?? 0, nats);
      found.set(service, { service, features: { ownHarm }, evidence: [...evidence, one] });
    }
  }
  return rankSuspects([...found.values()]).map(({ service, score, evidence }) => ({
    service,
    weightNats: score,
    evidence,
  }));
}

/** Ranks suspects without the significance threshold. None of them is significant, so all get weight 0. */
function weakSuspectsOf(incident: RecordedIncident, baseline: Rows, now: Rows): SuspectService[] {
  const most = ({ evidence }: SuspectService) => Math.max(...evidence.map(({ timesUsual }) => timesUsual));
  return suspectsOf(incident, baseline, now, { leastTimesUsual: Number.MIN_VALUE })
    .toSorted((a, b) => most(b) - most(a))
    .slice(0, weakSuspectsMax)
    .map((suspect) => ({ ...suspect, weightNats: 0 }));
}

function describeMissingInputs({ calls, alerting, services }: RecordedIncident): string[] {
  const counted = [...services.values()].some((metrics) => callCounts.some((name) => metrics.has(name)));
  return [
    ...(calls === null
      ? [t`--graph: without the call graph, the callers of a slow service rank as high as the service itself`]
      : []),
    ...(alerting === null
      ? [t`--alert: together with --graph, it limits the suspects to the dependencies of that service`]
      : []),
    ...(counted ? [] : [t`a metric named ${callCounts[0]}, to weight the rows by traffic`]),
  ];
}

function metricsOf(services: RecordedIncident['services']): string[] {
  const names = new Set([...services.values()].flatMap((metrics) => [...metrics.keys()]));
  const harmful = [...names].filter((name) => !callCounts.includes(name));
  return harmful.toSorted();
}

type Rows = readonly [number, number];

function evidenceOf(
  incident: RecordedIncident,
  metric: string,
  baselineRows: Rows,
  nowRows: Rows,
  settings: typeof callFlowRankingSettings,
): [string, MetricEvidence][] {
  const { services, calls, alerting } = incident;
  const baseline = recordsOf(services, metric, baselineRows);
  const now = recordsOf(services, metric, nowRows);
  const suspects = rankCallFlowSuspects(
    {
      calls: graphOf(calls, services, alerting),
      baseline: new Map([[virtualRoot, emptyRecord], ...baseline]),
      now: new Map([[virtualRoot, emptyRecord], ...now]),
      alerting: calls === null ? virtualRoot : (alerting ?? virtualRoot),
      worse: lowerIsWorse.test(metric) ? 'lower' : 'higher',
    },
    settings,
  );
  const worst = suspects[0]?.ownHarm ?? 0;
  return suspects.map(({ node, ownHarm, timesUsual }) => [
    node,
    {
      metric,
      usualMedian: finiteMedian(baseline.get(node)!.value),
      incidentMedian: finiteMedian(now.get(node)!.value),
      timesUsual: Math.min(timesUsual, baselineRatioMax),
      harmShareRatio: ownHarm / worst,
    },
  ]);
}

const emptyRecord: ServiceMetricWithCallCounts = { value: [], calls: [] };

function graphOf(calls: RecordedIncident['calls'], services: RecordedIncident['services'], alerting: string | null) {
  const known = calls ?? new Map<string, string[]>();
  return alerting !== null && calls !== null ? known : new Map([...known, [virtualRoot, [...services.keys()]]]);
}

function recordsOf(
  services: RecordedIncident['services'],
  metric: string,
  [first, last]: Rows,
): Map<string, ServiceMetricWithCallCounts> {
  const records = new Map<string, ServiceMetricWithCallCounts>();
  for (const [service, metrics] of services) {
    const values = metrics.get(metric);
    if (values === undefined) continue;
    const counts = metrics.get(callCounts.find((name) => metrics.has(name)) ?? '');
    const value = values.slice(first, last + 1).map(bounded);
    const calls = counts?.slice(first, last + 1).map(bounded) ?? value.map(() => 1);
    records.set(service, { value, calls });
  }
  return records;
}

function bounded(value: number): number {
  return Math.abs(value) <= valueMax ? value : Number.NaN;
}

function finiteMedian(values: readonly number[]): number {
  return upperMedian(values.filter(Number.isFinite));
}
