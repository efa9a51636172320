import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import type { IntegrationContext } from '../../../agent/integration.ts';
import { openFlink } from '../../../engines/flink/flink.ts';
import { settings } from '../../../engines/flink/settings.ts';
import { keptInMemory } from '../kept.ts';

/* A stand-in with the answers of Flink 2.3, for what takes hours or an operator. test/e2e/data-engines/flink-state.ts uses a real one. */

const hourMs = 3_600_000;
const runOf = (jid: string, state: string, start: number, end = -1) => ({
  jid,
  name: 'counts',
  state,
  'start-time': start,
  'end-time': end,
});
const checkpoint = (id: number) => ({ id, is_savepoint: false, external_path: `file:/a/chk-${id}`, state_size: 9 });
const savepoint = (atMs: number) => ({
  id: 2,
  is_savepoint: true,
  external_path: 'file:/sp-1',
  trigger_timestamp: atMs,
});

const calmCluster = () => ({
  now: 100 * hourMs,
  runs: [runOf('a', 'RUNNING', 1)],
  latest: { completed: checkpoint(40) } as object,
  type: 'STREAMING',
  busyRatios: [0.1, 0.1],
  exception: null as string | null,
  heartbeatAtMs: null as number | null,
  hasTaskManager: true,
  sent: null as unknown,
});

function answersOf(is: ReturnType<typeof calmCluster>, config: Record<string, string>): Record<string, object> {
  const busy = (ratio: number) => ({ metrics: { 'accumulated-busy-time': ratio * is.now } });
  return {
    '/jobs/overview': { jobs: is.runs },
    '/jobmanager/config': Object.entries(config).map(([key, value]) => ({ key, value })),
    '/taskmanagers': {
      taskmanagers: is.hasTaskManager
        ? [
            {
              path: 'pekko://flink@127.0.0.2:1/',
              freeSlots: 2,
              slotsNumber: 4,
              timeSinceLastHeartbeat: is.heartbeatAtMs ?? is.now,
            },
          ]
        : [],
    },
    '/jobs/J': {
      now: is.now,
      'job-type': is.type,
      schedulerType: 'Adaptive',
      vertices: [
        { id: 'v', name: 'count', parallelism: 2, maxParallelism: 8, ...busy(is.busyRatios[0]! + is.busyRatios[1]!) },
      ],
    },
    '/jobs/J/vertices/v': { subtasks: is.busyRatios.map(busy) },
    '/jobs/J/checkpoints': { latest: is.latest },
    '/jobs/J/resource-requirements': { v: { parallelism: { lowerBound: 2, upperBound: 2 } } },
    '/jobs/J/exceptions': {
      exceptionHistory: { entries: Array(is.exception ? 6 : 0).fill({ stacktrace: is.exception, timestamp: is.now }) },
    },
  };
}

async function startFlink(config: Record<string, string> = {}, job: object = { jar: import.meta.filename }) {
  const is = calmCluster();
  const server = createServer(async (request, response) => {
    if (request.method === 'PUT') is.sent = await json(request);
    response.end(
      JSON.stringify(answersOf(is, config)[request.url!.replace(/^\/jobs\/\w\b/, '/jobs/J').split('?')[0]!]),
    );
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close().closeAllConnections());
  const context = {
    clock: { nowMs: () => is.now },
    calls: { take: () => true },
    kept: keptInMemory(),
    pathOf: (path: string) => path,
  } as unknown as IntegrationContext;
  const urls = [`http://127.0.0.1:${(server.address() as AddressInfo).port}`];
  const open = () => openFlink(settings.parse({ urls, jobs: { counts: job } }), context);
  let flink = open();
  const signal = AbortSignal.timeout(50_000);
  return {
    is,
    context,
    restartAgent: () => (flink = open()),
    async poll(change: Partial<typeof is> = {}) {
      Object.assign(is, { now: is.now + 30_000 }, change);
      const { part } = await flink.look(signal);
      return { ...part, kinds: part.complaints?.map(({ kind }) => kind) };
    },
    prepare: (name: 'job.rescale' | 'job.restore' | 'job.restart', params = {}) =>
      flink.hands[name]!.prepare({
        spec: { name, target: { kind: 'job', id: 'counts' }, params },
        signal,
      } as never),
  };
}

const application = { 'execution.target': 'embedded' };

test.each([
  ['application mode', application, undefined, ['job-starts-empty']],
  ['application mode with high availability', { ...application, 'high-availability.type': 'zookeeper' }, undefined, []],
  ['a session whose job has a jar', {}, undefined, []],
  ['a session whose job has none', {}, {}, ['job-is-lost']],
])('what a restart of the JobManager risks in %s, also for the next agent', async (_, config, job, kinds) => {
  const flink = await startFlink(config, job);
  expect((await flink.poll()).restartRisks?.map(({ kind }) => kind)).toEqual(kinds);
  expect(flink.restartAgent().remembered?.restartRisks?.map(({ kind }) => kind) ?? []).toEqual(kinds);
});

test('a job in application mode is never submitted again', async () => {
  const flink = await startFlink(application);
  expect((await flink.poll()).jobs).toMatchObject([{ repeatable: false, restorable: false }]);
  await expect(flink.prepare('job.restart')).rejects.toThrow('application mode');
});

test('a job that began without its state is reported until a savepoint accepts that', async () => {
  const flink = await startFlink(application, {});
  await flink.poll();
  flink.restartAgent();
  const lost = [{ kind: 'job-state-lost', detail: 'file:/a/chk-40' }];
  const runs = [runOf('b', 'RUNNING', flink.is.now + 1)];
  expect((await flink.poll({ runs, latest: {} })).complaints).toMatchObject(lost);
  flink.restartAgent();
  expect((await flink.poll({ latest: { restored: checkpoint(1) } })).complaints).toMatchObject(lost);
  expect((await flink.poll({ latest: { savepoint: savepoint(flink.is.now) } })).complaints).toEqual([]);
});

test('no state is lost by a job that resumes, or that was cancelled and submitted again', async () => {
  const flink = await startFlink();
  await flink.poll();
  const resumed = runOf('b', 'RUNNING', flink.is.now + 1);
  expect((await flink.poll({ runs: [resumed], latest: { restored: checkpoint(40) } })).kinds).toEqual([]);
  const runs = [{ ...resumed, state: 'CANCELED', 'end-time': flink.is.now }, runOf('c', 'RUNNING', flink.is.now + 1)];
  expect((await flink.poll({ runs, latest: {} })).kinds).toEqual([]);
});

test('reads the saved states that an earlier release kept', async () => {
  const flink = await startFlink();
  const saved = { jid: 'a', checkpoint: 'file:/a/chk-1', savepoint: null, parallelism: 2, ranAtMs: flink.is.now };
  flink.context.kept.write([['counts', saved]]);
  flink.restartAgent();
  expect((await flink.poll({ runs: [] })).jobs).toMatchObject([{ state: 'failed', repeatable: true }]);
});

test.each([
  ['java.lang.IllegalStateException: spoiled\n\tat java.io.Reader.read', 23, null],
  ['java.lang.IllegalStateException: spoiled', 25, 'savepointMaxAge'],
  ['java.lang.Exception: a\nCaused by: java.nio.file.FileAlreadyExistsException: /data/counts', 1, 'I/O'],
  ['org.apache.kafka.common.errors.TimeoutException: Expiring 1 record(s)', 1, 'I/O'],
])('whether a job that loops on %j goes back %d h', async (exception, hours, refusal) => {
  const flink = await startFlink();
  await flink.poll({ latest: { savepoint: savepoint(flink.is.now + 60_000 - hours * hourMs) } });
  const { jobs, complaints } = await flink.poll({ exception });
  expect(complaints).toMatchObject([{ kind: 'job-looping', savepoint: { ageMs: hours * hourMs } }]);
  expect(jobs).toMatchObject([{ restorable: refusal === null }]);
  if (refusal === null) await flink.prepare('job.restore');
  else await expect(flink.prepare('job.restore')).rejects.toThrow(refusal);
});

test.each([
  ['overlapped', [runOf('a', 'RUNNING', 1), runOf('b', 'FAILED', 2, 3)], ['counts running', 'counts#b failed']],
  [
    'overlapped, the older failing',
    [runOf('a', 'FAILED', 1, 3), runOf('b', 'RUNNING', 2)],
    ['counts failed', 'counts#b running'],
  ],
  ['followed each other', [runOf('a', 'FAILED', 1, 2), runOf('b', 'RUNNING', 3)], ['counts running']],
  ['were a blue-green deployment', [runOf('a', 'CANCELED', 1, 3), runOf('b', 'RUNNING', 2)], ['counts running']],
])('runs of one name that %s', async (_, runs, expected) => {
  const { jobs = [] } = await (await startFlink()).poll({ runs });
  expect(jobs.map(({ id, state }) => `${id} ${state}`)).toEqual(expected);
  expect(jobs.some(({ repeatable }) => repeatable)).toBe(expected.length === 1);
});

test.each([
  ['STREAMING', [0.99, 0.1], ['job-saturated']],
  ['STREAMING', [0.6, 0.6], []],
  ['BATCH', [0.99, 0.99], []],
])('a %s job whose subtasks are busy for %j', async (type, busyRatios, kinds) => {
  const flink = await startFlink();
  await flink.poll({ type, busyRatios });
  expect((await flink.poll()).kinds).toEqual(kinds);
});

const operator = { 'kubernetes.jobmanager.annotations': 'flinkdeployment.flink.apache.org/generation:2' };

test.each([
  ['has an autoscaler', { 'job.autoscaler.enabled': 'true' }, {}, 'autoscaler'],
  ['is run by the operator', operator, {}, 'autoscaler'],
  ['has no checkpoint', {}, { latest: {} }, 'checkpoint'],
])('a job that %s is not rescaled', async (_, config, change, refusal) => {
  const flink = await startFlink(config);
  expect((await flink.poll(change)).jobs).toMatchObject([{ parallelism: 2, parallelismMax: 2 }]);
  await expect(flink.prepare('job.rescale', { parallelism: 4 })).rejects.toThrow(refusal);
});

test('a rescale keeps the lower bound', async () => {
  const flink = await startFlink(operator, { autoscaled: false });
  await (await flink.prepare('job.rescale', { parallelism: 4 }))();
  expect(flink.is.sent).toEqual({ v: { parallelism: { lowerBound: 2, upperBound: 4 } } });
  await expect(flink.prepare('job.rescale', { parallelism: 1 })).rejects.toThrow('lower bound');
});

test('a TaskManager was last heard at its last heartbeat, however long Flink lists it', async () => {
  const flink = await startFlink();
  const heardAtMs = flink.is.now;
  await flink.poll({ heartbeatAtMs: heardAtMs });
  expect((await flink.poll({ hasTaskManager: false })).complaints).toMatchObject([{ kind: 'unheard', heardAtMs }]);
});
