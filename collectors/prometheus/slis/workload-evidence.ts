import { sum } from '../../../model/statistics.ts';
import type { WorkCounts, WorkMeasure } from '../../../model/telemetry/sli.ts';
import { minuteMs } from '../../../model/time.ts';
import type { SliRule } from './sli-rules.ts';
import type { ResultSeries } from './target-counts.ts';

/** What the labels of one series say beside its result. */
export interface SeriesTraits {
  readonly hasRoute: boolean;
  /** False if its method is not that of a health check. */
  readonly mayBeCheck: boolean;
  readonly isClientCall: boolean;
  /** The value of the label that the owner's patterns read. */
  readonly value: string | undefined;
}

const valuesMax = 200;
/** Longer than an experiment waits between its counts. */
const doubtMs = 2 * minuteMs;

/** What one rule's series have shown of one workload. It outlasts the workload's processes. */
export class WorkloadEvidence {
  seenAtMs = 0;
  hasSucceeded = false;
  isClient = false;
  /** Its counter of ended work has proved to count only successes. */
  countsFailuresApart = false;
  #hasRoute = false;
  #mayHaveChecks = false;
  readonly #values = new Set<string>();
  #unexplained: number | undefined;
  #doubtedUntilMs = -Infinity;

  /** @param hasAllLabels false if a server has summed the series over their routes */
  noteLabels(all: readonly SeriesTraits[], hasAllLabels: boolean, atMs: number): void {
    this.seenAtMs = atMs;
    this.#hasRoute ||= all.some(({ hasRoute }) => hasRoute);
    this.#mayHaveChecks ||= hasAllLabels && all.some(({ mayBeCheck }) => mayBeCheck);
    this.isClient ||= all.some(({ isClientCall }) => isClientCall);
    for (const { value } of all) if (value && this.#values.size < valuesMax) this.#values.add(value);
  }

  noteCounts(
    reports: readonly { series: readonly ResultSeries[]; periods: readonly WorkCounts[] }[],
    atMs: number,
  ): void {
    const all = reports.flatMap(({ series }) => series);
    const totalOf = (wanted: ResultSeries['result']) =>
      sum(all.map(({ result, points }) => (result === wanted ? (points.at(-1)?.value ?? 0) : 0)));
    this.hasSucceeded ||=
      totalOf('good') > 0 ||
      totalOf('ended') > totalOf('failures') ||
      reports.some(({ periods }) => periods.some(({ good }) => good > 0));
    // Once a label has shown a failure, other counters of errors cast no doubt on it.
    const unexplained = totalOf('unknown') + (totalOf('bad') > 0 ? 0 : totalOf('otherFailures'));
    if (unexplained > (this.#unexplained ?? Infinity)) this.#doubtedUntilMs = atMs + doubtMs;
    this.#unexplained = unexplained;
  }

  measureOf({ name, unit, needsRoute, cannotConfirm, declared }: SliRule, atMs: number): WorkMeasure {
    const fault = declared?.faultAmong(this.#values);
    const isBlind = cannotConfirm || (needsRoute && this.#mayHaveChecks && !this.#hasRoute) || fault?.hidesFailures;
    return {
      name,
      source: 'metric',
      unit,
      ...((isBlind || atMs < this.#doubtedUntilMs) && { cannotConfirm: true }),
      ...(fault && { warning: fault.warning }),
    };
  }
}
