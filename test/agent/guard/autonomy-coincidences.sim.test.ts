import { expect, test } from 'vitest';
import { Night } from '../../fixtures/task-stack/night.ts';
import { offers, start } from '../plan/moves-fixture.ts';
import { recordedChange } from '../recorded-change.ts';

const unmetIn = (night: Night) =>
  night.verdicts().flatMap(({ evidence }) => evidence?.conditions.flatMap(({ name, holds }) => (holds ? [] : name)));
const pagesIn = ({ watched }: Night) => watched.records.filter(({ type }) => type === 'call');

function byHand(night: Night, kind: 'instance' | 'workload', id: string, action: string): void {
  night.stack.events.push({ entity: { kind, id }, name: 'person.acted', attributes: { action } });
}

test.each([
  ['INFO Running upgrade 0038 -> 0039', 'no-migration'],
  ['OK   20240101_split_results.sql (12ms)', 'no-migration'],
  ["ERROR OOM command not allowed when used memory > 'maxmemory'", 'dependencies'],
])('a failing release that logs "%s" is not undone alone', (line, condition) => {
  const night = new Night();
  night.logs.set('api-1', line);
  night.stack.deploy('api', 'failing');
  expect(unmetIn(night.run(150))).toContain(condition);
  expect(night.watched.actions).toEqual([]);
});

test('a restart by hand that ended an earlier fault does not hold back the undo of a later release', () => {
  const night = new Night();
  night.stack.isApiBroken = true;
  night.run(330).stack.restart('api-1');
  byHand(night, 'instance', 'api-1', 'instance.restart');
  night.stack.isApiBroken = false;
  night.run(120).stack.deploy('api', 'failing');
  byHand(night, 'workload', 'api', 'workload.rollback');
  expect(night.run(120).watched.actions).toEqual(['workload.rollback api']);
});

test.each([
  ['pages if its broker restarted then', true, 1.5, 1],
  ['pages if the API goes on accepting jobs', false, 1.5, 1],
  ['is the end of demand otherwise', false, 0, 0],
])('work that stops behind an unmeasured queue %s', (_, restarts, jobsPerS, pages) => {
  const night = new Night({ without: /./ });
  if (restarts) night.stack.restart('redis-1', 1_000);
  night.stack.jobsPerS = jobsPerS;
  for (const id of ['worker-1', 'worker-2', 'worker-3']) night.stack.deaf.add(id);
  expect(pagesIn(night.run(240))).toHaveLength(pages);
});

test('a restart of the broker after which work goes on opens nothing', () => {
  const night = new Night({ without: /./ });
  night.stack.restart('redis-1', 1_000);
  expect(night.run(240).watched.summary().incidents).toEqual([]);
});

test.each([
  ['env.DB_USER', false, true],
  ['env.DB_USER', true, false],
  ['env.PORT', false, false],
])('an approved undo of %s (the queue drains: %s) returns: %s', (path, drains, returns) => {
  const changes: ReturnType<typeof recordedChange>[] = [];
  const watched = start({
    accepts: ['change.revert'],
    tamper: (source, sent) =>
      sent.map((seen) =>
        source === 'docker' && seen.kind === 'inventory'
          ? { ...seen, part: { ...seen.part, recordedChanges: [...changes] } }
          : seen,
      ),
  });
  const fields = [{ path, before: '"a"', after: '"b"' }];
  changes.push(recordedChange('worker', { atMs: watched.kernel.nowMs(), fields }));
  for (const id of ['worker-1', 'worker-2', 'worker-3']) watched.stack.deaf.add(id);
  for (let waited = 0; waited < 400 && watched.actions.length === 0; waited++) watched.run(1);
  expect(watched.actions).toEqual(['change.revert worker']);
  if (drains) watched.stack.deaf.clear();
  const stages = watched.run(120).records.map((record) => record.type === 'action' && record.experiment?.stage);
  expect(stages.includes('return')).toBe(returns);
  if (returns) expect(offers(watched.run(600)).filter(({ plan }) => plan.undoes)).toHaveLength(1);
});
