import { idNamed, measuredEntity, watchedByExporter } from '../../model/cluster/entity-alias.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { Observation, TrustLevel } from '../../model/observation.ts';
import { toAgentIds } from './aliases.ts';
import { isMetricsRelay } from './counter-subjects.ts';
import { indexInventory } from './inventory-index.ts';
import type { Monitor } from './monitor.ts';
import { mapObservationIds } from './rename.ts';
import { withMeasuredEntity } from './resource-owner.ts';
import { entityScopeOf } from './sources.ts';

/**
 * Maps a source's entity ids to the agent's; snapshots are mapped later, all together. Telemetry may use any alias, but
 * only an inventory creates one, and that cannot be pushed.
 */
export function withAgentIds(monitor: Monitor, raw: Observation, trust: TrustLevel = 'engine'): Observation {
  if (raw.kind === 'inventory' || raw.kind === 'alerts' || raw.kind === 'change' || raw.kind === 'slo') return raw;
  if (raw.kind === 'deviations' || raw.kind === 'command' || raw.kind === 'setup' || raw.kind === 'sample') return raw;
  const { aliases, observedInventory: inventory } = monitor;
  const own = aliases.get(raw.source);
  const mapped = own === undefined ? raw : (mapObservationIds(raw, toAgentIds(own)) as typeof raw);
  if (trust === 'engine' || inventory === null || raw.kind === 'security') return mapped;
  if (mapped.kind === 'resource') return withMeasuredEntity(inventory, mapped);
  const entity = resolveEntity(monitor, raw, trust, mapped.entity);
  if (mapped.kind === 'metric' && mapped.attributes?.callee !== undefined) {
    const { callee: name } = mapped.attributes;
    const id = own?.get(`workload/${name}`) ?? name;
    const callee = idNamed([inventory], 'workload', id) ?? id;
    return { ...mapped, entity, attributes: { ...mapped.attributes, callee } };
  }
  if (mapped.kind !== 'span') return entity === mapped.entity ? mapped : { ...mapped, entity };
  const { calls, place } = mapped;
  return {
    ...mapped,
    entity,
    calls: calls && resolveEntity(monitor, raw, trust, calls),
    ...(place?.service && {
      place: { ...place, service: resolveEntity(monitor, raw, trust, { kind: 'workload', id: place.service }).id },
    }),
  };
}

function resolveEntity(monitor: Monitor, raw: Observation, trust: TrustLevel, sent: EntityRef): EntityRef {
  const { observedInventory: inventory } = monitor;
  if (inventory === null) return sent;
  const id = monitor.observedEntities.has(sent, inventory) ? undefined : idNamed([inventory], sent.kind, sent.id);
  const named = id === undefined ? sent : { kind: sent.kind, id };
  const entity =
    raw.kind === 'metric' ? measuredEntity(inventory.edges, reporterOf(inventory, named, raw.name), raw.name) : named;
  return entity === sent || trust !== 'pushed' || isInScopeOf(monitor, raw.source, entity) ? entity : sent;
}

/** The work that a replica of an exporter or a relay counts is not that replica's. */
function reporterOf(inventory: Inventory, entity: EntityRef, metric: string): EntityRef {
  if (entity.kind !== 'instance' || !metric.startsWith('work.')) return entity;
  const id = indexInventory(inventory).instances.get(entity.id)?.workloadId;
  return id && (watchedByExporter(inventory.edges).has(id) || isMetricsRelay(id)) ? { kind: 'workload', id } : entity;
}

/** An alias takes no sender beyond its scope. */
function isInScopeOf({ integrations }: Monitor, source: string, entity: EntityRef): boolean {
  const scope = integrations.find(({ name }) => name === source)?.scope;
  return scope === undefined || entityScopeOf(scope)(entityKey(entity));
}
