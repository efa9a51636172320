import type { Labels } from './series.ts';

/** One line of a page that a target serves. */
export interface Exposed {
  /** The line up to its value: the same on every page. */
  readonly key: string;
  readonly labels: Labels;
  readonly value: number;
  /** null where the line does not say. */
  readonly atMs: number | null;
}

/** Lines that are longer hold no series that anybody would want. */
export const lineCharsMax = 16_384;

// A name, labels in braces, a value and perhaps a time. What may stand in a label is told apart by its first character, so
// that no line takes more than one pass.
const line = /^([A-Za-z_:][\w:]*)[ \t]*(?:\{((?:[^"}]|"(?:[^"\\]|\\.)*")*)\})?[ \t]*([^\s#]+)(?:[ \t]+(-?[\d.eE+]+))?/;
const label = /\b([A-Za-z_]\w*)[ \t]*=[ \t]*"((?:[^"\\]|\\.)*)"/g;

/**
 * Reads what targets serve, in the text format of Prometheus or in OpenMetrics, which tells times in seconds
 * (https://prometheus.io/docs/instrumenting/exposition_formats/). Lines that are neither are left out.
 * @param wanted whether series of this name are of any use
 * @param most lines that are taken at most
 */
export function readExposition(
  text: string,
  { isOpenMetrics, wanted, most }: { isOpenMetrics: boolean; wanted: (name: string) => boolean; most: number },
): Exposed[] {
  const found: Exposed[] = [];
  for (let from = 0; from < text.length && found.length < most; ) {
    const end = text.indexOf('\n', from);
    const to = end === -1 ? text.length : end;
    if (text[from] !== '#' && to - from <= lineCharsMax) {
      const one = readLine(text.slice(from, to), isOpenMetrics ? 1_000 : 1, wanted);
      if (one !== null) found.push(one);
    }
    from = to + 1;
  }
  return found;
}

function readLine(text: string, toMs: number, wanted: (name: string) => boolean): Exposed | null {
  const [, name = '', inside = '', number = '', time] = line.exec(text) ?? [];
  if (name === '' || !wanted(name)) return null;
  const value = Number(number);
  const atMs = time === undefined ? null : Math.round(toMs * Number(time));
  if (!Number.isFinite(value) || Number.isNaN(atMs)) return null;
  return { key: `${name}{${inside}}`, labels: labelsOf(name, inside, (text) => text), value, atMs };
}

/** The labels of `name{labels}`; null where that is no name. @param shared may return an equal text that is kept already */
export function labelsOfKey(key: string, shared: (text: string) => string): Record<string, string> | null {
  const name = /^[A-Za-z_:][\w:]*/.exec(key)?.[0];
  return name === undefined ? null : labelsOf(name, key.slice(name.length), shared);
}

function labelsOf(name: string, inside: string, shared: (text: string) => string): Record<string, string> {
  const labels: Record<string, string> = { __name__: name };
  for (let one = label.exec(inside); one !== null; one = label.exec(inside))
    labels[one[1]!] = shared(unescaped(one[2]!));
  return labels;
}

function unescaped(text: string): string {
  return text.includes('\\') ? text.replace(/\\(.)/g, (_, one) => (one === 'n' ? '\n' : one)) : text;
}
