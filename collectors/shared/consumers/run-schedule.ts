import { minuteMs } from '../../../model/time.ts';

/** Shorter absences are redeployments. */
const pauseMsMin = 30_000;
export const toleranceRatio = 1.5;
/** A run that takes less of a pause than this is no service that was down for a while. */
const briefRatio = 0.25;

const allowanceMs = (pauseMs: number) => minuteMs * Math.ceil((toleranceRatio * pauseMs) / minuteMs);

/** Recognizes a group that joins, reads what has arrived and leaves, at regular times. */
export class RunSchedule {
  /** How long it may be away, in whole minutes; 0 if it has no schedule. */
  pauseMsMax: number;
  /** False while the group may have run for long before the agent began to watch. */
  isRunSeenWhole = false;
  #lastPauseMs = 0;
  #wasLastRunBrief = false;
  #joinedAtMs: number | null = null;
  #left: { readonly atMs: number; readonly ranMs: number; readonly wasDone: boolean } | null = null;

  constructor(pauseMsMax = 0) {
    this.pauseMsMax = pauseMsMax;
  }

  /** @param isCaughtUp a consumer that crashes in a loop comes and goes too, but leaves its backlog */
  observe(isEmpty: boolean, isCaughtUp: () => boolean, nowMs: number): void {
    if (isEmpty) {
      this.#left ??= { atMs: nowMs, ranMs: nowMs - (this.#joinedAtMs ?? nowMs), wasDone: isCaughtUp() };
      // Two brief runs show a schedule after one pause already.
      if (this.#wasLastRunBrief && this.#left.ranMs < briefRatio * this.#lastPauseMs)
        this.pauseMsMax ||= allowanceMs(this.#lastPauseMs);
      return;
    }
    if (this.#left !== null) {
      const { atMs, ranMs, wasDone } = this.#left;
      this.#learn(wasDone && nowMs - atMs >= Math.max(ranMs, pauseMsMin) ? nowMs - atMs : 0);
      this.#wasLastRunBrief = this.isRunSeenWhole && ranMs < briefRatio * this.#lastPauseMs;
      [this.#left, this.#joinedAtMs, this.isRunSeenWhole] = [null, nowMs, true];
    }
    this.#joinedAtMs ??= nowMs;
    // It has become a service.
    if (nowMs - this.#joinedAtMs > this.pauseMsMax) this.pauseMsMax = 0;
  }

  /** Whether no commit is due: it is between two runs, or has just begun one. */
  isResting(nowMs: number): boolean {
    if (this.pauseMsMax === 0) return false;
    if (this.#left === null) return this.#lastPauseMs > 0 && nowMs - this.#joinedAtMs! < minuteMs;
    return this.#left.wasDone && nowMs - this.#left.atMs < this.pauseMsMax;
  }

  #learn(pauseMs: number): void {
    const longerMs = Math.max(pauseMs, this.#lastPauseMs);
    if (longerMs < toleranceRatio * Math.min(pauseMs, this.#lastPauseMs)) this.pauseMsMax = allowanceMs(longerMs);
    this.#lastPauseMs = pauseMs;
  }
}
