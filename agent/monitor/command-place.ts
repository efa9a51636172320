import type { CustomActionSpec } from '../../model/actions.ts';
import { mainContainerOf } from '../../model/cluster/containers.ts';
import type { Inventory } from '../../model/inventory.ts';
import { topologyOf } from './topology.ts';

/** Where an owner's command runs, for display: as declared, with the default container if there are several. */
export function commandPlaceOf(
  { definition, target }: CustomActionSpec,
  inventory: Inventory | null,
): readonly string[] {
  const { kind, place } = definition;
  if (inventory === null || kind === 'http' || place.some((text) => text.startsWith('container: '))) return place;
  const topology = topologyOf(inventory);
  const workloadId = target.kind === 'instance' ? topology.instances.get(target.id)?.workloadId : target.id;
  const container = mainContainerOf(workloadId ?? '', topology);
  return container === undefined ? place : [`container: ${container}`, ...place];
}
