import type { Workload } from '../inventory.ts';

/** Whether a workload may hold data: it has a writable persistent volume, runs a data store, has a stateful role, or is unknown. */
export function workloadHoldsData(
  workload: Pick<Workload, 'role' | 'dataVolumes' | 'isDataStore'> | undefined,
): boolean {
  if (workload === undefined) return true;
  const { role, dataVolumes = [], isDataStore = false } = workload;
  return isDataStore || dataVolumes.length > 0 || (role !== 'worker' && role !== 'gateway');
}

/** A volume alone does not make one: applications keep uploads and caches there. */
export const isDataStore = (workload: Workload | undefined): boolean =>
  workloadHoldsData(workload && { ...workload, dataVolumes: [] });

export const isDataDurable = ({ dataVolumes = [], keepsDataInMemory }: Workload): boolean =>
  dataVolumes.length > 0 && !keepsDataInMemory;
