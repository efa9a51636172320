import { consumerWorkloadsOf } from '../../model/actions/impact.ts';
import { resourceScopesOf } from '../../model/changes/revertible-change.ts';
import { aliasesOf } from '../../model/cluster/entity-alias.ts';
import { workloadHoldsData } from '../../model/cluster/stored-data.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { Instance, Inventory, Workload } from '../../model/inventory.ts';
import { indexInventory } from '../monitor/inventory-index.ts';

/** What a `match:` is compared with. A fact is null if it is unknown, and the empty string if there is none. */
export interface SelectorSubject {
  readonly namespace: string | null;
  readonly workload: string | null;
  readonly aliases?: readonly string[];
  readonly role: string | null;
  readonly holdsData: boolean | null;
  /** One set for each object that describes the subject, such as an instance and its workload. */
  readonly labels: readonly Readonly<Record<string, string>>[];
}

/** The roles whose workloads hold data, with or without a volume. */
export const statefulRoles: readonly string[] = ['broker', 'coordinator', 'storage'];

const unknown: SelectorSubject = { namespace: null, workload: null, role: null, holdsData: null, labels: [] };

/** Something that belongs to no workload, such as an empty node or the cluster. */
export const subjectWithoutWorkload: SelectorSubject = {
  namespace: '',
  workload: '',
  role: '',
  holdsData: false,
  labels: [],
};

/** `shop` for `shop/api` and for `east/shop/api`; the empty string if the workload has no namespace. */
export function namespaceOfWorkload({ id, domainId }: Pick<Workload, 'id' | 'domainId'>): string {
  const path = domainId ?? id.slice(0, Math.max(0, id.lastIndexOf('/')));
  return path.slice(path.lastIndexOf('/') + 1);
}

/** The instances or workloads that an entity consists of or belongs to. Empty for a place, such as a node or a zone. */
export function subjectsOfEntity(entity: EntityRef, inventory: Inventory): SelectorSubject[] {
  const { instances, instancesOfWorkload, groups, jobs } = indexInventory(inventory);
  const ofAll = (kind: 'instance' | 'workload', ids: readonly string[]) =>
    ids.length === 0 ? [unknown] : ids.flatMap((id) => subjectsOfEntity({ kind, id }, inventory));
  const { kind, id } = entity;
  switch (kind) {
    case 'instance': {
      const instance = instances.get(id);
      return [instance === undefined ? unknown : subjectOf(instance.workloadId, instance, inventory)];
    }
    case 'workload':
      return (instancesOfWorkload.get(id) ?? [undefined]).map((instance) => subjectOf(id, instance, inventory));
    case 'replica-group':
      return ofAll('instance', groups.get(id)?.members.map(({ instanceId }) => instanceId) ?? []);
    case 'job':
      return ofAll('workload', [jobs.get(id)?.workloadId ?? '']);
    case 'queue':
      return ofAll('workload', consumerWorkloadsOf(id, inventory));
    case 'resource':
      return ofAll(
        'workload',
        resourceScopesOf(inventory, entity).flatMap(({ workloadIds }) => workloadIds),
      );
    case 'cluster':
    case 'site':
    case 'zone':
    case 'node':
    case 'node-group':
      return [];
    default:
      return kind satisfies never;
  }
}

function subjectOf(id: string, instance: Instance | undefined, inventory: Inventory): SelectorSubject {
  const workload = indexInventory(inventory).workloads.get(id);
  const labels = [instance?.labels ?? {}, workload?.labels ?? {}];
  if (workload === undefined)
    return { ...unknown, workload: id || null, namespace: namespaceOfWorkload({ id }) || null, labels };
  const { role } = workload;
  return {
    namespace: namespaceOfWorkload(workload),
    workload: id,
    ...(inventory.aliases && { aliases: aliasesOf(inventory, { kind: 'workload', id }) }),
    role,
    holdsData: workloadHoldsData(workload),
    labels,
  };
}
