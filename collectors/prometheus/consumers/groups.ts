import { type ConsumerGroup, type GroupMember, isInternalTopic, type LogFacts } from '../../shared/consumers/facts.ts';
import type { ExportedValue, ExportedValues } from './exported-values.ts';

const groupRoles = ['committed', 'lag', 'committedSum', 'members', 'topicMembers', 'state', 'recentCommits'] as const;
const membersMax = 2_000;

/** Builds consumer groups from whichever metrics an exporter has. */
export class ExportedGroupReader {
  /** For an exporter without commits by partition: the last ones that were computed, and their true sum. */
  #computed = new Map<string, { sum: number; commits: ReadonlyMap<string, number> }>();

  read(all: ExportedValues, facts: LogFacts): ConsumerGroup[] {
    const byRole = new Map<string, Map<string, ExportedValue[]>>(
      groupRoles.map((role) => [role, Map.groupBy(all(role), ({ group }) => group)]),
    );
    const ids = new Set(['committed', 'lag'].flatMap((role) => [...byRole.get(role)!.keys()]).filter(Boolean));
    for (const id of this.#computed.keys()) if (!ids.has(id)) this.#computed.delete(id);
    return [...ids].flatMap((id) => {
      const own: ExportedValues = (role) => byRole.get(role)?.get(id) ?? [];
      const offsets = this.#offsets(id, own, facts);
      if (offsets.every(({ end }) => end === undefined)) return [];
      const wasActive = own('recentCommits').some(({ value }) => value > 0);
      return { id, offsets, wasActive, isApproximate: own('committed').length === 0, ...membershipOf(own) };
    });
  }

  #offsets(id: string, own: ExportedValues, { topics }: LogFacts): ConsumerGroup['offsets'] {
    const byPartition = (all: readonly ExportedValue[]) =>
      new Map(all.filter(({ topic }) => topic && !isInternalTopic(topic)).map((one) => [one.partition, one]));
    const [commits, lags] = [byPartition(own('committed')), byPartition(own('lag'))];
    const endOf = ({ topic, index }: ExportedValue) => topics.get(topic)?.ends[index];
    if (commits.size > 0)
      return [...commits].map(([partition, one]) => {
        const lag = lags.get(partition);
        return { partition, committed: one.value, end: endOf(one) ?? (lag && one.value + lag.value) };
      });
    if (own('committedSum').length === 0) return [];
    // The end and the lag may be from different scrapes, so their difference moves even while nothing is committed.
    const sum = own('committedSum').reduce((total, { value }) => total + value, 0);
    const before = this.#computed.get(id);
    const offsets = [...lags].flatMap(([partition, one]) => {
      const [end, held] = [endOf(one), before?.sum === sum ? before.commits.get(partition) : undefined];
      return end === undefined ? [] : { partition, committed: held ?? end - one.value, end };
    });
    this.#computed.set(id, { sum, commits: new Map(offsets.map((one) => [one.partition, one.committed])) });
    return offsets;
  }
}

function membershipOf(own: ExportedValues): Omit<ConsumerGroup, 'id' | 'offsets'> {
  // The lag exporters label each commit with its owner, and put `unknown` or nothing where there is none.
  const owned = own('committed').filter(({ labels }) => !/^(|unknown|-)$/.test(labels.consumer_id ?? ''));
  if (owned.length > 0) {
    const members = [...Map.groupBy(owned, ({ labels }) => labels.consumer_id!)].map(([id, all]): GroupMember => {
      const { client_id: clientId, member_host: host } = all[0]!.labels;
      return { id, clientId, host, partitions: all.map(({ partition }) => partition) };
    });
    return { state: 'Stable', members, assigned: new Set(owned.map(({ partition }) => partition)) };
  }
  const count = own('members').at(-1)?.value;
  if (count === undefined) {
    const namesOwners = own('committed').some(
      ({ labels }) => labels.consumer_id !== undefined || labels.consumergroup === undefined,
    );
    return { state: namesOwners ? 'Empty' : 'Unknown', hidesAssignments: true };
  }
  const members = Array.from({ length: Math.min(membersMax, count) }, (_, index) => ({ id: `${index}` }));
  const { state = count === 0 ? 'Empty' : 'Stable', protocol_type: protocol } = own('state').at(-1)?.labels ?? {};
  const read = new Set(own('topicMembers').flatMap(({ topic, value }) => (value > 0 ? topic : [])));
  const common = { state, members, hadMembers: protocol === 'consumer' || undefined };
  if (state !== 'Stable' || read.size === 0) return { ...common, hidesAssignments: true };
  return {
    ...common,
    assigned: new Set(own('lag').flatMap(({ topic, partition }) => (read.has(topic) ? partition : []))),
  };
}
