import { type BlockId, type BlockPool, blockOffsetInPage } from './block-pool.ts';
import type { DecimalScale } from './decimal-scale.ts';
import type { CompressionPredictor } from './sequence.ts';

/**
 * Size of a compressed chunk's header, in 32-bit words. Timestamps follow the header, and values are written backwards
 * from the end of the block. The header words hold:
 * - 0: the next chunk of the series
 * - 1: the low 32 bits of the first sample's time
 * - 2: its high 10 bits, sample count (10 bits), digits (4), unit (4), value predictor (2), block size (2)
 * - 3: initial `runRate` (6 bits) and `sizeRate` (7) for the timestamps, then the same for the values
 */
export const chunkHeaderWords = 4;
/** Maximum samples per chunk; more would make reading the newest ones slow. */
export const chunkSamplesMax = 480;
/** Largest timestamp, in whole ms: in the year 2109. */
export const sampleTimestampMsMax = 2 ** 42 - 1;

export interface AdaptiveCompressionParameters {
  readonly runRate: number;
  readonly sizeRate: number;
}

export interface ChunkHeader {
  readonly atMs: number;
  readonly count: number;
  readonly scale: DecimalScale;
  readonly predictor: CompressionPredictor;
  /** Size of the chunk's memory block, in units of 64 bytes. */
  readonly size: number;
  readonly times: AdaptiveCompressionParameters;
  readonly values: AdaptiveCompressionParameters;
}

export function writeChunkHeader(pool: BlockPool, block: BlockId, header: ChunkHeader): void {
  const words = pool.pageOf(block);
  const start = blockOffsetInPage(block);
  const { atMs, count, scale, predictor, size, times, values } = header;
  const shape = (count << 10) | (scale.digits << 20) | (scale.unit << 24) | (predictor << 28) | (size << 30);
  words[start + 1] = atMs;
  words[start + 2] = Math.floor(atMs / 2 ** 32) | shape;
  words[start + 3] = times.runRate | (times.sizeRate << 6) | (values.runRate << 13) | (values.sizeRate << 19);
}

export function readChunkHeader(pool: BlockPool, block: BlockId): ChunkHeader {
  const words = pool.pageOf(block);
  const start = blockOffsetInPage(block);
  const shape = words[start + 2]!;
  const rates = words[start + 3]!;
  return {
    atMs: chunkFirstAtMs(pool, block),
    count: (shape >>> 10) & 1_023,
    scale: chunkScale(pool, block),
    predictor: ((shape >>> 28) & 3) as CompressionPredictor,
    size: shape >>> 30,
    times: { runRate: rates & 63, sizeRate: (rates >>> 6) & 127 },
    values: { runRate: (rates >>> 13) & 63, sizeRate: (rates >>> 19) & 127 },
  };
}

export function chunkScale(pool: BlockPool, block: BlockId): DecimalScale {
  const shape = pool.pageOf(block)[blockOffsetInPage(block) + 2] ?? 0;
  return { digits: (shape >>> 20) & 15, unit: (shape >>> 24) & 15 };
}

export function chunkFirstAtMs(pool: BlockPool, block: BlockId): number {
  const words = pool.pageOf(block);
  const start = blockOffsetInPage(block);
  // Rebuild the timestamp from its low 32 bits (word 1) and its high 10 bits (word 2).
  return words[start + 1]! + (words[start + 2]! & 1_023) * 2 ** 32;
}

export function chunkSampleCount(pool: BlockPool, block: BlockId): number {
  return (pool.pageOf(block)[blockOffsetInPage(block) + 2]! >>> 10) & 1_023;
}

export function nextChunk(pool: BlockPool, block: BlockId): BlockId {
  return pool.pageOf(block)[blockOffsetInPage(block)]!;
}
