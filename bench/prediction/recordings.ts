import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import type { Half, Trace } from './trace.ts';

const fileOf = (half: Half): string => join(import.meta.dirname, 'traces', `${half}.json.zst`);

/** Real programs, from `record/main.ts`. The programs are model-written; each label is an event that was observed. */
export function readRecordings(half: Half): Trace {
  return JSON.parse(zstdDecompressSync(readFileSync(fileOf(half))).toString());
}

export function writeRecordings(half: Half, trace: Trace): void {
  const params = { [constants.ZSTD_c_compressionLevel]: 19 };
  writeFileSync(fileOf(half), zstdCompressSync(JSON.stringify(trace), { params }));
}
