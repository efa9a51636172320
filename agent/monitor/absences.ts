import { z } from 'zod';
import { type EntityKind, type EntityRef, entityKey } from '../../model/entity.ts';
import { tryParseJson } from '../../model/strings/json.ts';
import { dayMs, hourMs, minuteMs } from '../../model/time.ts';
import { isInInventory } from './inventory-index.ts';
import { hasInventory, isSourceSilent, type Monitor } from './monitor.ts';

export const sweepEveryMs = 10 * minuteMs;
export const absencesKey = 'entity absences';

/**
 * How long an entity must be absent to expire. A new instance relearns anyway, whereas a weekly job or a node under
 * repair comes back with its habits.
 */
const graceMs: Partial<Record<EntityKind, number>> = { instance: 6 * hourMs, node: 3 * dayMs };
const otherGraceMs = 15 * dayMs;

const storedSchema = z.array(z.tuple([z.string(), z.number()]));

/**
 * Decides when an entity is gone for good. Absence is counted in sweeps in which its source answered, not read from the
 * clock, so neither an outage nor a stopped agent nor a clock step makes anything expire.
 */
class Absences {
  #sweeps = new Map<string, number>();
  /** The source that last listed an entity. */
  #sources = new Map<string, string>();

  constructor(stored = '[]') {
    this.#sweeps = new Map(storedSchema.safeParse(tryParseJson(stored)).data);
  }

  /** Counts one sweep for these entities, forgets all others, and returns the keys of those that have expired. */
  sweep(entities: ReadonlyMap<string, EntityRef>, monitor: Monitor, nowMs: number): Set<string> {
    const gone = new Set<string>();
    const inventory = monitor.observedInventory;
    if (inventory === null || (inventory.instances.length === 0 && !hasInventory(monitor))) return gone;
    const listers = monitor.integrations.filter(({ owns }) => owns.length > 0).map(({ name }) => name);
    const silent = [...listers, ...monitor.rawParts.keys()].filter((name) => isSourceSilent(monitor, name, nowMs));
    const [sweeps, sources] = [new Map<string, number>(), listingSources(monitor)];
    for (const [key, entity] of entities) {
      if (isInInventory(entity, inventory)) continue;
      const source = this.#sources.get(key);
      const isSeenAbsent = source === undefined ? silent.length === 0 : !silent.includes(source);
      const count = (this.#sweeps.get(key) ?? 0) + Number(isSeenAbsent);
      if (count * sweepEveryMs >= (graceMs[entity.kind] ?? otherGraceMs)) gone.add(key);
      else {
        sweeps.set(key, count);
        if (source !== undefined) sources.set(key, source);
      }
    }
    [this.#sweeps, this.#sources] = [sweeps, sources];
    return gone;
  }

  /** The counts of these entities, for the model store. */
  serialize(keys: ReadonlySet<string>): string {
    return JSON.stringify([...this.#sweeps].filter(([key]) => keys.has(key)));
  }
}

function listingSources({ parts }: Monitor): Map<string, string> {
  const sources = new Map<string, string>();
  for (const { source, part } of parts.values())
    for (const kind of ['instance', 'node', 'workload', 'queue', 'job'] as const)
      for (const { id } of part[`${kind}s`] ?? []) sources.set(entityKey({ kind, id }), source);
  return sources;
}

export interface ExpiryState {
  readonly absences: Absences;
  /** The keys of the model store's rows. */
  readonly storedKeys: Set<string>;
  savedAbsences: string;
  sweptAtMs: number | null;
}

export function createExpiryState(learned: ReadonlyMap<string, string>): ExpiryState {
  const savedAbsences = learned.get(absencesKey) ?? '[]';
  return { absences: new Absences(savedAbsences), storedKeys: new Set(learned.keys()), savedAbsences, sweptAtMs: null };
}
