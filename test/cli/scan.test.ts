import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, test } from 'vitest';
import { resourceFinding, resourceScanText } from '../../cli/commands/scan/resource-findings.ts';
import { selectScans } from '../../cli/commands/scan/select-scans.ts';
import { prometheusIntegration } from '../../collectors/prometheus/integration.ts';
import { flinkIntegration } from '../../engines/flink/integration.ts';
import { hadoopIntegration } from '../../engines/hadoop/integration.ts';
import { kafkaIntegration } from '../../engines/kafka/integration.ts';
import { sparkEventLogPieces } from '../../engines/spark/event-logs.ts';
import { whatBreaksNextIn } from '../../views/breaks-next/breaks-next.ts';
import { exhaustionForecasts } from '../views/exhaustion-records.ts';
import { startMs } from '../views/records.ts';
import { createCliTestBench } from './fixture.ts';

const bench = createCliTestBench();
const at = (name: string) => join(bench.folder, name);
symlinkSync(join(import.meta.dirname, '../fixtures/spark/wasteful'), at('logs'));
afterAll(() => bench.remove());

async function scan(args: string) {
  const { exitCode, stdout } = await bench.run(`scan ${args} -o json`);
  const { findings, notes } = JSON.parse(stdout) as { findings: { type: string }[]; notes: string[] };
  return { exitCode, types: findings.map(({ type }) => type).sort(), notes: notes.join() };
}

test.each([
  ['trivial.lz4', []],
  ['healthy.snappy', []],
  ['idle.lzf', ['spark-idle-cores']],
  ['skew.lz4', ['spark-skew']],
  ['spill.snappy', ['spark-spill']],
  ['gc', ['spark-gc-pressure']],
  ['files', ['spark-small-files-read', 'spark-small-files-written']],
])('the real event log %s has the findings %j', async (name, types) => {
  expect(await scan(`logs/${name}`)).toMatchObject({ types, exitCode: types.length > 0 ? 8 : 0 });
});

test('the healthy run would waste a heap of 8 GiB', async () => {
  const text = Buffer.concat(
    await Array.fromAsync(sparkEventLogPieces(at('logs/healthy.snappy'), 0), ({ data }) => data),
  ).toString();
  writeFileSync(at('large.gz'), gzipSync(text.replace('"Spark Properties":{', '$&"spark.driver.memory":"8g",')));
  expect((await scan('spark=large.gz')).types).toEqual(['spark-unused-memory']);
});

test('a log that is cut off says so', async () => {
  writeFileSync(at('cut.lzf'), readFileSync(at('logs/idle.lzf')).subarray(0, -20));
  expect(await scan('cut.lzf')).toMatchObject({ types: [], notes: expect.stringContaining('no end') });
});

test('a target that cannot be read fails the scan, and hides no other finding', async () => {
  expect(await scan('logs/gc missing')).toMatchObject({
    exitCode: 1,
    types: ['spark-gc-pressure'],
    notes: expect.stringContaining('missing'),
  });
});

test.each([
  ['homeostat.yaml', 1],
  ['hdfs=namenode', 2],
  ['nothing=x', 2],
  ['', 2],
])('scan %s exits with %d', async (args, exitCode) => {
  expect(await bench.run(`scan ${args}`)).toMatchObject({ exitCode });
});

test('a log can be named as in spark.eventLog.dir', async () => {
  expect((await scan(`file://${at('logs/gc')}`)).types).toEqual(['spark-gc-pressure']);
});

test.each([
  ['http://jm:8081/#/job/running', { urls: ['http://jm:8081'] }],
  ['jm:8081', { urls: ['http://jm:8081'] }],
  ['flink=https://gate/team/flink/#/overview', { urls: ['https://gate/team/flink'] }],
  ['http://nn:9870/dfshealth.html#tab-overview', { nameNodes: ['http://nn:9870'] }],
  ['a:9871,b:9871', { nameNodes: ['https://a:9871', 'https://b:9871'] }],
  ['http://cluster:8088/cluster/apps', { resourceManagers: ['http://cluster:8088'] }],
  ['broker:9092', { brokers: ['broker:9092'] }],
])('the address %s means %j', (address, settings) => {
  const io = { integrations: [flinkIntegration, hadoopIntegration, kafkaIntegration], workDir: '.' };
  expect(selectScans(io as never, [address], {} as never).selected).toMatchObject([{ settings }]);
});

test.each([
  ['prometheus=https://mimir/prometheus', 'https://mimir/prometheus'],
  ['prom:9090', 'http://prom:9090'],
  ['http://prom:9090/query?g0.expr=up', 'http://prom:9090'],
])('the address %s means the Prometheus server %s', (address, url) => {
  const io = { integrations: [kafkaIntegration, prometheusIntegration], workDir: '.' };
  expect(selectScans(io as never, [address], {} as never).selected).toMatchObject([{ settings: { url } }]);
});

test('a configuration that only scrapes endpoints has no history to scan', async () => {
  const integration = '{ kind: prometheus, scrape: { app: ["http://app.invalid/metrics"] } }';
  bench.write('scrapes.yaml', `version: 1\ncluster: { id: lab }\nintegrations: [${integration}]\n`);
  expect(await bench.run('scan --config scrapes.yaml')).toMatchObject({ exitCode: 2 });
});

test('a scan of resources begins with their counts, and a finding has the form of the others', () => {
  const rows = whatBreaksNextIn(exhaustionForecasts(startMs), startMs);
  expect(resourceScanText(rows, 42, 100).split('\n')[0]).toMatch(/42\D+1\D+1\D+1\.$/);
  expect(resourceScanText([], 42, 100)).toContain('4 weeks');
  expect(resourceScanText([], 0, 200)).toContain('node-exporter');
  expect(rows.slice(0, 1).map(resourceFinding)).toMatchObject([
    { object: 'node/node-1', cause: expect.stringContaining('/data'), evidence: [expect.any(String)], severity: 2 },
  ]);
});
