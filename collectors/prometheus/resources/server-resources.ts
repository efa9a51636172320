import type { SteppedTimeRange } from '../../../agent/ports.ts';
import { t } from '../../../model/messages/language.ts';
import type { ResourceReading } from '../../../model/observation.ts';
import { resourceType } from '../../../model/prediction/resource.ts';
import { tiers } from '../../../model/prediction/usage-history.ts';
import { minuteMs } from '../../../model/time.ts';
import type { HttpFailure } from '../../../net/fetch-text.ts';
import { metricCatalogOf, resourceCatalogOf } from '../catalog.ts';
import { ServerLimits, type StepReader } from '../limits/server-limits.ts';
import { seriesReadsOf } from '../profiles/series-reads.ts';
import { evaluatePromql, runPrometheusQueries, runPromqlInstantQuery, runPromqlRangeQuery } from '../query.ts';
import { type MetricQuery, queriesForMetric } from '../selectors.ts';
import type { PrometheusSeries } from '../series.ts';
import type { PrometheusSnapshot } from '../snapshot.ts';
import {
  coarseStepMsOf,
  confirmedProfilesOf,
  type PrometheusResult,
  type PrometheusSource,
  profilesOf,
} from '../source.ts';
import { pastReadings, readingsAt, type StepTimes } from './readings.ts';
import {
  hostOomKills,
  lastExitReason,
  podContainerRestarts,
  podContainerStart,
  runEndMetrics,
  withRunEnds,
} from './run-ends.ts';
import {
  isLimitedPerContainer,
  type SeriesSteps,
  targetSubjectOf,
  termsOf,
  type UsageRow,
  usageRowsOfDeclared,
  usageRowsOfProfiles,
} from './usage-rows.ts';

type Known = Pick<PrometheusSnapshot, 'names' | 'part'>;

/** What to query: now, or the steps of a range, there with the extremes of each step if `hasExtremes`. */
interface Request {
  readonly range: SteppedTimeRange | null;
  readonly hasExtremes: boolean;
  readonly hasLoad: boolean;
  readonly signal: AbortSignal;
  /** Receives the queries that fail. Their resources are left out. */
  readonly failures: HttpFailure[];
}

export interface ResourceReadings {
  readonly readings: readonly ResourceReading[];
  readonly failures: readonly HttpFailure[];
}

const loadType = resourceType('load');
const loadMetricsMax = 10;
const loadEveryPolls = 4;
/** The extremes of a step cost the server every sample in it. With more resources, one sample per step is read. */
const resourcesWithExtremesMax = 2_000;
const pointsPerWindow = 250_000;
const failuresMax = 8;
const podContainers = ['container!=""', 'container!="POD"', 'image!=""', 'id=~"/kube(?:pods|let).*"'];

/** Reads the resources of profiles and of the configuration from a server. */
export class ServerResources {
  readonly #source: PrometheusSource;
  readonly #limits: ServerLimits | undefined;
  #polls = 0;

  constructor(source: PrometheusSource) {
    this.#source = source;
    this.#limits = source.findLimits ? new ServerLimits(source) : undefined;
  }

  /** The limits that were found, and those that are left out. */
  notes(): string[] {
    return this.#limits?.notes ?? [];
  }

  async current(known: Known, nowMs: number, signal: AbortSignal): Promise<ResourceReadings> {
    const hasLoad = this.#polls++ % loadEveryPolls === 0 || coarseStepMsOf(this.#source) !== undefined;
    const failures: HttpFailure[] = [];
    const request = { range: null, hasExtremes: false, hasLoad, signal, failures };
    const usage = (await this.#rows(known, request)).concat(
      (await this.#limits?.current(this.#reader(request), known.names, nowMs, signal)) ?? [],
    );
    // As rarely as the load, because an end matters only to the next rise.
    const rows = hasLoad ? await this.#withEnds(usage, known, request, { fromMs: nowMs, stepMs: 0 }) : usage;
    return { readings: readingsAt(rows, known.part, 0, nowMs), failures };
  }

  /** Emits four weeks of history, oldest first, and returns what could not be read. */
  async backfill(
    known: Known,
    { nowMs, resources }: { readonly nowMs: number; readonly resources: number },
    signal: AbortSignal,
    emit: (readings: readonly ResourceReading[]) => void,
  ): Promise<HttpFailure[]> {
    const failures: HttpFailure[] = [];
    // Apart, so that they do not end the backfill of the other resources.
    const ofLimits: HttpFailure[] = [];
    for (const range of backfillWindows(nowMs, Math.max(2, Math.floor(pointsPerWindow / Math.max(1, resources))))) {
      if (signal.aborted || failures.length >= failuresMax * (1 + Number(range.stepMs < 10 * minuteMs))) continue;
      const hasExtremes = range.stepMs > minuteMs && resources <= resourcesWithExtremesMax;
      const request = { range, hasExtremes, hasLoad: true, signal, failures };
      const usage = (await this.#rows(known, request)).concat(
        (await this.#limits?.past(this.#reader({ ...request, failures: ofLimits }), known.names)) ?? [],
      );
      const rows = await this.#withEnds(usage, known, request, range);
      emit(pastReadings(rows, known.part, range));
    }
    return [...failures, ...ofLimits];
  }

  async #rows({ names, part }: Known, request: Request): Promise<UsageRow[]> {
    const source = this.#source;
    const profiles = confirmedProfilesOf(source);
    const catalog = resourceCatalogOf(source);
    const present = profiles
      .flatMap(({ resources }) => resources)
      .filter((resource) => termsOf(resource).every(({ from, optional }) => optional || catalog.has(from)));
    const limits = new Set(
      present.flatMap((resource) => [...resource.limit, ...resource.while].map(({ from }) => from)),
    );
    const varying = new Set(present.flatMap(({ used }) => used.map(({ from }) => from)));
    // Without kube-state-metrics, only an engine knows whether pods have sidecars.
    const mayHaveSidecars = names.pods.size === 0 || part.instances?.some(({ containers }) => containers);
    const perContainer = mayHaveSidecars ? present.filter(isLimitedPerContainer).flatMap(termsOf) : [];
    const series = new Map<string, readonly SeriesSteps[]>();
    for (const metric of limits.union(varying)) {
      if (!catalog.has(metric)) continue;
      const inPods = metric.startsWith('container_') && perContainer.some(({ from }) => from === metric);
      const run = (expression: string) =>
        this.#run(
          [
            ...queriesForMetric(metric, [], expression),
            ...(inPods ? [{ metric, matchers: podContainers, expression }] : []),
          ],
          request,
        );
      const found = await readSteps(request, varying.has(metric), (over) =>
        run(over === null ? '$' : `${over.name}($[${over.window}])`),
      );
      // Without one metric, a fallback would measure something else.
      if (found === null) return [];
      series.set(metric, found);
    }
    const declared = await this.#declaredRows(names, request);
    const own = new Set(declared.map(({ key }) => key));
    return [
      ...declared,
      ...usageRowsOfProfiles(profiles, (metric) => series.get(metric) ?? [], names).filter(({ key }) => !own.has(key)),
      ...(request.hasLoad ? await this.#loadRows(names, request) : []),
    ];
  }

  async #withEnds(
    rows: UsageRow[],
    { names }: Known,
    request: Request,
    times: StepTimes,
  ): Promise<readonly UsageRow[]> {
    if (!rows.some(({ type }) => type.isFreedByRestart)) return rows;
    const catalog = resourceCatalogOf(this.#source);
    const series = new Map<string, readonly SeriesSteps[]>();
    for (const metric of runEndMetrics[request.range === null ? 'current' : 'past']) {
      if (!catalog.has(metric) || (metric === podContainerRestarts && catalog.has(podContainerStart))) continue;
      const expressions: Readonly<Record<string, string>> = {
        [hostOomKills]: `changes($[${seconds(times.stepMs + 5 * minuteMs)}s]) > 0`,
        [podContainerRestarts]: `$ > $ offset ${seconds(times.stepMs)}s`,
      };
      const queries =
        metric === lastExitReason
          ? [{ metric, matchers: ['reason="OOMKilled"'] }]
          : queriesForMetric(metric, [], expressions[metric]);
      series.set(
        metric,
        (await readSteps({ ...request, hasExtremes: false }, false, () => this.#run(queries, request))) ?? [],
      );
    }
    return withRunEnds(rows, (metric) => series.get(metric) ?? [], names, times);
  }

  #run(queries: readonly MetricQuery[], { range, signal }: Request): Promise<PrometheusResult<PrometheusSeries[]>> {
    const source = this.#source;
    return runPrometheusQueries(
      (query) =>
        range ? runPromqlRangeQuery(source, query, range, signal) : runPromqlInstantQuery(source, query, signal),
      queries,
    );
  }

  #reader(request: Request): StepReader {
    return ({ name, query, isVarying }, otherRange) => {
      const range = otherRange ?? request.range;
      const times = range && {
        start: seconds(range.fromMs),
        end: seconds(range.toMs - 1),
        step: seconds(range.stepMs),
      };
      return readSteps({ ...request, range }, isVarying, async (over) => {
        const text = over === null ? query : `${over.name}((${query}\n)[${over.window}:${over.resolution}])`;
        const result = await evaluatePromql(this.#source, text, request.signal, times ?? undefined);
        return result.ok ? result : { ...result, why: t`resource ${name}: ${result.why}` };
      });
    };
  }

  async #declaredRows(names: Known['names'], request: Request): Promise<UsageRow[]> {
    const rows: UsageRow[][] = [];
    for (const resource of this.#source.resources ?? []) {
      const read = (query: string, isVarying: boolean) =>
        this.#reader(request)({ name: resource.name, query, isVarying });
      const used = await read(resource.used, true);
      const limits = typeof resource.limit === 'number' ? [] : await read(resource.limit, false);
      if (used !== null && limits !== null) rows.push(usageRowsOfDeclared(resource, used, limits, names));
    }
    return rows.flat();
  }

  /** Each target's requests per second, by the busiest of the profiles' request counters. */
  async #loadRows(names: Known['names'], request: Request): Promise<UsageRow[]> {
    const readOf = seriesReadsOf(profilesOf(this.#source));
    const counters = metricCatalogOf(this.#source)
      .filter((name) => readOf(name)?.profile.requests?.counters.some((pattern) => pattern.test(name)))
      .slice(0, loadMetricsMax);
    const window = `${seconds(Math.max(150_000, request.hasExtremes ? (request.range?.stepMs ?? 0) : 0))}s`;
    const expression = `sum by (job, instance, namespace, pod) (rate($[${window}]))`;
    const queries = counters.map((metric) => ({ metric, expression }));
    const found = await readSteps(request, false, () => this.#run(queries, request));
    return (found ?? []).flatMap(({ labels, lows, highs }): UsageRow | [] => {
      const subject = targetSubjectOf(labels, names);
      if (subject === null) return [];
      const isExported = readOf(labels.__name__ ?? '')?.profile.up !== undefined;
      const row = { key: `load ${subject.entity.id}`, type: loadType, part: null, lows, highs, limits: null };
      return { ...subject, ...row, role: 'load', ...(isExported && { isExported }) };
    });
  }
}

const seconds = (ms: number): string => String(ms / 1_000);
const stepsOf = ({ fromMs, toMs, stepMs }: SteppedTimeRange): number => Math.ceil((toMs - fromMs) / stepMs);

interface OverTime {
  readonly name: string;
  readonly window: string;
  readonly resolution: string;
}

/** @returns null if a query failed */
async function readSteps(
  { range, hasExtremes, failures }: Request,
  isVarying: boolean,
  run: (over: OverTime | null) => Promise<PrometheusResult<PrometheusSeries[]>>,
): Promise<SeriesSteps[] | null> {
  const read = async (name: string | null) => {
    const [window, resolution] = [1, 12].map((parts) => `${seconds((range?.stepMs ?? 0) / parts)}s`);
    const result = await run(name === null ? null : { name, window: window ?? '', resolution: resolution ?? '' });
    if (!result.ok) failures.push(result);
    return result.ok ? result.found.map(({ labels, points }) => ({ labels, values: valuesOf(points, range) })) : null;
  };
  const highs = await read(hasExtremes ? 'max_over_time' : null);
  const lows = highs !== null && hasExtremes && isVarying ? await read('min_over_time') : highs;
  if (highs === null || lows === null) return null;
  const lowsOf = new Map(lows === highs ? [] : lows.map(({ labels, values }) => [JSON.stringify(labels), values]));
  return highs.map(({ labels, values }) => ({
    labels,
    highs: values,
    lows: lows === highs ? values : (lowsOf.get(JSON.stringify(labels)) ?? values),
  }));
}

function valuesOf(points: PrometheusSeries['points'], range: SteppedTimeRange | null): number[] {
  if (range === null) return [points[0]?.value ?? Number.NaN];
  const values = new Array<number>(stepsOf(range)).fill(Number.NaN);
  for (const { atMs, value } of points) {
    const step = Math.round((atMs - range.fromMs) / range.stepMs);
    if (step >= 0 && step < values.length) values[step] = value;
  }
  return values;
}

/** Each period at the resolution at which the history keeps it. A step's time is its end, and `toMs` is exclusive. */
export function backfillWindows(nowMs: number, stepsMax: number): SteppedTimeRange[] {
  const windows: SteppedTimeRange[] = [];
  let beforeMs: number | null = null;
  const coarseFirst = tiers.slice(1).reverse();
  for (const [index, { bucketMs: stepMs, size }] of coarseFirst.entries()) {
    const finer = coarseFirst[index + 1];
    const handOverMs = finer === undefined ? nowMs : nowMs - (finer.size - 1) * finer.bucketMs + stepMs;
    const lastMs = Math.floor(handOverMs / stepMs) * stepMs;
    const firstMs: number = (beforeMs ?? Math.floor(nowMs / stepMs - size + 1) * stepMs) + stepMs;
    for (let fromMs = firstMs; fromMs <= lastMs; fromMs += stepsMax * stepMs)
      windows.push({ fromMs, toMs: Math.min(lastMs + stepMs, fromMs + stepsMax * stepMs), stepMs });
    beforeMs = lastMs;
  }
  return windows;
}
