/** Scores the built-in planner, with a model behind the relay, on faults that no restart repairs. See README.md. */
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { parse, stringify } from 'yaml';
import { startRelay } from '../../../bench/investigate/relay.ts';
import { type ApprovingOwner, startApprovingOwner } from '../fixture/approving-owner.ts';
import { until } from '../fixture/until.ts';
import { scoreCase } from '../kubernetes-cases/score.ts';
import { type HardCase, type Stack, startDockerExample, startKubernetes } from './stacks.ts';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    only: { type: 'string', default: '.' },
    wait: { type: 'string', default: '900' },
    out: { type: 'string', default: 'out/hard-cases' },
    relay: { type: 'string', default: 'out/relay' },
    'setup-only': { type: 'boolean', default: false },
  },
});
const [stackName = ''] = positionals;
let isInterrupted = false;

async function checkSetup(hardCase: HardCase): Promise<void> {
  await hardCase.inject();
  await sleep(30_000);
  if (await hardCase.isRecovered()) throw new Error('it recovered by itself');
  await hardCase.heal();
  await until('recovery after the known repair', 240_000, hardCase.isRecovered, undefined, 10_000);
  console.log(`ok   ${hardCase.name}: hurts, and recovers after the known repair`);
}

function writeAgentFiles(folder: string, { config }: Stack, baseUrl: string): void {
  // Whoever answers takes many requests in turn, so one reply may take long. The budgets are the defaults.
  const limits = { contextTokens: 200_000, timeout: '10m', planTimeout: '10m' };
  const llm = { baseUrl, model: 'relay', plans: true, investigate: 'always', ...limits };
  writeFileSync(join(folder, 'homeostat.yaml'), stringify({ ...config, policy: './policy.yaml', llm }));
  const policy = parse(readFileSync(join(import.meta.dirname, 'policy.yaml'), 'utf8'));
  policy.rules[0].actions.push(...(config.actions ?? []).map(({ name }) => `custom.${name}`));
  writeFileSync(join(folder, 'policy.yaml'), stringify(policy));
}

async function report(hardCase: HardCase, owner: ApprovingOwner, folder: string): Promise<void> {
  const { name, cause, mustName } = hardCase;
  const recovered = await hardCase.isRecovered();
  const history = owner.history(hardCase.owns);
  const investigations: { cause: string | null; tokens: number }[] = [];
  for (const id of history.incidentIds) {
    const shown = await owner.cli('incident', 'show', id, '-o', 'json');
    writeFileSync(join(folder, `${name}.${id}.json`), shown);
    const { incident, investigation = incident?.investigation } = JSON.parse(shown);
    if (investigation) investigations.push(investigation);
  }
  const said = investigations.flatMap((investigation) => investigation.cause ?? []);
  const explained = scoreCase({ name, mustName, control: false }, { findings: said, answer: '' }).explainedWithoutAsk;
  const repaired = recovered && history.decisionIds.length === 1;
  const tokens = investigations.map((investigation) => investigation.tokens);
  const line = JSON.stringify({ name, explained, repaired, recovered, tokens, ...history, cause, said, folder });
  appendFileSync(join(options.out, 'scores.jsonl'), `${line}\n`);
  console.log(line);
}

function fail({ name }: HardCase, { message }: Error): void {
  console.log(`FAIL ${name}: ${message}`);
  process.exitCode = 1;
}

/** Each round has an agent of its own, which knows nothing of the faults before. */
async function scoreRound(cases: readonly HardCase[], stack: Stack, folder: string): Promise<void> {
  using relay = await startRelay(options.relay);
  writeAgentFiles(folder, stack, relay.baseUrl);
  await using owner = await startApprovingOwner(folder);
  console.log(`the agent runs in ${folder}`);
  const open = new Set<HardCase>();
  for (const hardCase of cases) await hardCase.inject().then(() => open.add(hardCase), fail.bind(null, hardCase));
  const deadlineMs = Date.now() + 1_000 * Number(options.wait);
  while (open.size > 0) {
    await sleep(5_000);
    const isOver = isInterrupted || Date.now() > deadlineMs;
    if (!isOver) await owner.approvePending();
    for (const hardCase of open) {
      if (!isOver && !(owner.history(hardCase.owns).outcomes.length > 0 && (await hardCase.isRecovered()))) continue;
      await report(hardCase, owner, folder).catch((error) => fail(hardCase, error));
      open.delete(hardCase);
    }
  }
}

async function run(): Promise<void> {
  await using cleanup = new AsyncDisposableStack();
  mkdirSync(options.out, { recursive: true });
  const newFolder = () => mkdtempSync(resolve(options.out, `${stackName}-`));
  const only = new RegExp(options.only);
  const stack = await (stackName === 'kubernetes'
    ? startKubernetes(only, newFolder(), cleanup)
    : startDockerExample(stackName, only, cleanup));
  if (stack.rounds.flat().length === 0) throw new Error(`--only ${options.only} matches no case of ${stackName}`);
  for (const cases of stack.rounds) {
    if (isInterrupted) return;
    if (options['setup-only']) {
      await Promise.all(cases.map((hardCase) => checkSetup(hardCase).catch((error) => fail(hardCase, error))));
      continue;
    }
    await scoreRound(cases, stack, newFolder());
    if (cases !== stack.rounds.at(-1)) for (const hardCase of cases) await hardCase.heal();
  }
}

if (['kubernetes', 'task-queue', 'pipeline'].includes(stackName) && Number(options.wait) >= 0) {
  for (const name of ['SIGINT', 'SIGTERM']) process.once(name, () => (isInterrupted = true));
  await run();
} else {
  console.error('usage: run.ts kubernetes|task-queue|pipeline [--only REGEX] [--wait SECONDS] [--setup-only]');
  process.exitCode = 2;
}
