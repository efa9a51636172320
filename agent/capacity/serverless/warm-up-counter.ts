import { noWarmUps, type WarmUpCounts } from '../../../model/serverless.ts';

export interface Moment {
  /** Since the moment before. */
  readonly forMs: number;
  readonly isWarm: boolean;
  /** Replicas that run because of the warm-up. */
  readonly replicas: number;
  /** Without a warm-up the platform would be at zero. */
  readonly isIdle: boolean;
  readonly isAvoided: boolean;
}

/** Counts what warm-ups gave and cost, moment by moment. */
export class WarmUpCounter {
  #counts = { ...noWarmUps };
  /** Null before the first moment: a warm-up that is found after a restart was counted before it, and may have been used. */
  #wasWarm: boolean | null = null;
  #isUsed = true;

  count({ forMs, isWarm, replicas, isIdle, isAvoided }: Moment): void {
    if (isWarm && this.#wasWarm === false) {
      this.#counts.warmUps += 1;
      this.#isUsed = false;
    }
    if (!isWarm && this.#wasWarm && !this.#isUsed) this.#counts.unused += 1;
    this.#wasWarm = isWarm;
    this.#isUsed ||= !isIdle;
    if (isIdle) this.#counts.idleMs += replicas * forMs;
    if (isAvoided) this.#counts.avoided += 1;
  }

  /** What was counted since the last call. */
  take(): WarmUpCounts {
    const counts = this.#counts;
    this.#counts = { ...noWarmUps };
    return counts;
  }
}
