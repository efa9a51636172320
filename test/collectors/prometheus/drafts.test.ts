import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createDirectScrapeReader } from '../../../collectors/prometheus/scrape-reader.ts';
import { followDrafts } from '../../../config/profile-drafts.ts';
import { usableProfiles } from '../../../config/profile-files.ts';

const access = { headers: {}, user: null, passwordFile: null, tokenFile: null, caFile: null };
const pots = (step: number) => `kiln_pots_total{glaze="even"} ${20 * step}\nkiln_pots_total{glaze="cracked"} ${step}\n`;
const served = (step: number) => `http_requests_total{code="200",path="/pots"} ${30 * step}\n`;
const counted = (counter: string) => ({
  counters: [counter],
  failed: [{ labels: ['glaze', 'code'], matches: 'cracked|5..' }],
});

/** A running collector that scrapes one program, beside a draft with these claims. */
async function scrapeBeside(claims: object, page: (step: number) => string) {
  const folder = mkdtempSync(join(tmpdir(), 'homeostat-drafts-'));
  const file = join(folder, 'kiln/profile.yaml');
  const write = (confirmed: boolean) =>
    writeFileSync(
      file,
      JSON.stringify({ version: 1, description: 'kiln', draft: { workloads: ['kiln'], confirmed }, ...claims }),
    );
  mkdirSync(join(folder, 'kiln'));
  write(false);
  let step = 0;
  const server = createServer((_, response) => response.end(page(step)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.close().closeAllConnections();
    rmSync(folder, { recursive: true });
  });
  const scrape = { kiln: [`http://127.0.0.1:${(server.address() as AddressInfo).port}/`] };
  const clock = { nowMs: () => 1e12 + 15_000 * step };
  const reader = createDirectScrapeReader({ scrape, access, clock, profiles: followDrafts(usableProfiles([folder])) });
  const { signal } = new AbortController();
  async function poll() {
    step += 1;
    const inventory = await reader.readInventory(signal);
    const snapshot = (inventory.ok && inventory.found) || expect.unreachable();
    const { samples, conditions = [] } = await reader.services.current(snapshot, signal);
    const reports = await reader.services.work(snapshot, signal, []);
    const resources = await reader.resources?.current(snapshot, clock.nowMs(), signal);
    return {
      slis: reports.map(({ measure }) => [measure.name, measure.draft]),
      rate: samples.find(({ name }) => name === 'call.rate')?.value,
      faults: conditions.map(({ type }) => type),
      resources: resources?.readings.map(({ type }) => type.name),
    };
  }
  async function settled() {
    for (let round = 0; round < 11; round += 1) await poll();
    return poll();
  }
  return { settled, confirm: () => write(true), reject: () => rmSync(file) };
}

test('a draft only counts work until it is confirmed, and nothing once it is rejected', async () => {
  const full = {
    id: 'kiln-full',
    title: '* is full',
    next: 'Look.',
    metrics: [{ all: [{ from: 'kiln_slots', above: 2 }] }],
  };
  const resources = [{ name: 'kiln-slots', used: 'kiln_slots', limit: 'kiln_room' }];
  const claims = { requests: counted('kiln_pots_total'), conditions: [{ ...full, role: 'fault' }], resources };
  const kiln = await scrapeBeside(claims, (step) => `${pots(step)}kiln_slots 3\nkiln_room 8\n`);
  const [nothing, slis] = [{ slis: [], rate: undefined, faults: [], resources: [] }, [['kiln_pots_total', 'kiln']]];
  expect(await kiln.settled()).toEqual({ ...nothing, slis });
  kiln.confirm();
  expect(await kiln.settled()).toEqual({ slis, rate: 1.4, faults: ['kiln-full'], resources: ['kiln-slots'] });
  kiln.reject();
  expect(await kiln.settled()).toEqual(nothing);
});

test.each([
  ['reads the same counter', 'http_requests_total', 0],
  ['reads another counter', 'kiln_pots_total', 0],
  ['had the only counter at first', 'kiln_pots_total', 4],
])('an unconfirmed draft that %s displaces no SLI and no rate', async (_, counter, servesFrom) => {
  const page = (step: number) => pots(step) + (step > servesFrom ? served(step) : '');
  const kiln = await scrapeBeside({ requests: counted(counter) }, page);
  const independent = { slis: [['http_requests_total', undefined]], rate: 2 };
  expect(await kiln.settled()).toMatchObject(independent);
  kiln.confirm();
  expect((await kiln.settled()).slis).toEqual([[counter, 'kiln']]);
  kiln.reject();
  expect(await kiln.settled()).toMatchObject(independent);
});
