/** From the least to the most pressing. `critical` is known to be exploited. */
export const urgencies = ['none', 'low', 'medium', 'high', 'critical'] as const;
export type Urgency = (typeof urgencies)[number];

/** A newer version of an installed package. */
export interface PendingUpdate {
  readonly package: string;
  readonly installed: string;
  readonly candidate: string;
  /** Updates of one source package are installed together. */
  readonly sourcePackage: string;
  readonly security: boolean;
  /** The host's owner holds it or a dependency, or it would remove a package, so it is listed and never installed. */
  readonly held: boolean;
  readonly isKernel: boolean;
  readonly needsReboot: boolean;
  /** Watched units that run code of the package, by unit name. */
  readonly units: readonly string[];
  /** When the agent first saw this candidate on any host; it survives a restart. */
  readonly firstSeenAtMs: number;
  readonly urgency: Urgency;
  /** Risk removed against what the restart costs; higher goes first. */
  readonly priority: number;
  readonly cves: readonly string[];
  /** The highest EPSS probability of its CVEs; null where unknown. */
  readonly epss: number | null;
}

/** One package at an absolute version. */
export interface PackageVersion {
  readonly package: string;
  readonly version: string;
}

/** One package from the version that it replaces to an absolute version. */
export interface PackageChange {
  readonly package: string;
  readonly from: string;
  readonly to: string;
}

/** What dpkg and rpm allow, and neither a shell nor an option parser gives a meaning. A name may end in `:arch`. */
export const packageName = /^[A-Za-z0-9][A-Za-z0-9+._-]{0,127}(:[a-z0-9_]{1,20})?$/;
export const packageVersion = /^[A-Za-z0-9][A-Za-z0-9+._~^:-]{0,127}$/;
export const packageChangesMax = 500;

/** The last package operation that the agent started on a host. It runs there even if the connection is lost. */
export interface PackageJob {
  readonly actionId: string;
  readonly operation: 'fetch' | 'install';
  readonly state: 'running' | 'succeeded' | 'failed';
  /** Why it failed. After `locked` and `mirror-unreachable` nothing was changed. */
  readonly failure: 'locked' | 'mirror-unreachable' | 'not-available' | 'broken' | 'other' | null;
  readonly detail: string;
}

/** A vulnerability feed, with the age that users are shown. */
export interface Feed {
  readonly kind: 'osv' | 'kev' | 'epss';
  readonly source: string;
  /** By its own date where it has one; null if it could not be read. */
  readonly publishedAtMs: number | null;
  /** Older than `packages.feeds.maxAge`. It is still used. */
  readonly isStale?: boolean;
  readonly error: string | null;
}

/** The packages of one host. A host that cannot be reached has none in the inventory. */
export interface HostPackages {
  readonly nodeId: string;
  readonly manager: 'apt' | 'dnf';
  readonly bootId: string;
  /** When its package lists were last refreshed without an error; null if never. */
  readonly refreshedAtMs: number | null;
  readonly refreshError: string | null;
  readonly updates: readonly PendingUpdate[];
  /** Installed versions of the packages that have an update, or that the agent has fetched or installed. */
  readonly installed: readonly PackageVersion[];
  /**
   * Versions that can be installed without a mirror. A replaced version is listed only if the files of the dependencies that
   * change with it are stored too. `node.patch` takes those dependencies along, in both directions.
   */
  readonly fetched: readonly PackageVersion[];
  /** Packages that an interrupted installation left half installed; `(journal)` stands for dpkg's own. They block every patch. */
  readonly interrupted?: readonly string[];
  /** Units that still run code that was replaced. */
  readonly staleUnits: readonly string[];
  readonly isRebootDue: boolean;
  readonly job: PackageJob | null;
  readonly feeds: readonly Feed[];
}

/** One reading of all hosts of an integration. */
export interface PackageReport {
  readonly hosts: readonly HostPackages[];
  readonly unread: readonly { readonly nodeId: string; readonly why: string }[];
}
