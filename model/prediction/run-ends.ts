import { minuteMs } from '../time.ts';

/** An observed end of a run: a kill for lack of memory, or else a restart, a boot, or the end of the stage `full`. */
export interface RunEnd {
  readonly atMs: number;
  readonly wasKilled: boolean;
}

/** How far an end may be dated from the last sample of its run: a restart's back-off, or a server that repeats a sample. */
export const endSlackMs = 6 * minuteMs;
const endsMax = 32;

/** Adds a time to a sorted list, unless another source or poll has reported the same event. */
export function withEnd(knownAtMs: readonly number[], atMs: number): readonly number[] {
  if (knownAtMs.some((known) => Math.abs(known - atMs) < endSlackMs)) return knownAtMs;
  return [...knownAtMs, atMs].sort((a, b) => a - b).slice(-endsMax);
}
