import { expect, test } from 'vitest';
import { beginMs, type Moment, member, offsetAt, reportsOf, typesIn } from './log-model.ts';

const retention = { ms: 60_000, bytes: Number.POSITIVE_INFINITY, deletes: true, compacts: false };
const expiring = (s: number): Moment => ({ start: offsetAt(s - 60), topic: { retention } });
const away = { committed: () => offsetAt(0), members: [] };
const last = (reports: ReturnType<typeof reportsOf>, type: string) =>
  reports.at(-1)!.conditions.find((one) => one.type === type);

test.each<[string, number, (second: number) => Moment]>([
  [
    'is away when its topic is created anew',
    4 * 600,
    (s) => (s <= 60 ? away : { end: () => s, topic: { id: 'second' } }),
  ],
  [
    'is reset to the log end while it is stopped, and resumes there',
    4 * 600,
    (s) => (s < 90 ? { ...away, committed: () => offsetAt(s < 60 ? 0 : 60) } : {}),
  ],
  [
    'has just left when its topic is created anew',
    4 * 180,
    (s) => (s <= 18 ? away : { end: () => s, topic: { id: 'second' } }),
  ],
  ['reads a log that is truncated', 4 * 970, (s) => ({ end: () => offsetAt(s - 100) })],
])('a group that %s has lost %i records', (_, count, after) => {
  expect(last(reportsOf(after), 'records-lost')?.loss).toEqual({ count });
  expect(last(reportsOf(after), 'records-lost')?.suspected).toBeUndefined();
});

// It was first seen without members at second 3, and last at second 129.
test.each<[string, number, number, (second: number) => Moment]>([
  ['is still away', 4 * 1_770, 4 * 1_800, (s) => ({ ...expiring(s), ...away })],
  ['returns at the log end', 4 * 660, 4 * 1_290, (s) => ({ ...expiring(s), ...(s < 130 && away) })],
  [
    'returns at the log start',
    4 * 660,
    4 * 720,
    (s) => ({ ...expiring(s), ...(s < 130 ? away : { committed: () => offsetAt(Math.min(s, 2 * s - 190)) }) }),
  ],
])('a group that %s has lost at least %i and up to %i records', (_, count, countMax, after) => {
  const lost = last(reportsOf(after), 'records-lost');
  expect([lost?.loss, lost?.suspected]).toEqual([{ count, isLowerBound: true }, undefined]);
  expect(lost?.summary).toMatchObject({ values: { detail: [`${count}`, 'orders', `${countMax}`] } });
});

test('what is deleted between the last poll without members and the first commit may have been read', () => {
  const reports = reportsOf((s) => (s < 20 ? away : { start: offsetAt(10) }));
  expect(last(reports, 'records-lost')).toMatchObject({ suspected: true, loss: { count: 4 * 100 } });
});

test('a jump without members is only suspected, also after a restart, and is withdrawn when commits continue', () => {
  const takenOver = (s: number) => ({ ...away, committed: () => offsetAt(s - (s % 120)) });
  const suspicion = { suspected: true, loss: { count: 4 * 1_200 } };
  expect(last(reportsOf(takenOver, 237), 'records-lost')).toMatchObject(suspicion);
  expect(last(reportsOf(takenOver, 237, undefined, 180), 'records-lost')).toMatchObject(suspicion);
  expect(last(reportsOf(takenOver, 240), 'records-lost')).toBeUndefined();
});

test.each([
  ['stands', true, () => 0],
  ['resumes at the log end', true, (s: number) => s],
  ['resumes at the log start', undefined, (s: number) => s - 55],
])('expiry ahead of a client without members that %s is only suspected: %s', (_, suspected, secondRead) => {
  const standalone = { members: [], group: { hadMembers: false } };
  const after = (s: number) => ({
    ...expiring(s),
    ...standalone,
    committed: () => offsetAt(s < 150 ? 0 : secondRead(s)),
  });
  const lost = last(
    reportsOf(after, 240, () => standalone),
    'records-lost',
  );
  expect([lost?.type, lost?.suspected]).toEqual(['records-lost', suspected]);
});

test('expired records are not backlog', () => {
  const { samples } = reportsOf((s) => ({ ...expiring(s), ...away })).at(-1)!;
  expect(samples.find(({ name }) => name === 'queue.depth')?.value).toBe(4 * 600);
});

test.each<[string, (second: number) => Moment]>([
  [
    'compaction',
    (s) => ({ ...expiring(s), ...(s > 0 && s < 130 && away), topic: { retention: { ...retention, deletes: false } } }),
  ],
  [
    'an expired transaction marker',
    (s) => (s > 0 ? { ...expiring(s), ...away, end: () => offsetAt(0) + 1, start: offsetAt(0) + 1 } : {}),
  ],
  [
    'the purge of a repartition topic',
    (s) => ({ name: 'app-repartition', start: offsetAt(s - 3), ...(s > 0 && s < 20 && away) }),
  ],
  [
    'a topic that the group has left',
    (s) => ({
      ...expiring(s),
      ...(s > 0 && { ...away, members: s < 150 ? [member('new', [], { subscribed: [] })] : [] }),
    }),
  ],
  [
    'a commit interval longer than the retention',
    (s) => ({ ...expiring(s), committed: () => offsetAt(s - ((s + 120) % 90)) }),
  ],
])('%s is no loss', (_, moment) => {
  expect(typesIn(reportsOf(moment, 240, moment))).toEqual([]);
});

const week = { ...retention, ms: 604_800_000 };

test('a jump counts although the log start has passed the new commit too, and timestamps are suspected', () => {
  const slow = (s: number): Moment => ({
    topic: { retention: week },
    start: s < 150 ? 0 : offsetAt(s - 3),
    committed: () => offsetAt(s < 180 ? 10 * Math.floor(s / 30) : 165),
  });
  const lost = last(reportsOf(slow, 183), 'records-lost');
  // Of each jump of 1,150, it has read its usual 100.
  expect(lost?.loss).toEqual({ count: 4 * 1_050, isLowerBound: true });
  expect(JSON.stringify(lost?.fix)).toContain('LogAppendTime');
});

/** It reads 50 records every 30 s. From second 150 on, the log keeps only the last 5 s. */
const overtaken = (s: number): Moment => ({
  topic: { retention: week },
  start: s < 150 ? 0 : offsetAt(s - (s % 30) - 5),
  committed: () => offsetAt(s < 150 ? 5 * Math.floor(s / 30) : s - (s % 30)),
});

test('each jump of a consumer that is overtaken again and again counts', () => {
  const [written, read] = [3_000, 10 * 50];
  expect(last(reportsOf(overtaken, 300), 'records-lost')?.loss).toEqual({
    count: 4 * (written - read),
    isLowerBound: true,
  });
});

test('a loss keeps its key and count across a restart, and still ends', () => {
  const once = (s: number) => (s <= 150 ? overtaken(s) : {});
  const { key, loss } = last(reportsOf(once, 153), 'records-lost')!;
  expect(last(reportsOf(once, 240, undefined, 180), 'records-lost')).toMatchObject({ key, loss });
  expect(last(reportsOf(once, 510, undefined, 180), 'records-lost')).toBeUndefined();
});

test('a consumer that works through its fetch buffer below the log start loses nothing', () => {
  const reports = reportsOf((s) => ({ ...expiring(s), committed: () => offsetAt(s / 3) }));
  expect(typesIn(reports)).not.toContain('records-lost');
});

test('ordinary expiry does not blame timestamps', () => {
  const lost = last(
    reportsOf((s) => ({ ...expiring(s), ...away })),
    'records-lost',
  );
  expect(JSON.stringify(lost!.fix)).not.toContain('LogAppendTime');
});

test.each<[string, number | undefined, string | undefined, Moment]>([
  ['by time', 603, 'retention.ms', { topic: { retention: { ...retention, ms: 600_000 } } }],
  ['by size', 2_000, 'retention.bytes', { topic: { retention: { ...week, bytes: 2e6 } } }],
  [
    'from the age of the record',
    4_800,
    'retention.ms',
    { topic: { retention: week }, facts: { writtenAtMs: new Map([['orders-0@10000', beginMs - 6e8]]) } },
  ],
  ['not a week ahead', undefined, undefined, { topic: { retention: week } }],
  [
    'not without limits',
    undefined,
    undefined,
    { topic: { retention: { ...retention, ms: Number.POSITIVE_INFINITY } } },
  ],
])('expiry is forecast %s', (_, dueS, path, moment) => {
  const { dueAtMs, field } =
    last(
      reportsOf(() => ({ ...away, ...moment })),
      'records-expiring',
    ) ?? {};
  expect([dueAtMs && (dueAtMs - beginMs) / 1_000, field?.path]).toEqual([dueS, path]);
});
