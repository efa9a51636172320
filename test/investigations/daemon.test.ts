import { readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { gunzipSync, gzipSync } from 'node:zlib';
import { pino } from 'pino';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { scoreInvestigationCases } from '../../bench/investigate/score.ts';
import { streamFromDaemon } from '../../cli/daemon-client.ts';
import { parseConfig } from '../../config/config.ts';
import { packageRoot } from '../../daemon/agent-files.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import { startDaemon } from '../../daemon/main.ts';
import { SimulationKernel } from '../../sim/twin/kernel/kernel.ts';
import { createCliTestBench } from '../cli/fixture.ts';
import { scriptOfTurns, startStreamingOpenAi } from '../fixtures/openai/streaming-openai.ts';
import { simAgentFiles } from './simulated.ts';

/*
 * Runs the CLI against a full daemon on a simulated cluster, with a fake LLM server and a trace receiver. The tests
 * depend on their order.
 */

const [bench, server] = [createCliTestBench(), await startStreamingOpenAi()];
let traced = '';
const receiver = createServer(async (request, response) => {
  const body = await text(request);
  traced += body;
  response.end('{}');
});
await new Promise<void>((resolve) => receiver.listen(0, '127.0.0.1', resolve));
const configured = `
version: 1
cluster: { id: lab }
policy: ${join(packageRoot(), 'sim/policy.yaml')}
integrations: [{ kind: sim, scenario: crash.yaml }]
llm: { baseUrl: "${server.baseUrl}", model: fake }
otel: { endpoint: "http://127.0.0.1:${(receiver.address() as AddressInfo).port}" }
api: { port: 2 }`;
bench.write('homeostat.yaml', configured);
bench.write(
  'crash.yaml',
  '{ version: 1, name: c, duration: 1h, cluster: { preset: stream-small }, faults: [{ at: 2m, kind: instance-crash, target: worker-3 }] }',
);
const parsed = parseConfig(configured.replace('port: 2', 'port: 0'), join(bench.folder, 'homeostat.yaml'), {
  kinds: builtInIntegrations,
});
if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
const wall = new SimulationKernel(Date.UTC(2020, 5, 3, 12));
const policy = { ...simAgentFiles.policy, mode: 'observe' } as const;
const daemon = await startDaemon({
  ...simAgentFiles,
  policy,
  config: parsed.config,
  logger: pino({ level: 'silent' }),
  integrations: builtInIntegrations,
  time: { clock: wall, timer: wall },
});
wall.runUntilMs(wall.nowMs() + 180_000);
const read = async (path: string) => (await fetch(`http://127.0.0.1:${daemon.port}${path}`)).text();
const json = async (line: string) => JSON.parse((await bench.run(`${line} -o json`)).stdout);

afterAll(async () => {
  await daemon.close();
  server.close();
  receiver.close();
  await bench.remove();
});

test('ask shows its tool calls and both answers, counts tokens, and its transcript can be replayed', async () => {
  server.setScript(
    scriptOfTurns(
      { calls: [['inventory', {}]] },
      { says: { claims: [{ text: 'The brokers are well.', evidence: ['inventory:workload/broker'] }] } },
    ),
  );
  const { stdout, stderr } = await bench.run('ask why is orders late?');
  expect(stderr).toMatch(/looking at incidents queue\/orders.*waiting for the model.*looking at inventory/s);
  expect(stdout).toMatch(/worker-3 crashed.*THE MODEL ADDS\n {2}The brokers are well.*Q-1: fake, \d+ tokens/s);
  expect(await read('/metrics')).toContain('homeostat_question_tokens_total{type="output"} 100');
  expect(await bench.run('transcript replay Q-1')).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining('model: inventory'),
  });
  expect((await bench.run('transcript replay Q-99')).exitCode).toBe(3);
  expect(server.requests).toHaveLength(2);
});

test('the stream sends heartbeats while waiting for the LLM, and a client disconnect cancels the request', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const { promise: ended, resolve } = Promise.withResolvers();
  server.setScript(
    scriptOfTurns({ raw: (to) => to.on('close', resolve).write(':\n\n', () => vi.advanceTimersByTime(15_000)) }),
  );
  let received = '';
  await streamFromDaemon(parsed.config, '/v1/ask', { text: 'what is wrong?' }, async ({ body }) => {
    for await (const piece of body!.pipeThrough(new TextDecoderStream())) {
      received += piece;
      if (received.includes(': waiting for the model')) break;
    }
  });
  expect(received).toMatch(/"type":"rules".*: waiting for the model/s);
  await ended;
});

test('--model none returns one rule-based answer, and --follow continues from it', async () => {
  const answer = await json('ask "what is wrong?" --model none');
  expect(answer).toMatchObject({ tokens: 0, model: null });
  expect(answer.causes[0]).toMatchObject({ kind: 'instance-crash', entity: 'worker-3' });
  expect((await json('ask "what depends on it?" --follow --model none')).answer).toContain('worker-3');
  expect((await bench.run('ask why --model other')).exitCode).toBe(2);
});

test('operators can call the same tools, and logs need a token', async () => {
  expect((await bench.run('look logs worker-1')).stdout).toContain('[log:instance/worker-1]');
  expect(JSON.parse(await read('/v1/look?tool=logs&entity=worker-1'))).toMatchObject({
    facts: [],
    problem: expect.stringContaining('need the operator role'),
  });
  expect((await bench.run('look series worker-99')).exitCode).toBe(3);
});

test('the current state can be recorded as a case and scored against its true cause', async () => {
  await bench.run('case record a.json.gz --cause instance-crash --entity worker-3');
  await bench.run('case record b.json.gz --cause instance-crash --entity worker-4');
  expect((await scoreInvestigationCases(bench.folder, () => null)).cases.map(({ right }) => right)).toEqual([
    true,
    false,
  ]);
});

test('an exported incident opens again in a replay, under any policy, and so does a case', async () => {
  expect(await bench.run('incident export 1 --out crash.gz')).toMatchObject({ exitCode: 0, stderr: '' });
  const sent = server.requests.length;
  const replay = async (flags: string) => {
    const { stdout, stderr } = await bench.run(`replay ${flags} -o json`);
    return JSON.parse(stdout || '{}').incidents ?? stdout + stderr;
  };
  const crash = { entity: 'worker-3', cause: { kind: 'instance-crash' } };
  const [allowed, asked] = [
    await replay('--file crash.gz'),
    await replay(`--file crash.gz --policy ${join(packageRoot(), 'examples/policies/ask.yaml')}`),
  ];
  expect([allowed, asked]).toMatchObject([[crash], [crash]]);
  expect(allowed[0].proposal.state).not.toBe(asked[0].proposal.state);
  writeFileSync(join(bench.folder, 'crash'), gunzipSync(readFileSync(join(bench.folder, 'crash.gz'))));
  const unpacked = await bench.run(`replay --file crash --policy ${join(packageRoot(), 'examples/policies/ask.yaml')}`);
  expect(unpacked.stdout).toContain('The policy would ask for approval');
  expect(await replay('--file a.json.gz')).toMatchObject([{ entity: 'worker-3' }]);
  expect(server.requests).toHaveLength(sent);
});

test('an export needs a token and an incident, and a damaged or oversized recording is refused', async () => {
  expect(JSON.parse(await read('/v1/incidents/INC-0001/recording')).status).toBe(401);
  expect((await bench.run('incident export 99 --out none.gz')).exitCode).toBe(3);
  const [whole, broken] = [readFileSync(join(bench.folder, 'crash.gz')), join(bench.folder, 'broken.gz')];
  const edited = (from: string | RegExp, to: string) => gzipSync(gunzipSync(whole).toString().replace(from, to));
  const refusal = (why: string) => ({ exitCode: 2, stderr: expect.stringContaining(why) });
  for (const [content, why] of [
    [whole.subarray(0, -20), 'damaged'],
    [edited('"version":1', '"version":2'), 'line 1 has no valid version'],
    [edited('{"atMs":', '{"atMs":1'), 'line 2 has no valid atMs'],
    [edited(/\n.*/s, ''), 'batches'],
    [edited('"kind":"metric"', '"kind":"other"'), 'no valid observations'],
  ] as const) {
    writeFileSync(broken, content);
    expect(await bench.run('replay --file broken.gz')).toMatchObject(refusal(why));
  }
  truncateSync(broken, 2 ** 29);
  expect(await bench.run('replay --file broken.gz')).toMatchObject(refusal('256 MiB'));
});

test('after shutdown, the spans are exported, questions are answered from the journal, and the report has its chart', async () => {
  await daemon.close();
  expect(traced).toMatch(/execute_tool inventory.*chat fake.*invoke_agent investigator/s);
  expect(traced).not.toContain('orders late');
  const { answer, claims } = await json('ask "what is wrong with worker-3?" --model none');
  expect(answer).toMatch(/is not reporting.*worker-3 crashed/);
  await bench.run(`report ${claims[0].evidence[0]} --out story.html`);
  expect(readFileSync(join(bench.folder, 'story.html'), 'utf8')).toContain('<svg class="picture"');
  expect((await bench.run('report handover')).stdout).toContain('**worker-3 crashed.**');
  expect((await json('report week')).figures).toHaveLength(3);
});
