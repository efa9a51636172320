import { minuteMs, secondMs } from '../../model/time.ts';

/** What one command in a container costs the engine, its runtime and the agent, besides the command itself. */
export const callCpuMs = 65;
export const samplingEveryMs = { usual: minuteMs, growing: 10 * secondMs, most: 5 * minuteMs };

/** For each container. A tenth of the promised 0.002 core is left for the settings and the predictions. */
const coresPerContainer = 0.0018;
/** A small stack may use as much as ten containers do. */
const containersMin = 10;
/** The usual samples of one container take at most this, so that some is left for what grows. */
const usualCores = 0.0013;
const savedForMs = minuteMs;

/** A container with very many sockets or processes is sampled less often. */
export const usualIntervalMs = (costMs: number): number =>
  Math.min(samplingEveryMs.most, Math.max(samplingEveryMs.usual, costMs / usualCores));

/** The CPU time that sampling may use. The usual samples always run, and what they leave pays for further ones. */
export class SamplingBudget {
  #balanceMs = 0;
  #savedMsMax = 0;
  #atMs: number | null = null;

  advance(nowMs: number, containers: number): void {
    const cores = coresPerContainer * Math.max(containersMin, containers);
    this.#savedMsMax = cores * savedForMs;
    this.#balanceMs = Math.min(this.#savedMsMax, this.#balanceMs + cores * Math.max(0, nowMs - (this.#atMs ?? nowMs)));
    this.#atMs = nowMs;
  }

  affords(costMs: number): boolean {
    return this.#balanceMs >= costMs;
  }

  /** A debt is bounded, so that one costly search does not end the closer watch of a leak for long. */
  spend(costMs: number): void {
    this.#balanceMs = Math.max(-2 * this.#savedMsMax, this.#balanceMs - costMs);
  }
}
