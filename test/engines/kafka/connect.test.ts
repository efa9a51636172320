import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { kafkaConnectSettings } from '../../../engines/kafka/connect/settings.ts';
import { parseConnectorFailure } from '../../../engines/kafka/connect/trace.ts';
import { withKafkaConnect } from '../../../engines/kafka/connect/with-connect.ts';
import type { Stage } from '../../../model/pipeline/stage.ts';
import { RequestRejected } from '../../../net/rest-client.ts';

const trace = (...chain: string[]) => chain.join('\n\tat a.B.c(B.java:1)\nCaused by: ');
const outer = 'org.apache.kafka.connect.errors.ConnectException: Exiting WorkerSinkTask';
const refusedConnection = trace(outer, 'java.net.ConnectException: Connection refused');
const badRecord = trace(outer, 'org.apache.kafka.connect.errors.DataException: x', 'a.JsonParseException: y');

test.each([
  [refusedConnection, 'ConnectException', null],
  [badRecord, 'JsonParseException', 'JsonParseException'],
  [trace(outer, 'org.postgresql.util.PSQLException: password authentication failed'), 'PSQLException', 'PSQLException'],
  [trace(outer, 'a.TopicAuthorizationException'), 'TopicAuthorizationException', 'TopicAuthorizationException'],
  [
    trace('a.DataException: record "', 'java.net.SocketTimeoutException: forged"'),
    'SocketTimeoutException',
    'DataException',
  ],
  [`${refusedConnection}\n\tSuppressed: a.B\n\tCaused by: a.DataException`, 'ConnectException', null],
  ['', null, null],
])('finds the root exception and whether it is permanent: %#', (text, exception, permanent) => {
  expect(parseConnectorFailure(text)).toMatchObject({ exception, permanent });
});

test.each([
  'jdbc:postgresql://db/shop?user=a&password=hunter2',
  'mongodb://a:hunter2@db',
  'jdbc:oracle:thin:a/hunter2@db',
  'Invalid value hunter2 for configuration connection.password',
  'PlainLoginModule required username="a" password="hunter2";',
  'AccountKey=hunter2;',
  `\u001b[2J${'x'.repeat(1_000_000)} hunter2`,
])('a trace is shown short, and without secrets or control characters: %#', (text) => {
  const { root } = parseConnectorFailure(trace(outer, `a.SQLException: ${text}`));
  expect(root).toMatch(/^a.SQLException: \P{Cc}{1,400}$/u);
  expect(root).not.toContain('hunter2');
});

const part = (state: string) => (state.includes('.') ? { state: 'FAILED', trace: state } : { state });
const status = (own: string, ...tasks: string[]) => ({
  status: { connector: part(own), tasks: tasks.map((one, id) => ({ id, ...part(one) })) },
});

/** Starts a fake Connect REST API, beside a Kafka engine that stores its own state. */
async function start(connectors: object, stages: readonly Stage[] = []) {
  const world = { connectors, code: 200, restartCode: 204, posts: [] as string[], nowMs: 0, kept: null as unknown };
  const server = createServer(({ method, url = '' }, response) => {
    if (method === 'POST') world.posts.push(url);
    const one = (world.connectors as Record<string, { status: object }>)[decodeURIComponent(url.split('/')[2] ?? '')];
    response
      .writeHead(method === 'POST' ? world.restartCode : world.code)
      .end(JSON.stringify(one?.status ?? world.connectors));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const kept = { read: () => world.kept, write: (value: unknown) => (world.kept = JSON.parse(JSON.stringify(value))) };
  const context = { clock: { nowMs: () => world.nowMs }, calls: { take: () => true }, kept, pathOf: String };
  const open = () => {
    const engine = withKafkaConnect(
      kafkaConnectSettings.parse([{ name: 'etl', urls: [url] }])!,
      context as never,
      (own) => ({
        actions: {},
        describe: async () => [],
        async poll() {
          own.kept.write({ voters: [] });
          return { part: { stages }, summary: '' };
        },
      }),
    );
    const signal = AbortSignal.timeout(60_000);
    const handler = engine.actions['job.restart-tasks']!;
    const restart = async (id: string) => {
      const request = { actionId: 'D-1.1', spec: { target: { kind: 'job', id } }, signal } as never;
      await (await handler.prepare(request))();
      return handler.isDone(request);
    };
    return { poll: () => engine.poll(signal, true), restart };
  };
  return { world, open, ...open() };
}

test('a pause is advisory, and is still known after a restart while Connect does not answer', async () => {
  const sink = (state: string) => ({
    c: { ...status(state, state), info: { type: 'sink', config: { topics: 'in' } } },
  });
  const group = { kind: 'consumer-group', name: 'connect-c', backlog: 9 } as Stage;
  const { world, open, poll } = await start(sink('PAUSED'), [group]);
  const paused = expect.objectContaining({ type: 'connector-paused', advisory: true });
  expect((await poll()).part.conditions).toEqual([paused]);
  world.code = 500;
  expect((await open().poll()).part.conditions).toContainEqual(paused);
  Object.assign(world, { code: 200, connectors: sink('RUNNING') });
  expect((await open().poll()).part.conditions).toEqual([]);
});

test('only failed connectors and tasks raise a condition', async () => {
  const { poll } = await start({
    healthy: status('RUNNING', 'RUNNING'),
    paused: status('PAUSED', refusedConnection),
    stopped: status('STOPPED'),
    rebalancing: status('UNASSIGNED', 'UNASSIGNED', 'RESTARTING'),
    broken: status(refusedConnection),
    poisoned: status('RUNNING', 'RUNNING', badRecord),
    deleted: {},
  });
  const { jobs, conditions } = (await poll()).part;
  expect(jobs!.map(({ state }) => state)).toEqual(['running', 'stopped', 'stopped', 'pending', 'failed', 'failed']);
  expect(jobs!.filter(({ repeatable }) => !repeatable)).toMatchObject([{ id: 'etl/poisoned' }]);
  expect(conditions).toMatchObject([
    { type: 'connector-failed', entity: { id: 'etl/broken' }, reason: 'ConnectException' },
    { type: 'connector-task-failed', entity: { id: 'etl/poisoned' }, reason: 'JsonParseException' },
  ]);
});

test('a task unassigned for 10 min raises a condition, also after an agent restart', async () => {
  const waiting = status('RUNNING', 'RUNNING', 'UNASSIGNED');
  const { world, poll, open } = await start({ stuck: waiting, moved: waiting, paused: status('PAUSED', 'UNASSIGNED') });
  const at = async (minute: number, connectors: object = {}, agent = { poll }) => {
    Object.assign(world, { nowMs: minute * 60_000, connectors: { ...world.connectors, ...connectors } });
    return (await agent.poll()).part.conditions!.map(({ type, entity }) => `${type} ${entity.id}`);
  };
  expect([await at(0), await at(5, { moved: status('RUNNING') }), await at(9, { moved: waiting })]).toEqual([
    [],
    [],
    [],
  ]);
  expect(await at(10)).toEqual(['connector-unassigned etl/stuck']);
  expect(await at(11, {}, open())).toEqual(['connector-unassigned etl/stuck']);
  expect(await at(12, { stuck: status('RUNNING', 'RUNNING') })).toEqual([]);
});

test('only failed tasks that a restart can fix are restarted', async () => {
  const { world, restart } = await start({
    'a/b': status('RUNNING', 'RUNNING', refusedConnection, badRecord),
    poisoned: status('RUNNING', badRecord),
    paused: status('PAUSED', refusedConnection),
  });
  await expect(restart('etl/poisoned')).rejects.toThrow('cannot fix the JsonParseException');
  await expect(restart('etl/paused')).rejects.toThrow('is PAUSED');
  await expect(restart('other/a')).rejects.toThrow('no Connect cluster');
  expect(await restart('etl/a/b')).toBe(true);
  expect(world.posts).toEqual(['/connectors/a%2Fb/tasks/1/restart']);
});

test('a restart counts, across restarts of the agent, until the connector has run for 30 min', async () => {
  const { world, open, restart } = await start({ sink: status('RUNNING', refusedConnection) });
  const attempts = async (agent = open()) => (await agent.poll()).part.jobs![0]!.attempts;
  world.restartCode = 409;
  await expect(restart('etl/sink')).rejects.toThrow(RequestRejected);
  expect(await attempts()).toBe(1);
  world.restartCode = 204;
  await restart('etl/sink');
  const agent = open();
  world.nowMs += 3_600_000;
  expect(await attempts(agent)).toBe(2);
  world.connectors = { sink: status('RUNNING', 'RUNNING') };
  expect(await attempts(agent)).toBe(2);
  world.nowMs += 30 * 60_000;
  expect(await attempts(agent)).toBe(1);
});

test('while Connect is unreachable, its failures persist and job states are unknown', async () => {
  const { world, poll, open } = await start({ sink: status('RUNNING', refusedConnection) });
  await poll();
  world.code = 500;
  const { part, findings } = await open().poll();
  expect(part.jobs).toMatchObject([{ id: 'etl/sink', state: 'unknown' }]);
  expect(part.conditions!.map(({ type }) => type)).toEqual(['connector-task-failed', 'connect-unreachable']);
  expect(findings).toMatchObject([{ result: 'FAIL' }]);
});

test('a Connect that cannot list statuses is unsupported, and no incident', async () => {
  const { part, findings } = await (await start(['sink'])).poll();
  expect(part).toMatchObject({ jobs: [], conditions: [] });
  expect(findings).toMatchObject([{ result: 'WARN', says: expect.stringContaining('unsupported') }]);
});

test('two clusters need two names', () => {
  const cluster = { urls: ['http://127.0.0.1:8083'] };
  expect(kafkaConnectSettings.safeParse([cluster, cluster]).error?.message).toContain('same name');
});

test.each([
  [{ 'errors.tolerance': 'all' }, 'WARN', [{ type: 'connector-may-drop-records', advisory: true }]],
  [{ 'errors.tolerance': 'all', 'errors.deadletterqueue.topic.name': 'dead' }, 'ok', []],
])('without metrics, doctor judges a sink with %j as %s', async (config, result, conditions) => {
  const { poll } = await start({ c: { ...status('RUNNING', 'RUNNING'), info: { type: 'sink', config } } });
  expect(await poll()).toMatchObject({ findings: [{ result }], part: { conditions } });
});
