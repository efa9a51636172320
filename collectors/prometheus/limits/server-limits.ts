import { z } from 'zod';
import type { SteppedTimeRange } from '../../../agent/ports.ts';
import { hasSameItems } from '../../../model/collections/same-data.ts';
import { t } from '../../../model/messages/language.ts';
import type { SettingLimit } from '../../../model/prediction/limit.ts';
import { dayMs, hourMs, minuteMs } from '../../../model/time.ts';
import { readAlertRules } from '../alert-rules.ts';
import { allMetricsOf, metricCatalogOf } from '../catalog.ts';
import { confinePromql } from '../confine-query.ts';
import { rateLimitedPrometheusRequest } from '../query.ts';
import { resourceMetricsOf, type SeriesSteps, type UsageRow } from '../resources/usage-rows.ts';
import { labelSelectorToPromqlMatchers } from '../rules.ts';
import type { SeriesEntityLookups } from '../series-entities.ts';
import { confirmedProfilesOf, type PrometheusSource } from '../source.ts';
import { type FoundLimit, keyOfLimit } from './found-limit.ts';
import { LimitRows, seriesPerLimitMax } from './limit-rows.ts';
import { limitsByName } from './limits-by-name.ts';
import { limitsByRule, metricsIn } from './limits-by-rule.ts';
import { limitsBySetting } from './limits-by-setting.ts';

/** Reads the steps of the caller's request, or those of `range`. Null if the query failed. */
export type StepReader = (
  asked: { readonly name: string; readonly query: string; readonly isVarying: boolean },
  range?: SteppedTimeRange,
) => Promise<SeriesSteps[] | null>;

interface Candidate {
  readonly rows: LimitRows;
  state: 'waiting' | 'followed' | 'empty' | 'unfit';
  triedAtMs: number;
  isSurveyed: boolean;
}

/** Of each origin, in one poll. Each costs at most two queries. */
const limitsMax = 20;
const retryMs = { waiting: 0, followed: 0, empty: 2 * minuteMs, unfit: hourMs };
const rulesEveryMs = 5 * minuteMs;
const metadata = z.record(z.string(), z.array(z.object({ type: z.string(), help: z.string() })));
const describesPeak = /observed|\bseen\b|peak|highest|high.?water|so far|since|\bever\b/i;

/** Finds limits in a server's metric names, in its alert rules and in the workloads' settings, and reads a bounded number of them. */
export class ServerLimits {
  readonly #source: PrometheusSource;
  #candidates = new Map<string, Candidate>();
  #metrics: readonly string[] = [];
  #settings: readonly SettingLimit[] = [];
  #ofRules: readonly FoundLimit[] = [];
  #rulesAtMs = -Infinity;

  constructor(source: PrometheusSource) {
    this.#source = source;
  }

  get notes(): string[] {
    const namesOf = (...states: Candidate['state'][]) =>
      [...this.#candidates.values()].flatMap(({ rows, state }) => (states.includes(state) ? rows.found.name : []));
    const [followed, leftOut] = [namesOf('followed').join(', '), namesOf('waiting', 'unfit').join(', ')];
    return [
      followed && t`Predicted without a profile: ${followed}`,
      leftOut && t`Not predicted, unless \`resources\` declares them: ${leftOut}`,
    ].filter(Boolean);
  }

  async current(read: StepReader, names: SeriesEntityLookups, nowMs: number, signal: AbortSignal): Promise<UsageRow[]> {
    await this.#refresh(nowMs, signal);
    const due = [...this.#candidates.values()]
      .filter(({ state, triedAtMs }) => Math.abs(nowMs - triedAtMs) >= retryMs[state])
      .sort((a, b) => Number(b.state === 'followed') - Number(a.state === 'followed') || a.triedAtMs - b.triedAtMs);
    const byOrigin = [...Map.groupBy(due, ({ rows }) => rows.found.origin).values()];
    const all: UsageRow[] = [];
    for (const candidate of byOrigin.flatMap((own) => own.slice(0, limitsMax))) {
      if (signal.aborted) break;
      candidate.triedAtMs = nowMs;
      const series = await this.#series(candidate, read);
      // A target that misses one scrape keeps its place for the next.
      const idle = candidate.state === 'followed' ? 'waiting' : 'empty';
      if (series === null) candidate.state = idle;
      else if (series.count > seriesPerLimitMax || !(await this.#survey(candidate, read, names, signal)))
        candidate.state = 'unfit';
      else {
        const rows = candidate.rows.of(series, names, true);
        candidate.state = rows.length > 0 ? 'followed' : idle;
        all.push(...rows);
      }
    }
    return all;
  }

  async past(read: StepReader, names: SeriesEntityLookups): Promise<UsageRow[]> {
    const all: UsageRow[][] = [];
    for (const candidate of this.#candidates.values()) {
      const series = candidate.state === 'followed' ? await this.#series(candidate, read) : null;
      if (series !== null) all.push(candidate.rows.of(series, names, false));
    }
    return all.flat();
  }

  async #refresh(nowMs: number, signal: AbortSignal): Promise<void> {
    const source = this.#source;
    const settings = source.metricSettings?.() ?? [];
    // A replay's report compares the agent with these rules, so it must not be told of them.
    if (!source.past?.steps && Math.abs(nowMs - this.#rulesAtMs) >= rulesEveryMs) {
      this.#rulesAtMs = nowMs;
      const rules = await readAlertRules(source, signal);
      // Many compatible servers have no rules API.
      if (rules.ok) this.#ofRules = limitsByRule(rules.found);
    } else if (hasSameItems(this.#metrics, allMetricsOf(source)) && hasSameItems(this.#settings, settings)) return;
    this.#metrics = allMetricsOf(source);
    this.#settings = settings;
    const before = this.#candidates;
    this.#candidates = new Map();
    for (const found of unknownLimits(source, this.#ofRules, settings)) {
      const fresh = { rows: new LimitRows(found), state: 'waiting', triedAtMs: 0, isSurveyed: false } as const;
      this.#candidates.set(keyOfLimit(found), before.get(keyOfLimit(found)) ?? fresh);
    }
  }

  /** Null if there are none, or a query failed. */
  async #series({ rows: { found } }: Candidate, read: StepReader, range?: SteppedTimeRange) {
    const run = async (text: string, isVarying: boolean) => {
      const confined = confinePromql(text, labelSelectorToPromqlMatchers(this.#source.only));
      return 'query' in confined ? read({ name: found.name, query: confined.query, isVarying }, range) : null;
    };
    const values = await run(found.value, true);
    if (!values?.length) return null;
    const limits = typeof found.limit === 'number' ? [] : await run(found.limit, false);
    return limits && { values, limits, count: Math.max(values.length, limits.length) };
  }

  /** Learns once from the past how much was free, and whether the limit stood still. False if it is no limit. */
  async #survey(candidate: Candidate, read: StepReader, names: SeriesEntityLookups, signal: AbortSignal) {
    const { rows, triedAtMs: nowMs } = candidate;
    const { isDoubtful, form, limit } = rows.found;
    if (candidate.isSurveyed || (!isDoubtful && form !== 'floor')) return true;
    if (isDoubtful && (await isPeakOrCounter(this.#source, String(limit), signal))) return false;
    for (const range of [
      { fromMs: nowMs - 28 * dayMs, toMs: nowMs - 2 * hourMs, stepMs: 2 * hourMs },
      { fromMs: nowMs - 2 * hourMs, toMs: nowMs, stepMs: minuteMs },
    ]) {
      const series = await this.#series(candidate, read, range);
      if (series !== null) rows.of(series, names, true);
    }
    candidate.isSurveyed = true;
    return true;
  }
}

/** Leaves out what is predicted or judged already, such as the depth of a known queue. */
function unknownLimits(
  source: PrometheusSource,
  ofRules: readonly FoundLimit[],
  settings: readonly SettingLimit[],
): FoundLimit[] {
  const { resources = [], queues = [] } = source;
  const declared = new Set(
    [...resources.map(({ used }) => used), ...queues.map(({ depth }) => depth)].flatMap(metricsIn),
  );
  const pairs = limitsByName(allMetricsOf(source), confirmedProfilesOf(source)).filter(
    ({ value }) => !declared.has(value),
  );
  const predicted = resourceMetricsOf(confirmedProfilesOf(source)).union(
    new Set(pairs.flatMap(({ value, limit }) => [value, limit])),
  );
  const judged = declared.union(new Set(metricCatalogOf(source)));
  const isNew = ({ value, limit }: FoundLimit) => {
    const metrics = metricsIn(`${value} > ${limit}`);
    const repeats = metrics.length > 1 && metrics.every((metric) => predicted.has(metric));
    return !repeats && !metrics.every((metric) => judged.has(metric));
  };
  const ruled = ofRules.filter(isNew);
  const isLimited = (metric: string) =>
    predicted.has(metric) ||
    resources.some(({ used }) => used === metric) ||
    ruled.some(({ value }) => value === metric);
  const ofSettings = limitsBySetting(allMetricsOf(source), settings).filter(({ value }) => !isLimited(value));
  return [...pairs, ...ruled, ...ofSettings];
}

async function isPeakOrCounter(source: PrometheusSource, metric: string, signal: AbortSignal): Promise<boolean> {
  const request = { path: 'metadata', parameters: { metric }, signal, bytesMax: 2 ** 20 };
  const result = await rateLimitedPrometheusRequest(source, request);
  const entries = (result.ok && metadata.safeParse(result.data).data?.[metric]) || [];
  return entries.some(({ type, help }) => type === 'counter' || describesPeak.test(help));
}
