import type { IntegrationStateStore } from '../../../agent/ports.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import { hourMs } from '../../../model/time.ts';
import { changeHistoryLimits } from '../../shared/change-sets.ts';
import type { KubeObjectCopy } from './object-copies.ts';
import type { RecordedKubeChange } from './recorded.ts';
import { differenceContainsSecret } from './redact.ts';

export interface KubeHistoryStores {
  /** Small, and adopted by the replica that takes over. */
  readonly shared?: IntegrationStateStore | undefined;
  /** Encrypted, and has everything. */
  readonly sealed?: IntegrationStateStore | undefined;
}

/** The whole history of one cluster. */
export interface SealedKubeHistory {
  readonly server: string;
  readonly atMs: number;
  /** The kinds and namespaces that were being watched, as `KIND/NAMESPACE`, or `KIND/` for all namespaces. */
  readonly watched: readonly string[];
  readonly copies: readonly KubeObjectCopy[];
  readonly entries: readonly RecordedKubeChange[];
}

/** In characters of JSON. */
const sharedLengthMax = 256_000;
/** The sealed history is rewritten at most at this rate, which bounds the cost in a large cluster. */
const sealedLengthPerMs = 50;

export const recordedLengthOf = memoizeWeak(
  ({ change, edits, deleted }: RecordedKubeChange) => JSON.stringify([change, edits, deleted]).length,
);

const hasSecret = memoizeWeak(({ differences }: RecordedKubeChange) => differences.some(differenceContainsSecret));

/** Loads and saves a change history. */
export class StoredKubeHistory {
  readonly #stores: KubeHistoryStores;
  #sealed = { atMs: Number.NEGATIVE_INFINITY, version: -1 };
  #sharedVersion = 0;

  constructor(stores: KubeHistoryStores) {
    this.#stores = stores;
  }

  /** The entries are oldest first. The state of another cluster, or of long ago, is of no use for telling what changed. */
  load(server: string, nowMs: number): { sealed: SealedKubeHistory | null; entries: RecordedKubeChange[] } {
    const stored = this.#stores.sealed?.read() as SealedKubeHistory | null | undefined;
    const sealed = stored?.server === server && nowMs - stored.atMs < changeHistoryLimits.ageMs ? stored : null;
    const entries = new Map(sealed?.entries.map((entry) => [entry.change.id, entry]));
    for (const shared of (this.#stores.shared?.read() as StoredEntry[] | null | undefined) ?? []) {
      const { change, differences, attempt } = shared;
      const known = entries.get(change.id) ?? { setId: change.id, verb: verbOf(shared), ...shared, edits: differences };
      entries.set(change.id, { ...known, ...(attempt && { attempt }) });
    }
    return { sealed, entries: [...entries.values()].sort((a, b) => a.change.atMs - b.change.atMs) };
  }

  /** Stores as many changes as fit: first those with a revert attempt, then the newest. None has a secret in it. */
  saveShared(entries: readonly RecordedKubeChange[], version: number): void {
    if (version === this.#sharedVersion) return;
    this.#sharedVersion = version;
    const chosen = new Set<RecordedKubeChange>();
    let length = 0;
    for (const entry of new Set([...entries.filter(({ attempt }) => attempt), ...entries.toReversed()])) {
      if (length + recordedLengthOf(entry) > sharedLengthMax) continue;
      length += recordedLengthOf(entry);
      chosen.add(entry);
    }
    const storedOf = (entry: RecordedKubeChange): StoredEntry => {
      const { edits: _edits, deleted: _deleted, ...rest } = entry;
      return hasSecret(entry) ? { ...rest, differences: [] } : rest;
    };
    this.#stores.shared?.write(entries.filter((entry) => chosen.has(entry)).map(storedOf));
  }

  /**
   * An unchanged history is written again every hour, so that its time shows how long the agent was down.
   * @param length its size in characters; 0 to write a changed one now
   */
  saveSealed(history: () => SealedKubeHistory, version: number, length: number, nowMs: number): void {
    const pauseMs = version === this.#sealed.version ? hourMs : length / sealedLengthPerMs;
    if (Math.abs(nowMs - this.#sealed.atMs) < pauseMs) return;
    this.#sealed = { atMs: nowMs, version };
    this.#stores.sealed?.write(history());
  }
}

/** Earlier releases stored neither the set nor the verb. */
type StoredEntry = Omit<RecordedKubeChange, 'edits' | 'setId' | 'verb'> &
  Partial<Pick<RecordedKubeChange, 'setId' | 'verb'>>;

function verbOf({ change: { fields } }: StoredEntry): RecordedKubeChange['verb'] {
  if (fields[0]?.path !== 'metadata.name') return 'updated';
  return fields[0].before === null ? 'created' : 'deleted';
}
