import type { InventoryPart } from '../../model/inventory.ts';
import type { Monitor } from './monitor.ts';

/** An integration that cannot say what it has against an act. */
export interface Silence {
  readonly by: string;
  /** Instances that its last picture names; null where it has told nothing since the start and may know any. */
  readonly about: ReadonlySet<string> | null;
  readonly sinceMs: number;
}

/**
 * What each integration that does not answer might have spoken about. One that owns nothing has no say. One that has told
 * nothing since the start may know any instance, unless it runs instances itself, or is declared to run elsewhere.
 */
export function silencesOf({ integrations, parts, beganAtMs }: Monitor, unheard: readonly string[]): Silence[] {
  return integrations.flatMap(({ name, owns, server, isExternal }): Silence[] => {
    const told = parts.get(name);
    // An engine that could not be opened has no collector, and so is never among those that were asked.
    if (!(unheard.includes(name) || (server && told === undefined)) || owns.length === 0) return [];
    if (told !== undefined) return [{ by: name, about: instancesIn(told.part), sinceMs: told.observedAtMs }];
    return owns.includes('instance') || isExternal ? [] : [{ by: name, about: null, sinceMs: beganAtMs ?? 0 }];
  });
}

/** Every instance that a picture names, itself or beside another. */
function instancesIn({
  instances = [],
  replicaGroups = [],
  edges = [],
  identities = [],
}: InventoryPart): ReadonlySet<string> {
  const ends = [...edges.flatMap(({ from, to }) => [from, to]), ...identities.map(({ entity }) => entity)].filter(
    ({ kind }) => kind === 'instance',
  );
  return new Set([
    ...[...instances, ...ends].map(({ id }) => id),
    ...replicaGroups.flatMap(({ members }) => members.map(({ instanceId }) => instanceId)),
  ]);
}
