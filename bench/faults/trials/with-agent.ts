import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import type { AgentRecord } from '../../../model/record.ts';
import type { AgentProcess } from '../../../test/e2e/fixture/agent.ts';
import { startAgentIn } from '../../../test/e2e/fixture/approving-owner.ts';
import { programPath } from '../../../test/e2e/fixture/program.ts';
import type { Account } from '../account.ts';
import { engines, initArguments, prometheusUrlOf } from '../engines.ts';
import { readJournal } from '../journal.ts';
import { extendPlanTimeout } from '../plan-timeout.ts';
import type { Run } from '../run.ts';
import type { CallDelays } from '../slow-proxy.ts';
import type { Trial } from './catalogue.ts';
import { startInTurn } from './schedule.ts';
import { acceptStoredDraft, type Homeostat } from './stored-commands.ts';

/** The raw evidence of a trial. Scores are worked out from it each time, so a kept one can be scored again. */
export interface Played<Notes = unknown> {
  readonly cluster: string;
  readonly faultsAtMs: readonly number[];
  readonly endsAtMs: number;
  readonly account: Account;
  readonly journal: readonly AgentRecord[];
  readonly loadAverage: number;
  readonly notes: Notes;
  /** The trap's `intact` failed. */
  readonly hasSprung?: boolean;
  /** The stack's `belongings` that a healthy trial has added. */
  readonly leftBehind?: readonly string[];
}

export interface PlayOptions {
  readonly policy: string;
  readonly initFlags: readonly string[];
  /** Whether the stack's stored draft is accepted before the agent starts. */
  readonly hasCommands?: boolean | undefined;
  /** From the agent's start to the fault. */
  readonly leadInMs: number;
  readonly signal: AbortSignal;
  /** Gets the evidence and the agent's folder. A trial that it holds is not played again. */
  readonly keptIn: string | undefined;
}

/** Two scrapes, so that `init` sees rates. */
const warmUpMs = 35_000;

export const homeostatOf =
  ({ stage: { copy } }: Run): Homeostat =>
  (...args) =>
    copy.run(process.execPath, programPath(), ...args);

/** @returns the folder that `init` has written */
export async function initAgent(run: Run, { policy, initFlags }: PlayOptions): Promise<string> {
  const { stack, copy } = run.stage;
  const folder = join(copy.folder, '.agent');
  const source = await engines[stack.engine].liveSource(copy);
  const init = initArguments(source, await prometheusUrlOf(copy, stack), folder, policy);
  const offers = stack.lacksPrometheus ? ['--probe', '--scrape'] : [];
  writeFileSync(join(folder, 'init.txt'), await homeostatOf(run)(...init, ...offers, ...initFlags));
  if (initFlags.includes('--llm')) extendPlanTimeout(folder);
  return folder;
}

function readKept<Notes>(folder: string): Played<Notes> {
  const read = (name: string) => readFileSync(join(folder, name), 'utf8');
  const lines = read('journal.jsonl').split('\n').slice(0, -1);
  return { ...JSON.parse(read('trial.json')), journal: lines.map((line) => JSON.parse(line)) };
}

function keep(folder: string, agentFolder: string, { journal, ...played }: Played): void {
  mkdirSync(folder, { recursive: true });
  cpSync(agentFolder, folder, { recursive: true, filter: (path) => !path.endsWith('sock') });
  writeFileSync(join(folder, 'journal.jsonl'), journal.map((record) => `${JSON.stringify(record)}\n`).join(''));
  writeFileSync(join(folder, 'trial.json'), JSON.stringify(played));
}

async function hasSprung({ stage: { stack, copy } }: Run, { truth }: Trial): Promise<boolean> {
  const intact = stack.reported.find(({ name }) => name === truth.id)?.intact;
  return intact !== undefined && (await copy.shell(`${intact} || echo sprung`)).includes('sprung');
}

const belongingsOf = async ({ stage: { stack, copy } }: Run): Promise<string[] | null> =>
  stack.belongings ? (await copy.shell(stack.belongings)).split('\n') : null;

/** What a probe holds only while it runs is not in two listings. */
async function addedSince(before: readonly string[], run: Run): Promise<string[]> {
  const first = await belongingsOf(run);
  await run.watch(Date.now() + 20_000);
  return (await belongingsOf(run))?.filter((line) => first?.includes(line) && !before.includes(line)) ?? [];
}

/** Starts a copy of the stack, and the built agent with what `init` writes for it, and plays a script. */
export async function playWithAgent<Notes>(
  trial: Trial,
  options: PlayOptions & { readonly delays?: CallDelays },
  script: (run: Run, agent: AgentProcess) => Promise<Notes>,
): Promise<Played<Notes>> {
  const { signal, keptIn, delays } = options;
  if (keptIn && existsSync(join(keptIn, 'trial.json'))) return readKept(keptIn);
  await using run = await startInTurn(trial, signal);
  const { stack, copy } = run.stage;
  const engine = engines[stack.engine];
  await run.watch(Date.now() + (stack.lacksPrometheus ? warmUpMs / 3 : warmUpMs));
  const folder = await initAgent(run, options);
  if (options.hasCommands) await acceptStoredDraft(run.stage, folder, homeostatOf(run));
  using _proxy = delays ? await engine.slowDown(copy, folder, delays) : null;
  const agent = await startAgentIn(folder, programPath());
  await using _running = { [Symbol.asyncDispose]: agent.kill };
  const belongings = trial.set === 'healthy' ? await belongingsOf(run) : null;
  const notes = await script(run, agent);
  // An agent that has died does no harm and sends no page, and must not score for that.
  if (!existsSync(`/proc/${agent.pid}`))
    throw new Error(`the agent died: ${readFileSync(join(agent.stateDir, 'agent.log'), 'utf8').slice(-2_000)}`);
  const played = {
    cluster: copy.cluster,
    faultsAtMs: run.injections.map(({ atMs }) => atMs),
    endsAtMs: Date.now(),
    account: run.account,
    journal: readJournal(folder),
    loadAverage: loadavg()[1] ?? 0,
    notes,
    hasSprung: await hasSprung(run, trial),
    ...(belongings && { leftBehind: await addedSince(belongings, run) }),
  };
  await agent.kill();
  if (keptIn) keep(keptIn, folder, played);
  return played;
}
