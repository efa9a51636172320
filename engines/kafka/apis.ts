import * as client from '@platformatic/kafka';
import { electLeadersCodecs } from './elect-leaders.ts';

/* Every request that the agent sends, each in the version that its connection's broker understands. */

/** Why a request cannot be answered. It says nothing about the health of the cluster. */
export interface Gap {
  readonly api: string;
  /** `failed`: this time only. */
  readonly why: 'unsupported' | 'denied' | 'failed';
}

export class Unavailable extends Error {
  readonly gap: Gap;

  constructor(api: string, why: 'unsupported' | 'denied') {
    super(
      why === 'denied' ? `not authorized for ${api}` : `the broker offers no version of ${api} that the agent supports`,
    );
    this.gap = { api, why };
  }
}

export const gapOf = (api: string, error: unknown): Gap =>
  error instanceof Unavailable ? error.gap : { api, why: 'failed' };

/** By error code: topic, group and cluster authorization; unsupported version, invalid request and policy violation. */
const refusals: Readonly<Record<number, 'unsupported' | 'denied'>> = {
  29: 'denied',
  30: 'denied',
  31: 'denied',
  35: 'unsupported',
  42: 'unsupported',
  44: 'denied',
};

/** @throws Unavailable for a refusal, and Error for any other code but 0 */
export function expectNoError(api: string, errorCode: number): void {
  const why = refusals[errorCode];
  if (why !== undefined) throw new Unavailable(api, why);
  if (errorCode !== 0) throw new Error(`${api} failed with error code ${errorCode}`);
}

/** The response, also where some of its parts are errors: each has its `errorCode`. */
export const withErrors = <Response>(sent: Promise<Response>): Promise<Response> =>
  sent.catch((error) => error.response ?? Promise.reject(error));

/** What one broker offers, by API key. */
export type Versions = ReadonlyMap<number, { readonly minVersion: number; readonly maxVersion: number }>;

/** By connection, because a broker can be upgraded only by a restart. */
const offered = new WeakMap<client.Connection, Versions>();

/** Sends ApiVersions in version 0, which every broker answers, authenticated or not. */
export async function negotiate(connection: client.Connection): Promise<Versions> {
  const { apiKeys } = await client.apiVersionsV0.api.async(connection, '', '');
  const versions = new Map(apiKeys.map((one) => [one.apiKey, one]));
  offered.set(connection, versions);
  return versions;
}

export const versionsOf = (connection: client.Connection): Versions => offered.get(connection) ?? new Map();

interface Codec<Request extends unknown[], Response> {
  readonly key: number;
  readonly version: number;
  readonly async: (connection: client.Connection, ...request: Request) => Promise<Response>;
}

const clientCodecs = Object.values(client).flatMap((one) => (one as { api?: Codec<[], unknown> } | null)?.api ?? []);

/**
 * The client gives all versions of an API the same arguments and the same response, with defaults for missing fields.
 * @param preferred tried first, then older ones down to `oldest`, then newer ones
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
  const codecFor = (versions: Versions) => {
    const range = versions.get(preferred.key);
    return range && codecs.find(({ version }) => version >= range.minVersion && version <= range.maxVersion);
  };
  return {
    name,
    /** Undefined where the broker and the agent have none in common. */
    versionIn: (versions: Versions) => codecFor(versions)?.version,
    /** Rejects with Unavailable rather than send what a broker would answer by closing the connection. */
    send(connection: client.Connection, ...request: Request): Promise<Response> {
      const codec = offered.has(connection) ? codecFor(versionsOf(connection)) : preferred;
      return codec?.async(connection, ...request) ?? Promise.reject(new Unavailable(name, 'unsupported'));
    },
  };
}

/** Version 0 names no controller, and hides the replicas of dead brokers. */
export const metadata = api('Metadata', client.metadataV12.api, 1);
export const describeQuorum = api('DescribeQuorum', client.describeQuorumV2.api);
export const describeLogDirs = api('DescribeLogDirs', client.describeLogDirsV4.api);
export const describeConfigs = api('DescribeConfigs', client.describeConfigsV4.api);
export const listReassignments = api('ListPartitionReassignments', client.listPartitionReassignmentsV0.api);
export const listGroups = api('ListGroups', client.listGroupsV4.api);
export const describeGroups = api('DescribeGroups', client.describeGroupsV5.api);
export const consumerGroupDescribe = api('ConsumerGroupDescribe', client.consumerGroupDescribeV0.api);
/** Before version 2 it cannot be asked for all partitions of a group. */
export const offsetFetch = api('OffsetFetch', client.offsetFetchV8.api, 2);
/** Version 0 answers by log segment. */
export const listOffsets = api('ListOffsets', client.listOffsetsV7.api, 1);
export const describeQuotas = api('DescribeClientQuotas', client.describeClientQuotasV1.api);

export const electLeaders = api('ElectLeaders', electLeadersCodecs[0]!, 0, electLeadersCodecs);
export const alterReassignments = api('AlterPartitionReassignments', client.alterPartitionReassignmentsV0.api);
/** Never the older AlterConfigs, which deletes every setting that it is not given. */
export const alterConfigs = api('IncrementalAlterConfigs', client.incrementalAlterConfigsV1.api);
export const alterQuotas = api('AlterClientQuotas', client.alterClientQuotasV1.api);
