/**
 * `npm run -s draft -- [--model none|NAME] [--seed N] [--time 10m] [-o json] [SCENARIO...]`: SLO time lost in the simulator when every
 * draft is approved at once, beside doing nothing and a random valid draft. No playbook is triggered.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { PlaceholderBrief } from '../../agent/plan/model/placeholder-brief.ts';
import type { LanguageModelRequest, LanguageModelResponse } from '../../agent/ports.ts';
import { runWithoutAgent } from '../../chaos/suite/baseline.ts';
import { parseDurationMs } from '../../config/units.ts';
import { packageRoot } from '../../daemon/agent-files.ts';
import { systemTime } from '../../daemon/system-clock.ts';
import { createChatLanguageModel } from '../../investigate/llm/chat-model.ts';
import { RandomStream } from '../../sim/twin/kernel/random.ts';
import { draftOptions, ProposalRun, replyChoosing, untriggeredPlaybooks } from '../../test/campaign/proposal-run.ts';
import { builtInScenario } from '../../test/investigations/simulated.ts';

/** One scenario per kind of remediation. */
const defaultScenarios = [
  'worker-crash',
  'worker-hang',
  'partition-worker',
  'load-surge',
  'bad-deploy',
  'slow-node-creeping',
  'poison-message',
  'retry-storm',
];

function refuse(why: string): never {
  console.error(why);
  process.exit(2);
}

const { OPENAI_BASE_URL: baseUrl = '', OPENAI_MODEL = '', OPENAI_API_KEY: apiKey = 'none' } = process.env;
const { values, positionals } = readArguments();
const { model, output } = values;
const [seed, timeoutMs] = [Number(values.seed), parseDurationMs(values.time)];
const names = positionals.length > 0 ? positionals : defaultScenarios;
if (model !== 'none' && (baseUrl === '' || model === ''))
  refuse('a model needs OPENAI_BASE_URL, and --model or OPENAI_MODEL');
if (!Number.isSafeInteger(seed)) refuse('--seed takes a whole number');
if (!timeoutMs) refuse('--time takes the time for one reply, such as 2m');
for (const name of names)
  if (!existsSync(join(packageRoot(), 'sim', 'scenarios', `${name}.yaml`)))
    refuse(`${name} is not a scenario in sim/scenarios`);

function readArguments() {
  const options = {
    model: { type: 'string', default: baseUrl === '' ? 'none' : OPENAI_MODEL },
    seed: { type: 'string', default: '1' },
    time: { type: 'string', default: '2m' },
    output: { type: 'string', short: 'o' },
  } as const;
  try {
    return parseArgs({ options, allowPositionals: true });
  } catch (error) {
    return refuse((error as Error).message);
  }
}

type Drafter = (request: LanguageModelRequest) => Promise<LanguageModelResponse>;

/** One action of the menu, drawn uniformly. */
function randomDrafter(random: RandomStream): Drafter {
  return async ({ user }) => {
    const choices = (JSON.parse(user) as PlaceholderBrief).menu.flatMap(({ id, target }) => (target ? id : []));
    const reply = replyChoosing([choices[random.below(choices.length)]!]);
    return { ok: true, reply, model: 'random', promptTokens: 0, completionTokens: 0 };
  };
}

function modelDrafter(): Drafter {
  const server = { baseUrl, model, apiKey };
  const port = createChatLanguageModel(server, systemTime);
  return (request) => new Promise((resolve) => port.ask(request, resolve));
}

/** Simulated time is paused while the model responds, so its speed does not affect the result. */
async function play(name: string, drafter: Drafter) {
  const asked: { request: LanguageModelRequest; done: (answer: LanguageModelResponse) => void }[] = [];
  const options = { ...draftOptions, draft: 'auto', timeoutMs: timeoutMs! } as const;
  const run = new ProposalRun(builtInScenario(name), seed, {
    ...untriggeredPlaybooks,
    llm: { model: { ask: (request, done) => asked.push({ request, done }) }, options },
  });
  while (run.run(1_000).nowMs < run.world.endMs) {
    for (const { request, done } of asked.splice(0)) {
      const answer = await drafter(request);
      if (!answer.ok) console.error(`${name}: ${answer.code} ${answer.message}`);
      done(answer);
    }
    for (const { id, approval } of run.knowledge.decisions.values())
      if (approval?.state === 'requested' && approval.answers.length === 0) run.answer(id);
  }
  run.shell.stop();
  const replies = [...run.knowledge.drafts.values()].flat();
  const count = (...results: readonly string[]) => replies.filter(({ result }) => results.includes(result)).length;
  return {
    lostMs: run.world.truth.sloMsLost,
    replies: count('used', 'ignored', 'invalid'),
    invalid: count('invalid'),
    failed: count('failed'),
  };
}

const drafter = model === 'none' ? null : modelDrafter();
const cases: {
  scenario: string;
  nothingMs: number;
  randomMs: number;
  model: Awaited<ReturnType<typeof play>> | null;
}[] = [];
for (const scenario of names) {
  const random = await play(scenario, randomDrafter(new RandomStream(`draft/${seed}/${scenario}`)));
  const nothingMs = runWithoutAgent(builtInScenario(scenario), seed).baseline.sloMsLost;
  cases.push({ scenario, nothingMs, randomMs: random.lostMs, model: drafter && (await play(scenario, drafter)) });
}
const minutes = (ms: number) => Number((ms / 60_000).toFixed(1));
const total = (of: (one: (typeof cases)[number]) => number) => minutes(cases.reduce((sum, one) => sum + of(one), 0));
if (output === 'json') console.log(JSON.stringify({ model, seed, cases }, null, 2));
else {
  const rows = cases.map(({ scenario, nothingMs, randomMs, model: own }) => [
    scenario,
    {
      nothing: minutes(nothingMs),
      random: minutes(randomMs),
      ...(own && { model: minutes(own.lostMs), replies: own.replies, invalid: own.invalid }),
    },
  ]);
  console.table(Object.fromEntries(rows));
  const ofModel = drafter === null ? '' : `, model ${model} ${total((one) => one.model!.lostMs)}`;
  console.log(
    `minutes of SLO time lost: doing nothing ${total((one) => one.nothingMs)}, a random draft ${total((one) => one.randomMs)}${ofModel}`,
  );
}
// Fail if the server did not answer, because the score is then meaningless.
process.exitCode = cases.some((one) => (one.model?.failed ?? 0) > 0) ? 1 : 0;
