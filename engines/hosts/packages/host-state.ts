import type { Clock } from '../../../agent/ports.ts';
import type { Host } from '../feature.ts';
import { type Listing, readListing, readStatus, type Status } from './listing.ts';

const listWithinMs = 180_000;
/** Finds what the stamp misses, such as a file that was replaced without the package manager. */
const listEveryMs = 3_600_000;
const listRetryMs = 30_000;
const refreshRetryMs = 600_000;
/** How long a one-time listing waits for a refresh. */
const refreshWaitS = 60;

/** The packages of one host. Every poll brings a cheap status; the costly listing follows only when that has changed. */
export class HostState {
  readonly host: Host;
  listing: Listing | null = null;
  status: Status | null = null;
  /** Why the last listing failed. */
  error: string | null = null;
  readonly #clock: Clock;
  readonly #refreshEveryMs: number;
  #listedAtMs = Number.NEGATIVE_INFINITY;
  #reading: Promise<void> | null = null;
  #isRefreshing = false;

  constructor(host: Host, refreshEveryMs: number, clock: Clock) {
    this.host = host;
    this.#refreshEveryMs = refreshEveryMs;
    this.#clock = clock;
  }

  /** A listing of an earlier boot would ask for a reboot that has happened. */
  get current(): Listing | null {
    const { isReachable, system } = this.host;
    return isReachable && this.listing?.bootId === system?.bootId ? this.listing : null;
  }

  /** Something is under way whose end a rollout waits for. */
  get isBusy(): boolean {
    const { job, staleUnits = [] } = this.listing ?? {};
    return job?.state === 'running' || staleUnits.length > 0;
  }

  get isRefreshDue(): boolean {
    if (this.status === null) return false;
    const { sinceRefreshMs, refreshError } = this.status;
    const everyMs = refreshError === null ? this.#refreshEveryMs : Math.min(this.#refreshEveryMs, refreshRetryMs);
    return sinceRefreshMs === null || sinceRefreshMs >= everyMs;
  }

  /** Lists again if the last listing is out of date, after one that is under way. It never fails. */
  async settle(): Promise<void> {
    await this.#reading;
    if (this.#reading === null && this.#isOutOfDate()) await this.list();
    await this.#reading;
  }

  /** It never fails: see `error`. */
  async list(): Promise<void> {
    while (this.#reading !== null) await this.#reading;
    this.#reading = this.#read().finally(() => {
      this.#reading = null;
    });
    await this.#reading;
  }

  /** The refresh runs on the host, and its result comes with a status. @throws Error */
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
      this.status = readStatus(lines);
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
    return listing.status.stamp !== status.stamp || hasRestarted || ageMs >= listEveryMs;
  }

  async #read(): Promise<void> {
    try {
      const { lines } = await this.host.call('packages-list', [], AbortSignal.timeout(listWithinMs));
      this.listing = readListing(lines);
      [this.status, this.error] = [this.listing.status, null];
    } catch (error) {
      this.error = (error as Error).message;
    }
    this.#listedAtMs = this.#clock.nowMs();
  }
}
