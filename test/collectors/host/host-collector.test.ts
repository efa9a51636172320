import { hostname, totalmem } from 'node:os';
import { expect, test } from 'vitest';
import type { FreshFactsResponse } from '../../../agent/ports.ts';
import { checkHost } from '../../../collectors/host/check.ts';
import { hostCollector } from '../../../collectors/host/host-collector.ts';
import { parseMeminfo } from '../../../collectors/host/measure-host.ts';
import { wellKnownMetrics } from '../../../model/telemetry/metrics.ts';

const clock = { nowMs: () => Date.now() };
const timer = { setAt: () => () => {} };

test("reports this machine's resources and their usage", async () => {
  const collector = hostCollector({ volumes: ['/proc', '/nowhere'], clock, timer });
  const read = () =>
    new Promise<FreshFactsResponse>((done) => collector.readFacts({ entities: [], timeoutMs: 1_000 }, done));
  await read();
  // CPU utilization needs two polls some time apart.
  await expect.poll(async () => JSON.stringify(await read()), { timeout: 600_000 }).toContain('cpu.utilization');
  const answer = await read();
  const [inventoryUpdate, ...samples] = answer.ok ? answer.observations : [];
  const entity = { kind: 'node', id: hostname() };
  const identities = [{ entity, attributes: { 'host.name': hostname() } }];
  expect(inventoryUpdate).toMatchObject({ part: { nodes: [{ id: hostname(), memoryBytes: totalmem() }], identities } });
  for (const sample of samples) {
    if (sample.kind !== 'metric') throw new Error(`${sample.kind} is no sample`);
    const { unit, type } = Object.entries(wellKnownMetrics).find(([name]) => name === sample.name)![1];
    expect(sample).toMatchObject({ source: 'host', entity, unit, type });
    expect(sample.value).toBeGreaterThanOrEqual(0);
    if (unit === '1') expect(sample.value).toBeLessThanOrEqual(1);
  }
  const disks = samples.flatMap((one) => (one.kind === 'metric' && one.name === 'disk.usage' ? [one.attributes] : []));
  expect(disks).toEqual([undefined, { volume: '/proc' }]);
});

test('reclaimable memory counts as free', () => {
  expect(parseMeminfo('MemTotal:  100 kB\nMemFree:  5 kB\nMemAvailable:  60 kB\n')).toEqual({
    bytes: 102_400,
    usedBytes: 40_960,
  });
});

test('doctor reports a missing volume', async () => {
  expect(await checkHost(['/nowhere'])).toContainEqual(expect.objectContaining({ result: 'FAIL', what: '/nowhere' }));
});
