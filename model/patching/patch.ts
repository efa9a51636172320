import type { HostService, SpaceShortage } from '../cluster/host-services.ts';

/** Update urgencies in ascending order. `critical` means known to be exploited. */
export const patchUrgencies = ['none', 'low', 'medium', 'high', 'critical'] as const;
export type PatchUrgency = (typeof patchUrgencies)[number];

/** A newer version of an installed package. */
export interface PendingUpdate {
  readonly package: string;
  readonly installed: string;
  readonly candidate: string;
  /** Updates of one source package are installed together. */
  readonly sourcePackage: string;
  readonly security: boolean;
  /**
   * True if the agent must not install the update: the package or a dependency is held on the host, or installing it
   * would remove a package.
   */
  readonly held: boolean;
  readonly isKernel: boolean;
  readonly needsReboot: boolean;
  /** Watched units that run code of the package, by unit name. */
  readonly units: readonly string[];
  /** When the agent first saw this version on any host. Persisted across agent restarts. */
  readonly firstSeenAtMs: number;
  readonly urgency: PatchUrgency;
  /**
   * The update's priority: the risk that it removes, relative to the cost of the restart. Higher values are installed
   * first.
   */
  readonly priority: number;
  readonly cves: readonly string[];
  /** The highest EPSS probability of the update's CVEs; null if unknown. */
  readonly epss: number | null;
}

export interface PackageVersion {
  readonly package: string;
  readonly version: string;
}

/** A change of one package from one exact version to another. */
export interface PackageChange {
  readonly package: string;
  readonly from: string;
  readonly to: string;
}

/**
 * Valid package names: the characters that dpkg and rpm allow, except any that are special to a shell. A name may end
 * in `:arch`.
 */
export const packageNamePattern = /^[A-Za-z0-9][A-Za-z0-9+._-]{0,127}(:[a-z0-9_]{1,20})?$/;
export const packageVersionPattern = /^[A-Za-z0-9][A-Za-z0-9+._~^:-]{0,127}$/;
export const packageChangesMax = 500;

/** The last package operation that the agent started on a host. It runs there even if the connection is lost. */
export interface PackageJob {
  readonly actionId: string;
  readonly operation: 'fetch' | 'install';
  readonly state: 'running' | 'succeeded' | 'failed';
  /** Why the job failed. `locked` and `mirror-unreachable` mean that nothing was changed. */
  readonly failure: 'locked' | 'mirror-unreachable' | 'not-available' | 'broken' | 'other' | null;
  readonly detail: string;
}

/** A vulnerability feed, with the age that users are shown. */
export interface VulnerabilityFeed {
  readonly kind: 'osv' | 'kev' | 'epss';
  readonly source: string;
  /** The feed's own publication date, if it has one. Null if the feed could not be read. */
  readonly publishedAtMs: number | null;
  /** The feed is older than `packages.feeds.maxAge`. A stale feed is still used. */
  readonly isStale?: boolean;
  readonly error: string | null;
}

/** The package state of one host. Unreachable hosts have no entry in the inventory. */
export interface HostPackages {
  readonly nodeId: string;
  readonly manager: 'apt' | 'dnf';
  readonly bootId: string;
  /** When the host's package lists were last refreshed successfully; null if never. */
  readonly refreshedAtMs: number | null;
  readonly refreshError: string | null;
  readonly updates: readonly PendingUpdate[];
  /** Installed versions of the packages that have an update, or that the agent has fetched or installed. */
  readonly installed: readonly PackageVersion[];
  /**
   * Package versions that are downloaded to the host, so that they can be installed without a mirror. A previous
   * version is listed only if the dependencies needed to roll back to it are downloaded too.
   */
  readonly fetched: readonly PackageVersion[];
  /** Packages whose pending update is known, before any fetch, to have no rollback. */
  readonly irreversible?: readonly string[];
  /** Timers that install updates on their own, and so would undo a rollback. */
  readonly otherUpdaters?: readonly string[];
  /** Set if a setting ties the host to a release, so that it does not see newer security updates. */
  readonly releaseLock?: { readonly release: string; readonly setting: string };
  /**
   * Packages that an interrupted installation left half installed. They block all patching. The entry `(journal)` means
   * that dpkg's own journal is unfinished.
   */
  readonly interrupted?: readonly string[];
  /** Systemd units that still run old code after an update. */
  readonly staleUnits: readonly string[];
  /** Programs that run old code and that no restart of a service renews, such as those of a login session. */
  readonly staleProcesses?: readonly string[];
  /** Absent if the host cannot report its services, and null while it fails to. */
  readonly services?: readonly HostService[] | null;
  readonly shortages?: readonly SpaceShortage[];
  /** What the integration's settings allow on this host; everything, if absent. */
  readonly allows?: {
    readonly install: boolean;
    readonly reboot: boolean;
    /** Listed units that may not be restarted. */
    readonly noRestartOf: readonly string[];
  };
  /** A kernel has been installed since the boot. */
  readonly hasNewKernel?: boolean;
  readonly isRebootDue: boolean;
  readonly job: PackageJob | null;
  readonly feeds: readonly VulnerabilityFeed[];
}

/** The package state of an integration's hosts, and the hosts that could not be read. */
export interface PackageReport {
  readonly hosts: readonly HostPackages[];
  readonly unread: readonly { readonly nodeId: string; readonly why: string }[];
}
