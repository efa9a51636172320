import type { FileSystem } from '../../investigate/looks/usage.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { Instance } from '../../model/inventory.ts';
import type { Measurement, Share } from '../../model/prediction/limit.ts';

const nodeSharesMax = 24;

/** The entity and the part under which a file system is predicted. */
export function placeOfVolume(instance: Instance, { path, isOfNode, measured }: FileSystem) {
  if (isOfNode && instance.nodeId !== null)
    return { entity: { kind: 'node', id: instance.nodeId } as EntityRef, part: null };
  // An engine knows a volume by its own name, under which it can also be enlarged.
  const [named, ...others] = instance.volumes?.filter(({ bytes }) => bytes === measured[0]?.limit) ?? [];
  const part = named && others.length === 0 ? named.id : (measured[0]?.part ?? path);
  return { entity: { kind: 'instance', id: instance.id } as EntityRef, part };
}

/** Many containers see the same file system. It is reported by one of them, so that it gets one prediction. */
export class SharedVolumes {
  /** By node and file system. */
  readonly #reporters = new Map<string, string>();
  /** The folders of each instance on its node's disk, by resource. */
  readonly #folders = new Map<string, { readonly nodeId: string; readonly shares: Map<string, readonly Share[]> }>();

  /** Another container takes over what this one has reported. */
  release(instanceId: string): void {
    for (const [key, id] of this.#reporters) if (id === instanceId) this.#reporters.delete(key);
    this.#folders.delete(instanceId);
  }

  /** What an instance is to report of the file systems that it has seen. */
  reportOf(instance: Instance, seen: readonly FileSystem[]): { entity: EntityRef; measured: Measurement[] }[] {
    const hasCounted = this.#keepFolders(instance, seen);
    const keyOf = ({ key }: FileSystem) => `${instance.nodeId} ${key}`;
    const present = seen.map(keyOf);
    for (const [key, id] of this.#reporters)
      if (id === instance.id && !present.includes(key)) this.#reporters.delete(key);
    return seen.flatMap((volume, index) => {
      if (present.indexOf(keyOf(volume)) < index) return [];
      const isReporter = this.#reporters.getOrInsert(keyOf(volume), instance.id) === instance.id;
      const { entity, part } = placeOfVolume(instance, volume);
      const isCountOfNode = entity.kind === 'node' && hasCounted;
      if (!isReporter && !isCountOfNode) return [];
      const measured = volume.measured.map((one) => ({
        ...one,
        part,
        ...(isCountOfNode && { shares: this.#sharesOn(entity.id, one.resource) }),
      }));
      return { entity, measured };
    });
  }

  #keepFolders({ id: instanceId, workloadId, nodeId }: Instance, seen: readonly FileSystem[]): boolean {
    const counted = seen.flatMap(({ isOfNode, measured }) => (isOfNode ? measured.filter(({ shares }) => shares) : []));
    if (counted.length === 0 || nodeId === null) return false;
    const byResource = [...Map.groupBy(counted, ({ resource }) => resource)].map(([resource, all]) => {
      const shares = all.flatMap((one) => one.shares ?? []);
      return [resource, shares.map((share) => ({ ...share, instanceId, workloadId }))] as const;
    });
    this.#folders.set(instanceId, { nodeId, shares: new Map(byResource) });
    return true;
  }

  #sharesOn(nodeId: string, resource: string): Share[] {
    const all = this.#folders.values().flatMap((own) => (own.nodeId === nodeId && own.shares.get(resource)) || []);
    return all
      .toArray()
      .sort((a, b) => b.used - a.used)
      .slice(0, nodeSharesMax);
  }
}
