import { ConsumerLagTracker, type ConsumerReport } from '../../../../collectors/shared/consumers/consumer-lag.ts';
import type {
  ConsumerGroup,
  GroupMember,
  LogFacts,
  TopicFacts,
} from '../../../../collectors/shared/consumers/facts.ts';

/** One poll of the group `billing` and its topic. By default two members keep up with 10 records a second in each of four partitions. */
export interface Moment {
  readonly name?: string;
  readonly end?: (index: number) => number;
  readonly committed?: (index: number) => number | undefined;
  readonly start?: number;
  readonly members?: readonly GroupMember[];
  readonly group?: Partial<ConsumerGroup>;
  readonly topic?: Partial<TopicFacts>;
  readonly facts?: Partial<LogFacts>;
}

export const beginMs = Date.UTC(2026, 0, 1);
/** Seconds count from the fault, which comes after two healthy minutes. */
export const offsetAt = (second: number) => 10_000 + 10 * second;
export const member = (id: string, indexes: number[], more: Partial<GroupMember> = {}): GroupMember => ({
  id,
  clientId: id,
  host: '/10.0.0.1',
  subscribed: ['orders'],
  partitions: indexes.map((index) => `orders-${index}`),
  ...more,
});
export const pair = [member('a', [0, 1]), member('b', [2, 3])];

export function pollOf(second: number, moment: Moment): [ConsumerGroup, LogFacts] {
  const { name = 'orders', end = () => offsetAt(second), committed = end, members = pair, start = 0 } = moment;
  const ends = [0, 1, 2, 3].map(end);
  const state = moment.group?.state ?? (members.length === 0 ? 'Empty' : 'Stable');
  const offsets = ends.flatMap((own, i) =>
    committed(i) === undefined
      ? []
      : { partition: `${name}-${i}`, committed: committed(i)!, end: own, lacksEpoch: true },
  );
  const assigned =
    state === 'Stable' && name === 'orders' ? new Set(members.flatMap(({ partitions = [] }) => partitions)) : undefined;
  const topic = {
    id: 'first',
    partitions: 4,
    ends,
    starts: ends.map(() => start),
    sizesBytes: ends.map((own) => 100 * (own - start)),
    ...moment.topic,
  };
  return [
    { id: 'billing', state, hadMembers: true, members, assigned, offsets, ...moment.group },
    { topics: new Map([[name, topic]]), ...moment.facts },
  ];
}

/** The report of each poll. */
export function reportsOf(
  after: (second: number) => Moment,
  seconds = 240,
  before: (second: number) => Moment = () => ({}),
  restartAtSecond?: number,
): ConsumerReport[] {
  let lags = new ConsumerLagTracker();
  return Array.from({ length: (120 + seconds) / 3 + 1 }, (_, poll) => {
    const second = 3 * poll - 120;
    if (second === restartAtSecond)
      lags = new ConsumerLagTracker(undefined, lags.toStored(), lags.silencedTopics, lags.throttledTopics);
    const [group, facts] = pollOf(second, second > 0 ? after(second) : before(second));
    return lags.observe([group], beginMs + 1_000 * second, true, facts);
  });
}

export const typesIn = (reports: readonly ConsumerReport[]) => [
  ...new Set(reports.flatMap(({ conditions }) => conditions.map(({ type }) => type))),
];
