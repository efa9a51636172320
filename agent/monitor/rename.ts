import type { ActionSpec } from '../../model/actions.ts';
import type { RecordedChange } from '../../model/changes/recorded-change.ts';
import type { ResourceScope, RevertibleChange } from '../../model/changes/revertible-change.ts';
import type { TopologyEdge } from '../../model/cluster/topology-edge.ts';
import type { EntityKind, EntityRef } from '../../model/entity.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import type { Observation } from '../../model/observation.ts';
import type { PreparedPatch } from '../../model/patches/prepared-patch.ts';
import type { PatchPreview } from '../../model/patches/resource-patch.ts';
import type { WrittenActionSpec } from '../../model/plans/written-repair.ts';
import type { ActionCall } from '../ports.ts';

/** Maps an entity id between the agent's naming and a source's. */
export type EntityIdMapper = (kind: EntityKind, id: string) => string;

export function mapEntityRefId({ kind, id }: EntityRef, rename: EntityIdMapper): EntityRef {
  return { kind, id: rename(kind, id) };
}

export function mapObservationIds(observation: Observation, rename: EntityIdMapper): Observation {
  switch (observation.kind) {
    case 'inventory':
      return { ...observation, part: mapInventoryPartIds(observation.part, rename) };
    case 'span': {
      const { entity, calls } = observation;
      return { ...observation, entity: mapEntityRefId(entity, rename), calls: calls && mapEntityRefId(calls, rename) };
    }
    case 'work':
    case 'resource': {
      const { entity, workloadId } = observation;
      const ofWorkload = workloadId !== undefined && { workloadId: rename('workload', workloadId) };
      return { ...observation, entity: mapEntityRefId(entity, rename), ...ofWorkload };
    }
    case 'metric':
    case 'log':
    case 'event':
    case 'disk':
    case 'activity':
    case 'security':
      return { ...observation, entity: mapEntityRefId(observation.entity, rename) };
    // Alerts and changes use free-form names, which the agent resolves later.
    case 'alerts':
    case 'change':
    case 'look':
    case 'command':
    case 'deviations':
    case 'setup':
    case 'sample':
    case 'slo':
      return observation;
    default:
      return observation satisfies never;
  }
}

export function mapActionCallIds(call: ActionCall, rename: EntityIdMapper): ActionCall {
  if (call.spec.name === 'setting.change') return { ...call, spec: mapWrittenActionIds(call.spec, rename) };
  const spec = { ...call.spec, target: mapEntityRefId(call.spec.target, rename) } as ActionSpec;
  if (spec.name === 'resource.patch')
    return { ...call, spec: { ...spec, params: { ...spec.params, patch: renamePatch(spec.params.patch, rename) } } };
  if (spec.name !== 'replica.transfer-leader') return { ...call, spec };
  // For a leader transfer, also map the instance ids in the parameters and in `generation`, which holds the current
  // leader's id.
  const { from, to } = spec.params;
  const params = { from: rename('instance', from), to: to && rename('instance', to) };
  const generation = call.generation && rename('instance', call.generation);
  return { ...call, generation, spec: { ...spec, params } };
}

export function mapWrittenActionIds(spec: WrittenActionSpec, rename: EntityIdMapper): WrittenActionSpec {
  const target = mapEntityRefId(spec.target, rename);
  if (spec.name === 'command.run') return { ...spec, target };
  const { setting } = spec.params;
  const workloadIds = setting.workloadIds.map((id) => rename('workload', id));
  return { ...spec, target, params: { ...spec.params, setting: { ...setting, workloadIds } } };
}

export function mapPatchPreviewIds(preview: PatchPreview, rename: EntityIdMapper): PatchPreview {
  if (!preview.ok) return preview;
  return { ...preview, target: mapEntityRefId(preview.target, rename), patch: renamePatch(preview.patch, rename) };
}

function renamePatch(patch: PreparedPatch, rename: EntityIdMapper): PreparedPatch {
  const workload = (id: string) => rename('workload', id);
  return {
    ...patch,
    workloadIds: patch.workloadIds.map(workload),
    rolledIds: patch.rolledIds.map(workload),
    ...(patch.surgeIds && { surgeIds: patch.surgeIds.map(workload) }),
  };
}

function renameScope({ entity, workloadIds, affectedIds, ...rest }: ResourceScope, rename: EntityIdMapper) {
  const workloads = (ids: readonly string[]) => ids.map((id) => rename('workload', id));
  const renamed = mapEntityRefId(entity, rename);
  return { ...rest, entity: renamed, workloadIds: workloads(workloadIds), affectedIds: workloads(affectedIds) };
}

function renameChange(change: RevertibleChange, rename: EntityIdMapper): RevertibleChange {
  const { entity, workloadIds, affectedIds, rolledIds, scales } = change;
  const workload = (id: string) => rename('workload', id);
  return {
    ...change,
    entity: mapEntityRefId(entity, rename),
    workloadIds: workloadIds.map(workload),
    affectedIds: affectedIds.map(workload),
    rolledIds: rolledIds.map(workload),
    ...(scales && { scales: { ...scales, workloadId: workload(scales.workloadId) } }),
  };
}

function renameRecordedChange({ undo, ...change }: RecordedChange, rename: EntityIdMapper): RecordedChange {
  const workload = (id: string) => rename('workload', id);
  const scales = undo?.scales && { ...undo.scales, workloadId: workload(undo.scales.workloadId) };
  return {
    ...change,
    entity: mapEntityRefId(change.entity, rename),
    workloadIds: change.workloadIds.map(workload),
    loads: change.loads.map(({ workloadId, atMs }) => ({ workloadId: workload(workloadId), atMs })),
    ...(undo && { undo: { ...undo, rolledIds: undo.rolledIds.map(workload), ...(scales && { scales }) } }),
  };
}

type Lists = { [Key in keyof Required<InventoryPart>]: Required<InventoryPart>[Key][number] };

export function mapInventoryPartIds(part: InventoryPart, rename: EntityIdMapper): InventoryPart {
  // Map team ids (`domainId`) in the same way as workload ids, because the same source names both.
  const inDomain = <Item extends { readonly domainId?: string }>(item: Item): Item =>
    item.domainId === undefined ? item : { ...item, domainId: rename('workload', item.domainId) };
  const mapRef = (ref: EntityRef): EntityRef => mapEntityRefId(ref, rename);
  const renamed: { [Key in keyof Lists]: (item: Lists[Key]) => Lists[Key] } = {
    sites: (site) => ({ ...site, id: rename('site', site.id) }),
    zones: (zone) => ({ ...zone, id: rename('zone', zone.id), siteId: rename('site', zone.siteId) }),
    nodes: (node) => ({ ...node, id: rename('node', node.id), zoneId: rename('zone', node.zoneId) }),
    workloads: ({ serverless, ...workload }) => ({
      ...inDomain(workload),
      id: rename('workload', workload.id),
      ...(serverless && { serverless: { ...serverless, serviceId: rename('workload', serverless.serviceId) } }),
    }),
    instances: (instance) => ({
      ...instance,
      id: rename('instance', instance.id),
      workloadId: rename('workload', instance.workloadId),
      nodeId: instance.nodeId && rename('node', instance.nodeId),
    }),
    replicaGroups: (group) => ({
      ...group,
      id: rename('replica-group', group.id),
      leaderId: group.leaderId && rename('instance', group.leaderId),
      members: group.members.map((member) => ({ ...member, instanceId: rename('instance', member.instanceId) })),
    }),
    queues: (queue) => ({ ...queue, id: rename('queue', queue.id) }),
    jobs: (job) => ({ ...inDomain(job), id: rename('job', job.id), workloadId: rename('workload', job.workloadId) }),
    stages: (stage) => ({ ...stage, entity: mapRef(stage.entity) }),
    edges: (edge): TopologyEdge => ({ ...edge, from: mapRef(edge.from), to: mapRef(edge.to) }),
    objections: (veto) => ({ ...veto, instanceId: rename('instance', veto.instanceId), of: mapRef(veto.of) }),
    identities: (identity) => ({ ...identity, entity: mapRef(identity.entity) }),
    domains: (domain) => ({
      ...domain,
      id: rename('workload', domain.id),
      slos: domain.slos.map((slo) => ({
        ...slo,
        id: rename('workload', slo.id),
        entity: mapRef(slo.entity),
      })),
    }),
    complaints: (condition) => ({ ...condition, entity: mapRef(condition.entity) }),
    conditions: (condition) => ({
      ...condition,
      entity: mapRef(condition.entity),
      explains: condition.explains.map(mapRef),
    }),
    managedTopics: (topic) => topic,
    aliases: (alias) => ({ ...alias, entity: mapRef(alias.entity) }),
    restartRisks: (risk) => ({ ...risk, entity: mapRef(risk.entity) }),
    layouts: (layout) => ({
      ...layout,
      of: mapRef(layout.of),
      members: layout.members.map((id) => rename('instance', id)),
    }),
    warnings: (warning) => warning,
    pullRequests: (request) => request,
    drifts: (drift) => drift,
    patchTargets: (scope) => renameScope(inDomain(scope), rename),
    revertibleChanges: (change) => renameChange(inDomain(change), rename),
    recordedChanges: (change) => renameRecordedChange(inDomain(change), rename),
    containments: (one) => ({ ...one, entity: mapRef(one.entity) }),
    containmentHosts: (host) => ({ ...host, nodeId: rename('node', host.nodeId) }),
    hostPackages: (host) => ({ ...host, nodeId: rename('node', host.nodeId) }),
    nodeGroups: (group) => ({ ...group, id: rename('node-group', group.id) }),
  };
  // An absent list means that the source does not report that kind, so it stays absent.
  const lists = Object.entries(part) as [keyof Lists, readonly unknown[]][];
  return Object.fromEntries(lists.map(([key, list]) => [key, list.map(renamed[key] as (item: unknown) => unknown)]));
}
