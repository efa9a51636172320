import { execFileSync } from 'node:child_process';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { secondMs } from '../../model/time.ts';
import { modelArguments } from '../faults/engines.ts';
import { runInLanes } from '../faults/lanes.ts';
import { requireKnown } from '../faults/require-known.ts';
import { failureText } from '../process-pool.ts';
import { agentWatcher } from './agent-watcher.ts';
import { baselineRules } from './baseline/rules.ts';
import { prometheusWatcher } from './baseline/watcher.ts';
import { type Group, readGroups } from './cases.ts';
import { type Evidence, isKept, readEvidence } from './evidence.ts';
import { playGroup } from './play-group.ts';
import { costsOf, costsText, scoresText, totalsOf } from './report.ts';
import { scoreAgent, scoreRule } from './score.ts';

const usage =
  'usage: npm run bench -- leaks [GROUP...] [--llm URL --model NAME | --baseline] [--without-roles] [--keep FOLDER] [--cases FOLDER] [--lead-in SECONDS] [-o json]';

export function parseLeakOptions(argv: readonly string[]) {
  const { values, positionals } = parseArgs({
    args: [...argv],
    options: {
      output: { type: 'string', short: 'o', default: 'table' },
      llm: { type: 'string' },
      model: { type: 'string' },
      baseline: { type: 'boolean', default: false },
      'without-roles': { type: 'boolean', default: false },
      keep: { type: 'string' },
      cases: { type: 'string', default: import.meta.dirname },
      'lead-in': { type: 'string', default: '120' },
    },
    allowPositionals: true,
  });
  const { output, llm, model, baseline, keep, 'lead-in': leadIn, 'without-roles': lacksRoles } = values;
  requireKnown('output format', [output], ['table', 'json']);
  if (model && !llm) throw new Error('--model needs --llm');
  if (baseline && (llm || lacksRoles))
    throw new Error('--baseline runs no agent, so it takes no --llm or --without-roles');
  if (!/^\d{1,5}$/.test(leadIn)) throw new Error(`--lead-in takes a whole number of seconds, not ${leadIn}`);
  const home = resolve(values.cases);
  const all = readGroups(home);
  requireKnown(
    'group',
    positionals,
    all.map(({ id }) => id),
  );
  const mode = baseline ? 'baseline' : `${llm ? 'model' : 'rules'}${lacksRoles ? '-without-roles' : ''}`;
  return {
    ...{ home, output, baseline, leadInMs: Number(leadIn) * secondMs },
    groups: all.filter(({ id }) => positionals.length === 0 || positionals.includes(id)),
    watcher: baseline
      ? prometheusWatcher
      : agentWatcher({ modelFlags: modelArguments(llm, model), hasRoles: !lacksRoles }),
    keptFolderOf: ({ id }: Group) => keep && resolve(keep, `${id}-${mode}`),
  };
}

type Options = ReturnType<typeof parseLeakOptions>;

/** Plays all groups at once, except those that are kept, and adds their evidence to `runs`. */
async function playGroups({ home, groups, watcher, leadInMs, keptFolderOf }: Options, runs: Map<Group, Evidence>) {
  for (const group of groups) {
    const kept = keptFolderOf(group);
    if (kept && isKept(kept)) runs.set(group, readEvidence(kept));
  }
  const waiting = groups.filter((group) => !runs.has(group));
  if (waiting.length > 0) execFileSync(join(home, 'app/build'), { stdio: ['ignore', 2, 2] });
  const play = async (group: Group, signal: AbortSignal) => {
    const keptIn = keptFolderOf(group);
    // A run that failed only while it was taken down must not be replaced by a second one.
    const evidence =
      keptIn && isKept(keptIn) ? readEvidence(keptIn) : await playGroup(group, { watcher, leadInMs, keptIn, signal });
    runs.set(group, evidence);
    return costsOf([evidence]);
  };
  await runInLanes(waiting.length, () => waiting.shift(), play);
}

function printScores({ groups, baseline, output }: Options, runs: ReadonlyMap<Group, Evidence>): void {
  const played = groups.flatMap((group) => (runs.has(group) ? { cases: group.cases, run: runs.get(group)! } : []));
  const ofAgent = baseline ? [] : played.map(({ cases, run }) => scoreAgent(cases, run));
  const others = ofAgent.flatMap((one) => one.others);
  const tables = baseline
    ? Object.keys(baselineRules).map((rule) => ({
        watcher: `Prometheus, ${rule}`,
        scores: played.flatMap(({ cases, run }) => scoreRule(cases, run, rule)),
      }))
    : [{ watcher: 'Homeostat', scores: ofAgent.flatMap(({ scores }) => scores) }];
  const evidence = [...runs.values()];
  for (const { watcher, scores } of tables)
    console.log(
      output === 'json'
        ? JSON.stringify({ watcher, ...totalsOf(scores), ...costsOf(evidence), others, scores })
        : [watcher, scoresText(scores), ...others.map((it) => `About no case: ${it}`), costsText(evidence), ''].join(
            '\n',
          ),
    );
}

/** @returns the exit code: 1 if a group could not be played, and 2 for bad arguments */
export async function runLeakBench(argv: readonly string[]): Promise<number> {
  let options: Options | undefined;
  const runs = new Map<Group, Evidence>();
  try {
    options = parseLeakOptions(argv);
    await playGroups(options, runs);
    return 0;
  } catch (error) {
    console.error(failureText(error));
    if (options === undefined) console.error(usage);
    return options === undefined ? 2 : 1;
  } finally {
    if (options && runs.size > 0) printScores(options, runs);
  }
}
