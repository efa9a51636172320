import type { IntegrationCheckFinding } from '../../agent/integration.ts';
import { closestMatch, sortBySimilarity } from '../../config/closest-match.ts';
import { t } from '../../model/messages/language.ts';
import type { EventSlo } from '../../model/telemetry/slo.ts';
import { escapeForDisplay } from '../../model/text.ts';
import { isPlainMetricName, listMetricNames } from './catalog.ts';
import { formatSelector, type PromqlSelector, promqlSelectorsIn } from './promql-selectors.ts';
import { evaluatePromql } from './query.ts';
import { upMetricIfAbsentWhenZero } from './queues/queue-depth.ts';
import type { DeclaredResource } from './resources/declared-resource.ts';
import { type SeriesSteps, usageRowsOfDeclared } from './resources/usage-rows.ts';
import { querySingleSeries, type UserQuery } from './single-series.ts';
import type { PrometheusSource } from './source.ts';

interface CheckedQuery extends UserQuery {
  /** The query must give a rate per second. */
  readonly isRate?: boolean;
  /** The query selects rare events, such as errors, which may not have happened yet. */
  readonly mayBeEmpty?: boolean;
}

type Defect = Omit<IntegrationCheckFinding, 'what'>;

/** Checks the queries of declared queues, SLOs and custom series. */
export async function checkUserQueries(
  source: PrometheusSource,
  slos: readonly EventSlo[],
  signal: AbortSignal,
): Promise<IntegrationCheckFinding[]> {
  const { queues = [], series = [] } = source;
  const ofQueues = queues.flatMap((queue) =>
    (['depth', 'enqueued', 'dequeued'] as const).flatMap((key) => {
      const query = queue[key];
      return query === undefined ? [] : { what: `queue/${queue.id} ${key}`, query, isRate: key !== 'depth' };
    }),
  );
  // An SLO's query may return several series, which are summed.
  const ofSlos = slos.flatMap(({ id, events }) =>
    (['errors', 'total'] as const).map((key) => {
      return { what: `SLO ${id} ${key}`, query: `sum(${events[key]})`, isRate: true, mayBeEmpty: key === 'errors' };
    }),
  );
  const findings: IntegrationCheckFinding[] = [];
  for (const query of [...ofQueues, ...ofSlos, ...series.map(({ name, query }) => ({ what: name, query }))])
    findings.push(await checkQuery(source, query, signal));
  for (const resource of source.resources ?? []) findings.push(await checkResource(source, resource, signal));
  return findings;
}

/** Checks a declared resource's queries, and that each series of its usage finds a limit. */
async function checkResource(
  source: PrometheusSource,
  resource: DeclaredResource,
  signal: AbortSignal,
): Promise<IntegrationCheckFinding> {
  const what = `resource ${resource.name}`;
  const found: SeriesSteps[][] = [];
  for (const query of [resource.used, resource.limit].filter((given) => typeof given === 'string')) {
    const result = await evaluatePromql(source, query, signal);
    if (!result.ok || result.found.length === 0) return checkQuery(source, { what, query }, signal);
    found.push(
      result.found.map(({ labels, points }) => ({ labels, lows: [0], highs: points.map(({ value }) => value) })),
    );
  }
  const [used = [], limits = []] = found;
  const names = { hosts: new Map(), shared: new Set<string>(), pods: new Map() };
  const joined = usageRowsOfDeclared(resource, used, limits, names).filter((row) => (row.limits?.[0] ?? 0) > 0).length;
  const says = t`${joined} of ${used.length} series have a limit`;
  if (joined === used.length) return { result: 'ok', what, says, fix: null };
  return { result: 'WARN', what, says, fix: t`give \`limit\` a value above 0, with the same labels as \`used\`` };
}

/** Runs a user's query, and explains what is wrong with it, with the nearest metric, label or value that exists. */
export async function checkQuery(
  source: PrometheusSource,
  checked: CheckedQuery,
  signal: AbortSignal,
): Promise<IntegrationCheckFinding> {
  const { result, says, fix } = await judgeQuery(source, checked, signal);
  return { result, what: checked.what, says: escapeForDisplay(says), fix: fix && escapeForDisplay(fix) };
}

async function judgeQuery(source: PrometheusSource, checked: CheckedQuery, signal: AbortSignal): Promise<Defect> {
  const { query, isRate, mayBeEmpty = false } = checked;
  const result = await querySingleSeries(source, checked, signal);
  if (!result.ok) return { result: 'FAIL', says: result.why.replace(`${checked.what}: `, ''), fix: result.fix };
  const value = result.found[0]?.value;
  const selectors = promqlSelectorsIn(query);
  // Check the selectors even if there is a value, since `or vector(0)` hides a typo.
  for (const selector of selectors) {
    const defect = await selectorDefect(source, selector, mayBeEmpty, signal);
    if (defect !== null) return defect;
  }
  const defect = isRate ? (rateDefect(query, selectors) ?? (await resetDefect(source, selectors, signal))) : null;
  if (defect !== null) return defect;
  if (value !== undefined) return { result: 'ok', says: t`its value is ${Number(value.toPrecision(4))}`, fix: null };
  const says = t`the query has no value now`;
  if (mayBeEmpty || selectors.some(({ metric }) => upMetricIfAbsentWhenZero(source, metric)))
    return { result: 'ok', says, fix: null };
  return { result: 'WARN', says, fix: t`check that its exporter is up, and that each range covers two scrapes` };
}

function rateDefect(query: string, selectors: readonly PromqlSelector[]): Defect | null {
  if (/\bincrease\s*\([^/]*$/.test(query))
    return {
      result: 'WARN',
      says: t`increase() is not a rate per second`,
      fix: t`write ${query.replaceAll(/\bincrease\b/g, 'rate')}`,
    };
  const counter = selectors.find(({ metric }) => /^\w+_(total|count|sum|bucket)$/.test(metric));
  if (counter === undefined || /\[\s*\d\w*\s*(:\s*\w*)?\]|\boffset\b/.test(query)) return null;
  const says = t`${counter.metric} is a counter, but a rate per second is needed`;
  return { result: 'FAIL', says, fix: t`write ${`sum(rate(${formatSelector(counter)}[1m]))`}` };
}

/** A restart resets a counter once. One that falls again and again is read from several processes in turn. */
async function resetDefect(
  source: PrometheusSource,
  selectors: readonly PromqlSelector[],
  signal: AbortSignal,
): Promise<Defect | null> {
  const counter = selectors.find(({ metric }) => /_(total|count)$/.test(metric));
  const result = counter && (await evaluatePromql(source, `max(resets(${formatSelector(counter)}[5m])) > 3`, signal));
  if (counter === undefined || !result?.ok || result.found.length === 0) return null;
  const fix = t`several processes answer one target; use the multiprocess mode of its client, or scrape each replica`;
  return { result: 'WARN', says: t`${counter.metric} keeps falling, so its rate is too high`, fix };
}

async function selectorDefect(
  source: PrometheusSource,
  { metric, matchers }: PromqlSelector,
  mayBeEmpty: boolean,
  signal: AbortSignal,
): Promise<Defect | null> {
  /** The labels of the last hour's series, by the first `count` matchers; null if the query fails. */
  const labelsOf = async (count: number, aggregation = 'topk(1, ') => {
    const selector = formatSelector({ metric, matchers: matchers.slice(0, count) });
    const result = await evaluatePromql(source, `${aggregation}count_over_time(${selector}[1h]))`, signal);
    return result.ok ? result.found.map(({ labels }) => labels) : null;
  };
  let count = matchers.length;
  while (count >= 0 && (await labelsOf(count))?.length === 0) count -= 1;
  if (count === matchers.length) return null;
  const wrong = matchers[count];
  if (wrong === undefined) {
    const names = (await listMetricNames(source, signal)) ?? [metric];
    const says = t`the server has no series of ${metric} from the last hour`;
    const isSpelledRight = names.includes(metric) || upMetricIfAbsentWhenZero(source, metric) !== undefined;
    return {
      result: 'WARN',
      says,
      fix: isSpelledRight ? t`check that its exporter is up and exports it` : nearest(metric, names),
    };
  }
  const { label, value, text } = wrong;
  const grouping = `group by (${isPlainMetricName(label) ? label : JSON.stringify(label)}) (`;
  const values = ((await labelsOf(count, grouping)) ?? []).flatMap((labels) => labels[label] ?? []);
  if (values.length === 0) {
    const known = Object.keys((await labelsOf(count))?.[0] ?? {});
    return { result: 'WARN', says: t`${metric} has no label ${label}`, fix: nearest(label, known) };
  }
  const noMatch = t`no series of ${metric} matches ${text}`;
  const hasClasses = values.every((known) => /^\dxx$/.test(known));
  if (hasClasses ? /^\d\d\d/.test(value) : /^\dxx$/.test(value) && values.every((known) => /^\d+$/.test(known)))
    return { result: 'WARN', says: noMatch, fix: t`write ${`${label}=~"${value[0]}.."`}` };
  // An error status that has not occurred is no mistake.
  if (/status|code|result|outcome/i.test(label) && (mayBeEmpty || /^[45]|fail|error/i.test(value))) return null;
  if (mayBeEmpty && !/^(job|instance|namespace|service)$/.test(label) && closestMatch(value, values) === null)
    return null;
  return { result: 'WARN', says: noMatch, fix: nearest(value, values) };
}

function nearest(written: string, known: readonly string[]): string {
  const near = closestMatch(written, known) ?? known.find((name) => name === `${written}_total`);
  if (near !== undefined) return t`did you mean "${near}"?`;
  return t`the nearest are: ${sortBySimilarity(written, known).slice(0, 3).join(', ')}`;
}
