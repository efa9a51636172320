import { expect, test } from 'vitest';
import { noMovesRule } from '../../fixtures/task-stack/watch.ts';
import { nobodyAnswers, start, whyDropped } from './moves-fixture.ts';

/** Every restart may run unattended, and only playbooks propose one. */
const policy = `
version: 1
name: wide
mode: autonomous
timezone: UTC
people: { oncall: { users: ["token:local"], role: admin } }
limits:
  allowDowntime: []
  workloads: { "*": { keepHealthy: 0, capacityAtOnce: 100% } }
rules:
  - { id: all, effect: auto, evidence: queried, actions: [instance.restart, person.page], why: Nobody is awake. }
${noMovesRule}`;

function watch(without?: RegExp) {
  const cpu = new Map<string, number>();
  const watched = start({
    ...nobodyAnswers,
    policy,
    ...(without && { without }),
    tamper: (_, sent) =>
      sent.map((item) =>
        item.kind === 'metric' && item.name === 'cpu.utilization'
          ? { ...item, value: cpu.get(item.entity.id) ?? item.value }
          : item,
      ),
  });
  const { workloads } = watched.stack;
  workloads.set('db', { ...workloads.get('db')!, dataVolumes: ['data'] });
  return { watched, stack: watched.stack, cpu };
}
const unmeasured = / (call|work|queue|scrape)\./;

test.each([
  ['db-1', 'still serves'],
  ['tax-1', 'its work gets done'],
])('%s fails its check while its clients succeed: it is left running, and on-call is paged', (id, why) => {
  const { watched, stack } = watch();
  stack.set(id, { ready: false });
  expect(watched.run(600).actions).toEqual([]);
  expect(whyDropped(watched, id)).toContain(why);
  expect(watched.records.some(({ type }) => type === 'call')).toBe(true);
});

test.each(['db', 'tax'])('%s is restarted once its clients fail too', (id) => {
  const { watched, stack } = watch();
  stack.frozen.add(id);
  watched.run(15).stack.set(`${id}-1`, { ready: false });
  expect(watched.run(25).actions).toEqual([`instance.restart ${id}-1`]);
});

test.each([
  ['is busy, and has not been ready since its start', true, 0.6, []],
  ['is idle, and has not been ready since its start', true, 0.01, ['instance.restart tax-1']],
  ['spins after it has served', false, 1, ['instance.restart tax-1']],
])('an unready instance that %s', (_, isNew, ratio, actions) => {
  const { watched, stack, cpu } = watch(unmeasured);
  cpu.set('tax-1', ratio);
  stack.set('tax-1', { ready: false, ...(isNew && { startedAtMs: watched.kernel.nowMs() }) });
  expect(watched.run(130).actions).toEqual(actions);
});

test('unrelated checks that fail together restart nothing at first', () => {
  const { watched, stack } = watch(unmeasured);
  for (const id of ['db-1', 'tax-1', 'nginx-1']) stack.set(id, { ready: false });
  expect(watched.run(240).actions).toEqual([]);
  expect(watched.run(120).actions).not.toEqual([]);
});

test('a dependency whose callers fail their checks with it is restarted', () => {
  const { watched, stack } = watch(unmeasured);
  for (const id of ['db-1', 'api-1', 'nginx-1']) stack.set(id, { ready: false });
  expect(watched.run(30).actions).toEqual(['instance.restart db-1']);
});
