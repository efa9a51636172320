import { dayMs, hourMs, minuteMs } from '../../../model/time.ts';

/** A resource that is predicted to run out. */
export interface Runway {
  /** The share of the limit that is in use at its usual peak. */
  readonly usedRatio: number;
  /** The early end of the 80 % band. */
  readonly soonestMs: number;
  /** It has stopped growing for now. */
  readonly isStalled: boolean;
}

/** What a remedy needs. */
export interface Lead {
  /** From the decision until the resource stops growing. */
  readonly neededMs: number;
  /** Kept in hand once growth is past doubt, so that a failed attempt leaves time for an operator. */
  readonly spareMs: number;
}

/** Healthy programs level off at up to about 80 % of their limit. Above `latest`, one burst can use up the rest. */
const usedRatios = { quietHour: 0.82, pastDoubt: 0.85, latest: 0.92 };

/** One restart with its readiness and verification. */
const renewalMs = minuteMs;
/** The pace of the default change budget, which a slow leak in many replicas has time for. */
const pacedRenewalMs = 10 * minuteMs;

export const remedyLeads = {
  restart: { neededMs: 30_000, spareMs: hourMs },
  /** A second replica must become ready first. */
  restartOnlyReplica: { neededMs: 90_000, spareMs: hourMs },
  /** A volume takes minutes to grow. The spare time ends before the prediction would page. */
  other: { neededMs: 3 * minuteMs, spareMs: 6 * hourMs },
} as const satisfies Readonly<Record<string, Lead>>;

/**
 * Whether it is time to act. That is as late as is safe, because waiting tells a leak from a warm-up.
 * @param queued the replicas that must be renewed after this one, one at a time
 */
export function isRemedyDue(
  own: Runway,
  queued: readonly Runway[],
  { neededMs, spareMs }: Lead,
  isQuietHour: () => boolean,
): boolean {
  const { usedRatio, soonestMs, isStalled } = own;
  if (usedRatio >= usedRatios.latest) return true;
  if (usedRatio >= usedRatios.pastDoubt && soonestMs <= spareMs + queued.length * pacedRenewalMs) return true;
  if (isStalled) return false;
  const inTurn = [own, ...queued.filter((next) => !next.isStalled).sort((a, b) => a.soonestMs - b.soonestMs)];
  if (inTurn.some((next, turn) => next.soonestMs <= neededMs + turn * renewalMs)) return true;
  // Tomorrow's quiet hour would be too late.
  return usedRatio >= usedRatios.quietHour && soonestMs > spareMs && soonestMs <= dayMs + spareMs && isQuietHour();
}

const hoursKnownMin = 20;

/** Whether the latest of a day's hourly loads is near the lowest, in a day that has a clear low. */
export function isLatestHourQuiet(loads: readonly number[]): boolean {
  const [lowest, highest] = [Math.min(...loads), Math.max(...loads)];
  if (loads.length < hoursKnownMin || !(lowest < 0.7 * highest)) return false;
  return (loads.at(-1) ?? highest) <= lowest + 0.15 * (highest - lowest);
}
