import { expect, test } from 'vitest';
import { decideVerdict } from '../../../../agent/guard/decide.ts';
import { checkResumePoints } from '../../../../agent/guard/limits/resume-point.ts';
import type { ActionSpec } from '../../../../model/actions.ts';
import type { Job, ResumePoint } from '../../../../model/cluster/job.ts';
import type { Inventory } from '../../../../model/inventory.ts';
import { guardContextFor } from '../expected-checks.ts';
import { actionOn, guardInputFor, noonMs, testApproval, testCluster, verdictFor } from '../fixture.ts';

const dayMs = 24 * 3_600_000;
const aged = (ageMs: number, path = 'chk-7'): ResumePoint => ({ kind: 'checkpoint', path, takenAtMs: noonMs - ageMs });
const empty = { resumesFrom: { kind: 'nothing' } } as const;
const restart = actionOn('job.restart', 'job-1');
const restartWorker = actionOn('instance.restart', 'worker-1');

const caseOf = (action: ActionSpec, job: Partial<Job>, more: Partial<Inventory> = {}) => ({
  actions: [action],
  facts: { inventory: testCluster({ jobs: [{ ...testCluster().jobs[0]!, ...job }], ...more }) },
});
const checksOf = (...given: Parameters<typeof caseOf>) =>
  decideVerdict(guardInputFor(caseOf(...given))).checks.filter(({ name }) => name === 'resumePoint');

test.each<[string, string, Partial<Job>]>([
  ['resumes-from-nothing', 'ask', empty],
  ['resumes-from-unknown', 'ask', { resumesFrom: { kind: 'unknown' } }],
  ['resumes-from-undated', 'ask', { resumesFrom: { kind: 'savepoint', path: 'a', takenAtMs: null } }],
  ['resumes-from-old', 'ask', { resumesFrom: aged(dayMs + 1) }],
  ['resumes-from', 'auto', { resumesFrom: aged(dayMs) }],
  ['resumes-from-old', 'ask', { resumesFrom: aged(1_001), resumeMaxAgeMs: 1_000 }],
])('the restart of a job that %s: %s', (code, effect, job) => {
  expect(checksOf(restart, job)).toMatchObject([{ effect, why: { code } }]);
  expect(verdictFor(caseOf(restart, job))).toBe(effect === 'ask' ? 'ask resumePoint' : 'auto any');
  expect(verdictFor({ ...caseOf(restart, job), approval: testApproval() })).toBe('auto any');
});

test.each([
  actionOn('job.rescale', 'job-1', { parallelism: 4 }),
  actionOn('job.restore', 'job-1'),
  actionOn('job.restart-tasks', 'job-1'),
  actionOn('job.stop', 'job-1'),
  restartWorker,
  actionOn('instance.stop', 'worker-1'),
  actionOn('workload.scale', 'worker', { to: 5 }),
  actionOn('node.drain', 'node-1'),
])('$name needs an approval only if the job would lose its state', (action) => {
  expect(checksOf(action, empty)).toMatchObject([{ effect: 'ask', code: 'GUARD_RESUME_POINT' }]);
  expect(checksOf(action, { resumesFrom: aged(1) })).toMatchObject([{ ok: true }]);
  expect(checksOf(action, {})).toEqual([]);
});

test('a restore is judged by its savepoint, and a restart by the checkpoint', () => {
  const job = { resumesFrom: aged(-5), restoresFrom: aged(2 * dayMs, 'sp-1') };
  expect(checksOf(actionOn('job.restore', 'job-1'), job)).toMatchObject([
    { ok: false, why: { values: { path: 'sp-1', ageMs: 2 * dayMs, maxAgeMs: dayMs } } },
  ]);
  expect(checksOf(restart, job)).toMatchObject([{ ok: true, why: { values: { path: 'chk-7', ageMs: 0 } } }]);
});

test('a stop that saves the state loses nothing, but a kill does', () => {
  expect(checksOf(actionOn('job.stop', 'job-1'), { ...empty, savesOnStop: true })).toEqual([]);
  expect(checksOf(actionOn('job.kill', 'job-1'), { ...empty, savesOnStop: true })).toHaveLength(1);
});

test('a plan that does not interrupt the job is not checked', () => {
  expect(checksOf(actionOn('job.move', 'job-1', { queue: 'other' }), empty)).toEqual([]);
  expect(checksOf(restart, { ...empty, id: 'job-2' })).toEqual([]);
  expect(checksOf(actionOn('instance.restart', 'broker-1'), { ...empty, id: 'broker-1' })).toEqual([]);
  expect(checksOf(restartWorker, { ...empty, state: 'failed' })).toEqual([]);
});

test.each([
  ['runs-on', 'worker-1', 1],
  ['runs-on', 'worker-2', 0],
  ['depends-on', 'worker-1', 0],
] as const)('a job without a workload that %s %s is checked %i times', (kind, id, count) => {
  const edges = [{ kind, from: restart.target, to: { kind: 'instance', id } }] as const;
  expect(checksOf(restartWorker, { ...empty, workloadId: '' }, { edges })).toHaveLength(count);
});

test('a process that is down or silent is replaced without approval', () => {
  const instances = testCluster().instances.map((one) => ({ ...one, state: 'stopped' as const }));
  const reported = (kind: string, id: string) => ({
    complaints: [{ kind, entity: { kind: 'instance', id } }] as never,
  });
  expect(checksOf(restartWorker, empty, { instances })).toEqual([]);
  expect(checksOf(restartWorker, empty, reported('unheard', 'worker-1'))).toEqual([]);
  expect(checksOf(restartWorker, empty, reported('unheard', 'worker-2'))).toHaveLength(1);
  expect(checksOf(restartWorker, empty, reported('job-behind', 'worker-1'))).toHaveLength(1);
});

test.each([
  ['unknown', 'worker-1', 'auto any'],
  ['unknown', 'broker-1', 'ask resumePoint'],
  ['nothing', 'worker-1', 'ask resumePoint'],
] as const)('worker-1 restarts under a job that resumes from %s, while %s is unhealthy: %s', (kind, id, verdict) => {
  const { actions, facts } = caseOf(restartWorker, { resumesFrom: { kind } });
  expect(verdictFor({ actions, facts: { ...facts, unhealthyInstances: new Set([id]) } })).toBe(verdict);
});

test('edges of other entities with the same ids do not count', () => {
  const edges = [
    { kind: 'runs-on', from: { kind: 'workload', id: 'job-1' }, to: restartWorker.target },
    { kind: 'runs-on', from: { kind: 'job', id: 'job-2' }, to: restartWorker.target },
    { kind: 'runs-on', from: restart.target, to: { kind: 'node', id: 'worker-1' } },
  ] as const;
  expect(checksOf(restartWorker, { ...empty, workloadId: '' }, { edges })).toEqual([]);
});

test('each reason names the job', () => {
  const points: ResumePoint[] = [empty.resumesFrom, { kind: 'savepoint', path: 'a', takenAtMs: null }];
  expect(points.flatMap((resumesFrom) => checksOf(restart, { resumesFrom })).map(({ why }) => why.values)).toEqual([
    { job: 'job-1' },
    { job: 'job-1', path: 'a' },
  ]);
});

test('of several processes that end, only those of the job count', () => {
  const runsOn = (job: string, id: string) =>
    ({ kind: 'runs-on', from: { kind: 'job', id: job }, to: { kind: 'instance', id } }) as const;
  const edges = [runsOn('job-1', 'worker-1'), runsOn('job-2', 'broker-1')];
  const { facts } = caseOf(restart, { resumesFrom: { kind: 'unknown' }, workloadId: '' }, { edges });
  const actions = [actionOn('node.drain', 'node-1'), actionOn('instance.restart', 'gone')];
  const countWhileUnhealthy = (id: string) =>
    checkResumePoints(guardContextFor({ actions, facts: { ...facts, unhealthyInstances: new Set([id]) } })).length;
  expect(['broker-1', 'worker-1'].map(countWhileUnhealthy)).toEqual([1, 0]);
});

test('a stateless job beside a stateful one is not checked, nor is a silent process among other complaints', () => {
  const job = testCluster().jobs[0]!;
  expect(checksOf(restartWorker, {}, { jobs: [job, { ...job, ...empty, id: 'job-2' }] })).toHaveLength(1);
  const complaints = ['job-behind', 'unheard'].map((kind) => ({ kind, entity: restartWorker.target })) as never;
  expect(checksOf(restartWorker, empty, { complaints })).toEqual([]);
});
