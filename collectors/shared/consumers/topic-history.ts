import { hourMs, minuteMs } from '../../../model/time.ts';
import type { TopicFacts } from './facts.ts';

const rateWindowMs = 30_000;
/** A new leader, or a second exporter, may briefly report an older log end. */
const shrunkPollsMin = 2;
export const topicEventKeptMs = 10 * minuteMs;

/** What successive polls show of one topic. */
export class TopicHistory {
  facts: TopicFacts;
  /** Records a second, by partition. */
  writtenPerS: readonly number[] = [];
  /** By partition, how many records were left when retention last deleted some. */
  readonly retained: number[] = [];
  writtenAtMs: number | null = null;
  longestPauseMs = 0;
  missingSinceMs: number | null = null;
  recreatedAtMs: number | null = null;
  /** When records were last deleted that were too young for the topic's retention. */
  deletedEarlyAtMs: number | null = null;
  truncated: { readonly atMs: number; readonly records: number; readonly indexes: readonly number[] } | null = null;
  /** The highest log end of each partition. */
  #ends: number[] = [];
  #shrunk: { polls: number; readonly by: ReadonlyMap<number, number> } | null = null;
  /** Two earlier polls, the older first. Records beyond their log ends are younger than they are. */
  #dated: { atMs: number; ends: TopicFacts['ends'] }[] = [];
  #window: { atMs: number; ends: TopicFacts['ends'] };

  constructor(facts: TopicFacts, nowMs: number) {
    this.facts = facts;
    this.#window = { atMs: nowMs, ends: facts.ends };
  }

  /** The sum of the end offsets; undefined if one is unknown. */
  get total(): number | undefined {
    let total = 0;
    for (let index = 0; index < this.facts.partitions; index++) total += this.facts.ends[index] ?? Number.NaN;
    return Number.isNaN(total) ? undefined : total;
  }

  bytesPerRecord(index: number): number | undefined {
    const { sizesBytes, ends, retention } = this.facts;
    const starts = retention?.isTiered ? this.facts.localStarts : this.facts.starts;
    const records = (ends[index] ?? 0) - (starts?.[index] ?? Number.POSITIVE_INFINITY);
    return records > 0 && sizesBytes?.[index] ? sizesBytes[index] / records : undefined;
  }

  /** @param isUnavailable whether a partition lacks replicas, so that its log end may be an old checkpoint */
  observe(facts: TopicFacts, nowMs: number, isUnavailable: (index: number) => boolean): void {
    const before = this.facts;
    this.facts = facts;
    this.missingSinceMs = null;
    if (facts.retention?.bytes !== before.retention?.bytes) this.retained.length = 0;
    if (facts.id && before.id && facts.id !== before.id) [this.recreatedAtMs, this.#ends] = [nowMs, []];
    if (nowMs - (this.#dated.at(-1)?.atMs ?? 0) > hourMs)
      this.#dated = [...this.#dated.slice(-1), { atMs: nowMs, ends: facts.ends }];
    const shrunk = new Map<number, number>();
    facts.ends.forEach((end, index) => {
      if (end === undefined) return;
      const [highest, start] = [this.#ends[index] ?? end, facts.starts?.[index] ?? 0];
      if (end > highest) this.#written(nowMs);
      if (end < highest && !isUnavailable(index)) shrunk.set(index, highest - end);
      this.#ends[index] = Math.max(end, highest);
      if (start > (before.starts?.[index] ?? start)) this.#deleted(index, start, end, nowMs);
    });
    this.#followShrinking(shrunk, nowMs);
    const { atMs, ends } = this.#window;
    if (nowMs - atMs < rateWindowMs) return;
    this.writtenPerS = facts.ends.map((end = 0, i) => (1_000 * Math.max(0, end - (ends[i] ?? end))) / (nowMs - atMs));
    this.#window = { atMs: nowMs, ends: facts.ends };
  }

  #deleted(index: number, start: number, end: number, nowMs: number): void {
    this.retained[index] = end - start;
    const { ms = 0, bytes } = this.facts.retention ?? {};
    const { atMs, ends } = this.#dated[0]!;
    if (bytes === Number.POSITIVE_INFINITY && start > (ends[index] ?? start) && nowMs - atMs < ms / 2)
      this.deletedEarlyAtMs = nowMs;
  }

  #written(nowMs: number): void {
    this.longestPauseMs = Math.max(this.longestPauseMs, nowMs - (this.writtenAtMs ?? nowMs));
    this.writtenAtMs = nowMs;
  }

  #followShrinking(by: ReadonlyMap<number, number>, nowMs: number): void {
    this.#shrunk = by.size === 0 ? null : (this.#shrunk ?? { polls: 0, by });
    if (this.#shrunk === null || ++this.#shrunk.polls < shrunkPollsMin) return;
    const first = this.#shrunk.by;
    const records = first.values().reduce((sum, one) => sum + one, 0);
    if (this.facts.id) this.truncated = { atMs: nowMs, records, indexes: [...first.keys()] };
    // Without topic ids, only a log that begins anew is certain.
    else if (records > (this.total ?? records)) this.recreatedAtMs = nowMs;
    [this.#ends, this.#shrunk] = [[], null];
  }
}
