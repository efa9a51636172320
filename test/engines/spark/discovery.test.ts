import { expect, test } from 'vitest';
import { sparkConditionTypes } from '../../../engines/spark/condition-types.ts';
import { sparkIntegration } from '../../../engines/spark/integration.ts';
import { sparkSettings } from '../../../engines/spark/settings.ts';
import { conditionLines } from '../../../model/conditions/condition-lines.ts';
import type { InventoryPart } from '../../../model/inventory.ts';
import { t } from '../../../model/messages/language.ts';
import { FaultyCluster } from '../../agent/faulty-cluster.ts';
import { conditionTypesIn, recordedAppId, serveSparkRecording, sparkRecording, watchSpark } from './recorded.ts';

const small = { skewedAfter: '3s', spillAbove: '5KiB', behindAfter: '15s' };
const onYarn = (url: string) => ({ ...small, yarn: { resourceManagers: [url] }, historyServer: { url } });
const statesIn = ({ jobs = [] }: InventoryPart) => Object.fromEntries(jobs.map(({ id, state }) => [id, state]));

test('applications on YARN are diagnosed from their drivers and the History Server', async () => {
  const { url, requests } = await serveSparkRecording();
  const { poll } = await watchSpark(onYarn(url));
  const { part, findings } = await poll();
  expect(findings).toEqual([]);
  expect(conditionTypesIn(part)).toEqual([
    'spark-driver-out-of-memory',
    'spark-heap-exhausted',
    'spark-query-stopped',
    'spark-skew',
    'spark-spill',
  ]);
  const text = part.conditions!.flatMap(conditionLines).join('\n');
  for (const line of [
    'spark.executor.memory = 480m',
    'spark.driver.memory = 480m',
    'read 917 records; the median is 17',
    '/ by zero',
  ])
    expect(text).toContain(line);
  const cookies = requests.filter(({ path }) => path.startsWith('/proxy/')).map(({ cookie }) => cookie);
  expect([...new Set(cookies)]).toEqual([`checked_${recordedAppId('streams')}=true`]);
  requests.length = 0;
  await poll();
  expect(requests.filter(({ path }) => path.startsWith('/api/v1/applications/'))).toEqual([]);
});

test.each([true, false])('only the slow query falls behind (metrics enabled: %s)', async (hasMetrics) => {
  const { url, responses } = await serveSparkRecording();
  const page = `/proxy/${recordedAppId('streams')}/StreamingQuery/`;
  if (!hasMetrics) responses[`/proxy/${recordedAppId('streams')}/metrics/json/`] = { gauges: {} };
  const { poll } = await watchSpark(onYarn(url));
  const behind = [];
  for (const batch of [5, 5, 6, 7]) {
    responses[page] = sparkRecording.responses[page]
      .replace('<td>4</td>', `<td>${batch}</td>`)
      .replace('<td>10</td>', `<td>1${batch}</td>`);
    behind.push(
      (await poll()).part.conditions!.filter(({ type }) => type === 'spark-query-behind').map(({ key }) => key),
    );
  }
  expect(behind).toEqual([[], [], [], [`${recordedAppId('streams')}/query/slow`]]);
});

test('the History Server alone shows which applications ended with a failed stage', async () => {
  const { poll } = await watchSpark({ historyServer: { url: (await serveSparkRecording()).url } });
  const { part } = await poll();
  expect(statesIn(part)).toMatchObject({ [recordedAppId('heap')]: 'failed', [recordedAppId('skew')]: 'succeeded' });
  expect(conditionTypesIn(part)).toEqual(['spark-heap-exhausted']);
  expect((await poll(3_600_000)).part.jobs).toEqual([]);
});

test('an application that the filter leaves out does not come back through the History Server', async () => {
  const { url } = await serveSparkRecording();
  const { poll } = await watchSpark({ yarn: { resourceManagers: [url], queues: ['other'] }, historyServer: { url } });
  expect((await poll()).part.jobs).toEqual([]);
});

test('a History Server or driver that does not answer is a finding for doctor, not a fault', async () => {
  const { url, responses } = await serveSparkRecording();
  for (const path of Object.keys(responses)) if (!path.startsWith('/ws/')) responses[path] = '<html>';
  const { part, findings } = await (await watchSpark(onYarn(url))).poll();
  expect(findings!.map(({ result, what }) => `${result} ${what}`)).toEqual(['FAIL historyServer', 'WARN applications']);
  expect(conditionTypesIn(part)).toEqual(['spark-driver-out-of-memory', 'spark-heap-exhausted']);
});

test('300 running applications cost at most 44 calls per poll, and each is eventually polled', async () => {
  const { url, responses, requests } = await serveSparkRecording();
  const running = sparkRecording.apps.find(({ name }: { name: string }) => name === 'streams');
  const app = Array.from({ length: 300 }, (_, i) => ({ ...running, id: `application_1_${i}` }));
  responses['/ws/v1/cluster/apps'] = { apps: { app } };
  const { poll } = await watchSpark(onYarn(url));
  for (const { id } of app.slice(0, 10))
    for (const [path, body] of Object.entries(sparkRecording.responses))
      responses[path.replaceAll(running.id, id)] = body;
  for (let i = 0; i < 60; i++) {
    const before = requests.length;
    await poll(3_000);
    expect(requests.length - before).toBeLessThanOrEqual(44);
  }
  expect(new Set(requests.flatMap(({ path }) => /^\/proxy\/(\w+)/.exec(path)?.[1] ?? [])).size).toBe(300);
});

test('a standalone driver in client mode is found through the link on the master’s page', async () => {
  const [master, driver] = [await serveSparkRecording(), await serveSparkRecording()];
  const worker = { id: 'w', host: '127.0.0.1', state: 'ALIVE', memory: 1, coresused: 1 };
  const app = (id: string) => ({ id, name: id, state: 'RUNNING', starttime: 1, cores: 1, memoryperexecutor: 1 });
  const none = { completedapps: [], activedrivers: [], completeddrivers: [] };
  const listing = (ids: string[]) => ({ ...none, status: 'ALIVE', workers: [worker], activeapps: ids.map(app) });
  master.responses['/json/'] = listing(['a']);
  master.responses['/app/'] = `<li><strong><a href="${driver.url}">Application Detail UI</a></strong></li>`;
  const tasks = { activeTasks: 1, completedTasks: 1, failedTasks: 0, totalShuffleWrite: 7 };
  driver.responses['/api/v1/applications/a/allexecutors'] = [
    { ...tasks, id: '0', hostPort: '127.0.0.1:1', isActive: true },
  ];
  const { poll, spark } = await watchSpark({ urls: [master.url], headers: { cookie: 'for-the-master' } });
  expect((await poll()).part.objections).toMatchObject([{ code: 'SHUFFLE_DATA', values: { bytes: 7 } }]);
  expect(driver.requests.filter(({ cookie }) => cookie)).toEqual([]);
  // This driver lists only its executors.
  driver.responses['/api/v1/applications/a/stages'] = [];
  const lines = await spark.describe({ kind: 'job', id: 'a', name: 'a' }, AbortSignal.timeout(20_000), t);
  expect(lines.join('\n')).toMatch(/^executor 0 .*\na is not diagnosed in full: .* answers 404/);
  master.responses['/json/'] = listing(Array.from({ length: 200 }, (_, i) => `app-${i}`));
  await poll();
  expect(master.requests.length + driver.requests.length).toBeLessThan(120);
});

test('the `stages` query explains a finished application', async () => {
  const { spark } = await watchSpark(onYarn((await serveSparkRecording()).url));
  const id = recordedAppId('skew');
  const lines = await spark.describe({ kind: 'job', id, name: id }, AbortSignal.timeout(20_000), t);
  expect(lines.join('\n')).toMatch(/^skew \S+ succeeded\nStage 0.*spark.sql.adaptive.skewJoin.enabled/s);
});

test('skew and spill are one incident without a page; each failure is one incident with a page', async () => {
  const { part } = await (await watchSpark(onYarn((await serveSparkRecording()).url))).poll();
  const outcomeFor = (name: Parameters<typeof recordedAppId>[0]) => {
    const owns = ['cluster', 'instance', 'workload', 'node', 'job'] as const;
    const cluster = new FaultyCluster({
      integrations: [
        {
          name: 'engine',
          trust: 'engine',
          owns,
          actions: ['person.page', 'job.restart'],
          conditions: sparkConditionTypes,
        },
      ],
    }).run(10);
    cluster.more = { jobs: part.jobs!.filter(({ id }) => id === recordedAppId(name)) };
    cluster.report(...part.conditions!.filter(({ entity }) => entity.id === recordedAppId(name))).run(120);
    expect(cluster.actions).toEqual([]);
    return [cluster.incidents().map(({ severity }) => severity), cluster.pages];
  };
  expect(outcomeFor('skew')).toEqual([[4], []]);
  expect(outcomeFor('heap')).toEqual([[3], [expect.stringContaining('Fix: Raise spark.executor.memory')]]);
  expect(outcomeFor('driver')).toEqual([[3], [expect.stringContaining('Fix: Raise spark.driver.memory')]]);
  expect(outcomeFor('streams')).toEqual([[3], [expect.stringContaining('Query broken failed')]]);
});

test('a repeatable application that ran out of heap is planned to run with more memory', async () => {
  const { part } = await (await watchSpark(onYarn((await serveSparkRecording()).url))).poll();
  const cluster = new FaultyCluster({
    integrations: [{ ...sparkIntegration, name: 'engine', owns: ['job', 'instance'] }],
  });
  const job = part.jobs!.find(({ id }) => id === recordedAppId('heap'))!;
  cluster.run(10).more = { jobs: [{ ...job, repeatable: true, outOfMemoryAtBytes: 2 ** 29 }] };
  cluster.report(...part.conditions!.filter(({ entity }) => entity.id === job.id)).run(40);
  const plans = JSON.stringify(cluster.records.filter(({ type }) => type === 'plan'));
  expect(plans).toContain('repeat-with-more-memory');
  expect(plans).not.toContain('job.restart');
});

test.each([
  [{}, 'urls'],
  [{ eventLogDir: 'hdfs:///spark-logs' }, 'eventLogDir'],
])('the settings %j are refused at %s', (given, field) => {
  expect(sparkSettings.safeParse(given).error?.issues).toMatchObject([
    { path: [field], message: expect.stringContaining('historyServer') },
  ]);
});
