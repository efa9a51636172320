import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { failureText, ProcessPool } from '../process-pool.ts';
import { seededRandom } from '../random.ts';
import { storeReplies } from './briefs/replies.ts';
import { shuffled } from './draw.ts';
import type { Fault } from './injectors.ts';
import { readTruths } from './recording.ts';
import type { PageJob, PageResult } from './replay/first-page.ts';
import type { ReplayJob } from './replay/replay-process.ts';
import { requireKnown } from './require-known.ts';
import { loadStack, type Stack, stackNames, stacksFolderOf } from './stack.ts';

const usage =
  'usage: npm run bench -- faults --first-pages FOLDER [--stacks FOLDER] [STACK...] [--only CASE]... [--seed N [--count 10]] [--briefs FOLDER [--accept] | --stored-replies] [--jobs N]';

const harmfulRecordingsOf = (stacks: readonly Stack[]): ReplayJob[] =>
  stacks.flatMap((stack) =>
    readTruths(stack)
      .filter(({ hurts }) => hurts)
      .map((truth) => ({ name: `${stack.name}/${truth.id}`, stack, truth })),
  );

/** Draws from the recordings of a single fault. A page about one of two faults would have two right readings. */
export function drawRecordedFaults(stacks: readonly Stack[], seed: number, count: number): ReplayJob[] {
  const all = harmfulRecordingsOf(stacks).filter(({ truth }) => truth.faults.length === 1);
  if (count > all.length) throw new Error(`--count is ${count}, but only ${all.length} single faults are recorded`);
  return shuffled(all, seededRandom(seed)).slice(0, count);
}

const causes: Readonly<Record<Fault['injector'], (service: string, detail: string) => string>> = {
  freeze: (service) => `the processes of ${service} were frozen`,
  'kill-child': (service) => `a child process of ${service} was killed`,
  'tighten-limit': (service, detail) => `the ${detail} limit of ${service} was lowered too far`,
  'cut-link': (service, detail) => `the network between ${service} and ${detail} was cut`,
  'spoil-setting': (service, detail) => `the setting ${detail} of ${service} got a wrong value`,
  'spoil-file': (service, detail) => `the file ${detail} of ${service} was cut in half`,
  'bad-image': (service) => `${service} got a broken image`,
  'delete-object': (service) => `${service} was deleted`,
  'fill-disk': (service, detail) => `the volume ${detail} of ${service} was filled`,
  surge: (service) => `the load rose beyond what ${service} can handle`,
  reported: (service, detail) => `the stack's own fault "${detail}" hit ${service}`,
};

/** Writes the pages under numbers that reveal nothing, and the key beside their folder. */
export function writeFirstPages(folder: string, jobs: readonly ReplayJob[], results: readonly PageResult[]): void {
  const key = jobs.map(({ name, truth }, index) => {
    const { messages, respondedAfterHarmMs, requests } = results[index]!;
    const [file, page] = [`${String(index + 1).padStart(2, '0')}.txt`, messages.find(({ kind }) => kind === 'page')];
    const text = page ? `SEV${page.severity} ${page.title}\n${page.text}` : 'No page was sent for this fault.';
    writeFileSync(join(folder, file), `${text}\n`);
    return {
      file,
      case: name,
      pagedAfterMs: page?.afterMs ?? null,
      respondedAfterHarmMs,
      requests,
      messages: messages.map(({ afterMs, kind, title }) => `${Math.round(afterMs / 1_000)} s, ${kind}: ${title}`),
      truth: {
        culprit: truth.culprits.join(' or '),
        cause: truth.faults.map(({ injector, service, detail }) => causes[injector](service, detail)).join('; '),
        cure: truth.cures.map(({ kind, service }) => `${kind} ${service}`).join(', or ') || 'none is known',
      },
    };
  });
  writeFileSync(`${resolve(folder)}.key.json`, `${JSON.stringify(key, null, 2)}\n`);
}

function wholeNumberOf(flag: string, text: string | undefined, min: number): number {
  if (/^\d{1,9}$/.test(text ?? '') && Number(text) >= min) return Number(text);
  throw new Error(`--${flag} takes a whole number of at least ${min}${text === undefined ? '' : `, not ${text}`}`);
}

const pageDueMs = 120_000;

export function pagesText(jobs: readonly ReplayJob[], results: readonly PageResult[]): string {
  const late = jobs.filter((_, index) => (results[index]?.respondedAfterHarmMs ?? Infinity) > pageDueMs);
  const single = results.filter((_, index) => jobs[index]?.truth.faults.length === 1);
  const calm = single.filter(
    ({ messages }) => messages.length <= 3 && messages.filter(({ kind }) => kind === 'page').length === 1,
  );
  return [
    `${jobs.length - late.length} of ${jobs.length} faults sent a SEV1 or SEV2 page within ${pageDueMs / 1_000} s of the harm.`,
    ...(late.length > 0 ? [`These did not: ${late.map(({ name }) => name).join(', ')}.`] : []),
    `${calm.length} of ${single.length} single faults caused one page and at most two other messages.`,
  ].join('\n');
}

function parseOptions(argv: readonly string[]) {
  const { values, positionals } = parseArgs({
    args: [...argv],
    options: {
      'first-pages': { type: 'string', default: '' },
      stacks: { type: 'string', default: stacksFolderOf() },
      only: { type: 'string', multiple: true },
      seed: { type: 'string' },
      count: { type: 'string', default: '10' },
      briefs: { type: 'string' },
      accept: { type: 'boolean' },
      'stored-replies': { type: 'boolean' },
      jobs: { type: 'string', default: '2' },
    },
    allowPositionals: true,
  });
  const { 'first-pages': folder, only, seed, briefs, accept } = values;
  if (accept && briefs === undefined) throw new Error('--accept needs --briefs');
  const processes = wholeNumberOf('jobs', values.jobs, 1);
  requireKnown('stack', positionals, stackNames(values.stacks));
  const names = positionals.length > 0 ? positionals : stackNames(values.stacks);
  const stacks = names.map((name) => loadStack(name, join(values.stacks, name)));
  // Without a seed, the order still hides which stack a page or a request is from.
  const drawn =
    seed === undefined
      ? shuffled(harmfulRecordingsOf(stacks), seededRandom(0))
      : drawRecordedFaults(stacks, wholeNumberOf('seed', seed, 0), wholeNumberOf('count', values.count, 1));
  const model = {
    hasModel: briefs !== undefined || values['stored-replies'] === true,
    folder: briefs === undefined ? null : { path: resolve(briefs), waits: true },
  };
  const jobs = drawn.filter(({ truth }) => only?.includes(truth.id) ?? true).map((job) => ({ ...job, ...model }));
  mkdirSync(folder, { recursive: true });
  if (readdirSync(folder).length > 0) throw new Error(`${folder} is not empty; name a new folder`);
  return { folder, jobs, processes, accept };
}

/**
 * Times the pages of recorded faults, and writes the first of each for a reader who does not know them.
 * @returns the exit code: 1 if a replay fails, and 2 for bad arguments
 */
export async function runFirstPages(argv: readonly string[]): Promise<number> {
  let options: ReturnType<typeof parseOptions> | undefined;
  try {
    options = parseOptions(argv);
    const { folder, jobs, processes, accept } = options;
    const file = join(import.meta.dirname, 'replay/first-page-process.ts');
    using pool = new ProcessPool<PageJob, PageResult>(file, processes);
    const results = await pool.run(jobs, ({ replies, respondedAfterHarmMs }, { name, stack, truth }) => {
      if (accept) storeReplies(stack.name, { [truth.id]: replies });
      console.error(
        `${name}: ${respondedAfterHarmMs === null ? 'no page' : `${Math.round(respondedAfterHarmMs / 1_000)} s`}`,
      );
    });
    writeFirstPages(folder, jobs, results);
    console.log(`${pagesText(jobs, results)}\nSee ${folder}, and ${resolve(folder)}.key.json`);
    return 0;
  } catch (error) {
    console.error(failureText(error));
    if (options === undefined) console.error(usage);
    return options === undefined ? 2 : 1;
  }
}
