import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { failureText, ProcessPool } from '../process-pool.ts';
import { seededRandom } from '../random.ts';
import { shuffled } from './draw.ts';
import type { Fault } from './injectors.ts';
import { hasRecording, readTruths } from './recording.ts';
import type { FirstPage } from './replay/first-page.ts';
import type { ReplayJob } from './replay/replay-process.ts';
import { loadStack, type Stack, stackNames } from './stack.ts';

const usage = 'usage: npm run bench -- faults --first-pages FOLDER --seed N [--count 10] [--jobs N]';

/** Draws from the recordings of a single fault. A page about one of two faults would have two right readings. */
export function drawRecordedFaults(stacks: readonly Stack[], seed: number, count: number): ReplayJob[] {
  const all = stacks.flatMap((stack) =>
    readTruths(stack)
      .filter((truth) => hasRecording(truth) && truth.faults.length === 1)
      .map((truth) => ({ name: `${stack.name}/${truth.id}`, stack, truth })),
  );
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
export function writeFirstPages(
  folder: string,
  jobs: readonly ReplayJob[],
  pages: readonly (FirstPage | null)[],
): void {
  const key = jobs.map(({ name, truth }, index) => {
    const [file, page] = [`${String(index + 1).padStart(2, '0')}.txt`, pages[index]];
    const text = page ? `SEV${page.severity} ${page.title}\n${page.text}` : 'No page was sent for this fault.';
    writeFileSync(join(folder, file), `${text}\n`);
    return {
      file,
      case: name,
      pagedAfterMs: page?.afterMs ?? null,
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

function parseOptions(argv: readonly string[]) {
  const { values } = parseArgs({
    args: [...argv],
    options: {
      'first-pages': { type: 'string', default: '' },
      seed: { type: 'string' },
      count: { type: 'string', default: '10' },
      jobs: { type: 'string', default: '2' },
    },
  });
  const folder = values['first-pages'];
  const [seed, count] = [wholeNumberOf('seed', values.seed, 0), wholeNumberOf('count', values.count, 1)];
  const processes = wholeNumberOf('jobs', values.jobs, 1);
  const stacks = stackNames().map((name) => loadStack(name));
  const jobs = drawRecordedFaults(stacks, seed, count);
  mkdirSync(folder, { recursive: true });
  if (readdirSync(folder).length > 0) throw new Error(`${folder} is not empty; name a new folder`);
  return { folder, jobs, processes };
}

/**
 * Writes the first page of some recorded faults, for a reader who does not know them.
 * @returns the exit code: 1 if a replay fails, and 2 for bad arguments
 */
export async function runFirstPages(argv: readonly string[]): Promise<number> {
  let options: ReturnType<typeof parseOptions> | undefined;
  try {
    options = parseOptions(argv);
    const { folder, jobs, processes } = options;
    const file = join(import.meta.dirname, 'replay/first-page-process.ts');
    using pool = new ProcessPool<ReplayJob, FirstPage | null>(file, processes);
    const pages = await pool.run(jobs);
    writeFirstPages(folder, jobs, pages);
    const sent = pages.filter((page) => page !== null).length;
    console.log(`${sent} of ${jobs.length} faults sent a page. See ${folder}, and ${resolve(folder)}.key.json`);
    return 0;
  } catch (error) {
    console.error(failureText(error));
    if (options === undefined) console.error(usage);
    return options === undefined ? 2 : 1;
  }
}
