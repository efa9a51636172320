import { hash } from 'node:crypto';

/*
 * Finds strings in a text without holding them (Rabin-Karp). A few bits of the hash of a string's start tell which
 * lengths to try at a position, the rolling hash of the whole string selects a candidate, and SHA-256 confirms it.
 */

/** The maximum bounds the lengths that are tried at one position. */
export const fingerprintChars = { min: 6, max: 128 } as const;

export interface Fingerprint {
  readonly length: number;
  /** Too few bits to tell how the string starts. */
  readonly bucket: number;
  readonly rolling: number;
  readonly digest: string;
}

const bucketBits = 18;
const base = 0x9e3779b1 | 0;
const powers = [1];
while (powers.length <= fingerprintChars.max) powers.push(Math.imul(powers.at(-1) ?? 1, base));

export const secretDigestOf = (text: string): string => hash('sha256', text, 'base64');
const bucketOf = (rolling: number): number => Math.imul(rolling, base) >>> (32 - bucketBits);

/** Allocating one for each line would cost more than the search. */
const scratch = new Int32Array(4_096);

/** The hash of each prefix; valid until the next call. */
function prefixHashesOf(text: string): Int32Array {
  const hashes = text.length < scratch.length ? scratch : new Int32Array(text.length + 1);
  for (let at = 0; at < text.length; at++) hashes[at + 1] = Math.imul(hashes[at] ?? 0, base) + text.charCodeAt(at);
  return hashes;
}

const rollingAt = (hashes: Int32Array, at: number, length: number): number =>
  ((hashes[at + length] ?? 0) - Math.imul(hashes[at] ?? 0, powers[length] ?? 0)) | 0;

export function secretFingerprintOf(text: string): Fingerprint {
  const hashes = prefixHashesOf(text);
  return {
    length: text.length,
    bucket: bucketOf(rollingAt(hashes, 0, fingerprintChars.min)),
    rolling: rollingAt(hashes, 0, text.length),
    digest: secretDigestOf(text),
  };
}

/** The first position from `from` on whose bucket is used, or -1. Most lines have none, and need no other hash. */
function nextStartIn(text: string, from: number, isUsed: Int32Array): number {
  const width = fingerprintChars.min;
  const leaving = powers[width - 1]! | 0;
  let window = 0;
  for (let end = from; end < text.length; end++) {
    window = (Math.imul(window, base) + text.charCodeAt(end)) | 0;
    const start = end + 1 - width;
    if (start < from) continue;
    const bucket = bucketOf(window);
    if ((isUsed[bucket >>> 5]! & (1 << bucket)) !== 0) return start;
    window = (window - Math.imul(text.charCodeAt(start), leaving)) | 0;
  }
  return -1;
}

export class FingerprintIndex {
  /** One bit for each bucket, so that the table fits in the processor's fastest cache. */
  readonly #isUsed = new Int32Array(2 ** bucketBits / 32);
  readonly #lengths = new Map<number, number[]>();
  readonly #rolling = new Set<number>();

  add({ bucket, length, rolling }: Fingerprint): void {
    const lengths = this.#lengths.get(bucket) ?? [];
    if (!lengths.includes(length))
      this.#lengths.set(
        bucket,
        [...lengths, length].sort((a, b) => b - a),
      );
    this.#isUsed[bucket >>> 5] = (this.#isUsed[bucket >>> 5] ?? 0) | (1 << bucket);
    this.#rolling.add(rolling);
  }

  /** The candidates that `confirms` accepts, in order. Those that touch or overlap are joined. */
  spansIn(text: string, confirms: (from: number, to: number) => boolean): [from: number, to: number][] {
    const spans: [number, number][] = [];
    const first = nextStartIn(text, 0, this.#isUsed);
    if (first < 0) return spans;
    const hashes = prefixHashesOf(text);
    for (let from = first; from >= 0; from = nextStartIn(text, from + 1, this.#isUsed)) {
      const bucket = bucketOf(rollingAt(hashes, from, fingerprintChars.min));
      for (const length of this.#lengths.get(bucket) ?? []) {
        const to = from + length;
        const last = spans.at(-1);
        if (last && to <= last[1]) break;
        if (to > text.length || !this.#rolling.has(rollingAt(hashes, from, length)) || !confirms(from, to)) continue;
        if (last && from <= last[1]) last[1] = to;
        else spans.push([from, to]);
      }
    }
    return spans;
  }
}
