import { wellKnownMetrics } from '../../telemetry/metrics.ts';
import { t, term, translated } from '../language.ts';
import { valuePhrases, yesOrNoPhrases } from './condition-phrases.ts';
import { formatMetricValue } from './numbers.ts';

/** Says what a CEL condition found. It reads the stored form, so outcomes of earlier releases become sentences too. */
export function conditionSentence(condition: string, found: readonly string[]): string {
  if (found.length === 0) return t`a condition on its properties was checked`;
  const names = found.map((call) => call.split(' = ')[0] ?? '');
  const clauses = names.map((name, index) => {
    const written = textArgumentsOf(condition, name);
    const calls = names.flatMap((other, at) => (other === name ? at : []));
    // If `&&` or `||` skipped a call, the record does not say which.
    const argument =
      calls.length === written.length ? written[calls.indexOf(index)] : [...new Set(written)].join(t` or `);
    const clause = clauseOf(name, found[index]?.slice(`${name} = `.length) ?? '', argument ?? '', condition);
    return argument && /^(workload|service)\./.test(name) ? `${argument}: ${clause}` : clause;
  });
  return [...new Set(clauses)].join(', ');
}

function textArgumentsOf(condition: string, name: string): string[] {
  return condition
    .split(`${name}(`)
    .slice(1)
    .map((rest) => /^[^"')]*["']([^"']*)/.exec(rest)?.[1] ?? '');
}

const filled = (text: string, ...values: string[]) =>
  translated(text).replace(/\{(\d)\}/g, (_, index) => values[index] ?? '');

function clauseOf(name: string, result: string, argument: string, condition: string): string {
  const yesOrNo = yesOrNoPhrases[name];
  if (yesOrNo) return filled(yesOrNo[result === 'true' ? 0 : 1], term(argument));
  const [text, unit = name.startsWith('series.') ? unitOfMetric(argument) : '{}'] = valuePhrases[name] ?? [];
  const value = /^-?\d[\d.e+-]*$/.test(result) ? formatMetricValue(Number(result), unit) : term(result) || t`none`;
  const words = `${name.replace(/\.|(?=[A-Z])/g, ' ').toLowerCase()} ${argument}`.trim();
  const clause = text === undefined ? t`the check "${words}" gave ${value}` : filled(text, value, term(argument));
  const needed = missedBound(condition, Number(result), unit);
  return needed === null ? clause : t`${clause} (needed: ${needed})`;
}

function unitOfMetric(alias: string): string {
  return (
    Object.entries(wellKnownMetrics).find(([name, { word }]) => name === alias || word === alias)?.[1].unit ?? '{}'
  );
}

/** Null unless the condition compares one call with a number, and the value falls short. */
function missedBound(condition: string, value: number, unit: string): string | null {
  const [, operator, number] = /^[\w.]+\([^()]*\) *([<>]=?|==) *([\d.]+)$/.exec(condition) ?? [];
  // The value was stored with four digits.
  const bound = Number(Number(number).toPrecision(4));
  const text = formatMetricValue(bound, unit);
  if (operator === '>=' && value < bound) return t`at least ${text}`;
  if (operator === '<=' && value > bound) return t`at most ${text}`;
  if (operator === '>' && value <= bound) return t`more than ${text}`;
  if (operator === '<' && value >= bound) return t`less than ${text}`;
  return operator === '==' && value !== bound ? text : null;
}
