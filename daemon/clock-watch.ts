import { clockStepRecord } from '../agent/knowledge/clock-steps.ts';
import { applyRecordToKnowledge, type Knowledge } from '../agent/knowledge/knowledge.ts';
import { cachedOutputPrefix } from '../agent/knowledge/model-outputs.ts';
import type { Journal, ModelStore, Timer } from '../agent/ports.ts';
import { phrase, t } from '../model/messages/language.ts';
import { renderStatement } from '../model/messages/render-statement.ts';
import { statement } from '../model/statement.ts';
import { durationText } from '../model/text.ts';
import { dayMs, hourMs } from '../model/time.ts';
import type { AgentFaultTracker } from './self-fault.ts';
import type { TimeSource } from './system-clock.ts';

/** Corrections up to this size are routine. */
const stepMsMin = 5_000;
/** A smaller step forward looks like a slow tick, and the lease outlasts it. */
const forwardMsMin = 20_000;
/** A longer time since the last journal row is either a long stop or a clock that runs ahead. */
const gapMsMax = 3 * dayMs;
const reportedForMs = hourMs;
const wayOut = phrase('check the time synchronization of this host; audit.keep erases nothing for a day');

/** Detects steps of the wall clock, by the monotonic clock while the process runs and by the journal when it starts. */
export class ClockWatch {
  readonly #time: TimeSource;
  readonly #trouble: Pick<AgentFaultTracker, 'report' | 'clear'>;
  #offsetMs: number;
  #unrecordedMs = 0;
  #reportedAtMs: number | null = null;

  constructor(time: TimeSource, trouble: Pick<AgentFaultTracker, 'report' | 'clear'>) {
    this.#time = time;
    this.#trouble = trouble;
    this.#offsetMs = time.clock.nowMs() - this.#elapsedMs();
  }

  /** A timer that calls `onStep` in place of its callback after a step, so that no loop runs across one. */
  guard(timer: Timer, onStep: () => void): Timer {
    return { setAt: (atMs, fire) => timer.setAt(atMs, () => (this.hasStepped() ? onStep() : fire())) };
  }

  /** Reports a step since the last call, and returns whether there was one. */
  hasStepped(): boolean {
    const [elapsedMs, nowMs] = [this.#elapsedMs(), this.#time.clock.nowMs()];
    // A process that was frozen between the two readings would see a step.
    if (this.#elapsedMs() - elapsedMs > 1_000) return false;
    const stepMs = Math.round(nowMs - elapsedMs - this.#offsetMs);
    this.#offsetMs = nowMs - elapsedMs;
    if (stepMs < -stepMsMin || stepMs > forwardMsMin) {
      this.#unrecordedMs += stepMs;
      this.#reportStep(stepMs);
      return true;
    }
    if (this.#reportedAtMs !== null && elapsedMs - this.#reportedAtMs >= reportedForMs) {
      this.#reportedAtMs = null;
      for (const key of ['clock', 'clock-gap'] as const) this.#trouble.clear(key);
    }
    return false;
  }

  /**
   * Journals the step between the journal's last row and now, if there is one. Call it before anything else is written.
   * @returns for how long nothing had been written
   */
  record(journal: Journal, knowledge: Knowledge): number {
    this.hasStepped();
    const atMs = this.#time.clock.nowMs();
    const [last] = journal.read(journal.head().seq);
    const gapMs = atMs - (last?.atMs ?? atMs);
    // A step that does not show in the gap was undone, or another replica has already written on the new time.
    let stepMs =
      gapMs >= this.#unrecordedMs - stepMsMin && (this.#unrecordedMs > 0 || gapMs < 0) ? this.#unrecordedMs : 0;
    this.#unrecordedMs = 0;
    if (stepMs === 0 && (gapMs < -stepMsMin || gapMs > gapMsMax)) {
      stepMs = gapMs;
      if (gapMs < 0) this.#reportStep(gapMs);
      else
        this.#report(
          'clock-gap',
          'CLOCK_GAP',
          () =>
            t`the last journal row was ${durationText(gapMs)} old: the agent was stopped or idle for that long, or the clock is ahead`,
        );
    }
    for (const { record } of journal.append(atMs, stepMs === 0 ? [] : [clockStepRecord({ atMs, stepMs })]))
      applyRecordToKnowledge(knowledge, record);
    return gapMs;
  }

  /** Keeps the stored models for an hour after a large step, on which the running ones discard their history. */
  protect(models: ModelStore, { clockSteps }: Knowledge): ModelStore {
    const step = clockSteps?.findLast(({ stepMs }) => Math.abs(stepMs) > hourMs);
    if (step === undefined) return models;
    return {
      load: () => models.load(),
      save: (key, text) => {
        const isSteady = Math.abs(this.#time.clock.nowMs() - step.atMs) >= hourMs;
        if (isSteady || text === null || key.startsWith(cachedOutputPrefix)) models.save(key, text);
      },
    };
  }

  #reportStep(stepMs: number): void {
    this.#report('clock', 'CLOCK_STEPPED', () => renderStatement(statement('clock-stepped', { stepMs })));
  }

  #report(key: 'clock' | 'clock-gap', code: string, localizedMessage: () => string): void {
    this.#reportedAtMs = this.#elapsedMs();
    void this.#trouble.report(key, { code, localizedMessage, wayOut });
  }

  #elapsedMs(): number {
    return this.#time.elapsedMs?.() ?? this.#time.clock.nowMs();
  }
}
