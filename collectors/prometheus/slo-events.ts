import type { Clock, Collector, PastTime, SteppedTimeRange, Timer } from '../../agent/ports.ts';
import type { EventCount, WorkObservation } from '../../model/observation.ts';
import { sum } from '../../model/statistics.ts';
import type { EventSlo } from '../../model/telemetry/slo.ts';
import { dayMs, hourMs, isWaiting, minuteMs } from '../../model/time.ts';
import { formatHttpFailure } from '../../net/fetch-text.ts';
import { startRepeatingTask } from '../../net/repeat.ts';
import { evaluatePromql } from './query.ts';
import { withRateWindow } from './rate-window.ts';
import type { SeriesPoint } from './series.ts';
import type { PrometheusResult, PrometheusSource } from './source.ts';

interface SloPollOptions {
  readonly source: PrometheusSource;
  readonly slos: readonly EventSlo[];
  readonly clock: Clock;
  readonly timer: Timer;
  readonly past?: PastTime | undefined;
  readonly intervalMs?: number | undefined;
}

/** Two samples at the most common scrape interval. */
const rateWindowMsMin = 30_000;
/** The longest window of a burn rate. */
const keepMsMin = 3 * dayMs;
const backfillPartMs = 8 * dayMs;
const backfillRetryMs = minuteMs;

/** Adds the polling of SLOs to a collector. It runs apart from the other queries, so that none of them can delay it. */
export function withSloEvents(collector: Collector, options: SloPollOptions): Collector {
  let stop = (): void => {};
  return {
    ...collector,
    start(emit, report) {
      collector.start(emit, report);
      stop = pollSloEvents(options, emit, report);
    },
    stop() {
      stop();
      collector.stop();
    },
  };
}

/** @returns a function that stops the polling */
function pollSloEvents(options: SloPollOptions, ...[emit, report]: Parameters<Collector['start']>): () => void {
  const { clock, timer, past, intervalMs = 15_000 } = options;
  const stopping = new AbortController();
  const pollers = options.slos.map(
    (slo) => new SloPoller(slo, { ...options, intervalMs, emit, report, signal: stopping.signal }),
  );
  const schedule = { clock, timer, past, intervalMs };
  const tasks = [
    ...pollers.map((poller) => startRepeatingTask(schedule, () => poller.poll())),
    // One at a time, because these queries are heavy.
    startRepeatingTask(schedule, async () => {
      for (const poller of pollers) await poller.backfill();
    }),
  ];
  return () => {
    stopping.abort();
    for (const task of tasks) task.end();
  };
}

interface PollerPorts extends Pick<SloPollOptions, 'source' | 'clock'> {
  readonly intervalMs: number;
  readonly signal: AbortSignal;
  readonly emit: Parameters<Collector['start']>[0];
  readonly report: (problem: string) => void;
}

class SloPoller {
  readonly #slo: EventSlo;
  readonly #ports: PollerPorts;
  readonly #keepMs: number;
  /** What has yet to be backfilled, newest first. */
  readonly #missing: SteppedTimeRange[];
  #polledToMs: number;
  #retryAtMs = 0;

  constructor(slo: EventSlo, ports: PollerPorts) {
    this.#slo = slo;
    this.#ports = ports;
    this.#keepMs = Math.max(keepMsMin, slo.windowMs);
    this.#polledToMs = ports.clock.nowMs() - ports.intervalMs;
    this.#missing = backfillParts(this.#polledToMs - this.#keepMs, this.#polledToMs);
  }

  async poll(): Promise<void> {
    const { clock, intervalMs } = this.#ports;
    const [toMs, windowMs] = [clock.nowMs(), Math.max(rateWindowMsMin, intervalMs)];
    const result = await this.#query(windowMs);
    if (!result.ok) return this.#report(formatHttpFailure(result));
    const gapMs = toMs - this.#polledToMs;
    const fromMs = gapMs > 0 && gapMs <= windowMs + intervalMs ? this.#polledToMs : toMs - intervalMs;
    this.#missing.push(...backfillParts(Math.max(this.#polledToMs, toMs - this.#keepMs), fromMs));
    this.#polledToMs = toMs;
    if (result.found.total.length > 0) this.#emit([countOf(fromMs, toMs, result.found)]);
  }

  async backfill(): Promise<void> {
    const { clock } = this.#ports;
    if (isWaiting(this.#retryAtMs, clock.nowMs())) return;
    for (let part = this.#missing[0]; part !== undefined; part = this.#missing[0]) {
      const { fromMs, toMs, stepMs } = part;
      const steps = Math.ceil((toMs - fromMs) / stepMs);
      const range = { start: seconds(toMs - (steps - 1) * stepMs), end: seconds(toMs), step: seconds(stepMs) };
      const result = await this.#query(stepMs, range);
      if (result.ok) {
        this.#missing.shift();
        this.#emit(countsOf(part, result.found));
      } else if (result.isTooLong && toMs - fromMs > hourMs) {
        const middleMs = toMs - Math.floor(steps / 2) * stepMs;
        this.#missing.splice(0, 1, { ...part, fromMs: middleMs }, { ...part, toMs: middleMs });
      } else {
        this.#retryAtMs = clock.nowMs() + backfillRetryMs;
        return this.#report(`cannot backfill its error budget: ${formatHttpFailure(result)}`);
      }
    }
  }

  async #query(windowMs: number, range?: Record<string, string>): Promise<PrometheusResult<Rates>> {
    const { source, signal } = this.#ports;
    const evaluate = (query: string) => evaluatePromql(source, withRateWindow(query, windowMs), signal, range);
    const [errors, total] = await Promise.all([evaluate(this.#slo.events.errors), evaluate(this.#slo.events.total)]);
    if (!errors.ok) return errors;
    if (!total.ok) return total;
    const pointsOf = ({ found }: typeof total) => found.flatMap(({ points }) => points);
    return { ok: true, found: { errors: pointsOf(errors), total: pointsOf(total) } };
  }

  #emit(counts: readonly EventCount[]): void {
    const { clock, signal, emit } = this.#ports;
    if (signal.aborted) return;
    const observedAtMs = clock.nowMs();
    const history = { keepFromMs: observedAtMs - this.#keepMs, isComplete: this.#missing.length === 0 };
    const work = counts.filter(({ toMs }) => observedAtMs - toMs < hourMs).flatMap((count) => workOf(this.#slo, count));
    emit([{ kind: 'slo', source: 'prometheus', observedAtMs, sloId: this.#slo.id, counts, ...history }, ...work]);
  }

  #report(problem: string): void {
    if (!this.#ports.signal.aborted) this.#ports.report(`SLO ${this.#slo.id}: ${problem}`);
  }
}

function workOf({ id, entity }: EventSlo, { fromMs, toMs, errors, total }: EventCount): WorkObservation[] {
  if (entity.kind !== 'workload') return [];
  const measure = { name: id, source: 'slo', unit: 'requests' } as const;
  return [
    {
      kind: 'work',
      source: 'prometheus',
      observedAtMs: toMs,
      entity,
      measure,
      fromMs,
      good: total - errors,
      bad: errors,
    },
  ];
}

/** Events per second, from any number of series. */
type Rates = Readonly<Record<'errors' | 'total', readonly SeriesPoint[]>>;

const seconds = (ms: number): string => (ms / 1_000).toFixed(3);

/** No `errors` means 0: an error counter usually appears with the first error. */
function countOf(fromMs: number, toMs: number, rates: Rates): EventCount {
  const eventsAt = (points: Rates['total']) =>
    (Math.max(0, sum(points.map(({ value }) => value))) * (toMs - fromMs)) / 1_000;
  const errors = eventsAt(rates.errors);
  return { fromMs, toMs, errors, total: Math.max(errors, eventsAt(rates.total)) };
}

function countsOf({ fromMs, stepMs }: SteppedTimeRange, rates: Rates): EventCount[] {
  const errors = Map.groupBy(rates.errors, ({ atMs }) => atMs);
  return [...Map.groupBy(rates.total, ({ atMs }) => atMs)]
    .filter(([atMs]) => atMs > fromMs)
    .sort(([a], [b]) => a - b)
    .map(([atMs, total]) => countOf(Math.max(fromMs, atMs - stepMs), atMs, { total, errors: errors.get(atMs) ?? [] }));
}

/** The last hour in the detail that the short windows need, then the rest. */
function backfillParts(startMs: number, endMs: number): SteppedTimeRange[] {
  const parts: SteppedTimeRange[] = [];
  for (let toMs = endMs; toMs > startMs;) {
    const [lengthMs, stepMs] = toMs === endMs ? [hourMs, rateWindowMsMin] : [backfillPartMs, 5 * minuteMs];
    parts.push({ fromMs: Math.max(startMs, toMs - lengthMs), toMs, stepMs });
    toMs -= lengthMs;
  }
  return parts;
}
