import type { EntityKey, EntityKind, EntityRef } from '../../model/entity.ts';
import { entityKey } from '../../model/entity.ts';

/**
 * Lists every effect that a fault can have. An effect marked `process` ends when the process restarts; one marked
 * `outside` survives a restart.
 */
const effectScopes = {
  hang: 'process',
  stuckRatio: 'process',
  leakBytesPerMs: 'process',
  flaky: 'process',
  slowdown: 'outside',
  diskGrowthBytesPerMs: 'outside',
  diskErrorsPerS: 'outside',
  loss: 'outside',
  isolated: 'outside',
  muted: 'outside',
  clockOffsetMs: 'outside',
  coolingLost: 'outside',
  loadFactor: 'outside',
  hotShare: 'outside',
  retryRatio: 'outside',
  linkCut: 'outside',
  telemetryLost: 'outside',
  inventoryLost: 'outside',
  telemetryFrozen: 'outside',
  telemetryFactor: 'outside',
  telemetryUnit: 'outside',
  telemetrySwap: 'outside',
  telemetryDead: 'outside',
  telemetryReplay: 'outside',
  livesMs: 'outside',
  needsBytes: 'outside',
  unstartable: 'outside',
  sinkMsPerItem: 'outside',
  addedWaitMs: 'outside',
  taskFactor: 'outside',
  // Marks a fault as active, with no other effect.
  begun: 'outside',
} as const;
export type EffectName = keyof typeof effectScopes;

/**
 * Stores the active fault effects, indexed by effect name, then entity, then fault. Indexing by name first makes the
 * frequent lookups of unused effects cheap.
 */
export class FaultEffects {
  /** For each effect, false if no entity has it. This lets a tick skip the slower lookups per entity. */
  readonly inUse = Object.fromEntries(Object.keys(effectScopes).map((name) => [name, false])) as Record<
    EffectName,
    boolean
  >;
  readonly #byName = new Map<EffectName, Map<EntityKey, Map<string, number>>>();
  /** The keys of the entities that have had an effect, by id. Building a key costs more than the lookup that needs it. */
  readonly #keys = new Map<string, Partial<Record<EntityKind, EntityKey>>>();

  set(entity: EntityRef, name: EffectName, faultId: string, value: number): void {
    this.#keys.set(entity.id, { ...this.#keys.get(entity.id), [entity.kind]: entityKey(entity) });
    const byEntity = this.#byName.get(name) ?? new Map<EntityKey, Map<string, number>>();
    this.#byName.set(name, byEntity);
    this.inUse[name] = true;
    const byFault = byEntity.get(entityKey(entity)) ?? new Map<string, number>();
    byEntity.set(entityKey(entity), byFault);
    byFault.set(faultId, value);
  }

  clear(entity: EntityRef, name: EffectName, faultId: string): void {
    const byEntity = this.#byName.get(name);
    const byFault = byEntity?.get(entityKey(entity));
    if (byEntity === undefined || byFault === undefined) return;
    byFault.delete(faultId);
    if (byFault.size === 0) byEntity.delete(entityKey(entity));
    if (byEntity.size === 0) this.#drop(name);
  }

  #drop(name: EffectName): void {
    this.#byName.delete(name);
    this.inUse[name] = false;
  }

  /** Removes one fault's effect of this name from all entities. */
  clearFault(name: EffectName, faultId: string): void {
    for (const [entity, byFault] of this.#byName.get(name) ?? [])
      if (byFault.delete(faultId) && byFault.size === 0) this.#byName.get(name)!.delete(entity);
    if (this.#byName.get(name)?.size === 0) this.#drop(name);
  }

  /** Removes an effect from an entity, for all faults. */
  clearAll(entity: EntityRef, name: EffectName): void {
    this.#byName.get(name)?.delete(entityKey(entity));
  }

  /** Removes all `process` effects of an instance. */
  clearProcess(instanceId: string): void {
    for (const [name, byEntity] of this.#byName)
      if (effectScopes[name] === 'process') byEntity.delete(`instance/${instanceId}`);
  }

  /** Whether this particular fault still has the effect on the entity. */
  holds(entity: EntityRef, name: EffectName, faultId: string): boolean {
    return this.#byName.get(name)?.get(entityKey(entity))?.has(faultId) ?? false;
  }

  /** Whether any fault has the effect on the entity. */
  has(kind: EntityKind, id: string, name: EffectName): boolean {
    return this.#byFault(kind, id, name) !== undefined;
  }

  /** Sum of an effect's values on an entity over all faults; 0 if there are none. */
  sum(kind: EntityKind, id: string, name: EffectName): number {
    const values = this.#byFault(kind, id, name)?.values();
    if (values === undefined) return 0;
    let total = 0;
    for (const value of values) total += value;
    return total;
  }

  /** Product of an effect's values on an entity over all faults; 1 if there are none. */
  product(kind: EntityKind, id: string, name: EffectName): number {
    const values = this.#byFault(kind, id, name)?.values();
    if (values === undefined) return 1;
    let total = 1;
    for (const value of values) total *= value;
    return total;
  }

  #byFault(kind: EntityKind, id: string, name: EffectName): ReadonlyMap<string, number> | undefined {
    const byEntity = this.#byName.get(name);
    const key = byEntity && this.#keys.get(id)?.[kind];
    return key && byEntity!.get(key);
  }
}
