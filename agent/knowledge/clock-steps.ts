import type { ControlRecord } from '../../model/record.ts';
import { statement } from '../../model/statement.ts';
import { dayMs } from '../../model/time.ts';

/** A stepped clock is believed once it has run for this long. */
export const clockSettlesMs = dayMs;

export interface ClockStep {
  /** What the clock showed after the step. */
  readonly atMs: number;
  /** Negative if the clock was set back. */
  readonly stepMs: number;
}

export interface ClockKnowledge {
  /** The latest steps, oldest first. Absent if there was none. */
  clockSteps?: readonly ClockStep[];
}

const stepsMax = 100;

export function clockStepRecord({ atMs, stepMs }: ClockStep): ControlRecord {
  const nothing = { person: null, entity: null, decisionId: null, incidentId: null, mode: null, untilMs: null };
  return {
    type: 'control',
    atMs,
    event: 'clock-stepped',
    ...nothing,
    stepMs,
    why: statement('clock-stepped', { stepMs }),
  };
}

export function rememberClockStep(knowledge: ClockKnowledge, { atMs, stepMs = 0 }: ControlRecord): void {
  knowledge.clockSteps = [...(knowledge.clockSteps ?? []), { atMs, stepMs }].slice(-stepsMax);
}

/** The time by which history may be dropped: `atMs` without the forward steps that have not settled yet. */
export function settledTimeOf({ clockSteps = [] }: ClockKnowledge, atMs: number): number {
  let settledMs = atMs;
  for (const step of clockSteps.toReversed()) {
    if (settledMs - step.atMs >= clockSettlesMs) break;
    settledMs -= step.stepMs;
  }
  return Math.min(atMs, settledMs);
}
