import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { IntegrationContext } from '../../../agent/integration.ts';
import { openKafka } from '../../../engines/kafka/kafka.ts';
import { kafkaSettings } from '../../../engines/kafka/settings.ts';
import { t } from '../../../model/messages/language.ts';
import { FakeKafka } from '../../servers/kafka/fake-kafka.ts';
import type { KafkaVersionLimits } from '../../servers/kafka/wire.ts';

/** Three brokers with the topic `orders` and the group `billing`, which is two minutes behind. */
async function watch(changes: Partial<FakeKafka> = {}, more: object = {}) {
  const kafka = Object.assign(await FakeKafka.start(), changes);
  const orders = kafka.addTopic('orders', 3);
  kafka.groups.set('billing', { topic: 'orders', committed: () => kafka.offsetAt(Date.now() - 120_000) });
  const clock = { atMs: Date.now(), nowMs: () => clock.atMs };
  const context = { clock, calls: { take: () => true }, kept: { read: () => null, write: () => {} } };
  const engine = openKafka(
    kafkaSettings.parse({ brokers: kafka.brokers, ...more }),
    context as unknown as IntegrationContext,
  );
  onTestFinished(() => {
    engine.close();
    kafka[Symbol.dispose]();
  });
  const signal = new AbortController().signal;
  const poll = async (isForEffect = true) => {
    const { part, summary, samples = [], findings = [] } = await engine.poll(signal, isForEffect);
    return {
      ...part.replicaGroups![0]!,
      summary,
      lag: samples.find(({ name }) => name === 'queue.depth')?.value,
      doctor: findings.map(({ result, says: message }) => `${result} ${message}`).join('\n'),
      objections: part.objections!.map(({ instanceId, code }) => `${instanceId.slice(11)} ${code}`),
      complaints: part.complaints!.map(({ kind, entity }) => `${kind} ${entity.id}`),
    };
  };
  return { kafka, orders, clock, engine, signal, poll };
}

const healthy = { partitions: { all: 3, underReplicated: 0, readOnly: 0, offline: 0 }, complaints: [] };
const against = (code: string) => [1, 2, 3].map((id) => `${id} ${code}`);
const zooKeeper = { usesZooKeeper: true, limits: { DescribeQuorum: -1 } };

const unsupported = 'is not supported';
const noController = 'no controller is active';

describe('API versions', () => {
  test.each(Array.from({ length: 12 }, (_, i) => i + 1))(
    'every request falls back to at most version %i',
    async (max) => {
      const limits: KafkaVersionLimits = {
        Metadata: max,
        ListOffsets: max,
        DescribeConfigs: max,
        OffsetFetch: max + 1,
        ...Object.fromEntries(
          ['DescribeQuorum', 'DescribeLogDirs', 'ListGroups', 'DescribeGroups'].map((api) => [api, max - 1]),
        ),
      };
      const { kafka, poll } = await watch({ limits });
      expect(await poll(false)).toMatchObject({ ...healthy, objections: [], lag: expect.closeTo(7_200, -4) });
      expect(await poll()).toMatchObject({ summary: '3 brokers, 3 controllers, 3 partitions', doctor: '' });
      expect(kafka.received).toContain(`Metadata ${max}`);
    },
  );

  test('without a common version of Metadata the poll fails, and says so', async () => {
    const { poll } = await watch({ limits: { Metadata: -1 } });
    await expect(poll()).rejects.toThrow('no version of Metadata');
  });
});

describe('a controller quorum that cannot be queried', () => {
  test.each<[string, Partial<FakeKafka>, string]>([
    ['is not offered', { limits: { DescribeQuorum: -1 } }, unsupported],
    ['is answered as unsupported', { errors: { DescribeQuorum: 35 } }, unsupported],
    ['is denied', { errors: { DescribeQuorum: 31 } }, 'is denied'],
    ['fails for an unknown reason', { errors: { DescribeQuorum: -1 } }, 'did not answer'],
  ])(
    'is not considered lost if DescribeQuorum %s, but stopping a running broker is vetoed',
    async (_, changes, message) => {
      const { poll } = await watch(changes);
      const doctor = expect.stringMatching(`^WARN DescribeQuorum ${message}.*no running broker is stopped`);
      expect(await poll()).toMatchObject({ ...healthy, doctor, objections: against('QUORUM_UNKNOWN') });
    },
  );

  test.each([6, 7, 41, 'hangs'] as const)('is considered lost if the response is %s', async (error) => {
    const { poll } = await watch({ errors: { DescribeQuorum: error } });
    expect(await poll()).toMatchObject({
      hiddenBy: 'the controllers have no quorum',
      doctor: expect.stringMatching(`^FAIL ${noController}`),
      objections: against('QUORUM_LOST'),
    });
  });

  test('does not hide a broker that dies while frozen metadata still lists it', async () => {
    const { kafka, poll } = await watch({ limits: { DescribeQuorum: -1 } });
    await poll();
    kafka.kill(2);
    await expect.poll(async () => (await poll()).complaints).toEqual(['unheard kafka-node-2']);
  });

  test('is queried at the controllers directly if they are configured', async () => {
    using controller = await FakeKafka.start(1);
    const { poll } = await watch({ errors: { DescribeQuorum: 31 } }, { controllers: [`1@${controller.brokers[0]}`] });
    expect(await poll()).toMatchObject({ ...healthy, objections: [], doctor: '' });
  });
});

describe('services that hide part of the admin API', () => {
  const hidden = {
    DescribeQuorum: -1,
    ElectLeaders: -1,
    AlterPartitionReassignments: -1,
    ListPartitionReassignments: -1,
  };

  test.each<[string, Partial<FakeKafka>, string[]]>([
    [
      'MSK Serverless',
      { limits: { ...hidden, Metadata: 11, DescribeLogDirs: -1, DescribeClientQuotas: -1 } },
      ['DescribeLogDirs', 'ListPartitionReassignments', 'ElectLeaders', 'DescribeClientQuotas', 'DescribeQuorum'],
    ],
    ['Confluent Cloud', { errors: { DescribeLogDirs: 31, DescribeQuorum: 31 } }, ['DescribeLogDirs', 'DescribeQuorum']],
    [
      'Redpanda',
      {
        limits: {
          DescribeQuorum: -1,
          ElectLeaders: -1,
          Metadata: 8,
          DescribeLogDirs: 2,
          OffsetFetch: 7,
          ListOffsets: 4,
        },
      },
      ['ElectLeaders', 'DescribeQuorum'],
    ],
  ])(
    "like %s: lag is read, the service's choice of leaders is not a fault, and doctor lists the missing APIs",
    async (_, changes, gaps) => {
      const { orders, poll } = await watch(changes);
      for (const one of orders) one.inSync = one.replicas.toReversed();
      expect(await poll(false)).toMatchObject({ ...healthy, lag: expect.any(Number) });
      expect((await poll()).doctor.match(/(?<=^WARN )\w+/gm)).toEqual(gaps);
    },
  );

  test('an action is refused up front if a later request in it is not supported', async () => {
    const { engine } = await watch({ limits: { ElectLeaders: -1 } });
    const request = { spec: { name: 'instance.drain', target: { kind: 'instance', id: 'kafka-node-1' } } };
    await expect(engine.actions['instance.drain']!.prepare(request as never)).rejects.toThrow(
      `ElectLeaders ${unsupported}`,
    );
  });

  test('an unknown minimum ISR protects every replica, and does not make a partition read-only', async () => {
    const { orders, poll } = await watch({ errors: { DescribeConfigs: 29 } }, { acceptDowntime: ['*'] });
    expect((await poll()).objections).toEqual(against('BELOW_MIN_IN_SYNC'));
    orders[0]!.inSync = [1, 2];
    expect((await poll()).partitions).toMatchObject({ underReplicated: 1, readOnly: 0 });
  });

  test('without the group APIs partitions are still monitored', async () => {
    const { poll } = await watch({ limits: { ListGroups: -1 } });
    expect(await poll(false)).toMatchObject({ ...healthy, lag: undefined });
    expect((await poll()).doctor).toMatch(/ListGroups .* consumer groups are not monitored/);
  });
});

describe('ZooKeeper mode', () => {
  test('brokers may stop while there is a controller, a missing broker is reported, and state is unknown without a controller', async () => {
    const { kafka, orders, poll } = await watch(zooKeeper);
    const summary = '3 brokers, ZooKeeper mode with controller 1, 3 partitions';
    expect(await poll()).toMatchObject({ ...healthy, summary, objections: [], doctor: '' });
    kafka.kill(3);
    kafka.listed = [1, 2];
    for (const one of orders) one.inSync = one.replicas.filter((id) => id !== 3);
    expect(await poll()).toMatchObject({
      partitions: { underReplicated: 3 },
      complaints: ['unheard kafka-node-3'],
      objections: ['1 BELOW_MIN_IN_SYNC', '2 BELOW_MIN_IN_SYNC'],
    });
    kafka.controller = -1;
    expect((await poll()).hiddenBy).toMatch(noController);
  });

  test('an outage of ZooKeeper is reported after 10 s, and ties up one request thread on each of two brokers', async () => {
    const { kafka, clock, poll } = await watch({ ...zooKeeper, errors: { DescribeConfigs: 'hangs' } });
    expect(await poll()).toMatchObject({ ...healthy, objections: against('QUORUM_UNKNOWN') });
    clock.atMs += 10_000;
    expect(await poll()).toMatchObject({
      hiddenBy: expect.stringMatching('ZooKeeper'),
      objections: against('QUORUM_LOST'),
    });
    expect(kafka.received.filter((one) => one.startsWith('DescribeConfigs'))).toHaveLength(2);
  });
});

describe('dedicated controllers', () => {
  async function listener(id: number, serve: (socket: Socket) => void) {
    const server = createServer((socket) => serve(socket.on('error', () => {}).resume())).listen(0, '127.0.0.1');
    await once(server, 'listening');
    onTestFinished(() => void server.close());
    return { id, port: (server.address() as AddressInfo).port };
  }

  test.each([2, 1])(
    'hung controllers are distinguished from a responsive one, with DescribeQuorum version %i',
    async (version) => {
      const tlsAlert = Buffer.from('15030300020250', 'hex');
      const voters = await Promise.all([
        listener(101, (socket) => socket.end(tlsAlert)),
        listener(102, () => {}),
        listener(103, () => {}),
      ]);
      const { kafka, poll } = await watch({ voters, limits: { DescribeQuorum: version } });
      expect(await poll()).toMatchObject({ ...healthy, objections: [], doctor: '' });
      kafka.errors = { DescribeQuorum: 6 };
      expect(await poll()).toMatchObject({
        complaints: ['unheard kafka-node-102', 'unheard kafka-node-103'],
        objections: [...against('QUORUM_LOST'), '101 QUORUM_LOST'],
      });
    },
  );

  test('doctor reports when their addresses are unknown', async () => {
    const { poll } = await watch({
      voters: [{ id: 101, port: 1 }],
      limits: { DescribeQuorum: 1 },
      errors: { DescribeConfigs: 31 },
    });
    expect((await poll()).doctor).toMatch(/addresses of controllers 101 are unknown/);
  });
});

test.each<[string, Partial<FakeKafka>]>([
  ['as the controller lists it', {}],
  ['where reassignments cannot be listed', { limits: { ListPartitionReassignments: -1 } }],
])('a replica that is being added is not under-replication, %s; one that falls behind is', async (_, changes) => {
  const { orders, poll } = await watch(changes);
  orders[0] = { replicas: [1, 2], inSync: [1, 2] };
  await poll();
  orders[0] = { replicas: [3, 1, 2], inSync: [1, 2], adding: [3] };
  await poll();
  const during = await poll();
  expect([during.partitions, during.members.map(({ inSync }) => inSync)]).toEqual([
    healthy.partitions,
    [true, true, true],
  ]);
  orders[0].inSync = [1];
  expect((await poll()).partitions).toMatchObject({ underReplicated: 1 });
});

test('describing a consumer group shows its lag in seconds', async () => {
  const { engine, signal } = await watch();
  const lines = await engine.describe({ kind: 'queue', id: 'billing', name: 'billing' }, signal, t);
  expect(lines[0]).toMatch(/^orders-0: consumer lag \d+, at least 60 s$/);
});

test.each([
  [{}, ['unheard kafka-node-3']],
  [{ external: true }, []],
])(
  'a departed broker without replicas is reported missing, unless the cluster is a managed service: %j',
  async (more, complaints) => {
    const { kafka, orders, poll } = await watch(zooKeeper, more);
    orders.fill({ replicas: [1, 2], inSync: [1, 2] });
    await poll();
    kafka.listed = [1, 2];
    expect((await poll()).complaints).toEqual(complaints);
  },
);

test('only a broker that holds a topic which the agent may not describe is kept from stopping', async () => {
  const { kafka, poll } = await watch({ stored: { 1: ['orders'], 2: ['orders', 'payroll'] } });
  expect(await poll()).toMatchObject({ objections: ['2 PARTITIONS_UNKNOWN'], doctor: expect.stringMatching(/^WARN/) });
  kafka.addTopic('payroll', 1);
  expect(await poll()).toMatchObject({ objections: [], doctor: '' });
});
