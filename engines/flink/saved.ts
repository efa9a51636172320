import type { Kept } from '../../agent/ports.ts';
import type { Cluster, Run } from './api.ts';
import { hasEnded, type Listed } from './runs.ts';

export interface Saved {
  readonly jid: string;
  /** The newest state from which it can go on, and the last that somebody saved on purpose. */
  readonly checkpoint: string | null;
  readonly savepoint: string | null;
  /** When that was taken; for one that the run began from, when it began. */
  readonly savepointAtMs?: number | null;
  /** Another job had the same name, so the next run under it may not be this one's successor. */
  readonly isShared?: boolean;
  readonly parallelism: number;
  /** When it was last seen at work; null once it has been seen to end. */
  readonly ranAtMs: number | null;
}

const noteEveryMs = 60_000;

/** Where the state of each job lies, by its id. A job that has failed, or whose JobManager has, no longer tells. */
export class SavedStates {
  readonly #kept: Kept;
  #all: Map<string, Saved> | null = null;

  constructor(kept: Kept) {
    this.#kept = kept;
  }

  get all(): ReadonlyMap<string, Saved> {
    this.#all ??= new Map(this.#kept.read() as [string, Saved][] | null);
    return this.#all;
  }

  /** A job that was cancelled beside a namesake is no longer reported, and must not be taken for one that Flink has lost. */
  noteUnreported({ runs, listed }: Pick<Cluster, 'runs' | 'listed'>): void {
    for (const [id, saved] of this.all)
      if (saved.ranAtMs !== null && !runs.has(id) && listed.some(({ jid }) => jid === saved.jid))
        this.#kept.write([...this.#all!.set(id, { ...saved, ranAtMs: null })]);
  }

  note(id: string, listed: Listed, { latest, parallelism }: Run, nowMs: number, isShared: boolean): void {
    const { jid } = listed;
    const before = this.all.get(id);
    const usable = [latest.restored, latest.savepoint, latest.completed].flatMap((one) =>
      one?.external_path?.includes('/') ? one : [],
    );
    const [newest] = usable.toSorted((a, b) => b.id - a.id);
    // A run that began from nothing has nothing to do with the state of those before.
    const hasBegunAnew = before?.jid !== jid && listed.state === 'RUNNING' && latest.restored == null;
    const past = hasBegunAnew || (before?.isShared && before.jid !== jid) ? undefined : before;
    const savepoint = usable.findLast((one) => one.is_savepoint && !/\/chk-\d+$/.test(one.external_path!));
    const knownAtMs =
      savepoint === undefined || savepoint.external_path === past?.savepoint ? past?.savepointAtMs : null;
    const now: Saved = {
      jid: listed.state === 'RUNNING' ? jid : (before?.jid ?? jid),
      checkpoint: newest?.external_path ?? past?.checkpoint ?? null,
      savepoint: savepoint?.external_path ?? past?.savepoint ?? null,
      savepointAtMs: savepoint?.trigger_timestamp ?? knownAtMs ?? (savepoint ? listed['start-time'] : null),
      isShared,
      parallelism: Math.max(
        parallelism,
        before?.jid === jid || listed.state !== 'RUNNING' ? (before?.parallelism ?? 1) : 1,
      ),
      ranAtMs: hasEnded(listed) ? null : nowMs - (nowMs % noteEveryMs),
    };
    if (JSON.stringify(now) !== JSON.stringify(before)) this.#kept.write([...this.#all!.set(id, now)]);
  }
}
