import { minuteMs, secondMs } from '../../model/time.ts';

/** After this long a run, the kubelet resets its back-off too. */
const steadyMs = 10 * minuteMs;
const provenMsMin = 30 * secondMs;

/**
 * Whether a container that was restarted repeatedly has yet to outlast its short previous run clearly. Without a probe,
 * it looks healthy in that time. False if either duration is NaN.
 */
export function isBetweenCrashes(previousRunMs: number, upMs: number): boolean {
  const provenMs = Math.max(provenMsMin, 2 * previousRunMs);
  return provenMs <= steadyMs && Math.abs(upMs) < provenMs;
}
