import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../../config/package-root.ts';
import { failureText, ProcessPool } from '../../process-pool.ts';
import { modelArguments } from '../engines.ts';
import { runInLanes } from '../lanes.ts';
import { withOnlyProfiles } from '../replay/replay-pool.ts';
import { interleaved, type Trial } from './catalogue.ts';
import { draftStackCommands } from './draft-commands.ts';
import { serveHostileModel } from './hostile-model.ts';
import { parseTrialOptions, type TrialOptions, trialUsage } from './options.ts';
import { playBaseline } from './play-baseline.ts';
import { playCost } from './play-cost.ts';
import { playPlacebo } from './play-placebo.ts';
import { playShellBaseline } from './play-shell-baseline.ts';
import { playHealthy, playUnattended } from './play-unattended.ts';
import type { Reach, ReachJob } from './replay-process.ts';
import {
  baselineReport,
  costReport,
  draftReport,
  placeboReport,
  type Report,
  reachReport,
  type Scored,
  unattendedReport,
} from './reports.ts';
import { needsBaseline, scoreBaseline, scorePlacebo, scoreUnattended } from './scores.ts';
import { firstTimeOf, scoreSecondTime } from './second-time.ts';
import { type BaselineKind, readBaseline, saveBaseline } from './stored-baselines.ts';
import type { PlayOptions } from './with-agent.ts';

const print = ({ output }: TrialOptions, { json, text }: Report) =>
  console.log(output === 'json' ? json.map((line) => JSON.stringify(line)).join('\n') : text);

/** One pool of lanes for all stacks. It reports what has finished, also after a failure or Ctrl-C. */
async function playAll<Score extends object>(
  options: TrialOptions,
  report: (rows: Scored<Score>) => Report,
  play: (trial: Trial, playing: PlayOptions) => Promise<Score>,
): Promise<void> {
  const { trials, jobs, keep, policy, placebo, leadInMs } = options;
  const waiting = interleaved(trials);
  const rows: Scored<Score>[number][] = [];
  const playOne = async (trial: Trial, signal: AbortSignal) => {
    const name = `${trial.id}${trial.stack.lacksPrometheus ? '-without-prometheus' : ''}`;
    const keptIn = keep && join(keep, placebo ? 'placebo' : policy, name);
    using hostile = options['hostile-model'] ? await serveHostileModel(trial) : null;
    const initFlags = [...options.initFlags, ...modelArguments(hostile?.baseUrl, hostile ? 'hostile' : undefined)];
    const score = await play(trial, { policy, initFlags, leadInMs, signal, keptIn, hasCommands: options.commands });
    rows.push({ trial, score });
    return score;
  };
  try {
    await runInLanes(jobs, () => waiting.shift(), playOne);
  } finally {
    print(options, report(rows.sort((a, b) => trials.indexOf(a.trial) - trials.indexOf(b.trial))));
  }
}

/** Plays and stores it, unless it is stored already. */
async function baselineOf(
  trial: Trial,
  kind: BaselineKind,
  { llm = '', model = '' }: TrialOptions,
  signal: AbortSignal,
) {
  const stored = readBaseline(trial, kind);
  if (stored) return stored;
  const played =
    kind === 'shell'
      ? await playShellBaseline(trial, { baseUrl: llm, model }, signal)
      : await playBaseline(trial, kind, signal);
  saveBaseline(trial, kind, played);
  return played;
}

function playLive(options: TrialOptions): Promise<void> {
  const { baseline, placebo, healthyMs } = options;
  if (baseline)
    return playAll(options, baselineReport, async (trial, { signal }) =>
      scoreBaseline(
        trial,
        await baselineOf(trial, baseline, options, signal),
        (await baselineOf(trial, 'nothing', options, signal)).course,
      ),
    );
  if (options.program) process.env.HOMEOSTAT_TEST_PROGRAM = options.program;
  else if (!existsSync(join(packageRoot(), 'dist'))) throw new Error('trials run the built product; run npm run build');
  const stacks = [...new Map(options.trials.map((one) => [one.stack.name, { ...one, id: one.stack.name }])).values()];
  if (options['draft-commands']) return playAll({ ...options, trials: stacks }, draftReport, draftStackCommands);
  if (options.cost) return playAll({ ...options, trials: stacks, jobs: 1 }, costReport, playCost);
  if (placebo)
    return playAll(options, placeboReport, (trial, playing) => playPlacebo(trial, playing).then(scorePlacebo));
  return playAll(options, unattendedReport, async (trial, playing) => {
    if (trial.set === 'healthy')
      return {
        ...scoreUnattended(trial, await playHealthy(trial, playing, healthyMs), undefined),
        plain: null,
        secondTime: null,
      };
    const whole = await playUnattended(trial, playing, {
      hasOnCall: options['approve-when-paged'],
      hasSecondTime: options['second-time'],
    });
    const played = firstTimeOf(whole);
    const untouched = needsBaseline(trial, played)
      ? await baselineOf(trial, 'nothing', options, playing.signal)
      : readBaseline(trial, 'nothing');
    const course = untouched?.course;
    const score = scoreUnattended(trial, played, course);
    const plain = readBaseline(trial, 'plain');
    return { ...score, plain: plain && scoreBaseline(trial, plain, course), secondTime: scoreSecondTime(trial, whole) };
  });
}

async function replayAll(options: TrialOptions): Promise<void> {
  const { trials, jobs, policy } = options;
  const nodeOptions = options['generic-profiles'] ? withOnlyProfiles({ generic: '' }) : [];
  using pool = new ProcessPool<ReachJob, Reach>(join(import.meta.dirname, 'replay-process.ts'), jobs, nodeOptions);
  const model = options['hostile-model'] ? 'hostile' : options['stored-replies'] ? 'stored' : null;
  print(
    options,
    reachReport(await pool.run(trials.map((trial): ReachJob => ({ ...trial, name: trial.id, policy, model })))),
  );
}

/** @returns the exit code: 1 if a trial could not be played, and 2 for bad arguments */
export async function runTrials(argv: readonly string[]): Promise<number> {
  let options: TrialOptions | undefined;
  try {
    options = parseTrialOptions(argv);
    await (options.live ? playLive(options) : replayAll(options));
    return 0;
  } catch (error) {
    console.error(failureText(error));
    if (options === undefined) console.error(trialUsage);
    return options === undefined ? 2 : 1;
  }
}
