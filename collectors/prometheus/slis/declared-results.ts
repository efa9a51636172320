import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import type { MetricSli } from '../../../model/telemetry/metric-sli.ts';
import type { WorkResult } from '../../../model/telemetry/results.ts';
import { resultOfLabels } from './result-labels.ts';

/** What is wrong with an SLI's patterns. */
export interface PatternFault {
  readonly warning: Statement;
  readonly hidesFailures: boolean;
}

/** How the owner's `good` and `bad` read the values of a label. */
export interface DeclaredResults {
  resultOf(value: string): WorkResult | null;
  faultAmong(values: ReadonlySet<string>): PatternFault | undefined;
}

/** A healthy service may have no series for its failures yet. A pattern that matches one of these is ready for them. */
const usualFailures = ['500', '503', '5xx', 'failed', 'failure', 'fail', 'error', 'timeout', 'Internal', 'Unavailable'];
const shownValuesMax = 5;

/** Case is ignored, `5xx` stands for its class, and plain words may be separated by commas. */
function matcherOf(pattern: string | undefined): RegExp | null {
  if (pattern === undefined) return null;
  const listed = /^[\w-]+(, *[\w-]+)+$/.test(pattern) ? pattern.replace(/, */g, '|') : pattern;
  return new RegExp(`^(?:${pattern}|${listed.replace(/(?<=^|[|(])([1-5])xx(?=$|[|)])/gi, '$1(?:xx|\\d\\d)')})$`, 'i');
}

const listOf = (values: readonly string[]): string =>
  values
    .toSorted()
    .slice(0, shownValuesMax)
    .map((value) => value.slice(0, 40))
    .join(', ');

export function declaredResultsOf(sli: MetricSli, label: string): DeclaredResults {
  const [good, bad] = [matcherOf(sli.good), matcherOf(sli.bad)];
  const byConvention = (value: string) => resultOfLabels(sli.metric, { [label]: value }, [label]);
  const resultOf = (value: string): WorkResult | null => {
    if (bad?.test(value)) return 'bad';
    if (good?.test(value)) return 'good';
    // A misspelt label must not make all work good, nor all of it bad.
    if (value === '') return null;
    if (good && bad) return 'neither';
    return good ? 'bad' : 'good';
  };
  const faultAmong = (seen: ReadonlySet<string>): PatternFault | undefined => {
    const values = [...seen];
    const hidden = values.filter((value) => byConvention(value) === 'bad' && resultOf(value) === 'good');
    const matchesNone = (pattern: RegExp | null, all: readonly string[]) =>
      pattern !== null && values.length > 0 && !all.some((value) => pattern.test(value));
    const expected = [...usualFailures, 'true', 'false'].filter((value) => byConvention(value) === 'bad');
    if (hidden.length > 0) {
      const text = phrase(
        '{0}={1} is counted as good work, but usually means a failure. Add it to `bad` under `slis`.',
      );
      return { warning: templated(text, label, listOf(hidden)), hidesFailures: matchesNone(bad, values) };
    }
    const isBadIdle = matchesNone(bad, [...values, ...expected]);
    if (!isBadIdle && !matchesNone(good, values)) return undefined;
    const text = phrase('`{0}` matches no value of the label {1}, which has {2}. Check the pattern under `slis`.');
    return { warning: templated(text, isBadIdle ? 'bad' : 'good', label, listOf(values)), hidesFailures: false };
  };
  return { resultOf, faultAmong };
}
