import { matchesAnyLabel } from '../../../config/profile.ts';
import type { SurveyedRequests } from '../../../model/telemetry/metric-survey.ts';
import { minuteMs } from '../../../model/time.ts';
import type { OwnedRows } from '../profiles/poll.ts';
import { type CountedRequests, chooseRequests } from '../profiles/request-samples.ts';
import { type SeriesRow, totalOf } from '../profiles/series-reads.ts';
import { patternMatcher, promqlOneOfMatcher } from '../selectors.ts';
import { equalsMatcher, labelSetsOf, type SurveyReader, writtenSelector } from './survey-reader.ts';

/** For each workload that counts its requests by status, the queries of an availability SLO. */
export async function findRequests(reader: SurveyReader): Promise<SurveyedRequests[]> {
  const counted = (await chooseRequests(reader.poll, 'counters')).filter(
    (process) => failedMatchersOf(process).length > 0,
  );
  const found: SurveyedRequests[] = [];
  for (const { workload, busiest, rows, rateOf } of await selectRequests(reader, counted)) {
    const { metric, requests } = busiest;
    const rate = (anyOf?: string[]) =>
      rows.some(({ histogram }) => histogram) ? `histogram_count(${rateOf(metric, anyOf)})` : rateOf(metric, anyOf);
    found.push({
      workload,
      errors: rate(failedMatchersOf(busiest)),
      total: rate(),
      perS: totalOf(rows),
      failedPerS: totalOf(rows.filter(({ labels }) => matchesAnyLabel(requests.failed, labels))),
    });
  }
  return found;
}

/** Each workload's busiest metric, and a writer of queries for its series. */
export async function selectRequests(reader: SurveyReader, counted: readonly CountedRequests[]) {
  const selections = [];
  for (const [workload, processes] of Map.groupBy(counted, ({ owner }) => owner.workloadId)) {
    const [busiest] = processes.toSorted((a, b) => totalOf(b.rows) - totalOf(a.rows));
    if (busiest === undefined) continue;
    const { metric, requests } = busiest;
    const own = processes.filter((process) => process.metric === metric);
    const rows = own.flatMap((process) => process.rows);
    const all = counted.filter((other) => other.metric === metric);
    const selecting = workloadMatchers(workload, rows, all, requests.repeatedBy);
    const matchers = [
      ...selecting,
      ...Object.keys(requests.where).flatMap((label) => valuesMatcher(label, rows)),
      ...(await probeExclusions(reader, metric, selecting)),
    ];
    /** @param anyOf further matchers, of which a series needs one */
    const rateOf = (name: string, anyOf: readonly string[] = []) => {
      const alternatives = anyOf.length === 0 ? [matchers] : anyOf.map((matcher) => [...matchers, matcher]);
      return writtenRate(
        alternatives.map((own) => writtenSelector(reader, name, own)),
        rows,
      );
    };
    selections.push({ workload, busiest, rows, rateOf });
  }
  return selections;
}

/** A series that several selectors match counts once. */
export function writtenRate(selectors: string | readonly string[], rows: readonly SeriesRow[]): string {
  const minutes = Math.max(1, Math.ceil((rows[0]?.overMs ?? 0) / minuteMs));
  const rates = [selectors].flat().map((selector) => `rate(${selector}[${minutes}m])`);
  return `sum(${rates.join(' or ')})`;
}

function failedMatchersOf({ requests, rows }: CountedRequests): string[] {
  return requests.failed.flatMap(({ labels, matches }) =>
    labels.filter((label) => rows.some((row) => label in row.labels)).map((label) => patternMatcher(label, matches)),
  );
}

const valuesOf = (rows: readonly Pick<SeriesRow, 'labels'>[], label: string): string[] => [
  ...new Set(rows.flatMap(({ labels }) => labels[label] ?? [])),
];

function valuesMatcher(label: string, rows: readonly SeriesRow[]): string[] {
  const values = valuesOf(rows, label);
  return values.length > 1 ? [promqlOneOfMatcher(label, values)] : values.map((value) => equalsMatcher(label, value));
}

/** Selects a workload's series, those of its future replicas included. */
export function workloadMatchers(
  workloadId: string,
  rows: readonly SeriesRow[],
  others: readonly OwnedRows[],
  repeatedBy?: string,
): string[] {
  const labels = ['job', 'exported_job', 'namespace', repeatedBy ?? []].flat();
  const matchers = labels.flatMap((label) => valuesMatcher(label, rows));
  // Behind a collector or a Pushgateway, `pod` is the collector's.
  if (valuesOf(rows, 'pod').length === 0 || valuesOf(rows, 'exported_job').length > 0) return matchers;
  // One job often scrapes all pods, and `api-.+` would also select the pods of `api-admin`.
  const podsOf = (id: string) => JSON.stringify(`${id.replace(/^.*\//, '')}-.+`);
  const longer = new Set(others.map((other) => other.owner.workloadId).filter((id) => id.startsWith(`${workloadId}-`)));
  return [...matchers, `pod=~${podsOf(workloadId)}`, ...[...longer].map((id) => `pod!~${podsOf(id)}`)];
}

/** Leaves out the health checks that the workload has, which is far shorter than the profile's patterns. */
async function probeExclusions(reader: SurveyReader, metric: string, matchers: readonly string[]): Promise<string[]> {
  const ignore = reader.poll.reads.find((read) => read.metric === metric)?.ignore ?? [];
  const names = [...new Set(ignore.flatMap(({ labels }) => labels))];
  if (names.length === 0) return [];
  const rows = (await labelSetsOf(reader, { metric, matchers }, names)).map((labels) => ({ labels }));
  return names.flatMap((label) =>
    valuesOf(rows, label)
      .filter((value) => matchesAnyLabel(ignore, { [label]: value }))
      .sort()
      .map((value) => `${label}!=${JSON.stringify(value)}`),
  );
}
