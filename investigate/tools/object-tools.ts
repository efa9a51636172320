import type { ObjectRef } from '../../model/conditions/condition.ts';
import type { ToolFact } from '../../model/investigation/investigation.ts';
import { type ObjectQuery, objectPathOf } from '../../model/investigation/object-reader.ts';
import { formatTimeOfDay } from '../../model/text.ts';
import { isInNamespace } from '../../views/query/names.ts';
import { filterNearQueriedEntity, type PrefetchedText, type ToolScope } from '../../views/query/tool-scope.ts';

/** The query for a call's `object` (`KIND/NAMESPACE/NAME`, `KIND/NAME` or `NAME`), its entity, or its filters. */
export function objectQueryOf(
  call: ObjectQuery & { readonly object?: string | undefined },
  { entity, inventory }: ToolScope,
  prefix: string,
): ObjectQuery {
  const partsOf = (id: string) => (id.startsWith(prefix) ? id.slice(prefix.length) : id).split('/');
  const parse = ([first, second, ...rest]: string[]): ObjectQuery => {
    if (rest.length > 0) return { kind: first, namespace: second, name: rest.join('/') };
    return { kind: second && first, namespace: call.namespace, name: second ?? first };
  };
  if (call.object) return parse(partsOf(call.object.replace(/^object:|#\d+$/g, '')));
  if (entity === null) return { kind: call.kind, namespace: call.namespace };
  if (entity.kind === 'resource') return parse(partsOf(entity.id));
  const query = parse([entity.kind, ...partsOf(entity.id)]);
  const instance = entity.kind === 'instance' ? inventory?.instances.find(({ id }) => id === entity.id) : undefined;
  return { ...query, name: instance?.name ?? query.name };
}

/** Whoever may read the logs of a namespace's workloads may read its objects. Other objects belong to no team. */
export function mayReadObject({ reader, inventory }: ToolScope, prefix: string): (object: ObjectRef) => boolean {
  const byNamespace = Map.groupBy(inventory?.workloads ?? [], ({ id }) => id.slice(0, id.lastIndexOf('/')));
  return (object) => {
    if (object.namespace === null) return reader.mayRead(null);
    const [workload] = byNamespace.get(prefix + object.namespace) ?? [];
    return reader.mayRead(
      workload ? { kind: 'workload', id: workload.id } : { kind: 'resource', id: prefix + objectPathOf(object) },
    );
  };
}

export function objectsTool(_scope: ToolScope, { objects = [] }: PrefetchedText): ToolFact[] {
  return objects.flatMap(({ prefix, found }) =>
    found.flatMap(({ object, lines }) =>
      lines.map((text) => ({ id: `object:${prefix}${objectPathOf(object)}`, text })),
    ),
  );
}

/**
 * The engine's recorded changes near the entity, newest first. One that was undone stays listed, since it may
 * have caused the incident. The diff is left out where `fieldChangeFacts` has it.
 */
export function recordedChangeFacts(scope: ToolScope, { objectChanges = [] }: PrefetchedText): ToolFact[] {
  const { incident, inventory, reader, fromMs, nowMs } = scope;
  if (!scope.isDetailed) return [];
  const sinceMs = fromMs - (nowMs - (incident?.openedAtMs ?? nowMs));
  const readable = (inventory?.recordedChanges ?? [])
    .filter((change) => (change.ended?.atMs ?? change.atMs) >= sinceMs && reader.mayRead(change.entity))
    .sort((a, b) => b.atMs - a.atMs);
  return filterNearQueriedEntity(scope, readable).flatMap(({ object, atMs, by, verb, fields, ended }) => {
    const hasDiff = objectChanges.some((one) => one.atMs === atMs && one.object.name === object.name);
    if (hasDiff && !ended) return [];
    const diff = hasDiff ? [] : fields.map(({ path, before, after }) => `${path}: ${before} -> ${after}`);
    const end = ended && `${ended.how === 'taken-back' ? 'undone' : 'overwritten'} at ${formatTimeOfDay(ended.atMs)}`;
    const what = `${formatTimeOfDay(atMs)} ${object.kind} ${object.name} ${verb}${by ? ` (${by})` : ''}`;
    return { id: `diff:${objectPathOf(object)}`, text: [what, end ?? [], ...diff].flat().join('; ') };
  });
}

/** The changed fields in the namespace of the entity or incident, since its ConfigMaps and Services matter too. */
export function fieldChangeFacts(
  { entity, incident, namespace, fromMs, nowMs }: ToolScope,
  { objectChanges = [] }: PrefetchedText,
): ToolFact[] {
  const about = entity ?? incident?.entity;
  const sinceMs = fromMs - (nowMs - (incident?.openedAtMs ?? nowMs));
  const isNear = ({ object, prefix }: (typeof objectChanges)[number]) =>
    about === undefined ||
    about.kind === 'cluster' ||
    (about.id.startsWith(prefix) &&
      (object.namespace === null ? about.id === prefix + object.name : isInNamespace(about, object.namespace)));
  const isEdit = ({ fields }: (typeof objectChanges)[number]) => Number(fields.some(({ before }) => before !== null));
  return objectChanges
    .filter((one) => one.atMs >= sinceMs && isNear(one) && (namespace === null || one.object.namespace === namespace))
    .toSorted((a, b) => isEdit(b) - isEdit(a))
    .flatMap(({ object, atMs, by, fields }) =>
      fields.map(({ path, before, after }) => ({
        id: `diff:${objectPathOf(object)}`,
        text: `${formatTimeOfDay(atMs)} ${object.kind} ${object.name} ${path}: ${before} -> ${after}${by ? ` (${by})` : ''}`,
      })),
    );
}
