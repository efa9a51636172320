import { expect, test } from 'vitest';
import { brokerCountersOf } from '../../../../collectors/shared/consumers/broker-counters.ts';
import { beginMs, type Moment, member, offsetAt, pair, reportsOf, typesIn } from './log-model.ts';

type Case = [string, (second: number) => Moment];

const stopped = { committed: () => offsetAt(0) };
const stoppedIn = (s: number, ...indexes: number[]) => ({
  committed: (i: number) => offsetAt(indexes.includes(i) ? 0 : s),
});
const slow = (s: number) => ({ committed: () => offsetAt(s / 3) });
const acl = (operation: 'read' | 'write', atMs: number) => ({
  restrictions: [{ operation, resource: 'topic', pattern: 'ord*', detail: 'DENY', atMs } as const],
});
const transactionAt = (offset: number) => ({
  transactions: new Map([['orders-0', { offset, transactionalId: 'payer' }]]),
});
const rejected = (value: number) => ({
  counters: brokerCountersOf([
    { labels: { __name__: 'kafka_server_brokertopicmetrics_bytesrejected_total', topic: 'orders' }, value },
  ]),
});
const flapping = (s: number) => [...pair, member(`c${Math.floor(s / 15)}`, [])];

test.each<Case>([
  ['transaction-hanging', (s) => ({ ...stoppedIn(s, 0), facts: transactionAt(offsetAt(0)) })],
  ['consumer-denied', () => ({ ...stopped, facts: acl('read', beginMs) })],
  ['consumer-throttled', (s) => ({ ...slow(s), facts: { quotas: [{ clientId: 'a', bytesPerS: 660 }] } })],
  ['consumer-throttled', (s) => ({ ...slow(s), facts: { quotas: [{ user: 'app', bytesPerS: 660 }] } })],
  ['consumer-evicted', (s) => ({ ...stopped, members: [member(`a${Math.floor(s / 15)}`, [0, 1, 2, 3])] })],
  ['rebalance-storm', (s) => ({ ...slow(s), members: flapping(s) })],
  ['rebalance-storm', (s) => ({ members: flapping(s) })],
  ['rebalance-stuck', () => ({ ...stopped, group: { state: 'PreparingRebalance' } })],
  ['rebalance-stuck', (s) => ({ ...stoppedIn(s, 0, 1), group: { state: 'Reconciling' } })],
  ['partitions-unassigned', (s) => ({ ...stoppedIn(s, 2, 3), members: [pair[0]!] })],
  [
    'subscriptions-differ',
    (s) => ({ ...stoppedIn(s, 2, 3), members: [pair[0]!, member('b', [2, 3], { subscribed: ['refunds'] })] }),
  ],
  [
    'subscriptions-differ',
    (s) => ({ ...stoppedIn(s, 2, 3), members: [pair[0]!, member('b', [], { subscribed: ['refunds'] })] }),
  ],
  [
    'static-member-absent',
    (s) => ({ ...stoppedIn(s, 2, 3), members: [pair[0]!, member('b', [2, 3], { instanceId: 'pod-1' })] }),
  ],
  ['consumer-member-hung', (s) => stoppedIn(s, 2, 3)],
  ['partition-stuck', (s) => stoppedIn(s, 2)],
  ['consumer-member-slow', (s) => ({ committed: (i) => offsetAt(i < 2 ? s : s / 3) })],
  [
    'assignment-uneven',
    (s) => ({ committed: (i) => offsetAt(i < 1 ? s : s / 3), members: [member('a', [0]), member('b', [1, 2, 3])] }),
  ],
  ['partition-hot', (s) => ({ end: (i) => offsetAt(i === 0 ? 9 * s : s), committed: () => offsetAt(s) })],
  [
    'partitions-too-few',
    (s) => ({ ...slow(s), members: [0, 1, 2, 3, 4].map((i) => member(`m${i}`, i < 4 ? [i] : [])) }),
  ],
  ['consumer-input-rose', (s) => ({ end: () => offsetAt(4 * s), committed: () => offsetAt(s) })],
  ['consumer-members-left', (s) => ({ ...slow(s), members: [member('a', [0, 1, 2, 3])] })],
  [
    'consumer-too-slow',
    (s) => ({
      ...slow(s),
      facts: {
        quotas: [
          { clientId: null, bytesPerS: 1e6 },
          { user: 'other', bytesPerS: 10 },
        ],
      },
    }),
  ],
  ['offsets-rewound', (s) => ({ committed: () => 20 * s })],
  ['offset-beyond-end', () => ({ committed: () => 1e6 })],
  ['topic-missing', () => ({ committed: () => undefined, members: [member('a', [])], facts: { topics: new Map() } })],
  ['topic-recreated', (s) => ({ committed: () => undefined, end: () => 10 * s, topic: { id: 'second' } })],
  ['partitions-offline', () => ({ facts: { unavailable: new Map([['orders-1', 'offline']]) } })],
  ['partitions-under-min-isr', () => ({ facts: { unavailable: new Map([['orders-1', 'under-min-isr']]) } })],
  // "billing".hashCode() is -109829509 in Java.
  [
    'coordinator-unavailable',
    () => ({
      ...stopped,
      facts: { commitPartitions: 50, unavailable: new Map([['__consumer_offsets-9', 'offline']]) },
    }),
  ],
  ['produce-rejected', (s) => ({ facts: rejected(s) })],
  ['produce-rejected', () => ({ end: () => offsetAt(0), facts: acl('write', beginMs + 20_000) })],
])('%s is the only cause ever given for its fault, and lasts (%#)', (type, after) => {
  const reports = reportsOf(after);
  expect([typesIn(reports), typesIn(reports.slice(-1))]).toEqual([[type], [type]]);
});

test('members that keep dying before the first commit are a fault, and one that never commits is none', () => {
  const uncommitted = { committed: () => undefined };
  const typesWith = (membersAt: (s: number) => typeof pair) =>
    typesIn(
      reportsOf(
        (s) => ({ ...uncommitted, members: membersAt(s) }),
        600,
        () => uncommitted,
      ),
    );
  expect(typesWith((s) => (s % 30 < 9 ? [member(`a${s - (s % 30)}`, [0])] : []))).toEqual(['consumer-never-committed']);
  expect(typesWith(() => pair)).toEqual([]);
});

test.each<Case>([
  ['nothing', () => stopped],
  ['a transaction far ahead of the commit', (s) => ({ ...stopped, facts: transactionAt(offsetAt(s - 1)) })],
  ['an old ACL', () => ({ ...stopped, facts: acl('read', beginMs - 600_000) })],
])('a stall has no cause if the brokers show %s', (_, after) => {
  const reports = reportsOf(after);
  expect(typesIn(reports)).toEqual([]);
  expect(reports.at(-1)!.complaints).toMatchObject([{ stalled: 4, hasMembers: true }]);
});

test.each<Case>([
  [
    'works off a burst',
    (s) => ({ end: () => offsetAt(s + 9 * Math.min(s, 45)), committed: () => offsetAt(Math.min(3 * s, s + 405)) }),
  ],
  [
    'is redeployed one member at a time',
    (s) => ({ members: Array.from({ length: 12 }, (_, i) => member(`${i}-${s > 10 + 15 * i}`, i < 4 ? [i] : [])) }),
  ],
  ['has a hot partition and keeps up', (s) => ({ end: (i) => offsetAt(i === 0 ? 9 * s : s) })],
  ['commits ahead of a log end that was read earlier', (s) => ({ committed: () => offsetAt(s + 1) })],
  ['names an optional topic', () => ({ members: [member('a', [0, 1, 2, 3], { subscribed: ['orders', 'retries'] })] })],
  ['sees one rejected batch', (s) => ({ facts: rejected(s < 30 ? 1 : 2) })],
  [
    'sits through a broker restart',
    (s) => ({ facts: { unavailable: new Map(s < 60 ? [['orders-1', 'offline']] : []) } }),
  ],
])('nothing is reported of a group that %s', (_, after) => {
  expect(reportsOf(after).flatMap(({ conditions, complaints }) => [...conditions, ...complaints])).toEqual([]);
});

test.each([
  ['dies', 'b', ['subscriptions-differ']],
  ['is replaced in a deployment', 'new', []],
])('a topic whose only subscriber %s', (_, survivor, types) => {
  const other = (id: string) => member(id, [], { subscribed: ['refunds'], partitions: ['refunds-0'] });
  const before = () => ({ members: [member('a', [0, 1, 2, 3]), other('b')] });
  expect(typesIn(reportsOf(() => ({ ...stopped, members: [other(survivor)] }), 240, before))).toEqual(types);
});

test('a surge stays the cause when a partition later waits for its turn', () => {
  const reports = reportsOf(
    (s) => ({ end: () => offsetAt(1.7 * s), committed: (i) => offsetAt(i === 0 ? Math.min(s, 150) : s) }),
    300,
  );
  expect(typesIn(reports)).toEqual(['consumer-input-rose']);
});
