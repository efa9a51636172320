import type { IntegrationContext } from '../../../agent/integration.ts';
import { otlpPointToSamples } from '../../../collectors/otlp/observations.ts';
import { OtlpSeriesState } from '../../../collectors/otlp/series-state.ts';
import type { MetricSample } from '../../../model/observation.ts';
import { isWaiting } from '../../../model/time.ts';
import { parseMetricPointMessage, partitionSubjectFilterOf } from './messages.ts';
import type { AgentGroupStreams } from './streams.ts';

/**
 * Limit on the metric samples read per second; the rest wait in the stream. One tick of the control loop accepts only
 * 20,000 observations, including logs and spans.
 */
const samplesPerSecond = 8_000;
const seriesMax = 20_000;

export interface PartitionReaderDependencies extends Pick<IntegrationContext, 'clock' | 'timer'> {
  readonly emit: (samples: readonly MetricSample[]) => void;
  readonly report: (problem: string) => void;
}

/** How far one NATS subject filter has been read, and the per-series state needed to convert its next metric points. */
interface Cursor {
  seq: number;
  readonly history: OtlpSeriesState;
}

/**
 * Reads this agent's partitions of the metrics stream. Read positions are deliberately not persisted, so that a
 * restarted agent rebuilds its metric history from the stream.
 */
export class GroupPartitionReader {
  readonly #ports: PartitionReaderDependencies;
  readonly #history = new OtlpSeriesState(seriesMax);
  readonly #cursors = new Map<string, Cursor>();
  readonly #readers = new Map<string, AbortController>();
  /** Reading pauses until this time, to stay within `samplesPerSecond`. */
  #spentUntilMs = 0;

  constructor(ports: PartitionReaderDependencies) {
    this.#ports = ports;
  }

  /**
   * Sets which partitions are read, and resumes any reader that has failed.
   * @param suspects subject suffixes of possibly faulty entities, whose metrics are read even from other agents'
   * partitions
   */
  follow(streams: AgentGroupStreams, partitions: readonly string[], suspects: readonly string[]): void {
    const wanted = new Set([
      ...partitions,
      ...suspects.filter((one) => !partitions.includes(partitionSubjectFilterOf(one))),
    ]);
    for (const filter of this.#cursors.keys()) {
      if (wanted.has(filter)) continue;
      this.#end(filter);
      // Forget the read position if the filter was for a single entity, so that memory stays bounded. The positions of
      // the 64 partitions are kept.
      if (filter !== partitionSubjectFilterOf(filter)) this.#cursors.delete(filter);
    }
    for (const filter of wanted) {
      if (this.#readers.has(filter)) continue;
      const history = partitions.includes(filter) ? this.#history : new OtlpSeriesState();
      const cursor = this.#cursors.get(filter) ?? { seq: 0, history };
      this.#cursors.set(filter, cursor);
      void this.#read(streams, filter, cursor);
    }
  }

  pause(): void {
    for (const filter of this.#readers.keys()) this.#end(filter);
  }

  #end(filter: string): void {
    this.#readers.get(filter)?.abort();
    this.#readers.delete(filter);
  }

  async #read(streams: AgentGroupStreams, filter: string, cursor: Cursor): Promise<void> {
    const { emit, report } = this.#ports;
    const reader = new AbortController();
    this.#readers.set(filter, reader);
    try {
      for await (const message of streams.read(filter, cursor.seq, reader.signal)) {
        if (reader.signal.aborted) return;
        cursor.seq = message.seq;
        const points = parseMetricPointMessage(message.string());
        if (points === null) report('the stream contains messages that no agent wrote; they were dropped');
        const samples = (points ?? []).flatMap((point) => otlpPointToSamples(point, cursor.history));
        emit(samples);
        await this.#spend(Math.max(1, samples.length));
      }
    } catch (error) {
      if (reader.signal.aborted) return;
      this.#end(filter);
      const { message } = error as Error;
      // Do not report a missed fetch heartbeat, which also happens in a healthy cluster. If the fault is real, the
      // replacement reader fails and reports it.
      if (message !== 'heartbeats missed') report(`cannot read this member’s partitions of the stream: ${message}`);
    }
  }

  async #spend(samples: number): Promise<void> {
    const { clock, timer } = this.#ports;
    const nowMs = clock.nowMs();
    this.#spentUntilMs = Math.max(this.#spentUntilMs, nowMs) + (1_000 * samples) / samplesPerSecond;
    if (isWaiting(this.#spentUntilMs, nowMs + 100))
      await new Promise<void>((go) => timer.setAt(this.#spentUntilMs, go));
  }
}
