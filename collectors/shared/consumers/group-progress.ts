import { commitOverdueMs } from '../../../model/pipeline/commit-interval.ts';
import { upperMedian } from '../../../model/statistics.ts';
import { BacklogDrains } from './backlog-drains.ts';
import { type ConsumerGroup, type LogFacts, topicOfPartition } from './facts.ts';
import { canLoseRecords, LossLedger } from './loss-ledger.ts';
import { GroupMembership } from './membership.ts';
import { assumedCommitIntervalMs, notableRecords, PartitionCommitTracker, stalledMsMin } from './partition-progress.ts';
import { RunSchedule, toleranceRatio } from './run-schedule.ts';
import type { StoredConsumerGroup } from './stored-group.ts';
import type { TopicHistory } from './topic-history.ts';

/** One poll, and what earlier polls showed of the topics. */
export interface LogView {
  readonly facts: LogFacts;
  readonly topics: ReadonlyMap<string, TopicHistory>;
  readonly nowMs: number;
}

/**
 * A new consumer group counts as in use if it commits offsets when it is at least this old. Shorter-lived groups are
 * usually one-off reads of a topic.
 */
const inUseAfterCommitsMs = 40_000;
const inUseAfterMembersMs = 90_000;
/** A consumer group may have no members for this long before it counts as stalled, which allows for a redeployment. */
const emptyMsMax = 30_000;
/** Facts that explain a stall are read this long before it is declared, so that the first page has the cause. */
const leadMs = 20_000;
/** Between polls that are further apart, a consumer can join, read and leave unseen. */
const unseenRunMs = 4_500;
const inputEveryMs = 15_000;
const inputPointsMax = 40;

/** Tracks the lag, stalls and losses of one consumer group. */
export class ConsumerGroupProgress {
  /** Whether the consumer group is in use. Abandoned groups are not measured, because their growing lag is harmless. */
  isInUse: boolean;
  /** It was created while the agent watched. */
  isNew = false;
  /** From the setting `commitsEvery`; 0 without one. */
  declaredIntervalMs = 0;
  hasEverCommitted: boolean;
  /** It is standalone, and its commits ended before it counted as in use. */
  hasStoppedEarly: boolean;
  readonly firstSeenMs: number;
  readonly membership = new GroupMembership();
  readonly drains = new BacklogDrains();
  readonly losses: LossLedger;
  /** The partitions that the group should read. */
  counted: readonly PartitionCommitTracker[];
  assigned: ConsumerGroup['assigned'];
  /** When its offsets last moved backwards. */
  rewindsAtMs: readonly number[] = [];
  #partitionCount = 0;
  readonly #partitions = new Map<string, PartitionCommitTracker>();
  /** Partitions that have committed offsets but are no longer read by the group. They are left out of its lag. */
  readonly #unassigned = new Set<string>();
  readonly #leftBeforeRestart: Set<string>;
  readonly #behindBeforeRestart: Set<string>;
  readonly #schedule: RunSchedule;
  /** By topic, when the group was first seen to read it, and its size then. */
  readonly #firstRead = new Map<string, { atMs: number; partitions: number }>();
  #fallbackMs = assumedCommitIntervalMs;
  #isStandalone = false;
  #memberlessCommits = 0;
  #hadMembers: boolean | undefined;
  #emptySinceMs: number | null = null;
  /** No member was seen, and no commit like a member's. Brokers remember former members after a job takes the id over. */
  #mayBeStandalone = true;
  #enqueued = 0;
  #dequeued = 0;
  #input: { atMs: number; total: number }[] = [];
  /** Partitions with a backlog whose offsets vanished, as they do when a topic is deleted. */
  #vanished: PartitionCommitTracker[] = [];
  /** The commit interval in a partition whose offset vanished, which its successor should keep. */
  #formerIntervalMs: number | null = null;
  #observedAtMs = 0;

  constructor(firstSeenMs: number, stored?: StoredConsumerGroup) {
    this.firstSeenMs = firstSeenMs;
    this.isInUse = stored?.isInUse ?? false;
    this.hasEverCommitted = stored !== undefined;
    this.hasStoppedEarly = stored?.hasStoppedEarly ?? false;
    this.losses = new LossLedger(stored?.losses);
    this.#leftBeforeRestart = new Set(stored?.left);
    this.#behindBeforeRestart = new Set(stored?.behind);
    this.#schedule = new RunSchedule(stored?.pauseMsMax);
    this.counted = (stored?.stalled ?? []).map((one) => new PartitionCommitTracker(...one));
    if (stored === undefined) return;
    this.#partitionCount = stored.partitions;
    this.#isStandalone = stored.isStandalone;
    this.#mayBeStandalone = stored.stalled.length === 0;
    this.#fallbackMs = stored.intervalMs;
    for (const one of this.counted) this.#partitions.set(one.name, one);
  }

  get partitionCount(): number {
    return this.#partitionCount;
  }

  /** Its client assigns itself partitions, so the group has no members even while it runs. */
  get isStandalone(): boolean {
    return this.#isStandalone || this.#hadMembers === false;
  }

  /** The stalled partitions, without those that wait their turn while their consumer catches up. */
  get stalled(): PartitionCommitTracker[] {
    return this.counted.filter(({ name, stalledSinceMs }) => stalledSinceMs !== null && !this.drains.covers(name));
  }

  /** It counts as abandoned until it commits or has members again. */
  retire(): void {
    this.isInUse = false;
    for (const partition of this.counted) partition.release();
  }

  get topics(): string[] {
    return [...new Set(this.counted.map(({ topic }) => topic))];
  }

  hasLostMembers(nowMs: number): boolean {
    return this.#isEmptyFor(this.#mayBeStandalone ? commitOverdueMs(this.#fallbackMs) : emptyMsMax, nowMs);
  }

  #isEmptyFor(limitMs: number, nowMs: number): boolean {
    return this.#hadMembers === true && !this.#isStandalone && nowMs - (this.#emptySinceMs ?? nowMs) >= limitMs;
  }

  /** Whether a partition is stalled or behind, or soon will be. */
  isSuspect(one: PartitionCommitTracker, nowMs: number): boolean {
    const limitMs = one.endWhileAbsent === undefined ? one.overdueMs(this.#fallbackMs) : emptyMsMax;
    return (
      one.stalledSinceMs !== null ||
      one.trend !== null ||
      one.overtakenAtStep !== null ||
      one.waitedMs(nowMs) >= limitMs - leadMs
    );
  }

  /** Records a second that arrived before a time; undefined if the agent had not watched for long enough. */
  inputPerSBefore(atMs: number): number | undefined {
    const [first, last] = [this.#input[0], this.#input.findLast((one) => one.atMs <= atMs)];
    return first && last && last !== first
      ? (1_000 * (last.total - first.total)) / (last.atMs - first.atMs)
      : undefined;
  }

  observe(group: ConsumerGroup, view: LogView): void {
    const { nowMs } = view;
    const isEmpty = group.state === 'Empty';
    this.membership.observe(group, nowMs);
    this.assigned = group.assigned;
    this.hasEverCommitted ||= group.offsets.length > 0;
    this.#hadMembers = group.hadMembers ?? (group.members?.length ? true : this.#hadMembers);
    this.#mayBeStandalone &&=
      isEmpty && group.offsets.length > 0 && group.offsets.every(({ lacksEpoch }) => lacksEpoch);
    this.#forgetRecreated(view);
    const hasCommitted = this.#follow(group, view);
    // One such commit in a group that had members is an offset reset.
    this.#memberlessCommits =
      isEmpty && this.#emptySinceMs !== null ? this.#memberlessCommits + Number(hasCommitted) : 0;
    this.#isStandalone = isEmpty && (this.#isStandalone || this.#memberlessCommits > (this.#hadMembers ? 1 : 0));
    this.#emptySinceMs = isEmpty ? (this.#emptySinceMs ?? nowMs) : null;
    this.losses.settleJumps({ hasMembers: Boolean(group.members?.length), isStandalone: this.isStandalone }, nowMs);
    const ageMs = nowMs - this.firstSeenMs;
    this.isInUse ||= (hasCommitted && ageMs >= inUseAfterCommitsMs) || (!isEmpty && ageMs >= inUseAfterMembersMs);
    if (group.hidesAssignments && !this.hasLostMembers(nowMs + emptyMsMax)) this.#inferLeftTopics(view);
    for (const name of this.#unassigned) this.#partitions.get(name)?.release();
    this.counted = [...this.#partitions.values()].filter(({ name }) => !this.#unassigned.has(name));
    if (this.#hadMembers && !this.#isStandalone)
      for (const one of this.counted) one.observePresence(group.state, nowMs);
    this.drains.observe(this.counted, this.membership.members, nowMs);
    if (this.isNew) this.#schedule.isRunSeenWhole = true;
    this.#schedule.observe(isEmpty, () => this.counted.every((one) => one.ageMs(nowMs) < emptyMsMax), nowMs);
    if (this.isInUse && this.hasEverCommitted) this.#checkStalls(view);
    this.hasStoppedEarly = !this.isInUse && (this.hasStoppedEarly || this.#isSecondCommitOverdue(nowMs));
    if (!group.isApproximate && this.counted.some(({ rewound }) => rewound?.atMs === nowMs))
      this.rewindsAtMs = [...this.rewindsAtMs.slice(-9), nowMs];
    // The history stands still while the group is behind, so that it keeps the rate from before.
    if (nowMs - (this.#input.at(-1)?.atMs ?? 0) >= inputEveryMs && !this.counted.some(({ trend }) => trend?.isLosing))
      this.#input = [...this.#input.slice(1 - inputPointsMax), { atMs: nowMs, total: this.#enqueued }];
    this.#partitionCount = this.counted.length || group.offsets.length;
    this.#observedAtMs = nowMs;
  }

  #isSecondCommitOverdue(nowMs: number): boolean {
    if (!this.isNew || !this.isStandalone || this.#enqueued - this.#dequeued < notableRecords) return false;
    return this.counted.some(
      (one) => one.waitedMs(nowMs) >= one.overdueMs(Math.max(this.#fallbackMs, this.declaredIntervalMs)),
    );
  }

  #checkStalls({ facts, nowMs }: LogView): void {
    const hasLostMembers = this.hasLostMembers(nowMs);
    const isStuck = nowMs - (this.membership.rebalancingSinceMs ?? nowMs) >= stalledMsMin;
    let ofGroupMs: number | undefined;
    for (const one of this.counted) {
      const waitedMs = one.waitedMs(nowMs);
      if (waitedMs < emptyMsMax || this.#schedule.isResting(nowMs)) continue;
      if (waitedMs < toleranceRatio * this.declaredIntervalMs) continue;
      if (!hasLostMembers && one.awaitsTransaction(facts.transactions?.get(one.name), nowMs, this.#fallbackMs))
        continue;
      // A partition that was never seen to commit is held to the pace of the others.
      ofGroupMs ??= Math.max(0, ...this.counted.map(({ intervalMs }) => intervalMs ?? 0)) || this.#fallbackMs;
      const isPaced = one.committedAtMs === null && !facts.transactions?.has(one.name) && this.#hasPacedSibling(one);
      const isUnstable =
        one.intervalMs === null &&
        (isStuck ||
          this.assigned?.has(one.name) === false ||
          this.membership.churnSince(nowMs - waitedMs, nowMs).length > 0);
      const withinMs = hasLostMembers ? emptyMsMax : isUnstable ? stalledMsMin : undefined;
      const formerMs = one.hasCommit ? null : this.#formerIntervalMs;
      one.checkStalled(nowMs, isPaced ? ofGroupMs : (formerMs ?? this.#fallbackMs), withinMs);
    }
    const standing = this.counted.filter(
      (one) =>
        one.expired > 0 &&
        one.wasInLog &&
        (hasLostMembers || one.stalledSinceMs !== null || this.losses.byTopic.get(one.topic)?.pending) &&
        canLoseRecords(one.topic, facts.topics.get(one.topic)),
    );
    this.losses.observeStanding(standing, nowMs);
  }

  /** A sink that commits by volume is slower on a quiet partition, so this one must hold more than a usual commit. */
  #hasPacedSibling({ topic, lag }: PartitionCommitTracker): boolean {
    return this.counted.some((one) => one.topic === topic && one.intervalMs !== null && lag > 2 * one.lastStep);
  }

  /** @returns whether any committed offset changed */
  #follow(group: ConsumerGroup, view: LogView): boolean {
    const listed = new Set<string>();
    const commitsByTopic = new Map<string, number>();
    let hasCommitted = false;
    const stayedEmpty =
      group.state === 'Empty' &&
      this.#isEmptyFor(emptyMsMax, view.nowMs) &&
      view.nowMs - this.#observedAtMs <= unseenRunMs;
    for (const { partition, committed, end, lacksEpoch } of group.offsets) {
      const one = this.#partitions.get(partition) ?? this.#add(partition, committed);
      listed.add(partition);
      commitsByTopic.set(one.topic, (commitsByTopic.get(one.topic) ?? 0) + 1);
      hasCommitted ||= committed !== one.committed;
      if (
        stayedEmpty &&
        lacksEpoch &&
        committed !== one.committed &&
        committed <= (end ?? 0) &&
        !this.#unassigned.has(partition)
      )
        this.losses.observeJump(one, committed, view.nowMs);
      this.#advance(one, committed, end, view);
      one.hasCommit = true;
    }
    // A group may read a topic without committing there, so such a topic counts only if nobody is assigned to it.
    for (const topic of this.membership.subscribed)
      if (!commitsByTopic.has(topic) && (group.offsets.length === 0 || this.assigned?.has(`${topic}-0`) === false))
        commitsByTopic.set(topic, 0);
    for (const [topic, commits] of commitsByTopic) this.#followUncommitted(topic, commits, listed, view);
    for (const [name, one] of this.#partitions) if (!listed.has(name)) this.#remove(one);
    this.#leftBeforeRestart.clear();
    return hasCommitted;
  }

  /** Adds the partitions that the group should read and has no commit for. */
  #followUncommitted(topic: string, commits: number, listed: Set<string>, view: LogView): void {
    const { partitions = 0, ends = [] } = view.facts.topics.get(topic) ?? {};
    if (!this.#firstRead.get(topic)?.partitions) this.#firstRead.set(topic, { atMs: view.nowMs, partitions });
    if (commits >= partitions) return;
    // A client without a subscription may read some partitions on purpose. If it read all, it should read new ones too.
    if (!this.membership.subscribed.has(topic) && commits < this.#firstRead.get(topic)!.partitions) return;
    for (let index = 0; index < partitions; index++) {
      const [name, end] = [`${topic}-${index}`, ends[index]];
      const one = this.#partitions.get(name) ?? (end === undefined ? undefined : this.#add(name, end));
      if (one === undefined || listed.has(name)) continue;
      listed.add(name);
      one.hasCommit = false;
      this.#advance(one, one.committed, end, view);
    }
  }

  #advance(one: PartitionCommitTracker, committed: number, end: number | undefined, { facts, nowMs }: LogView): void {
    const topic = facts.topics.get(one.topic);
    const [start, hasMoved] = [topic?.starts?.[one.index], committed !== one.committed];
    if (hasMoved && canLoseRecords(one.topic, topic))
      this.losses.observeCommit(one, { committed, logStart: start ?? one.start, membership: this.membership }, nowMs);
    const isRead = this.assigned && (this.assigned.has(one.name) || this.membership.subscribed.has(one.topic));
    if (hasMoved || isRead) this.#unassigned.delete(one.name);
    else if (isRead === false) this.#unassigned.add(one.name);
    // Accumulate deltas, because a sum of offsets would jump whenever the assignment changes.
    if (!this.#unassigned.has(one.name) && end !== undefined) this.#enqueued += Math.max(0, end - (one.end ?? end));
    this.#dequeued += Math.max(0, committed - one.committed);
    one.observe(committed, end, nowMs);
    if (start !== undefined) one.observeStart(start);
  }

  #add(name: string, committed: number): PartitionCommitTracker {
    const one = new PartitionCommitTracker(name, committed);
    one.wasLosing = this.#behindBeforeRestart.delete(name);
    this.#partitions.set(name, one);
    if (this.#leftBeforeRestart.has(one.topic)) this.#unassigned.add(name);
    return one;
  }

  #remove(one: PartitionCommitTracker): void {
    this.#formerIntervalMs = one.intervalMs ?? this.#formerIntervalMs;
    this.#partitions.delete(one.name);
    this.#unassigned.delete(one.name);
    const wasAway = one.endWhileAbsent !== undefined && one.lag >= notableRecords;
    // The offsets can vanish a poll before their topic does.
    const hadCommit = one.hasCommit || one.committedAtMs !== null;
    if (hadCommit && (wasAway || one.stalledSinceMs !== null || one.trend !== null)) this.#vanished.push(one);
  }

  /** Offsets in a topic that was created anew say nothing of the old one, whose unread records are gone. */
  #forgetRecreated({ topics, nowMs }: LogView): void {
    const isRecreated = ({ topic }: PartitionCommitTracker) =>
      (topics.get(topic)?.recreatedAtMs ?? 0) > this.#observedAtMs;
    for (const one of this.counted) if (isRecreated(one)) this.#remove(one);
    if (this.#vanished.length === 0) return;
    for (const one of this.#vanished.filter(isRecreated)) this.losses.observeDeletion(one, nowMs);
    this.#vanished = this.#vanished.filter(({ topic }) => topics.get(topic)?.missingSinceMs);
  }

  /** A group has left a topic if it commits nothing there while it keeps up with another. */
  #inferLeftTopics({ facts, nowMs }: LogView): void {
    const byTopic = Map.groupBy(this.#partitions.values(), ({ topic }) => topic);
    if (byTopic.size < 2) return;
    const all = [...byTopic].map(([topic, own]) => ({
      own,
      activeAtMs: Math.max(this.#firstRead.get(topic)!.atMs, ...own.map(({ committedAtMs }) => committedAtMs ?? 0)),
      isFresh: own.every(({ committedAtMs }) => committedAtMs === null),
      isCaughtUp: own.every(({ lag }) => lag === 0),
    }));
    for (const { own, activeAtMs, isFresh } of all) {
      const isWaiting = nowMs - activeAtMs >= emptyMsMax && own.some((one) => one.waitedMs(nowMs) >= emptyMsMax);
      if (!isWaiting || own.some(({ name }) => facts.transactions?.has(name))) continue;
      const hasMovedOn = all.some(
        (other) =>
          other.activeAtMs >= activeAtMs + leadMs ||
          (other.isCaughtUp && (isFresh || (other.isFresh && other.activeAtMs >= activeAtMs))),
      );
      if (hasMovedOn) for (const { name } of own) this.#unassigned.add(name);
    }
  }

  #intervalMs(): number {
    const measured = this.counted.map(({ intervalMs }) => intervalMs).filter((ms) => ms !== null);
    return measured.length === 0 ? this.#fallbackMs : upperMedian(measured);
  }

  /** Values by metric name. Lag is omitted while any partition's end offset is unknown. */
  values({ offsets }: ConsumerGroup, nowMs: number): Record<string, number> {
    const { counted } = this;
    const isWhole = offsets.every(({ partition, end }) => end !== undefined || this.#unassigned.has(partition));
    const depth = counted.reduce((sum, { lag }) => sum + lag, 0);
    return {
      ...(isWhole && { 'queue.depth': depth, 'queue.enqueued': this.#enqueued }),
      'queue.dequeued': this.#dequeued,
      'queue.oldest_age': Math.max(0, ...counted.map((one) => one.ageMs(nowMs))),
      'queue.commit_interval': Math.max(
        this.#intervalMs(),
        this.declaredIntervalMs,
        ...counted.map((one) => one.transactionLimitMs(nowMs) / 2),
      ),
    };
  }

  toStored(): StoredConsumerGroup {
    const intervalMs = this.#intervalMs();
    const behind = this.counted.filter((one) => one.wasLosing || one.trend?.isLosing).map(({ name }) => name);
    const { pauseMsMax } = this.#schedule;
    return {
      isInUse: this.isInUse,
      partitions: this.#partitionCount,
      isStandalone: this.#isStandalone,
      intervalMs:
        intervalMs > assumedCommitIntervalMs ? Math.round(intervalMs / 60_000) * 60_000 : assumedCommitIntervalMs,
      stalled: this.counted.flatMap((partition) => partition.storedStalls()),
      left: [...new Set([...this.#leftBeforeRestart, ...this.#unassigned.values().map(topicOfPartition)])],
      ...(behind.length > 0 && { behind }),
      ...(pauseMsMax > 0 && { pauseMsMax }),
      ...(this.losses.byTopic.size > 0 && { losses: this.losses.toStored() }),
      ...(this.hasStoppedEarly && { hasStoppedEarly: true }),
    };
  }
}
