import type { CommandObservation } from '../../model/observation.ts';
import { minuteMs, secondMs } from '../../model/time.ts';
import type { CommandResults } from './command-results.ts';

/** The predictor needs about a dozen readings of a growth, so one a minute is too few for a limit that is minutes away. */
export const climbingGaugeEveryMs = 5 * secondMs;
const spanMs = 10 * minuteMs;
const climb = { overMs: 45 * secondMs, fullWithinMs: 15 * minuteMs };

/** Adds a reading. Only its rise above the earlier peak is a climb, so that noise and cycles cause few extra runs. */
export function keepGaugeReading(
  results: CommandResults,
  { gauge, instanceId, observedAtMs }: CommandObservation,
): void {
  if (gauge === undefined) return;
  const own = (results.last.instanceId ?? instanceId) === instanceId ? results.readings : [];
  const recent = own.filter(({ atMs }) => atMs < observedAtMs && observedAtMs - atMs <= spanMs);
  const earlier = recent.filter(({ atMs }) => observedAtMs - atMs >= climb.overMs);
  const rise = gauge.used - Math.max(...earlier.map(({ used }) => used));
  const perMs = rise / (observedAtMs - (earlier.at(-1)?.atMs ?? Number.NaN));
  const isClimb = perMs > 0 && gauge.limit - gauge.used <= perMs * climb.fullWithinMs;
  results.readings = [...recent, { atMs: observedAtMs, used: gauge.used, isClimb }];
}

/** It holds for a while after the climb, because slow readings of a fast cycle can look like a lasting growth. */
export const hasClimbed = (results: CommandResults | undefined): boolean =>
  results?.readings.some(({ isClimb }) => isClimb) ?? false;
