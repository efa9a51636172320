import { memoizeWeak } from '../../../model/collections/memoize.ts';
import { type EntityKey, type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Signal, SignalKind } from '../../../model/signal.ts';

/**
 * The incident periods that baselines must not learn from, so that a fault does not become the new normal
 * (docs/adr/0050).
 */
export interface BaselineExclusions {
  /** When each entity was part of an incident; `toMs` is infinite while that is open. */
  readonly spans: ReadonlyMap<EntityKey, readonly { readonly fromMs: number; readonly toMs: number }[]>;
  /** Signals of open incidents, which hold the baselines from before the incident. */
  readonly symptoms: ReadonlyMap<string, Signal>;
  /** The worst value that is still accepted, by signal id. */
  readonly ceilings: ReadonlyMap<string, number>;
}

const idsOf = memoizeWeak(
  (spans: BaselineExclusions['spans']) => new Set(spans.keys().map((key) => key.slice(key.indexOf('/') + 1))),
);

/** Looks at the id first: most entities are in no incident, and building a key costs more than a lookup. */
function spansOf(exclusions: BaselineExclusions | undefined, entity: EntityRef) {
  return exclusions?.spans.size && idsOf(exclusions.spans).has(entity.id)
    ? exclusions.spans.get(entityKey(entity))
    : undefined;
}

/** Since when an entity has been part of an open incident; null if it is not. */
export function inIncidentSinceMs(exclusions: BaselineExclusions | undefined, entity: EntityRef): number | null {
  const open = spansOf(exclusions, entity)?.filter(({ toMs }) => toMs === Number.POSITIVE_INFINITY);
  return open?.length ? Math.min(...open.map(({ fromMs }) => fromMs)) : null;
}

export function findOpenIncidentSignal(
  exclusions: BaselineExclusions | undefined,
  kind: SignalKind,
  entity: EntityRef,
  metric: string,
): Signal | undefined {
  if (spansOf(exclusions, entity) === undefined) return undefined;
  return exclusions?.symptoms.get(`${kind}:${entityKey(entity)}:${metric}`);
}

/** The values that were measured outside the entity's incidents. */
export function valuesOutsideIncidents(
  exclusions: BaselineExclusions | undefined,
  entity: EntityRef,
  { atMs, values }: { readonly atMs: ArrayLike<number>; readonly values: ArrayLike<number> },
): ArrayLike<number> {
  const spans = spansOf(exclusions, entity);
  if (spans === undefined) return values;
  const outside: number[] = [];
  for (let i = 0; i < values.length; i += 1) {
    const at = atMs[i]!;
    if (spans.every(({ fromMs, toMs }) => at < fromMs || at > toMs)) outside.push(values[i]!);
  }
  return outside;
}
