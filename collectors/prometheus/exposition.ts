import type { PrometheusLabels } from './series.ts';

/** One sample line of the Prometheus exposition format. */
export interface ExpositionSample {
  /** The metric name and labels, which are the same in every scrape. */
  readonly key: string;
  readonly labels: PrometheusLabels;
  readonly value: number;
  /** Null if the line has no timestamp. */
  readonly atMs: number | null;
}

/** Longer lines are skipped, since they hold no useful series. */
export const expositionLineCharsMax = 16_384;

// Matches a name, labels in braces, a value and an optional timestamp. Alternatives differ in their first character, so
// matching takes linear time.
const line = /^([A-Za-z_:][\w:]*)[ \t]*(?:\{((?:[^"}]|"(?:[^"\\]|\\.)*")*)\})?[ \t]*([^\s#]+)(?:[ \t]+(-?[\d.eE+]+))?/;
const label = /\b([A-Za-z_]\w*)[ \t]*=[ \t]*"((?:[^"\\]|\\.)*)"/g;

/**
 * Parses the Prometheus text format or OpenMetrics, whose timestamps are in seconds
 * (https://prometheus.io/docs/instrumenting/exposition_formats/). Invalid lines are skipped.
 * @param wanted filter on the metric name
 * @param most maximum number of samples to return
 */
export function parsePrometheusExposition(
  text: string,
  { isOpenMetrics, wanted, most }: { isOpenMetrics: boolean; wanted: (name: string) => boolean; most: number },
): ExpositionSample[] {
  const found: ExpositionSample[] = [];
  for (let from = 0; from < text.length && found.length < most;) {
    const end = text.indexOf('\n', from);
    const to = end === -1 ? text.length : end;
    if (text[from] !== '#' && to - from <= expositionLineCharsMax) {
      const one = readLine(text.slice(from, to), isOpenMetrics ? 1_000 : 1, wanted);
      if (one !== null) found.push(one);
    }
    from = to + 1;
  }
  return found;
}

function readLine(text: string, toMs: number, wanted: (name: string) => boolean): ExpositionSample | null {
  const [, name = '', inside = '', number = '', time] = line.exec(text) ?? [];
  if (name === '' || !wanted(name)) return null;
  const value = Number(number);
  const atMs = time === undefined ? null : Math.round(toMs * Number(time));
  if (!Number.isFinite(value) || Number.isNaN(atMs)) return null;
  return { key: `${name}{${inside}}`, labels: labelsOf(name, inside, (text) => text), value, atMs };
}

/**
 * Parses the labels of `name{labels}`; null if the metric name is invalid.
 * @param intern may return an equal string that is already in memory
 */
export function parseSeriesKeyLabels(key: string, intern: (text: string) => string): Record<string, string> | null {
  const name = /^[A-Za-z_:][\w:]*/.exec(key)?.[0];
  return name === undefined ? null : labelsOf(name, key.slice(name.length), intern);
}

function labelsOf(name: string, inside: string, intern: (text: string) => string): Record<string, string> {
  const labels: Record<string, string> = { __name__: name };
  for (let one = label.exec(inside); one !== null; one = label.exec(inside))
    labels[one[1]!] = intern(unescaped(one[2]!));
  return labels;
}

function unescaped(text: string): string {
  return text.includes('\\') ? text.replace(/\\(.)/g, (_, one) => (one === 'n' ? '\n' : one)) : text;
}
