import type { Connection } from '@platformatic/kafka';
import * as client from '@platformatic/kafka/apis';
import { electLeadersCodecs } from './elect-leaders.ts';

/* All Kafka requests that the agent sends, each in a version that the connection's broker supports. */

/** Why a Kafka API is unavailable. This does not indicate that the cluster is unhealthy. */
export interface KafkaApiUnavailability {
  readonly api: string;
  /** Only `failed` is temporary; `unsupported` and `denied` last until the cluster or its ACLs change. */
  readonly why: 'unsupported' | 'denied' | 'failed';
}

export class KafkaApiUnavailableError extends Error {
  readonly gap: KafkaApiUnavailability;

  constructor(api: string, why: 'unsupported' | 'denied') {
    super(
      why === 'denied' ? `not authorized for ${api}` : `the broker offers no version of ${api} that the agent supports`,
    );
    this.gap = { api, why };
  }
}

export const kafkaApiUnavailabilityOf = (api: string, error: unknown): KafkaApiUnavailability =>
  error instanceof KafkaApiUnavailableError ? error.gap : { api, why: 'failed' };

/**
 * Kafka error codes that mean the request will always be refused. 29, 30 and 31 are authorization failures, and 44 is a
 * policy violation. 35 is an unsupported version, and 42 an invalid request.
 */
const refusals: Readonly<Record<number, 'unsupported' | 'denied'>> = {
  29: 'denied',
  30: 'denied',
  31: 'denied',
  35: 'unsupported',
  42: 'unsupported',
  44: 'denied',
};

/** @throws `KafkaApiUnavailableError` for a refusal, and Error for any other non-zero code */
export function throwOnKafkaErrorCode(api: string, errorCode: number): void {
  const why = refusals[errorCode];
  if (why !== undefined) throw new KafkaApiUnavailableError(api, why);
  if (errorCode !== 0) throw new Error(`${api} failed with error code ${errorCode}`);
}

/** Resolves to the response even if some of its parts failed; each part has its own `errorCode`. */
export const responseDespitePartialErrors = <Response>(sent: Promise<Response>): Promise<Response> =>
  sent.catch((error) => error.response ?? Promise.reject(error));

/** The version ranges that one broker supports, by API key. */
export type BrokerApiVersions = ReadonlyMap<number, { readonly minVersion: number; readonly maxVersion: number }>;

/**
 * The API versions that each connection's broker supports. They cannot change during a connection, because an upgrade
 * restarts the broker.
 */
const offered = new WeakMap<Connection, BrokerApiVersions>();

/** Sends ApiVersions in version 0, which every broker answers, authenticated or not. */
export async function negotiateApiVersions(connection: Connection): Promise<BrokerApiVersions> {
  const { apiKeys } = await client.apiVersionsV0.api.async(connection, '', '');
  const versions = new Map(apiKeys.map((one) => [one.apiKey, one]));
  offered.set(connection, versions);
  return versions;
}

export const apiVersionsOf = (connection: Connection): BrokerApiVersions => offered.get(connection) ?? new Map();

interface Codec<Request extends unknown[], Response> {
  readonly key: number;
  readonly version: number;
  readonly async: (connection: Connection, ...request: Request) => Promise<Response>;
}

const clientCodecs = Object.values(client).flatMap((one) => (one as { api?: Codec<[], unknown> } | null)?.api ?? []);

/**
 * Wraps a Kafka API so that each request uses a version that the broker supports. All versions take the same arguments
 * and give the same response type.
 * @param preferred the version to use if possible; otherwise older ones down to `oldest` are tried, then newer ones
 */
function api<Request extends unknown[], Response>(
  name: string,
  preferred: Codec<Request, Response>,
  oldest = 0,
  all = clientCodecs as unknown as readonly Codec<Request, Response>[],
) {
  const rank = ({ version }: Codec<Request, Response>) =>
    version > preferred.version ? version : preferred.version - version;
  const codecs = all
    .filter(({ key, version }) => key === preferred.key && version >= oldest)
    .sort((a, b) => rank(a) - rank(b));
  const codecFor = (versions: BrokerApiVersions) => {
    const range = versions.get(preferred.key);
    return range && codecs.find(({ version }) => version >= range.minVersion && version <= range.maxVersion);
  };
  return {
    name,
    /** Undefined if the broker and the agent have no version in common. */
    versionIn: (versions: BrokerApiVersions) => codecFor(versions)?.version,
    /**
     * Sends the request. Rejects with `KafkaApiUnavailableError` if there is no common version, because a broker closes
     * the connection on an unsupported one.
     */
    send(connection: Connection, ...request: Request): Promise<Response> {
      const codec = offered.has(connection) ? codecFor(apiVersionsOf(connection)) : preferred;
      return codec?.async(connection, ...request) ?? Promise.reject(new KafkaApiUnavailableError(name, 'unsupported'));
    },
  };
}

/**
 * Kafka's Metadata API, version 1 or later. Version 0 does not report the controller or the replicas on dead brokers.
 */
export const kafkaMetadataApi = api('Metadata', client.metadataV12.api, 1);
export const describeQuorum = api('DescribeQuorum', client.describeQuorumV2.api);
export const describeLogDirs = api('DescribeLogDirs', client.describeLogDirsV4.api);
export const describeConfigs = api('DescribeConfigs', client.describeConfigsV4.api);
export const listReassignments = api('ListPartitionReassignments', client.listPartitionReassignmentsV0.api);
export const listGroups = api('ListGroups', client.listGroupsV4.api);
export const describeGroups = api('DescribeGroups', client.describeGroupsV5.api);
export const consumerGroupDescribeApi = api('ConsumerGroupDescribe', client.consumerGroupDescribeV0.api);
/** Versions before 2 cannot fetch all partitions of a group. */
export const offsetFetchApi = api('OffsetFetch', client.offsetFetchV8.api, 2);
/** Requires version 1 or later. Version 0 looks up offsets only by log segment, not by exact time. */
export const listOffsets = api('ListOffsets', client.listOffsetsV7.api, 1);
/** Version 8 can ask where the local part of a tiered log begins (KIP-405). */
export const listLocalOffsets = api('ListOffsets', client.listOffsetsV8.api, 8);
export const describeProducersApi = api('DescribeProducers', client.describeProducersV0.api);
export const listTransactionsApi = api('ListTransactions', client.listTransactionsV0.api);
export const describeTransactionsApi = api('DescribeTransactions', client.describeTransactionsV0.api);
export const describeAclsApi = api('DescribeAcls', client.describeAclsV3.api, 1);
export const describeQuotas = api('DescribeClientQuotas', client.describeClientQuotasV1.api);

export const electLeaders = api('ElectLeaders', electLeadersCodecs[0]!, 0, electLeadersCodecs);
export const alterReassignments = api('AlterPartitionReassignments', client.alterPartitionReassignmentsV0.api);
/**
 * Uses IncrementalAlterConfigs. Do not fall back to AlterConfigs, which resets every setting that the request omits.
 */
export const alterConfigs = api('IncrementalAlterConfigs', client.incrementalAlterConfigsV1.api);
export const alterQuotas = api('AlterClientQuotas', client.alterClientQuotasV1.api);
