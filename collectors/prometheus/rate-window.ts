import { maskDialect, promqlNodesOf, textOf, withEdits } from './promql-syntax.ts';

/**
 * Makes every plain `rate(x[5m])` of a query cover `windowMs` instead. A long window shows an outage late and its end
 * later, and a short one skips events between the steps of a range query. A series that is scraped too rarely for the
 * new window is read over its own last scrape interval.
 */
export function withRateWindow(query: string, windowMs: number): string {
  // Before Prometheus 3, `irate` cannot read native histograms.
  const prefix = /\bhistogram_/.test(query) ? '' : 'i';
  const edits = promqlNodesOf(maskDialect(query)).flatMap((call) => {
    if (!call.getChild('FunctionIdentifier')?.getChild('Rate')) return [];
    const selector = call.lastChild?.firstChild?.firstChild;
    if (!selector?.matchContext(['MatrixSelector']) || selector.name !== 'VectorSelector') return [];
    // Before a syntax error, the selector may be only a part of what was written.
    if (selector.nextSibling?.type.isError || selector.parent?.nextSibling) return [];
    const series = textOf(query, selector);
    const text = `(rate(${series}[${Math.round(windowMs / 1_000)}s]) or (${prefix}${textOf(query, call)} and ${series}))`;
    return { from: call.from, to: call.to, text };
  });
  return withEdits(query, edits);
}
