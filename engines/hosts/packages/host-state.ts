import type { Clock } from '../../../agent/ports.ts';
import type { SshHost } from '../feature.ts';
import { type PackageListing, type PackageStatus, parsePackageListing, parsePackageStatus } from './listing.ts';

const listWithinMs = 180_000;
/**
 * List packages at least this often, even if the host reports no change. This catches changes made without the package
 * manager.
 */
const listEveryMs = 3_600_000;
/** For this long after a package job, the services are read with every poll. */
const watchAfterJobMs = 600_000;
const listRetryMs = 30_000;
const refreshRetryMs = 600_000;
/** How long a one-off command such as `patch ls` waits for a host to refresh its package lists, in seconds. */
const refreshWaitS = 60;

/**
 * Package state of one host. Every poll fetches a cheap status; the expensive listing runs only when the status
 * changes.
 */
export class HostPackageState {
  readonly host: SshHost;
  listing: PackageListing | null = null;
  status: PackageStatus | null = null;
  /** Why the last listing failed. */
  error: string | null = null;
  readonly #clock: Clock;
  readonly #refreshEveryMs: number;
  #listedAtMs = Number.NEGATIVE_INFINITY;
  #jobSeenAtMs = Number.NEGATIVE_INFINITY;
  #reading: Promise<void> | null = null;
  #isRefreshing = false;

  constructor(host: SshHost, refreshEveryMs: number, clock: Clock) {
    this.host = host;
    this.#refreshEveryMs = refreshEveryMs;
    this.#clock = clock;
  }

  /**
   * The package listing, or null if the host is unreachable or has rebooted since. A listing from before a reboot could
   * wrongly say that a reboot is still needed.
   */
  get current(): PackageListing | null {
    const { isReachable, system } = this.host;
    return isReachable && this.listing?.bootId === system?.bootId ? this.listing : null;
  }

  /**
   * True during and shortly after a package job, and while listed units still need a restart.
   */
  get isBusy(): boolean {
    const { job, staleUnits = [] } = this.listing ?? {};
    return (
      job?.state === 'running' || staleUnits.length > 0 || this.#clock.nowMs() - this.#jobSeenAtMs < watchAfterJobMs
    );
  }

  get isRefreshDue(): boolean {
    if (this.status === null) return false;
    const { sinceRefreshMs, refreshError } = this.status;
    const everyMs = refreshError === null ? this.#refreshEveryMs : Math.min(this.#refreshEveryMs, refreshRetryMs);
    return sinceRefreshMs === null || sinceRefreshMs >= everyMs;
  }

  /** Waits for any listing in progress, then lists again if it is out of date. Never rejects. */
  async updateListing(): Promise<void> {
    await this.#reading;
    if (this.#reading === null && this.#isOutOfDate()) await this.list();
    await this.#reading;
  }

  /** Lists the host's packages. Never rejects; a failure is stored in `error`. */
  async list(): Promise<void> {
    while (this.#reading !== null) await this.#reading;
    this.#reading = this.#read().finally(() => {
      this.#reading = null;
    });
    await this.#reading;
  }

  /**
   * Starts a refresh of the package lists on the host. The result arrives with a later status.
   * @throws Error
   */
  async refresh(shouldWait: boolean): Promise<void> {
    if (this.#isRefreshing) return;
    this.#isRefreshing = true;
    const waitS = shouldWait ? refreshWaitS : 0;
    try {
      const { lines } = await this.host.call(
        'packages-refresh',
        [`${waitS}`],
        AbortSignal.timeout((waitS + 20) * 1_000),
      );
      this.status = parsePackageStatus(lines);
    } finally {
      this.#isRefreshing = false;
    }
  }

  #isOutOfDate(): boolean {
    const { listing, status } = this;
    const ageMs = this.#clock.nowMs() - this.#listedAtMs;
    if (status === null) return false;
    if (listing === null || this.error !== null) return ageMs >= listRetryMs;
    const hasRestarted = listing.staleUnits.length > 0 && listing.status.unitsStamp !== status.unitsStamp;
    const isSetUpAgain = !listing.status.running.services && Boolean(status.running.services);
    return listing.status.stamp !== status.stamp || isSetUpAgain || hasRestarted || ageMs >= listEveryMs;
  }

  async #read(): Promise<void> {
    try {
      const { lines } = await this.host.call('packages-list', [], AbortSignal.timeout(listWithinMs));
      const before = this.listing;
      this.listing = parsePackageListing(lines);
      if (before !== null && before.job?.actionId !== this.listing.job?.actionId)
        this.#jobSeenAtMs = this.#clock.nowMs();
      [this.status, this.error] = [this.listing.status, null];
    } catch (error) {
      this.error = (error as Error).message;
    }
    this.#listedAtMs = this.#clock.nowMs();
  }
}
