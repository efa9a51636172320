import { limitsByName } from '../../../collectors/prometheus/limits/limits-by-name.ts';
import {
  mayHaveResults,
  namesWork,
  pairsAmong,
  stemOf,
  unitOf,
} from '../../../collectors/prometheus/slis/conventions.ts';
import { resultLabelsOf, resultOfLabels } from '../../../collectors/prometheus/slis/result-labels.ts';
import type { SampledMetric } from '../../../model/telemetry/workload-sample.ts';
import { type ProfileClaim, wholeMetric } from './claim.ts';
import { labelNamesOf, labelValuesOf, ratePerSOf } from './readings.ts';
import type { SampledProgram } from './sample-programs.ts';

const storage = /_(wal|binlog|aof|rdb|fsyncs?|compactions?|sstables?|tsdb|raft|keyspace)(_|$)/;

/** What names, types and labels say by themselves, likeliest first. */
export function conventionalClaims({ metrics }: SampledProgram): ProfileClaim[] {
  const all = [...metrics.values()];
  const gauges = all.filter(({ type }) => type !== 'counter');
  const rankOf = ({ name }: SampledMetric) => 2 * +namesWork(name) + +name.endsWith('_total');
  const counters = all
    .filter(({ type }) => type === 'counter')
    .sort((a, b) => rankOf(b) - rankOf(a) || ratePerSOf(b.series) - ratePerSOf(a.series));
  const names = counters.map(({ name }) => name);
  return [
    ...counters.flatMap((counter) => counterClaims(counter, names)),
    ...pairsAmong(names).map(
      ({ metric, failures: [failures = ''] }): ProfileClaim => ({
        kind: 'jobs',
        done: wholeMetric(metric),
        failed: wholeMetric(failures),
        workerLabel: null,
      }),
    ),
    ...gauges.flatMap(gaugeClaims),
    ...resourceClaims(gauges.map(({ name }) => name)),
    ...(all.some(({ name }) => storage.test(name)) ? [{ kind: 'data', inMemory: false } as const] : []),
  ];
}

function counterClaims({ name: metric, series }: SampledMetric, counters: readonly string[]): ProfileClaim[] {
  const valuesThatAre = (result: string, label: string) =>
    labelValuesOf(series, label).filter((value) => resultOfLabels(metric, { [label]: value }) === result);
  const label = resultLabelsOf(metric).find((name) => valuesThatAre('good', name).length > 0);
  if (label === undefined) return [];
  const good = valuesThatAre('good', label);
  // A healthy program has not shown its bad values yet.
  const usual = /^\d..$/.test(good[0] ?? '') ? ['5xx'] : ['error', 'failed', 'failure', 'timeout', 'true', 'false'];
  const unseen = usual.filter((value) => resultOfLabels(metric, { [label]: value }) === 'bad');
  const bad = [...new Set([...valuesThatAre('bad', label), ...unseen])];
  const calleeLabel = labelNamesOf(series).find((name) => /^(upstream|backend|peer|destination)$/.test(name));
  if (calleeLabel && unitOf(metric) === 'requests') return [{ kind: 'calls', metric, label, bad, calleeLabel }];
  if (!mayHaveResults(metric)) return [];
  const timed = counters.find((name) => name.endsWith('_seconds_count') && stemOf(name) === stemOf(metric));
  const histogram = timed?.replace(/_count$/, '') ?? null;
  if (unitOf(metric) === 'requests') return [{ kind: 'requests', metric, label, bad, histogram }];
  return [
    { kind: 'jobs', done: { metric, label, values: good }, failed: { metric, label, values: bad }, workerLabel: null },
    ...(histogram ? [{ kind: 'duration', histogram } as const] : []),
  ];
}

function gaugeClaims({ name: metric, series }: SampledMetric): ProfileClaim[] {
  if (/^[a-z\d]+_up$/i.test(metric)) return [{ kind: 'up', metric }];
  if (namesWork(metric) && /_(in_?flight|in_?progress|executing|active|running)(_|$)/.test(metric))
    return [{ kind: 'active', gauge: wholeMetric(metric) }];
  const label = labelNamesOf(series).find((name) => /^(task_?)?queue(_name)?$/.test(name));
  const isDepth = label && /_(depth|length|backlog|pending|waiting|ready)(_count)?$/.test(metric);
  return isDepth ? [{ kind: 'queue', metric, label, absentWhenZero: false, enqueued: null, dequeued: null }] : [];
}

/** A profile cannot state a floor. */
function resourceClaims(gauges: readonly string[]): ProfileClaim[] {
  return limitsByName(gauges, []).flatMap(({ value: metric, limit, form, subject }): ProfileClaim[] => {
    const name = (subject || 'usage').replaceAll(' ', '-').slice(0, 30);
    return form === 'floor' ? [] : [{ kind: 'resource', name, metric, limit: String(limit), isFree: form === 'free' }];
  });
}
