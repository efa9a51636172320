import { idNamed } from '../../model/cluster/entity-alias.ts';
import type { WorkloadRole } from '../../model/cluster/membership.ts';
import { isMountedFolder, isStatelessRole, storageOf } from '../../model/cluster/stored-data.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import { hasSameItems } from '../../model/collections/same-data.ts';
import type { InventoryPart, Workload } from '../../model/inventory.ts';

/** The key `roles` of the configuration. A workload may have any of its names. */
export type DeclaredRoles = Readonly<Record<string, WorkloadRole>>;

export interface RoleSettings {
  readonly declared: DeclaredRoles;
  /** The names whose roles `init` guessed, and the owner has not confirmed. */
  readonly guessed: readonly string[];
}

/** A role with data always wins, whether the engine reports it or the configuration declares it. */
function withRole(workload: Workload, role: WorkloadRole, isGuess: boolean): Workload {
  if (!isStatelessRole(workload.role)) return workload;
  if (!isStatelessRole(role)) return { ...workload, role };
  const { own } = storageOf(workload);
  // A guess never hides storage of the workload's own, and never weakens the owner's label.
  if (isGuess && !workload.isDeclaredStateless)
    return { ...workload, role, dataVolumes: own, isDeclaredStateless: true, isRoleGuessed: true };
  const { ephemeralData: _, ...rest } = workload;
  return { ...rest, role, dataVolumes: own.filter((volume) => !isMountedFolder(volume)), isDeclaredStateless: true };
}

/** A volume that goes with its replica is never shared, whatever its name. */
function withSharedVolumes(workloads: readonly Workload[]): Workload[] {
  const keyOf = ({ domainId }: Workload, volume: string) => `${domainId} ${volume}`;
  const sharable = ({ dataVolumes = [], deletedOnScaleIn = [] }: Workload) =>
    dataVolumes.filter((volume) => !deletedOnScaleIn.includes(volume));
  const keys = workloads.flatMap((workload) => sharable(workload).map((volume) => keyOf(workload, volume)));
  const mounts = Map.groupBy(keys, (key) => key);
  return workloads.map((workload) => {
    const sharedVolumes = sharable(workload).filter((volume) => mounts.get(keyOf(workload, volume))?.[1]);
    return sharedVolumes.length === 0 ? workload : { ...workload, sharedVolumes };
  });
}

/** Returns a function that gives an engine's workloads their declared roles. An unchanged part gives the same object. */
export const roleMarker = memoizeWeak(({ declared, guessed }: RoleSettings) =>
  memoizeWeak((part: InventoryPart): InventoryPart => {
    const byId = new Map(Object.entries(declared).map((entry) => [idNamed([part], 'workload', entry[0]), entry]));
    const workloads = withSharedVolumes(part.workloads ?? []).map((workload) => {
      const entry = byId.get(workload.id);
      return entry ? withRole(workload, entry[1], guessed.includes(entry[0])) : workload;
    });
    return hasSameItems(workloads, part.workloads ?? []) ? part : { ...part, workloads };
  }),
);
