import { expect, test } from 'vitest';
import { flinkSettings } from '../../../engines/flink/settings.ts';
import {
  checkpoint,
  type FakeFlinkState,
  flinkJobRun,
  hourMs,
  savepoint,
  startFakeFlink,
} from '../../servers/fake-flink.ts';
import { conditionText, watchFlink } from './watch.ts';

/*
 * Starts a fake Flink, for cases that take hours or many jobs. test/e2e/data-engines/flink-state.ts and
 * data-engines-flink.nightly.test.ts use a real Flink.
 */

async function startFlink(config: Record<string, string> = {}, job: object = { jar: import.meta.filename }) {
  const server = await startFakeFlink();
  const is = server.add('session', { config });
  const flink = watchFlink({ urls: [`${server.url}/session`], jobs: { counts: job } }, server.clock);
  return {
    ...flink,
    is,
    clock: server.clock,
    poll(change: Partial<FakeFlinkState> = {}) {
      Object.assign(is, change);
      return flink.poll();
    },
    prepare: (name: Parameters<typeof flink.prepare>[0], params = {}) => flink.prepare(name, 'counts', params),
  };
}

const application = { 'execution.target': 'embedded' };

test.each([
  ['application mode', application, undefined, ['job-starts-empty']],
  ['application mode with high availability', { ...application, 'high-availability.type': 'zookeeper' }, undefined, []],
  ['a session whose job has a jar', {}, undefined, []],
  ['a session whose job has none', {}, {}, ['job-is-lost']],
])("reports the JobManager's restart risks for %s, also after an agent restart", async (_, config, job, kinds) => {
  const flink = await startFlink(config, job);
  expect((await flink.poll()).restartRisks?.map(({ kind }) => kind)).toEqual(kinds);
  expect(flink.restartAgent().remembered?.restartRisks?.map(({ kind }) => kind) ?? []).toEqual(kinds);
});

test('a job in application mode is rescaled, and never stopped or submitted again', async () => {
  const flink = await startFlink(application);
  expect((await flink.poll()).jobs).toMatchObject([{ repeatable: false, restorable: false }]);
  for (const action of ['job.restart', 'job.restore', 'job.stop'] as const)
    await expect(flink.prepare(action)).rejects.toThrow('application mode');
  expect((await flink.poll()).doctor).toMatch(
    /job.restore: not offered: .*does not accept jar.*WARN .*without high availability/s,
  );
  await flink.prepare('job.rescale', { parallelism: 4 });
});

test('a job that started without its state is reported until a new savepoint is taken', async () => {
  const flink = await startFlink(application, {});
  await flink.poll();
  flink.restartAgent();
  const lost = [{ kind: 'job-state-lost', detail: 'file:/a/chk-40' }];
  const runs = [flinkJobRun('b', 'RUNNING', flink.clock.now + 1)];
  expect((await flink.poll({ runs, latest: {} })).complaints).toMatchObject(lost);
  flink.restartAgent();
  expect((await flink.poll({ latest: { restored: checkpoint(1) } })).complaints).toMatchObject(lost);
  expect((await flink.poll({ latest: { savepoint: savepoint(flink.clock.now) } })).complaints).toEqual([]);
});

test('no state is lost by a job that resumes, or that was cancelled and submitted again', async () => {
  const flink = await startFlink();
  await flink.poll();
  const resumed = flinkJobRun('b', 'RUNNING', flink.clock.now + 1);
  expect((await flink.poll({ runs: [resumed], latest: { restored: checkpoint(40) } })).kinds).toEqual([]);
  const runs = [
    { ...resumed, state: 'CANCELED', 'end-time': flink.clock.now },
    flinkJobRun('c', 'RUNNING', flink.clock.now + 1),
  ];
  expect((await flink.poll({ runs, latest: {} })).kinds).toEqual([]);
});

test('reads the restore points that an earlier release stored', async () => {
  const flink = await startFlink();
  const saved = { jid: 'a', checkpoint: 'file:/a/chk-1', savepoint: null, parallelism: 2, ranAtMs: flink.clock.now };
  flink.context.kept.write([['counts', saved]]);
  flink.restartAgent();
  expect((await flink.poll({ runs: [] })).jobs).toMatchObject([{ state: 'failed', repeatable: true }]);
});

test.each([
  ['java.lang.IllegalStateException: spoiled\n\tat java.io.Reader.read', 23, null],
  ['java.lang.IllegalStateException: spoiled', 25, 'savepointMaxAge'],
  ['java.lang.Exception: a\nCaused by: java.nio.file.FileAlreadyExistsException: /data/counts', 1, 'I/O'],
  ['redis.clients.jedis.exceptions.JedisException: Could not get a resource', 1, 'I/O'],
  ['org.apache.kafka.common.errors.TimeoutException: Expiring 1 record(s)', 1, 'I/O'],
])(
  'decides whether a job that loops on %j is restored from a savepoint %d h old',
  async (exception, hours, refusal) => {
    const flink = await startFlink();
    await flink.poll({ latest: { savepoint: savepoint(flink.clock.now + 60_000 - hours * hourMs) } });
    const { jobs, complaints, types } = await flink.poll({ exception });
    expect(types).toEqual(refusal === 'I/O' ? ['flink-io-failure'] : []);
    expect(complaints).toMatchObject([{ kind: 'job-looping', savepoint: { ageMs: hours * hourMs } }]);
    expect(jobs).toMatchObject([{ restorable: refusal === null }]);
    if (refusal === null) await flink.prepare('job.restore');
    else await expect(flink.prepare('job.restore')).rejects.toThrow(refusal);
  },
);

test.each([
  [
    'overlapped',
    [flinkJobRun('a', 'RUNNING', 1), flinkJobRun('b', 'FAILED', 2, 3)],
    ['counts running', 'counts#b failed'],
  ],
  [
    'overlapped, the older failing',
    [flinkJobRun('a', 'FAILED', 1, 3), flinkJobRun('b', 'RUNNING', 2)],
    ['counts failed', 'counts#b running'],
  ],
  ['followed each other', [flinkJobRun('a', 'FAILED', 1, 2), flinkJobRun('b', 'RUNNING', 3)], ['counts running']],
  [
    'were a blue-green deployment',
    [flinkJobRun('a', 'CANCELED', 1, 3), flinkJobRun('b', 'RUNNING', 2)],
    ['counts running'],
  ],
])('lists the jobs for runs with the same name that %s', async (_, runs, expected) => {
  const { jobs = [] } = await (await startFlink()).poll({ runs });
  expect(jobs.map(({ id, state }) => `${id} ${state}`)).toEqual(expected);
  expect(jobs.some(({ repeatable }) => repeatable)).toBe(expected.length === 1);
});

test.each([
  ['STREAMING', [0.99, 0.8], ['job-saturated']],
  ['STREAMING', [0.99, 0.1], ['flink-data-skew']],
  ['STREAMING', [0, 0.99], ['flink-data-skew']],
  ['BATCH', [0.99, 0.1], []],
  ['STREAMING', [0.6, 0.6], []],
  ['BATCH', [0.99, 0.99], []],
])('a %s job whose subtasks are busy for %j', async (type, busyRatios, kinds) => {
  const flink = await startFlink();
  await flink.poll({ type, busyRatios });
  const found = await flink.poll();
  expect([...found.kinds, ...found.types]).toEqual(kinds);
});

test('skew is advisory, unless the job has another fault', async () => {
  const flink = await startFlink();
  await flink.poll({ busyRatios: [0.99, 0.1] });
  expect((await flink.poll()).conditions).toMatchObject([{ type: 'flink-data-skew', advisory: true }]);
  const failing = await flink.poll({
    latest: { completed: checkpoint(1), failed: { id: 9 } },
  });
  expect([failing.kinds, failing.types]).toEqual([['checkpoints-fail'], ['flink-data-skew']]);
  expect(failing.conditions![0]).not.toHaveProperty('advisory');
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

test("a TaskManager's last-seen time is its last heartbeat, however long Flink still lists it", async () => {
  const flink = await startFlink();
  const heardAtMs = flink.clock.now;
  await flink.poll({ heartbeatAtMs: heardAtMs });
  expect((await flink.poll({ hasTaskManager: false })).complaints).toMatchObject([{ kind: 'unheard', heardAtMs }]);
});

test('a TaskManager that Flink itself released is not reported missing', async () => {
  const flink = await startFlink({ 'high-availability.cluster-id': 'application_1700000000000_0001' });
  await flink.poll();
  expect((await flink.poll({ hasTaskManager: false })).kinds).toEqual([]);
});

test('a dead standby JobManager is down', async () => {
  const server = await startFakeFlink();
  const standby = await startFakeFlink();
  server.add('a');
  standby.add('a');
  const flink = watchFlink({ urls: [`${server.url}/a`, `${standby.url}/a`] }, server.clock);
  expect((await flink.poll()).kinds).toEqual([]);
  standby.clusters.clear();
  expect((await flink.poll()).identities?.filter(({ endpoint }) => !endpoint?.isUp)).toMatchObject([
    { entity: { id: new URL(standby.url).host }, endpoint: { kind: 'JobManager' } },
  ]);
});

test('a failed job shows its deepest cause, without secrets or control characters, and why it stays down', async () => {
  const exception = [
    'org.apache.flink.runtime.JobException: Recovery is suppressed',
    `Caused by: java.sql.SQLException: \u001b[2J${'x '.repeat(120)}postgres://app:hunter2hunter2hunter2@db/a`,
    '\tSuppressed: java.lang.Exception: on close',
    '\tCaused by: java.lang.Exception: not this',
  ].join('\n');
  const flink = await startFlink({}, {});
  const text = conditionText(await flink.poll({ runs: [flinkJobRun('a', 'FAILED', 1, 2)], exception }));
  expect(text).toMatch(/root exception is java.sql.SQLException.*\n.*not restarted: no `jar`/);
  for (const hidden of ['hunter', '\u001b', 'not this']) expect(text).not.toContain(hidden);
});

test('jobs with the same name keep their ids when the other ends, on resubmission, and across agent restarts', async () => {
  const flink = await startFlink();
  const idsOf = async (...runs: FakeFlinkState['runs']) =>
    (await flink.poll({ runs })).jobs?.map(({ id, state }) => `${id} ${state}`);
  expect(await idsOf(flinkJobRun('a', 'RUNNING', 1), flinkJobRun('b', 'RUNNING', 2))).toEqual([
    'counts running',
    'counts#b running',
  ]);
  expect(await idsOf(flinkJobRun('a', 'CANCELED', 1, 9), flinkJobRun('b', 'RUNNING', 2))).toEqual(['counts#b running']);
  flink.restartAgent();
  expect(await idsOf(flinkJobRun('b', 'FAILED', 2, 20))).toEqual(['counts#b failed']);
  expect(await idsOf(flinkJobRun('b', 'FAILED', 2, 20), flinkJobRun('c', 'RUNNING', 21))).toEqual(['counts#b running']);
  expect(await idsOf(flinkJobRun('c', 'RUNNING', 21))).toEqual(['counts#b running']);
});

test('the new version of a blue-green deployment takes over the id', async () => {
  const flink = await startFlink();
  await flink.poll({ runs: [flinkJobRun('a', 'RUNNING', 1), flinkJobRun('b', 'RUNNING', 100)] });
  const { jobs } = await flink.poll({ runs: [flinkJobRun('a', 'FINISHED', 1, 110), flinkJobRun('b', 'RUNNING', 100)] });
  expect(jobs).toMatchObject([{ id: 'counts', state: 'running', repeatable: true }]);
});

test('120 jobs take less than half of the call budget, and a failure still shows at the next poll', async () => {
  const server = await startFakeFlink();
  const runs = Array.from({ length: 120 }, (_, i) => ({ ...flinkJobRun(`j${i}`, 'RUNNING', 1), name: `job-${i}` }));
  server.add('a', { runs });
  const flink = watchFlink({ urls: [`${server.url}/a`] }, server.clock);
  for (let i = 0; i < 20; i += 1) await flink.poll(3_000);
  expect(flink.calls()).toBeLessThan(3_000);
  await flink.poll(3_000);
  runs[7]!.state = 'FAILED';
  expect((await flink.poll(3_000)).jobs?.filter(({ state }) => state === 'failed')).toMatchObject([{ id: 'job-7' }]);
});

test.each([
  [{}, 'urls'],
  [{ kubernetes: { restUrl: '{name}:8081' } }, 'kubernetes.restUrl'],
  [{ yarn: {} }, 'yarn.resourceManagers'],
])('the settings %j are refused at %s', (given, path) => {
  expect(flinkSettings.safeParse(given).error?.issues.map((one) => one.path.join('.'))).toEqual([path]);
});
