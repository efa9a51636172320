import { gunzipSync, gzipSync } from 'node:zlib';
import type { Clock, Collector } from '../../agent/ports.ts';
import { isSameData } from '../../model/collections/same-data.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import type { Observation } from '../../model/observation.ts';
import { hourMs, minuteMs } from '../../model/time.ts';
import type { SourceBatch } from './past-polls.ts';

/** Batches that arrived one after the other, a line of JSON each. A replay can begin at any chunk. */
export interface RecordedChunk {
  readonly fromMs: number;
  readonly toMs: number;
  readonly chars: number;
  readonly omitted: number;
  readonly packed: Buffer;
}

const defaultLimits = { keptBytes: 8 * 2 ** 20, charsPerMinute: 16 * 2 ** 20 };
const chunkCharsMax = 2 * 2 ** 20;
/** Tells that a batch is too large before time is spent on writing it. */
const observationCharsMin = 100;
const usualSampleChars = 200;

export const linesOf = ({ packed }: RecordedChunk): string[] =>
  gunzipSync(packed).toString().split('\n').filter(Boolean);

const emptyChunk = (atMs: number) => ({ fromMs: atMs, toMs: atMs, chars: 0, omitted: 0, lines: [] as string[] });

/** Keeps the newest observations in memory, compressed, at a bounded cost whatever the cluster's size. */
export class Recorder {
  readonly #clock: Clock;
  readonly #limits: typeof defaultLimits;
  readonly #chunks: RecordedChunk[] = [];
  readonly #parts = new Map<string, InventoryPart>();
  #open: ReturnType<typeof emptyChunk> | null = null;
  #keptBytes = 0;
  /** How many new samples each source has reported in this minute. */
  readonly #sampleCounts = new Map<string, number>();
  #oversized = new Set<string>();
  #budget = { minute: 0, chars: 0 };

  constructor(clock: Clock, limits = defaultLimits) {
    this.#clock = clock;
    this.#limits = limits;
  }

  watch<Parts extends { readonly collectors: readonly Collector[] }>(parts: Parts): Parts {
    return { ...parts, collectors: parts.collectors.map((collector) => this.#recording(collector)) };
  }

  #recording(collector: Collector): Collector {
    return {
      ...collector,
      start: (emit, report) =>
        collector.start((observations) => {
          emit(observations);
          // A recording is passed on to other people, so it holds no configuration files.
          if (observations[0]?.kind !== 'setup') this.add({ source: collector.name, observations });
        }, report),
    };
  }

  add(batch: SourceBatch): void {
    const atMs = this.#clock.nowMs();
    const minute = Math.floor(atMs / minuteMs);
    const { charsPerMinute } = this.#limits;
    if (minute !== this.#budget.minute || (this.#open?.chars ?? 0) > chunkCharsMax) this.#close();
    if (minute !== this.#budget.minute) this.#beginMinute(minute);
    this.#open ??= emptyChunk(atMs);
    this.#open.toMs = atMs;
    // A flood of text or of pushed data must leave room for the rest.
    const isExpendable = batch.isPushed || batch.observations.every(({ kind }) => kind === 'log' || kind === 'span');
    const wanted = this.#withoutOversized(batch, atMs);
    this.#open.omitted += batch.observations.length - wanted.length;
    const recent = wanted.filter(({ kind, observedAtMs }) => kind !== 'metric' || atMs - observedAtMs < hourMs);
    if (recent.length === 0) return;
    if (observationCharsMin * recent.length > this.#budget.chars - (isExpendable ? charsPerMinute / 2 : 0)) {
      this.#open.omitted += recent.length;
      return;
    }
    const line = JSON.stringify({ atMs, ...batch, observations: recent.map((seen) => this.#withoutRepeat(seen)) });
    this.#open.lines.push(line);
    this.#open.chars += line.length;
    this.#budget.chars -= line.length;
  }

  chunks(): RecordedChunk[] {
    this.#close();
    return [...this.#chunks];
  }

  #beginMinute(minute: number): void {
    const chars = this.#limits.charsPerMinute;
    this.#budget = { minute, chars };
    this.#oversized = new Set(
      [...this.#sampleCounts].flatMap(([source, count]) => (count * usualSampleChars > chars ? source : [])),
    );
    this.#sampleCounts.clear();
  }

  /** A source that alone exceeds the budget would have a gap in every minute, and leave no room for the others. */
  #withoutOversized({ source, observations }: SourceBatch, atMs: number): readonly Observation[] {
    let count = this.#sampleCounts.get(source) ?? 0;
    for (const { kind, observedAtMs } of observations) if (kind === 'metric' && atMs - observedAtMs < minuteMs) count++;
    this.#sampleCounts.set(source, count);
    if (!this.#oversized.has(source)) return observations;
    return observations.filter(({ kind }) => kind !== 'metric' && kind !== 'inventory');
  }

  /** An inventory without a `part` repeats the source's last one. */
  #withoutRepeat(observation: Observation): object {
    if (observation.kind !== 'inventory') return observation;
    const { part, ...stamp } = observation;
    const isRepeat = isSameData(this.#parts.get(stamp.source), part);
    this.#parts.set(stamp.source, part);
    return isRepeat ? stamp : observation;
  }

  #close(): void {
    if (this.#open === null) return;
    const { lines, ...chunk } = this.#open;
    // The copy lets go of the larger buffer that zlib wrote into.
    const packed = Buffer.from(gzipSync(lines.join('\n'), { level: 1 }));
    this.#open = null;
    this.#parts.clear();
    this.#chunks.push({ ...chunk, packed });
    this.#keptBytes += packed.length;
    while (this.#keptBytes > this.#limits.keptBytes) this.#keptBytes -= this.#chunks.shift()?.packed.length ?? 0;
  }
}
