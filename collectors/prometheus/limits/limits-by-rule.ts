import { alertSeverityOf } from '../../../model/alerts/alertmanager-alert.ts';
import { wordsOfName } from '../../../model/prediction/name-words.ts';
import { resourceKindOf } from '../../../model/prediction/resource.ts';
import { type AlertRule, comparisonOf } from '../alert-rules.ts';
import { confinePromql } from '../confine-query.ts';
import { promqlSelectorsIn } from '../promql-selectors.ts';
import { promqlNodesOf, textOf } from '../promql-syntax.ts';
import { type FoundLimit, foundType, neverRunsOut } from './found-limit.ts';
import { namesLimit } from './limits-by-name.ts';

const expressionCharsMax = 2_000;
/** Any other function makes a rate, a time or a forecast of its own. */
const keepsLevel = /^((avg|min|max|last)_over_time|clamp(_min|_max)?|round|ceil|floor|scalar)$/;
/** These fall whenever their owner scales down. */
const countsMembers = /\b(up|replica|member|consumer|worker|ready|healthy)\b/;

export const metricsIn = (query: string): string[] => [
  ...new Set(promqlSelectorsIn(query).map(({ metric }) => metric)),
];

function withoutParentheses(query: string): string {
  const [, outer] = promqlNodesOf(query);
  return outer?.name === 'ParenExpr' ? withoutParentheses(query.slice(outer.from + 1, outer.to - 1)) : query.trim();
}

/** Splits `used > limit and enabled == 1`. The rest of the rule still selects the series. */
function sidesOf(query: string) {
  const whole = withoutParentheses(query);
  const outside = promqlNodesOf(whole, ['ParenExpr', 'FunctionCallBody', 'LabelMatchers']);
  const end = outside.find(({ name }) => name === 'And' || name === 'Unless')?.from ?? whole.length;
  const compared = comparisonOf(withoutParentheses(whole.slice(0, end)));
  if (compared === null || !/^[GL]/.test(compared.operator) || outside.some(({ name }) => name === 'Or')) return null;
  const { left, operator } = compared;
  // Series are joined on the labels that they share.
  const right = compared.right.replace(/^((on|ignoring|group_left|group_right)\s*\([^)]*\)\s*)+/, '');
  const isReversed = metricsIn(left).every(namesLimit) && metricsIn(right).length > 0;
  const [value, limit] = isReversed ? [right, left] : [left, right];
  return { value, limit, rises: operator.startsWith('G') !== isReversed, filter: whole.slice(end) };
}

function isLevel(query: string): boolean {
  return promqlNodesOf(query).every(
    (node) =>
      !['OffsetExpr', 'BoolModifier'].includes(node.name) &&
      (node.name !== 'FunctionIdentifier' || keepsLevel.test(textOf(query, node))),
  );
}

function limitOfRule({ name, query, labels }: AlertRule): FoundLimit | [] {
  const severity = alertSeverityOf({ ...labels, alertname: name });
  if (severity === 'info' || query.length > expressionCharsMax || 'refused' in confinePromql(query, [])) return [];
  const sides = sidesOf(query);
  if (sides === null || !isLevel(`${sides.value} > ${sides.limit}`)) return [];
  const { value, rises, filter } = sides;
  const [metric] = metricsIn(value).sort((a, b) => Number(namesLimit(a)) - Number(namesLimit(b)));
  const words = metricsIn(value).flatMap(wordsOfName).join(' ');
  const threshold = Number(sides.limit);
  if (metric === undefined || neverRunsOut.test(words) || (rises ? threshold <= 0 : countsMembers.test(words)))
    return [];
  const isScaled = promqlNodesOf(value).some((node) => node.name === 'Div' || node.name === 'Mul');
  const unit = isScaled && threshold <= 1 ? '1' : !isScaled && /\bbyte\b/.test(words) ? 'By' : '{item}';
  const limit = metricsIn(sides.limit).length > 0 ? sides.limit : `vector(${sides.limit})`;
  // A well-known name would replace the reading of the real memory or disk.
  const type = foundType(resourceKindOf(metric) ? `${metric}_` : metric, words, unit);
  return {
    name: `alert ${name.replace(/[^\p{L}\d_ .:-]/gu, '').slice(0, 80)}`,
    origin: 'rule',
    value: filter === '' ? value : `(${value}) ${filter}`,
    limit: Number.isFinite(threshold) ? threshold : limit,
    form: rises ? 'used' : 'floor',
    type: severity === 'critical' ? type : { ...type, neverPages: true },
    isDoubtful: false,
  };
}

/** The thresholds of the owner's alert rules, the critical ones first. Of several on one value, the first counts. */
export function limitsByRule(rules: readonly AlertRule[]): FoundLimit[] {
  const all = rules.flatMap(limitOfRule).sort((a, b) => Number(!b.type.neverPages) - Number(!a.type.neverPages));
  return [...Map.groupBy(all, ({ form, value }) => `${form} ${value}`).values()].flatMap(([first]) => first ?? []);
}
