import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { type Document, isMap, isScalar, isSeq, type Node, parse, visit, type YAMLMap } from 'yaml';
import { commandHash, commandState, type ListedCommand, listCommands } from '../../../config/commands/acceptance.ts';
import { parseCommands } from '../../../config/commands/read-commands.ts';
import { type CommandEntry, type Commands, commandKinds, noCommands } from '../../../config/commands/schema.ts';
import { editYaml, listAt, setKey } from '../../../config/edit-yaml.ts';
import { t } from '../../../model/messages/language.ts';
import { CliError, exitCodes } from '../../io.ts';
import { readUserFile } from '../../user-file.ts';
import { replaceFile } from './replace-file.ts';

/* Every change to `commands.yaml`. Each reads the file again, and writes only a text that the agent would load. */

const defaultName = './commands.yaml';

/** The file that the configuration names, or else the one that `addDrafts` would create. */
export function commandsFileOf(configFile: string): { readonly file: string; readonly isNamed: boolean } {
  const named: unknown = parse(readUserFile(configFile), { merge: true })?.commands;
  const isNamed = typeof named === 'string';
  return { file: resolve(dirname(configFile), isNamed ? named : defaultName), isNamed };
}

function validated(text: string, file: string): Commands {
  const parsed = parseCommands(text, file);
  if (!parsed.ok) throw new CliError(exitCodes.usage, parsed.problems);
  return parsed.commands;
}

export const loadCommands = (file: string | undefined): Commands =>
  file === undefined ? noCommands : validated(readUserFile(file), file);

export const findCommand = (commands: Commands, name: string): ListedCommand | undefined =>
  listCommands(commands).find(({ entry }) => entry.name === name);

/** An entry as people write it. The schema has turned its durations into milliseconds. */
export function entryNode(document: Document, { name, workload, purpose, ...rest }: CommandEntry): Node {
  const durationOf = (ms: number) => (ms % 1_000 === 0 ? `${ms / 1_000}s` : `${ms}ms`);
  const fields = Object.entries({ name, workload, purpose, ...rest }).map(([key, value]) => [
    key,
    (key === 'timeout' || key === 'every') && typeof value === 'number' ? durationOf(value) : value,
  ]);
  const node = document.createNode(Object.fromEntries(fields), { aliasDuplicateObjects: false });
  visit(node, {
    Seq(_, list) {
      list.flow = JSON.stringify(list).length <= 80;
    },
    Map(_, map) {
      map.flow = map !== node && map.items.every(({ value }) => isScalar(value));
    },
  });
  return node;
}

function placeOf(document: Document, name: string) {
  for (const kind of commandKinds) {
    const list = document.get(kind);
    const index = isSeq(list) ? list.items.findIndex((item) => isMap(item) && item.get('name') === name) : -1;
    if (isSeq(list) && index >= 0) return { kind, list, index, node: list.items[index] as YAMLMap };
  }
  return undefined;
}

/** Adds an entry, or replaces the one of its name. */
function putEntry(document: Document, { kind, entry }: ListedCommand): void {
  const [place, node] = [placeOf(document, entry.name), entryNode(document, entry)];
  if (place?.kind !== kind) {
    place?.list.items.splice(place.index, 1);
    listAt(document, kind).add(node);
    return;
  }
  const { commentBefore = null, comment = null, spaceBefore = false } = place.node;
  place.list.items[place.index] = Object.assign(node, { commentBefore, comment, spaceBefore });
}

/**
 * Merges drafts into the file, and names it in the configuration. A draft replaces an earlier draft of its name, and
 * never an entry that was accepted or declined, or that the owner wrote.
 * @returns the entries that were written
 */
export function addDrafts(configFile: string, drafts: Commands): ListedCommand[] {
  const { file, isNamed } = commandsFileOf(configFile);
  const head = t`Commands that may run inside the application, once \`homeostat review\` has accepted them.`;
  const text = existsSync(file) ? readUserFile(file) : `# ${head}\n\nprobes: []\n`;
  const present = validated(text, file);
  const added = listCommands(drafts)
    .map(({ kind, entry: { accepted: _, declined: __, ...entry } }) => ({ kind, entry }))
    .filter((draft) => {
      const earlier = findCommand(present, draft.entry.name);
      if (earlier === undefined) return true;
      const isDraft = commandState(earlier) === 'draft' && earlier.entry.draftedBy !== undefined;
      return isDraft && earlier.kind === draft.kind && commandHash(earlier) !== commandHash(draft);
    });
  const unprobed = [...new Set([...drafts.unprobed, ...present.unprobed])].slice(0, 20);
  if (added.length === 0 && unprobed.length === present.unprobed.length && (isNamed || !existsSync(file))) return [];
  const edited = editYaml(text, (document) => {
    for (const draft of added) putEntry(document, draft);
    if (unprobed.length > 0) setKey(document, 'unprobed', unprobed);
  });
  validated(edited, file);
  replaceFile(file, edited);
  if (!isNamed) replaceFile(configFile, editYaml(readUserFile(configFile), nameTheFile));
  return added;
}

/** The key goes beside `policy`, because the end of the file holds examples in comments. */
function nameTheFile(document: Document): void {
  const { items } = document.contents as YAMLMap;
  const index = items.findIndex(({ key }) => String(key) === 'policy');
  items.splice(index < 0 ? items.length : index + 1, 0, document.createPair('commands', defaultName));
}

/** Whether the file still holds the text that was shown. */
export function isUnchanged(commands: Commands, shown: ListedCommand): boolean {
  const present = findCommand(commands, shown.entry.name);
  return present !== undefined && commandHash(present) === commandHash(shown);
}

/**
 * Replaces an entry that was shown by the same entry with a decision, or by another text.
 * @returns false, and writes nothing, if somebody has changed or removed that entry since
 */
export function replaceEntry(file: string, shown: ListedCommand, next: ListedCommand): boolean {
  const text = readUserFile(file);
  if (!isUnchanged(validated(text, file), shown)) return false;
  const edited = editYaml(text, (document) => {
    const place = placeOf(document, shown.entry.name);
    if (place === undefined || commandHash(next) !== commandHash(shown)) return putEntry(document, next);
    for (const key of ['accepted', 'declined'] as const) {
      const value = next.entry[key];
      if (value === undefined) place.node.delete(key);
      else place.node.set(key, document.createNode(value, { flow: true }));
    }
  });
  validated(edited, file);
  replaceFile(file, edited);
  return true;
}
