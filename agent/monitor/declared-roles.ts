import { idNamed } from '../../model/cluster/entity-alias.ts';
import type { WorkloadRole } from '../../model/cluster/membership.ts';
import { isMountedFolder, isStatelessRole } from '../../model/cluster/stored-data.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import type { InventoryPart, Workload } from '../../model/inventory.ts';

/** The key `roles` of the configuration. A workload may have any of its names. */
export type DeclaredRoles = Readonly<Record<string, WorkloadRole>>;

/** A role with data always wins, whether the engine reports it or the configuration declares it. */
function withRole(workload: Workload, role: WorkloadRole | undefined): Workload {
  if (role === undefined || !isStatelessRole(workload.role)) return workload;
  if (!isStatelessRole(role)) return { ...workload, role };
  const dataVolumes = (workload.dataVolumes ?? []).filter((volume) => !isMountedFolder(volume));
  return { ...workload, role, dataVolumes, isDeclaredStateless: true };
}

/** Returns a function that gives an engine's workloads their declared roles. An unchanged part gives the same object. */
export const roleMarker = memoizeWeak((roles: DeclaredRoles) =>
  memoizeWeak((part: InventoryPart): InventoryPart => {
    if (part.workloads === undefined || Object.keys(roles).length === 0) return part;
    const byId = new Map(Object.entries(roles).map(([name, role]) => [idNamed([part], 'workload', name), role]));
    return { ...part, workloads: part.workloads.map((workload) => withRole(workload, byId.get(workload.id))) };
  }),
);
