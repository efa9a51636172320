import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../../config/package-root.ts';
import type { AgentRecord } from '../../../model/record.ts';
import type { AgentProcess } from '../../../test/e2e/fixture/agent.ts';
import { startAgentIn } from '../../../test/e2e/fixture/approving-owner.ts';
import type { Account } from '../account.ts';
import { engines, initArguments, prometheusUrlOf } from '../engines.ts';
import { readJournal } from '../journal.ts';
import { extendPlanTimeout } from '../plan-timeout.ts';
import type { Run } from '../run.ts';
import type { CallDelays } from '../slow-proxy.ts';
import type { Trial } from './catalogue.ts';
import { startInTurn } from './schedule.ts';

/** The raw evidence of a trial. Scores are worked out from it each time, so a kept one can be scored again. */
export interface Played<Notes = unknown> {
  readonly cluster: string;
  readonly faultsAtMs: readonly number[];
  readonly endsAtMs: number;
  readonly account: Account;
  readonly journal: readonly AgentRecord[];
  readonly loadAverage: number;
  readonly notes: Notes;
}

export interface PlayOptions {
  readonly policy: string;
  readonly initFlags: readonly string[];
  /** From the agent's start to the fault. */
  readonly leadInMs: number;
  readonly signal: AbortSignal;
  /** Gets the evidence and the agent's folder. A trial that it holds is not played again. */
  readonly keptIn: string | undefined;
}

/** Two scrapes, so that `init` sees rates. */
const warmUpMs = 35_000;
const program = join(packageRoot(), 'bin/homeostat');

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

/** Starts a copy of the stack, and the built agent with what `init` writes for it, and plays a script. */
export async function playWithAgent<Notes>(
  trial: Trial,
  { policy, initFlags, signal, keptIn, delays }: PlayOptions & { readonly delays?: CallDelays },
  script: (run: Run, agent: AgentProcess) => Promise<Notes>,
): Promise<Played<Notes>> {
  if (keptIn && existsSync(join(keptIn, 'trial.json'))) return readKept(keptIn);
  await using run = await startInTurn(trial, signal);
  const { stack, copy } = run.stage;
  const engine = engines[stack.engine];
  const folder = join(copy.folder, '.agent');
  await run.watch(Date.now() + (stack.lacksPrometheus ? warmUpMs / 3 : warmUpMs));
  const init = initArguments(await engine.liveSource(copy), await prometheusUrlOf(copy, stack), folder, policy);
  const offers = stack.lacksPrometheus ? ['--probe', '--scrape'] : [];
  writeFileSync(join(folder, 'init.txt'), await copy.run(process.execPath, program, ...init, ...offers, ...initFlags));
  if (initFlags.includes('--llm')) extendPlanTimeout(folder);
  using _proxy = delays ? await engine.slowDown(copy, folder, delays) : null;
  const agent = await startAgentIn(folder, program);
  await using _running = { [Symbol.asyncDispose]: agent.kill };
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
  };
  await agent.kill();
  if (keptIn) keep(keptIn, folder, played);
  return played;
}
