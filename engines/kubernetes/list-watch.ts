import type { Clock, Timer } from '../../agent/ports.ts';
import { exponentialBackoffMs } from '../../model/backoff.ts';
import { KubeApiError, type KubernetesApi, silentReason } from '../shared/kube-api.ts';
import { type KubernetesObject, kubeIdOf } from './objects.ts';

export interface KubeListWatchOptions<T extends KubernetesObject> {
  readonly api: KubernetesApi;
  /** Path of the collection, optionally with a selector: `/api/v1/events?fieldSelector=type%3DWarning`. */
  readonly path: string;
  /** The path names a single object, which is polled instead of watched. */
  readonly isOne: boolean;
  readonly clock: Clock;
  readonly timer: Timer;
  /** Reduces an object to the fields that are cached, to save memory. */
  readonly transform: (object: T) => T;
  readonly onChange: (change: KubeObjectUpdate<T>) => void;
  /**
   * Like `onChange`, but `after` is the complete, untrimmed object. Also called for the objects of the initial list.
   */
  readonly onWhole?: (change: KubeObjectUpdate<T>, isFirstList: boolean) => void;
  /** Called when the first list is complete. */
  readonly onListed?: () => void;
  readonly isListedOnce?: boolean;
}

/** `before` is null for a creation and `after` for a deletion. The first list produces no updates. */
export interface KubeObjectUpdate<T> {
  readonly before: T | null;
  readonly after: T | null;
}

const pageSize = 500;
/** After this long without a message, a watch may be broken. Most get a bookmark every minute, but the server promises none. */
const idleMs = 90_000;
/** Watches time out after a random 240 to 300 s, so that they do not all reconnect at once. */
const watchS = (): number => 240 + Math.floor(60 * Math.random());
const pauseMs = { first: 1_000, max: 10_000, barred: 60_000 } as const;

interface Watched<T> {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK' | 'ERROR';
  readonly object: T & { readonly code?: number; readonly reason?: string; readonly message?: string };
}

interface Page<T> {
  readonly metadata: { readonly resourceVersion: string; readonly continue?: string };
  readonly items: readonly T[];
}

/**
 * Lists a collection and then watches it:
 * https://kubernetes.io/docs/reference/using-api/api-concepts/#efficient-detection-of-changes
 * A watch that times out resumes from its last version; one that fails triggers a full re-list.
 */
export class KubeListWatch<T extends KubernetesObject> {
  readonly #options: KubeListWatchOptions<T>;
  readonly #objects = new Map<string, T>();
  readonly #ending = new AbortController();
  #lastSyncAtMs: number | null = null;
  #error: string | null = null;
  #failedWith = 0;

  constructor(options: KubeListWatchOptions<T>) {
    this.#options = options;
    void this.#follow();
  }

  get objects(): ReadonlyMap<string, T> {
    return this.#objects;
  }

  /** Time of the last list or watch event, Unix ms; null before the first list. */
  get lastSyncAtMs(): number | null {
    return this.#lastSyncAtMs;
  }

  /** The error that interrupted the list or watch; null while it works. */
  get error(): string | null {
    return this.#error;
  }

  /** Whether the collection has never been listed, because it is forbidden or the server has no such kind. */
  get isUnavailable(): boolean {
    return (this.#failedWith === 403 || this.isAbsent) && this.#lastSyncAtMs === null;
  }

  /** Whether the server has no such kind. */
  get isAbsent(): boolean {
    return this.#failedWith === 404;
  }

  end(): void {
    this.#ending.abort();
  }

  /**
   * Sends a list request and updates the cache from it.
   * @param isPart tells which cached objects the request covers, so that deleted ones can be dropped; null to replace
   * the whole cache, which is safe only while no watch runs
   * @returns the resourceVersion of the list
   * @throws KubeApiError
   */
  async list(path: string, isPart: ((object: T) => boolean) | null, signal: AbortSignal): Promise<string> {
    const seen = new Set<string>();
    let next = '';
    for (;;) {
      const query = `limit=${pageSize}${next === '' ? '' : `&continue=${encodeURIComponent(next)}`}`;
      const answer = await this.#options.api.request({ path: withQuery(path, query), signal });
      const page = (this.#options.isOne ? { ...(answer as T), items: [answer] } : answer) as Page<T>;
      for (const item of page.items) {
        const id = kubeIdOf(item);
        seen.add(id);
        if (isPart === null || this.#isOlder(id, item.metadata.resourceVersion)) this.#put(id, item);
      }
      next = page.metadata.continue ?? '';
      if (next !== '') continue;
      const version = page.metadata.resourceVersion;
      for (const [id, object] of this.#objects)
        if (!seen.has(id) && (isPart === null || (isPart(object) && this.#isOlder(id, version)))) this.#put(id, null);
      return version;
    }
  }

  /**
   * True if the cached object is missing or older than this version. The watch may already have delivered a newer
   * version than a list response has.
   */
  #isOlder(id: string, version: string): boolean {
    const known = this.#objects.get(id)?.metadata.resourceVersion;
    return known === undefined || BigInt(known) < BigInt(version);
  }

  #put(id: string, whole: T | null): void {
    const before = this.#objects.get(id) ?? null;
    // A new list mostly repeats the cache. Keeping those objects also keeps all that was derived from them.
    if (before?.metadata.resourceVersion === whole?.metadata.resourceVersion && Boolean(before) === Boolean(whole))
      return;
    const after = whole && this.#options.transform(whole);
    if (after === null) this.#objects.delete(id);
    else this.#objects.set(id, after);
    this.#options.onWhole?.({ before, after: whole }, this.#lastSyncAtMs === null);
    if (this.#lastSyncAtMs !== null) this.#options.onChange({ before, after });
  }

  async #follow(): Promise<void> {
    const { signal } = this.#ending;
    let version: string | null = null;
    let failures = 0;
    while (!signal.aborted) {
      try {
        version ??= await this.#listAll();
        if (this.#options.isListedOnce) return;
        version = this.#options.isOne ? await this.#sleep(pauseMs.max).then(() => null) : await this.#watch(version);
        failures = 0;
      } catch (error) {
        if (signal.aborted) return;
        const { status, reason, retryAfterMs } = error instanceof KubeApiError ? error : noAnswer;
        // Forget the resourceVersion to force a full re-list. The watch cannot resume after errors such as `410 Gone`
        // or a restore from backup.
        version = null;
        // The list tells whether the server has failed, or only had nothing to say.
        if (reason === silentReason) continue;
        this.#error = error instanceof Error ? error.message : String(error);
        this.#failedWith = status;
        const pause = exponentialBackoffMs(pauseMs.first, failures++, pauseMs.max);
        await this.#sleep(
          Math.max(retryAfterMs ?? 0, (this.isUnavailable ? pauseMs.barred : pause) * (0.75 + 0.5 * Math.random())),
        );
      }
    }
  }

  async #listAll(): Promise<string> {
    const version = await this.list(this.#options.path, null, this.#ending.signal);
    if (this.#lastSyncAtMs === null) this.#options.onListed?.();
    this.#lastSyncAtMs = this.#options.clock.nowMs();
    this.#error = null;
    return version;
  }

  /** @returns the resourceVersion to resume from, once the server has closed the watch */
  async #watch(since: string): Promise<string> {
    const { api, path, clock } = this.#options;
    let version = since;
    const query = `watch=1&allowWatchBookmarks=true&resourceVersion=${since}&timeoutSeconds=${watchS()}`;
    await api.follow({ path: withQuery(path, query), signal: this.#ending.signal }, idleMs, (line) => {
      const { type, object } = JSON.parse(line) as Watched<T>;
      if (type === 'ERROR')
        throw new KubeApiError(object.code ?? 0, object.reason ?? '', object.message ?? 'the watch failed');
      version = object.metadata.resourceVersion;
      this.#lastSyncAtMs = clock.nowMs();
      if (type !== 'BOOKMARK' && this.#isOlder(kubeIdOf(object), version))
        this.#put(kubeIdOf(object), type === 'DELETED' ? null : object);
    });
    return version;
  }

  #sleep(ms: number): Promise<void> {
    const { clock, timer } = this.#options;
    return new Promise((resolve) => {
      const end = () => {
        cancel();
        this.#ending.signal.removeEventListener('abort', end);
        resolve();
      };
      const cancel = timer.setAt(clock.nowMs() + ms, end);
      this.#ending.signal.addEventListener('abort', end);
    });
  }
}

const noAnswer = { status: 0, reason: '', retryAfterMs: null };

const withQuery = (path: string, query: string): string => `${path}${path.includes('?') ? '&' : '?'}${query}`;
