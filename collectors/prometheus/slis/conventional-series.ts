import type { PrometheusLabels } from '../series.ts';
import { namesWork, needsDeclaredType } from './conventions.ts';
import type { DeclaredTypes } from './counter-source.ts';
import { errorLabels, resultOfLabels } from './result-labels.ts';
import type { SliRule } from './sli-rules.ts';
import type { SeriesResult } from './target-counts.ts';

interface ReadSeries {
  readonly metric: string;
  readonly result: SeriesResult | null;
  readonly labels: PrometheusLabels;
}

/** Keeps those of a target's series that are counters, with one of the alternative counters of failures. */
export function conventionalSeriesOf<Series extends ReadSeries>(
  { pair }: SliRule,
  all: readonly Series[],
  types: DeclaredTypes,
): Series[] {
  // A gauge may be what a store retains, which rises and falls without any work.
  const counters = all.filter(({ metric, labels }) => {
    const type = types.of(metric, labels);
    const isNamedAsCounter = !needsDeclaredType(metric) || pair !== undefined;
    return type === 'counter' || (type === undefined && isNamedAsCounter);
  });
  const failures = pair?.failures.find((wanted) => counters.some(({ metric }) => metric === wanted));
  return counters.filter(({ metric }) => metric === failures || !pair?.failures.includes(metric));
}

/** Where only the failures of a target have a label, which names their error, its other series are the successes. */
export function withUnlabelledSuccesses<Series extends ReadSeries>(
  { name, labels: resultLabels }: SliRule,
  own: readonly Series[],
): readonly Series[] {
  const statusLabels = resultLabels.filter((label) => !errorLabels.includes(label));
  const marksOnlyErrors =
    own.some(
      ({ metric, result, labels }) => metric === name && result === 'bad' && errorLabels.some((label) => labels[label]),
    ) && own.every(({ metric, labels }) => metric !== name || resultOfLabels(metric, labels, statusLabels) === null);
  if (!marksOnlyErrors) return own;
  return own.map((one) => (one.result === null || one.result === 'ended' ? { ...one, result: 'good' } : one));
}

/** Whether a workload's series of a counter tell its good work from its bad. */
export function tellsResults(
  { name, pair, labels: resultLabels }: SliRule,
  all: readonly ReadSeries[],
  types: DeclaredTypes,
): boolean {
  const own = all.filter(({ metric }) => metric === name);
  const [first] = own;
  if (first === undefined) return false;
  // A missing counter of failures is not zero failures, unless its target declares it.
  const hasFailures = pair?.failures.some(
    (failures) => all.some(({ metric }) => metric === failures) || types.of(failures, first.labels) === 'counter',
  );
  if (hasFailures) return true;
  // Libraries put `exception="none"` on every timer, and most of those time no work.
  const read = namesWork(name) ? resultLabels : resultLabels.filter((label) => label !== 'exception');
  // A label that has not yet had a bad value shows zero failures.
  const results = new Set(own.map(({ labels }) => resultOfLabels(name, labels, read)));
  // Beside a result that is not understood, failures would seem to be all the work.
  return results.has('good') || (results.has('bad') && !results.has('unknown') && namesWork(name));
}
