import type { DescribedChange } from '../../../model/changes/recorded-change.ts';
import { formatMetricValue } from '../../../model/messages/en/numbers.ts';
import { isStatement, type Statement, statement } from '../../../model/statement.ts';

const namesMetric = /^(level(-.*)?|beyond-bound|awaits-level|awaits-samples)$/;

/**
 * A finding with its metrics by their labels, and without reason codes. That it was queried is the usual case, so only pushed
 * telemetry stays marked.
 */
export function inPlainWords(text: Statement): Statement {
  // Older journals and the event stream hold rendered text.
  if (typeof text === 'string') return text;
  if (text.code === 'hearsay' && text.values.trust === 'queried' && isStatement(text.values.what))
    return inPlainWords(text.values.what);
  if (text.code === 'reason-with-detail') {
    const { code, detail } = text.values;
    return statement('about', { what: statement('reason-code', { code }), why: inPlainWords(detail as Statement) });
  }
  const convert = (value: unknown): unknown =>
    Array.isArray(value) ? value.map(convert) : isStatement(value) ? inPlainWords(value) : value;
  const values = Object.entries(text.values).map(([name, value]) => [
    name,
    name === 'metric' && typeof value === 'string' && namesMetric.test(text.code)
      ? statement('metric-label', { metric: value })
      : convert(value),
  ]);
  return { ...text, values: Object.fromEntries(values) };
}

/** A signal and the diagnosis can both state it. */
export function withoutRepeatedExitCode<Fact extends { readonly text: Statement }>(facts: readonly Fact[]): Fact[] {
  const stated = facts.map(({ text }) => exitCodeIn(text));
  return facts.filter(({ text }) => text.code !== 'exit-code' || !stated.includes(text.values.exitCode));
}

function exitCodeIn(signal: Statement | string): number | null {
  if (typeof signal === 'string') return null;
  if (signal.code === 'about') return exitCodeIn(signal.values.why);
  return signal.code === 'stopped' ? signal.values.exitCode : null;
}

type ChangedField = DescribedChange['fields'][number];

/** Only names that leave no doubt about the unit: a program's own `MEMORY` may count kilobytes. */
const countsBytes = /(^mem(swap)?_limit|^shm_size|(limits|requests)\.memory|(?<![a-z])bytes)$/i;

export function withByteUnits(field: ChangedField): ChangedField {
  const sized = (value: string | null) =>
    /^\d{7,}$/.test(value ?? '') ? formatMetricValue(Number(value), 'By') : value;
  const [before, after] = [sized(field.before), sized(field.after)];
  // Rounding must not hide the change.
  return countsBytes.test(field.path) && before !== after ? { ...field, before, after } : field;
}

/** A finding without the name of its subject, its time and its source. */
export function coreOf(line: Statement): Statement {
  const inner =
    line.code === 'about' || line.code === 'condition-cause'
      ? line.values.why
      : line.code === 'as-of'
        ? line.values.text
        : line.code === 'hearsay' && line.values.what;
  return isStatement(inner) ? coreOf(inner) : line;
}

/** Leaves out each line that says the same as an earlier one, or as one that the reader has seen already. */
export function distinctLines(lines: readonly Statement[], seen: readonly Statement[] = []): Statement[] {
  const keyOf = (line: Statement) => JSON.stringify(inPlainWords(coreOf(line)));
  const keys = new Set(seen.map(keyOf));
  return lines.filter((line) => !keys.has(keyOf(line)) && keys.add(keyOf(line)));
}
