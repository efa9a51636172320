import { maskDialect, promqlNodesOf, textOf } from './promql-syntax.ts';

/** A series selector in a user's query. */
export interface PromqlSelector {
  readonly metric: string;
  readonly matchers: readonly { readonly label: string; readonly value: string; readonly text: string }[];
  /** Null for an instant selector. */
  readonly rangeMs: number | null;
}

const unitMs: Readonly<Record<string, number>> = { ms: 1, s: 1e3, m: 60e3, h: 3_600e3, d: 86_400e3, w: 604_800e3 };

/** Finds the selectors that name a metric. It does not validate the query, which the server does. */
export function promqlSelectorsIn(query: string): PromqlSelector[] {
  return promqlNodesOf(maskDialect(query)).flatMap((node) => {
    const metric = node.name === 'VectorSelector' && textOf(query, node.getChild('Identifier'));
    if (!metric) return [];
    const matchers = ['UnquotedLabelMatcher', 'QuotedLabelMatcher']
      .flatMap((kind) => node.getChild('LabelMatchers')?.getChildren(kind) ?? [])
      .map((matcher) => ({
        label: textOf(query, matcher.getChild('LabelName')) || textOf(query, matcher.firstChild).slice(1, -1),
        value: textOf(query, matcher.lastChild).slice(1, -1),
        text: textOf(query, matcher),
      }));
    const range = node.parent?.getChild('DurationExpr');
    return {
      metric,
      matchers,
      rangeMs: range ? promqlDurationMs(query.slice(range.from).split(/[:\]]/)[0] ?? '') : null,
    };
  });
}

export function formatSelector({ metric, matchers }: Pick<PromqlSelector, 'metric' | 'matchers'>): string {
  return matchers.length === 0 ? metric : `${metric}{${matchers.map(({ text }) => text)}}`;
}

export const promqlDurationMs = (text: string): number =>
  [...text.toLowerCase().matchAll(/(\d+)([a-z]*)/g)].reduce(
    (ms, [, count, unit = '']) => ms + Number(count) * (unitMs[unit] ?? 1e3),
    0,
  );
