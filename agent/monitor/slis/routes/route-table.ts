import { withoutSecrets } from '../../../../model/secrets/secret-patterns.ts';
import { idSegment, type RouteCount } from '../../../../model/telemetry/route.ts';
import { hourMs } from '../../../../model/time.ts';
import { isGoodStatus, RouteRecord, type RouteStep } from './route-record.ts';

/** Routes with a past and new ones each have their own room, so that invented paths crowd out no real route. */
export const routesMax = { known: 200, new: 100 };
/** Where this many new routes differ in only one segment, that segment is a name or a slug. */
const siblingsMin = 20;
const patternsMax = 1_000;

/** The routes that differ from this one in one segment, which they have as an id. The only segment of a path is never one. */
function patternsOf(route: string): string[] {
  const parts = route.split('/');
  if (parts.length < 3) return [];
  return parts.flatMap((part, at) => (at === 0 || part === idSegment ? [] : parts.with(at, idSegment).join('/')));
}

/** The routes of one SLI. Only a success adds a route, so the paths that a scanner misses take no room. */
export class RouteTable {
  readonly known = new Map<string, RouteRecord>();
  /** The oldest first. */
  readonly #new = new Map<string, RouteRecord>();
  /** How many new routes have matched each pattern. */
  readonly #siblings = new Map<string, number>();

  get size(): number {
    return this.known.size + this.#new.size;
  }

  /** @returns the period of each route that is counted */
  add(counts: readonly RouteCount[], fromMs: number, toMs: number): Map<string, RouteStep> {
    const steps = new Map<string, RouteStep>();
    const byName = new Map<string, RouteCount[]>();
    let room = routesMax.new;
    for (const [route, own] of Map.groupBy(counts, ({ route }) => route)) {
      let name = this.nameOf(route);
      if (name === undefined && own.some(({ status }) => isGoodStatus(status)) && room-- > 0) name = this.#admit(route);
      if (name !== undefined) byName.set(name, [...(byName.get(name) ?? []), ...own]);
    }
    for (const [name, own] of byName) {
      const record = this.known.get(name) ?? this.#new.get(name);
      if (record === undefined) continue;
      steps.set(name, record.add(own, fromMs, toMs));
      if (record.hasPast && this.#new.has(name) && this.#makeRoom(toMs)) {
        this.#new.delete(name);
        this.known.set(name, record);
      }
    }
    // Those that have succeeded least often go first, and of those the oldest.
    if (this.#new.size > routesMax.new) {
      const ranked = [...this.#new].sort(([, a], [, b]) => a.goodPeriods - b.goodPeriods);
      for (const [name] of ranked.slice(0, -routesMax.new)) this.#new.delete(name);
    }
    return steps;
  }

  /** Counts a route although it has not succeeded, as one that was failing before the agent restarted. */
  keep(name: string): void {
    if (this.known.has(name)) return;
    this.known.set(name, Object.assign(this.#new.get(name) ?? new RouteRecord(), { isFault: true }));
    this.#new.delete(name);
  }

  /** The name under which a route is counted, if it is. */
  nameOf(route: string): string | undefined {
    const has = (name: string) => this.known.has(name) || this.#new.has(name);
    return has(route) ? route : patternsOf(route).find(has);
  }

  #admit(route: string): string | undefined {
    // A plain word may be a secret that the owner has configured. Such a route is counted only in the total.
    if (withoutSecrets(route) !== route) return undefined;
    if (this.#siblings.size > patternsMax) this.#siblings.clear();
    const patterns = patternsOf(route);
    for (const pattern of patterns) this.#siblings.set(pattern, (this.#siblings.get(pattern) ?? 0) + 1);
    // A copy, since a part of a string keeps the whole line in memory.
    const name = structuredClone(patterns.find((one) => (this.#siblings.get(one) ?? 0) >= siblingsMin) ?? route);
    if (!this.#new.has(name)) this.#new.set(name, new RouteRecord());
    return name;
  }

  /** A full table gives up a route that has not succeeded for an hour, unless it is failing. */
  #makeRoom(nowMs: number): boolean {
    if (this.known.size < routesMax.known) return true;
    const [unused] =
      this.known.entries().find(([, { lastGoodAtMs, isFault }]) => nowMs - lastGoodAtMs > hourMs && !isFault) ?? [];
    return unused !== undefined && this.known.delete(unused);
  }
}
