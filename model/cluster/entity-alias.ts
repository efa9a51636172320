import { memoizeWeak } from '../collections/memoize.ts';
import { type EntityKind, type EntityRef, entityKey } from '../entity.ts';
import type { TopologyEdge } from './topology-edge.ts';

/** Another name of a workload or an instance: a Compose service, a Kubernetes Service, a host name or a scrape job. */
export interface EntityAlias {
  readonly name: string;
  readonly entity: EntityRef;
}

type Listed = readonly { readonly id: string; readonly name?: string }[];

/** An inventory, or one source's part of it. */
interface Named {
  readonly workloads?: Listed;
  readonly instances?: Listed;
  readonly aliases?: readonly EntityAlias[];
}

/** `east/shop/api`, `shop/api` and `api`. */
const suffixesOf = (id: string): string[] => id.split('/').map((_, i, segments) => segments.slice(i).join('/'));

const byShortName = memoizeWeak((listed: Listed) =>
  Map.groupBy(
    listed.flatMap(({ id, name }) => {
      const engineNames = name === undefined ? [] : suffixesOf(id.slice(0, id.lastIndexOf('/') + 1) + name);
      return [...suffixesOf(id), ...engineNames].map((key) => ({ key, id }));
    }),
    ({ key }) => key,
  ),
);

const byAlias = memoizeWeak((aliases: readonly EntityAlias[]) =>
  Map.groupBy(
    aliases.flatMap(({ name, entity: { kind, id } }) => suffixesOf(name).map((end) => ({ key: `${kind}/${end}`, id }))),
    ({ key }) => key,
  ),
);

/** A Kubernetes Service in DNS: `web.shop` or `web.shop.svc.cluster.local`. */
const serviceHost = /^([\w-]+)\.([\w-]+)(?:\.svc(?:\..*)?)?$/;

/**
 * The ids of the workloads or instances that a name may mean; several if it is ambiguous. An id outranks the end of an
 * id, which outranks an alias, so that no alias takes a name away from an entity.
 */
export function idsNamed(parts: readonly Named[], kind: EntityKind, name: string): string[] {
  if (kind !== 'workload' && kind !== 'instance') return [];
  const short = parts.flatMap(({ [`${kind}s` as const]: listed }) => (listed && byShortName(listed).get(name)) ?? []);
  if (short.some(({ id }) => id === name)) return [name];
  const aliased = (alias: string) =>
    parts.flatMap(({ aliases }) => (aliases && byAlias(aliases).get(`${kind}/${alias}`)) ?? []);
  const found = short.length > 0 ? short : [name, name.replace(serviceHost, '$2/$1')].flatMap(aliased);
  return [...new Set(found.map(({ id }) => id))];
}

/** The id that a name means; undefined if it is unknown or ambiguous. */
export function idNamed(parts: readonly Named[], kind: EntityKind, name: string): string | undefined {
  const ids = idsNamed(parts, kind, name);
  return ids.length === 1 ? ids[0] : undefined;
}

const byEntity = memoizeWeak((aliases: readonly EntityAlias[]) =>
  Map.groupBy(aliases, ({ entity }) => entityKey(entity)),
);

/** The aliases that may mean this entity, ambiguous ones included. */
export function aliasesOf(inventory: Named, entity: EntityRef): string[] {
  const own = (inventory.aliases && byEntity(inventory.aliases).get(entityKey(entity))) ?? [];
  return own
    .map(({ name }) => name)
    .filter((name) => name !== entity.id && idsNamed([inventory], entity.kind, name).includes(entity.id));
}

/** The workload that each exporter watches, by the exporter's workload. */
export const watchedByExporter = memoizeWeak(
  (edges: readonly TopologyEdge[]) =>
    new Map(edges.filter(({ exportsMetrics }) => exportsMetrics).map(({ from, to }) => [from.id, to.id])),
);

/** Whose metric this is: all that an exporter's workload reports, except its own CPU and memory, is of what it watches. */
export function measuredEntity(edges: readonly TopologyEdge[], entity: EntityRef, metric: string): EntityRef {
  const id = entity.kind === 'workload' ? watchedByExporter(edges).get(entity.id) : undefined;
  return id === undefined || /^(cpu|memory)\./.test(metric) ? entity : { kind: 'workload', id };
}

/** Whether a workload is named for passing on the metrics that others send to it. */
export const isMetricsRelay = (workloadId: string): boolean => /statsd|pushgateway|telegraf/i.test(workloadId);
