import { existsSync, rmSync } from 'node:fs';
import { parseCommands, readCommands } from '../../config/commands/read-commands.ts';
import { type Commands, noCommands } from '../../config/commands/schema.ts';
import { readTextOrProblem } from '../../config/files/read-text.ts';
import { replaceWholeFile } from '../../config/files/replace-file.ts';
import type { Problem } from '../../model/problem.ts';

export interface CommandsInForce {
  /** Every entry, accepted or not. */
  readonly commands: Commands;
  /** The first error of the file, if it is not the one in force. */
  readonly problem?: Problem | undefined;
}

/**
 * Reads `commands.yaml`. If it is broken, the last good file stays in force. A copy of that file is kept, so that this also
 * holds after a restart. A file that has been deleted withdraws every command.
 * @param before what is in force until now; undefined at the start
 */
export function readCommandsInForce(file: string | undefined, copy: string, before?: Commands): CommandsInForce {
  if (file === undefined) return { commands: noCommands };
  const text = readTextOrProblem(file);
  const read = text.ok ? parseCommands(text.text, file) : text;
  if (text.ok && read.ok) {
    keepCopy(copy, text.text);
    return { commands: read.commands };
  }
  const problem = read.ok ? undefined : read.problems[0];
  if (!existsSync(file)) {
    keepCopy(copy, '');
    return { commands: noCommands, problem };
  }
  const kept = readCommands(copy);
  return { commands: before ?? (kept.ok ? kept.commands : noCommands), problem };
}

function keepCopy(copy: string, text: string): void {
  try {
    replaceWholeFile(copy, text);
  } catch {
    // The agent reports a full disk elsewhere. An older copy must not bring back what has been revoked since.
    rmSync(copy, { force: true });
  }
}
