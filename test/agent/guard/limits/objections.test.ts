import { expect, test } from 'vitest';
import type { Silence } from '../../../../agent/monitor/silences.ts';
import type { EntityRef } from '../../../../model/entity.ts';
import type { CauseKind } from '../../../../model/incident.ts';
import type { Inventory } from '../../../../model/inventory.ts';
import { act, answer, approval, cluster, codeOf, noonMs } from '../fixture.ts';

const restart = act('instance.restart', 'worker-1');
const objects = (instanceId: string): Pick<Inventory, 'objections'> => ({
  objections: [
    { by: 'streams', instanceId, code: 'LAST_IN_SYNC', of: { kind: 'queue', id: 'orders' }, values: { members: 3 } },
  ],
});
const silent = (about: Silence['about'], forMs = 15_000): Silence => ({
  by: 'streams',
  about,
  sinceMs: noonMs - forMs,
});

test('an integration that objects keeps what runs where it is', () => {
  expect(answer({ actions: [restart], facts: { inventory: cluster(objects('worker-1')) } })).toBe('deny objections');
  expect(codeOf({ actions: [restart], facts: { inventory: cluster(objects('worker-1')) } })).toBe('GUARD_OBJECTION');
});

test('its objection to one instance is none to another, and none to starting what is dead', () => {
  expect(answer({ actions: [restart], facts: { inventory: cluster(objects('worker-2')) } })).toBe('auto any');
  const dead = cluster(objects('worker-1')).instances.map((one) =>
    one.id === 'worker-1' ? { ...one, state: 'stopped' as const } : one,
  );
  const facts = {
    inventory: { ...cluster(objects('worker-1')), instances: dead },
    unhealthyInstances: new Set(['worker-1']),
  };
  expect(answer({ actions: [restart], facts })).toBe('auto any');
});

test('one that does not answer objects to taking away what it may know; a person may know better', () => {
  const taking = (...silences: Silence[]) => answer({ actions: [restart], facts: { silences } });
  expect(taking(silent(new Set(['worker-1'])))).toBe('ask objections');
  expect(taking(silent(null))).toBe('ask objections');
  expect(taking(silent(null, 14_999))).toBe('deny objections');
  expect(taking(silent(new Set(['broker-1'])))).toBe('auto any');
});

test('one that does not answer objects to a scale-in, whose victims the engine chooses, and to no scale-out', () => {
  const scaled = (to: number) =>
    answer({ actions: [act('workload.scale', 'worker', { to })], facts: { silences: [silent(null)] } });
  expect(scaled(5)).toBe('ask objections');
  expect(scaled(7)).toBe('auto any');
});

test('whoever is silent, what is dead is started', () => {
  const facts = { silences: [silent(null)], unhealthyInstances: new Set(['worker-1']) };
  expect(answer({ actions: [restart], facts })).toBe('auto any');
});

test('what a member can hand over keeps it from a restart, and not from a drain', () => {
  const drain = act('instance.drain', 'worker-1');
  const objections = objects('worker-1').objections!.map((one) => ({ ...one, exceptHandovers: true as const }));
  const facts = { inventory: cluster({ objections }) };
  expect(answer({ actions: [drain], facts })).toBe('auto any');
  expect(answer({ actions: [drain, restart], facts })).toBe('deny objections');
  expect(answer({ actions: [drain], facts: { inventory: cluster(objects('worker-1')) } })).toBe('deny objections');
});

test('an objection to any instance of a workload holds back a scale-in, which might remove just that one', () => {
  const facts = { inventory: cluster(objects('worker-6')) };
  expect(answer({ actions: [act('workload.scale', 'worker', { to: 5 })], facts })).toBe('deny objections');
  expect(answer({ actions: [act('workload.scale', 'worker', { to: 7 })], facts })).toBe('auto any');
});

test('an approval outweighs a silence only where it was given in the knowledge of it', () => {
  const approvedAt = (atMs: number) =>
    answer({ actions: [restart], approval: approval({ atMs }), facts: { silences: [silent(null, 20_000)] } });
  expect(approvedAt(noonMs - 5_001)).toBe('deny objections');
  expect(approvedAt(noonMs - 5_000)).toMatch(/^auto/);
});

test.each([
  act('instance.restart', 'broker-1'),
  act('instance.stop', 'broker-1'),
  act('instance.drain', 'broker-1'),
  act('node.drain', 'node-1'),
  act('node.reboot', 'node-1'),
  act('workload.scale', 'broker', { to: 2 }),
  act('workload.rollback', 'broker', { toVersion: 'v0' }),
])('$name does not take an instance that could be an unmatched member, unless that member is down', (action) => {
  const inventory = cluster({ replicaGroups: [] });
  const taking = (isUp: boolean) => {
    const endpoint = { host: 'lb', addresses: [], port: 1, isUp };
    const members = [{ id: 'node-7', endpoint, candidates: [], instanceId: null }];
    const unmatched = [{ by: 'streams', members, suspects: new Map([['broker-1', 'role' as const]]) }];
    return answer({ actions: [action], facts: { inventory, unmatched } });
  };
  expect([taking(true), taking(false)]).toEqual(['deny objections', 'auto any']);
});

test('a rolling restart waits while a SEV1 is open on the replica group; a remediation does not', () => {
  const beside = (entity: EntityRef, kind: CauseKind = 'planned-restart') =>
    answer({
      actions: [act('instance.restart', 'broker-2')],
      plan: { cause: { kind, entity: { kind: 'workload', id: 'broker' }, confidence: 1, signals: 1 } },
      facts: { openSev1s: [{ id: 'INC-7', entities: [entity] }] },
    });
  expect(beside({ kind: 'replica-group', id: 'orders' })).toBe('deny limits.keepQuorum');
  expect(beside({ kind: 'instance', id: 'broker-1' })).toBe('deny limits.keepQuorum');
  expect(beside({ kind: 'instance', id: 'worker-1' })).toBe('auto any');
  expect(beside({ kind: 'replica-group', id: 'orders' }, 'instance-hang')).toBe('auto any');
});
