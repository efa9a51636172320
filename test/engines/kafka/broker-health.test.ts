import { describe, expect, test } from 'vitest';
import { groupLosses } from '../../../agent/analyze/pipeline/losses.ts';
import { brokerMetricRuleOf } from '../../../collectors/shared/broker-metrics/rules.ts';
import { sanitizeConditions } from '../../../daemon/sanitize-conditions.ts';
import { CatchUpTracker } from '../../../engines/kafka/health/catch-up.ts';
import { certificateConditions } from '../../../engines/kafka/health/certificates.ts';
import { DiskTracker } from '../../../engines/kafka/health/disks.ts';
import { IsrHistory } from '../../../engines/kafka/health/isr-history.ts';
import { laggingControllerConditions, listenerConditions } from '../../../engines/kafka/health/listeners.ts';
import { unmetReplicationConditions } from '../../../engines/kafka/health/settings.ts';
import { keepsUnreadRecords, whyDisksCannotTake } from '../../../engines/kafka/overrides/retention-safety.ts';
import { brokerRisks } from '../../../engines/kafka/scan/broker-risks.ts';
import { topicRisks } from '../../../engines/kafka/scan/topic-risks.ts';
import type { KafkaBroker, KafkaPartition, KafkaState } from '../../../engines/kafka/state.ts';
import type { Condition } from '../../../model/conditions/condition.ts';
import { stageEntity } from '../../../model/pipeline/stage.ts';
import type { Signal } from '../../../model/signal.ts';
import { dayMs, hourMs } from '../../../model/time.ts';

const dirs = (free: number, total = 1_000, errorCode = 0) => [
  { errorCode, logDir: '/d', topics: [], totalBytes: BigInt(total), usableBytes: BigInt(free) },
];
const broker = (id: number, more: Partial<KafkaBroker> = {}): KafkaBroker => ({
  id,
  address: `b${id}:9092`,
  rack: `r${id}`,
  isListed: true,
  tookMs: 1,
  dirs: dirs(900),
  ...more,
});
const down = { isListed: false, tookMs: null, dirs: [] };
const partition: KafkaPartition = {
  topic: 't',
  index: 0,
  leader: 1,
  replicas: [1, 2, 3],
  inSync: [1, 2, 3],
  minInSync: 1,
};
const stateOf = (
  more: Partial<KafkaPartition> = {},
  brokers: Record<number, Partial<KafkaBroker>> = {},
): KafkaState => ({
  through: '',
  brokers: [1, 2, 3].map((id) => broker(id, brokers[id])),
  partitions: [{ ...partition, ...more }],
  quorum: { leader: 1, voters: [] },
});
const sizesOf = (...all: number[]) =>
  new Map(all.map((bytes, i) => [i + 1, new Map([['t-0', { topic: 't', logDir: '/d', bytes }]])]));
const noConfigs = { topics: new Map(), brokers: new Map() };
const types = (all: readonly Condition[]) => all.map(({ type }) => type);

describe('disks', () => {
  test.each([
    ['steady', () => 200, false],
    ['written and deleted in turn', (i: number) => 300 - (i % 10), false],
    ['filling', (i: number) => 400 - 3 * Math.max(0, i - 100), true],
  ])('a disk that is %s', (_, free, isForecast) => {
    const tracker = new DiskTracker();
    const seen = Array.from({ length: 200 }, (_, i) =>
      tracker.observe([broker(1, { dirs: dirs(free(i)) })], new Map(), i * 3_000),
    );
    expect(seen.flat().some(({ dueAtMs }) => dueAtMs !== undefined)).toBe(isForecast);
  });

  test.each([
    ['dies on a full disk', dirs(30), down, 1, true],
    ['loses its full directory', dirs(30), { dirs: dirs(-1, -1, 56) }, dayMs, true],
    ['dies with 3 % of a large disk free', dirs(3e10, 1e12), down, 1, false],
    ['hangs on a full disk', dirs(30), { ...down, error: 'Request timed out' }, 1, false],
    ['died more than an hour ago', dirs(30), down, hourMs + 1, false],
  ])('a restarted agent judges the restart of a broker that %s', (_, before, after, atMs, isFutile) => {
    const first = new DiskTracker();
    first.observe([broker(1, { dirs: before })], new Map(), 0);
    expect(
      new DiskTracker(first.nearlyFull).observe([broker(1, after)], new Map(), atMs).some((one) => one.survivesRestart),
    ).toBe(isFutile);
  });
});

test.each([
  [365, 29, []],
  [365, 28, [4]],
  [365, 7, [3]],
  [1, 0.3, [4]],
  [1, 0.25, [3]],
])('a certificate for %d days with %d left has the severity %j', (life, left, severities) => {
  const certificate = {
    broker: 1,
    subject: '',
    validFromMs: (left - life) * dayMs,
    validToMs: left * dayMs,
    error: null,
  };
  expect(certificateConditions(certificate, 0).map(({ severity }) => severity)).toEqual(severities);
});

test.each([
  ['stands still', stateOf({ inSync: [1, 3] }), () => sizesOf(900, 0), ['replica-out-of-sync']],
  [
    'copies more slowly than its leader grows',
    stateOf({ inSync: [1, 3] }),
    (i: number) => sizesOf(900 + 2 * i, i),
    ['replica-out-of-sync'],
  ],
  ['catches up slowly', stateOf({ inSync: [1, 3] }), (i: number) => sizesOf(900 + i, 2 * i), []],
  ['has no known size', stateOf({ inSync: [1, 3] }), () => sizesOf(), []],
  ['is down', stateOf({ inSync: [1, 3] }, { 2: down }), () => sizesOf(900), []],
  [
    'is being added on a dead broker',
    stateOf({ inSync: [1, 3], adding: [2] }, { 2: down }),
    () => sizesOf(900),
    ['reassignment-stuck'],
  ],
])('a follower that %s', (_, state, sizesAt, expected) => {
  const tracker = new CatchUpTracker();
  for (let i = 0; i <= 9; i++) {
    expect(tracker.conditions(state, noConfigs)).toEqual([]);
    tracker.observe(state, sizesAt(i), i * 10_000);
  }
  expect(types(tracker.conditions(state, noConfigs))).toEqual(expected);
});

const [whole, lagging, restarting] = [stateOf(), stateOf({ inSync: [1, 3] }), stateOf({ inSync: [1, 3] }, { 2: down })];
const takeover = (minInSync: number) => [
  stateOf({ inSync: [1], minInSync }),
  stateOf({ leader: -1, inSync: [], minInSync }, { 1: down }),
  stateOf({ leader: 2, inSync: [2], minInSync }, { 1: down }),
];
test.each([
  ['three returns to the ISR', [1, 2, 3].flatMap(() => [lagging, whole]), ['isr-flapping']],
  ['three restarts', [1, 2, 3].flatMap(() => [lagging, restarting, lagging, whole]), []],
  ['a leader from outside the ISR', takeover(1), ['unclean-election']],
  ['a leader that missed no committed record', takeover(2), []],
  ['a handover between two polls', takeover(1).toSpliced(1, 1), []],
])('the ISR history with %s', (_, states, expected) => {
  const history = new IsrHistory();
  expect(types(states.map((one, i) => history.observe(one, i * 3_000)).at(-1)!)).toEqual(expected);
});

test.each([
  [{}, []],
  [down, []],
  [{ tookMs: null, error: 'Request timed out' }, []],
  [{ tookMs: null, error: 'getaddrinfo ENOTFOUND b2' }, ['broker-unreachable']],
  [{ address: 'b1:9092' }, ['broker-unreachable', 'broker-unreachable']],
  [{ isListed: false }, ['broker-fenced']],
])('the listener of a broker with %j', (more, expected) => {
  expect(types(listenerConditions(stateOf({}, { 2: more })))).toEqual(expected);
});

test('a controller that is behind lags only if its process answers', () => {
  const quorum = { leader: 1, voters: [1, 2, 3].map((id) => ({ id, host: '', isCaughtUp: id === 1 })) };
  expect(laggingControllerConditions({ ...whole, quorum }, new Set([1, 2]))).toMatchObject([
    { entity: { id: 'kafka-node-2' } },
  ]);
});

test.each([
  ['3', true, []],
  ['4', false, ['offsets-topic-missing']],
  ['4', true, ['min-isr-unreachable', 'offsets-topic-missing']],
])('settings that ask three brokers for %s replicas (before Kafka 3.7: %s)', (value, hasUncappedMinimum, expected) => {
  const set = {
    'min.insync.replicas': { value, isOwn: true },
    'offsets.topic.replication.factor': { value, isOwn: true },
  };
  expect(
    types(
      unmetReplicationConditions(
        { ...whole, hasUncappedMinimum },
        { topics: new Map([['t', set]]), brokers: new Map([['1', set]]) },
      ),
    ),
  ).toEqual(expected);
});

test.each([
  ['kafka_log_LogCleanerManager_Value', 'uncleanable-partitions-count', 'log-cleaner-failed'],
  ['kafka_log_logcleanermanager_uncleanable_partitions_count', '', 'log-cleaner-failed'],
  ['kafka_log_logcleanermanager_value', 'time-since-last-run-ms', undefined],
  ['kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent', '', 'broker-saturated'],
  ['kafka_server_kafkarequesthandlerpool_fifteenminuterate', 'RequestHandlerAvgIdlePercent', undefined],
  ['kafka_server_replicamanager_isrshrinks_total', '', 'isr-flapping'],
])('the metric %s %s shows %s', (metric, name, type) => {
  expect(brokerMetricRuleOf(metric, name)?.type).toBe(type);
});

test.each([
  ['a healthy cluster', whole, sizesOf(1, 1, 1), []],
  ['a dead broker', restarting, sizesOf(1), ['member-down', 'under-replicated']],
  [
    'a broker without a rack and space',
    stateOf({}, { 2: { rack: null, dirs: dirs(100) } }),
    sizesOf(1, 1, 1),
    ['storage-filling', 'rack-missing'],
  ],
  [
    'uneven leaders and data',
    stateOf({ leader: 2 }),
    sizesOf(1, 1, 2 ** 31),
    ['leaders-unbalanced', 'data-unbalanced'],
  ],
])('the scan of %s', (_, state, sizes, expected) => {
  expect(types([brokerRisks, topicRisks].flatMap((risks) => risks({ state, sizes, configs: noConfigs })))).toEqual(
    expected,
  );
});

describe('retention', () => {
  test.each([
    [[750], whole, true],
    [[751], whole, false],
    [[400, 400], whole, false],
    [[Number.NaN], whole, false],
    [[1], restarting, false],
  ])('disks with 100 of 1000 bytes in use, and a growth of %j', (all, { brokers }, fits) => {
    expect(
      whyDisksCannotTake(
        all.map((growthBytes) => ({ ...partition, growthBytes })),
        brokers,
        sizesOf(1, 1, 1),
      ) === null,
    ).toBe(fits);
  });

  test.each([
    ['retention.ms', 50, 50, true],
    ['retention.ms', 49, 50, false],
    ['retention.ms', 100, Number.NaN, false],
    ['retention.ms', 101, 50, false],
    ['retention.bytes', 95, 0, true],
    ['retention.bytes', 94, 0, false],
  ])(
    'restoring %s with a commit at %d and recent records from %d is safe: %s',
    (key, committed, firstRecent, isSafe) => {
      const log = { ...partition, start: 0, localStart: 0, end: 100, firstRecent, bytes: 900 };
      expect(keepsUnreadRecords(log, committed, { key, value: 100 }, 10)).toBe(isSafe);
    },
  );

  test('the local size of a tiered log bounds only the records that are local', () => {
    const log = { ...partition, start: 0, localStart: 95, end: 100, firstRecent: 0, bytes: 45 };
    const limit = { key: 'retention.bytes', value: 100 };
    expect([94, 95].map((committed) => keepsUnreadRecords(log, committed, limit, 1_000))).toEqual([false, true]);
  });
});

test('an unclean election and the records that it cost each topic are one incident', () => {
  const history = new IsrHistory();
  const states = takeover(1).map((one) => ({
    ...one,
    partitions: ['a', 'b'].map((topic) => ({ ...one.partitions[0]!, topic })),
  }));
  const election = states.map((one, i) => history.observe(one, i * 3_000)).at(-1)![0]!;
  const lost = ['a', 'b', 'other'].map((name) => ({
    ...election,
    entity: stageEntity({ kind: 'topic', name }),
    explains: [],
  }));
  const signals = [...lost, election].map(
    (condition) => ({ entity: condition.entity, condition }) as unknown as Signal,
  );
  expect(groupLosses(signals).map((group) => group.signals.length)).toEqual([3, 1]);
});

test('the daemon passes on that a fault survives a restart, loses records or is due', () => {
  const [fenced] = listenerConditions(stateOf({}, { 2: { isListed: false } }));
  const fields = { survivesRestart: true, loss: { count: 3 }, dueAtMs: 1 };
  expect(sanitizeConditions([{ ...fenced, ...fields }]).conditions).toMatchObject([fields]);
});
