import { allEntities } from '../../agent/monitor/find-entities.ts';
import { closestMatch, sortBySimilarity } from '../../config/closest-match.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';

/* Maximum number of "did you mean" suggestions for an unknown name. */

const nearMax = 3;

/**
 * Looks up a name among the objects for which an engine reports a problem. Accepts forms such as `web`, `shop/web` and
 * `Service/web`.
 */
export function findConditionEntitiesByName({ conditions = [] }: Inventory, name: string): EntityRef[] {
  const wanted = name.toLowerCase();
  const found = conditions.filter(({ entity, object: { kind, namespace, name: own } }) => {
    const names = [own, `${namespace}/${own}`, `${kind}/${own}`, entityKey(entity)].map((one) => one.toLowerCase());
    return names.includes(wanted) || (entity.kind === 'resource' && `/${entity.id}`.endsWith(`/${name}`));
  });
  return [...new Map(found.map(({ entity }) => [entityKey(entity), entity])).values()];
}

/** Resolves the engine's own spellings: `shop/web-5d9b6-x2k4f`, `pod/web-5d9b6-x2k4f` and `Deployment/shop/web`. */
export function findByEngineName({ instances, workloads }: Inventory, name: string): EntityRef[] {
  const [, controlled] = /^(?:deploy|deployment|statefulset|daemonset)s?\/(.+)/i.exec(name) ?? [];
  if (controlled !== undefined)
    return workloads
      .filter(({ id }) => `/${id}`.endsWith(`/${controlled}`))
      .map(({ id }) => ({ kind: 'workload', id }));
  const wanted = `/${name.replace(/^(pods?|instance)\//i, '')}`;
  return instances
    .filter((one) => `/${one.id.replace(/[^/]*$/, (own) => one.name ?? own)}`.endsWith(wanted))
    .map(({ id }) => ({ kind: 'instance', id }));
}

/** Resolves the name of a scheduled job to its highest-numbered run in each namespace. */
export function lastJobRuns({ jobs }: Inventory, name: string): EntityRef[] {
  const scheduleOf = (id: string) => id.replace(/-\d+$/, '');
  const runs = jobs.filter(({ id }) => `/${scheduleOf(id)}`.endsWith(`/${name}`));
  const inOrder = runs.toSorted((a, b) => a.id.localeCompare(b.id, 'en', { numeric: true }));
  return [...new Map(inOrder.map(({ id }) => [scheduleOf(id), { kind: 'job', id } as const])).values()];
}

/**
 * Whether the entity's id contains the namespace or integration name as a segment, such as `shop` in `east/shop/web`.
 */
export function isInNamespace({ id }: EntityRef, namespace: string): boolean {
  return `/${id}`.includes(`/${namespace}/`);
}

export function isNamespace(inventory: Inventory, name: string): boolean {
  const { conditions = [] } = inventory;
  return (
    allEntities(inventory).some((entity) => isInNamespace(entity, name)) ||
    conditions.some(({ object }) => object.namespace === name)
  );
}

/** The ids that a mistyped or shortened name may have meant, the nearest first. */
export function similarEntityIds(inventory: Inventory, name: string): string[] {
  const ids = [...allEntities(inventory), ...(inventory.conditions ?? []).map(({ entity }) => entity)].map(
    ({ id }) => id,
  );
  const parts = name.split('/').length;
  const byShort = Map.groupBy(new Set(ids), (id) => id.split('/').slice(-parts).join('/'));
  const shorts = [...byShort.keys()];
  const typoMatch = closestMatch(name, shorts);
  const alike =
    typoMatch !== null ? [typoMatch] : shorts.filter((one) => name.length >= 4 && one.includes(name.toLowerCase()));
  return sortBySimilarity(name, alike)
    .flatMap((short) => byShort.get(short)!)
    .slice(0, nearMax);
}
