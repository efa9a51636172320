import { afterEach, beforeEach, expect, test } from 'vitest';
import { demoScenario, startDemo } from '../../cli/commands/demo/demo.ts';
import { demoLlmOf } from '../../cli/commands/demo/real-model.ts';
import { demoReportHtml } from '../../cli/commands/demo/report.ts';
import { demoSummaryLines } from '../../cli/commands/demo/summary.ts';
import { DemoPlanner, demoReplyMs } from '../../daemon/demo-planner.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import { minuteMs } from '../../model/time.ts';
import { type CliTestBench, createCliTestBench } from '../cli/fixture.ts';
import { completion, contentsOf, type FakeLlmProvider, refusal, serveModel } from '../fixtures/models/model-server.ts';

let bench: CliTestBench;
beforeEach(() => {
  bench = createCliTestBench();
});
afterEach(() => bench.remove());

const shell = { env: { HOMEOSTAT_LLM_API_KEY: 'key-of-the-test' }, workDir: '/', integrations: builtInIntegrations };

/** Only the stuck gateway of the shipped night, planned by the model at `baseUrl`. */
function startWithModel(baseUrl: string) {
  const whole = demoScenario();
  const faults = whole.faults.flatMap((fault) =>
    fault.kind === 'instance-hang' ? { ...fault, atMs: 6 * minuteMs } : [],
  );
  const planner = new DemoPlanner(demoLlmOf(shell, { llm: baseUrl, model: 'mock-1' }));
  return { planner, ...startDemo(1, { planner, scenario: { ...whole, durationMs: 10 * minuteMs, faults } }) };
}

const answering =
  (content: string): FakeLlmProvider =>
  (request) =>
    completion(request, { content });

const restartsGateway: FakeLlmProvider = (request) => {
  const choice = /^(M\d+) restart gateway:/m.exec(contentsOf(request, 'user').join())?.[1];
  return completion(request, { content: JSON.stringify({ harmed: true, cause: 'A <b>pool</b>.', choices: [choice] }) });
};

test('a real model plans the night, and the clock stands still while it answers', async () => {
  const server = await serveModel(restartsGateway);
  const { run, planner, finish } = startWithModel(server.baseUrl);
  run.advanceTo(run.endMs);
  const stoppedAtMs = run.nowMs();
  run.advanceTo(run.endMs);
  expect([planner.isAnswering, run.nowMs()]).toEqual([true, stoppedAtMs]);

  const night = await finish();
  const { sentAtMs, brief } = planner.exchanges[0]!;
  expect(night.run.rows.find(({ record }) => record.type === 'advice')?.atMs).toBe(sentAtMs + demoReplyMs);
  expect(contentsOf(server.requests[0]!, 'user')).toEqual([brief]);
  expect(server.requests[0]!.headers.authorization).toBe('Bearer key-of-the-test');
  expect(night.scored.actionLog).toMatchObject([{ action: 'instance.restart', outcome: 'succeeded' }]);
  const page = demoReportHtml(night, shell);
  expect(page).toContain('A &lt;b&gt;pool');
  for (const text of [page, demoSummaryLines(night).join(' ')]) {
    expect(text).toContain('Planner: the language model mock-1.');
    expect(text).not.toContain('stand-in');
  }
});

test.each<[string, FakeLlmProvider | null, string, string]>([
  ['a reply that is no JSON', answering('Restart it.'), 'REPLY_NOT_JSON', 'choose another model'],
  [
    'a choice that is not on the menu',
    answering('{"harmed":true,"cause":"","choices":["M999"]}'),
    'STEP_NOT_OFFERED',
    'choose another model',
  ],
  ['a refused key', () => refusal('Wrong key.', null, 401), 'HTTP_401', 'check the key in HOMEOSTAT_LLM_API_KEY'],
  ['a server that is down', null, 'NO_ANSWER', 'start the server'],
])('%s stops the night before the rules take over', async (_, provider, code, nextStep) => {
  const server = await serveModel(provider ?? restartsGateway);
  if (provider === null) await server.close();
  const { run, finish } = startWithModel(server.baseUrl);
  await expect(finish()).rejects.toMatchObject({
    exitCode: 1,
    problems: [{ message: expect.stringContaining(code), hint: expect.stringContaining(nextStep) }],
  });
  expect([run.isOver(), run.api.knowledge().decisions.size]).toEqual([false, 0]);
});

test('the command prints the failure, and no result', async () => {
  const { baseUrl } = await serveModel(() => refusal('No such model.', null, 404));
  const { exitCode, stdout, stderr } = await bench.run(`demo --llm ${baseUrl} --model mock-1`, shell.env);
  expect(exitCode).toBe(1);
  expect(stderr).toMatch(/No such model.*check the values of --llm and --model/s);
  expect(stdout).not.toContain('SLO TIME LOST');
});

test('a hosted provider needs its key before anything is sent, and --model needs --llm', () => {
  const without = { ...shell, env: {} };
  expect(() => demoLlmOf(without, { llm: 'anthropic' })).toThrow('ANTHROPIC_API_KEY is not set');
  expect(() => demoLlmOf(without, { model: 'm' })).toThrow('--llm is missing');
  expect(demoLlmOf(without, { llm: 'ollama', model: 'm' })).toMatchObject({ model: 'm' });
});
