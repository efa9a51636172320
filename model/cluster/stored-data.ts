import type { Instance, Workload } from '../inventory.ts';

/* "Does it hold data?" is answered here, for the planner, the guard and `init`. */

type DataFacts = Pick<Workload, 'role' | 'dataVolumes' | 'isDataStore'>;

export const isStatelessRole = (role: string | undefined): boolean => role === 'worker' || role === 'gateway';

/** A volume that is known by its path is a folder of the host, or one that an image declares. Named volumes have no path. */
export const isMountedFolder = (volume: string): boolean => volume.startsWith('/');

/**
 * Whether a workload runs a data store, has a role with data, or is unknown. A volume alone does not make a data store,
 * because applications keep uploads and caches there.
 */
export const isDataStore = (workload: DataFacts | undefined): boolean =>
  workload === undefined || workload.isDataStore === true || !isStatelessRole(workload.role);

/** Whether a workload may hold data: it is a data store, or has a writable persistent volume. */
export const workloadHoldsData = (workload: DataFacts | undefined): boolean =>
  isDataStore(workload) || (workload?.dataVolumes?.length ?? 0) > 0;

/** Whether the owner, and not only `init`, has said that a workload holds no data and may run again. */
export const isConfirmedStateless = (workload: Workload | undefined): boolean =>
  workload?.isDeclaredStateless === true && !workload.isRoleGuessed;

/** The volumes that may hold a workload's records: those that only it writes to, and those that it shares. */
export function storageOf({ dataVolumes = [], sharedVolumes = [], volumeContents = {} }: Workload) {
  return {
    own: dataVolumes.filter((volume) => !sharedVolumes.includes(volume) && volumeContents[volume] !== 'replaceable'),
    shared: sharedVolumes.filter((volume) => volumeContents[volume] === undefined),
  };
}

export const isDataDurable = ({ dataVolumes = [], keepsDataInMemory }: Workload): boolean =>
  dataVolumes.length > 0 && !keepsDataInMemory;

/** Whether a replica of a data store has data that only its running process holds. */
export const mayLoseDataOnRestart = (store: Workload, { state }: Instance): boolean =>
  !isDataDurable(store) && (state === 'running' || state === 'paused');
