import type { Clock, Collector, Timer } from '../../agent/ports.ts';
import { entityKey } from '../../model/entity.ts';
import type { MetricSample, Observation } from '../../model/observation.ts';
import { repeat } from '../repeat.ts';
import { problemOf } from './client.ts';
import { disksIn } from './disks.ts';
import { type Eyes, pastBefore } from './look.ts';
import { type Measured, measure, seriesKey } from './measure.ts';
import { watchMemory } from './memory.ts';
import type { Picture } from './picture.ts';

export interface PrometheusCollectorOptions {
  readonly eyes: Eyes;
  readonly clock: Clock;
  readonly timer: Timer;
  /** Time between two looks. 15,000 unless told, as often as most servers ask their targets. */
  readonly intervalMs?: number | undefined;
}

const lookTimeoutMs = 10_000;
/** For all of the past, and for one part of it. */
const pastTimeoutMs = 40_000;
const partTimeoutMs = 10_000;
/** An act waits for the facts, and nothing here speaks for or against it. */
const factsTimeoutMs = 1_000;
/** SMART values count by the day. */
const disksEveryMs = 600_000;

/** Brings in what a Prometheus server knows: what there is, and what it has measured of that. */
export function prometheusCollector({
  eyes,
  clock,
  timer,
  intervalMs = 15_000,
}: PrometheusCollectorOptions): Collector {
  let stop = (): void => {};
  const observe = observer(eyes, clock);
  return {
    name: 'prometheus',
    start(emit, report) {
      let isStopped = false;
      let looks = 0;
      let disksDueAtMs = 0;
      let before: ReadonlyMap<string, MetricSample> = new Map();
      const whatIsForgotten = watchMemory();
      const rounds = repeat({ clock, timer, intervalMs }, async () => {
        const { seen, newest, rules, problems } = await observe(lookTimeoutMs);
        if (isStopped) return;
        for (const problem of problems) report(problem);
        if (seen === null) return;
        const forgotten = whatIsForgotten(seen);
        if (forgotten !== null) return report(forgotten);
        // Told first: only of what is known samples are taken, and by these names the agent finds whose they are.
        emit([inventoryOf(seen, clock)]);
        looks += 1;
        // By the second look engines have told what there is: what they measure themselves is not taken from here.
        if (looks === 1) return;
        if (clock.nowMs() >= disksDueAtMs) {
          disksDueAtMs = clock.nowMs() + disksEveryMs;
          const disks = await eyes.disks(AbortSignal.timeout(lookTimeoutMs));
          if (isStopped) return;
          if (!disks.ok) report(`disks are not known: ${problemOf(disks)}`);
          else if (disks.found.length > 0) emit(disksIn(disks.found, seen));
        }
        if (eyes.unreported !== undefined) return emit(eyes.unreported(seen));
        // The past comes first, so that all that is kept of a series is in order.
        if (looks === 2) {
          const gaps = await lookAtPast({ eyes, seen, newest, rules, clock }, (samples) => isStopped || emit(samples));
          if (isStopped) return;
          for (const gap of gaps) report(`some of the past is not known: ${gap}`);
        }
        emit([...newest].flatMap(([key, one]) => (one.observedAtMs > (before.get(key)?.observedAtMs ?? 0) ? one : [])));
        before = newest;
      });
      stop = () => {
        isStopped = true;
        rounds.end();
      };
    },
    stop: () => stop(),
    readFacts({ entities, timeoutMs }, done) {
      const named = new Set(entities.map(entityKey));
      const about = new Set(entities.map(({ kind }) => kind));
      void observe(Math.min(factsTimeoutMs, timeoutMs), about).then(({ seen, newest, problems }) => {
        if (seen === null) return done({ ok: false, code: 'PROMETHEUS_UNREACHABLE', message: problems.join('; ') });
        const samples = [...newest.values()].filter(({ entity }) => named.has(entityKey(entity)));
        done({ ok: true, observations: [inventoryOf(seen, clock), ...samples] });
      });
    },
  };
}

function inventoryOf({ part }: Picture, clock: Clock): Observation {
  return { kind: 'inventory', source: 'prometheus', observedAtMs: clock.nowMs(), part };
}

interface Observed extends Measured {
  /** null where the server did not say. */
  readonly seen: Picture | null;
}

const nothing: Observed = { seen: null, newest: new Map(), rules: new Map(), problems: [] };

/** What there is, and the newest sample of each series. */
function observer(eyes: Eyes, clock: Clock): (timeoutMs: number, about?: ReadonlySet<string>) => Promise<Observed> {
  const measureNow = measure(eyes, clock);
  return async (timeoutMs, about) => {
    const signal = AbortSignal.timeout(timeoutMs);
    const around = await eyes.around(signal);
    if (!around.ok) return { ...nothing, problems: [problemOf(around)] };
    const { found: seen } = around;
    return seen === null ? nothing : { seen, ...(await measureNow(seen, signal, about)) };
  };
}

interface Looked extends Pick<Measured, 'newest' | 'rules'> {
  readonly eyes: Eyes;
  readonly seen: Picture;
  readonly clock: Clock;
}

/**
 * With the past known, what is usual is known at once. Each metric is told as soon as its past is.
 * @returns what went wrong, each once
 */
async function lookAtPast(
  { eyes: { back }, seen, newest, rules, clock }: Looked,
  take: (samples: readonly MetricSample[]) => void,
): Promise<string[]> {
  const problems = new Set<string>();
  const told = new Set<string>();
  const untilMs = clock.nowMs() + pastTimeoutMs;
  for (const [rule, series] of back === null ? [] : rules) {
    const own = new Set<string>();
    for (const past of pastBefore(clock.nowMs(), series)) {
      const nowMs = clock.nowMs();
      const signal = AbortSignal.timeout(Math.max(0, Math.min(partTimeoutMs, untilMs - nowMs)));
      const answer = await back!(rule, seen.names, { past, nowMs, signal });
      if (!answer.ok) {
        problems.add(problemOf(answer));
        continue;
      }
      const news = answer.found.filter((sample) => !told.has(seriesKey(sample)));
      for (const sample of news) own.add(seriesKey(sample));
      take(news);
    }
    take([...own].flatMap((key) => newest.get(key) ?? []));
    for (const key of own) told.add(key);
  }
  return [...problems];
}
