import { allEntities, findEntities } from '../../agent/monitor/find-entities.ts';
import { closestMatch, sortBySimilarity } from '../../config/closest-match.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { QueryContext } from './query-context.ts';

/* Maximum number of "did you mean" suggestions for an unknown name. */

const nearMax = 3;

/**
 * Looks up a name among the objects for which an engine reports a problem. Accepts forms such as `web`, `shop/web` and
 * `Service/web`.
 */
function findConditionEntitiesByName({ conditions = [] }: Inventory, name: string): EntityRef[] {
  const wanted = name.toLowerCase();
  const found = conditions.filter(({ entity, object: { kind, namespace, name: own } }) => {
    const names = [own, `${namespace}/${own}`, `${kind}/${own}`, entityKey(entity)].map((one) => one.toLowerCase());
    return names.includes(wanted) || (entity.kind === 'resource' && `/${entity.id}`.endsWith(`/${name}`));
  });
  return [...new Map(found.map(({ entity }) => [entityKey(entity), entity])).values()];
}

/** Resolves the engine's own spellings: `shop/web-5d9b6-x2k4f`, `pod/web-5d9b6-x2k4f` and `Deployment/shop/web`. */
function findByEngineName({ instances, workloads }: Inventory, name: string): EntityRef[] {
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
function lastJobRuns({ jobs }: Inventory, name: string): EntityRef[] {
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

/** Common words that are not treated as a name, unless an entity has that name. */
const commonWords = new Set(
  `a an the my our your this that these those it its there they we i you he she one all any some every each no not so very
  anything everything something nothing anyone anybody everyone somebody someone nobody things thing stuff else
  new old last latest first whole entire other same many much more most still now today yesterday here just really
  cluster system platform agent homeostat production prod infrastructure infra site zone region network namespace
  pod container node host machine server instance replica member worker workload deployment statefulset daemonset job cronjob
  service ingress pvc volume app application queue topic consumer producer broker database pipeline version release rollout deploy
  latency error traffic load lag backlog throughput performance processing request response message data memory cpu disk storage
  capacity slo sla alert incident page problem issue failure outage change log event trace metric forecast runbook playbook plan
  action restart start slow late down up wrong well ok okay fine healthy broken high low going happening happened failing
  be been being to of in on at for with and or about time dns tls oom http api write read`.split(/\s+/),
);

export function isCommonWord(word: string): boolean {
  const lower = word.toLowerCase();
  return (
    /^\d/.test(lower) || [lower, lower.replace(/s$/, ''), lower.replace(/es$/, '')].some((one) => commonWords.has(one))
  );
}

/**
 * Finds the entities that a name refers to, including past ones that only the journal still knows. If a queue and its
 * replica group both match, returns the queue.
 */
export function resolveEntityName(
  { inventory: seen, knowledge, stagesNamed }: QueryContext,
  name: string,
): EntityRef[] {
  const found = seen === null ? [] : findEntities(seen, name);
  const queues = found.filter(({ kind }) => kind === 'queue');
  if (queues.length > 0) return queues;
  // A job, or a pod without a controller, also appears as a workload with the same id. Drop that duplicate.
  const isDuplicate = ({ kind, id }: EntityRef) =>
    kind === 'workload' &&
    found.some((one) => (one.kind === 'job' || (one.kind === 'instance' && id.includes('/'))) && one.id === id);
  if (found.length > 0) return found.filter((one) => !isDuplicate(one));
  const others =
    seen && [findConditionEntitiesByName(seen, name), lastJobRuns(seen, name)].find(({ length }) => length > 0);
  if (others) return others;
  const spelled = seen === null ? [] : findByEngineName(seen, name);
  if (spelled.length > 0) return spelled;
  // A topic named `events` must not capture every question about events.
  const stages = isCommonWord(name) ? undefined : stagesNamed?.(name);
  if (stages?.length) return stages;
  const historical = [...knowledge.incidents.values(), ...knowledge.signals.values()].map(({ entity }) => entity);
  return historical.filter((entity) => `/${entityKey(entity)}`.endsWith(`/${name}`)).slice(-1);
}
