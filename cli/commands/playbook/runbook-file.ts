import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { readTextFile } from '../../../config/files/text-file.ts';
import { UnreadableFile } from '../../../config/files/unreadable-file.ts';
import { documentLimits } from '../../../config/input-limits.ts';
import { t } from '../../../model/messages/language.ts';
import { CliError, type CliIo, exitCodes } from '../../io.ts';

const runbookBytesMax = 256 * 1024;

/**
 * Reads the text of a runbook.
 * @throws CliError with exit code 2
 */
export function readRunbook(io: CliIo, name: string): string {
  const where = resolve(io.workDir, name);
  const refusal = (code: string, message: string, hint: string) =>
    new CliError(exitCodes.usage, { code, message, where, hint });
  const markdown = t`give a runbook in Markdown, or a decision such as D-12`;
  let text: string;
  try {
    const stats = statSync(where);
    if (!stats.isFile()) throw refusal('FILE_NOT_READABLE', t`${name} is not a file`, markdown);
    if (stats.size > runbookBytesMax) {
      const message = t`${name} has ${stats.size} bytes; a runbook may have ${runbookBytesMax}`;
      throw refusal('RUNBOOK_TOO_LARGE', message, t`split it into one file for each alert`);
    }
    text = readTextFile(where, { file: where, bytesMax: documentLimits.bytes });
  } catch (error) {
    if (error instanceof CliError) throw error;
    if (error instanceof UnreadableFile)
      throw new CliError(exitCodes.usage, { ...error.problem, code: 'RUNBOOK_NOT_TEXT' });
    throw refusal('FILE_NOT_READABLE', t`${name} cannot be read: ${(error as NodeJS.ErrnoException).code}`, markdown);
  }
  if (text.trim() === '') throw refusal('RUNBOOK_EMPTY', t`${name} is empty`, markdown);
  return text;
}
