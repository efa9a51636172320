const windowMs = 25_000;
/** A burst fills one or two windows. Three in a row are a trend. */
const losingWindowsMin = 3;
const gainingWindowsMin = 2;
const readRatioMax = 0.9;

/** The rates of a partition whose consumer commits without catching up. They are measured from commit to commit. */
export class LagTrend {
  readonly sinceMs: number;
  readPerS = 0;
  writtenPerS = 0;
  isLosing = false;
  #from: { atMs: number; committed: number; end: number };
  #losing: number;
  #gaining = 0;

  /** @param wasLosing it was before the agent restarted, so one window confirms it */
  constructor(committed: number, end: number, atMs: number, ageMs: number, wasLosing: boolean) {
    this.#losing = wasLosing ? losingWindowsMin : 0;
    this.sinceMs = atMs - ageMs;
    this.#from = { atMs, committed, end };
  }

  observe(committed: number, end: number, atMs: number): void {
    const spanMs = atMs - this.#from.atMs;
    if (spanMs < windowMs) return;
    const [read, written] = [Math.max(0, committed - this.#from.committed), end - this.#from.end];
    this.#from = { atMs, committed, end };
    const loses = read < readRatioMax * written;
    [this.#losing, this.#gaining] = loses ? [this.#losing + 1, 0] : [0, this.#gaining + 1];
    this.isLosing = this.isLosing ? this.#gaining < gainingWindowsMin : this.#losing >= losingWindowsMin;
    // Keep the rates that explain the lag until the trend ends, so that its cause does not change on the way out.
    if (loses || !this.isLosing)
      [this.readPerS, this.writtenPerS] = [(1_000 * read) / spanMs, (1_000 * written) / spanMs];
  }
}
