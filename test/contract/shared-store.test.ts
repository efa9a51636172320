import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { withSelectionCheck } from '../../collectors/prometheus/clusters.ts';
import { prometheusCollector } from '../../collectors/prometheus/prometheus-collector.ts';
import { runPromqlInstantQuery } from '../../collectors/prometheus/query.ts';
import { createPrometheusServerReader } from '../../collectors/prometheus/server-reader.ts';
import { createCliTestBench } from '../cli/fixture.ts';
import { remoteWriteHistory } from '../fixtures/kube-stack/history.ts';
import { canRun } from '../servers/availability.ts';
import { type ServerProcess, startPrometheus } from '../servers/prometheus.ts';
import { systemClock as clock, systemTimer as timer } from './docker-cluster.ts';
import { inventories, watchCollector } from './watch-collector.ts';

const access = { headers: {}, user: null, passwordFile: null, tokenFile: null, caFile: null };

describe.runIf(canRun('prometheus'))('a store with two clusters', () => {
  const bench = createCliTestBench();
  let server: ServerProcess;
  let url: string;
  beforeAll(async () => {
    server = await startPrometheus(bench.folder, {}, { flags: ['--web.enable-remote-write-receiver'] });
    url = `http://${server.address}`;
    const series = ['prod', 'staging'].flatMap((cluster) => [
      { __name__: 'up', cluster, job: 'api', instance: `${cluster}:80` },
      { __name__: 'ALERTS', cluster, alertname: cluster },
    ]);
    await remoteWriteHistory(url, [...series, { __name__: 'ALERTS', alertname: 'any' }], [Date.now()], 1);
  });
  afterAll(async () => {
    await server?.kill();
    await bench.remove();
  });

  test.each(['scan prometheus=', 'scan --selector cluster=prd prometheus=', 'init a --prometheus ', 'replay --url '])(
    '%sURL is refused with the list of clusters',
    async (command) => {
      const { exitCode, stderr } = await bench.run(command + url);
      expect([exitCode, stderr]).toEqual([2, expect.stringContaining('cluster=prod, cluster=staging')]);
      expect(existsSync(join(bench.folder, 'a'))).toBe(false);
    },
  );

  test('init writes the selector, which a scan of its configuration follows', async () => {
    await bench.run(`init b --prometheus ${url} --selector cluster=prod`);
    expect(readFileSync(join(bench.folder, 'b/homeostat.yaml'), 'utf8')).toContain('selector: { cluster: prod }');
    expect(await bench.run('scan --config b/homeostat.yaml')).toMatchObject({ exitCode: 0 });
  });

  test.each([
    ['none', 0],
    ['prod', 2],
    ['cluster=~prod', 2],
  ])('scan --selector %s exits with %d', async (selector, exitCode) => {
    expect(await bench.run(`scan prometheus=${url} --selector ${selector}`)).toMatchObject({ exitCode });
  });

  test('doctor warns', async () => {
    bench.write(
      'homeostat.yaml',
      `version: 1\ncluster: { id: lab }\napi: { port: 0 }\nintegrations: [{ kind: prometheus, url: "${url}" }]`,
    );
    const { findings } = JSON.parse((await bench.run('doctor -o json')).stdout);
    expect(findings).toContainEqual(expect.objectContaining({ result: 'WARN', what: 'prometheus clusters' }));
  });

  test('a collector passes nothing on, and reports the clusters with each poll', async () => {
    const source = { server: { url, ...access }, only: {} };
    const polling = prometheusCollector({ reader: createPrometheusServerReader(source), clock, timer, intervalMs: 50 });
    const collector = withSelectionCheck(polling, { source, clock, timer });
    onTestFinished(() => collector.stop());
    const { until, problems, observations } = watchCollector(collector, null);
    await until(() => problems.length > 2);
    expect(inventories(observations)).toEqual([]);
    expect(problems[1]).toContain('cluster=staging');
  });

  test('a rule alert without the label is kept', async () => {
    const source = { server: { url, ...access }, only: { cluster: 'prod' } };
    const alerts = await runPromqlInstantQuery(source, { metric: 'ALERTS' }, new AbortController().signal);
    expect(alerts.ok && alerts.found.map(({ labels }) => labels.alertname).sort()).toEqual(['any', 'prod']);
  });
});

test.runIf(canRun('prometheus'))('replay refuses a cluster that has stopped reporting, and scan does not', async () => {
  const bench = createCliTestBench();
  const server = await startPrometheus(bench.folder, {}, { flags: ['--web.enable-remote-write-receiver'] });
  onTestFinished(() => server.kill().then(() => bench.remove()));
  const url = `http://${server.address}`;
  const up = (cluster: string) => ({ __name__: 'up', cluster, job: 'api', instance: `${cluster}:80` });
  await remoteWriteHistory(url, [up('prod'), up('gone')], [Date.now() - 20 * 60_000], 1);
  await remoteWriteHistory(url, [up('prod')], [Date.now()], 1);
  const { exitCode, stderr } = await bench.run(`replay --since 1h --url ${url}`);
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining('cluster=gone, cluster=prod')]);
  expect(await bench.run(`scan prometheus=${url}`)).toMatchObject({ exitCode: 0 });
});
