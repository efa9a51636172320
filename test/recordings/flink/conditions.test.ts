import { beforeAll, expect, test } from 'vitest';
import { checkpoint, type FakeFlinkState, flinkJobRun, savepoint, startFakeFlink } from '../../servers/fake-flink.ts';
import { type FakeFlow, flowResponses } from '../../servers/fake-flink-flow.ts';
import { faked, recorded, reported, testConditions } from '../harness/condition-cases.ts';
import { leadingCauses } from '../harness/leading-causes.ts';
import { replay, watchFakes } from '../harness/replay.ts';
import { failingJobs, healthyJobs, runningJobs } from './jobs.ts';

// A replay samples at other moments, and so may ask about the failed checkpoint next to the recorded one.
beforeAll(
  () =>
    replay('flink/jobs-running', async ({ exchanges, ...recording }) => {
      const neighbours = Object.entries(exchanges).flatMap(([request, responses]) =>
        [-1, 1].map((step) => [
          request.replace(/(?<=checkpoints\/details\/)\d+$/, (id) => `${Number(id) + step}`),
          responses,
        ]),
      );
      return { ...recording, exchanges: { ...Object.fromEntries(neighbours), ...exchanges } };
    }),
  180_000,
);

const job = (recording: string, name: string) =>
  recorded(`flink/jobs-${recording}`, `the job ${name}`, { phase: 'start', entity: new RegExp(`(^|/)${name}$`) });
const running = (fault: string, alike: string) => [job('running', fault), job('running', alike)] as const;
const failing = (fault: string, alike: string) => [job('failing', fault), job('failing', alike)] as const;
const without = (server: string) => recorded('flink/jobs-failing', `a killed ${server}`, { phase: `no ${server}` });

interface Moment extends Partial<FakeFlinkState> {
  readonly flow?: FakeFlow;
  readonly application?: object;
  readonly isDown?: boolean;
}

/** Watches a fake Flink on a fake YARN for 200 s. */
function fake(title: string, momentAt: (second: number, beganAtMs: number) => Moment) {
  return faked('the lab cannot stage it yet', title, async () => {
    const server = await startFakeFlink();
    const id = 'application_1_0001';
    const listed = {
      id,
      name: 'orders',
      user: 'etl',
      queue: 'default',
      applicationType: 'Apache Flink',
      progress: 100,
    };
    const config = { integrations: [{ kind: 'flink', yarn: { resourceManagers: [server.url] } }] };
    const findings = await watchFakes(config, async (time) => {
      const startedTime = Date.now();
      for (let second = 10; second <= 200; second += 10) {
        const { flow = {}, application, isDown, more, ...state } = momentAt(second, startedTime);
        server.clock.now = Date.now();
        server.applications[0] = { ...listed, state: 'RUNNING', finalStatus: 'UNDEFINED', startedTime, ...application };
        server.add(id, { ...state, more: { ...flowResponses(flow, second, Date.now()), ...more } });
        if (isDown) server.clusters.clear();
        await time.advance(10_000);
      }
    });
    return findings.signals();
  });
}

const ended = (finalStatus: string) => (_: number, finishedTime: number) => ({
  application: { state: 'FINISHED', finalStatus, finishedTime },
});
const collecting = (ratio: number) => (s: number) => ({
  flow: { busyIn: '"t" Id=1 RUNNABLE\n\tat Shop.store(Shop.java:7)', gcMs: 1_000 * ratio * s },
});
const declined = (id: number) => () => ({
  latest: { completed: checkpoint(40), failed: { id, failure_message: 'Checkpoint was declined.' } },
});
const counted = (completed: number, failed: number) => ({
  more: { '/jobs/J/checkpoints': { latest: { completed: checkpoint(40) }, counts: { completed, failed } } },
});
/** The checkpoints are dated a quarter of an hour apart for each second. */
const sized = (s: number, gibibytes: number) => ({
  latest: { completed: { ...checkpoint(s), trigger_timestamp: 900_000 * s, state_size: gibibytes * 2 ** 30 } },
});
const rerun = (latest: object) => (s: number, beganAtMs: number) =>
  s < 60 ? {} : { runs: [flinkJobRun('b', 'RUNNING', beganAtMs + 45_000)], latest };

testConditions('flink', {
  'flink-data-skew': running('skew', 'slow-sink'),
  'flink-slow-sink': running('slow-sink', 'shared-quota'),
  'job-saturated': running('shared-quota', 'slow-sink'),
  'flink-operator-hung': running('hung-sink', 'quiet'),
  'flink-idle-input': running('idle-partition', 'with-idleness'),
  'job-behind': running('idle-partition', 'healthy'),
  'flink-watermark-stalled': running('no-watermarks', 'no-event-time'),
  'flink-watermark-future': running('future', 'late'),
  'flink-late-records': running('late', 'with-idleness'),
  'flink-sink-not-committing': running('never-commits', 'exactly-once'),
  'flink-offset-commits-fail': running('commits-fail', 'never-commits'),
  'flink-checkpoint-expired': running('slow-snapshot', 'storage'),
  'flink-checkpoint-storage': running('storage', 'slow-snapshot'),
  'checkpoints-fail': running('storage', 'never-commits'),
  'flink-job-exception': failing('failed', 'commit-kept'),
  'job-looping': failing('looping', 'flaky'),
  'flink-frequent-restarts': failing('flaky', 'commit-kept'),
  'flink-io-failure': failing('io-failure', 'looping'),
  'flink-commit-lost': failing('commit-lost', 'commit-kept'),
  'flink-no-slots': failing('no-slots', 'stuck'),
  'job-waiting': failing('no-slots', 'flaky'),
  'flink-task-stuck': failing('stuck', 'no-slots'),
  'flink-poison-record': failing('poison', 'looping'),
  'flink-out-of-memory': failing('out-of-memory', 'too-large'),
  'flink-missing-class': failing('missing-class', 'io-failure'),
  'flink-disk-full': failing('disk-full', 'io-failure'),
  'flink-access-denied': failing('denied', 'topic-missing'),
  'flink-transaction-failed': failing('long-timeout', 'commit-kept'),
  'flink-record-too-large': failing('too-large', 'long-timeout'),
  'flink-offset-missing': failing('offset-missing', 'topic-missing'),
  'flink-topic-missing': failing('topic-missing', 'denied'),
  'flink-source-disconnected': [without('broker'), job('running', 'quiet')],
  unheard: [
    reported('flink/jobs-failing', 'a killed TaskManager', 'no TaskManager'),
    reported('flink/jobs-failing', 'a killed broker', 'no broker'),
  ],
  'flink-deployment-failed': [
    fake('a failed application', ended('FAILED')),
    fake('a finished one', ended('SUCCEEDED')),
  ],
  'flink-unreachable': [
    fake('a cluster that stops answering', (s) => ({ isDown: s > 30 })),
    fake('a failover', (s) => ({ isDown: s > 30 && s < 70 })),
  ],
  'flink-gc-pressure': [fake('60 % of pauses', collecting(0.6)), fake('10 % of pauses', collecting(0.1))],
  'flink-checkpoint-declined': [fake('two in a row', declined(42)), fake('a single one', declined(41))],
  'flink-checkpoint-not-triggered': [
    fake('only failures', (s) => counted(1, s)),
    fake('failures among successes', (s) => counted(s, s)),
  ],
  'flink-state-growth': [
    fake('two days of growth', (s) => sized(s, s)),
    fake('state that a window clears', (s) => sized(s, 1 + (s % 90))),
  ],
  'job-state-lost': [
    fake('a new run without state', rerun({})),
    fake('one from a savepoint', rerun({ restored: savepoint(1) })),
  ],
  'flink-network-buffers': [
    fake('its exception', () => ({ exception: 'java.io.IOException: Insufficient number of network buffers' })),
    job('failing', 'out-of-memory'),
  ],
  'flink-state-incompatible': [
    fake('its exception', () => ({ exception: 'org.apache.flink.util.StateMigrationException: incompatible' })),
    job('failing', 'looping'),
  ],
});

test('each job that runs keeps its cause, and an open transaction is not merged into the idle input that it causes', async () => {
  const { blocked, ...own } = runningJobs;
  const found = await leadingCauses('flink/jobs-running');
  expect(found).toMatchObject({ ...own, 'g-blocked': blocked });
  const quiet = ['blocked', ...healthyJobs, ...healthyJobs.map((name) => `g-${name}`)];
  expect(quiet.filter((id) => id in found)).toEqual([]);
});

test('each job that fails keeps its cause', async () => {
  expect(await leadingCauses('flink/jobs-failing')).toEqual(failingJobs);
});

test('a job in a restart loop keeps one incident between its restarts', async () => {
  const { findings, period } = await replay('flink/jobs-failing');
  const jobs = findings
    .before(period('start')[1])
    .incidents()
    .map(({ entity }) => entity.id);
  expect(jobs.toSorted()).toEqual(Object.keys(failingJobs).sort());
});
