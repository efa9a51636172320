import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { pino } from 'pino';
import { findTokenForHumanUser, readApiTokenFile } from '../../api/tokens.ts';
import { parseConfig } from '../../config/config.ts';
import { loadAgentFiles } from '../../daemon/agent-files.ts';
import { builtInIntegrations as integrations } from '../../daemon/integrations.ts';
import { startDaemon } from '../../daemon/main.ts';
import { secondMs } from '../../model/time.ts';
import { SimulationKernel } from '../../sim/twin/kernel/kernel.ts';
import { createDaemonUiSource } from '../../tui/api-source.ts';
import { type Commit, writeHistory } from '../ageing/history.ts';
import { serveJobs } from '../process-pool.ts';
import { stormAtMs, stormPolicyText, stormScenarioText } from '../storms/storms.ts';
import { type InterfaceCall, interfaceCalls } from './calls.ts';

/** The state of an agent in which every interface is timed. */
export interface Situation {
  readonly name: string;
  readonly workloads: number;
  readonly isStorm: boolean;
  readonly history?: { readonly day: readonly Commit[]; readonly days: number };
  readonly rounds: number;
}

export interface CallCost {
  readonly name: string;
  /** Of the client and the daemon together; the least of all rounds. */
  readonly cpuMs: number;
  /** The exit code or the HTTP status; null if the call did not end. */
  readonly status: number | null;
}

/** The incidents are open by then, and their repairs are not over. */
const stormAgeMs = 20 * secondMs;
const callTimeoutMs = 120 * secondMs;

function configure(folder: string, { workloads, isStorm }: Situation) {
  const text = JSON.stringify({
    version: 1,
    cluster: { id: 'bench' },
    stateDir: '.',
    integrations: [{ kind: 'sim', scenario: './scenario.yaml' }],
    api: { port: 0 },
    // The daemon shares its process with the clients, and virtual time runs on a whole core.
    ownLimits: { memory: '64GiB', cpuRatio: 16 },
  });
  writeFileSync(join(folder, 'homeostat.yaml'), text);
  writeFileSync(join(folder, 'scenario.yaml'), stormScenarioText({ workloads, kind: isStorm ? 'crashes' : 'calm' }));
  writeFileSync(join(folder, 'policy.yaml'), stormPolicyText());
  const parsed = parseConfig(text, join(folder, 'homeostat.yaml'), { kinds: integrations });
  const loaded = parsed.ok ? loadAgentFiles(parsed.config) : parsed;
  if (!parsed.ok || !loaded.ok) throw new Error(JSON.stringify(loaded));
  return { ...loaded.files, config: parsed.config };
}

/** Time stands still, so that the cost is the call's alone. It goes on only for a call that waits for the agent. */
async function costOf(
  { name, writes, run }: InterfaceCall,
  rounds: number,
  kernel: SimulationKernel,
): Promise<CallCost> {
  let least: CallCost = { name, cpuMs: Number.POSITIVE_INFINITY, status: null };
  for (let round = 0; round < (writes ? 1 : rounds); round++) {
    const [before, beganAtMs] = [process.cpuUsage(), performance.now()];
    const waitedMs = () => performance.now() - beganAtMs;
    const running = run(round);
    let status: number | null = null;
    while (status === null && waitedMs() < callTimeoutMs) {
      kernel.runUntilMs(kernel.nowMs() + (waitedMs() > 5 * secondMs ? 100 : 0));
      status = await Promise.race([running, sleep(10, null)]);
    }
    const { user, system } = process.cpuUsage(before);
    if ((user + system) / 1_000 < least.cpuMs) least = { name, cpuMs: (user + system) / 1_000, status };
  }
  return least;
}

/** Starts a whole daemon in virtual time, brings it into a situation, and calls each of its interfaces. */
async function measureInterfaces(situation: Situation): Promise<CallCost[]> {
  await using opened = new AsyncDisposableStack();
  const folder = opened.use(mkdtempDisposableSync(join(tmpdir(), 'homeostat-interfaces-'))).path;
  const [endMs, { history, rounds }] = [Date.now(), situation];
  const kernel = new SimulationKernel(endMs - stormAtMs - stormAgeMs);
  if (history) writeHistory(folder, history.day, history.days, kernel.nowMs());
  const time = { clock: kernel, timer: kernel };
  const daemon = await startDaemon({
    ...configure(folder, situation),
    integrations,
    time,
    logger: pino({ enabled: false }),
  });
  opened.defer(() => daemon.close());
  for (; kernel.nowMs() < endMs; await nextTurn()) kernel.runUntilMs(kernel.nowMs() + 100);
  const [tokens, knowledge] = [readApiTokenFile(folder), daemon.acting()?.knowledge];
  const token = tokens.ok ? findTokenForHumanUser(tokens.tokens)?.secret : undefined;
  if (token === undefined || knowledge === undefined) throw new Error('the daemon has not become active');
  const url = `http://127.0.0.1:${daemon.port}`;
  const tui = createDaemonUiSource({ address: () => url, token: () => token });
  while (
    tui.snapshot().inventory === null ||
    tui.snapshot().knowledge.incidents.size < Math.min(1, knowledge.incidents.size)
  )
    await sleep(100);
  // Its polls would count towards the other calls.
  tui.close();
  const [incident = 'INC-0001', decision = 'D-1'] = [knowledge.incidents, knowledge.decisions].map((all) =>
    [...all.keys()].at(-1),
  );
  const site = { url, token, folder, tui, incident, decision, workload: 'app0-worker', instance: 'app0-worker-2' };
  const costs: CallCost[] = [];
  for (const call of interfaceCalls(site)) costs.push(await costOf(call, rounds, kernel));
  return costs;
}

if (import.meta.main) serveJobs(measureInterfaces);
