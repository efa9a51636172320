import { type WarmUpCounts, zeroWarmUpCounts } from '../../../model/capacity/serverless.ts';

export interface WarmUpSample {
  /** Time since the previous sample. */
  readonly forMs: number;
  readonly isWarm: boolean;
  /** Replicas that run because of the warm-up. */
  readonly replicas: number;
  /** Whether the service would be at zero replicas without a warm-up. */
  readonly isIdle: boolean;
  readonly isAvoided: boolean;
}

/** Accumulates the benefit and the cost of warm-ups. */
export class WarmUpCounter {
  #counts = { ...zeroWarmUpCounts };
  /**
   * Whether the previous sample was warm. Starts as null, so that a warm-up in progress at a restart is not counted
   * twice.
   */
  #wasWarm: boolean | null = null;
  #isUsed = true;

  count({ forMs, isWarm, replicas, isIdle, isAvoided }: WarmUpSample): void {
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

  /** Returns the counts since the last call and resets them. */
  take(): WarmUpCounts {
    const counts = this.#counts;
    this.#counts = { ...zeroWarmUpCounts };
    return counts;
  }
}
