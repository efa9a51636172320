import { growTypedArray } from '../../model/collections/grow-typed-array.ts';
import type { EntityKind, EntityRef } from '../../model/entity.ts';
import { entityKey } from '../../model/entity.ts';

/** Index of a series in a store, from 0. It may be reused after the series is evicted. */
export type SeriesId = number;

export interface SeriesLabels {
  readonly entity: EntityRef;
  /** The metric name with its distinguishing attributes; see `seriesName`. */
  readonly metric: string;
  readonly unit: string;
  readonly type: 'gauge' | 'counter';
}

interface Owner {
  readonly entity: EntityRef;
  readonly ids: SeriesId[];
}

const empty = 0;

/**
 * Maps between series ids and labels. Shared labels are interned, so each series takes about 30 bytes. Lookups compare
 * the entity and metric numbers, so hash collisions never mix up series.
 */
export class SeriesIndex {
  readonly #owners = new Dictionary<Owner>();
  /** Each entity's id and kind by its number, which `find` can compare without loading an object. */
  readonly #ownerIds: string[] = [];
  readonly #ownerKinds: EntityKind[] = [];
  /** Maps entity kind and id to the entity's number. Nested maps avoid building a key string for every sample. */
  readonly #ownersByKind: Partial<Record<EntityKind, Map<string, number>>> = {};
  readonly #metrics = new Dictionary<string>();
  readonly #lastAdded: number[] = [];
  readonly #kinds = new Dictionary<Pick<SeriesLabels, 'unit' | 'type'>>();
  /** For each series id, the number of its entity. The next two arrays do the same for its metric and its unit. */
  #ownerOf = new Uint32Array(0);
  #metricOf = new Uint32Array(0);
  #kindOf = new Uint32Array(0);
  #isUsed = new Uint8Array(0);
  #foundLast = 0;
  /** Hash table with open addressing; each entry is a series id plus 1. */
  #table = new Uint32Array(16);
  #count = 0;
  /** Incremented whenever a series is added or removed. */
  version = 0;
  /** Incremented whenever series are removed, after which an id may mean another series. */
  removals = 0;

  grow(series: number): void {
    this.#ownerOf = growTypedArray(this.#ownerOf, series);
    this.#metricOf = growTypedArray(this.#metricOf, series);
    this.#kindOf = growTypedArray(this.#kindOf, series);
    this.#isUsed = growTypedArray(this.#isUsed, series);
  }

  find(entity: EntityRef, metric: string): SeriesId | null {
    // Try the next id first: samples mostly arrive in creation order, and a lookup in a large table misses the CPU
    // cache.
    const next = this.#foundLast + 1;
    if (this.#isUsed[next] === 1 && this.metricOf(next) === metric) {
      const known = this.#ownerOf[next] ?? 0;
      if (this.#ownerIds[known] === entity.id && this.#ownerKinds[known] === entity.kind) return ++this.#foundLast;
    }
    const owner = this.#ownersByKind[entity.kind]?.get(entity.id);
    const name = this.#metrics.find(metric);
    if (owner === undefined || name === undefined) return null;
    const entry = this.#table[this.#slotOf(owner, name)]!;
    if (entry === empty) return null;
    this.#foundLast = entry - 1;
    return entry - 1;
  }

  add(id: SeriesId, { entity, metric, unit, type }: SeriesLabels): void {
    const owner = this.#owners.take(entityKey(entity), () => ({ entity, ids: [] }));
    this.#ownersByKind[entity.kind] ??= new Map();
    this.#ownersByKind[entity.kind]!.set(entity.id, owner);
    this.#ownerIds[owner] = entity.id;
    this.#ownerKinds[owner] = entity.kind;
    this.#ownerOf[id] = owner;
    this.#isUsed[id] = 1;
    this.#owners.at(owner).ids.push(id);
    const name = this.#metrics.take(metric, () => metric);
    this.#metricOf[id] = name;
    this.#kindOf[id] = this.#kinds.take(`${type} ${unit}`, () => ({ unit, type }));
    this.#count += 1;
    this.version += 1;
    this.#lastAdded[name] = this.version;
    // Keep at least a third of the slots free.
    if (3 * this.#count > 2 * this.#table.length) this.#rebuild(2 * this.#table.length);
    else this.#enter(id);
  }

  labels(id: SeriesId): SeriesLabels {
    const { unit, type } = this.#kinds.at(this.#kindOf[id]!);
    const { entity } = this.#owners.at(this.#ownerOf[id]!);
    return { entity, metric: this.#metrics.at(this.#metricOf[id]!), unit, type };
  }

  hasMetric(metric: string): boolean {
    return this.#metrics.find(metric) !== undefined;
  }

  /** The `version` in which a metric last got a new series; 0 if it has none. */
  lastAddedTo(metric: string): number {
    return this.#lastAdded[this.#metrics.find(metric) ?? -1] ?? 0;
  }

  entityOf(id: SeriesId): EntityRef {
    return this.#owners.at(this.#ownerOf[id]!).entity;
  }

  metricOf(id: SeriesId): string {
    return this.#metrics.at(this.#metricOf[id]!);
  }

  isCounter(id: SeriesId): boolean {
    return this.#kinds.at(this.#kindOf[id]!).type === 'counter';
  }

  unitOf(id: SeriesId): string {
    return this.#kinds.at(this.#kindOf[id]!).unit;
  }

  ofEntity(entity: EntityRef): readonly SeriesId[] {
    const owner = this.#ownersByKind[entity.kind]?.get(entity.id);
    return owner === undefined ? [] : this.#owners.at(owner).ids;
  }

  /** All series ids, in ascending order. */
  ids(): SeriesId[] {
    return this.#owners
      .all()
      .flatMap(({ ids }) => ids)
      .sort((a, b) => a - b);
  }

  /** All entities that have a series. */
  entities(): EntityRef[] {
    return this.#owners.all().map(({ entity }) => entity);
  }

  /** Removes these series, and the entities that have none left. */
  remove(gone: ReadonlySet<SeriesId>): void {
    for (const id of gone) {
      this.#isUsed[id] = 0;
      const owner = this.#ownerOf[id]!;
      const { ids, entity } = this.#owners.at(owner);
      ids.splice(ids.indexOf(id), 1);
      if (ids.length > 0) continue;
      this.#owners.remove(entityKey(entity));
      this.#ownersByKind[entity.kind]!.delete(entity.id);
    }
    this.#count -= gone.size;
    this.removals += 1;
    this.version += 1;
    const ids = this.ids();
    this.#metrics.keep(new Set(ids.map((id) => this.#metricOf[id]!)));
    this.#kinds.keep(new Set(ids.map((id) => this.#kindOf[id]!)));
    this.#rebuild(this.#table.length);
  }

  #rebuild(slots: number): void {
    this.#table = new Uint32Array(slots);
    for (const { ids } of this.#owners.all()) for (const id of ids) this.#enter(id);
  }

  #enter(id: SeriesId): void {
    this.#table[this.#slotOf(this.#ownerOf[id]!, this.#metricOf[id]!)] = id + 1;
  }

  /** The table slot that holds a series, or the empty slot where it would go. */
  #slotOf(owner: number, metric: number): number {
    const mask = this.#table.length - 1;
    const mixed = Math.imul(Math.imul(owner, 0x9e3779b1) + metric, 0x85ebca6b);
    let slot = (mixed ^ (mixed >>> 15)) & mask;
    for (let entry = this.#table[slot]!; entry !== empty; entry = this.#table[slot]!) {
      if (this.#ownerOf[entry - 1] === owner && this.#metricOf[entry - 1] === metric) return slot;
      slot = (slot + 1) & mask;
    }
    return slot;
  }
}

/** Assigns a number to each key; numbers of removed entries are reused. */
class Dictionary<T> {
  readonly #numbers = new Map<string, number>();
  readonly #things: T[] = [];
  readonly #free: number[] = [];

  find(key: string): number | undefined {
    return this.#numbers.get(key);
  }

  take(key: string, make: () => T): number {
    const known = this.#numbers.get(key);
    if (known !== undefined) return known;
    const number = this.#free.pop() ?? this.#things.length;
    this.#things[number] = make();
    this.#numbers.set(key, number);
    return number;
  }

  at(number: number): T {
    return this.#things[number]!;
  }

  all(): T[] {
    return [...this.#numbers.values()].map((number) => this.#things[number]!);
  }

  keep(used: ReadonlySet<number>): void {
    for (const [key, number] of this.#numbers) if (!used.has(number)) this.remove(key);
  }

  remove(key: string): void {
    this.#free.push(this.#numbers.get(key)!);
    this.#numbers.delete(key);
  }
}
