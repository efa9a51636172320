import type { RevertibleChange } from '../model/changes/revertible-change.ts';
import type { Instance, Inventory, Workload } from '../model/inventory.ts';
import { type Rendered, renderForDisplay } from '../model/messages/render.ts';
import { withoutSecretLabels } from '../model/secrets/in-objects.ts';

interface InstanceView extends Omit<Instance, 'placement' | 'isRescheduled'> {
  /** Exit code of the last entry in `exits` while the instance is down; otherwise null. */
  readonly exitCode: number | null;
  /** Whether the instance is down because it ran out of memory. */
  readonly killedForMemory: boolean;
}

export interface ApiInventoryView
  extends Rendered<Omit<Inventory, 'conditions' | 'workloads' | 'revertibleChanges' | 'recordedChanges'>> {
  readonly workloads: readonly Rendered<Omit<Workload, 'rollbackRehearsal' | 'rollbacks'>>[];
  readonly revertibleChanges?: readonly RevertibleChange[];
  readonly instances: readonly Rendered<InstanceView>[];
}

/**
 * The inventory as the API returns it. Each instance gets `exitCode` and `killedForMemory` for older clients. Problems
 * that engines report are left out, also within rehearsals, since they are shown with their incidents.
 */
export function inventoryView({ conditions: _, recordedChanges: _changes, ...inventory }: Inventory): ApiInventoryView {
  const instances = inventory.instances.map(
    ({ placement: _placement, isRescheduled: _isRescheduled, ...instance }): InstanceView => {
      const isDown = ['stopped', 'crash-looping', 'evicted'].includes(instance.state);
      const exit = isDown ? instance.exits.at(-1) : undefined;
      return {
        ...withShownLabels(instance),
        exitCode: exit?.code ?? null,
        killedForMemory: exit?.reason === 'out-of-memory',
      };
    },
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
const withShownLabels = <Entity extends Pick<Instance, 'labels'>>(entity: Entity): Entity => ({
  ...entity,
  labels: withoutSecretLabels(entity.labels),
});
