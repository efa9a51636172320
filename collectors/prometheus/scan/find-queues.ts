import type { Profile } from '../../../config/profile.ts';
import type { ProfileQueues } from '../../../config/profile-queues.ts';
import { t } from '../../../model/messages/language.ts';
import type { SurveyedQueue } from '../../../model/telemetry/metric-survey.ts';
import { minuteMs } from '../../../model/time.ts';
import { targetLabels } from '../profiles/series-reads.ts';
import { queuesNamed } from '../queues/declared-queue.ts';
import { queryQueueDepth } from '../queues/queue-depth.ts';
import { patternMatcher } from '../selectors.ts';
import type { PrometheusLabels } from '../series.ts';
import type { SliReport } from '../slis/rule-reader.ts';
import { equalsMatcher, labelSetsOf, type SurveyReader, writtenSelector } from './survey-reader.ts';

const queuesMax = 50;

interface QueueSeries {
  readonly profile: Profile;
  readonly rule: ProfileQueues;
  readonly metric: string;
  readonly label: string;
  readonly name: string;
  readonly labels: PrometheusLabels;
  readonly workload: string;
  /** The label with the jobs' state, if the metric has one. */
  readonly stateLabel: string | undefined;
}

/** The declared queues, and those that the profiles find in the server's metrics. */
export async function findQueues(reader: SurveyReader, slis: readonly SliReport[]): Promise<SurveyedQueue[]> {
  const { queues: declared = [] } = reader.source;
  const series = (await queueSeries(reader)).filter(({ name }) => queuesNamed(declared, name).length === 0);
  const distinct = [...Map.groupBy(series, ({ name }) => name).values()].flatMap(distinguish);
  if (distinct.length > queuesMax) {
    const why = t`only ${queuesMax} of ${distinct.length} queues were read`;
    reader.failures.push({ ok: false, why, fix: t`declare the ones that matter under \`queues\`` });
  }
  const found: SurveyedQueue[] = [];
  for (const { id, depth } of declared)
    found.push({ id, queries: { depth }, exporter: null, depths: await recentDepths(reader, id, depth) });
  for (const { id, matchers, metric, rule, workload, profile, stateLabel, name } of distinct.slice(0, queuesMax)) {
    // Not a sum: replicas of an exporter each report the whole queue.
    const waiting = stateLabel && rule.byState ? [patternMatcher(stateLabel, rule.byState.waiting)] : [];
    const selector = writtenSelector(reader, metric, [...matchers, ...waiting]);
    const depth = stateLabel ? `sum(max by (${stateLabel}) (${selector}))` : `max(${selector})`;
    const enqueued = await rateQuery(reader, rule.enqueued, matchers);
    const dequeued = await rateQuery(reader, rule.dequeued, matchers);
    found.push({
      id,
      queries: { depth, ...(enqueued && { enqueued }), ...(dequeued && { dequeued }) },
      exporter: { workload, profile: profile.name },
      depths: await recentDepths(reader, id, depth),
      finishers: finishersOf(name, rule, slis, distinct.length === 1),
    });
  }
  return found;
}

/** Brokers come first, since they also know a queue that has no worker left. */
async function queueSeries(reader: SurveyReader): Promise<QueueSeries[]> {
  const found: QueueSeries[] = [];
  const unclaimed = new Set(reader.names);
  for (const profile of reader.poll.profiles.toSorted((a, b) => Number(b.holdsData) - Number(a.holdsData))) {
    const { queues: rule, absentWhenZero } = profile;
    if (rule === undefined) continue;
    const { depth: byState = [], labels: stateLabels = [], waiting } = rule.byState ?? {};
    for (const metric of [...rule.depth, ...byState].flatMap((pattern) =>
      reader.names.filter((name) => pattern.test(name)),
    )) {
      if (!unclaimed.delete(metric)) continue;
      const query = { metric, expression: absentWhenZero.includes(metric) ? 'last_over_time($[1d])' : '$' };
      const isDepth = rule.depth.some((pattern) => pattern.test(metric));
      for (const labels of await labelSetsOf(reader, query, [
        ...targetLabels,
        ...rule.labels,
        ...rule.within,
        ...stateLabels,
      ])) {
        const label = rule.labels.find((candidate) => candidate in labels) ?? '';
        const stateLabel = stateLabels.find((candidate) => candidate in labels);
        const isWaiting = stateLabel === undefined ? isDepth : waiting?.test(labels[stateLabel] ?? '');
        const [name, workload] = [labels[label], reader.poll.ownerOf(labels)?.workloadId];
        if (name && workload && isWaiting && !rule.except?.test(name))
          found.push({ profile, rule, metric, label, name, labels, workload, stateLabel });
      }
    }
  }
  return found.sort((a, b) => a.name.localeCompare(b.name, 'en'));
}

/** The workloads that count finished jobs of a queue, or else, if it is the only queue, finished jobs that name none. */
function finishersOf(queue: string, rule: ProfileQueues, slis: readonly SliReport[], isOnlyQueue: boolean): string[] {
  const counted = slis.flatMap(({ measure, workloadId, series }) =>
    series
      .filter(({ points }) => measure.unit === 'jobs' && points.some(({ value }) => value > 0))
      .map(({ labels }) => ({ workloadId, queue: rule.labels.map((label) => labels[label]).find(Boolean) })),
  );
  const named = counted.filter((one) => one.queue === queue);
  return [
    ...new Set(
      (named.length > 0 || !isOnlyQueue ? named : counted.filter((one) => !one.queue)).map(
        ({ workloadId }) => workloadId,
      ),
    ),
  ];
}

/** The queues of one name, each with the fewest labels that select it. Other metrics of that name are duplicates. */
function distinguish(namesakes: readonly QueueSeries[]) {
  const own = namesakes.filter(({ metric }) => metric === namesakes[0]?.metric);
  const queues = own.map((series) => {
    const { rule, label, name, labels } = series;
    const differing = ['namespace', ...rule.within].filter((key) =>
      own.some((other) => other.labels[key] !== labels[key]),
    );
    const id = [...differing.map((key) => labels[key] ?? ''), name].join('-').replace(/[^\p{L}\p{N}_.:-]+/gu, '_');
    return {
      ...series,
      id: id.slice(0, 100),
      matchers: [label, ...differing].map((key) => equalsMatcher(key, labels[key])),
    };
  });
  return [...new Map(queues.map((queue) => [queue.id, queue])).values()];
}

async function rateQuery(reader: SurveyReader, metrics: readonly string[], matchers: readonly string[]) {
  for (const metric of metrics.filter((name) => reader.names.includes(name))) {
    const series = await labelSetsOf(reader, { metric, matchers, expression: '$ > 0' }, ['job']);
    if (series.length > 0) return `sum(rate(${writtenSelector(reader, metric, matchers)}[2m]))`;
  }
  return undefined;
}

async function recentDepths({ source, signal, failures, poll }: SurveyReader, id: string, depth: string) {
  const range = { fromMs: poll.atMs - minuteMs, toMs: poll.atMs, stepMs: minuteMs / 4 };
  const result = await queryQueueDepth(source, { id, depth, consumers: [] }, signal, range);
  if (!result.ok) failures.push(result);
  return result.ok ? result.found.map(({ value }) => value) : [];
}
