import type { Condition, ObjectRef } from '../../../model/conditions/condition.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { formatFirstNames } from '../../../model/strings/first-names.ts';
import type { ConsumerConditionId } from './condition-types.ts';
import type { GroupMember } from './facts.ts';
import type { ConsumerGroupProgress, LogView } from './group-progress.ts';
import { formatGroupMember } from './membership.ts';
import type { PartitionCommitTracker } from './partition-progress.ts';

export interface GroupView extends LogView {
  readonly id: string;
  readonly group: ConsumerGroupProgress;
}

/** A group that is stalled or falls behind in the `affected` partitions. */
export interface LaggingGroup extends GroupView {
  readonly affected: readonly PartitionCommitTracker[];
  readonly sinceMs: number;
}

export interface ConsumerExplanation extends Partial<Omit<Condition, 'type' | 'fix'>> {
  readonly type: ConsumerConditionId | 'records-lost' | 'records-expiring';
  readonly summary: Statement;
  readonly fix: Statement;
  /** How long it must hold before it is reported. */
  readonly afterMs?: number;
}

export const logObject = (kind: string, name: string): ObjectRef => ({ kind, namespace: null, name });
export const spanOf = (ms: number): Statement => statement('time-span', { ms: 1_000 * Math.round(ms / 1_000) });
export const roundedRate = (perS: number): number => Number(perS.toPrecision(2));
export const totalOf = <Item>(items: readonly Item[], of: (item: Item) => number): number =>
  items.reduce((sum, item) => sum + of(item), 0);

export function firstNames(names: Iterable<string>): string {
  return formatFirstNames([...names].filter(Boolean).sort());
}

export const partitionNames = (all: readonly PartitionCommitTracker[]) => firstNames(all.map(({ name }) => name));
export const memberNames = (all: readonly GroupMember[]) => firstNames(all.map(formatGroupMember));

export const writtenPerSTo = ({ topics }: LogView, { topic, index, trend }: PartitionCommitTracker): number =>
  trend?.isLosing ? trend.writtenPerS : (topics.get(topic)?.writtenPerS[index] ?? 0);

export function ownersOfPartitions({ group }: GroupView, partitions: readonly PartitionCommitTracker[]): GroupMember[] {
  const names = new Set(partitions.map(({ name }) => name));
  return group.membership.members.filter((one) => one.partitions?.some((name) => names.has(name)));
}

export function partitionsOfMembers({ group }: GroupView, members: readonly GroupMember[]): PartitionCommitTracker[] {
  const names = new Set(members.flatMap(({ partitions = [] }) => partitions));
  return group.counted.filter(({ name }) => names.has(name));
}

/** No fault of a reader can bring these about. */
const withholdingCauses: ReadonlySet<ConsumerExplanation['type']> = new Set([
  'transaction-hanging',
  'consumer-denied',
  'consumer-throttled',
  'topic-recreated',
  'partitions-offline',
  'partitions-under-min-isr',
  'coordinator-unavailable',
]);

export function consumerCondition(id: string, { fix, afterMs, ...own }: ConsumerExplanation): Condition {
  return {
    key: `${own.type}/${id}`,
    entity: { kind: 'queue', id },
    explains: [],
    object: logObject('ConsumerGroup', id),
    reason: null,
    evidence: [],
    confidence: 0.9,
    ...(withholdingCauses.has(own.type) && { input: 'withheld' }),
    ...own,
    fix: { text: fix },
  };
}
