import { sum } from '../../../model/statistics.ts';
import type { GroupMember } from './facts.ts';
import { type PartitionCommitTracker, stalledMsMin, trailingMs } from './partition-progress.ts';

const windowMs = 25_000;

type Partitions = readonly PartitionCommitTracker[];

/** The total lag of one consumer's partitions. It is compared from commit to commit, because it always rises in between. */
class BacklogDrain {
  #from: { readonly atMs: number; readonly lag: number; readonly partitions: number } | undefined;
  /** A commit in this window left old records unread. Otherwise a lag that falls is only jitter. */
  #hasReadBacklog = false;
  #isFalling = false;
  #isFirstWindow = true;
  #committedAtMs = 0;

  /** @returns whether the consumer is catching up */
  observe(own: Partitions, nowMs: number): boolean {
    // Expired records count, or retention would pass for reading.
    const now = { atMs: nowMs, lag: sum(own.map(({ lag, expired }) => lag + expired)), partitions: own.length };
    if (this.#from?.partitions !== own.length) this.#from = now;
    const moved = own.filter(({ committedAtMs }) => committedAtMs === nowMs);
    if (moved.length > 0) this.#committedAtMs = nowMs;
    this.#hasReadBacklog ||= moved.some(({ trend }) => trend !== null);
    const isWindowOver = moved.length > 0 && nowMs - this.#from.atMs >= windowMs;
    // The commit that closes the first window may come after the waiting partitions are overdue.
    if (isWindowOver || (moved.length > 0 && this.#isFirstWindow))
      this.#isFalling = this.#hasReadBacklog && now.lag < this.#from.lag;
    if (isWindowOver) [this.#from, this.#hasReadBacklog, this.#isFirstWindow] = [now, false, false];
    return this.#isFalling && nowMs - this.#committedAtMs < stalledMsMin;
  }
}

/**
 * Finds the partitions of a group whose consumer is catching up. It works through one partition's fetch at a time, so
 * the others wait or even fall behind meanwhile. Members are judged apart, so that one does not hide another that hangs.
 */
export class BacklogDrains {
  #byMember = new Map<string, BacklogDrain>();
  readonly #covered = new Set<string>();

  covers(partition: string): boolean {
    return this.#covered.has(partition);
  }

  observe(counted: Partitions, members: readonly GroupMember[], nowMs: number): void {
    const hasBacklog = (own: Partitions) => own.some((partition) => partition.ageMs(nowMs) >= trailingMs);
    this.#covered.clear();
    if (!hasBacklog(counted)) {
      this.#byMember.clear();
      return;
    }
    const owners = new Map(members.flatMap(({ id, partitions = [] }) => partitions.map((name) => [name, id] as const)));
    const before = this.#byMember;
    this.#byMember = new Map();
    for (const [owner, own] of Map.groupBy(counted, ({ name }) => owners.get(name) ?? '')) {
      if (!hasBacklog(own)) continue;
      const drain = before.get(owner) ?? new BacklogDrain();
      this.#byMember.set(owner, drain);
      if (drain.observe(own, nowMs)) for (const { name } of own) this.#covered.add(name);
    }
  }
}
