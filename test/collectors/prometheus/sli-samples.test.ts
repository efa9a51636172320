import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { sumWork, totalWork } from '../../../model/telemetry/sli.ts';
import { scrapeSlis } from './scrape-slis.ts';

const folder = new URL('../../fixtures/sli-samples/metrics/', import.meta.url);
const samples = new Map(
  readdirSync(folder).map((file) => [file.replace('.prom', ''), readFileSync(new URL(file, folder), 'utf8')]),
);

function scrapeOf(text: string, times: number): string {
  const stays = (name: string) => text.includes(`# TYPE ${name} gauge`) && !text.includes(`# grows: ${name}`);
  return text.replace(/^(\w+)(.*) ([\d.]+)$/gm, (line, name, labels, value) =>
    stays(name) ? line : `${name}${labels} ${value * times}`,
  );
}

// One source has all of them, since the names of one program must not disturb those of another.
const reports = await scrapeSlis(
  Object.fromEntries([...samples].map(([name, text]) => [name, [11, 12].map((times) => scrapeOf(text, times))])),
);
const slisOf = (workload: string) =>
  reports
    .filter(({ workloadId }) => workloadId === workload)
    .map(({ measure, periods }) => ({ ...measure, ...sumWork(periods) }))
    .filter((sli) => totalWork(sli) > 0);

/** Their counts are not those that their first line asks for, and each has a test of its own. */
const exceptions = ['express-prom-bundle', 'logstash'];

test.each([...samples].filter(([name]) => !exceptions.includes(name)))('counts the work of %s', (name, text) => {
  const [, good, bad] = /^# want: good (\d+) bad (\d+)/.exec(text) ?? [];
  const counts = slisOf(name).map((sli) => `${sli.good}/${sli.bad}`);
  expect(
    [...new Set(counts)],
    slisOf(name)
      .map((sli) => sli.name)
      .join(),
  ).toEqual(good ? [`${good}/${bad}`] : []);
});

test('requests without a route include the health checks, and so confirm no repair', () => {
  expect(slisOf('express-prom-bundle')).toMatchObject([{ good: 16, bad: 4, cannotConfirm: true }]);
  for (const name of ['express-prom-bundle-paths', 'traefik', 'istio', 'grpc-go'])
    expect(slisOf(name)[0]).not.toHaveProperty('cannotConfirm');
});

test('one exporter reports for each service', () => {
  expect([slisOf('shop/orders'), slisOf('shop/web')]).toMatchObject([
    [{ good: 600, bad: 400 }],
    [{ good: 30_000, bad: 0 }],
  ]);
});

test('counters whose names have nothing in common give no SLI without a profile, rather than a wrong one', () => {
  expect(slisOf('logstash')).toEqual([]);
});
