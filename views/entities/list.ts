import { findEntities } from '../../agent/monitor/find-entities.ts';
import type { EntityRef } from '../../model/entity.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { minuteMs } from '../../model/time.ts';
import { healthRank } from './health.ts';
import { entityRow, holdsOn, instancesUnder, isPartOf, labelsOf, namespaceRow } from './rows.ts';
import { type EntitySources, meanOverTime, thinned } from './sources.ts';
import type { EntityListKind, EntityListQuery, EntityListView, EntityRow, EntitySortKey } from './types.ts';
import { workOfWorkload } from './work.ts';

const kindOfList = {
  workloads: 'workload',
  instances: 'instance',
  nodes: 'node',
  queues: 'queue',
  jobs: 'job',
} as const;
const trendInstancesMax = 4;
const compareNames = new Intl.Collator('en', { numeric: true }).compare;

const sortValues: Record<EntitySortKey, (row: EntityRow) => string | number | null> = {
  health: (row) => -healthRank(row.health),
  name: (row) => row.name,
  ready: (row) => row.ready && row.ready.of - row.ready.count,
  cpu: (row) => row.cpuRatio,
  memory: (row) => row.memoryBytes,
  restarts: (row) => row.restarts,
  age: (row) => row.ageMs,
  version: (row) => row.version,
  node: (row) => row.nodeId,
  depth: (row) => row.depth,
  oldest: (row) => row.oldestMs,
};

/** One page of a list. Only its rows read any history, which keeps a long list cheap. */
export function entityListView(sources: EntitySources, query: EntityListQuery): EntityListView {
  const { kind, namespace, filter = '', sort = 'health', reverse = false, healthy = 'auto', limit = 50 } = query;
  const all = rowsOf(sources, kind, query.parent, query.ids);
  const terms = filter.toLowerCase().match(/\S+/g) ?? [];
  const isScoped = Boolean(namespace) && ['workloads', 'instances', 'jobs'].includes(kind);
  const found = all.filter(
    (row) => (!isScoped || row.namespace === namespace) && terms.every((one) => matches(sources, row, one)),
  );
  const unhealthy = found.filter(({ health }) => health !== 'ok');
  const isPlain = terms.length === 0 && sort === 'health' && !reverse;
  const folds = healthy === 'fold' || (healthy === 'auto' && isPlain && unhealthy.length > 0 && found.length > limit);
  const listed = (folds ? unhealthy : found).sort(rowOrder(sort, reverse));
  // The list may have shrunk since the reader turned the page.
  const offset = (query.offset ?? 0) < listed.length ? (query.offset ?? 0) : Math.max(0, listed.length - limit);
  return {
    kind,
    rows: listed.slice(offset, offset + limit).map((row) => shownRow(sources, row)),
    offset,
    total: listed.length,
    unhealthy: unhealthy.length,
    foldedHealthy: found.length - listed.length,
    namespaces: renderForDisplay([...new Set(all.flatMap((row) => row.namespace ?? []))].sort(compareNames)),
  };
}

function rowsOf(
  sources: EntitySources,
  kind: EntityListKind,
  parentName: string | undefined,
  ids?: readonly string[],
): EntityRow[] {
  if (kind === 'namespaces') {
    const members = [...rowsOf(sources, 'workloads', parentName), ...rowsOf(sources, 'jobs', parentName)];
    return [...Map.groupBy(members, (row) => row.namespace)].flatMap(([name, own]) =>
      name === null ? [] : namespaceRow(name, own),
    );
  }
  const parent = parentName ? findEntities(sources.inventory, parentName)[0] : null;
  if (parent === undefined) return [];
  const items = parent && kind === 'instances' ? instancesUnder(sources, parent) : sources.inventory[kind];
  return items
    .filter(({ id }) => ids?.includes(id) ?? true)
    .map(({ id }): EntityRef => ({ kind: kindOfList[kind], id }))
    .filter((entity) => parent === null || kind === 'instances' || isPartOf(sources, entity, parent))
    .map((entity) => entityRow(sources, entity));
}

/** No regular expressions: any reader could stall the control loop with one. */
function matches(sources: EntitySources, row: EntityRow, term: string): boolean {
  if (term.startsWith('!')) return term === '!' || !matches(sources, row, term.slice(1));
  const members = row.entity?.kind === 'workload' ? instancesUnder(sources, row.entity).map(({ id }) => id) : [];
  const text = [row.name, row.state, row.stateText, row.version, row.nodeId].join(' ').toLowerCase();
  const hasLabel = (wanted: string) =>
    Object.entries(labelsOf(sources, row.entity)).some((pair) => pair.join('=').toLowerCase() === wanted);
  return term
    .split('|')
    .some(
      (one) =>
        one !== '' &&
        (one.includes('=') ? hasLabel(one) : text.includes(one) || members.some((id) => id.toLowerCase() === one)),
    );
}

function rowOrder(sort: EntitySortKey, reverse: boolean): (a: EntityRow, b: EntityRow) => number {
  return (a, b) => {
    const [x, y] = [sortValues[sort](a), sortValues[sort](b)];
    // Among equally healthy workloads, those of an application come before the monitoring.
    const byRole = sort === 'health' ? Number(a.application === undefined) - Number(b.application === undefined) : 0;
    if (x === y) return byRole || compareNames(a.name, b.name);
    if (x === null || y === null) return x === null ? 1 : -1;
    return (reverse ? -1 : 1) * (typeof x === 'number' ? Number(y) - x : compareNames(x, String(y)));
  };
}

export function shownRow(sources: EntitySources, row: EntityRow): EntityRow {
  const { entity } = row;
  if (entity === null) return renderForDisplay(row);
  const measured = entity.kind === 'workload' ? someInstancesOf(sources, entity, trendInstancesMax) : [entity];
  const trend = meanOverTime(
    sources,
    measured,
    entity.kind === 'queue' ? 'queue.depth' : 'cpu.utilization',
    2 * minuteMs,
  );
  return renderForDisplay({
    ...row,
    ...(entity.kind === 'workload' && workOfWorkload(sources, entity.id)),
    isHeld: holdsOn(sources, entity).length > 0,
    trend: trend.map(([, value]) => value),
  });
}

export const someInstancesOf = (sources: EntitySources, parent: EntityRef, count: number): EntityRef[] =>
  thinned(instancesUnder(sources, parent), count).map(({ id }) => ({ kind: 'instance', id }));
