import type { SteppedTimeRange } from '../../agent/ports.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import { t } from '../../model/messages/language.ts';
import type { HttpFailure } from '../../net/fetch-text.ts';
import { callPrometheusApi, type PrometheusRequest } from './client.ts';
import { ReadAhead } from './read-ahead.ts';
import { buildPromql, type MetricQuery, shardLabelsOf } from './selectors.ts';
import { joinSeries, type PrometheusSeries, parseQueryResult } from './series.ts';
import { type QueryShardSplit, runShardedQuery } from './shards.ts';
import type { PrometheusResult, PrometheusSource } from './source.ts';

/** Size limit for the response to an instant query. It fits about 10,000 series with their labels. */
const instantBytesMax = 8 * 2 ** 20;
/** Size limit for the response to a range query. It fits about 600,000 samples. */
const rangeBytesMax = 16 * 2 ** 20;
/**
 * Requests start with this short timeout, so that a hung server is reported quickly. After one timeout, later requests
 * use `slowTimeoutMs`.
 */
const firstTimeoutMs = 10_000;
const slowTimeoutMs = 40_000;
const rangeTimeoutMs = 120_000;
/** Prometheus returns at most 11,000 points per series. */
const stepsMax = 10_000;
/**
 * A range query that is too large is split by time only while it has more points per series than this. Below that, the
 * response is mostly labels, so the query is split by series instead.
 */
const stepsMin = 24;
/**
 * A query that had to be split is tried whole again after this many runs (about an hour). By then the server's limit
 * may be higher or the cluster smaller.
 */
const usesMax = 240;

/** Remembers how a query was split to fit the server's limits, so that the next run can reuse the split. */
interface SplitPlan {
  split: QueryShardSplit | null;
  steps: number;
  uses: number;
}

const plansOf = memoizeWeak((_: PrometheusSource) => new Map<string, SplitPlan>());

function planOf(source: PrometheusSource, { metric, matchers, expression }: MetricQuery, stepMs: number): SplitPlan {
  const plans = plansOf(source);
  // Leave matcher values out of the cache key. Some matchers list the targets that are down, and that list keeps
  // changing.
  const key = [metric, matchers?.map((matcher) => matcher.split('"')[0]), expression, stepMs].join(' ');
  const known = plans.get(key);
  const plan = known !== undefined && known.uses < usesMax ? known : { split: null, steps: stepsMax, uses: 0 };
  plans.set(key, plan);
  plan.uses += 1;
  return plan;
}

const timeoutStateOf = memoizeWeak((_: PrometheusSource) => ({ timeoutMs: firstTimeoutMs }));

/** Sends one request, counted against the call rate limit. */
export async function rateLimitedPrometheusRequest(
  source: PrometheusSource,
  apiRequest: PrometheusRequest,
): ReturnType<typeof callPrometheusApi> {
  const { server, calls } = source;
  if (calls?.take(1) === false)
    return { ok: false, why: t`the agent's own call rate limit is reached`, fix: t`raise \`callsPerMinute\`` };
  const timeoutMs =
    apiRequest.path === 'query_range' || source.past?.steps ? rangeTimeoutMs : timeoutStateOf(source).timeoutMs;
  const timeout = AbortSignal.timeout(timeoutMs);
  const result = await callPrometheusApi(server, {
    ...apiRequest,
    signal: AbortSignal.any([apiRequest.signal, timeout]),
  });
  if (result.ok || !timeout.aborted) return result;
  timeoutStateOf(source).timeoutMs = slowTimeoutMs;
  return timeoutMs === firstTimeoutMs ? result : { ...result, isTimeout: true };
}

const readAheadOf = memoizeWeak(({ past }: PrometheusSource) => new ReadAhead(past?.steps));

/**
 * Evaluates PromQL without splitting, at the source's time.
 * @param range `start`, `end` and `step` for a range query
 */
export async function evaluatePromql(
  source: PrometheusSource,
  query: string,
  signal: AbortSignal,
  range?: PrometheusRequest['parameters'],
): Promise<PrometheusResult<PrometheusSeries[]>> {
  const { past } = source;
  if (past === undefined || range !== undefined) return sendPromql(source, query, signal, range);
  const result = await readAheadOf(source).answer(query, past.clock.nowMs(), (text, times) =>
    sendPromql(source, text, past.signal ?? signal, times),
  );
  if (!result.ok) past.onUnreadable?.();
  return result;
}

async function sendPromql(
  source: PrometheusSource,
  query: string,
  signal: AbortSignal,
  times: PrometheusRequest['parameters'],
): Promise<PrometheusResult<PrometheusSeries[]>> {
  const [path, bytesMax] = times?.step
    ? (['query_range', rangeBytesMax] as const)
    : (['query', instantBytesMax] as const);
  const result = await rateLimitedPrometheusRequest(source, {
    path,
    parameters: { query, ...times },
    signal,
    bytesMax,
  });
  if (!result.ok) return result;
  const found = parseQueryResult(result.data);
  if (found === null)
    return { ok: false, why: 'the response contains no series', fix: 'check that `url` points to a Prometheus API' };
  source.onAnswer?.(found.length);
  return { ok: true, found };
}

async function sharded(
  query: MetricQuery,
  plan: SplitPlan,
  run: (shard: readonly string[]) => Promise<PrometheusResult<PrometheusSeries[]>>,
) {
  const { answer, split } = await runShardedQuery({ labels: shardLabelsOf(query.metric), run }, plan.split);
  plan.split = split;
  // Restore the metric name, which functions and aggregations drop. Mutating is safe: these labels were parsed for this
  // query only.
  if (answer.ok) for (const { labels } of answer.found) Object.assign(labels, { __name__: query.name ?? query.metric });
  return answer;
}

/**
 * Runs an instant query. If the result is too large for the server or the agent, the query is split into shards of
 * series.
 */
export function runPromqlInstantQuery(
  source: PrometheusSource,
  query: MetricQuery,
  signal: AbortSignal,
): Promise<PrometheusResult<PrometheusSeries[]>> {
  const run = (shard: readonly string[]) => evaluatePromql(source, buildPromql(query, source.only, shard), signal);
  return sharded(query, planOf(source, query, 0), run);
}

/** A range query with `toMs` exclusive, split by time and by series as needed. */
export async function runPromqlRangeQuery(
  source: PrometheusSource,
  query: MetricQuery,
  { fromMs, toMs, stepMs }: SteppedTimeRange,
  signal: AbortSignal,
): Promise<PrometheusResult<PrometheusSeries[]>> {
  const plan = planOf(source, query, stepMs);
  const parts: PrometheusSeries[][] = [];
  let stepsNow = plan.steps;
  for (let atMs = fromMs; atMs < toMs;) {
    const steps = Math.min(stepsNow, Math.ceil((toMs - atMs) / stepMs));
    const [start, end, step] = [atMs, atMs + (steps - 1) * stepMs, stepMs].map((ms) => String(ms / 1_000));
    let isTooWide = false;
    const result = await sharded(query, plan, async (shard) => {
      const one = await evaluatePromql(source, buildPromql(query, source.only, shard), signal, {
        start: start!,
        end: end!,
        step: step!,
      });
      if (one.ok || !needsShorterRange(one, steps)) return one;
      isTooWide = true;
      return { ok: false, why: one.why, fix: one.fix };
    });
    if (result.ok) {
      parts.push(result.found);
      atMs += steps * stepMs;
      plan.steps = stepsNow;
    } else if (steps > 1 && (isTooWide || result.isTooLong)) stepsNow = Math.ceil(steps / 2);
    else return result;
  }
  return { ok: true, found: parts.length === 1 ? parts[0]! : joinSeries(parts.flat()) };
}

function needsShorterRange({ isTooLong, why }: HttpFailure, steps: number): boolean {
  if (isTooLong !== true || steps === 1) return false;
  return /time range|query length|resolution/i.test(why) || (steps > stepsMin && !/series/i.test(why));
}

/** Runs one instant or range query. */
export type PrometheusQueryRunner = (query: MetricQuery) => Promise<PrometheusResult<PrometheusSeries[]>>;

/** Maximum number of parallel queries. Prometheus allows 20 by default, and most must stay free for dashboards. */
const concurrency = 4;

/** Runs the queries and returns all their series in query order. If any query fails, returns that failure instead. */
export async function runPrometheusQueries(
  run: PrometheusQueryRunner,
  queries: readonly MetricQuery[],
): Promise<PrometheusResult<PrometheusSeries[]>> {
  const found: PrometheusSeries[][] = [];
  const failures: HttpFailure[] = [];
  const waiting = queries.entries();
  const work = async () => {
    for (const [index, query] of waiting) {
      if (failures.length > 0) return;
      const result = await run(query);
      if (result.ok) found[index] = result.found;
      else failures.push(result);
    }
  };
  await Promise.all(Array.from({ length: concurrency }, work));
  return failures[0] ?? { ok: true, found: found.flat() };
}
