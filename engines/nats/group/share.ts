import type { IntegrationContext } from '../../../agent/integration.ts';
import { samplesOf } from '../../../collectors/otlp/observations.ts';
import { PastPoints } from '../../../collectors/otlp/past-points.ts';
import type { MetricSample } from '../../../model/observation.ts';
import { partitionOf, readPoints } from './messages.ts';
import type { Streams } from './streams.ts';

/** A step of the agent takes 20,000, logs and spans among them, and may be late. The rest waits in the stream. */
const samplesPerSecond = 8_000;
const seriesMax = 20_000;

export interface SharePorts extends Pick<IntegrationContext, 'clock' | 'timer'> {
  readonly emit: (samples: readonly MetricSample[]) => void;
  readonly report: (problem: string) => void;
}

/** How far the messages of one filter are read, and what they have added up to. */
interface Place {
  seq: number;
  readonly past: PastPoints;
}

/** What one agent reads of one stream. Its places are forgotten with the agent's series, so both always agree. */
export class Share {
  readonly #ports: SharePorts;
  readonly #past = new PastPoints(seriesMax);
  readonly #places = new Map<string, Place>();
  readonly #readers = new Map<string, AbortController>();
  /** Until when the time is spent on what was read. */
  #spentUntilMs = 0;

  constructor(ports: SharePorts) {
    this.#ports = ports;
  }

  /**
   * Reads these partitions from now on and no others; a reader that has failed begins again at its place.
   * @param suspects addresses of single things that are read besides
   */
  follow(streams: Streams, partitions: readonly string[], suspects: readonly string[]): void {
    const wanted = new Set([...partitions, ...suspects.filter((one) => !partitions.includes(partitionOf(one)))]);
    for (const filter of this.#places.keys()) {
      if (wanted.has(filter)) continue;
      this.#end(filter);
      // There is no end to things, as there is to partitions.
      if (filter !== partitionOf(filter)) this.#places.delete(filter);
    }
    for (const filter of wanted) {
      if (this.#readers.has(filter)) continue;
      const past = partitions.includes(filter) ? this.#past : new PastPoints();
      const place = this.#places.get(filter) ?? { seq: 0, past };
      this.#places.set(filter, place);
      void this.#read(streams, filter, place);
    }
  }

  pause(): void {
    for (const filter of this.#readers.keys()) this.#end(filter);
  }

  #end(filter: string): void {
    this.#readers.get(filter)?.abort();
    this.#readers.delete(filter);
  }

  async #read(streams: Streams, filter: string, place: Place): Promise<void> {
    const { emit, report } = this.#ports;
    const reader = new AbortController();
    this.#readers.set(filter, reader);
    try {
      for await (const message of streams.read(filter, place.seq, reader.signal)) {
        if (reader.signal.aborted) return;
        place.seq = message.seq;
        const points = readPoints(message.string());
        if (points === null) report('the stream contains messages that no agent wrote; they were dropped');
        const samples = (points ?? []).flatMap((point) => samplesOf(point, place.past));
        emit(samples);
        await this.#spend(Math.max(1, samples.length));
      }
    } catch (error) {
      if (reader.signal.aborted) return;
      this.#end(filter);
      const { message } = error as Error;
      // A sound cluster leaves a fetch unanswered now and then. Where more is wrong, the next reader cannot begin.
      if (message !== 'heartbeats missed') report(`cannot read this member’s partitions of the stream: ${message}`);
    }
  }

  async #spend(samples: number): Promise<void> {
    const { clock, timer } = this.#ports;
    const nowMs = clock.nowMs();
    this.#spentUntilMs = Math.max(this.#spentUntilMs, nowMs) + (1_000 * samples) / samplesPerSecond;
    if (this.#spentUntilMs > nowMs + 100) await new Promise<void>((go) => timer.setAt(this.#spentUntilMs, go));
  }
}
