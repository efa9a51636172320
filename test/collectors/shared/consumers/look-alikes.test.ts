import { expect, test } from 'vitest';
import { ConsumerLagTracker, type ConsumerReport } from '../../../../collectors/shared/consumers/consumer-lag.ts';
import { prefixOfGeneratedId } from '../../../../collectors/shared/consumers/replaced-groups.ts';
import { beginMs, type Moment, member, offsetAt, pollOf, reportsOf, typesIn } from './log-model.ts';

const faultsIn = (reports: readonly ConsumerReport[]) => [
  ...typesIn(reports),
  ...new Set(reports.flatMap(({ complaints }) => complaints.map(({ kind }) => kind))),
];
const lossesIn = (reports: readonly ConsumerReport[]) =>
  reports.flatMap(({ conditions }) => conditions.filter(({ type }) => type === 'records-lost'));

const retention = { ms: 60_000, bytes: Number.POSITIVE_INFINITY, deletes: true, compacts: false };
const expiring = (s: number): Moment => ({ start: offsetAt(s - 60), topic: { retention } });
/** It is killed at second 0, and its session times out 45 s later. */
const killed = (s: number): Moment => ({ committed: () => offsetAt(0), ...(s >= 45 && { members: [] }) });
const purged = (s: number): Moment => ({ ...killed(s), start: offsetAt(4) });
const trailing = (s: number): Moment => ({ committed: () => offsetAt(Math.max(5, s - 40)) });

test.each<[string, (second: number) => Moment]>([
  ['deletes what it has read, and is killed before it commits', purged],
  [
    'does so, and its successor starts at the log start',
    (s) => ({ ...purged(s), ...(s > 150 && { ...trailing(s), members: [member('c', [0, 1, 2, 3])] }) }),
  ],
  [
    'does so, and is replaced before its session times out',
    (s) => ({ ...purged(s), ...(s > 150 && trailing(s)), members: [member(s > 150 ? 'c' : 'a', [0, 1, 2, 3])] }),
  ],
  ['keeps its members and commits nothing', (s) => ({ ...expiring(s), committed: () => offsetAt(0) })],
])('a loss is only suspected if a consumer %s', (_, after) => {
  expect(new Set(lossesIn(reportsOf(after)).map(({ suspected }) => suspected))).toEqual(new Set([true]));
});

test.each([undefined, 150])(
  'a loss is proven once records expire that came after the members left (restart: %s)',
  (restartAtS) => {
    const after = (s: number) => ({ ...expiring(s), ...killed(s) });
    const lossAt = (s: number) => lossesIn(reportsOf(after, s, undefined, restartAtS).slice(-1));
    expect(lossAt(105)).toMatchObject([{ suspected: true }]);
    expect(lossAt(240)).toMatchObject([{ confidence: 1, loss: { count: 4 * 1_350, isLowerBound: true } }]);
  },
);

test('a record that was deleted on purpose is not taken to be old', () => {
  const facts = { writtenAtMs: new Map([['orders-0@10000', beginMs - 6e8]]) };
  const topic = { retention: { ...retention, ms: 604_800_000 } };
  expect(typesIn(reportsOf((s) => ({ ...purged(s), facts, topic })))).not.toContain('records-expiring');
});

/** A burst of 8,000 records in each partition. One member reads `perS` of one partition after the other. */
function burst(perS: number, { commitEveryS = 3, stuck = -1 } = {}) {
  const turnS = 8_000 / (perS - 10);
  const readIn = (s: number, index: number) =>
    index === stuck ? 0 : Math.min(8_000 + 10 * s, perS * Math.max(0, s - index * turnS));
  return (s: number): Moment => ({
    end: () => offsetAt(s) + 8_000,
    committed: (index) => offsetAt(0) + Math.floor(readIn(s - (s % commitEveryS), index)),
    members: [member('a', [0, 1, 2, 3])],
  });
}

test.each([3, 39])(
  'a member that drains a burst one partition at a time, and commits every %i s, is catching up',
  (commitEveryS) => {
    expect(faultsIn(reportsOf(burst(125, { commitEveryS }), 240))).toEqual([]);
  },
);

test('one that reads so while its total lag grows is reported', () => {
  expect(faultsIn(reportsOf(burst(30)))).toContain('consumer-stalled');
});

test('a partition that is still stuck after the drain is reported', () => {
  expect(typesIn(reportsOf(burst(250, { stuck: 3 }), 240).slice(-1))).toEqual(['partition-stuck']);
});

test('a member that catches up does not hide one that hangs', () => {
  const members = [member('a', [0, 1, 2]), member('b', [3])];
  const after = (s: number) => ({ ...burst(125, { stuck: 3 })(s), members });
  expect(typesIn(reportsOf(after, 75))).toEqual(['consumer-member-hung']);
});

test('a stall on transactions is in doubt if the commits stop at markers', () => {
  const perRecord = (s: number): Moment => ({ committed: () => offsetAt(Math.min(0, s)) - 1 });
  expect(reportsOf(perRecord, 90, perRecord).at(-1)?.conditions).toMatchObject([
    { type: 'transactions-possibly-aborted', confidence: 0.6 },
  ]);
  expect(typesIn(reportsOf((s) => ({ ...perRecord(s), ...(s > 0 && { members: [] }) }), 90, perRecord))).toEqual([]);
});

const [oldId, newId] = ['cache-06e0ffa0-5dc5-4d9a-b6d6-8e1d3d3e0382', 'cache-21d64174-d276-446f-a8a3-9ad15be1e15b'];

interface Successor {
  readonly id?: string;
  readonly fromS?: number;
  readonly moment?: Moment;
  readonly include?: string[];
}

/** The groups that are stalled 3 min after the old one has lost its members. */
function stalledBeside({ id = newId, fromS = -9, moment = {}, include = ['*'] }: Successor): string[] {
  const lags = new ConsumerLagTracker({ include, exclude: [] });
  const reports = Array.from({ length: 100 }, (_, poll) => {
    const s = 3 * poll - 120;
    const [old, facts] = pollOf(s, s > 0 ? { members: [], committed: () => offsetAt(0) } : {});
    const groups = [
      ...(poll > 0 ? [{ ...old, id: oldId }] : []),
      ...(s >= fromS ? [{ ...pollOf(s, moment)[0], id }] : []),
    ];
    return lags.observe(groups, beginMs + 1_000 * s, true, facts);
  });
  return reports.at(-1)?.complaints.map(({ entity }) => entity.id) ?? [];
}

test.each<[string, boolean, Successor]>([
  ['a newer one that overlaps it', true, {}],
  ['one that comes after its stall', true, { fromS: 90 }],
  ['an older one', false, { fromS: -120 }],
  ['one with another prefix', false, { id: `other-${newId}` }],
  ['one without members', false, { moment: { members: [] } }],
  [
    'one on another topic',
    false,
    { moment: { name: 'refunds', members: [member('a', [], { subscribed: ['refunds'] })] } },
  ],
  ['any, if it is named in full', false, { include: ['*', oldId] }],
])('a group with a generated id is replaced by %s: %s', (_, isReplaced, successor) => {
  expect(stalledBeside(successor)).toEqual(isReplaced ? [] : [oldId]);
});

test.each([
  ['anonymous.06e0ffa0-5dc5-4d9a-b6d6-8e1d3d3e0382', 'anonymous.'],
  ['cache-7d9f8b6c5-x2k4p', 'cache-'],
  ['cache_3f2a9c1b77de', 'cache_'],
  ['cache-01ARZ3NDEKTSV4RRFFQ69G5FAV', 'cache-'],
  ['cache-1767225600000', 'cache-'],
  ['billing-2', undefined],
  ['billing-v12', undefined],
  ['billing-20260101', undefined],
  ['billing-processor-green', undefined],
])('the generated ending of %s follows %s', (id, prefix) => {
  expect(prefixOfGeneratedId(id)).toBe(prefix);
});
