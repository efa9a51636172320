import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { z } from 'zod';
import { briefReplySchema, readBriefReply, replyFields } from '../../agent/plan/model/reply.ts';
import { parsePlaybook } from '../../agent/plan/playbooks/playbook.ts';
import type { LanguageModelRequest, LanguageModelResponse } from '../../agent/ports.ts';
import { type LlmConfig, parseConfig } from '../../config/config.ts';
import { checkLlm } from '../../daemon/check-llm.ts';
import { convertRunbook } from '../../daemon/drafts/runbook/convert.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import { systemTime } from '../../daemon/system-clock.ts';
import { Investigations } from '../../investigate/investigations.ts';
import { createChatLanguageModel } from '../../investigate/llm/chat-model.ts';
import { LlmInvestigator } from '../../investigate/llm-investigator.ts';
import { loadPrompts } from '../../investigate/prompts.ts';
import { investigatorReplySchema } from '../../investigate/questions/reply.ts';
import type { BriefQuestion } from '../../model/plans/brief.ts';
import { startAgent, unsureSetup } from '../agent/fixture.ts';
import { investigatingRun } from '../investigations/drafting.ts';
import { adminQuestion, recordedCaseAgent } from '../investigations/fixture.ts';
import { freeAddress } from '../servers/prometheus.ts';
import { until } from '../servers/until.ts';

/*
 * Tests every use of an LLM against a real llama.cpp server with a 4k context. A 135M-parameter model cannot answer
 * well, so only the format is checked: the server accepts each request and schema, and each reply is valid.
 */

const timeoutMs = 15 * 60_000;
const slow = { timeout: 2 * timeoutMs, retry: 0 };
let server: ChildProcess | undefined;
let llm: LlmConfig;

beforeAll(async () => {
  const setUp = join(import.meta.dirname, 'llama-cpp', 'set-up.sh');
  const folder = execFileSync(setUp, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] }).trim();
  const address = await freeAddress();
  const flags = `--host 127.0.0.1 --port ${address.split(':')[1]} --ctx-size 8192 --parallel 1 --threads 1 --offline --no-webui`;
  const env = { ...process.env, MKL_NUM_THREADS: '1', OMP_NUM_THREADS: '1' };
  const args = ['--model', join(folder, 'model.gguf'), ...flags.split(' ')];
  server = spawn(join(folder, 'bin', 'llama-server'), args, { env, stdio: 'ignore' });
  await until('llama-server is healthy', async () => (await fetch(`http://${address}/health`).catch(() => null))?.ok);
  // The penalty stops such a small model from repeating itself, and the seed makes runs repeatable.
  const settings = `{ baseUrl: "http://${address}/v1", model: smol, timeout: 15m, temperature: 0, contextTokens: 8192,
    extraBody: { seed: 1, repeat_penalty: 1.1 }, ask: { perQuestion: { time: 15m } } }`;
  const text = `{ version: 1, cluster: { id: c }, integrations: [{ kind: sim }], llm: ${settings} }`;
  const parsed = parseConfig(text, 'homeostat.yaml', { kinds: builtInIntegrations });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  llm = parsed.config.llm!;
}, 2 * timeoutMs);

afterAll(() => void server?.kill());

function answerTo(request: LanguageModelRequest): Promise<LanguageModelResponse> {
  return new Promise((resolve) => createChatLanguageModel(llm, systemTime).ask({ ...request, timeoutMs }, resolve));
}

function expectToFit(text: string, schema: object): void {
  console.log(text);
  z.fromJSONSchema(schema as Parameters<typeof z.fromJSONSchema>[0]).parse(JSON.parse(text));
}

test('a question is answered under the schema', slow, async () => {
  const investigator = new LlmInvestigator({ ...llm, tools: false }, systemTime);
  const investigations = new Investigations(recordedCaseAgent('sim-worker-hang'), { consultant: investigator });
  expect((await investigations.ask(adminQuestion('Why is orders late?'))).model).toEqual({
    name: 'smol',
    problem: null,
  });
  const { exchange } = investigations.store.transcript(1)!;
  expectToFit((exchange!.reply as { text: string }).text, investigatorReplySchema);
});

test('the reply to a brief fits the schema, and names only entries of the menu', slow, async () => {
  const asked: Parameters<ReturnType<typeof createChatLanguageModel>['ask']>[] = [];
  const agent = startAgent({ restart: 'ask', ...unsureSetup }, () => ({
    model: { ask: (...call) => void asked.push(call) },
    options: { ...llm, prompts: loadPrompts(), plans: true },
  }));
  for (let seconds = 0; seconds < 300 && asked.length === 0; seconds += 1) agent.runForMs(1_000);
  const [request, done] = asked[0]!;
  const answer = await answerTo(request);
  if (!answer.ok) throw new Error(`${answer.code}: ${answer.message}`);
  expectToFit(answer.reply, request.replySchema);
  done(answer);
  agent.runForMs(5_000);
  expect(['used', 'ignored']).toContain(agent.ofType('advice')[0]!.result);
});

test('an investigation ends in a draft that waits for approval, or in a refusal that says why', slow, async () => {
  const { draft, records } = investigatingRun({
    ...llm,
    investigate: true,
    contextTokens: 4_096,
    maxOutputTokens: 300,
  });
  const result = (await draft())!;
  console.log(
    result,
    records().map(({ transcript }) => transcript.reply),
  );
  expect(['ask', 'DRAFT_EMPTY', 'DRAFT_INVALID']).toContain(result.ok ? result.proposed!.effect : result.code);
});

test(
  'a brief that overflows the context is shortened, and its reply fits the schema of written steps',
  slow,
  async () => {
    const question: BriefQuestion = {
      ...{ incidentId: 'INC-0001', subjects: [], isPredicted: false, inspects: true },
      menu: [{ id: 'M1', action: 'wait', target: null, value: null }],
      stepKinds: ['menu', 'command', 'read', 'variable', 'file'],
    };
    const step = {
      kind: 'command',
      purpose: 'Remove the lock.',
      in: 'api-1',
      container: null,
      user: null,
      run: 'rm /data/lock',
    };
    const example = {
      harmed: true,
      lines: [1],
      cause: 'A lock is stale.',
      culprit: 'api',
      steps: [step],
      mayLose: 'Nothing.',
    };
    const rest = { choices: ['STEPS'], harmful: [], fix: 'None.', readMore: false };
    const short = `Repeat this exactly: ${JSON.stringify({ ...example, ...rest })}`;
    const replySchema = briefReplySchema(question, [...replyFields, 'steps', 'mayLose']);
    const texts = { system: 'You repeat JSON.', user: '1 2 3 '.repeat(8_000), shorterUsers: [short] };
    const model = createChatLanguageModel({ ...llm, contextTokens: 32_768, maxOutputTokens: 400 }, systemTime);
    const answer = await new Promise<LanguageModelResponse>((resolve) =>
      model.ask({ ...texts, replySchema, timeoutMs, maxCompletionTokens: 400 }, resolve),
    );
    if (!answer.ok) throw new Error(`${answer.code}: ${answer.message}`);
    expectToFit(answer.reply, replySchema);
    expect(readBriefReply(answer.reply, question)).not.toHaveProperty('error');
    // A server that had refused the schema would have been sent it in the prompt.
    expect(answer.promptTokens).toBeLessThan(300);
  },
);

test('a runbook becomes a playbook that loads', slow, async () => {
  const runbook = '# Orders are late\n\n1. Give the workers a fresh start.\n2. Tell the customers.\n';
  const model = createChatLanguageModel(llm, systemTime);
  const answers: LanguageModelResponse[] = [];
  const { playbook } = await convertRunbook(runbook, {
    timeoutMs,
    model: {
      ask: (request, done) =>
        model.ask(request, (answer) => {
          answers.push(answer);
          if (answer.ok) expectToFit(answer.reply, request.replySchema);
          done(answer);
        }),
    },
  });
  expect(answers.length).toBeGreaterThan(1);
  expect(answers.filter(({ ok }) => !ok)).toEqual([]);
  expect(parsePlaybook(playbook!, 'playbook.yaml')).toMatchObject({ ok: true });
});

test('doctor sends tools to the server, and reports its context size', slow, async () => {
  const [connected, finding] = await checkLlm({ ...llm, contextTokens: 32_768, maxOutputTokens: 100 });
  expect(connected).toMatchObject({ result: 'ok', says: expect.stringContaining('replies in JSON') });
  expect(finding).toMatchObject({
    says: expect.stringContaining('exceeds the available context size'),
    fix: expect.stringContaining('llm.contextTokens: 4096'),
  });
});
