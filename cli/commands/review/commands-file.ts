import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import {
  commandHash,
  commandState,
  type ListedCommand,
  listCommands,
  undecided,
} from '../../../config/commands/acceptance.ts';
import { parseCommands } from '../../../config/commands/read-commands.ts';
import { type CommandEntry, type Commands, noCommands } from '../../../config/commands/schema.ts';
import { appendInYaml, deleteInYaml, setInYaml, yamlValueOf } from '../../../config/edit-yaml.ts';
import { t } from '../../../model/messages/language.ts';
import { CliError, exitCodes } from '../../io.ts';
import { readUserFile } from '../../user-file.ts';
import { replaceFile } from './replace-file.ts';

/* Every change to `commands.yaml`. Each reads the file again, and writes only a text that the agent would load. */

const defaultName = './commands.yaml';

/** The file that the configuration names, or else the one that `addDrafts` would create. */
export function commandsFileOf(configFile: string): { readonly file: string; readonly isNamed: boolean } {
  const named: unknown = yamlValueOf(readUserFile(configFile))?.commands;
  const isNamed = typeof named === 'string';
  return { file: resolve(dirname(configFile), isNamed ? named : defaultName), isNamed };
}

function validated(text: string, file: string): Commands {
  const parsed = parseCommands(text, file);
  if (!parsed.ok) throw new CliError(exitCodes.usage, parsed.problems);
  return parsed.commands;
}

/** As for the agent, a file that has been deleted holds no command. */
export const loadCommands = (file: string | undefined): Commands =>
  file === undefined || !existsSync(file) ? noCommands : validated(readUserFile(file), file);

export const findCommand = (commands: Commands, name: string): ListedCommand | undefined =>
  listCommands(commands).find(({ entry }) => entry.name === name);

/** An entry as people write it. The schema has turned its durations into milliseconds. */
export function writtenEntry({ name, workload, purpose, ...rest }: CommandEntry): object {
  const durationOf = (ms: number) => (ms % 1_000 === 0 ? `${ms / 1_000}s` : `${ms}ms`);
  const fields = Object.entries({ name, workload, purpose, ...rest }).map(([key, value]) => [
    key,
    (key === 'timeout' || key === 'every') && typeof value === 'number' ? durationOf(value) : value,
  ]);
  return Object.fromEntries(fields.filter(([, value]) => value !== undefined));
}

/** Where an entry stands in a file that holds these commands. */
const pathOf = (commands: Commands, { kind, entry }: ListedCommand) =>
  [kind, commands[kind].findIndex(({ name }) => name === entry.name)] as const;

/**
 * Merges drafts into the file, and names it in the configuration. A draft replaces an earlier draft of its name, and
 * never an entry that was accepted or declined, or that the owner wrote.
 * @param replacesUnprobed whether the drafts list all work that no probe covers
 * @returns the entries that were written
 */
export function addDrafts(configFile: string, drafts: Commands, replacesUnprobed = false): ListedCommand[] {
  const { file, isNamed } = commandsFileOf(configFile);
  const head = t`Commands that may run inside the application, once \`homeostat review\` has accepted them.`;
  const text = existsSync(file) ? readUserFile(file) : `# ${head}\n`;
  const present = validated(text, file);
  const added = listCommands(drafts)
    .map(undecided)
    .filter((draft) => {
      const earlier = findCommand(present, draft.entry.name);
      if (earlier === undefined) return true;
      const isDraft = commandState(earlier) === 'draft' && earlier.entry.draftedBy !== undefined;
      return isDraft && earlier.kind === draft.kind && commandHash(earlier) !== commandHash(draft);
    });
  const unprobed = [...new Set([...drafts.unprobed, ...(replacesUnprobed ? [] : present.unprobed)])].slice(0, 20);
  const isSame = new Set(unprobed).symmetricDifference(new Set(present.unprobed)).size === 0;
  if (added.length === 0 && isSame && (isNamed || !existsSync(file))) return [];
  const edited = added.reduce(
    (before, draft) =>
      findCommand(present, draft.entry.name)
        ? setInYaml(before, pathOf(present, draft), writtenEntry(draft.entry))
        : appendInYaml(before, [draft.kind], writtenEntry(draft.entry)),
    text,
  );
  writeCommands(file, isSame ? edited : setInYaml(edited, ['unprobed'], unprobed));
  if (!isNamed) replaceFile(configFile, withCommandsKey(readUserFile(configFile)));
  return added;
}

/** Lets `status` tell which services have appeared since. An installation without commands is not told. */
export function noteDraftedFor(configFile: string, images: Readonly<Record<string, string>>): void {
  const text = readUserFile(configFile);
  const { commands, draftedFor } = yamlValueOf(text);
  const all = { ...draftedFor, ...images };
  if (commands && Object.keys(all).length > 0) replaceFile(configFile, setInYaml(text, ['draftedFor'], all));
}

function writeCommands(file: string, text: string): void {
  validated(text, file);
  replaceFile(file, text);
}

/** The key goes below `policy` where that is a line of its own. */
const withCommandsKey = (text: string): string =>
  setInYaml(text.replace(/^policy: [\w./-]+$/m, `$&\ncommands: ${defaultName}`), ['commands'], defaultName);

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
  const present = validated(text, file);
  if (!isUnchanged(present, shown)) return false;
  const path = pathOf(present, shown);
  const withDecision = (before: string, key: 'accepted' | 'declined') =>
    next.entry[key] ? setInYaml(before, [...path, key], next.entry[key]) : deleteInYaml(before, [...path, key]);
  const isSameText = commandHash(next) === commandHash(shown);
  writeCommands(
    file,
    isSameText
      ? withDecision(withDecision(text, 'accepted'), 'declined')
      : setInYaml(text, path, writtenEntry(next.entry)),
  );
  return true;
}
