import { expect, test } from 'vitest';
import { confinePromql } from '../../../collectors/prometheus/confine-query.ts';

test.each([
  ['up', 'up{n="a"}'],
  ['up{n="b", x=~"}"}', 'up{n="a",n="b", x=~"}"}'],
  ['sum by (job) (rate(x:y[5m] offset 1h)) > bool 1e3', 'sum by (job) (rate(x:y{n="a"}[5m] offset 1h)) > bool 1e3'],
  ['a / on (pod) group_left b or(orders)', 'a{n="a"} / on (pod) group_left b{n="a"} or(orders{n="a"})'],
  ['max_over_time(info_total[1h:1m])', 'max_over_time(info_total{n="a"}[1h:1m])'],
  ['x{"service.name"="a"}', 'x{n="a","service.name"="a"}'],
  ['{"app.kubernetes.io/name"="b", "x-y"}', '{"app.kubernetes.io/name"="b", "x-y",n="a"}'],
  ['sum + time atan2 info', 'sum{n="a"} + time{n="a"} atan2 info{n="a"}'],
  ['{"http.requests"}', '{"http.requests",n="a"}'],
  ['sum by ("a.b") (rate({"x.y", "a.b"="}"}[5m]))', 'sum by ("a.b") (rate({"x.y",n="a", "a.b"="}"}[5m]))'],
])('every selector of %s is confined', (given, query) => expect(confinePromql(given, ['n="a"'])).toEqual({ query }));

test.each([
  '{__name__=~".+"}',
  'a or{job="x"}',
  '{"a.b" or c="d"}',
  '{"a.b"="c"}',
  'a{b="c" or d="e"}',
  'a # "\nor b # "',
  '1or b',
  'info(up)',
  'label_replace(a,"b","$1","password","(.*)")',
  'up @ 1',
  '',
  '{""}',
  'with (f = a) f',
  'alias(a, "b")',
  'a{b="c\n} or d{e="f"}',
  'a{b=`\\`}',
  'a offset b',
  'a offset 1y',
  'rate(up[1y])',
  'rate(up[1e9])',
  'rate(up[1h*100])',
  'max_over_time(rate(up[1h:])[1h:])',
  'rate(up[2d])',
  'max_over_time(up[1h:1ms])',
  'a+a+a+a+a+a+a+a+a',
])('%s is refused', (query) => expect(confinePromql(query, ['n="a"'])).toHaveProperty('refused'));
