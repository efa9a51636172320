import type { ClusterScanContext, ClusterScanResult } from '../../../agent/integration.ts';
import { alertSeverityOf } from '../../../model/alerts/alertmanager-alert.ts';
import { t } from '../../../model/messages/language.ts';
import type { MetricSurvey } from '../../../model/telemetry/metric-survey.ts';
import { formatHttpFailure, type HttpFailure } from '../../../net/fetch-text.ts';
import { listMetricNames, metricCatalogOf } from '../catalog.ts';
import { measuredConditions } from '../profiles/measured-conditions.ts';
import { QueriedProfileSeries } from '../profiles/queried-series.ts';
import { ProfileSampler } from '../profiles/sampler.ts';
import { targetLabels } from '../profiles/series-reads.ts';
import { readWork } from '../profiles/work-readings.ts';
import type { PrometheusLabels } from '../series.ts';
import { queryPrometheusInventory } from '../server-reader.ts';
import { queriedCounters } from '../slis/counter-source.ts';
import { MetricSlis } from '../slis/metric-slis.ts';
import { surveyedSlisOf } from '../slis/survey.ts';
import type { PrometheusSource } from '../source.ts';
import { findGoals } from './find-goals.ts';
import { findQueues } from './find-queues.ts';
import { findRequests } from './find-requests.ts';
import { missedSlos, serviceFaults } from './service-faults.ts';
import { labelSetsOf, type SurveyReader } from './survey-reader.ts';

/** The likeliest counters come first. A running agent tries the others too. */
const sliSurveysMax = 200;

/**
 * Reads a server once, and none of its targets.
 * @throws if the server cannot be read
 */
export async function scanPrometheus(
  source: PrometheusSource,
  { signal, slos = [], metricSlis }: ClusterScanContext,
): Promise<ClusterScanResult> {
  const inventory = await queryPrometheusInventory(source, signal);
  if (!inventory.ok) throw new Error(formatHttpFailure(inventory));
  const { found: snapshot } = inventory;
  if (snapshot === null) return { conditions: [], notes: [t`${source.server.url} has not scraped any target yet.`] };
  const failures: HttpFailure[] = [];
  const series = new QueriedProfileSeries(source).poll(snapshot.scrapes, signal, failures);
  const poll = new ProfileSampler(source).pollOf(series, snapshot);
  const names = (await listMetricNames(source, signal)) ?? metricCatalogOf(source);
  const reader = { source, signal, poll, names, failures };
  const finishing = (await readWork(poll, [])).filter(({ name, isRemote }) => name === 'work.completed' || isRemote);
  const slis = new MetricSlis({ ...source, metricSlis });
  const counters = { ...queriedCounters(source, signal, failures), surveysMax: sliSurveysMax };
  const reports = await slis.read(poll, snapshot.scrapes, counters);
  const metrics: MetricSurvey = {
    slis: surveyedSlisOf(reports, poll.atMs),
    exports: await findExports(reader),
    requests: await findRequests(reader),
    goals: await findGoals(reader),
    queues: await findQueues(reader, reports),
    workers: finishing.map(({ instanceId, workloadId }) => ({ instance: instanceId, workload: workloadId })),
  };
  const conditions = [
    ...(await serviceFaults(reader, snapshot, metrics.requests)),
    ...(await missedSlos(reader, slos)),
  ];
  const part = { ...snapshot.part, conditions: await measuredConditions(poll) };
  const alerts = await firingAlerts(reader);
  return {
    conditions,
    notes: [
      ...(alerts.length === 0 ? [] : [t`Your alerts that are firing: ${namesOf(alerts).join(', ')}`]),
      ...slis.notes,
      ...new Set(failures.map(formatHttpFailure)),
    ],
    criticalAlerts: namesOf(alerts.filter((labels) => alertSeverityOf(labels) === 'critical')),
    inventory: part,
    metrics,
  };
}

/** A note and no finding, since many setups have alerts that always fire. */
function firingAlerts(reader: SurveyReader) {
  const matchers = ['alertstate="firing"', 'severity!="none"'];
  return labelSetsOf(reader, { metric: 'ALERTS', matchers }, ['alertname', 'severity']);
}

const namesOf = (alerts: readonly PrometheusLabels[]): string[] =>
  [...new Set(alerts.flatMap(({ alertname }) => alertname ?? []))].sort();

async function findExports(reader: SurveyReader): Promise<MetricSurvey['exports']> {
  const { poll, names } = reader;
  const found = new Map<string, MetricSurvey['exports'][number]>();
  for (const { name: profile, up, recognize } of poll.profiles) {
    const telling = recognize.metrics.flatMap((pattern) => names.find((name) => pattern.test(name)) ?? []);
    for (const metric of new Set([...names.filter((name) => name === up), ...telling])) {
      for (const labels of await labelSetsOf(reader, { metric }, targetLabels)) {
        const workload = poll.ownerOf(labels)?.workloadId;
        if (workload !== undefined) found.set(`${workload} ${profile}`, { workload, profile });
      }
    }
  }
  return [...found.values()];
}
