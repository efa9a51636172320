import {
  isNotWork,
  type LabelMatch,
  type Profile,
  type ProfileCalls,
  type ProfileMetric,
  type ProfileRequests,
} from '../../../config/profile.ts';
import { readsMetric } from '../../../config/profile-slis.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import { wellKnownMetrics } from '../../../model/telemetry/metrics.ts';
import type { NativeHistogram, PrometheusLabels } from '../series.ts';
import type { LabeledPoint } from '../series-snapshot.ts';

/** How one exporter metric is read. All mappings that use the metric share the result. */
export interface SeriesRead {
  readonly metric: string;
  readonly profile: Profile;
  /** Counters and native histograms are read as rates per second. */
  readonly type: 'gauge' | 'counter' | 'native';
  /** The labels to keep. Series that differ only in others are summed. */
  readonly by: readonly string[];
  readonly ignore: readonly LabelMatch[];
  /** What all its uses select, so that a server can leave out the rest. */
  readonly where: ProfileMetric['where'];
}

export interface SeriesRow {
  readonly labels: PrometheusLabels;
  /** NaN if the series exists, but has too few samples for a rate. */
  readonly value: number;
  /** For a counter that has just appeared: its rate including the first value, which `rate()` leaves out. */
  readonly fromZero?: number;
  /** The window of a rate. */
  readonly overMs: number;
  readonly histogram?: NativeHistogram | undefined;
  /** The sum over a job's targets, without `processLabels`. */
  readonly isPooled?: true;
}

/** One poll's access to the series of a server or of scraped endpoints. */
export interface ProfileSeries {
  readonly atMs: number;
  readonly names: readonly string[];
  /** The `up` series: whether each target's last scrape succeeded. */
  readonly scrapes: readonly LabeledPoint[];
  /**
   * @param isSparse asks for a longer window, if the source has one
   * @param separateJobs for buckets: the source may sum the targets of every other job
   * @returns null if the query failed
   */
  read(read: SeriesRead, isSparse?: boolean, separateJobs?: readonly string[]): Promise<readonly SeriesRow[] | null>;
}

/** `exported_job` names the service behind an OpenTelemetry Collector or a Pushgateway. */
export const targetLabels = ['job', 'instance', 'namespace', 'pod', 'exported_job'];
export const processLabels = ['instance', 'pod'];
const cachedNamesMax = 50_000;

export const isSliMetric = (profiles: readonly Profile[], metric: string): boolean =>
  profiles.some(({ slis }) => slis.some((sli) => readsMetric(sli, metric)));

/** Returns a function that finds how a metric is read, by the first profile that uses it; null if none does. */
export const seriesReadsOf = memoizeWeak((profiles: readonly Profile[]) => {
  const known = new Map<string, SeriesRead | null>();
  return (metric: string): SeriesRead | null => {
    const cached = known.get(metric);
    if (cached !== undefined) return cached;
    if (known.size >= cachedNamesMax) known.clear();
    const owner = profiles.find(
      (profile) => readIn(profile, metric) !== null || isNotWork([profile], metric) || isSliMetric([profile], metric),
    );
    const read = owner === undefined ? null : readIn(owner, metric);
    known.set(metric, read);
    return read;
  };
});

/**
 * Keeps `ignore` from leaving out a whole target. The Prometheus Operator labels each with its port's name as
 * `endpoint`, which may well be `health`.
 */
export function withoutTargetLabels<Read extends Pick<SeriesRead, 'ignore'>>(
  reads: readonly Read[],
  scrapes: readonly LabeledPoint[],
): Read[] {
  const narrowed = memoizeWeak((ignore: SeriesRead['ignore']) =>
    ignore.map(({ labels, matches }) => {
      const isOfTarget = (label: string) =>
        !targetLabels.includes(label) &&
        scrapes.some(({ labels: own }) => label in own && matches.test(own[label] ?? ''));
      return { labels: labels.filter((label) => !isOfTarget(label)), matches };
    }),
  );
  return reads.map((read) => ({ ...read, ignore: narrowed(read.ignore) }));
}

type Use = Pick<SeriesRead, 'type' | 'by'> & Partial<Pick<SeriesRead, 'where'>>;

function readIn(profile: Profile, metric: string): SeriesRead | null {
  const { up, workerLabel = [], queueLabel = [], ignore } = profile;
  const uses = [
    ...requestUses(profile, metric),
    ...profile.calls.flatMap((calls) => callUses(calls, metric)),
    ...profile.metrics.flatMap((mapping) => mappingUses(mapping, metric)),
    ...conditionUses(profile, metric),
  ];
  const type = metric === up ? 'gauge' : uses[0]?.type;
  if (type === undefined) return null;
  const used = uses.flatMap(({ by, where = {} }) => [...by, ...Object.keys(where)]);
  const by = new Set([targetLabels, workerLabel, queueLabel, used].flat());
  return { metric, profile, type, by: [...by], ignore, where: (uses.length === 1 && uses[0]?.where) || {} };
}

function requestUses({ requests }: Profile, metric: string): Use[] {
  if (requests === undefined) return [];
  return countingUses(requests, [requests.repeatedBy ?? []].flat(), metric);
}

/** Calls need only a mean. Their buckets would be a series for each pair of services. */
function callUses(calls: ProfileCalls, metric: string): Use[] {
  const ends = [calls.callee, calls.caller].flatMap((end) =>
    typeof end === 'string' ? [] : [end.name, end.namespace],
  );
  return metric.endsWith('_bucket') ? [] : countingUses(calls, ends.flat(), metric);
}

function countingUses(counted: ProfileRequests | ProfileCalls, kept: readonly string[], metric: string): Use[] {
  const { counters, durations, failed, where } = counted;
  const status = [...kept, ...failed.flatMap(({ labels }) => labels)];
  const [, histogram = metric, part] = /^(.+)_(count|sum|bucket)$/.exec(metric) ?? [];
  if (!durations.some((pattern) => pattern.test(histogram)))
    return counters.some((pattern) => pattern.test(metric)) ? [{ type: 'counter', by: status, where }] : [];
  if (part === undefined) return [{ type: 'native', by: status, where }];
  return [{ type: 'counter', by: part === 'count' ? status : [...kept, 'le'], where }];
}

function mappingUses(mapping: ProfileMetric, metric: string): Use[] {
  const type = mapping.per === undefined ? wellKnownMetrics[mapping.name].type : 'counter';
  return [
    ...([mapping.from, mapping.per].includes(metric) ? [{ type, by: Object.keys(mapping.where) }] : []),
    ...mapping.while.flatMap(({ from, where }): Use[] =>
      from === metric ? [{ type: 'gauge', by: Object.keys(where) }] : [],
    ),
  ];
}

function conditionUses({ conditions }: Profile, metric: string): Use[] {
  return conditions
    .flatMap(({ metrics, subject }) => metrics.map(({ all, by }) => ({ all, by: [...by, ...subject] })))
    .flatMap(({ all, by }) =>
      all
        .filter(({ from, over }) => from === metric || over === metric)
        .map(({ rate, where }): Use => ({ type: rate ? 'counter' : 'gauge', by: [...by, ...Object.keys(where)] })),
    );
}

export const matchesWhere = (labels: PrometheusLabels, where: ProfileMetric['where']): boolean =>
  Object.entries(where).every(([label, pattern]) => pattern.test(labels[label] ?? ''));

export const selected = (rows: readonly SeriesRow[], { where }: Pick<ProfileMetric, 'where'>) =>
  rows.filter(({ labels }) => matchesWhere(labels, where));

/** The sum of the rows that have a value. */
export function totalOf(rows: readonly SeriesRow[]): number {
  return rows.reduce((total, { value, fromZero = 0 }) => total + Math.max(value || 0, fromZero), 0);
}

export const hasValue = ({ value, fromZero }: SeriesRow): boolean => !Number.isNaN(fromZero ?? value);
