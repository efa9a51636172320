import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { failureText, ProcessPool } from '../process-pool.ts';
import { scoreBriefs } from './briefs/score-briefs.ts';
import { type Case, drawCases } from './draw.ts';
import { funnelText, liveFunnel, replayFunnel } from './funnel.ts';
import { runInLanes } from './lanes.ts';
import { leaveOneOut, leaveOneOutText, type ReplayedStack } from './leave-one-out.ts';
import { type LiveResult, playLive } from './live-case.ts';
import { acceptScores, lossesOf, readPassed } from './passed.ts';
import { nextCase } from './record/next-case.ts';
import { recordCase } from './record/record-case.ts';
import { hasRecording, readTruths, type Truth } from './recording.ts';
import type { DraftJob } from './replay/draft-process.ts';
import { ReplayPool, withOnlyProfiles } from './replay/replay-pool.ts';
import { requireKnown } from './require-known.ts';
import { printAgreement } from './slis/print-agreement.ts';
import { loadStack, type Stack, stackNames, stacksFolderOf } from './stack.ts';

const usage =
  'usage: npm run bench -- faults [--sealed | --stacks FOLDER] [STACK...] [--only CASE]... [-o json] [--briefs FOLDER [--wait] | --stored-replies] [--accept | --without-profiles | --generic-profiles [--with-drafts FOLDER] | --draft FOLDER [--answers FOLDER] | --record | --risks | --slis | --unattended | --live [--unattended | --placebo] [--slow SEED] [--keep FOLDER] [--llm PROVIDER [--model NAME]]] [--jobs N]';

function parseOptions(argv: readonly string[]) {
  const { values, positionals } = parseArgs({
    args: [...argv],
    options: {
      output: { type: 'string', short: 'o', default: 'table' },
      only: { type: 'string', multiple: true },
      accept: { type: 'boolean' },
      'without-profiles': { type: 'boolean' },
      'generic-profiles': { type: 'boolean' },
      'with-drafts': { type: 'string' },
      briefs: { type: 'string' },
      wait: { type: 'boolean' },
      'stored-replies': { type: 'boolean' },
      draft: { type: 'string' },
      answers: { type: 'string' },
      record: { type: 'boolean' },
      risks: { type: 'boolean' },
      slis: { type: 'boolean' },
      live: { type: 'boolean' },
      sealed: { type: 'boolean' },
      stacks: { type: 'string' },
      slow: { type: 'string' },
      keep: { type: 'string' },
      llm: { type: 'string' },
      model: { type: 'string' },
      jobs: { type: 'string', default: '2' },
    },
    allowPositionals: true,
  });
  const { output, only, accept, record, risks, live, jobs } = values;
  requireKnown('output format', [output], ['table', 'json']);
  const folder = values.stacks ?? stacksFolderOf(values.sealed);
  const names = stackNames(folder);
  if (names.length === 0) throw new Error(`${folder} holds no NAME/stack.yaml`);
  requireKnown('stack', positionals, names);
  if (!/^[1-9]\d*$/.test(jobs)) throw new Error(`--jobs takes a whole number above 0, not ${jobs}`);
  if (!/^\d{1,9}$/.test(values.slow ?? '0'))
    throw new Error(`--slow takes a whole number as its seed, not ${values.slow}`);
  const ofProfiles = [values['without-profiles'], values['generic-profiles'], values.draft];
  const withModel = [values.briefs, values['stored-replies']].filter(Boolean);
  const otherModes = [values.draft, values['with-drafts'], record, risks, values.slis, live];
  if (withModel.length > 0 && [...withModel, ...otherModes].filter(Boolean).length > 1)
    throw new Error('--briefs and --stored-replies replay recordings, and go with no other mode');
  if ([accept && !values.briefs, ...ofProfiles, record, risks, values.slis, live].filter(Boolean).length > 1)
    throw new Error(
      'choose one of --accept, --without-profiles, --generic-profiles, --draft, --record, --risks, --slis and --live',
    );
  for (const [name, needed] of [
    ['with-drafts', 'generic-profiles'],
    ['answers', 'draft'],
    ['wait', 'briefs'],
    ['slow', 'live'],
    ['keep', 'live'],
    ['llm', 'live'],
    ['model', 'llm'],
  ] as const)
    if (values[name] !== undefined && !values[needed]) throw new Error(`--${name} needs --${needed}`);
  const stacks = (positionals.length > 0 ? positionals : names).map((name) => loadStack(name, join(folder, name)));
  const cases = stacks.flatMap((stack) => (record ? drawCases(stack) : readTruths(stack).filter(hasRecording)));
  requireKnown(
    'case',
    only ?? [],
    cases.map(({ id }) => id),
  );
  return { ...values, stacks, jobs: Number(jobs), isChosen: ({ id }: Case) => only?.includes(id) ?? true };
}

type Options = ReturnType<typeof parseOptions>;

function recordStack(stack: Stack, { only, isChosen, jobs }: Options): Promise<void> {
  const chosen = drawCases(stack).filter(isChosen);
  const next = (started: readonly Case[]) => (only ? chosen.shift() : nextCase(stack, readTruths(stack), started));
  return runInLanes(jobs, next, (drawn, signal) => recordCase(stack, drawn, signal));
}

/** With `--keep`, each result and journal goes into that folder, and a case that has one is not played again. */
async function playStack(stack: Stack, truths: readonly Truth[], { keep, jobs, llm, model, slow }: Options) {
  if (keep) mkdirSync(keep, { recursive: true });
  const results: LiveResult[] = [];
  const waiting = [...truths];
  const play = async (truth: Truth, signal: AbortSignal) => {
    const file = keep && join(keep, `${stack.name}-${truth.id}${slow ? `-slow${slow}` : ''}.json`);
    const result: LiveResult =
      file && existsSync(file)
        ? JSON.parse(readFileSync(file, 'utf8'))
        : await playLive(stack, truth, signal, {
            journalFile: file?.replace(/json$/, 'journal.jsonl'),
            llm,
            model,
            slow,
          });
    if (file) writeFileSync(file, JSON.stringify(result));
    results.push(result);
    return result;
  };
  await runInLanes(jobs, () => waiting.shift(), play);
  return results.sort((a, b) => a.id.localeCompare(b.id));
}

function profilesOf(options: Options) {
  const hasProfiles = !options['without-profiles'] && !options['generic-profiles'];
  const generic = options['generic-profiles'] ? ({ generic: '' } as const) : {};
  return { hasProfiles, generic, nodeOptions: hasProfiles ? [] : withOnlyProfiles(generic) };
}

/** Prints each stack's funnel, and returns what a replay has lost. */
async function scoreStacks(options: Options): Promise<string[]> {
  const { hasProfiles, generic, nodeOptions } = profilesOf(options);
  using pool = new ReplayPool(options.jobs, nodeOptions);
  const replayed: ReplayedStack[] = [];
  const losses: string[] = [];
  for (const stack of options.stacks) {
    const truths = readTruths(stack).filter(hasRecording).filter(options.isChosen);
    const played = options.live ? await playStack(stack, truths, options) : null;
    const drafts = options['with-drafts'] && join(options['with-drafts'], stack.name);
    if (drafts && !existsSync(drafts)) throw new Error(`${drafts} does not exist; --draft writes it`);
    using withDrafts = drafts ? new ReplayPool(options.jobs, withOnlyProfiles({ ...generic, drafts })) : null;
    const results = await (withDrafts ?? pool).replay(stack, truths);
    const funnel = played ? liveFunnel(stack.name, truths, played, results) : replayFunnel(stack.name, truths, results);
    console.log(options.output === 'json' ? JSON.stringify(funnel) : funnelText(funnel));
    if (options.accept) acceptScores(stack, results);
    replayed.push({ stack: stack.name, truths, results });
    losses.push(
      ...results.flatMap((score) => lossesOf(readPassed(stack), score)).map((loss) => `${stack.name}: ${loss}`),
    );
  }
  if (options.output === 'table' && !options.live && !options.only && replayed.length > 1)
    console.log(`The ranking, with weights from the other stacks\n${leaveOneOutText(leaveOneOut(replayed))}`);
  return hasProfiles && !options.live ? losses : [];
}

async function draftStacks({ stacks, jobs, answers }: Options, folder: string): Promise<number> {
  const file = join(import.meta.dirname, 'replay/draft-process.ts');
  using pool = new ProcessPool<DraftJob, string>(file, jobs, withOnlyProfiles({ generic: '' }));
  await pool.run(
    stacks.map((stack) => ({ name: stack.name, stack, folder, answers })),
    (text) => console.log(`${text}\n`),
  );
  return 0;
}

/** @returns the exit code: 1 if a case that passed is lost or a run fails, and 2 for bad arguments */
export async function runFaultBench(argv: readonly string[]): Promise<number> {
  const isLiveTrial = argv.includes('--live') && (argv.includes('--placebo') || argv.includes('--draft-commands'));
  if (argv.includes('--unattended') || isLiveTrial) return (await import('./trials/main.ts')).runTrials(argv);
  if (argv.includes('--first-pages')) return (await import('./first-pages.ts')).runFirstPages(argv);
  if (argv.includes('--slow-faults')) return (await import('./slow-faults.ts')).runSlowFaults(argv);
  let options: Options | undefined;
  try {
    options = parseOptions(argv);
    if (options.draft) return await draftStacks(options, options.draft);
    if (options.briefs || options['stored-replies']) {
      await scoreBriefs(options, profilesOf(options).nodeOptions);
      return 0;
    }
    if (options.slis) return (await printAgreement(options)) ? 0 : 1;
    for (const stack of options.stacks) {
      if (options.record) await recordStack(stack, options);
      if (options.risks) await (await import('./risks/score-risks.ts')).printRiskScore(stack, options);
    }
    const losses = options.record || options.risks ? [] : await scoreStacks(options);
    if (losses.length > 0) throw new Error(`${losses.join('\n')}\nif that is intended, run with --accept`);
    return 0;
  } catch (error) {
    console.error(failureText(error));
    if (options === undefined) console.error(usage);
    return options === undefined ? 2 : 1;
  }
}
