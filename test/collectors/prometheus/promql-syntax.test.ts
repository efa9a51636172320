import { expect, test } from 'vitest';
import { comparedValueOf } from '../../../collectors/prometheus/alert-rules.ts';
import { formatSelector, promqlSelectorsIn } from '../../../collectors/prometheus/promql-selectors.ts';
import { withRateWindow } from '../../../collectors/prometheus/rate-window.ts';

const rateOf = (series: string) => `rate(${series}[5m])`;
const shortened = (series: string) => `(rate(${series}[30s]) or (i${rateOf(series)} and ${series}))`;

test.each([
  'sum(%) default 0',
  'median(%) by (a) limit 3',
  'range_quantile(0.5, %)',
  'ru(%, 1Ki)',
  'a if %',
  '# errors (all)\nsum(%)',
  'a @ start() + %',
  'a * on (b) group_left (c) %',
  'WITH (e = %) e / 2',
  'WITH (f = {job="a"}) sum(%)',
])('the rate in %s is found and shortened', (around) => {
  const series = 'x{a="b"}';
  const query = around.replace('%', rateOf(series));
  expect(withRateWindow(query, 30_000)).toBe(around.replace('%', shortened(series)));
  expect(promqlSelectorsIn(query).map(formatSelector)).toContain(series);
});

test.each(['x{a="b" or c="d"}', 'x.y{a.b="c"}', '요청{큐="가"}', '{"x.y"}', 'x{a="$b"}'])(
  'the selector %s is copied whole',
  (series) => expect(withRateWindow(rateOf(series), 30_000)).toBe(shortened(series)),
);

test.each(['rate(x)', 'rate(x\\-y[5m])', 'rate($x[5m])', 'rate(x[5i] offset 1h)'])('%s is sent as written', (query) =>
  expect(withRateWindow(query, 30_000)).toBe(query),
);

test('a quoted label is a matcher like any other', () => {
  expect(promqlSelectorsIn('x{"service.name"="a"}')).toMatchObject([
    { matchers: [{ label: 'service.name', value: 'a' }] },
  ]);
});

test.each([
  ['median(a > 1) offset 5m > -2', -2],
  ['a > 1 and b offset 5m > 2', null],
  ['a if b > 2', null],
  ['a > bool 2', null],
])('the threshold of %s is %s', (query, threshold) => expect(comparedValueOf(query).threshold).toBe(threshold));
