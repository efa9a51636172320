import { describe, expect, test } from 'vitest';
import { policyWith } from '../guard/fixture.ts';
import { examplePolicy, GrowingCluster } from './growing-cluster.ts';

const hours = (count: number) => 60 * count;
/** Full after 60 h. */
const filling = (minutes: number) => 0.1 + minutes / 4_000;
const slowDisk = { resource: 'disk', used: filling, tickMs: 55_000 };
const leak = (minutes: number) => 0.1 + 0.02 * minutes;

describe('the time left', () => {
  test.each([
    ['with a monitoring server alone', { trust: 'queried' }],
    ['if the policy denies the plan', {}],
    ['in mode observe', { policy: examplePolicy('watch') }],
  ] as const)('sends one notice, one page, and one more when the disk is full, %s', (_, given) => {
    const cluster = new GrowingCluster({ ...slowDisk, ...given }).run(hours(52));
    expect(cluster.sent()).toEqual(['notice SEV4']);
    expect(cluster.run(hours(5)).sent()).toEqual(['notice SEV4', 'page SEV2']);
    expect(cluster.run(hours(6)).sent()).toEqual(['notice SEV4', 'page SEV2', 'page SEV2']);
    expect(cluster.did()).toEqual([]);
  });

  test('pages with what runs out, when, why and what to do', () => {
    const { notes } = new GrowingCluster({ resource: 'inodes', used: leak, trust: 'queried' }).run(40);
    expect(notes).toMatchObject([{ severity: 2, title: 'INC-0001: node-1 will run out of inodes' }]);
    expect(notes[0]?.text).toMatch(/limit in \d+ min \(.*\n.* a minute for \d+ min.*\nCause: /);
    expect(notes[0]?.text).toMatch(/\nTo do: .*\nFind the directory/s);
  });

  test('neither pages nor notifies on pushed telemetry', () => {
    const cluster = new GrowingCluster({ resource: 'memory', used: leak, replicas: 3, trust: 'pushed' }).run(50);
    expect(cluster.records.some(({ type }) => type === 'incident')).toBe(true);
    expect([...cluster.sent(), ...cluster.did()]).toEqual([]);
  });
});

describe('a volume that fills', () => {
  const enlarging = (limits = {}) =>
    policyWith(limits, '  - { id: grow, effect: auto, actions: [storage.enlarge], why: test }');

  test('is doubled late, but before anybody is paged', () => {
    const cluster = new GrowingCluster({ ...slowDisk, policy: enlarging() }).run(hours(58));
    expect(cluster.did()).toEqual(['storage.enlarge web-1 20 GiB']);
    expect(cluster.actions[0]?.used).toBeGreaterThanOrEqual(0.85);
    expect(cluster.outcomes()).toEqual(['succeeded']);
    expect(cluster.sent()).toEqual(['notice SEV4', 'notice SEV4']);
  });

  test('grows up to the ceiling, and then pages', () => {
    const cluster = new GrowingCluster({ resource: 'disk', used: leak, policy: enlarging({ volumeMax: '15GiB' }) }).run(
      68,
    );
    expect(cluster.did()).toEqual(['storage.enlarge web-1 15 GiB']);
    expect(cluster.notes.at(-1)).toMatchObject({ severity: 2, reason: { code: 'GUARD_VOLUME_SIZE' } });
  });

  test('has not been helped by an enlargement that left it as full', () => {
    const cluster = new GrowingCluster({ resource: 'disk', used: leak, policy: enlarging(), isIncurable: true }).run(
      56,
    );
    expect(cluster.outcomes()).toEqual(['failed']);
    expect(cluster.sent()).toContain('page SEV2');
  });
});
