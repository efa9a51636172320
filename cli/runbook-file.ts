import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { t } from '../model/words/language.ts';
import { CliError, exitCodes, type Io } from './io.ts';

const runbookBytesMax = 256 * 1024;

/** The text of a runbook in UTF-8, UTF-16 or the Korean code page of Windows. @throws CliError with exit code 2 */
export function readRunbook(io: Io, name: string): string {
  const where = resolve(io.workDir, name);
  const refusal = (code: string, message: string, hint: string) =>
    new CliError(exitCodes.usage, { code, message, where, hint });
  const markdown = t`give a runbook in Markdown, or a decision such as D-12`;
  let bytes: Buffer;
  try {
    const stats = statSync(where);
    if (!stats.isFile()) throw refusal('FILE_NOT_READABLE', t`${name} is not a file`, markdown);
    if (stats.size > runbookBytesMax) {
      const message = t`${name} has ${stats.size} bytes; a runbook may have ${runbookBytesMax}`;
      throw refusal('RUNBOOK_TOO_LARGE', message, t`split it into one file for each alert`);
    }
    bytes = readFileSync(where);
  } catch (error) {
    if (error instanceof CliError) throw error;
    throw refusal('FILE_NOT_READABLE', t`${name} cannot be read: ${(error as NodeJS.ErrnoException).code}`, markdown);
  }
  const text = decoded(bytes);
  if (text === null) throw refusal('RUNBOOK_NOT_TEXT', t`${name} is not a text file in UTF-8 or UTF-16`, markdown);
  if (text.trim() === '') throw refusal('RUNBOOK_EMPTY', t`${name} is empty`, markdown);
  return text;
}

function decoded(bytes: Buffer): string | null {
  const start = bytes.subarray(0, 2).toString('hex');
  // Without a byte order mark, UTF-16 shows in the zero bytes of spaces and line ends.
  const zero = bytes.indexOf(0);
  const isBig = start === 'feff' || (start !== 'fffe' && zero % 2 === 0);
  const isWide = start === 'feff' || start === 'fffe' || zero >= 0;
  for (const encoding of isWide ? [isBig ? 'utf-16be' : 'utf-16le'] : ['utf-8', 'euc-kr']) {
    const text = new TextDecoder(encoding).decode(bytes);
    // Terminal colors may have been pasted; other control characters mean binary data.
    const isBinary = /[\uFFFD\p{Cc}]/u.test(text.replace(/[\t\n\r\f]/g, '').replaceAll('\u001b', ''));
    if (!isBinary && /\s|^$/.test(isWide ? text : '')) return text;
  }
  return null;
}
