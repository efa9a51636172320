import { randomBytes } from 'node:crypto';
import { cpSync, mkdirSync, mkdtempDisposableSync, readFileSync, statSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { sum } from '../../model/statistics.ts';
import { minuteMs, secondMs } from '../../model/time.ts';
import { noteChange, type Timeline } from '../faults/timeline.ts';
import type { Group } from './cases.ts';
import { type Evidence, keepEvidence, type LoadAccount, loadAccountSchema, type Observed } from './evidence.ts';
import { runLogged } from './run-logged.ts';

/** A group that is up, as its watcher is given it. */
export interface RunningGroup {
  readonly project: string;
  /** An empty folder for the watcher's files, which are kept. */
  readonly folder: string;
  /** Is disposed of before the group is taken down. */
  readonly cleanup: AsyncDisposableStack;
  readonly signal: AbortSignal;
}

/** Starts to watch a healthy group. @returns a function that reads what it has observed */
export type Watcher = (running: RunningGroup) => Promise<() => Promise<Observed>>;

export interface PlayOptions {
  readonly watcher: Watcher;
  /** From the watcher's start to `begin`. */
  readonly leadInMs: number;
  readonly keptIn: string | undefined;
  readonly signal: AbortSignal;
}

const afterBuildUpMs = 3 * minuteMs;
const readEveryMs = 5 * secondMs;

/** @throws if the load has stopped, since it would then count no failure */
function readAccount(stackFolder: string, { cases }: Group): LoadAccount {
  const file = join(stackFolder, 'account.json');
  if (Date.now() - statSync(file).mtimeMs > minuteMs) throw new Error(`the load no longer writes ${file}`);
  const account = loadAccountSchema.parse(JSON.parse(readFileSync(file, 'utf8')));
  const missing = cases.find(({ name }) => !account[name]);
  if (missing) throw new Error(`${file} lacks the case ${missing.name}`);
  return account;
}

/** Starts a copy of a group and its watcher, lets the growth begin, and takes both down again. */
export async function playGroup(group: Group, { watcher, leadInMs, keptIn, signal }: PlayOptions): Promise<Evidence> {
  await using cleanup = new AsyncDisposableStack();
  const project = `sc${group.id}${randomBytes(3).toString('hex')}`;
  const root = cleanup.use(mkdtempDisposableSync(join(tmpdir(), `${project}-`))).path;
  const [stackFolder, folder] = [join(root, 'stack'), join(root, 'watcher')];
  for (const one of [stackFolder, folder]) mkdirSync(one);
  const script = (name: string) =>
    runLogged(join(root, `${name}.log`), [join(group.home, 'app', name), group.id, project, stackFolder]);
  // A run that is discarded leaves its files too, since they say why.
  if (keptIn)
    cleanup.defer(() => cpSync(folder, join(keptIn, project), { recursive: true, filter: (at) => !/sock$/.test(at) }));
  cleanup.defer(async () => void (await script('down')));
  await script('up');
  console.error(`${group.id}: ${project} is up, and its watcher's files are in ${folder}`);
  const observe = await watcher({ project, folder, cleanup, signal });
  const account: Timeline<LoadAccount> = [];
  const watch = async (untilMs: number) => {
    const loads: number[] = [];
    do {
      await sleep(readEveryMs, null, { signal });
      noteChange(account, Date.now(), readAccount(stackFolder, group));
      loads.push(loadavg()[0] ?? 0);
    } while (Date.now() < untilMs);
    return sum(loads) / loads.length;
  };
  await watch(Date.now() + leadInMs);
  const beganAtMs = Date.now();
  await script('begin');
  const dueAtMs = beganAtMs + Math.max(...group.cases.map(({ buildUpS }) => buildUpS ?? 0)) * secondMs + afterBuildUpMs;
  console.error(
    `${group.id}: the growth has begun, and is watched until ${new Date(dueAtMs).toLocaleTimeString('en-GB')}`,
  );
  const loadAverage = await watch(dueAtMs);
  const evidence = { project, beganAtMs, endsAtMs: Date.now(), account, loadAverage, ...(await observe()) };
  if (keptIn) keepEvidence(keptIn, evidence);
  return evidence;
}
