import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { parse, stringify } from 'yaml';
import { type AgentProcess, freePort, openSite, startAgent } from '../fixture/agent.ts';
import { programPath } from '../fixture/program.ts';
import { until } from '../fixture/until.ts';
import { exampleFolder, type TrialFault, type TrialStack } from './stacks.ts';
import { firstInterval, type Observed, type Reading, twinHorizonMs } from './truth.ts';

const cliSource = programPath('cli/main.ts');
const runFile = (stack: TrialStack, name: string) => join(exampleFolder(stack), stack.run, name);

export async function runScript(stack: TrialStack, script = ''): Promise<void> {
  await promisify(execFile)('bash', ['-ec', `. ./settings.sh\n${stack.prelude}\n${script}`], {
    cwd: exampleFolder(stack),
    env: { ...process.env, ...stack.env },
  });
}

/** The agent only proposes and nobody approves, so every fault runs its course. */
export async function startProposingAgent(stack: TrialStack, out: string): Promise<AgentProcess> {
  const config = runFile(stack, 'homeostat.yaml');
  const stateDir = mkdtempSync(join(out, `${stack.example}-state-`));
  const api = { host: '127.0.0.1', port: await freePort() };
  writeFileSync(config, stringify({ ...parse(readFileSync(config, 'utf8')), stateDir, api }));
  const site = openSite(config, stateDir, runFile(stack, 'policy.yaml'));
  site.changePolicy((policy) => Object.assign(policy, { mode: 'propose', tests: [] }));
  return startAgent(site, { program: ['cli/main.ts', 'run'] });
}

/** Runs `chaos capture`, and returns its report. */
export async function captureTo(file: string, { config }: AgentProcess): Promise<string> {
  return (
    await promisify(execFile)(process.execPath, [cliSource, 'chaos', 'capture', '--out', file, '--config', config])
  ).stdout;
}

/** What a capture is made from, so that a later version can make it again. */
export async function fetchMeasurements({ config }: AgentProcess): Promise<string> {
  const { port } = parse(readFileSync(config, 'utf8')).api;
  const response = await fetch(`http://127.0.0.1:${port}/v1/measured-cluster`);
  if (!response.ok) throw new Error(await response.text());
  return response.text();
}

function read(stack: TrialStack): Reading {
  const account = JSON.parse(readFileSync(runFile(stack, 'account.json'), 'utf8'));
  const waitingMs = account.backlogMs ?? account.waitingMs;
  return [Date.now(), waitingMs, Number(waitingMs > stack.lateAfterMs) + Number(account.isRefused === true)];
}

async function readUntil(stack: TrialStack, endMs: number): Promise<Reading[]> {
  const readings = [read(stack)];
  while (Date.now() < endMs) readings.push(await sleep(1_000).then(() => read(stack)));
  return readings;
}

const setLoad = (stack: TrialStack, factor: number) =>
  writeFileSync(runFile(stack, 'rate'), `${stack.ratePerS * factor}`);
const loadAverage = () => loadavg()[0] ?? 0;

/** Waits until the usual load is served without a backlog. */
export async function recover(stack: TrialStack, heal?: string): Promise<void> {
  setLoad(stack, 1);
  await runScript(stack, heal);
  await runScript(stack, stack.drain);
  await until(`${stack.example} recovers`, 240_000, async () =>
    (await readUntil(stack, Date.now() + 2_000)).every(([, waitingMs, missed]) => waitingMs < 3_000 && missed === 0),
  );
}

export async function observeFault(
  stack: TrialStack,
  agent: AgentProcess,
  fault: TrialFault,
  holdMs: number,
): Promise<Observed> {
  const startMs = Date.now();
  if (fault.play.kind === 'load-surge') setLoad(stack, fault.play.params?.factor ?? 1);
  const [readings] = await Promise.all([readUntil(stack, startMs + holdMs), runScript(stack, fault.inject)]);
  const plans = agent
    .records('plan')
    .filter(({ atMs }) => atMs > startMs)
    .map(({ atMs, playbook, rehearsal }) => ({ atMs, playbook, rehearsal }));
  const interval = firstInterval(plans);
  if (interval && readings.some(([, , missed]) => missed > 0))
    readings.push(...(await readUntil(stack, interval.atMs + twinHorizonMs)));
  return { fault: fault.name, loadAverage: loadAverage(), readings, plans };
}

export async function observeLoad(stack: TrialStack, loadFactor: number, holdMs: number): Promise<Observed> {
  setLoad(stack, loadFactor);
  const readings = await readUntil(stack, Date.now() + holdMs);
  return { loadFactor, loadAverage: loadAverage(), readings, plans: [] };
}
