import type { Identity, Instance, InventoryPart } from '../../model/inventory.ts';
import type { InstanceProfile, MemberEndpoint, ServerSignature } from '../../model/membership.ts';
import { remembered } from '../../model/remembered.ts';
import type { IntegrationRole } from '../integration.ts';
import type { Sources } from './owners.ts';

/* Which instance of a runtime is which member of an engine (docs/adr/0047). */

export interface Profiled {
  readonly instance: Instance;
  readonly profile: InstanceProfile;
}

export interface MemberMatch {
  readonly id: string;
  readonly endpoint: MemberEndpoint;
  /** Every instance that the best evidence points to. */
  readonly candidates: readonly string[];
  /** Null where there is no candidate, or the evidence is ambiguous. */
  readonly instanceId: string | null;
}

export const isRuntime = ({ trust, owns }: Pick<IntegrationRole, 'trust' | 'owns'>): boolean =>
  trust === 'engine' && owns.includes('instance');

/** Data engines or node providers are configured, and no runtime: an inventory without instances is then no sign of a broken view. */
export const enginesStandAlone = (integrations: readonly IntegrationRole[]): boolean =>
  integrations.some(({ server, owns }) => server !== undefined || owns.includes('node-group')) &&
  !integrations.some(isRuntime);

export function profiledInstances({ integrations, parts }: Sources): Profiled[] {
  return integrations.filter(isRuntime).flatMap(({ name }) => {
    const part = parts.get(name)?.part;
    return part === undefined ? [] : profiledIn(part);
  });
}

const profiledIn = remembered(({ instances = [], identities = [] }: InventoryPart): Profiled[] => {
  const byId = new Map(identities.flatMap((one) => (one.entity.kind === 'instance' ? [[one.entity.id, one]] : [])));
  return instances.map((instance) => ({ instance, profile: profileOf(byId.get(instance.id)) }));
});

/** A runtime that reports no profile may still report an address. */
function profileOf(identity: Identity | undefined): InstanceProfile {
  if (identity?.profile !== undefined) return identity.profile;
  const addresses = [identity?.attributes['server.address'] ?? []].flat();
  const none = { memberIds: [], hostNames: [], machine: [], published: [], ports: [], programs: [] };
  return { ...none, addresses, usesHostNetwork: false, mayKeepData: false };
}

export const isDeclaredNoMember = ({ memberIds }: InstanceProfile): boolean => memberIds.includes('none');

export const serverNames = remembered(({ names }: ServerSignature) => new RegExp(`^(?:${names})$`, 'i'));

export const runsServer = ({ programs }: InstanceProfile, server: ServerSignature | undefined): boolean =>
  server !== undefined && programs.some((name) => serverNames(server).test(name));

/** @param sources under their own ids */
export function matchMembers(engine: IntegrationRole, sources: Sources): MemberMatch[] {
  const { identities = [], replicaGroups = [] } = sources.parts.get(engine.name)?.part ?? {};
  const members = identities.flatMap(({ entity: { id }, endpoint }) => (endpoint ? { id, endpoint } : []));
  if (members.length === 0) return [];
  const index = indexOf(profiledInstances(sources).filter(({ profile }) => !isDeclaredNoMember(profile)));
  const isOnlyOfKind = !sources.integrations.some((one) => one !== engine && one.kind && one.kind === engine.kind);
  const claims = members.map(({ id, endpoint }): Claim => {
    const ids = [id, endpoint.nativeId ?? id];
    const labels = [...ids.map((one) => `${engine.name}/${one}`), ...(isOnlyOfKind ? ids : [])];
    const labelled = [...index('label', labels), ...index('id', [id])];
    const found = narrowest([index('label', labels), index('id', [id]), ...byEndpoint(endpoint, index, engine.server)]);
    return { id, endpoint, found, isDeclared: labelled.length > 0 };
  });
  const replicas = new Set(replicaGroups.flatMap((group) => group.members.map(({ instanceId }) => instanceId)));
  const rivals = Map.groupBy(claims, ({ found }) => (found.length === 1 ? found[0] : undefined));
  const settled = new Set([...rivals].flatMap(([on, all]) => (on ? settle(all, on, replicas, engine.server) : [])));
  // Of members that share an instance the replica comes last: actions for the instance go to it.
  return claims
    .toSorted((a, b) => Number(replicas.has(a.id)) - Number(replicas.has(b.id)))
    .map((claim) => {
      const candidates = claim.found.map(({ instance }) => instance.id);
      const instanceId = settled.has(claim) ? candidates[0]! : null;
      return { id: claim.id, endpoint: claim.endpoint, candidates, instanceId };
    });
}

interface Claim extends Pick<MemberMatch, 'id' | 'endpoint'> {
  readonly found: readonly Profiled[];
  /** By a label or the configuration. */
  readonly isDeclared: boolean;
}

type Index = (by: 'label' | 'id' | 'address' | 'name' | 'machine', values: readonly string[]) => Profiled[];

function indexOf(instances: readonly Profiled[]): Index {
  const index = new Map<string, Profiled[]>();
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

/** Instances that each kind of evidence points to, the strongest first. */
function byEndpoint({ host, addresses, port }: MemberEndpoint, index: Index, server?: ServerSignature): Profiled[][] {
  const hosts = [host, ...addresses];
  const onMachine = index('machine', hosts);
  const hostNetworked = onMachine.filter(({ profile }) => profile.usesHostNetwork);
  const servers = hostNetworked.filter(({ profile }) => runsServer(profile, server));
  const listens = ({ profile }: Profiled) => port !== null && profile.ports.includes(port);
  return [
    onMachine.filter(({ profile }) =>
      profile.published.some((one) => one.port === port && (one.address === null || hosts.includes(one.address))),
    ),
    index('address', hosts),
    // The cluster domain after `.svc` is a setting of each cluster.
    index('name', [host.replace(/\.$/, '').replace(/\.svc\..+$/, '.svc')]),
    // Anything may share the network of a machine, so being there is not enough.
    hostNetworked.filter(listens),
    servers,
  ];
}

/** The strongest evidence decides; weaker evidence only chooses among its candidates. What is stopped holds no port. */
function narrowest(evidence: readonly (readonly Profiled[])[]): readonly Profiled[] {
  const [first = [], ...weaker] = evidence.filter(({ length }) => length > 0);
  const alive = first.filter(({ instance }) => instance.state !== 'stopped');
  return [alive, ...weaker].reduce((left, more) => {
    const both = left.filter((one) => more.includes(one));
    return both.length > 0 ? both : left;
  }, first);
}

/**
 * Which of the members that point to one instance are in it. A DataNode and a NodeManager may share one; several replicas
 * behind one address are behind a proxy, and objections to stopping each alone would not cover stopping both.
 */
function settle(
  claims: readonly Claim[],
  { profile }: Profiled,
  replicas: ReadonlySet<string>,
  server: ServerSignature | undefined,
): readonly Claim[] {
  const preferring = (all: readonly Claim[], is: (claim: Claim) => boolean) => (all.some(is) ? all.filter(is) : all);
  const best = preferring(
    preferring(claims, ({ isDeclared }) => isDeclared),
    ({ endpoint }) => endpoint.isUp,
  );
  const mayShare = best[0]!.isDeclared || (runsServer(profile, server) && !profile.usesHostNetwork);
  return best.length === 1 || (mayShare && best.filter(({ id }) => replicas.has(id)).length <= 1) ? best : [];
}
