import type { EntityKind, EntityRef } from '../entity.ts';
import { type EntityIdentity, type Instance, type InventoryPart, isInstanceReady } from '../inventory.ts';
import { idNamed, watchedByExporter } from './entity-alias.ts';

/** Looks up inventory entities by the names that operators and labels use. */
export interface EntityNameIndex {
  /**
   * The entity of a kind with this full name, short name or address. Null if none or several match.
   * @param namespace excludes entities in other namespaces
   */
  find(kind: EntityKind, name: string, namespace?: string): EntityRef | null;
  instance(id: string): Instance | undefined;
  /** The workload that an exporter watches; null for anything else, and for an exporter's instance that is down. */
  watchedBy(exporter: EntityRef): EntityRef | null;
  /** The instance that mounts this volume, if there is exactly one. */
  mounting(volume: string, namespace: string | undefined): EntityRef | null;
}

/**
 * Guesses the workload of a pod whose controller is unknown: `shop/cart` for `shop/cart-7d9f8c6b5-x2x4z` or
 * `shop/cart-0`.
 */
export function workloadOfPod(id: string): string {
  return id.replace(/(-[a-z0-9]{6,10})?-[a-z0-9]{5}$|-\d+$/, '');
}

const namespaceOf = (id: string): string | undefined => id.split('/').at(-2);

export function indexEntityNames(part: InventoryPart, identities: readonly EntityIdentity[]): EntityNameIndex {
  const { nodes = [], workloads = [], instances = [], queues = [], jobs = [], edges = [] } = part;
  const exact = new Set<string>();
  /** Ids by kind and alias; null if the alias is ambiguous. */
  const others = new Map<string, string | null>();
  const add = (kind: string, id: string, name: string) => {
    const namespace = namespaceOf(id);
    for (const key of [`${kind}/${name}`, ...(namespace === undefined ? [] : [`${kind}/${namespace}/${name}`])])
      others.set(key, others.has(key) && others.get(key) !== id ? null : id);
  };
  const lists = { node: nodes, workload: workloads, instance: instances, queue: queues, job: jobs };
  for (const [kind, list] of Object.entries(lists)) {
    for (const { id } of list) {
      exact.add(`${kind}/${id}`);
      if (id.includes('/')) add(kind, id, id.slice(id.lastIndexOf('/') + 1));
    }
  }
  for (const { id, name, volumes = [] } of instances) {
    add('instance', id, name);
    for (const volume of volumes) add('volume', id, volume.id);
  }
  for (const { entity, attributes } of identities)
    for (const value of Object.values(attributes)) add(entity.kind, entity.id, value);
  const idOf = (kind: EntityKind | 'volume', name: string): string | null => {
    if (exact.has(`${kind}/${name}`)) return name;
    const lookUp = (key: string) =>
      others.get(`${kind}/${key}`) ?? (kind === 'volume' ? null : idNamed([part], kind, key));
    return lookUp(name) ?? lookUp(name.replace(/^\[?(.+?)\]?:\d+$/, '$1')) ?? null;
  };
  const within = (kind: EntityKind | 'volume', name: string, namespace: string | undefined): string | null => {
    if (namespace === undefined) return idOf(kind, name);
    const id = idOf(kind, `${namespace}/${name}`) ?? idOf(kind, name);
    return id !== null && (namespaceOf(id) ?? namespace) === namespace ? id : null;
  };
  const refOf = (kind: EntityKind, id: string | null) => (id === null ? null : { kind, id });
  const byId = new Map(instances.map((one) => [one.id, one]));
  return {
    find: (kind, name, namespace) => refOf(kind, within(kind, name, namespace)),
    instance: (id) => byId.get(id),
    watchedBy({ kind, id }) {
      const instance = kind === 'instance' ? byId.get(id) : undefined;
      const workloadId = kind === 'workload' ? id : instance && isInstanceReady(instance) ? instance.workloadId : '';
      return refOf('workload', watchedByExporter(edges).get(workloadId) ?? null);
    },
    mounting: (volume, namespace) => refOf('instance', within('volume', volume, namespace)),
  };
}
