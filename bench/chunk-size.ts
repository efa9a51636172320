/**
 * Goal P5: size of the compressed chunks, including headers and unused space, compared with Gorilla encoding without
 * that overhead and with the empirical entropy of the second differences of times and values. Every sample is read back
 * and compared.
 */
import { ChunkStore, createSampleBuffer } from '../agent/monitor/chunks/chunks.ts';
import { uncompressedSampleCount } from '../agent/monitor/chunks/plain-store.ts';
import { chunkFamilies, type RecordedSeries, type SeriesFamily } from './chunk-families.ts';
import { gorillaBits } from './gorilla.ts';
import { type BenchRow, goalRow } from './pair.ts';

const seriesCount = 64;
/** An hour at the cadence of 5 s. */
const samplesPerSeries = 720;

function bytesOf(series: readonly RecordedSeries[]): number {
  const chunks = new ChunkStore();
  chunks.grow(series.length);
  series.forEach((one, id) => {
    for (let i = 0; i < one.atMs.length; i += 1) chunks.append(id, one, i, i + uncompressedSampleCount);
  });
  const read = createSampleBuffer();
  series.forEach(({ atMs, values }, id) => {
    chunks.read(id, 0, read);
    const isSame = values.every((value, i) => Object.is(value, read.values[i]) && atMs[i] === read.atMs[i]);
    if (!isSame || read.length !== atMs.length) throw new Error(`series ${id} was not read back as it was written`);
  });
  return chunks.bytes;
}

/** Empirical Shannon entropy, in bits per symbol. */
function entropyOf(symbols: readonly number[]): number {
  const counts = new Map<number, number>();
  for (const symbol of symbols) counts.set(symbol, (counts.get(symbol) ?? 0) + 1);
  return [...counts.values()].reduce(
    (sum, count) => sum - (count / symbols.length) * Math.log2(count / symbols.length),
    0,
  );
}

const secondDifferences = (column: Float64Array, unit: number) =>
  Array.from(column.subarray(2), (value, i) => Math.round((value - 2 * column[i + 1]! + column[i]!) / unit));

function entropyBytes(series: readonly RecordedSeries[], { unit }: SeriesFamily): number {
  const times = series.flatMap(({ atMs }) => secondDifferences(atMs, 1));
  const values = series.flatMap((one) => secondDifferences(one.values, unit));
  return ((entropyOf(times) + entropyOf(values)) * samplesPerSeries * series.length) / 8;
}

/** Goals: at most 0.6 of Gorilla, and at most 1.25 of the entropy. */
export function chunkSizeRows(): BenchRow[] {
  return chunkFamilies.flatMap((family) => {
    const series = Array.from({ length: seriesCount }, (_, seed) => family.make(seed + 1, samplesPerSeries));
    const samples = seriesCount * samplesPerSeries;
    const ours = bytesOf(series) / samples;
    const gorilla = series.reduce((sum, one) => sum + gorillaBits(one), 0) / 8 / samples;
    const entropy = entropyBytes(series, family) / samples;
    const unit = 'bytes/sample';
    return [
      goalRow(`P5 ${family.name}, against Gorilla`, unit, ours, gorilla, seriesCount),
      goalRow(`P5 ${family.name}, against the entropy of second differences`, unit, ours, entropy, seriesCount),
    ];
  });
}
