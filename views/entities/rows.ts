import { ancestorsOf } from '../../agent/monitor/ancestors.ts';
import { indexInventory } from '../../agent/monitor/inventory-index.ts';
import { namespaceOfWorkload } from '../../agent/policy/selector-subjects.ts';
import { type EntityRef, entityKey, isSameEntity } from '../../model/entity.ts';
import { type ClusterNode, type Instance, isInstanceReady, type Queue, type Workload } from '../../model/inventory.ts';
import { mean, sum } from '../../model/statistics.ts';
import { isEstimated } from '../metric-label.ts';
import {
  entityStateText,
  findingsOf,
  groupStanding,
  inSyncCount,
  instanceStanding,
  jobStanding,
  nodeStanding,
  type Standing,
  standingOfParts,
  withFinding,
  worstOf,
} from './health.ts';
import { currentValue, type EntitySources } from './sources.ts';
import type { EntityRow } from './types.ts';
import { workStanding } from './work.ts';

function rowOf(sources: EntitySources, entity: EntityRef, own: Standing, values: Partial<EntityRow> = {}): EntityRow {
  const key = entityKey(entity);
  const found = findingsOf(sources).get(key);
  const [health, state]: Standing = sources.stale.has(key) ? ['unknown', 'stale'] : withFinding(own, found);
  return {
    key,
    entity,
    name: entity.id,
    namespace: null,
    health,
    state,
    stateText: entityStateText(state),
    ready: null,
    cpuRatio: null,
    memoryBytes: null,
    memoryRatio: null,
    restarts: null,
    ageMs: null,
    version: null,
    nodeId: null,
    depth: null,
    oldestMs: null,
    isHeld: false,
    trend: [],
    ...values,
  };
}

function usageOf(sources: EntitySources, entity: EntityRef, limitBytes: number | null): Partial<EntityRow> {
  const memoryBytes = currentValue(sources, entity, 'memory.usage');
  const memoryRatio = memoryBytes === null || !limitBytes ? null : memoryBytes / limitBytes;
  return { cpuRatio: currentValue(sources, entity, 'cpu.utilization'), memoryBytes, memoryRatio };
}

function totalsOf(rows: readonly EntityRow[]): Partial<EntityRow> {
  const over = (
    field: 'cpuRatio' | 'memoryBytes' | 'memoryRatio' | 'restarts' | 'ageMs',
    combine: (values: number[]) => number,
  ) => {
    const values = rows.map((row) => row[field]).filter((value) => value !== null);
    return values.length === 0 ? null : combine(values);
  };
  return {
    cpuRatio: over('cpuRatio', mean),
    memoryBytes: over('memoryBytes', sum),
    memoryRatio: over('memoryRatio', mean),
    restarts: over('restarts', sum),
    ageMs: over('ageMs', (ages) => ages.reduce((a, b) => Math.max(a, b))),
  };
}

function instanceRow(sources: EntitySources, instance: Instance): EntityRow {
  const { id, workloadId, startedAtMs, state, version, nodeId } = instance;
  const entity = { kind: 'instance', id } as const;
  const workload = indexInventory(sources.inventory).workloads.get(workloadId);
  const hasProcess = !['pending', 'stopped', 'evicted'].includes(state);
  return rowOf(
    sources,
    entity,
    state === 'stopped' && workload?.desired === 0 ? ['ok', state] : instanceStanding(instance),
    {
      namespace: namespaceOfWorkload(workload ?? { id: workloadId }) || null,
      // A data engine does not count the restarts of its members.
      restarts: instance.engineOwned ? null : instance.restarts,
      ageMs: hasProcess && startedAtMs !== null ? Math.max(0, sources.nowMs - startedAtMs) : null,
      version,
      nodeId,
      ...(hasProcess && usageOf(sources, entity, instance.memoryLimitBytes)),
    },
  );
}

const readyCount = (sources: EntitySources, instances: readonly Instance[]) =>
  instances.filter((one) => isInstanceReady(one) && findingsOf(sources).get(`instance/${one.id}`)?.[1] !== 'offline')
    .length;

function workloadRow(sources: EntitySources, workload: Workload): EntityRow {
  const { id, desired, version, rollout, serverless } = workload;
  const entity = { kind: 'workload', id } as const;
  const instances = instancesUnder(sources, entity);
  const rows = instances.map((one) => instanceRow(sources, one));
  const count = readyCount(sources, instances);
  const excused = instances.filter(
    (one) => !isInstanceReady(one) && (one.unreadyByDesign || one.state === 'unknown'),
  ).length;
  const isUnlisted = serverless !== undefined && instances.length === 0;
  const shortage: Standing = count + excused === 0 ? ['critical', 'down'] : ['warning', 'degraded'];
  const planned: Standing | undefined = rollout
    ? [rollout === 'stuck' ? 'warning' : 'ok', `rollout-${rollout}`]
    : desired === 0
      ? ['ok', 'idle']
      : undefined;
  const working = workStanding(sources, id);
  const application = sources.applications?.get(id)?.name;
  const standing = worstOf(
    planned ?? working,
    count + excused < desired && !isUnlisted ? shortage : undefined,
    working,
    standingOfParts(rows),
  );
  return rowOf(sources, entity, standing, {
    ...totalsOf(rows),
    namespace: namespaceOfWorkload(workload) || null,
    ...(application !== undefined && { application }),
    ready: isUnlisted ? null : { count, of: desired },
    version,
  });
}

function nodeRow(sources: EntitySources, node: ClusterNode): EntityRow {
  const entity = { kind: 'node', id: node.id } as const;
  const instances = instancesUnder(sources, entity);
  return rowOf(sources, entity, nodeStanding(node), {
    ...usageOf(sources, entity, node.memoryBytes),
    ready: { count: readyCount(sources, instances), of: instances.length },
    ageMs: node.upSinceMs === undefined || node.state !== 'ready' ? null : Math.max(0, sources.nowMs - node.upSinceMs),
  });
}

function queueRow(sources: EntitySources, { id, consumerPaused }: Queue): EntityRow {
  const entity = { kind: 'queue', id } as const;
  const depth = currentValue(sources, entity, 'queue.depth');
  const group = indexInventory(sources.inventory).groups.get(id);
  const own: Standing = consumerPaused
    ? ['warning', 'paused']
    : depth === null
      ? ['unknown', 'stale']
      : ['ok', 'healthy'];
  return rowOf(sources, entity, worstOf(own, group && groupStanding(group)), {
    depth,
    oldestMs: currentValue(sources, entity, 'queue.oldest_age'),
    ...(isEstimated(sources.inventory, entity, 'queue.oldest_age') && { isOldestEstimated: true }),
  });
}

/** The row of an entity of the inventory, not yet escaped, and without `isHeld` and `trend`. */
export function entityRow(sources: EntitySources, entity: EntityRef): EntityRow {
  const { instances, workloads, nodes, queues, jobs, groups } = indexInventory(sources.inventory);
  const { kind, id } = entity;
  if (kind === 'instance') return instanceRow(sources, instances.get(id)!);
  if (kind === 'workload') return workloadRow(sources, workloads.get(id)!);
  if (kind === 'node') return nodeRow(sources, nodes.get(id)!);
  if (kind === 'queue') return queueRow(sources, queues.get(id)!);
  if (kind === 'job') {
    const job = jobs.get(id)!;
    return rowOf(sources, entity, jobStanding(job), {
      namespace: namespaceOfWorkload(job) || null,
      // Engines that do not count attempts report 1.
      restarts: job.attempts > 1 ? job.attempts - 1 : null,
    });
  }
  if (kind === 'replica-group') {
    const group = groups.get(id)!;
    return rowOf(sources, entity, groupStanding(group), {
      ready: group.hiddenBy === undefined ? { count: inSyncCount(group), of: group.members.length } : null,
    });
  }
  const own = sources.inventory.nodes.filter((node) => isPartOf(sources, { kind: 'node', id: node.id }, entity));
  if (own.length === 0) return rowOf(sources, entity, ['unknown', 'unknown']);
  const ready = { count: own.filter(({ state }) => state === 'ready').length, of: own.length };
  return rowOf(sources, entity, standingOfParts(own.map((node) => nodeRow(sources, node))), { ready });
}

/** @param members its workloads and jobs */
export function namespaceRow(name: string, members: readonly EntityRow[]): EntityRow {
  const [health, overall] = standingOfParts(members);
  const state = overall === 'healthy' && members.some((one) => one.state === 'running') ? 'running' : overall;
  const { application: _, ...first } = members[0]!;
  const ready = {
    count: sum(members.map((one) => one.ready?.count ?? 0)),
    of: sum(members.map((one) => one.ready?.of ?? 0)),
  };
  return {
    ...first,
    ...totalsOf(members),
    key: `namespace/${name}`,
    entity: null,
    name,
    health,
    state,
    stateText: entityStateText(state),
    ready,
    version: null,
  };
}

export const isPartOf = ({ inventory }: EntitySources, entity: EntityRef, whole: EntityRef): boolean =>
  ancestorsOf(entity, inventory).some((one) => isSameEntity(one, whole));

/** For a queue, its consumers; for a job, the instances of its workload. */
export function instancesUnder(sources: EntitySources, parent: EntityRef): readonly Instance[] {
  const { inventory } = sources;
  const { instancesOfWorkload, instancesOfNode, instances, jobs } = indexInventory(inventory);
  if (parent.kind === 'instance') return [];
  if (parent.kind === 'workload') return instancesOfWorkload.get(parent.id) ?? [];
  if (parent.kind === 'node') return instancesOfNode.get(parent.id) ?? [];
  if (parent.kind === 'job') return instancesOfWorkload.get(jobs.get(parent.id)?.workloadId ?? '') ?? [];
  if (parent.kind !== 'queue')
    return inventory.instances.filter(({ id }) => isPartOf(sources, { kind: 'instance', id }, parent));
  const consumers = inventory.edges
    .filter(({ kind, from, to }) => kind === 'consumes-from' && isSameEntity(to, parent) && from.kind !== 'queue')
    .flatMap(({ from }) => (from.kind === 'instance' ? (instances.get(from.id) ?? []) : instancesUnder(sources, from)));
  return [...new Set(consumers)];
}

export function holdsOn({ knowledge, inventory, nowMs }: EntitySources, entity: EntityRef) {
  if (knowledge.holds.size === 0) return [];
  return [entity, ...ancestorsOf(entity, inventory)]
    .flatMap((one) => knowledge.holds.get(entityKey(one)) ?? [])
    .filter(({ untilMs }) => untilMs > nowMs);
}

export function labelsOf({ inventory }: EntitySources, entity: EntityRef | null): Readonly<Record<string, string>> {
  const { instances, workloads, nodes } = indexInventory(inventory);
  const owners =
    entity?.kind === 'instance'
      ? instances
      : entity?.kind === 'workload'
        ? workloads
        : entity?.kind === 'node'
          ? nodes
          : null;
  return owners?.get(entity!.id)?.labels ?? {};
}
