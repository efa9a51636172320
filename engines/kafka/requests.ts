import type { Connection } from '@platformatic/kafka';
import { alterConfigs, alterReassignments, describeConfigs, electLeaders, listReassignments } from './apis.ts';
import { brokerResource, byTopic, type Partition, topicResource } from './state.ts';
import { type Configs, type Resource, throttleKeys } from './throttles.ts';

/* With quotas.ts, all that the agent ever asks Kafka to change. There is no request for an unclean election, another setting or an offset. */

const withinMs = 10_000;

export const electPreferred = (partitions: readonly Partition[]) => async (c: Connection) => {
  const code = await electLeaders.send(
    c,
    byTopic(partitions, ({ index }) => index),
    withinMs,
  );
  if (code !== 0)
    throw new Error(code === 31 ? 'not authorized to Alter the cluster' : `the election failed with code ${code}`);
};

export const reassign = (partitions: readonly Partition[]) => (c: Connection) =>
  alterReassignments.send(
    c,
    withinMs,
    false,
    byTopic(partitions, ({ index, replicas }) => ({ partitionIndex: index, replicas: [...replicas] })),
  );

export const listMoves = async (c: Connection) =>
  (await listReassignments.send(c, withinMs, null)).topics.flatMap(({ partitions }) => partitions);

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
    const { results } = await describeConfigs.send(c, [asked], false, false);
    const set = results[0]!.configs.filter(({ configSource }) => dynamicSources.includes(configSource));
    return Object.fromEntries(set.map(({ name, value }) => [name, value ?? null]));
  };

export const writeThrottles = (resource: Resource, values: Configs) => (c: Connection) => {
  const configs = Object.entries(values).map(([name, value]) =>
    value === null ? ({ name, configOperation: 1 } as const) : ({ name, configOperation: 0, value } as const),
  );
  return alterConfigs.send(c, [{ ...named(resource), configs }], false);
};
