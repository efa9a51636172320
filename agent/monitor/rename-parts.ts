import { type Aliases, findAliases, inward } from './aliases.ts';
import type { SourcedPart } from './merge-inventory.ts';
import { ownedMembers, withOwnedMembers } from './own-members.ts';
import { renamePart } from './rename.ts';
import type { Membership } from './unmatched-members.ts';

interface Renamed extends Membership {
  readonly parts: Map<string, SourcedPart>;
  matches: ReadonlyMap<string, Aliases>;
  aliases: ReadonlyMap<string, Aliases>;
}

/** Brings every source's inventory under the agent's ids, with the members that its engine owns. */
export function renameParts(monitor: Renamed, nowMs: number): void {
  const { integrations, told, parts } = monitor;
  monitor.matches = findAliases({ integrations, parts: told }, monitor.matches);
  const aliases = new Map(monitor.matches);
  for (const [source, one] of told) {
    const [engine, matches = new Map()] = [integrations.find(({ name }) => name === source), aliases.get(source)];
    const owned = engine === undefined ? [] : ownedMembers(monitor, engine, matches, nowMs);
    const renamed = owned.flatMap(({ id, entity }) =>
      id === entity.id ? [] : [[`instance/${id}`, entity.id] as const],
    );
    if (renamed.length > 0) aliases.set(source, new Map([...matches, ...renamed]));
    const own = aliases.get(source);
    const part = withOwnedMembers(own === undefined ? one.part : renamePart(one.part, inward(own)), source, owned);
    parts.set(source, part === one.part ? one : { ...one, part });
  }
  monitor.aliases = aliases;
}
