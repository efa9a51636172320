import { dayMs, secondMs } from '../../model/time.ts';
import { promqlDurationMs } from './promql-selectors.ts';
import { type PromqlNode, promqlNodesOf, textOf, withEdits } from './promql-syntax.ts';

/** `info` reaches series that the query does not select. The others can rewrite a label to evade redaction. */
const refusedFunction = /^(info|label_\w+)$/;
/** `@` leaves the period that was asked for. Servers differ in how they read the others. */
const refusedSyntax = ['At', 'LineComment', 'FillModifier', 'Anchored', 'Smoothed', 'TrimUpper', 'TrimLower'];
const selectorsMax = 8;
const subqueryStepMinMs = 15 * secondMs;

/** Adds the matchers to every selector of an untrusted query, or says why it cannot be confined or bounded. */
export function confinePromql(query: string, matchers: readonly string[]): { query: string } | { refused: string } {
  const nodes = promqlNodesOf(query);
  const unclear = nodes.find((node) => !isUnambiguous(query, node));
  if (unclear !== undefined)
    return {
      refused: `the query cannot be confined at "${query.slice(unclear.from, unclear.from + 30)}"; write standard PromQL, each selector as NAME{label="value"} or {__name__=~"PREFIX.*"}, without comments or @`,
    };
  const all = (kind: string) => nodes.filter(({ name }) => name === kind);
  const text = (node: PromqlNode) => textOf(query, node);
  const call = all('FunctionIdentifier')
    .map(text)
    .find((name) => refusedFunction.test(name));
  if (call !== undefined) return { refused: `the function ${call} cannot be confined; leave it out` };
  const [step, ...further] = all('SubqueryExpr').map((subquery) => subquery.getChildren('DurationExpr')[1]);
  const isCostly =
    all('VectorSelector').length > selectorsMax ||
    all('DurationExpr').some((range) => promqlDurationMs(text(range)) > dayMs) ||
    further.length > 0 ||
    (step && promqlDurationMs(text(step)) < subqueryStepMinMs);
  if (isCostly)
    return {
      refused: `a query may have ${selectorsMax} selectors, ranges of up to 1d, and one subquery with a step of 15s or more`,
    };
  const edits = all('VectorSelector').map((selector) => {
    const [name, braces] = [metricNameOf(selector), selector.getChild('LabelMatchers')];
    if (name?.name === 'QuotedLabelName') return { from: name.to, to: name.to, text: ['', ...matchers].join(',') };
    const joined = [...matchers, textOf(query, braces).slice(1, -1)].filter(Boolean).join(',');
    return { from: selector.from, to: selector.to, text: `${textOf(query, name)}{${joined}}` };
  });
  return { query: withEdits(query, edits) };
}

const metricNameOf = (selector: PromqlNode): PromqlNode | null =>
  selector.getChild('Identifier') ?? selector.firstChild?.getChild('QuotedLabelName') ?? null;

/** Each alternative of the pattern must spell a part of a name, since a selector for every series is too costly. */
function selectsByNameLabel(query: string, selector: PromqlNode): boolean {
  const matchers = selector.getChild('LabelMatchers')?.getChildren('UnquotedLabelMatcher') ?? [];
  return matchers.some((matcher) => {
    const pattern = /^__name__\s*=~?\s*["'`](.+)["'`]$/.exec(textOf(query, matcher))?.[1];
    return pattern?.split('|').every((alternative) => /\w\w/.test(alternative.replace(/\[.*?]|\\./g, ' ')));
  });
}

/** The grammar is made for an editor: it also accepts a string that is not closed, or a number that runs into a word. */
function isUnambiguous(query: string, node: PromqlNode): boolean {
  const text = textOf(query, node);
  if (node.name === 'VectorSelector')
    return /^["'`]?[a-z_]/i.test(textOf(query, metricNameOf(node))) || selectsByNameLabel(query, node);
  if (node.name === 'StringLiteral') return /^(.)(?:[^\\]|\\.)*\1$/.test(text);
  if (node.name === 'DurationExpr') return /^(\d+(ms|[smhdw]))+$/.test(text);
  if (node.name === 'OffsetDurationExpr') return /^-?[\d.smhdw]+$/.test(text);
  if (node.name.startsWith('NumberDuration')) return !/[\w.]/.test(query.charAt(node.to));
  return !node.type.isError && !refusedSyntax.includes(node.name);
}
