import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { sum } from '../../model/statistics.ts';
import { minuteMs } from '../../model/time.ts';
import type { AgentProcess } from '../../test/e2e/fixture/agent.ts';
import { startAgentIn } from '../../test/e2e/fixture/approving-owner.ts';
import { programPath } from '../../test/e2e/fixture/program.ts';
import type { Overview } from '../../views/overview.ts';
import { initArguments } from '../faults/engines.ts';
import { readJournal } from '../faults/journal.ts';
import { extendPlanTimeout } from '../faults/plan-timeout.ts';
import { type Container, listContainers } from './containers.ts';
import type { RunningGroup, Watcher } from './play-group.ts';
import { runLogged } from './run-logged.ts';
import { serveLocally } from './serve-locally.ts';

export interface AgentSetup {
  /** The flags of `init` that name a model; empty without one. */
  readonly modelFlags: readonly string[];
  /** Whether the review sets each service's role. */
  readonly hasRoles: boolean;
}

/** Long enough for the rarest kind of work to show in the logs from which the model drafts. */
const warmUpMs = minuteMs;

const stores = ['postgres', 'mariadbd', 'mysqld', 'redis-server', 'memcached'];

/** What the owner answers in the review. It follows from the program alone, and so cannot favour a case. */
function roleOf({ programs }: Container): string {
  if (programs.some((program) => stores.includes(program))) return 'storage';
  return programs.includes('nginx') ? 'gateway' : 'worker';
}

/** The tokens that `init` and `review` say that they have used. */
export const tokensIn = (printed: string): number =>
  sum(
    [...printed.matchAll(/The model used ([\d,]+) tokens/g)].map(([, count = '']) => Number(count.replaceAll(',', ''))),
  );

/** Runs `init` and `review` as an owner would. @returns the tokens that they have used */
async function setUp({ project, folder, signal }: RunningGroup, { modelFlags, hasRoles }: AgentSetup) {
  const homeostat = (...args: string[]) =>
    runLogged(join(folder, `${args[0]}.txt`), [process.execPath, programPath(), ...args], signal);
  const hasModel = modelFlags.length > 0;
  if (hasModel) await sleep(warmUpMs, null, { signal });
  const init = initArguments(['--compose', project], null, folder, 'autonomous');
  const drafted = await homeostat(...init, '--looks', ...(hasModel ? ['--learn', ...modelFlags] : []));
  if (hasModel) extendPlanTimeout(folder);
  const roles = (await listContainers(project)).map((container) => `${container.service}=${roleOf(container)}`);
  const answers = hasRoles ? ['--role', ...new Set(roles)] : [];
  return tokensIn(drafted + (await homeostat('review', '--accept-all', '--unattended', ...answers)));
}

/** The journal lacks the questions about limits, so this asks the agent. */
async function tokensUsedBy(agent: AgentProcess, folder: string): Promise<number> {
  const { stdout } = await agent.cli('status');
  writeFileSync(join(folder, 'status.json'), stdout);
  return (JSON.parse(stdout) as Partial<Overview>).modelUsage?.used.tokens ?? 0;
}

/** The built agent, with nobody awake. */
export const agentWatcher =
  (setup: AgentSetup): Watcher =>
  async (running) => {
    const { folder, cleanup } = running;
    const setUpTokens = await setUp(running, setup);
    // Without a receiver, the journal would lack the pages below SEV2.
    const receiver = await serveLocally(
      cleanup,
      (request, response) => void request.resume().on('end', () => response.end()),
    );
    appendFileSync(join(folder, 'homeostat.yaml'), `\nnotify: { webhookUrl: "http://${receiver}/" }\n`);
    const agent = await startAgentIn(folder, programPath());
    cleanup.defer(agent.kill);
    return async () => {
      // An agent that has died sends no page, and must not score for that.
      if (!existsSync(`/proc/${agent.pid}`))
        throw new Error(`the agent died: ${readFileSync(join(agent.stateDir, 'agent.log'), 'utf8').slice(-2_000)}`);
      const journal = readJournal(folder);
      writeFileSync(join(folder, 'forecast.json'), (await agent.cli('forecast')).stdout);
      const journaled = sum(
        journal.map((one) => (one.type === 'advice' ? one.promptTokens + one.completionTokens : 0)),
      );
      const run = await tokensUsedBy(agent, folder).catch(() => journaled);
      return { journal, alerts: [], tokens: { setUp: setUpTokens, run } };
    };
  };
