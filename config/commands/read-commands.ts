import type { Problem } from '../../model/problem.ts';
import { parseDocumentWithSchema } from '../document.ts';
import { readTextOrProblem } from '../files/read-text.ts';
import { type Commands, commandsSchema, noCommands } from './schema.ts';

export type ParsedCommands =
  { readonly ok: true; readonly commands: Commands } | { readonly ok: false; readonly problems: readonly Problem[] };

/** Returns every entry, accepted or not. A file that holds only comments has none. */
export function parseCommands(text: string, fileName: string): ParsedCommands {
  const read = parseDocumentWithSchema(
    text,
    fileName,
    { schema: commandsSchema, prefix: 'COMMANDS' },
    (raw) => raw ?? {},
  );
  return read.ok ? { ok: true, commands: read.value } : { ok: false, problems: read.problems };
}

/** @param file undefined if the configuration names none */
export function readCommands(file: string | undefined): ParsedCommands {
  if (file === undefined) return { ok: true, commands: noCommands };
  const text = readTextOrProblem(file);
  return text.ok ? parseCommands(text.text, file) : text;
}
