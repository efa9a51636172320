import { connect, createServer } from 'node:net';
import { Connection } from '@platformatic/kafka';
import { describeConfigsV4, metadataV12 } from '@platformatic/kafka/apis';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { writeConfigs } from '../../../engines/kafka/requests.ts';
import { replicationThrottleConfigKeys, type ThrottleResource } from '../../../engines/kafka/throttles.ts';
import { startAgent } from '../fixture/agent.ts';
import { until } from '../fixture/until.ts';
import { EngineExample, type ExampleAgent, waitTimeoutMs } from './example.ts';
import { asKafkaAdmin } from './faults.ts';

const ids = [1, 2, 3, 4];
const pollOptions = { timeout: waitTimeoutMs, interval: 1_000 };
const at = (ports: string) => new EngineExample('kafka', { brokers: ids.map((id) => `127.0.0.1:${ports}${id}`) });

async function ask<Answer>(broker: number, request: (connection: Connection) => Promise<Answer>): Promise<Answer> {
  const connection = new Connection('test', { connectTimeout: 5_000, requestTimeout: 10_000 });
  connection.on('error', () => {});
  try {
    await connection.connect(`172.28.10.1${broker}`, 9092);
    return await request(connection);
  } finally {
    connection.socket?.destroy();
  }
}

const topicsAt = async (broker: number) =>
  (await ask(broker, (c) => metadataV12.api.async(c, null, false, false).catch((error) => error.response as never)))
    .topics;
const brokerFor = (resource: ThrottleResource) => (typeof resource === 'number' ? resource : 2);

/** Returns the leader and follower replication throttles; null if one is not set. */
async function throttlesOf(resource: ThrottleResource): Promise<(string | null)[]> {
  const configurationKeys = replicationThrottleConfigKeys(resource);
  const resourceType = typeof resource === 'number' ? 4 : 2;
  const { results } = await ask(brokerFor(resource), (c) =>
    describeConfigsV4.api.async(c, [{ resourceType, resourceName: String(resource), configurationKeys }], false, false),
  );
  const set = results[0]!.configs.filter(({ configSource }) => configSource <= 2);
  return configurationKeys.map((key) => set.find(({ name }) => name === key)?.value ?? null);
}

async function membersFinding(agent: ExampleAgent) {
  const { code, stdout } = await agent.cli('doctor');
  return { code, ...JSON.parse(stdout).findings.find(({ what }: { what: string }) => what === 'kafka members') };
}

/** Starts a load balancer that is invisible to Docker. */
function proxy(id: number): void {
  const server = createServer((client) => {
    const broker = connect(9097, `172.28.10.1${id}`);
    client.pipe(broker).pipe(client);
    for (const socket of [client, broker]) socket.on('error', () => [client.destroy(), broker.destroy()]);
  }).listen(29_090 + id, '127.0.0.1');
  onTestFinished(() => void server.close());
}

async function refusesUnmatched(): Promise<void> {
  ids.forEach(proxy);
  await using agent = await at('2909').runAgent();
  await agent.cli('restart', 'broker', '--why', 'an upgrade');
  const denials = () => JSON.stringify(agent.records('verdict').filter(({ effect }) => effect === 'deny'));
  await until('the refusal', waitTimeoutMs, () => denials().includes('members-unmatched'), agent.timeline);
  expect(await membersFinding(agent)).toMatchObject({
    code: 8,
    result: 'FAIL',
    says: expect.stringMatching(/kafka-node-1 \(127.0.0.1:29091\).*kafka-node-4.*restart kafka-broker-1/),
    fix: expect.stringContaining('homeostat.member=kafka-node-1'),
  });
  expect(agent.changes()).toEqual([]);
}

async function restartsOneByOne(): Promise<void> {
  const example = at('1909');
  await using agent = await example.runAgent();
  expect(await membersFinding(agent)).toMatchObject({ result: 'ok' });
  await agent.cli('restart', 'broker', '--why', 'an upgrade');
  const restarts = () => agent.changes().filter(({ spec }) => spec.name === 'instance.restart');
  const outcomes = () =>
    agent.records('outcome').filter((one) => restarts().some(({ decisionId }) => decisionId === one.decisionId));
  let fewestInSync = 3;
  const isDone = async () => {
    const topics = await Promise.any(ids.map(topicsAt));
    const counts = topics.flatMap(({ partitions }) =>
      partitions.map((one) => (one.leaderId < 0 ? 0 : one.isrNodes.length)),
    );
    fewestInSync = Math.min(fewestInSync, ...counts);
    return outcomes().length === ids.length;
  };
  await until('four restarts', 3 * waitTimeoutMs, isDone, agent.timeline, 1_000);
  expect(restarts().map(({ spec }) => spec.target.id)).toEqual(ids.map((id) => `kafka-broker-${id}`));
  expect(outcomes().map(({ result }) => result)).toEqual(ids.map(() => 'succeeded'));
  expect(fewestInSync).toBe(2);
  await example.untilServed();
  expect(example.account()).toMatchObject({ errors: 0, lost: 0 });
}

async function movesOfflineReplicas(): Promise<void> {
  const example = at('1909');
  const assignments = [0, 1, 2, 3, 4, 5].map((partition) => ({ partition, brokers: [1, 2] }));
  await asKafkaAdmin((admin) => admin.createTopics({ topics: ['racked'], partitions: -1, replicas: -1, assignments }));
  const operatorThrottles = new Map<ThrottleResource, (string | null)[]>([
    [1, [null, null]],
    [2, ['100000', '100000']],
    [3, [null, '100000']],
    [4, [null, null]],
    ['racked', ['0:1,5:2', null]],
    ['orders', [null, null]],
  ]);
  for (const [resource, values] of operatorThrottles) {
    const configs = Object.fromEntries(
      replicationThrottleConfigKeys(resource).map((key, i) => [key, values[i] ?? null]),
    );
    await ask(brokerFor(resource), writeConfigs(resource, configs));
  }
  const folders = () => example.sh('cd .run/broker-1; ls -d [ab]/racked-* | sort -t- -k2');
  await expect.poll(async () => (await folders()).trim().split('\n').length, pollOptions).toBe(6);
  const isLost = (await folders())
    .trim()
    .split('\n')
    .map((path) => path.startsWith('b/'));
  expect(new Set(isLost).size).toBe(2);

  await using first = await example.runAgent();
  await example.sh('mv .run/broker-1/{b,gone}; touch .run/broker-1/b');
  await (await first.untilApprovalRequest())();
  await first.untilRecord(
    'action',
    waitTimeoutMs,
    ({ spec, state }) => spec.name === 'instance.decommission' && state !== 'intended',
  );
  await first.stop();
  expect(await throttlesOf(2)).toEqual(['100000', '100000']);
  expect(await throttlesOf(3)).toEqual([expect.toBeOneOf([null, '52428800']), '100000']);
  expect(await throttlesOf('racked')).toEqual([expect.stringMatching(/^0:1,5:2,/), expect.stringMatching(/:3$/)]);

  const second = await startAgent(first);
  onTestFinished(() => second.stop());
  const replicas = async () =>
    (await topicsAt(2))
      .find(({ name }) => name === 'racked')!
      .partitions.sort((a, b) => a.partitionIndex - b.partitionIndex)
      .map(({ replicaNodes }) => replicaNodes);
  await expect.poll(replicas, pollOptions).toEqual(isLost.map((lost) => (lost ? [3, 2] : [1, 2])));
  await expect
    .poll(() => Promise.all([...operatorThrottles.keys()].map(throttlesOf)), pollOptions)
    .toEqual([...operatorThrottles.values()]);
  const { decisionId } = first.changes().find(({ spec }) => spec.name === 'instance.decommission')!;
  const outcome = await second.untilRecord('outcome', waitTimeoutMs, (one) => one.decisionId === decisionId);
  expect(outcome).toMatchObject({ result: 'succeeded' });
}

export function kafkaMemberTests(): void {
  const example = new EngineExample('kafka');
  beforeAll(() => example.up({ BROKERS: '4', RACKS: 'a b c b', LOOPBACK: '1' }), 1_200_000);
  afterAll(() => example.down(), 120_000);

  test('behind a proxy no broker is matched: a restart is refused, and doctor fails', refusesUnmatched, 600_000);
  test('at published ports they are matched, and restarted one by one', restartsOneByOne, 900_000);
  test("replicas of a failed disk go to a free rack, and the operator's throttles stay", movesOfflineReplicas, 900_000);
}
