import type { PendingUpdate } from './patch.ts';

/** A security update that is not yet in effect on a host. */
export interface OpenUpdate
  extends Pick<PendingUpdate, 'urgency' | 'firstSeenAtMs' | 'held' | 'needsReboot' | 'units'> {
  /** The source package. All binary packages built from it count as one update. */
  readonly package: string;
  readonly cves: readonly string[];
  /** The update is installed, but old code runs until a restart or a reboot. */
  readonly isInstalled: boolean;
}

/** A host's pending security updates. Journalled when they change, and once a day while the host reports. */
export interface ExposureRecord {
  readonly type: 'exposure';
  readonly atMs: number;
  readonly nodeId: string;
  readonly updates: readonly OpenUpdate[];
}
