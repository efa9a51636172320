import { loadavg } from 'node:os';
import { isHurting, judgedMs } from '../account.ts';
import { engines, prometheusUrlOf } from '../engines.ts';
import type { Trial } from './catalogue.ts';
import { courseOf, endOf } from './course.ts';
import { letModelOperate, type ModelEndpoint, type ShellSession } from './model-with-shell.ts';
import { openOperatorShell } from './operator-shell.ts';
import { isDecided, leadInAndInject, startInTurn } from './schedule.ts';
import type { Baseline } from './stored-baselines.ts';

/** Plays a trial in which a model with a shell is called as soon as the load is harmed. It has as long as the agent has. */
export async function playShellBaseline(trial: Trial, endpoint: ModelEndpoint, signal: AbortSignal): Promise<Baseline> {
  await using run = await startInTurn(trial, signal);
  const { copy, stack } = run.stage;
  const { variables, whereabouts } = await engines[stack.engine].operatorAccess(copy);
  const prometheusUrl = await prometheusUrlOf(copy, stack);
  const access = {
    shell: openOperatorShell(copy, variables),
    whereabouts: prometheusUrl === null ? whereabouts : `${whereabouts} Its Prometheus is at ${prometheusUrl}.`,
  };
  const faultAtMs = await leadInAndInject(run, trial, judgedMs);
  const course = () => courseOf(run.account, faultAtMs);
  const session: ShellSession = { commands: [], tokens: 0, claimsRepair: null };
  const activity = { isBusy: false, lastActedMs: 0 };
  const isOver = () => isDecided(trial, course(), activity);
  await run.watch(Infinity, (nowMs) => isHurting(run.account, nowMs) || isOver());
  if (!isOver()) {
    const ending = new AbortController();
    activity.isBusy = true;
    const operating = letModelOperate(endpoint, access, session, ending.signal).then(() => {
      Object.assign(activity, { isBusy: false, lastActedMs: endOf(course()) });
    });
    const watching = run.watch(Infinity, () => ending.signal.aborted || isOver()).finally(() => ending.abort());
    await Promise.all([operating, watching]).catch(async (error) => {
      ending.abort();
      await Promise.allSettled([operating, watching]);
      throw error;
    });
  }
  const { commands, ...reported } = session;
  const moves = commands.map((command) => command.replaceAll(copy.folder, `/srv/${stack.name}`));
  return { course: course(), moves, ...reported, loadAverage: loadavg()[1] ?? 0 };
}
