import { expect, test } from 'vitest';
import { ingestObservations } from '../../agent/monitor/ingest.ts';
import { PastLogs } from '../../daemon/past-logs.ts';
import { Shop } from '../agent/plan/brief/shop.ts';

/** The agent starts ten minutes after the workers stopped shipping and began to fail. */
async function arrivingLate(isReadable = true) {
  const shop = new Shop().open();
  const lineAt = (agoS: number) =>
    `${new Date(shop.nowMs - 1_000 * agoS).toISOString()} ${agoS > 600 ? `order ${agoS} shipped` : 'ERROR no route to the converter'}`;
  const lines = Array.from({ length: 360 }, (_, index) => lineAt(1_800 - 5 * index));
  const asked: string[] = [];
  const read = async ({ id }: { readonly id: string }) => {
    asked.push(id);
    if (!isReadable) throw new Error('forbidden');
    return { found: [{ container: id, lines }], gaps: [] };
  };
  const logs = new PastLogs(new Map([['engine', read]]), (_, batch) =>
    ingestObservations(shop.monitor, shop.nowMs, batch),
  );
  for (const _ of [1, 2]) await logs.read(shop.monitor, ['worker'], shop.nowMs);
  return { shop, asked };
}

test('the earlier logs give the brief its onset and its baseline, and are read once', async () => {
  const { shop, asked } = await arrivingLate();
  expect(asked).toEqual(['worker-1', 'worker-2']);
  expect(shop.brief().text).toContain('it guesses 10 min ago');
  expect(shop.section('LOGS')).toMatch(/worker NEW, 240 lines, first 10 min ago.*ERROR no route/);
  expect(shop.section('LOGS')).toMatch(/worker GONE, was 2[3-5]\/min.*shipped/);
});

test('the earlier logs reach no detector', async () => {
  const { shop } = await arrivingLate();
  expect([shop.monitor.logs.take(), shop.monitor.activity.loggedAtMs.size]).toEqual([[], 0]);
});

test('a log that cannot be read leaves the past unknown', async () => {
  const { shop } = await arrivingLate(false);
  expect(shop.brief().text).toMatch(/does not know when the fault began\./);
});
