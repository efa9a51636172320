import { existsSync, realpathSync } from 'node:fs';
import { replaceWholeFile } from '../../../config/files/replace-file.ts';
import { t } from '../../../model/messages/language.ts';
import { findConfigFile } from '../../config-file.ts';
import { CliError, type CliIo, exitCodes } from '../../io.ts';

/** A running agent reads the old text or the new one, and never a part. A link, the mode and the owner stay. */
export function replaceFile(path: string, text: string): void {
  const file = existsSync(path) ? realpathSync(path) : path;
  try {
    replaceWholeFile(file, text, 'person');
  } catch (error) {
    throw new CliError(exitCodes.failed, {
      code: 'REVIEW_NOT_WRITTEN',
      message: t`the file cannot be replaced: ${(error as NodeJS.ErrnoException).code ?? String(error)}`,
      where: path,
      hint: t`run the review as a user who may write to this folder; for a Helm chart, run it where \`init\` wrote the values`,
    });
  }
}

/** @throws CliError, and writes nothing, if the agent would not load this configuration */
export function writeConfig(io: CliIo, text: string): void {
  const file = { ...findConfigFile(io), text };
  const parsed = io.parseConfig(file);
  if (!parsed.ok) throw new CliError(exitCodes.usage, parsed.problems);
  replaceFile(file.path, text);
}
