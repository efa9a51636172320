import type { RevertibleChange } from '../model/changes/revertible-change.ts';
import type { Instance, Inventory, Workload } from '../model/inventory.ts';
import { type Rendered, renderForDisplay } from '../model/messages/render.ts';
import { withoutSecretLabels } from '../model/secrets/in-objects.ts';

type InstanceView = Omit<Instance, 'placement' | 'isRescheduled'>;

export interface ApiInventoryView
  extends Rendered<Omit<Inventory, 'conditions' | 'workloads' | 'revertibleChanges' | 'recordedChanges'>> {
  readonly workloads: readonly Rendered<Omit<Workload, 'rollbackRehearsal' | 'rollbacks'>>[];
  readonly revertibleChanges?: readonly RevertibleChange[];
  readonly instances: readonly Rendered<InstanceView>[];
}

/**
 * The inventory as the API returns it. Problems that engines report are left out, also within rehearsals, since they
 * are shown with their incidents.
 */
export function inventoryView({ conditions: _, recordedChanges: _changes, ...inventory }: Inventory): ApiInventoryView {
  const instances = inventory.instances.map(
    ({ placement: _placement, isRescheduled: _isRescheduled, ...instance }): InstanceView => withShownLabels(instance),
  );
  const workloads = inventory.workloads.map(({ rollbackRehearsal: _rehearsal, rollbacks: _rollbacks, ...workload }) =>
    withShownLabels(workload),
  );
  const revertibleChanges = inventory.revertibleChanges?.map(({ rehearsal: _rehearsal, ...change }) => change);
  const nodes = inventory.nodes.map(withShownLabels);
  return renderForDisplay({
    ...inventory,
    nodes,
    instances,
    workloads,
    ...(revertibleChanges && { revertibleChanges }),
  });
}

/** The agent keeps labels as they are, because a policy selects by them. */
export const withShownLabels = <Entity extends Pick<Instance, 'labels'>>(entity: Entity): Entity => ({
  ...entity,
  labels: withoutSecretLabels(entity.labels),
});
