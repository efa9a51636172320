import { idNamed } from '../../../model/cluster/entity-alias.ts';
import type { Monitor } from '../monitor.ts';

type Entries = readonly { readonly workload: string; readonly name: string }[];

export const workloadIdNamed = ({ observedInventory }: Monitor, written: string): string =>
  idNamed([observedInventory ?? {}], 'workload', written) ?? written;

const isListed = (monitor: Monitor, entries: Entries, workloadId: string, name: string): boolean =>
  entries.some((entry) => entry.name === name && workloadIdNamed(monitor, entry.workload) === workloadId);

export const isSliEnabled = (monitor: Monitor, workloadId: string, name: string): boolean =>
  !isListed(monitor, monitor.sliSettings.disabled, workloadId, name);

export const isLogTrusted = (monitor: Monitor, workloadId: string, name: string): boolean =>
  isListed(monitor, monitor.sliSettings.trustedLogs ?? [], workloadId, name);
