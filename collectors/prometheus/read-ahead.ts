import type { SteppedTimeRange } from '../../agent/ports.ts';
import { bisect } from '../../model/collections/bisect.ts';
import { sum } from '../../model/statistics.ts';
import type { PrometheusSeries } from './series.ts';
import type { PrometheusResult } from './source.ts';

type Answer = PrometheusResult<PrometheusSeries[]>;
/** Sends a query with its `time`, or with `start`, `end` and `step`. */
type Send = (query: string, times: Readonly<Record<string, string>>) => Promise<Answer>;

/** A query's series for some steps in a row. `toMs` is the last of them. */
interface Batch {
  readonly fromMs: number;
  readonly toMs: number;
  readonly series: readonly PrometheusSeries[];
  readonly nextSteps: number;
  /** Lowered when the server refuses a batch as too large. */
  readonly stepsMax: number;
}

/** A query's first batch is short, since its size is unknown. Later ones hold about `points`. */
const batchSize = { firstSteps: 8, stepsMax: 480, points: 40_000 };
/** A query that ends in a window returns every sample in it, and cannot be a range query. */
const trailingWindow = /\[(\d+)s(:\d+s)?\]$/;

const seconds = (ms: number): string => String(ms / 1_000);

/** Answers instant queries about the past as the server would, but with one request for many steps. */
export class ReadAhead {
  readonly #steps: SteppedTimeRange | undefined;
  readonly #batches = new Map<string, Batch>();

  constructor(steps: SteppedTimeRange | undefined) {
    this.#steps = steps;
  }

  async answer(query: string, atMs: number, send: Send): Promise<Answer> {
    const batch = await this.#batchAt(query, atMs, send);
    if (batch === null) return send(query, { time: seconds(atMs) });
    const afterMs = atMs - (windowMsOf(query) || 1);
    const found: PrometheusSeries[] = [];
    for (const { labels, points: all, histograms } of batch.series) {
      const points = between(all, afterMs, atMs);
      const histogram = histograms && between(histograms, afterMs, atMs)[0];
      if (histogram !== undefined) found.push({ labels, points, histogram });
      else if (points.length > 0) found.push({ labels, points });
    }
    return { ok: true, found };
  }

  /** Null if the query must be sent by itself, which also lets its caller split it or report its failure. */
  async #batchAt(query: string, atMs: number, send: Send): Promise<Batch | null> {
    if (this.#steps === undefined || (atMs - this.#steps.fromMs) % this.#steps.stepMs !== 0) return null;
    const known = this.#batches.get(query);
    if (known !== undefined && atMs >= known.fromMs && atMs <= known.toMs) return known;
    const { stepMs, toMs: endMs } = this.#steps;
    // Some queries name the targets that are down, and never come again.
    for (const [other, { toMs }] of this.#batches)
      if (atMs - toMs > batchSize.stepsMax * stepMs) this.#batches.delete(other);
    let { stepsMax } = known ?? batchSize;
    let steps = Math.min(known?.nextSteps ?? batchSize.firstSteps, Math.ceil((endMs - atMs) / stepMs));
    while (steps > 1) {
      const range = { fromMs: atMs, toMs: atMs + (steps - 1) * stepMs, stepMs };
      const result = await sendForSteps(query, range, send);
      if (result.ok) {
        const points = sum(result.found.map((series) => series.points.length + (series.histograms?.length ?? 0)));
        const nextSteps = Math.min(stepsMax, Math.max(2, Math.floor((steps * batchSize.points) / points)));
        const batch = { ...range, series: result.found, nextSteps, stepsMax };
        this.#batches.set(query, batch);
        return batch;
      }
      steps = Math.floor(steps / 4);
      if (result.isTooLong) stepsMax = steps;
      this.#batches.set(query, { fromMs: Infinity, toMs: atMs, series: [], nextSteps: steps, stepsMax });
      if (!result.isTooLong) break;
    }
    return null;
  }
}

const windowMsOf = (query: string): number =>
  query.endsWith(']') ? 1_000 * Number(trailingWindow.exec(query)?.[1] ?? 0) : 0;

function sendForSteps(query: string, { fromMs, toMs, stepMs }: SteppedTimeRange, send: Send): Promise<Answer> {
  const windowMs = windowMsOf(query);
  if (windowMs === 0) return send(query, { start: seconds(fromMs), end: seconds(toMs), step: seconds(stepMs) });
  return send(query.replace(trailingWindow, `[${Math.ceil((windowMs + toMs - fromMs) / 1_000)}s$2]`), {
    time: seconds(toMs),
  });
}

function between<Point extends { readonly atMs: number }>(
  sorted: readonly Point[],
  afterMs: number,
  toMs: number,
): Point[] {
  const from = bisect(0, sorted.length, (at) => sorted[at]!.atMs > afterMs);
  let to = from;
  while ((sorted[to]?.atMs ?? Infinity) <= toMs) to += 1;
  return sorted.slice(from, to);
}
