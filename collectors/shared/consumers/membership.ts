import { minuteMs } from '../../../model/time.ts';
import type { ConsumerGroup, GroupMember } from './facts.ts';

export interface Departure {
  readonly member: GroupMember;
  readonly joinedAtMs: number;
  readonly atMs: number;
}

/** Holds three evictions at the default `max.poll.interval.ms` of 5 min. */
const rememberedMs = 20 * minuteMs;
const deploymentMs = 10 * minuteMs;
const departuresMax = 50;

/** Who joins and leaves a consumer group. Brokers report only who is there now. */
export class GroupMembership {
  members: readonly GroupMember[] = [];
  state = 'Unknown';
  /** The topics that its members last subscribed to. They are hidden during a rebalance. */
  subscribed: ReadonlySet<string> = new Set();
  rebalancingSinceMs: number | null = null;
  #orphaned: readonly string[] = [];
  #departures: Departure[] = [];
  #joinedAtMs: Map<string, number> | null = null;

  observe({ state, members = state === 'Empty' ? [] : undefined }: ConsumerGroup, nowMs: number): void {
    this.state = state;
    const isRebalancing = /Rebalance|Reconciling|Assigning/.test(state);
    this.rebalancingSinceMs = isRebalancing ? (this.rebalancingSinceMs ?? nowMs) : null;
    if (members === undefined) return;
    const before = this.#joinedAtMs;
    const joined = new Map(members.map(({ id }) => [id, before === null ? 0 : (before.get(id) ?? nowMs)]));
    for (const member of this.members)
      if (!joined.has(member.id)) this.#departures.push({ member, joinedAtMs: before!.get(member.id)!, atMs: nowMs });
    if (this.#departures.length > 0)
      this.#departures = this.#departures.filter(({ atMs }) => nowMs - atMs < rememberedMs).slice(-departuresMax);
    this.#joinedAtMs = joined;
    this.members = members;
    if (members.some(({ subscribed }) => subscribed !== undefined)) this.#followSubscriptions(nowMs);
  }

  /** A deployment that drops a topic brings new members. If its only subscriber just vanishes, the topic is still due. */
  #followSubscriptions(nowMs: number): void {
    const now = new Set(this.members.flatMap(({ subscribed = [] }) => subscribed));
    const isSettled = this.#joinedAtMs!.values().every((atMs) => nowMs - atMs > deploymentMs);
    const hasLostMember = nowMs - (this.#departures.at(-1)?.atMs ?? 0) < minuteMs;
    const due = !isSettled ? [] : hasLostMember ? [...this.subscribed] : this.#orphaned;
    this.#orphaned = due.filter((topic) => !now.has(topic));
    for (const topic of this.#orphaned) now.add(topic);
    this.subscribed = now;
  }

  hasMemberSince(atMs: number): boolean {
    return this.#joinedAtMs?.values().some((joinedAtMs) => joinedAtMs <= atMs) ?? false;
  }

  countAt(atMs: number): number {
    const left = this.#departures.filter((one) => one.atMs > atMs).map(({ joinedAtMs }) => joinedAtMs);
    return [...left, ...(this.#joinedAtMs?.values() ?? [])].filter((joinedAtMs) => joinedAtMs <= atMs).length;
  }

  /**
   * The members that both joined and left since a time, if that happened repeatedly and still goes on. A rolling
   * deployment has none, because the members that it removes are old.
   */
  churnSince(sinceMs: number, nowMs: number): Departure[] {
    const brief = this.#departures.filter(({ joinedAtMs }) => joinedAtMs >= sinceMs);
    const [first, last] = [brief[0], brief.at(-1)];
    if (!first || !last || last.joinedAtMs <= first.joinedAtMs) return [];
    const periodMs = (last.atMs - first.atMs) / Math.max(1, new Set(brief.map(({ atMs }) => atMs)).size - 1);
    return nowMs - last.atMs <= Math.max(1.5 * minuteMs, 3 * periodMs) ? brief : [];
  }
}

export function formatGroupMember({ clientId, host }: GroupMember): string {
  return [clientId, host?.replace(/^\//, '')].filter(Boolean).join('@');
}
