import { describe, expect, test } from 'vitest';
import { hourMs, minuteMs } from '../../../model/time.ts';
import { examplePolicy, GrowingCluster } from './growing-cluster.ts';

/** Reaches the limit after 45 min. */
const leak = (minutes: number) => 0.1 + 0.02 * minutes;
const restarts = ['instance.restart web-1', 'instance.restart web-2', 'instance.restart web-3'];

describe('replicas that leak together', () => {
  test.each(['memory', 'descriptors'])(
    'are renewed late and in turn each time %s leaks, and nobody is paged',
    (resource) => {
      const cluster = new GrowingCluster({ resource, used: leak, replicas: 3 }).run(125);
      expect(cluster.did().sort()).toEqual([...restarts, ...restarts, ...restarts].sort());
      expect(new Set(cluster.outcomes())).toEqual(new Set(['succeeded']));
      expect(Math.min(...cluster.actions.map(({ used }) => used))).toBeGreaterThanOrEqual(0.84);
      expect(cluster.peak).toBeLessThan(0.92);
      const gapsMs = cluster.actions.slice(1).map(({ atMs }, index) => atMs - (cluster.actions[index]?.atMs ?? 0));
      expect(Math.min(...gapsMs)).toBeGreaterThanOrEqual(10_000);
      // One for each prediction, and one for each restart.
      expect(cluster.sent()).toEqual(Array(3 + 9).fill('notice SEV4'));
      expect(cluster.records.filter((record) => record.type === 'incident' && record.state === 'blocked')).toEqual([]);
    },
  );

  test('are renewed before 85 % if there would be no time for all of them', () => {
    const policy = examplePolicy('stateless');
    const cluster = new GrowingCluster({
      resource: 'memory',
      used: (minutes) => 0.1 + 0.06 * minutes,
      replicas: 5,
      policy,
    }).run(15);
    expect(new Set(cluster.did()).size).toBe(5);
    expect(cluster.actions[0]?.used).toBeLessThan(0.8);
    expect(cluster.peak).toBeLessThan(0.95);
  });

  test('page minutes ahead if the leak returns before the change budget allows', () => {
    const cluster = new GrowingCluster({
      resource: 'memory',
      used: (minutes) => 0.1 + 0.04 * minutes,
      replicas: 3,
    }).run(40);
    expect(cluster.did().sort()).toEqual(restarts);
    const pages = cluster.notes.filter(({ kind }) => kind !== 'notice');
    expect(pages).toMatchObject([{ severity: 2, reason: { code: 'GUARD_CHANGE_BUDGET' } }]);
    expect(pages[0]?.used).toBeLessThan(0.75);
  });

  test('are renewed every time under a larger budget, without opening the breaker', () => {
    const policy = examplePolicy('stateless', 'changeBudget: { perTarget: 4 per 1h, perCluster: 12 per 1h }');
    const cluster = new GrowingCluster({
      resource: 'memory',
      used: (minutes) => 0.1 + 0.04 * minutes,
      replicas: 3,
      policy,
    }).run(80);
    expect(cluster.did()).toHaveLength(12);
    expect(cluster.sent()).not.toContain('page SEV2');
  });

  test('page at once if they are more than the change budget allows', () => {
    const cluster = new GrowingCluster({ resource: 'memory', used: leak, replicas: 8 }).run(36);
    const page = cluster.notes.findLast(({ kind }) => kind !== 'notice');
    expect(page).toMatchObject({ severity: 2, reason: { code: 'GUARD_CHANGE_BUDGET' } });
    expect(page?.used).toBeLessThan(0.75);
  });
});

describe('a restart', () => {
  test.each([0.7, 0.8, 0.84])('spares a program that levels off at %s of its limit', (level) => {
    const used = (minutes: number) => Math.min(level, leak(minutes));
    const cluster = new GrowingCluster({ resource: 'memory', used, replicas: 3 }).run(70);
    expect(cluster.did()).toEqual([]);
    expect(cluster.sent()).not.toContain('page SEV2');
  });

  test('is not planned for growth that follows the load, which pages', () => {
    const cluster = new GrowingCluster({ resource: 'memory', used: leak, load: leak, replicas: 3 }).run(44);
    expect(cluster.did()).toEqual([]);
    expect(cluster.sent()).toContain('page SEV2');
  });

  test('is planned for growth that goes on through a lull, although the load has risen overall', () => {
    const used = (minutes: number) => 0.4 + 0.03 * Math.max(0, minutes - 5);
    const load = (minutes: number) => (minutes > 9 && minutes < 11.5 ? 5 : 10 + 3 * minutes);
    const cluster = new GrowingCluster({ resource: 'descriptors', used, load, replicas: 2 }).run(24);
    expect(cluster.did().toSorted()).toEqual(restarts.slice(0, 2));
  });

  test('that frees nothing has failed', () => {
    const cluster = new GrowingCluster({ resource: 'memory', used: leak, replicas: 3, isIncurable: true }).run(44);
    expect(cluster.outcomes()[0]).toBe('failed');
    expect(cluster.outcomes()).not.toContain('succeeded');
  });

  test('that needs an approval asks and pages long before it is due, and runs once approved', () => {
    const policy = examplePolicy('ask');
    const cluster = new GrowingCluster({
      resource: 'memory',
      used: leak,
      replicas: 3,
      policy,
      approvesAfterMs: minuteMs,
    }).run(42);
    expect(cluster.notes[0]).toMatchObject({ severity: 2, text: expect.stringContaining('homeostat approve') });
    expect(cluster.notes[0]?.used).toBeLessThan(0.75);
    expect(cluster.did().sort()).toEqual(restarts);
    // The restarts of the other two replicas need approvals of their own, which the page could not yet show.
    expect(cluster.sent()).toEqual(['page SEV2', 'notice SEV4', 'notice SEV4']);
  });

  test('for a slow leak takes the quiet hour', () => {
    // It passes 82 % at hour 54 and 92 % at hour 61.5. The load is lowest from hour 57 to 60.
    const used = (minutes: number) => 0.1 + minutes / 4_500;
    const load = (minutes: number) => (Math.floor(((minutes / 60) % 24) / 3) === 3 ? 10 : 100);
    const cluster = new GrowingCluster({ resource: 'memory', used, load, replicas: 2, tickMs: 50_000 });
    const startMs = cluster.nowMs;
    const hours = cluster.run(62 * 60).actions.map(({ atMs }) => (atMs - startMs) / hourMs);
    expect(hours).toHaveLength(2);
    expect(hours.filter((hour) => hour < 57 || hour > 60)).toEqual([]);
    expect(cluster.sent()).not.toContain('page SEV2');
  });
});

describe('an only replica', () => {
  const renewal = ['workload.scale web 2', 'instance.restart web-1', 'workload.scale web 1'];

  test.each([
    ['a label', { workload: { labels: { 'homeostat.dev/surge': 'true' } } }],
    ['the policy', { policy: examplePolicy('stateless', 'allowSurge: [web]') }],
  ])('is renewed behind a second one if %s declares that safe', (_, declared) => {
    const cluster = new GrowingCluster({ resource: 'memory', used: leak, ...declared }).run(82);
    expect(cluster.did()).toEqual([...renewal, ...renewal]);
    expect(cluster.outcomes()).toEqual(['succeeded', 'succeeded']);
    expect(cluster.sent()).not.toContain('page SEV2');
  });

  test('is renewed unattended if it has run several replicas before', () => {
    const cluster = new GrowingCluster({ resource: 'memory', used: leak, replicas: 2 }).run(1);
    cluster.instances = cluster.instances.slice(0, 1);
    expect(cluster.run(42).did()).toEqual(renewal);
  });

  test('otherwise asks and pages, again after the agent has run a second one', () => {
    expect(new GrowingCluster({ resource: 'memory', used: leak }).run(44).did()).toEqual([]);
    const cluster = new GrowingCluster({ resource: 'memory', used: leak, approvesAfterMs: 5 * minuteMs }).run(74);
    expect(cluster.did()).toEqual([...renewal, ...renewal]);
    expect(cluster.notes.flatMap(({ reason }) => reason?.code ?? [])).toEqual([
      'GUARD_SECOND_REPLICA',
      'GUARD_SECOND_REPLICA',
    ]);
  });

  test('with data gets no second one, and pages', () => {
    const workload = { role: 'storage', labels: { 'homeostat.dev/surge': 'true' } } as const;
    const cluster = new GrowingCluster({ resource: 'memory', used: leak, workload }).run(44);
    expect(cluster.did()).toEqual([]);
    expect(cluster.sent()).toEqual(['page SEV2']);
  });
});
