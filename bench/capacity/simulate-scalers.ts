import { emptyLoadHistory, LoadForecast, loadForecastIntervalMs } from '../../agent/capacity/load-forecast.ts';
import { replicasForLoad } from '../../agent/capacity/replica-count.ts';
import { SimulatedReplicas } from '../../agent/capacity/simulated-replicas.ts';
import { capacitySchema, capacitySettingsFor } from '../../agent/policy/capacity-schema.ts';
import { quantileOfSorted } from '../../model/statistics.ts';
import { minuteMs } from '../../model/time.ts';
import { RandomStreams } from '../../sim/twin/kernel/random.ts';
import { GuardedPlanner, replicaBounds } from './guarded-planner.ts';
import { ModelCluster, replicaStartUpMs as startUpMs } from './model-cluster.ts';

/* Shared by all scalers. Load is measured in replicas: the 99th percentile of the training data needs twenty. */
export const staticCount = 20;
const withinBounds = (count: number) => Math.max(replicaBounds.floor, Math.min(replicaBounds.ceiling, count));
const hiddenRatio = 0.2;
/** Rows that are simulated but not scored, so that every scaler reaches its steady state first. */
const warmUpRows = 72;

/** The sample that a scaler receives at the end of a row; null if the sample is hidden. */
type Sample = { readonly load: number; readonly lag: number } | null;
type Rule = (members: number, sample: Sample, nowMs: number) => number;

export interface ScalerCandidate {
  readonly family: 'homeostat' | 'undamped' | 'hpa' | 'lag' | 'static';
  readonly setting: string;
  readonly rule: (forecast: LoadForecast) => Rule;
}

export interface ScalerScore extends Omit<ScalerCandidate, 'rule'> {
  memberHours: number;
  unusedHours: number;
  /** Minutes in which the load exceeded the capacity of the serving replicas. */
  lostMinutes: number;
  downs: number;
  /** Scale-downs after which the count rose within ten minutes. */
  takenBack: number;
}

/** Scales to exactly the count that `cover` requires at every sample: a lower bound on its cost with this forecast. */
export function undampedScaler(setting: string): ScalerCandidate {
  const { cover, busyRatio } = capacitySettingsFor('trace', capacitySchema.parse({ cover: setting }));
  const sizing = { perMember: 1, busyRatio, partitions: null, zones: 1, ...replicaBounds };
  const rule: ScalerCandidate['rule'] = (forecast) => (members) => {
    const covered = forecast.peak(startUpMs, cover);
    return covered === null ? members : withinBounds(replicasForLoad(covered, sizing));
  };
  return { family: 'undamped', setting, rule };
}

/** The agent's own scaler behind the guard, as `capacity: { cover }` sets it up. */
export function homeostatScaler(setting: string): ScalerCandidate {
  const rule: ScalerCandidate['rule'] = (forecast) => {
    const cluster = new ModelCluster(staticCount, replicaBounds.ceiling);
    const planner = new GuardedPlanner(cluster, forecast, { capacity: { cover: setting } });
    return (_, sample, nowMs) => {
      planner.scaleReplicas(sample?.load ?? null, nowMs);
      return cluster.desired;
    };
  };
  return { family: 'homeostat', setting, rule };
}

/**
 * The HPA algorithm (https://kubernetes.io/docs/tasks/run-application/horizontal-pod-autoscale/#algorithm-details): 10
 * % tolerance, scale-down to the highest recommendation in the window, no change without a sample. In the HPA's favour,
 * it sees load beyond saturation and has no scale-up rate limit.
 */
function tracking(desired: (sample: NonNullable<Sample>) => number, windowMinutes: number): Rule {
  let recommendations: { atMs: number; count: number }[] = [];
  return (members, sample, nowMs) => {
    if (sample === null) return members;
    const count = Math.abs(desired(sample) / members - 1) <= 0.1 ? members : Math.ceil(desired(sample));
    recommendations = [
      ...recommendations.filter(({ atMs }) => nowMs - atMs <= windowMinutes * minuteMs),
      { atMs: nowMs, count },
    ];
    return withinBounds(Math.max(count, Math.min(members, Math.max(...recommendations.map((one) => one.count)))));
  };
}

export const hpaRule = (percent: number, windowMinutes: number): Rule =>
  tracking(({ load }) => (100 * load) / percent, windowMinutes);

/** HPA stabilization windows, from the Kubernetes default to the maximum. */
const windowsMinutes = [5, 15, 30, 60];

export const referenceScalers: readonly ScalerCandidate[] = [
  { family: 'static', setting: 'p99', rule: () => () => staticCount },
  ...windowsMinutes.flatMap((minutes) => [
    ...Array.from({ length: 31 }, (_, i) => 15 + 2.5 * i).map(
      (percent): ScalerCandidate => ({
        family: 'hpa',
        setting: `${percent}% ${minutes}m`,
        rule: () => hpaRule(percent, minutes),
      }),
    ),
    // KEDA gives the HPA the lag divided by `lagThreshold`, here in seconds of one replica's work.
    ...[0.5, 0.75, 1, 1.25, 1.5, 2, 3, 5, 15, 60, 120, 300, 600].map(
      (seconds): ScalerCandidate => ({
        family: 'lag',
        setting: `${seconds}s ${minutes}m`,
        rule: () => tracking(({ lag }) => lag / seconds, minutes),
      }),
    ),
  ]),
];

/** Messages that are read but not committed count as lag; Kafka consumers commit every five seconds. */
const uncommittedS = 2.5;

export interface TraceRun {
  readonly score: ScalerScore;
  beginCounting(): void;
  /** Serves the load of one row. */
  serve(load: number, fromMs: number): void;
  /** @param load of the row that has just ended; null if the sample is hidden */
  decide(load: number | null, nowMs: number): void;
}

class ScalerRun implements TraceRun {
  readonly #rule: Rule;
  readonly #members = new SimulatedReplicas(staticCount);
  #waitingS = 0;
  #downsAtMs: number[] = [];
  score: ScalerScore;

  constructor({ family, setting, rule }: ScalerCandidate, forecast: LoadForecast) {
    this.#rule = rule(forecast);
    this.score = { family, setting, ...zeroScore };
  }

  beginCounting(): void {
    Object.assign(this.score, zeroScore);
    this.#downsAtMs = [];
  }

  serve(load: number, fromMs: number): void {
    for (let atMs = fromMs; atMs < fromMs + loadForecastIntervalMs; atMs += minuteMs) {
      const [{ count }, serving] = [this.#members, this.#members.serving(atMs)];
      this.score.memberHours += count / 60;
      this.score.unusedHours += (count - Math.min(serving, load)) / 60;
      this.score.lostMinutes += Number(load > serving);
      this.#waitingS = Math.max(0, this.#waitingS + 60 * (load - serving));
    }
  }

  decide(load: number | null, nowMs: number): void {
    const { count } = this.#members;
    const sample = load === null ? null : { load, lag: this.#waitingS + uncommittedS * load };
    const next = this.#rule(count, sample, nowMs);
    this.#members.scale(next, nowMs + startUpMs);
    if (next > count)
      this.score.takenBack += this.#downsAtMs.splice(0).filter((atMs) => nowMs - atMs <= 10 * minuteMs).length;
    if (next >= count) return;
    this.score.downs += 1;
    this.#downsAtMs.push(nowMs);
  }
}

export const zeroScore = { memberHours: 0, unusedHours: 0, lostMinutes: 0, downs: 0, takenBack: 0 };

/**
 * Runs all scalers over five-minute rows and scores the rows from `scoredFrom` on. A scaler sees a row only after it
 * ends.
 */
export function replayTrace(
  rows: readonly number[],
  scoredFrom: number,
  runsOn: (forecast: LoadForecast) => TraceRun[],
): ScalerScore[] {
  const learnt = Float64Array.from(rows.slice(0, scoredFrom).filter(Number.isFinite)).sort();
  const perMember = quantileOfSorted(learnt, 0.99) / staticCount;
  const random = new RandomStreams(1).of('hidden');
  const forecast = new LoadForecast(emptyLoadHistory());
  const runs = runsOn(forecast);
  for (const [row, value] of rows.entries()) {
    const load = value / perMember;
    const seen = random.next() < hiddenRatio || Number.isNaN(load) ? null : load;
    const active = row < scoredFrom - warmUpRows ? [] : runs;
    for (const run of active) {
      if (row === scoredFrom) run.beginCounting();
      run.serve(load || 0, row * loadForecastIntervalMs);
    }
    // Only now, because nodes are also planned while the row is served.
    forecast.record(row * loadForecastIntervalMs, seen);
    forecast.record((row + 1) * loadForecastIntervalMs, null);
    forecast.refresh();
    for (const run of active) run.decide(seen, (row + 1) * loadForecastIntervalMs);
  }
  return runs.map(({ score }) => score);
}

export function simulateScalers(
  rows: readonly number[],
  scoredFrom: number,
  contenders: readonly ScalerCandidate[],
): ScalerScore[] {
  return replayTrace(rows, scoredFrom, (forecast) => contenders.map((one) => new ScalerRun(one, forecast)));
}

/** Sums each scaler's scores over several traces. */
export function sumScalerScores(traces: readonly (readonly ScalerScore[])[]): ScalerScore[] {
  return traces[0]!.map((first, i) => {
    const sum = { ...first };
    for (const key of Object.keys(zeroScore) as (keyof typeof zeroScore)[])
      sum[key] = traces.reduce((total, scores) => total + scores[i]![key], 0);
    return sum;
  });
}

/**
 * The scores that no other score, or mix of two, dominates, cheapest first. Including mixes keeps gaps between settings
 * from favouring Homeostat.
 */
export function paretoFrontier(scores: readonly ScalerScore[]): ScalerScore[] {
  const slope = (a: ScalerScore, b: ScalerScore) => (b.lostMinutes - a.lostMinutes) / (b.memberHours - a.memberHours);
  const hull: ScalerScore[] = [];
  for (const next of scores.toSorted((a, b) => a.memberHours - b.memberHours || a.lostMinutes - b.lostMinutes)) {
    if (hull.length > 0 && next.lostMinutes >= hull.at(-1)!.lostMinutes) continue;
    while (hull.length > 1 && slope(hull.at(-2)!, hull.at(-1)!) >= slope(hull.at(-1)!, next)) hull.pop();
    hull.push(next);
  }
  return hull;
}

/** Minutes lost by the best of these settings at a given cost, interpolated linearly and clamped at both ends. */
export function lostMinutesAtCost(memberHours: number, scores: readonly ScalerScore[]): number {
  const best = paretoFrontier(scores);
  const [below, above] = [
    best.findLast((one) => one.memberHours <= memberHours),
    best.find((one) => one.memberHours > memberHours),
  ];
  if (below === undefined || above === undefined) return (below ?? above)!.lostMinutes;
  const share = (memberHours - below.memberHours) / (above.memberHours - below.memberHours);
  return below.lostMinutes + share * (above.lostMinutes - below.lostMinutes);
}
