import { indexInventory } from '../../agent/monitor/inventory-index.ts';
import { queuesReadBy, topologyOf } from '../../agent/monitor/topology.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import { type Instance, isInstanceReady } from '../../model/inventory.ts';
import type { ToolFact } from '../../model/investigation/investigation.ts';
import { investigatorTexts as words } from '../../model/messages/en/answers.ts';
import { formatMetricValue } from '../../model/messages/en/numbers.ts';
import { formatTimeOfDay, percentText } from '../../model/text.ts';
import { impactView } from '../../views/impact.ts';
import { filterNearQueriedEntity, proximityToQueriedEntity, type ToolScope } from '../../views/query/tool-scope.ts';

export function metricSeriesTool(scope: ToolScope): ToolFact[] {
  const { fromMs, nowMs } = scope;
  const entity = scope.entity!;
  return scope.series(entity).flatMap(({ metric, unit, points }) => {
    const recent = points.filter(([atMs]) => atMs >= fromMs);
    if (recent.length === 0) return [];
    const values = recent.map(([, value]) => value);
    const [lastAtMs, last] = recent.at(-1)!;
    const amounts = {
      now: `${formatMetricValue(last, unit)} (${formatTimeOfDay(lastAtMs)})`,
      first: formatMetricValue(values[0]!, unit),
      low: formatMetricValue(Math.min(...values), unit),
      high: formatMetricValue(Math.max(...values), unit),
    };
    return {
      id: `series:${entityKey(entity)}:${metric}`,
      text: words.series(`${entity.id} ${metric}`, amounts, nowMs - recent[0]![0]),
    };
  });
}

export function inventoryTool(scope: ToolScope): ToolFact[] {
  if (scope.inventory === null) return [];
  const { entity } = scope;
  const { workloads, instances, nodes, replicaGroups, queues, jobs } = scope.inventory;
  const near = proximityToQueriedEntity(scope);
  const healthyByWorkload = Map.groupBy(instances.filter(isInstanceReady), ({ workloadId }) => workloadId);
  const of = <Item extends { id: string }>(
    kind: EntityRef['kind'],
    items: readonly Item[],
    format: (item: Item) => string,
  ) =>
    items
      .filter(({ id }) => near({ kind, id }) === 'here')
      .map((item) => ({ id: `inventory:${kind}/${item.id}`, text: format(item) }));
  const state = (id: string, code: string, ...more: unknown[]) =>
    [`${id}: ${words.term(code)}`, ...more.filter(Boolean)].join(', ');
  const instance = (one: Instance) =>
    state(
      one.id,
      one.state,
      one.ready === false && words.term('not-ready'),
      one.pending?.detail,
      scope.isDetailed && one.name && !one.id.endsWith(one.name) && `name=${one.name}`,
      one.nodeId,
      one.version,
      `restarts=${one.restarts}`,
    );
  return [
    ...of(
      'instance',
      instances.filter((one) => !isInstanceReady(one)),
      instance,
    ),
    ...of('workload', workloads, ({ id, desired }) =>
      words.members(id, healthyByWorkload.get(id)?.length ?? 0, desired),
    ),
    ...of('replica-group', replicaGroups, ({ id, members }) =>
      words.members(id, members.filter((one) => one.online && one.inSync).length, members.length),
    ),
    ...of('queue', queues, ({ id, kind, consumerPaused }) => state(id, kind, consumerPaused && words.term('paused'))),
    ...of('job', jobs, (one) =>
      state(one.id, one.state, one.reason, one.stages && `stages=${one.stages.done}/${one.stages.all}`),
    ),
    ...of('instance', entity === null && scope.namespace === null ? [] : instances.filter(isInstanceReady), instance),
    ...of('node', nodes, (one) => state(one.id, one.state, one.zoneId, one.cordoned && words.term('cordoned'))),
  ];
}

export function dependencyMapTool(scope: ToolScope): ToolFact[] {
  if (scope.inventory === null) return [];
  const entity = scope.entity!;
  const { dependents, weakened, replicaGroups, workloads } = impactView(scope.inventory, entity);
  const own = [entityKey(entity), `workload/${indexInventory(scope.inventory).instances.get(entity.id)?.workloadId}`];
  const dependencies = scope.inventory.edges
    .filter(({ from }) => own.includes(entityKey(from)))
    .map(({ to }) => entityKey(to));
  const degraded = workloads.filter(({ healthyAfter }) => healthyAfter > 0).map(({ id }) => `workload/${id}`);
  const read = workloads
    .flatMap(({ id }) => queuesReadBy(topologyOf(scope.inventory!), id))
    .map(({ id }) => `queue/${id}`);
  const hidden = new Set(
    scope.inventory.replicaGroups.flatMap(({ id, hiddenBy }) => (hiddenBy === undefined ? [] : id)),
  );
  const listed = (format: typeof words.stops, keys: readonly string[]) =>
    keys.length === 0 ? [] : [format(entity.id, [...new Set(keys)].join(', '))];
  return [
    ...listed(words.stops, dependents),
    ...listed(words.weakens, [...degraded, ...read, ...weakened]),
    ...replicaGroups
      .filter(({ id }) => !hidden.has(id))
      .map(({ id, keepsQuorum }) => words.quorum(entity.id, id, keepsQuorum)),
    ...listed(
      words.dependsOn,
      dependencies.filter((key) => !read.includes(key)),
    ),
  ].map((text) => ({ id: `map:${entityKey(entity)}`, text }));
}

export function eventsTool(scope: ToolScope): ToolFact[] {
  const recent = scope.events.filter(({ observedAtMs }) => observedAtMs >= scope.fromMs).toReversed();
  const groups = Map.groupBy(filterNearQueriedEntity(scope, recent), ({ entity, name, attributes }) =>
    [entity.id, name, ...Object.entries(attributes).map((pair) => pair.join('='))].join(' '),
  );
  return [...groups].map(([text, alike]) => {
    const time = formatTimeOfDay(alike[0]!.observedAtMs);
    return {
      id: `event:${entityKey(alike[0]!.entity)}:${time}`,
      text: `${time} ${text}${alike.length > 1 ? ` × ${alike.length}` : ''}`,
    };
  });
}

export function tracesTool(scope: ToolScope): ToolFact[] {
  const near = proximityToQueriedEntity(scope);
  return (scope.inventory?.edges ?? [])
    .flatMap(({ from, to, calls }) => (calls && [near(from), near(to)].includes('here') ? { from, to, ...calls } : []))
    .toSorted((a, b) => b.failedRatio - a.failedRatio || b.p95Ms - a.p95Ms)
    .map(({ from, to, perMinute, failedRatio, medianMs, p95Ms }) => ({
      id: `trace:${from.id}:${to.id}`,
      text: `${from.id} -> ${to.id}: ${Math.round(perMinute)}/min, ${words.term('failed')} ${percentText(failedRatio)}, p50 ${formatMetricValue(medianMs, 'ms')}, p95 ${formatMetricValue(p95Ms, 'ms')}`,
    }));
}
