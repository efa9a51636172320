import type { EntityKey, EntityKind, EntityRef } from '../../model/entity.ts';
import { entityKey } from '../../model/entity.ts';
import type { IdentifyingAttribute, Identity } from '../../model/inventory.ts';
import type { IntegrationRole } from '../integration.ts';
import { isDeclaredNoMember, matchMembers, profiledInstances } from './match-members.ts';
import type { Sources } from './owners.ts';
import type { Rename } from './rename.ts';

/** The agent's ids of what one source calls otherwise, by the source's own names. */
export type Aliases = ReadonlyMap<EntityKey, string>;

/** Unique wherever they come from. The others tell apart only what belongs to one owner: two clusters may both have a `node-1`. */
const uniqueAttributes: ReadonlySet<string> = new Set<IdentifyingAttribute>(['container.id', 'k8s.pod.uid']);

/**
 * Finds out which entities of several sources are the same thing, by their identifying attributes: the agent calls it as
 * its owner does. A value that two things share says nothing.
 * @param told the sources' pictures under their own ids
 * @param before aliases found earlier: a thing that is down may have lost its address and is still the same
 */
export function findAliases(
  { integrations, parts: told }: Sources,
  before: ReadonlyMap<string, Aliases>,
): Map<string, Aliases> {
  const named = integrations.flatMap((role) => {
    const identities = told.get(role.name)?.part.identities ?? [];
    return identities.length === 0 ? [] : [{ role, identities }];
  });
  const aliases = new Map<string, Aliases>();
  const known = new Map<string, string | null>();
  for (const turn of named.length < 2 ? [] : turns) {
    // Two lists of machines may both have a `web-1`.
    const earlier = turn === 'sharer' ? new Map(known) : known;
    for (const { role, identities } of named) {
      const { name } = role;
      const own = identities.filter(({ entity }) => turnOf(role, entity.kind) === turn);
      const byAttributes = sameThings(own, earlier, turn === 'owner');
      const { found, taken } = own.some(({ endpoint }) => endpoint)
        ? withMembers(role, byAttributes, { integrations, parts: told })
        : { found: byAttributes, taken: new Set(byAttributes.values()) };
      const kept = [...(before.get(name) ?? [])].filter(
        ([key, id]) => !taken.has(id) && own.some(({ entity }) => entityKey(entity) === key),
      );
      const all = new Map([...(aliases.get(name) ?? []), ...kept, ...found].filter(([key, id]) => !isOwnId(key, id)));
      if (all.size > 0) aliases.set(name, all);
      for (const identity of own) note(known, identity, all.get(entityKey(identity.entity)) ?? identity.entity.id);
    }
  }
  for (const { name, trust } of integrations) {
    if (trust !== 'queried') continue;
    const own = aliases.get(name) ?? new Map();
    const workloads = workloadsByMembers(name, own, { integrations, parts: told });
    if (workloads.size > 0) aliases.set(name, new Map([...own, ...workloads]));
  }
  return aliases;
}

/** Whose id an entity gets, the first first. */
const turns = ['owner', 'sharer', 'other'] as const;

const turnOf = ({ owns, sharesNodes }: IntegrationRole, kind: EntityKind): (typeof turns)[number] =>
  !owns.includes(kind) ? 'other' : sharesNodes && kind === 'node' ? 'sharer' : 'owner';

const isOwnId = (key: EntityKey, id: string): boolean => key === `instance/${id}`;

/**
 * Whether a member of an engine is an instance of a runtime takes more than one equal attribute.
 * @returns also the instances that an earlier alias may no longer point to
 */
function withMembers(engine: IntegrationRole, byAttributes: Aliases, sources: Sources) {
  const instances = profiledInstances(sources);
  const ids = new Set(instances.map(({ instance }) => instance.id));
  // Members of two engines on one host are two processes.
  const identities = [...sources.parts.values()].flatMap(({ part }) => part.identities ?? []);
  const members = new Set(identities.flatMap(({ entity, endpoint }) => (endpoint ? entity.id : [])));
  const found = new Map([...byAttributes].filter(([, id]) => !ids.has(id) && !members.has(id)));
  for (const { id, instanceId } of matchMembers(engine, sources))
    if (instanceId !== null) found.set(`instance/${id}`, instanceId);
  const excluded = instances.filter(({ profile }) => isDeclaredNoMember(profile)).map(({ instance }) => instance.id);
  return { found, taken: new Set([...found.values(), ...excluded]) };
}

/** What a server that we query takes for a workload has no name that engines know: it is the one of its members. */
function workloadsByMembers(name: string, own: Aliases, { integrations, parts }: Sources): Map<EntityKey, string> {
  const owners = integrations.filter(({ owns }) => owns.includes('instance'));
  const owned = owners.flatMap((owner) => parts.get(owner.name)?.part.instances ?? []);
  const workloadOf = new Map(owned.map(({ id, workloadId }) => [id, workloadId]));
  const found = new Map<EntityKey, string>();
  for (const { id, workloadId } of parts.get(name)?.part.instances ?? []) {
    const theirs = workloadOf.get(own.get(`instance/${id}`) ?? id);
    if (theirs !== undefined && theirs !== workloadId) found.set(`workload/${workloadId}`, theirs);
  }
  return found;
}

/** What is known already under another id. Two things that one source knows by the same attribute are never one. */
function sameThings(own: readonly Identity[], known: ReadonlyMap<string, string | null>, isOwner: boolean): Aliases {
  const matches = own.flatMap(({ entity, attributes }) => {
    const telling = Object.entries(attributes).filter(([name]) => !isOwner || uniqueAttributes.has(name));
    for (const [by, value] of telling) {
      const id = known.get(valueKey(entity.kind, by, value));
      if (id != null) return [{ entity, id, by }];
    }
    return [];
  });
  const claims = Map.groupBy(matches, ({ entity: { kind }, id, by }) => `${kind}/${id} ${by}`);
  const sure = [...claims.values()].filter((claim) => new Set(claim.map(({ entity }) => entity.id)).size === 1).flat();
  return new Map(sure.filter(({ entity, id }) => entity.id !== id).map(({ entity, id }) => [entityKey(entity), id]));
}

function note(known: Map<string, string | null>, { entity, attributes }: Identity, id: string): void {
  for (const [name, value] of Object.entries(attributes)) {
    const key = valueKey(entity.kind, name, value);
    known.set(key, (known.get(key) ?? id) === id && known.get(key) !== null ? id : null);
  }
}

function valueKey(kind: EntityKind, name: string, value: string): string {
  return `${kind} ${name}=${value}`;
}

/** From a source's ids to the agent's. */
export function inward(aliases: Aliases): Rename {
  return (kind, id) => aliases.get(`${kind}/${id}`) ?? id;
}

/** What a source calls these entities, where it has other ids for them: by the agent's names. */
export function namesAt(aliases: Aliases | undefined, entities: readonly EntityRef[]): Record<EntityKey, string> {
  const names: Record<EntityKey, string> = {};
  for (const [key, id] of aliases ?? []) {
    const [kind = '', ...theirs] = key.split('/');
    if (entities.some((one) => one.kind === kind && one.id === id))
      names[`${kind as EntityKind}/${id}`] = theirs.join('/');
  }
  return names;
}

/** From the agent's ids to those of a source. */
export function outward(names: Readonly<Record<EntityKey, string>>): Rename {
  return (kind, id) => names[`${kind}/${id}`] ?? id;
}
