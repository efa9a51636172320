import { existsSync } from 'node:fs';
import type { Config } from '../config/config.ts';
import { stateFiles } from '../config/state-files.ts';
import { t, translated } from '../model/messages/language.ts';
import { shellQuote } from '../model/strings/shell-quote.ts';
import { JournalError } from '../stores/journal-error.ts';
import { CliError, exitCodes } from './io.ts';

/**
 * Reads the configured journal file.
 * @throws CliError if it is missing or fails verification
 */
export function withJournalFile<Result>(config: Config, read: (stateDir: string) => Result): Result {
  const { journal } = stateFiles(config.stateDir);
  if (!existsSync(journal)) {
    const hint = t`if the agent is still starting, try again; otherwise run homeostat run --config ${shellQuote(config.file)}, or check its stateDir`;
    const missing = { code: 'JOURNAL_MISSING', message: t`there is no journal yet`, where: journal, hint };
    throw new CliError(exitCodes.failed, missing);
  }
  try {
    return read(config.stateDir);
  } catch (error) {
    throw error instanceof JournalError ? journalCliError(config, error) : error;
  }
}

/** Converts a journal or lease error to a `CliError` with the file's path and a hint. */
export function journalCliError({ stateDir }: Config, { code, localizedMessage, wayOut }: JournalError): CliError {
  const message = localizedMessage();
  const { journal, lease } = stateFiles(stateDir);
  const file = message.includes(lease) ? lease : journal;
  const details = { message: message.replace(`${code}: `, ''), where: code.startsWith('STORE_') ? 'store' : file };
  return new CliError(exitCodes.failed, { code, ...details, hint: translated(wayOut) });
}
