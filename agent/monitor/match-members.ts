import type { InstanceProfile, MemberEndpoint, ServerSignature } from '../../model/cluster/membership.ts';
import { flatMap } from '../../model/collections/flat-map.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import type { EntityIdentity, Instance, InventoryPart } from '../../model/inventory.ts';
import type { IntegrationCapabilities } from '../integration.ts';
import type { InventorySources } from './owners.ts';

/*
 * A container, pod or unit with its addresses, ports and programs. These show which of an engine's servers it runs
 * (docs/adr/0047).
 */

export interface InstanceWithNetworkProfile {
  readonly instance: Instance;
  readonly profile: InstanceProfile;
}

export interface MemberMatch {
  readonly id: string;
  readonly endpoint: MemberEndpoint;
  /** Every instance that the best evidence points to. */
  readonly candidates: readonly string[];
  /** Null if there is no candidate or the evidence is ambiguous. */
  readonly instanceId: string | null;
}

export const isInstanceManagingEngine = ({ trust, owns }: Pick<IntegrationCapabilities, 'trust' | 'owns'>): boolean =>
  trust === 'engine' && owns.includes('instance');

/**
 * True if data engines or node providers are configured, but nothing that lists containers, pods or units. An inventory
 * without instances is then normal.
 */
export const isInstanceListExpectedEmpty = (integrations: readonly IntegrationCapabilities[]): boolean =>
  integrations.some(({ server, owns }) => server !== undefined || owns.includes('node-group')) &&
  !integrations.some(isInstanceManagingEngine);

export function instancesWithProfiles({ integrations, parts }: InventorySources): InstanceWithNetworkProfile[] {
  return flatMap(integrations.filter(isInstanceManagingEngine), ({ name }) => {
    const part = parts.get(name)?.part;
    return part === undefined ? [] : profiledIn(part);
  });
}

export const profiledIn = memoizeWeak(
  ({ instances = [], identities = [] }: InventoryPart): InstanceWithNetworkProfile[] => {
    const byId = new Map<string, EntityIdentity>();
    for (const one of identities) if (one.entity.kind === 'instance') byId.set(one.entity.id, one);
    return instances.map((instance) => ({ instance, profile: profileOf(byId.get(instance.id)) }));
  },
);

export const profiledByWorkload = memoizeWeak((part: InventoryPart) =>
  Map.groupBy(profiledIn(part), ({ instance }) => instance.workloadId),
);

/**
 * Returns an instance's addresses, ports and programs. If its integration does not report them, only the address is
 * filled in.
 */
function profileOf(identity: EntityIdentity | undefined): InstanceProfile {
  return identity === undefined ? blankProfile : (identity.profile ?? addressProfileOf(identity));
}

const blankProfile: InstanceProfile = {
  ...{ memberIds: [], hostNames: [], machine: [], published: [], ports: [], programs: [], addresses: [] },
  usesHostNetwork: false,
  mayKeepData: false,
};

const addressProfileOf = memoizeWeak(
  ({ attributes }: EntityIdentity): InstanceProfile => ({
    ...blankProfile,
    addresses: [attributes['server.address'] ?? []].flat(),
  }),
);

export const isMarkedAsNotEngineServer = ({ memberIds }: InstanceProfile): boolean => memberIds.includes('none');

export const serverNamePattern = memoizeWeak(({ names }: ServerSignature) => new RegExp(`^(?:${names})$`, 'i'));

export const runsServerProgram = ({ programs }: InstanceProfile, server: ServerSignature | undefined): boolean =>
  server !== undefined && programs.some((name) => serverNamePattern(server).test(name));

/**
 * Finds the container, pod or unit that runs each of an engine's servers.
 * @param sources inventory snapshots with the sources' own ids
 */
export function matchMembersToInstances(engine: IntegrationCapabilities, sources: InventorySources): MemberMatch[] {
  const { identities = [], replicaGroups = [] } = sources.parts.get(engine.name)?.part ?? {};
  const members = identities.flatMap(({ entity: { id }, endpoint }) => (endpoint ? { id, endpoint } : []));
  if (members.length === 0) return [];
  const index = indexOf(instancesWithProfiles(sources).filter(({ profile }) => !isMarkedAsNotEngineServer(profile)));
  const isOnlyOfKind = !sources.integrations.some((one) => one !== engine && one.kind && one.kind === engine.kind);
  const proposals = members.map(({ id, endpoint }): Candidate => {
    const ids = [id, endpoint.nativeId ?? id];
    const labels = [...ids.map((one) => `${engine.name}/${one}`), ...(isOnlyOfKind ? ids : [])];
    const labelled = [...index('label', labels), ...index('id', [id])];
    const found = narrowest([index('label', labels), index('id', [id]), ...byEndpoint(endpoint, index, engine.server)]);
    return { id, endpoint, found, isDeclared: labelled.length > 0 };
  });
  const replicas = new Set(replicaGroups.flatMap((group) => group.members.map(({ instanceId }) => instanceId)));
  const rivals = Map.groupBy(proposals, ({ found }) => (found.length === 1 ? found[0] : undefined));
  const settled = new Set(
    [...rivals].flatMap(([on, all]) => (on ? resolveSharedInstance(all, on, replicas, engine.server) : [])),
  );
  // Put servers that hold replicas last. If several servers share one instance, the last one wins, so actions on that
  // instance target the replica.
  return proposals
    .toSorted((a, b) => Number(replicas.has(a.id)) - Number(replicas.has(b.id)))
    .map((proposal) => {
      const candidates = proposal.found.map(({ instance }) => instance.id);
      const instanceId = settled.has(proposal) ? candidates[0]! : null;
      return { id: proposal.id, endpoint: proposal.endpoint, candidates, instanceId };
    });
}

/** Finds the instances behind an address. The index is built on first use, because most lookups never get this far. */
export function createEndpointLocator(instances: readonly InstanceWithNetworkProfile[]) {
  let index: Index | undefined;
  return (host: string, port: number | null): readonly InstanceWithNetworkProfile[] => {
    index ??= indexOf(instances);
    return narrowest(byEndpoint({ host, addresses: host === 'localhost' ? ['127.0.0.1'] : [], port }, index));
  };
}

interface Candidate extends Pick<MemberMatch, 'id' | 'endpoint'> {
  readonly found: readonly InstanceWithNetworkProfile[];
  /** Matched explicitly, by a label or the configuration. */
  readonly isDeclared: boolean;
}

type Index = (
  by: 'label' | 'id' | 'address' | 'name' | 'machine',
  values: readonly string[],
) => InstanceWithNetworkProfile[];

function indexOf(instances: readonly InstanceWithNetworkProfile[]): Index {
  const index = new Map<string, InstanceWithNetworkProfile[]>();
  for (const one of instances) {
    const { memberIds, addresses, hostNames, machine, published, usesHostNetwork } = one.profile;
    const onMachine =
      usesHostNetwork || published.length > 0 ? [...machine, ...published.flatMap(({ address }) => address ?? [])] : [];
    const values = { label: memberIds, id: [one.instance.id], address: addresses, name: hostNames, machine: onMachine };
    for (const [by, all] of Object.entries(values)) {
      for (const key of all.map((value) => `${by} ${value.toLowerCase()}`)) {
        if (!index.has(key)) index.set(key, []);
        index.get(key)!.push(one);
      }
    }
  }
  return (by, values) => [...new Set(values.flatMap((value) => index.get(`${by} ${value.toLowerCase()}`) ?? []))];
}

/** Finds the instances that may serve an address. Returns one list per matching method, the most reliable first. */
function byEndpoint(
  { host, addresses, port }: Pick<MemberEndpoint, 'host' | 'addresses' | 'port'>,
  index: Index,
  server?: ServerSignature,
): InstanceWithNetworkProfile[][] {
  const hosts = [host, ...addresses];
  const onMachine = index('machine', hosts);
  const hostNetworked = onMachine.filter(({ profile }) => profile.usesHostNetwork);
  const servers = hostNetworked.filter(({ profile }) => runsServerProgram(profile, server));
  const listens = ({ profile }: InstanceWithNetworkProfile) => port !== null && profile.ports.includes(port);
  return [
    onMachine.filter(({ profile }) =>
      profile.published.some((one) => one.port === port && (one.address === null || hosts.includes(one.address))),
    ),
    index('address', hosts),
    // Strip the cluster domain after `.svc`, because it differs between clusters.
    index('name', [host.replace(/\.$/, '').replace(/\.svc\..+$/, '.svc')]),
    // For instances on the host network, the address alone proves nothing. They must also listen on the port or run the
    // server program.
    hostNetworked.filter(listens),
    servers,
  ];
}

/**
 * Returns the instances that the strongest evidence points to, narrowed by weaker evidence. Running instances are
 * preferred to stopped ones.
 */
function narrowest(
  evidence: readonly (readonly InstanceWithNetworkProfile[])[],
): readonly InstanceWithNetworkProfile[] {
  const [first = [], ...weaker] = evidence.filter(({ length }) => length > 0);
  const alive = first.filter(({ instance }) => instance.state !== 'stopped');
  return [alive, ...weaker].reduce((left, more) => {
    const both = left.filter((one) => more.includes(one));
    return both.length > 0 ? both : left;
  }, first);
}

/**
 * Decides which members really run in an instance when several match it. Different roles, such as a DataNode and a
 * NodeManager, may share an instance. Several replicas at one address indicate a proxy, so none of them is matched.
 */
function resolveSharedInstance(
  proposals: readonly Candidate[],
  { profile }: InstanceWithNetworkProfile,
  replicas: ReadonlySet<string>,
  server: ServerSignature | undefined,
): readonly Candidate[] {
  const preferring = (all: readonly Candidate[], is: (proposal: Candidate) => boolean) =>
    all.some(is) ? all.filter(is) : all;
  const best = preferring(
    preferring(proposals, ({ isDeclared }) => isDeclared),
    ({ endpoint }) => endpoint.isUp,
  );
  const mayShare = best[0]!.isDeclared || (runsServerProgram(profile, server) && !profile.usesHostNetwork);
  return best.length === 1 || (mayShare && best.filter(({ id }) => replicas.has(id)).length <= 1) ? best : [];
}
