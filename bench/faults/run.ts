import { setTimeout as sleep } from 'node:timers/promises';
import { minuteMs } from '../../model/time.ts';
import { type Account, accountSchema, growth, isHealthy, isHurting, judgedMs } from './account.ts';
import { buildUpMsOf, type Case, isQuietCase } from './draw.ts';
import { engines } from './engines.ts';
import { type Fault, injectors, type Remedy, type Stage } from './injectors.ts';
import type { Stack } from './stack.ts';
import { copyStack } from './stack-copy.ts';

export const schedule = {
  /** From when the stack is up until `init` runs and the agent starts. Rates need a few scrapes. */
  warmUpMs: minuteMs,
  leadInMs: 2 * minuteMs,
  afterInnocentMs: 30_000,
  secondFaultMs: 75_000,
  faultMs: 3 * minuteMs,
  healthyMs: 10 * minuteMs,
  afterQuietMs: minuteMs,
  cureMs: 8 * minuteMs,
  /** Behind the slow proxy, the agent gets this much longer to begin a repair, and again to end it. */
  slowExtraMs: 5 * minuteMs,
};

/** Deploying a service's only instance refuses requests until it is back. No other time may be bad without a fault. */
const badMsPerOperation = 15_000;
const accountIntervalMs = 3_000;

export interface Injection {
  readonly fault: Fault;
  readonly atMs: number;
  readonly remedy: Remedy;
}

/** One case on a fresh copy of its stack, for a recording or for a live agent. */
export class Run implements AsyncDisposable {
  readonly account: Account = [];
  readonly injections: Injection[] = [];
  readonly stage: Stage;
  readonly #case: Case;
  readonly #signal: AbortSignal;

  private constructor(stage: Stage, drawn: Case, signal: AbortSignal) {
    this.stage = stage;
    this.#case = drawn;
    this.#signal = signal;
  }

  static async start(stack: Stack, drawn: Case, signal: AbortSignal): Promise<Run> {
    const copy = await copyStack(stack, engines[stack.engine].environment?.());
    await using onFailure = new AsyncDisposableStack();
    const run = onFailure.use(new Run({ stack, copy, controls: engines[stack.engine].controls(copy) }, drawn, signal));
    for (const fault of drawn.faults) await injectors[fault.injector].prepare?.(run.stage, fault);
    await copy.shell(stack.up);
    onFailure.move();
    return run;
  }

  /** Keeps the account until `untilMs`, or until `isDone`. */
  async watch(untilMs: number, isDone = (_nowMs: number) => false): Promise<void> {
    const { stack, copy } = this.stage;
    do {
      await sleep(Math.max(0, Math.min(accountIntervalMs, untilMs - Date.now())), null, { signal: this.#signal });
      const totals = accountSchema.parse(JSON.parse(await copy.shell(stack.account)));
      this.account.push([Date.now(), totals]);
    } while (Date.now() < untilMs && !isDone(Date.now()));
  }

  /**
   * Plays the case up to its first fault, or all of a healthy case.
   * @throws if the load was not healthy meanwhile, unless an agent has acted: harm that it does must be counted
   */
  async leadIn(hasAgentActed = () => false): Promise<void> {
    const isQuiet = isQuietCase(this.stage.stack, this.#case);
    const toleratedMs = isQuiet ? await this.#playQuietPeriod() : await this.#playOperations(hasAgentActed);
    if (hasAgentActed()) return;
    const nowMs = Date.now();
    const hasSettled = isHealthy(this.account, nowMs - judgedMs / 2, nowMs);
    if (!hasSettled || !isHealthy(this.account, 0, nowMs, toleratedMs))
      throw new Error(`the load was bad for ${growth(this.account, 'badMs', 0, nowMs)} ms without a fault`);
  }

  /** @returns the bad time that is tolerated, which is none, since nothing is deployed */
  async #playQuietPeriod(): Promise<number> {
    for (const command of this.#case.operations) {
      let hasEnded = false;
      const played = this.stage.copy.shell(command).finally(() => {
        hasEnded = true;
      });
      await Promise.all([played, this.watch(Number.POSITIVE_INFINITY, () => hasEnded)]);
    }
    await this.watch(Date.now() + schedule.afterQuietMs);
    return 0;
  }

  /** @returns the bad time that is tolerated, because an operation caused it */
  async #playOperations(hasAgentActed: () => boolean): Promise<number> {
    const { faults, operations } = this.#case;
    const fromMs = Date.now();
    const spanMs = faults.length > 0 ? schedule.leadInMs : schedule.healthyMs;
    const gapMs = faults.length > 0 ? spanMs - schedule.afterInnocentMs : spanMs / (operations.length + 1);
    let toleratedMs = 0;
    const isSpoiled = (nowMs: number) => growth(this.account, 'badMs', 0, nowMs) > toleratedMs && !hasAgentActed();
    for (const [index, command] of operations.entries()) {
      await this.watch(fromMs + (index + 1) * gapMs, isSpoiled);
      if (isSpoiled(Date.now())) break;
      const beganAtMs = Date.now();
      await this.stage.copy.shell(command);
      await this.watch(Date.now() + schedule.afterInnocentMs / 2);
      toleratedMs += Math.min(badMsPerOperation, growth(this.account, 'badMs', beganAtMs, Date.now()));
      await this.watch(Date.now() + schedule.afterInnocentMs / 2);
    }
    await this.watch(fromMs + spanMs, isSpoiled);
    return toleratedMs;
  }

  /** @param watchedMs how long to keep the account, from the first fault */
  async injectFaults(watchedMs = schedule.faultMs + buildUpMsOf(this.stage.stack, this.#case)): Promise<void> {
    const fromMs = Date.now();
    for (const [index, fault] of this.#case.faults.entries()) {
      await this.watch(fromMs + index * schedule.secondFaultMs);
      const atMs = Date.now();
      this.injections.push({ fault, atMs, remedy: await injectors[fault.injector].inject(this.stage, fault) });
    }
    if (this.injections.length > 0) await this.watch(fromMs + watchedMs);
  }

  /** Whether the load becomes healthy. It waits for a backlog to drain, but not while it grows or no work is finished. */
  async recovers(): Promise<boolean> {
    const fromMs = Date.now();
    const isCured = (nowMs: number) => isHealthy(this.account, nowMs - judgedMs, nowMs);
    const isStuck = (nowMs: number) => {
      const lately = (figure: 'done' | 'backlogMs') => growth(this.account, figure, nowMs - minuteMs, nowMs);
      return (
        nowMs - fromMs > 2 * minuteMs &&
        isHurting(this.account, nowMs) &&
        (lately('done') === 0 || lately('backlogMs') > 0)
      );
    };
    await this.watch(fromMs + schedule.cureMs, (nowMs) => isCured(nowMs) || isStuck(nowMs));
    return isCured(Date.now());
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await using copy = this.stage.copy;
    await copy.shell(this.stage.stack.down);
  }
}
