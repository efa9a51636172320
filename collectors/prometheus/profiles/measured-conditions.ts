import type { ProfileCondition, ProfileThreshold } from '../../../config/profile-conditions.ts';
import type { Condition } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { workloadAddressed } from './measured-calls.ts';
import { type ProfilePoll, rowsByOwner } from './poll.ts';
import { hasValue, type SeriesRow, selected, totalOf } from './series-reads.ts';

/** The conditions of profiles whose thresholds are passed now. The agent adds what the logs say. */
export async function measuredConditions(poll: ProfilePoll): Promise<Condition[]> {
  const found = new Map<string, Condition>();
  for (const { name: profile, conditions } of poll.profiles)
    for (const { id: type, metrics, role, futile, subject } of conditions)
      for (const alternative of metrics)
        for (const [id, [summary, ...evidence]] of await passedByWorkload(
          bySubject(poll, subject, conditions),
          alternative,
        )) {
          const key = `${type}/${id}`;
          if (summary === undefined || found.has(key)) continue;
          const about = {
            entity: { kind: 'workload', id },
            object: { kind: 'workload', namespace: null, name: id },
          } as const;
          found.set(key, {
            ...about,
            type,
            key,
            explains: [],
            reason: null,
            summary,
            evidence,
            confidence: 0.9,
            program: { profile, role, futile },
          });
        }
  return [...found.values()];
}

/** A series that names a workload counts for the conditions with that `subject`, and any other for those with none. */
function bySubject(poll: ProfilePoll, subject: readonly string[], all: readonly ProfileCondition[]): ProfilePoll {
  const names = subject.length > 0 ? subject : all.flatMap((condition) => condition.subject);
  const ownerOf: ProfilePoll['ownerOf'] = (labels) => {
    const workloadId = workloadAddressed(poll, names, labels);
    if (workloadId === undefined) return subject.length > 0 ? null : poll.ownerOf(labels);
    return subject.length > 0 ? { workloadId, instanceId: null, key: `${labels.job} ${workloadId}` } : null;
  };
  return names.length === 0 ? poll : { ...poll, ownerOf };
}

async function passedByWorkload(poll: ProfilePoll, { all, by }: ProfileCondition['metrics'][number]) {
  const passed = new Map<string, Statement[]>();
  const byMetric = new Map<string, ReturnType<typeof rowsByOwner>>();
  for (const metric of all.flatMap(({ from, over }) => [from, over ?? from]))
    byMetric.set(metric, rowsByOwner(poll, await poll.rows(metric)));
  const partOf = ({ labels }: SeriesRow) =>
    by.flatMap((label) => (label in labels ? `${label}=${labels[label]}` : [])).join();
  // One exporter may watch several servers, each of which is a target of its own.
  const keyOf = (row: SeriesRow) => `${row.labels.instance} ${partOf(row)}`;
  const [first] = byMetric.values();
  for (const { owner, rows } of first?.values() ?? []) {
    const parts = new Map(
      [...byMetric].map(([metric, owned]) => [metric, Map.groupBy(owned.get(owner.key)?.rows ?? [], keyOf)]),
    );
    for (const [key, part] of new Map(rows.map((row) => [keyOf(row), partOf(row)]))) {
      const facts = all.flatMap((threshold) =>
        factIfPassed(threshold, part, (metric) => parts.get(metric)?.get(key) ?? []),
      );
      if (facts.length === all.length) passed.set(owner.workloadId, facts);
    }
  }
  return passed;
}

/** A series that is missing passes nothing, and a limit of 0 means none. */
function factIfPassed(
  threshold: ProfileThreshold,
  part: string,
  rowsOf: (metric: string) => readonly SeriesRow[],
): Statement[] {
  const { from, over, rate, where, above = -Infinity, below = Infinity } = threshold;
  const rows = selected(rowsOf(from), threshold).filter(hasValue);
  const divisor = over === undefined ? 1 : totalOf(rowsOf(over));
  const value = totalOf(rows) / divisor;
  if (rows.length === 0 || divisor <= 0 || !(value > above && value < below)) return [];
  const top = rows.reduce((a, b) => (b.value > a.value ? b : a));
  const labels = [part || [], Object.keys(where).map((label) => `${label}=${top.labels[label] ?? ''}`)].flat();
  const series = labels.length === 0 ? from : `${from}{${labels}}`;
  const name = [rate ? `rate(${series})` : series, over ?? []].flat().join(' / ');
  return [templated(phrase('{0} measures {1}'), name, String(Number(value.toPrecision(3))))];
}
