import {
  alterClientQuotasV1,
  alterPartitionReassignmentsV0,
  type Connection,
  createAPI,
  describeClientQuotasV1,
  describeConfigsV4,
  incrementalAlterConfigsV1,
  listPartitionReassignmentsV0,
  Writer,
} from '@platformatic/kafka';
import { byTopic, type Partition, topicResource } from './state.ts';
import { type Configs, type Resource, throttleKeys } from './throttles.ts';

/* All that the agent ever asks Kafka to change. No unclean election, no other setting, no offset: there is no request for them. */

const withinMs = 10_000;
const brokerResource = 4;
const preferredElection = 0;

type Named = { name: string; partitions: number[] };

/** `ElectLeaders` version 2, which the client lacks: https://kafka.apache.org/protocol#The_Messages_ElectLeaders */
const electLeaders = createAPI<[Named[]], number>(
  43,
  2,
  (topics: Named[]) => {
    const writeTopic = (writer: Writer, { name, partitions }: Named) =>
      writer.appendString(name).appendArray(partitions, (inner, index) => inner.appendInt32(index), true, false);
    return Writer.create()
      .appendInt8(preferredElection)
      .appendArray(topics, writeTopic)
      .appendInt32(withinMs)
      .appendTaggedFields();
  },
  // The code of the whole, behind the throttle time. What became of each partition the next look tells.
  (_id, _key, _version, reader) => reader.skip(4).readInt16(),
);

export const electPreferred = (partitions: readonly Partition[]) => async (c: Connection) => {
  const code = await electLeaders.async(
    c,
    byTopic(partitions, ({ index }) => index),
  );
  if (code !== 0)
    throw new Error(code === 31 ? 'not authorized to Alter the cluster' : `the election failed with code ${code}`);
};

export const reassign = (partitions: readonly Partition[]) => (c: Connection) =>
  alterPartitionReassignmentsV0.api.async(
    c,
    withinMs,
    false,
    byTopic(partitions, ({ index, replicas }) => ({ partitionIndex: index, replicas: [...replicas] })),
  );

export const listMoves = async (c: Connection) =>
  (await listPartitionReassignmentsV0.api.async(c, withinMs, null)).topics.flatMap(({ partitions }) => partitions);

const named = (resource: Resource) =>
  ({
    resourceType: typeof resource === 'number' ? brokerResource : topicResource,
    resourceName: String(resource),
  }) as const;

/** `ConfigSource`: dynamic for a topic, for a broker, and as the default of all brokers. */
const dynamicSources: readonly number[] = [1, 2, 3];

/** A broker reports only its own settings. */
export const readThrottles =
  (resource: Resource) =>
  async (c: Connection): Promise<Configs> => {
    const asked = { ...named(resource), configurationKeys: throttleKeys(resource) };
    const { results } = await describeConfigsV4.api.async(c, [asked], false, false);
    const set = results[0]!.configs.filter(({ configSource }) => dynamicSources.includes(configSource));
    return Object.fromEntries(set.map(({ name, value }) => [name, value ?? null]));
  };

export const writeThrottles = (resource: Resource, values: Configs) => (c: Connection) => {
  const configs = Object.entries(values).map(([name, value]) =>
    value === null ? ({ name, configOperation: 1 } as const) : ({ name, configOperation: 0, value } as const),
  );
  return incrementalAlterConfigsV1.api.async(c, [{ ...named(resource), configs }], false);
};

const key = 'producer_byte_rate';

export const setQuota = (entityName: string, value: number | null) => (c: Connection) =>
  alterClientQuotasV1.api.async(
    c,
    [
      {
        entities: [{ entityType: 'client-id', entityName }],
        ops: [value === null ? { key, remove: true } : { key, value, remove: false }],
      },
    ],
    false,
  );

export const quotaOf = (match: string) => async (c: Connection) => {
  const { entries } = await describeClientQuotasV1.api.async(
    c,
    [{ entityType: 'client-id', matchType: 0, match }],
    true,
  );
  return entries?.[0]?.values.find((one) => one.key === key)?.value ?? null;
};
