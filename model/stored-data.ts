import type { Workload } from './inventory.ts';

/** Whether a workload may hold data: it has a writable persistent volume, runs a data store, has a stateful role, or is unknown. */
export function workloadHoldsData(
  workload: Pick<Workload, 'role' | 'dataVolumes' | 'isDataStore'> | undefined,
): boolean {
  if (workload === undefined) return true;
  const { role, dataVolumes = [], isDataStore = false } = workload;
  return isDataStore || dataVolumes.length > 0 || (role !== 'worker' && role !== 'gateway');
}
