import type { KnownObjects } from '../../../engines/kubernetes/cluster.ts';
import type { CollectionName } from '../../../engines/kubernetes/collections.ts';
import { toInventory } from '../../../engines/kubernetes/inventory.ts';
import { membersOf } from '../../../engines/kubernetes/members.ts';
import { idOf } from '../../../engines/kubernetes/objects.ts';
import { slim } from '../../../engines/kubernetes/slim.ts';

const nowMs = Date.parse('2026-03-07T12:00:00Z');
export const ago = (seconds: number) => new Date(nowMs - 1_000 * seconds).toISOString();

export const named = (name: string, more: object = {}) => ({
  name,
  namespace: 'shop',
  uid: name,
  creationTimestamp: ago(9_999),
  ...more,
});

export const ownedBy = (kind: string, name: string) => ({
  ownerReferences: [{ kind, name, uid: name, controller: true }],
});

/** The status of a running pod whose readiness last changed `changedAgo` seconds ago. */
export const running = (isReady: boolean, startedAgo = 3_600, changedAgo = isReady ? startedAgo : 60) => ({
  phase: 'Running',
  conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime: ago(changedAgo) }],
  containerStatuses: [{ ready: isReady, restartCount: 0, state: { running: { startedAt: ago(startedAgo) } } }],
});

export const waiting = (reason: string, message = '') => ({
  phase: 'Pending',
  containerStatuses: [{ restartCount: 0, state: { waiting: { reason, message } } }],
});

/** The inventory of objects as the API server sends them, through `slim`. */
export function inventoryOf(given: Partial<Record<CollectionName, readonly object[]>>, unreadable?: CollectionName) {
  const all = (name: CollectionName) => (given[name] ?? []).map((one) => slim(name, one as never));
  const knows = (name: CollectionName) => name !== unreadable;
  const cluster = {
    all,
    knows,
    get: (name: CollectionName, id: string) => all(name).find((one) => idOf(one) === id),
  } as unknown as KnownObjects;
  const { members } = membersOf(cluster, new Map());
  return toInventory(cluster, members, { volumes: new Map(), certificates: new Map() }, nowMs);
}
