import type { Profile } from '../../config/profile.ts';
import { idNamed, watchedByExporter } from '../../model/cluster/entity-alias.ts';
import type { TopologyEdge } from '../../model/cluster/topology-edge.ts';
import { flatMap } from '../../model/collections/flat-map.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import { hasSameItems } from '../../model/collections/same-data.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import { trustLevelOfIntegration } from '../integration.ts';
import { type EntityAliases, findEntityAliases, toAgentIds } from './aliases.ts';
import { type RoleSettings, roleMarker } from './declared-roles.ts';
import { membersManagedOnlyByEngine, withMembersManagedOnlyByEngine } from './engine-owned-members.ts';
import { type InstanceWithNetworkProfile, instancesWithProfiles } from './match-members.ts';
import { joinServices } from './match-services.ts';
import type { SourceInventorySnapshot } from './merge-inventory.ts';
import { programMarker } from './program-facts.ts';
import { mapInventoryPartIds } from './rename.ts';
import { type DeclaredDependencies, declaredEdges, exporterEdges } from './service-edges.ts';
import type { MembershipState } from './unmatched-members.ts';

interface Renamed extends MembershipState {
  readonly parts: Map<string, SourceInventorySnapshot>;
  readonly programs: { readonly profiles: readonly Profile[] };
  readonly dependencies: DeclaredDependencies;
  readonly roles: RoleSettings;
  matches: ReadonlyMap<string, EntityAliases>;
  aliases: ReadonlyMap<string, EntityAliases>;
}

/**
 * Translates every source's inventory snapshot to the agent's entity ids. Also adds the servers known only from an
 * engine's member list.
 */
export function mapSnapshotsToAgentIds(monitor: Renamed, nowMs: number): void {
  const { integrations, rawParts, parts } = monitor;
  monitor.matches = findEntityAliases({ integrations, parts: rawParts }, monitor.matches);
  const aliases = new Map(monitor.matches);
  for (const [source, one] of rawParts) {
    if (isQueried(monitor, source)) continue;
    const [engine, matches = new Map()] = [integrations.find(({ name }) => name === source), aliases.get(source)];
    const owned = engine === undefined ? [] : membersManagedOnlyByEngine(monitor, engine, matches, nowMs);
    const renamed = owned.flatMap(({ id, entity }) =>
      id === entity.id ? [] : [[`instance/${id}`, entity.id] as const],
    );
    if (renamed.length > 0) aliases.set(source, new Map([...matches, ...renamed]));
    const own = aliases.get(source);
    const part = withMembersManagedOnlyByEngine(
      own === undefined ? one.part : mapInventoryPartIds(one.part, toAgentIds(own)),
      source,
      owned,
    );
    parts.set(source, part === one.part ? one : { ...one, part });
  }
  joinQueriedSources(monitor, aliases);
  monitor.aliases = aliases;
}

const isQueried = ({ integrations }: Renamed, source: string): boolean =>
  trustLevelOfIntegration(integrations, source) === 'queried';

interface Exporters {
  readonly instances: readonly InstanceWithNetworkProfile[];
  readonly exporters: readonly TopologyEdge[];
}

const lastExporters = memoizeWeak((_: Renamed): { inputs?: readonly unknown[]; found?: Exporters } => ({}));

/** The engines' instances and the edges of their exporters. Every action reads a snapshot, and most repeat the last one. */
function exportersOf(
  monitor: Renamed,
  engineParts: readonly InventoryPart[],
  declared: readonly TopologyEdge[],
): Exporters {
  const { integrations, parts, programs, dependencies } = monitor;
  if (!integrations.some(({ trust }) => trust === 'queried'))
    return { instances: [], exporters: exporterEdges(declared, [], programs.profiles) };
  const inputs = [...integrations, programs.profiles, dependencies, ...engineParts];
  const last = lastExporters(monitor);
  if (last.found !== undefined && hasSameItems(inputs, last.inputs ?? [])) return last.found;
  const instances = instancesWithProfiles({ integrations, parts });
  const known = flatMap(engineParts, ({ edges = [] }) => edges);
  last.inputs = inputs;
  last.found = { instances, exporters: exporterEdges([...known, ...declared], instances, programs.profiles) };
  return last.found;
}

/**
 * Maps the queried snapshots onto the engines', and adds the edges that no single source knows. Such an edge goes into an
 * engine's part only if the engines' names suffice for it, so that it has the trust of the names that it rests on.
 */
function joinQueriedSources(monitor: Renamed, aliases: Map<string, EntityAliases>): void {
  const { rawParts, parts, dependencies } = monitor;
  const addEdges = (source: string | undefined, edges: readonly TopologyEdge[]): void => {
    const snapshot = edges.length === 0 ? undefined : parts.get(source ?? '');
    if (snapshot === undefined) return;
    const { part } = snapshot;
    parts.set(snapshot.source, { ...snapshot, part: { ...part, edges: [...(part.edges ?? []), ...edges] } });
  };
  const snapshots = [...parts.values()].filter(({ source }) => !isQueried(monitor, source));
  const { profiles } = monitor.programs;
  for (const snapshot of snapshots) {
    const withRoles = roleMarker(monitor.roles)(snapshot.part);
    const part = profiles.length === 0 ? withRoles : programMarker(profiles)(withRoles);
    if (part !== snapshot.part) parts.set(snapshot.source, { ...snapshot, part });
  }
  const engineParts = snapshots.map(({ part }) => part);
  const declared = declaredEdges(dependencies, engineParts);
  const { instances, exporters } = exportersOf(monitor, engineParts, declared);
  // Of two equal edges the last is kept.
  addEdges(snapshots.at(-1)?.source, [...declared, ...exporters]);
  const engines = { parts: engineParts, instances, watched: watchedByExporter(exporters) };
  const queried = [...rawParts.values()].filter(({ source }) => isQueried(monitor, source));
  for (const snapshot of queried) {
    const { source } = snapshot;
    const { part, ids } = joinServices(
      snapshot.part,
      engines,
      aliases.get(source) ?? new Map(),
      monitor.aliases.get(source),
    );
    if (ids.size > 0) aliases.set(source, ids);
    // Metrics also name hosts that are no part of the cluster.
    const isListed = ({ id }: EntityRef) => idNamed([...engineParts, part], 'workload', id) === id;
    const edges = part.edges
      ?.filter((edge) => edge.source !== 'metrics' || (isListed(edge.from) && isListed(edge.to)))
      .map((edge) => ({ source, ...edge }));
    parts.set(source, { ...snapshot, part: edges ? { ...part, edges } : part });
  }
  const allParts = [...parts.values()].map(({ part }) => part);
  const isNew = ({ from, to }: TopologyEdge) =>
    !declared.some((edge) => edge.from.id === from.id && edge.to.id === to.id);
  addEdges(queried.at(-1)?.source, declaredEdges(dependencies, allParts).filter(isNew));
}
