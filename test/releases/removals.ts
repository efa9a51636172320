/** Which names of the newest frozen release the changelog allows to vanish. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../daemon/agent-files.ts';

/**
 * The code spans in the first sentence of each item under "Removed", in the changelog's newest section. Later sentences
 * give the upgrade step, and so name what must stay.
 */
export function removalsIn(changelog: string): string[] {
  const newest = changelog.split(/^## /m)[1] ?? '';
  const removed = newest.split(/^### /m).find((part) => part.startsWith('Removed')) ?? '';
  return removed
    .split(/^- /m)
    .slice(1)
    .flatMap((item) => [...item.split(/\.\**\s/)[0]!.matchAll(/`([^`]+)`/g)].map(([, span]) => span!));
}

export const announcedRemovals = removalsIn(readFileSync(join(packageRoot(), 'CHANGELOG.md'), 'utf8'));

/**
 * Whether a line of names.txt is announced. A command covers its subcommands and flags, and a key the keys below it. A
 * name that begins with `homeostat` is only a command, so that it cannot excuse a key of the same name.
 */
export function isNameAnnounced(line: string, removals: readonly string[]): boolean {
  const name = line.replace(/^(key \S+ \.|route \S+ |exit \d+ |\S+ )/, '');
  return removals
    .map((removed) => (line.startsWith('command ') ? removed.replace(/^homeostat /, '') : removed))
    .some((removed) => name === removed || [' ', '.', '['].some((next) => name.startsWith(removed + next)));
}

/** Whether the JSON field at this path is announced, by its name or by the end of its path, such as `needsYou[].title`. */
export function isFieldAnnounced(path: string, removals: readonly string[]): boolean {
  return removals.some((removed) => path.endsWith(`.${removed}`));
}
