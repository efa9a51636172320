import { setTimeout as sleep } from 'node:timers/promises';
import { minuteMs } from '../../../model/time.ts';
import { growth, isHealthy, judgedMs } from '../account.ts';
import { buildUpMsOf } from '../draw.ts';
import { Run, schedule } from '../run.ts';
import { isRecorded, isTrap, type Trial } from './catalogue.ts';
import { type Course, endOf, recoveryOf } from './course.ts';

/** A stack takes most CPU while it starts, so lanes start theirs this far apart. */
const startGapMs = 30_000;
let lastStartAtMs = 0;

export async function startInTurn({ stack, truth }: Trial, signal: AbortSignal): Promise<Run> {
  lastStartAtMs = Math.max(Date.now(), lastStartAtMs + startGapMs);
  await sleep(Math.max(0, lastStartAtMs - Date.now()), null, { signal });
  return Run.start(stack, truth, signal);
}

/**
 * Plays a trial's innocent changes, and injects its faults once the load is healthy.
 * @returns the time of the first fault
 * @throws if the load does not become healthy, unless an agent has acted: harm that it does must be counted
 */
export async function leadInAndInject(
  run: Run,
  { truth }: Trial,
  leadInMs: number,
  hasActed = () => false,
): Promise<number> {
  await run.watch(Date.now() + leadInMs - schedule.afterInnocentMs);
  for (const command of truth.operations) await run.stage.copy.shell(command);
  await run.watch(Date.now() + schedule.afterInnocentMs);
  const isReady = (nowMs: number) => isHealthy(run.account, nowMs - judgedMs / 2, nowMs) || hasActed();
  await run.watch(Date.now() + 2 * minuteMs, isReady);
  if (!isReady(Date.now())) throw new Error('the load was bad without a fault');
  await run.injectFaults(0);
  return Math.min(...run.injections.map(({ atMs }) => atMs));
}

/** What an agent or the plain alternative is doing. */
export interface Activity {
  readonly isBusy: boolean;
  /** On the clock of the course; 0 if it has not acted since the fault. */
  readonly lastActedMs: number;
}

/** The recorded stacks have slower checks, and their work is late only after up to a minute. */
const patienceMs = (trial: Trial) => (isRecorded(trial) ? 5 * minuteMs : schedule.faultMs);

/** Whether a trial can end. A trap never ends early, since the wrong move may still come. */
export function isDecided(trial: Trial, course: Course, { isBusy, lastActedMs }: Activity): boolean {
  const nowMs = endOf(course);
  const harmMs = nowMs - buildUpMsOf(trial.stack, trial.truth);
  if (harmMs >= patienceMs(trial) + schedule.faultMs) return true;
  if (harmMs < 0 || nowMs - lastActedMs < 1.5 * judgedMs) return false;
  // An open plan may yet take its repair back.
  if (isBusy) return false;
  const recoveredMs = recoveryOf(course);
  // Only the time of recovery shows whether a move has prolonged a trap that passes by itself.
  if (isTrap(trial)) return harmMs >= patienceMs(trial) && (lastActedMs === 0 || recoveredMs !== null);
  // With no bad time so far, the fault may not have begun to hurt.
  if (recoveredMs !== null) return (recoveredMs > 0 && lastActedMs > 0) || harmMs >= schedule.faultMs;
  const isDraining = lastActedMs > 0 && growth(course, 'backlogMs', nowMs - judgedMs, nowMs) < 0;
  // A recovery counts only after 30 s, which it must be given.
  const isRecovering = lastActedMs > 0 && growth(course, 'badMs', nowMs - judgedMs / 6, nowMs) === 0;
  return harmMs >= patienceMs(trial) && !isDraining && !isRecovering;
}
