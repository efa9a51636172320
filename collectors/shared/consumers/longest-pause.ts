/** Pauses within this factor of each other are the same pause again. */
const alikeRatio = 1.5;
const keptForPauses = 3;

/** The longest pause that keeps recurring, however many short ones lie in between. */
export class LongestPause {
  ms = 0;
  #atMs = 0;
  #stall: { readonly ms: number; readonly atMs: number } | null = null;

  /** @param wasStall it was reported, and so is usual only if a like one ended shortly before it began */
  observe(ms: number, nowMs: number, wasStall: boolean): void {
    const before = this.#stall;
    if (wasStall) this.#stall = { ms, atMs: nowMs };
    const recurs = before !== null && ms <= alikeRatio * before.ms && nowMs - before.atMs <= alikeRatio * ms;
    if (wasStall && !recurs) return;
    if (ms > this.ms || nowMs - this.#atMs > keptForPauses * this.ms) this.ms = ms;
    if (alikeRatio * ms >= this.ms) this.#atMs = nowMs;
  }
}
