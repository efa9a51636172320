import type { ActionSpec } from '../../../../model/actions.ts';
import type { RevertibleChange } from '../../../../model/changes/revertible-change.ts';
import type { ClusterNode, Instance, Inventory, Workload } from '../../../../model/inventory.ts';
import type { StateAfterRevert } from '../../../../model/plans/state-after.ts';
import { testCluster } from '../fixture.ts';

/** The test cluster with fields replaced, by entity id. */
export function clusterWith(
  changes: Readonly<Record<string, Partial<ClusterNode> | Partial<Workload> | Partial<Instance>>>,
  more: Partial<Inventory> = {},
): Inventory {
  const { nodes, workloads, instances } = testCluster();
  const changed = <Item extends { id: string }>(items: readonly Item[]): Item[] =>
    items.map((one) => ({ ...one, ...changes[one.id] }));
  return testCluster({ nodes: changed(nodes), workloads: changed(workloads), instances: changed(instances), ...more });
}

export const reference = { from: 'Deployment checkout', to: 'ConfigMap settings[host]' };

/** A change of a ConfigMap that the gateway reads, and its revert. */
export function revertWith(after: Partial<StateAfterRevert> | null, more: Partial<RevertibleChange> = {}) {
  const change: RevertibleChange = {
    id: 'C-1',
    entity: { kind: 'resource', id: 'settings' },
    atMs: 0,
    mayBeManual: false,
    isOffered: true,
    triedAtMs: null,
    faultLasts: true,
    workloadIds: ['gateway'],
    affectedIds: ['gateway'],
    rolledIds: [],
    ...(after && { after: { readers: [], dangling: [], unchecked: [], dataVolumes: [], ...after } }),
    ...more,
  };
  const params = { changeId: 'C-1', restore: 'before', rollouts: change.rolledIds.length } as const;
  const action: ActionSpec = { name: 'change.revert', target: change.entity, params };
  return { action, revertibleChanges: [change] };
}
