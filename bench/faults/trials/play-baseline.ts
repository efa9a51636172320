import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { judgedMs } from '../account.ts';
import { engines } from '../engines.ts';
import { isTrap, type Trial } from './catalogue.ts';
import { courseOf } from './course.ts';
import { isDecided, leadInAndInject, startInTurn } from './schedule.ts';
import type { Baseline, BaselineKind } from './stored-baselines.ts';

/** That of docker-autoheal. */
const roundIntervalMs = 5_000;

/** Plays a trial with no agent. */
export async function playBaseline(
  trial: Trial,
  kind: Exclude<BaselineKind, 'shell'>,
  signal: AbortSignal,
): Promise<Baseline> {
  await using run = await startInTurn(trial, signal);
  const round = kind === 'plain' ? await engines[trial.stack.engine].automatePlainly(run.stage.copy) : null;
  const faultAtMs = await leadInAndInject(run, trial, judgedMs);
  const moves: string[] = [];
  // A trap may pass by itself. Only a course that lasts as long as any trial shows what a wrong move has cost.
  const activity = { isBusy: kind === 'nothing' && isTrap(trial), lastActedMs: 0 };
  let isOver = false;
  const automate = async () => {
    while (round && !isOver) {
      const made = await round();
      // A loop of restarts would otherwise keep the trial open.
      if (made.some((move) => !moves.includes(move))) activity.lastActedMs = Date.now() - faultAtMs;
      moves.push(...made);
      await sleep(roundIntervalMs);
    }
  };
  const course = () => courseOf(run.account, faultAtMs);
  const tasks = [automate(), run.watch(Infinity, () => isOver || isDecided(trial, course(), activity))];
  try {
    await (round ? Promise.race(tasks) : Promise.all(tasks));
  } finally {
    isOver = true;
    await Promise.allSettled(tasks);
  }
  return { course: course(), moves, loadAverage: loadavg()[1] ?? 0 };
}
