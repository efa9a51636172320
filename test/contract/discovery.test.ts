import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { createCliTestBench } from '../cli/fixture.ts';
import { scriptOfTurns, startStreamingOpenAi } from '../fixtures/openai/streaming-openai.ts';
import { canRun } from '../servers/availability.ts';
import { type ServerProcess, startPrometheus } from '../servers/prometheus.ts';
import { until } from '../servers/until.ts';

const oddName = 'a"}\nllm: {';

/** What each job exports at its nth scrape. */
const jobs: Record<string, (n: number) => string[]> = {
  api: (n) => [
    `http_requests_total{path="/pay",code="200"} ${30 * n}`,
    `http_requests_total{path="/pay",code="500"} ${10 * n}`,
    `http_requests_total{path="/health",code="200"} ${500 * n}`,
    ...Object.entries({ '0.1': 900, '0.4': 995, '0.5': 996, '1': 998, '+Inf': 1_000 }).map(
      ([le, count]) => `http_request_duration_seconds_bucket{le="${le}"} ${count * n}`,
    ),
    `http_request_duration_seconds_count ${1_000 * n}`,
  ],
  web: (n) => [
    `http_requests_total{code="200"} ${50 * n}`,
    `http_requests_total{code="404"} ${20 * n}`,
    // One request in ten times out, so this service gets no SLO on latency.
    ...Object.entries({ '0.1': 63, '2.5': 63, '5': 70, '10': 70, '+Inf': 70 }).map(
      ([le, count]) => `http_request_duration_seconds_bucket{le="${le}"} ${count * n}`,
    ),
    `http_request_duration_seconds_count ${70 * n}`,
  ],
  broker: (n) => [
    'rabbitmq_identity_info 1',
    ...['mail', 'mail.dlq', oddName].map(
      (queue) => `rabbitmq_queue_messages_ready{vhost="/",queue=${JSON.stringify(queue)}} 3`,
    ),
    `rabbitmq_channel_messages_acked_total{vhost="/",queue="mail"} ${n}`,
  ],
  'mail-worker': (n) => [
    'nodejs_version_info 1',
    `celery_task_succeeded_total ${999 * n}`,
    `celery_task_failed_total ${n}`,
  ],
  'pdf-worker': () => ['nodejs_version_info 1'],
  db: () => ['pg_up 0', 'go_goroutines 5'],
};

/** Runs in a thread, because the commands under test can block this one for longer than a scrape may take. */
const servePages = `
  const { parentPort, workerData } = require('node:worker_threads');
  const server = require('node:http').createServer(({ url, headers }, response) => {
    parentPort.postMessage(headers['user-agent']);
    const page = workerData[url]?.shift();
    response.writeHead(page ? 200 : 503, { 'content-type': 'text/plain; version=0.0.4' }).end(page);
  });
  server.listen(0, '127.0.0.1', () => parentPort.postMessage(server.address().port));`;

describe.runIf(canRun('prometheus'))('discovery from a real Prometheus', () => {
  const bench = createCliTestBench();
  const callers = new Set<string | undefined>();
  let exporters: Worker;
  let server: ServerProcess;
  const evaluate = async (query: string) => {
    const response = await fetch(`http://${server.address}/api/v1/query?${new URLSearchParams({ query })}`);
    return Number(JSON.parse(await response.text()).data.result[0].value[1]);
  };

  beforeAll(async () => {
    const pages = Object.entries(jobs).map(([job, linesAt]) => [
      `/${job}`,
      Array.from({ length: 3_000 }, (_, n) => `${linesAt(n + 1).join('\n')}\n`),
    ]);
    exporters = new Worker(servePages, { eval: true, execArgv: [], workerData: Object.fromEntries(pages) });
    const [port] = await once(exporters, 'message');
    exporters.on('message', (userAgent?: string) => callers.add(userAgent?.split('/')[0]));
    const targets = [...Object.keys(jobs), 'gone'].map((job) => [job, `127.0.0.1:${port}/${job}`]);
    server = await startPrometheus(bench.folder, Object.fromEntries(targets));
    await until('three good scrapes', async () => (await evaluate('min(sum_over_time(up{job!="gone"}[1m]))')) >= 3);
  });
  afterAll(async () => {
    await server?.kill();
    await exporters?.terminate();
    await bench.remove();
  });

  test('init writes queries that the server answers, and contacts none of its targets', async () => {
    onTestFinished(() => rmSync(join(bench.folder, 'out'), { recursive: true, force: true }));
    expect(await bench.run(`init out --discover --prometheus ${server.address} --no-input`)).toMatchObject({
      exitCode: 0,
    });
    expect(await bench.run('config show --config out/homeostat.yaml')).toMatchObject({ exitCode: 0, stderr: '' });
    const text = readFileSync(join(bench.folder, 'out/homeostat.yaml'), 'utf8');
    const { slos, integrations, llm } = parse(text);
    expect(slos).toMatchObject([
      { id: 'web-ok' },
      { id: 'api-ok' },
      { id: 'mail-on-time' },
      { id: 'api-fast' },
      { id: 'mail-worker-done' },
    ]);
    const badRatioOf = ({ errors, total }: Record<string, string>) => evaluate(`(${errors}) / (${total})`);
    expect(await badRatioOf(slos[3])).toBeCloseTo(0.002, 4);
    expect(await badRatioOf(slos[4])).toBeCloseTo(0.001, 4);
    const working = parse(text.replace(/^ {2}# /gm, '  ')).slos[5];
    expect(await badRatioOf(working)).toBe(0);
    expect(await evaluate(working.errors.replace('mail-worker', 'pdf-worker'))).toBe(1);
    expect(await evaluate(`${slos[1].errors} / ${slos[1].total}`)).toBeCloseTo(0.25);
    expect(integrations[0].queues).toMatchObject([{ id: 'mail', consumers: ['mail-worker'], broker: 'broker' }]);
    expect(await evaluate(integrations[0].queues[0].dequeued)).toBeGreaterThan(0);
    const [unassigned] = parse(text.replace(/^ {4}# /gm, '    ')).integrations[0].queues.slice(1);
    expect(await evaluate(unassigned.depth)).toBe(3);
    expect(llm).toBeUndefined();
    const { findings } = JSON.parse((await bench.run('scan --config out/homeostat.yaml -o json')).stdout);
    expect(findings.filter(({ type }: { type: string }) => type === 'slo-missed')).toMatchObject([
      { object: 'workload/api' },
    ]);
    expect([...callers]).toEqual(['Prometheus']);
  });

  test('scan asks the model of the environment only with --explain, and keeps its findings if that fails', async () => {
    const model = await startStreamingOpenAi();
    onTestFinished(() => void model.close());
    const env = { OPENAI_BASE_URL: model.baseUrl, OPENAI_MODEL: 'fake' };
    const line = `scan prometheus=${server.address} -o json`;
    const investigation = { cause: 'The password has changed', nextSteps: ['Update it'] };
    model.setScript(scriptOfTurns({ says: { ...investigation, evidence: ['finding#1'] } }, { status: 401 }));
    expect(await bench.run(`${line} --explain`)).toMatchObject({ exitCode: 2 });
    await bench.run(line, env);
    expect(model.requests).toEqual([]);
    const { exitCode, stdout, stderr } = await bench.run(`${line} --explain`, env);
    const { findings, tokens } = JSON.parse(stdout);
    expect(findings[0].investigation).toMatchObject({ ...investigation, evidence: [expect.any(String)] });
    expect(findings[1].investigation.problem).toContain('401');
    expect([exitCode, tokens > 0, stderr]).toEqual([8, true, expect.stringContaining('[3/3]')]);
  });

  test('scan reports what fails or does not answer, but no client errors', async () => {
    const { exitCode, stdout } = await bench.run(`scan prometheus=${server.address} -o json`);
    const { findings, services } = JSON.parse(stdout);
    expect(exitCode).toBe(8);
    expect(findings).toMatchObject([
      { type: 'program-unreachable', object: 'workload/db' },
      { type: 'requests-failing', object: 'workload/api' },
      { type: 'target-down', object: 'workload/gone' },
    ]);
    expect(services).toContainEqual(expect.objectContaining({ id: 'db', programs: ['postgresql'] }));
  });
});
