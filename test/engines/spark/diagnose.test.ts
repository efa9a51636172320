import { describe, expect, test } from 'vitest';
import { diagnoseSparkRun } from '../../../engines/spark/diagnose.ts';
import { extractFatalDriverException } from '../../../engines/spark/failures.ts';
import { SparkRunInspector } from '../../../engines/spark/inspector.ts';
import type { SparkRun, SparkStage, SparkTelemetry, StreamingQuery } from '../../../engines/spark/run.ts';
import { checkpointRootKey, relevantSparkConf } from '../../../engines/spark/run.ts';
import { sparkSettings } from '../../../engines/spark/settings.ts';
import { readStreamingQueries } from '../../../engines/spark/status-api.ts';
import { recordStreamingQueryBatch } from '../../../engines/spark/streaming-queries.ts';
import type { Job } from '../../../model/cluster/job.ts';
import { conditionLines } from '../../../model/conditions/condition-lines.ts';
import { sparkRecording } from './recorded.ts';

const nowMs = 100_000_000;
const limits = sparkSettings.parse({ kubernetes: {} });

function diagnosed(
  state: Job['state'],
  given: Partial<SparkTelemetry & SparkRun> & { log?: string; isPending?: boolean },
) {
  const {
    conf = { 'spark.executor.memory': '2g' },
    exits = [],
    stages = [],
    queries = [],
    log = '',
    isPending = false,
    ...more
  } = given;
  const run: SparkRun = {
    job: { id: 'etl', workloadId: '', state, attempts: 1, repeatable: true },
    appId: 'spark-1',
    object: { kind: 'Pod', namespace: 'data', name: 'etl' },
    endedAtMs: state === 'running' ? null : nowMs,
    ui: null,
    ...more,
  };
  const telemetry = { conf, exits, stages, queries };
  const inspected = {
    run,
    telemetry,
    isRead: true,
    exception: extractFatalDriverException(log),
    archived: null,
    isPending,
    problem: null,
  };
  const { job, conditions } = diagnoseSparkRun(inspected, limits, nowMs);
  return {
    job,
    conditions,
    types: conditions.map(({ type }) => type),
    text: conditions.flatMap(conditionLines).join('\n'),
  };
}

const exits = (reason: string, length = 3, atMs = nowMs - 1_000) =>
  Array.from({ length }, (_, i) => ({ id: `${i}`, atMs, reason }));
const stage = (more: Partial<SparkStage>): SparkStage => ({
  id: 4,
  attempt: 0,
  name: 'count',
  endedAtMs: nowMs - 1_000,
  failure: null,
  spilledBytes: 0,
  ...more,
});

const yarnKill =
  'Container killed by YARN for exceeding physical memory limits. 2.5 GB of 2.4 GB physical memory used. Exit status: 143. Killed by external signal';
const fetchFailed = 'org.apache.spark.shuffle.FetchFailedException: Failed to connect to /10.0.0.7:7079';

describe('a failed application', () => {
  test.each<[string, Parameters<typeof diagnosed>[1], string, string]>([
    [
      'executor heap, by the driver log',
      { log: sparkRecording.driverLogs.heap },
      'heap-exhausted',
      'spark.executor.memory = 2g',
    ],
    [
      'an OOMKilled executor, by the driver log',
      { log: sparkRecording.driverLogs.overhead },
      'overhead-exceeded',
      'spark.executor.memoryOverhead = 384m (default)',
    ],
    [
      'driver heap, by its log',
      { log: sparkRecording.driverLogs.driver },
      'driver-out-of-memory',
      'spark.driver.memory = 1g',
    ],
    ['an OOMKilled driver', { isDriverOomKilled: true }, 'driver-out-of-memory', 'spark.driver.memoryOverhead'],
    [
      'an executor that YARN kills',
      { exits: exits(yarnKill, 1) },
      'overhead-exceeded',
      'spark.executor.memoryOverhead',
    ],
    [
      'a driver that YARN kills',
      {
        diagnostics:
          "AM Container exited with exitCode: -104. Container is running 9B beyond the 'PHYSICAL' memory limit.",
      },
      'driver-out-of-memory',
      'spark.driver.memoryOverhead',
    ],
    [
      'too large a result',
      {
        stages: [
          stage({
            failure:
              'Job aborted due to stage failure: Total size of serialized results is bigger than spark.driver.maxResultSize (1024.0 MiB)',
          }),
        ],
      },
      'driver-out-of-memory',
      'spark.driver.maxResultSize',
    ],
    ['a fetch failure', { stages: [stage({ failure: fetchFailed })] }, 'fetch-failures', 'spark.shuffle.io.maxRetries'],
    [
      'a fetch failure from an executor without heap',
      { stages: [stage({ failure: fetchFailed })], exits: exits('Command exited with code 52', 1) },
      'heap-exhausted',
      'code 52',
    ],
    [
      'too many lost executors',
      {
        diagnostics: 'Max number of executor failures (3) reached',
        exits: exits('Executor heartbeat timed out after 130000 ms'),
      },
      'executors-lost',
      'heartbeat timed out',
    ],
    [
      'its own exception after an executor ran out of heap',
      {
        diagnostics: 'User class threw exception: AnalysisException: no table',
        exits: exits('Command exited with code 52', 1),
      },
      'application-failed',
      'no table',
    ],
  ])('%s', (_, given, type, line) => {
    expect(diagnosed('failed', given)).toMatchObject({ types: [`spark-${type}`], text: expect.stringContaining(line) });
  });

  test('gets more heap only if Spark itself reports heap exhaustion', () => {
    expect(diagnosed('failed', { exits: exits('Command exited with code 52') }).job).toMatchObject({
      repeatable: true,
      outOfMemoryAtBytes: 2 ** 31,
    });
    for (const given of [
      { log: sparkRecording.driverLogs.heap },
      { exits: exits(yarnKill) },
      { isDriverOomKilled: true },
    ]) {
      const { job } = diagnosed('failed', given);
      expect([job.repeatable, job.outOfMemoryAtBytes]).toEqual([false, undefined]);
    }
    expect(diagnosed('failed', { diagnostics: 'Evicted' }).job).toMatchObject({ state: 'failed', repeatable: true });
  });

  test('is explained by its executors if the driver shows only an exit code, but not if the driver was evicted', () => {
    const lost = exits('Pod a: exit code 52 (Error)');
    const typesFor = (diagnostics: string) => diagnosed('failed', { diagnostics, exits: lost }).types;
    expect(typesFor('Pod etl: exit code 1 (Error)')).toEqual(['spark-heap-exhausted']);
    expect(typesFor('Pod etl: Evicted')).toEqual(['spark-application-failed']);
  });

  test('is not offered for resubmission before its cause has been read', () => {
    expect(diagnosed('failed', { isPending: true }).job.state).toBe('unknown');
  });

  test('has its secrets redacted, and its spill as evidence', () => {
    const { types, text } = diagnosed('failed', {
      diagnostics: 'jdbc:x://db?password=hunter2secret refused',
      stages: [stage({ spilledBytes: 2 ** 31 })],
    });
    expect(types).toEqual(['spark-application-failed']);
    expect(text).toContain('spilled 2048 MiB');
    expect(text).not.toContain('hunter2');
  });
});

describe('a running application', () => {
  const tasks = (durationMs: number, records: number) => ({
    median: { durationMs: 10_000, records: 1_000 },
    slowest: { durationMs, records },
  });

  test.each<[string, Parameters<typeof diagnosed>[1], string[]]>([
    ['dynamic allocation', { exits: exits('Executor killed by driver.', 50) }, []],
    ['decommissioning', { exits: exits('Executor decommission: spark scale down', 50) }, []],
    [
      'released executors whose pods failed',
      { exits: [...exits('Pod a: exit code 143 (Error)'), ...exits('Executor killed by driver.')] },
      [],
    ],
    ['two lost executors', { exits: exits('worker lost', 2) }, []],
    ['losses of an hour ago', { exits: exits('worker lost', 9, nowMs - 3_600_000) }, []],
    ['three lost executors', { exits: exits('worker lost') }, ['spark-executors-lost']],
    ['OOMKilled executors', { exits: exits('Pod a: exit code 137 (OOMKilled)', 2) }, ['spark-overhead-exceeded']],
    [
      'repeated fetch failures',
      { stages: [0, 1, 2].map((attempt) => stage({ attempt, failure: fetchFailed })) },
      ['spark-fetch-failures'],
    ],
    ['a slow task with no more data', { stages: [stage({ tasks: tasks(600_000, 1_100) })] }, []],
    ['a short task with more data', { stages: [stage({ tasks: tasks(100_000, 90_000) })] }, []],
    ['skew', { stages: [stage({ tasks: tasks(600_000, 90_000) })] }, ['spark-skew']],
    ['a small spill', { stages: [stage({ spilledBytes: 2 ** 30 })] }, []],
    ['a large spill', { stages: [stage({ spilledBytes: 2 ** 30 + 1 })] }, ['spark-spill']],
  ])('%s', (_, given, expected) => {
    const { types, conditions } = diagnosed('running', given);
    expect(types).toEqual(expected);
    expect(conditions.filter(({ advisory, fix }) => !advisory || !fix)).toEqual([]);
  });
});

describe('a streaming query', () => {
  const query: StreamingQuery = { id: 'q', runId: 'r', name: 'clicks', state: 'running' };
  const withRates = (rates: (id: number) => { inputRate: number; processingRate: number; lag?: number }) =>
    Array.from({ length: 20 }).reduce<StreamingQuery>(
      (one, _, id) => recordStreamingQueryBatch(one, { id, atMs: id * 60_000, ...rates(id) }),
      query,
    );

  test.each<[string, StreamingQuery[], string[]]>([
    ['is idle', [withRates(() => ({ inputRate: 0, processingRate: 0 }))], []],
    ['has bursts', [withRates((id) => ({ inputRate: id % 5 === 0 ? 50 : 200, processingRate: 100 }))], []],
    ['works off a backlog', [withRates((id) => ({ inputRate: 100, processingRate: 100, lag: 9_000 - id }))], []],
    ['is outpaced', [withRates(() => ({ inputRate: 120, processingRate: 100 }))], ['spark-query-behind']],
    [
      'is capped below its input',
      [withRates((id) => ({ inputRate: 100, processingRate: 100, lag: id }))],
      ['spark-query-behind'],
    ],
    ['was stopped on purpose', [{ ...query, state: 'finished' }], []],
    ['failed and was restarted', [query, { ...query, id: 'p', runId: 'o', state: 'failed' }], []],
    ['failed', [{ ...query, state: 'failed' }], ['spark-query-stopped']],
    ['hangs in a batch', [{ ...query, busySinceMs: nowMs - 3_600_001 }], ['spark-query-stopped']],
  ])('%s', (_, queries, types) => {
    expect(diagnosed('running', { queries }).types).toEqual(types);
  });

  test('that failed pages on-call even while its application also loses executors', () => {
    const { conditions } = diagnosed('running', { queries: [{ ...query, state: 'failed' }], exits: exits(yarnKill) });
    expect(conditions.map(({ type, advisory }) => [type, advisory])).toEqual([['spark-query-stopped', undefined]]);
  });
});

test.each([
  ['s3a://key:se/cret@bucket/state', ['orders'], { kind: 'checkpoint', path: 's3a://bucket/state', takenAtMs: 5 }],
  ['hdfs:///state', ['orders', ''], { kind: 'unknown' }],
  ['/tmp/state', ['orders'], { kind: 'unknown' }],
  ['file:/state', ['orders'], { kind: 'unknown' }],
  [null, ['orders'], { kind: 'unknown' }],
  [null, [], undefined],
])('under the checkpoint root %s, the queries %j resume from %j', (root, names, point) => {
  const batch = { id: 1, atMs: 5, inputRate: 1, processingRate: 1 };
  const queries = names.map((name, i): StreamingQuery => ({ id: `${i}`, runId: `${i}`, name, state: 'failed', batch }));
  const conf = relevantSparkConf(root === null ? [] : [[checkpointRootKey, root]]);
  expect(diagnosed('failed', { conf, queries }).job.resumesFrom).toEqual(point);
});

test('a failed run is taken for a batch only if it was read', async () => {
  const job = { id: 'etl', workloadId: '', state: 'failed', attempts: 1, repeatable: true } as const;
  const object = { kind: 'Pod', namespace: 'data', name: 'etl' };
  const run: SparkRun = { job, appId: 'spark-1', object, endedAtMs: nowMs, ui: null };
  const end = { exitCode: 1, endedAtMs: nowMs };
  const log = {
    ...end,
    appId: run.appId,
    read: async () => ({ ...end, conf: {}, exits: [], stages: [], queries: [] }),
  };
  const resumePointWith = async (archive: ReadonlyMap<string, typeof log>) => {
    const inspected = await new SparkRunInspector(60_000).inspect([run], archive, nowMs);
    return inspected.map((one) => diagnoseSparkRun(one, limits, nowMs).job.resumesFrom);
  };
  expect(await resumePointWith(new Map())).toEqual([{ kind: 'unknown' }]);
  expect(await resumePointWith(new Map([[run.appId, log]]))).toEqual([undefined]);

  // A question about another application inspects only that one.
  const inspector = new SparkRunInspector(60_000);
  await inspector.inspect([run], new Map([[run.appId, log]]), nowMs);
  await inspector.inspect([], new Map(), nowMs);
  expect(await inspector.inspect([run], new Map(), nowMs)).toMatchObject([{ isRead: true }]);
  inspector.keepOnly([]);
  expect(await inspector.inspect([run], new Map(), nowMs)).toMatchObject([{ isRead: false }]);
});

test('a page of streaming queries that comes too late does not show that there is no query', async () => {
  const late = new AbortController();
  const text = async () => {
    late.abort(new Error('no answer in time'));
    throw late.signal.reason;
  };
  const endpoint = { ui: { text, get: text }, root: '/api/v1/applications/a', signal: late.signal };
  await expect(readStreamingQueries(endpoint, [], nowMs)).rejects.toThrow('no answer in time');
});

test.each([
  [1, { state: 'failed', repeatable: false }],
  [0, { state: 'succeeded' }],
])('a run that its manager calls succeeded, and whose log has the exit code %d, is %j', async (exitCode, outcome) => {
  const job = { id: 'etl', workloadId: '', state: 'succeeded', attempts: 1, repeatable: true } as const;
  const object = { kind: 'Application', namespace: null, name: 'etl' };
  const run: SparkRun = { job, appId: 'spark-1', object, endedAtMs: nowMs, ui: null };
  const end = { exitCode, endedAtMs: nowMs };
  const log = {
    ...end,
    appId: run.appId,
    read: async () => ({ ...end, conf: {}, exits: [], stages: [], queries: [] }),
  };
  const inspected = await new SparkRunInspector(60_000).inspect([run], new Map([[run.appId, log]]), nowMs);
  expect(inspected.map((one) => diagnoseSparkRun(one, limits, nowMs).job)).toMatchObject([outcome]);
});
