import { chmodSync, chownSync, existsSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { t } from '../../../model/messages/language.ts';
import { findConfigFile } from '../../config-file.ts';
import { CliError, type CliIo, exitCodes } from '../../io.ts';

/** A running agent reads the old text or the new one, and never a part. A link, the mode and the owner stay. */
export function replaceFile(path: string, text: string): void {
  const file = existsSync(path) ? realpathSync(path) : path;
  const fresh = `${file}.${process.pid}.new`;
  try {
    const before = statSync(file, { throwIfNoEntry: false });
    writeFileSync(fresh, text, { flag: 'wx', flush: true, ...(before && { mode: 0o600 }) });
    if (before) chmodSync(fresh, before.mode);
    if (before && process.getuid?.() === 0) chownSync(fresh, before.uid, before.gid);
    renameSync(fresh, file);
  } catch (error) {
    if (existsSync(fresh)) rmSync(fresh);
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
