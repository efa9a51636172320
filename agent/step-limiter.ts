import { minuteMs, secondMs } from '../model/time.ts';

/** The source under which the shell reports a busy loop to `onProblem`. */
export const busyLoopSource = 'control-loop';
/** Maximum steps in a row without idle time. Responses are batched, so ordinary work needs fewer than ten. */
export const consecutiveStepsMax = 100;
/**
 * A step that is requested within this time after the last one counts as consecutive, in ms. A real clock advances
 * during a busy loop, so equal timestamps would reveal one only in a simulation.
 */
const idleMsMin = 10;

/**
 * The least time from one step to the next that a response triggers. Each step has work for every instance, so in a large
 * cluster the responses of many plans share one: 1 ms for every 4 instances beyond 500, and at most a second.
 */
export const stepPauseMs = (instanceCount: number): number =>
  Math.min(secondMs, Math.max(0, Math.floor((instanceCount - 500) / 4)));

const longStepMs = 200;
export const restMsMax = secondMs;

/**
 * The time that a long step leaves free after it. A request needs several turns of the event loop, and would time out if each
 * of them had to wait for another step.
 */
export const restAfterStepMs = (tookMs: number): number => (tookMs < longStepMs ? 0 : Math.min(restMsMax, tookMs / 2));

/** Breaks a busy loop, in which every step of the control loop triggers another one at once. */
export class StepLimiter {
  readonly #report: (problem: string) => void;
  #steps = 0;
  #endedAtMs = Number.NEGATIVE_INFINITY;
  #reportedAtMs = Number.NEGATIVE_INFINITY;
  #isInStep = false;
  #wasTriggered = false;

  constructor(report: (problem: string) => void) {
    this.#report = report;
  }

  get hasRefused(): boolean {
    return Number.isFinite(this.#reportedAtMs);
  }

  /** Whether another step may run before the next tick. Reports a refusal at most once a minute. */
  admit(nowMs: number): boolean {
    if (!this.#isInStep && Math.abs(nowMs - this.#endedAtMs) >= idleMsMin) this.reset();
    this.#wasTriggered = true;
    this.#steps += 1;
    if (this.#steps <= consecutiveStepsMax) return true;
    if (Math.abs(nowMs - this.#reportedAtMs) >= minuteMs) {
      this.#reportedAtMs = nowMs;
      this.#report(
        `the control loop ran ${consecutiveStepsMax} steps without a pause, so further work waits for the next tick; ` +
          'if this repeats, report it with the output of `homeostat audit ls`',
      );
    }
    return false;
  }

  stepStarted(nowMs: number): void {
    // Once the limit is reached, the loop stays at one step per tick until a step triggers no other.
    if (!this.#wasTriggered && Math.abs(nowMs - this.#endedAtMs) >= idleMsMin) this.reset();
    this.#wasTriggered = false;
    this.#isInStep = true;
  }

  stepEnded(nowMs: number): void {
    this.#isInStep = false;
    this.#endedAtMs = nowMs;
  }

  reset(): void {
    this.#steps = 0;
  }
}
