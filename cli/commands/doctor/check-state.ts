import { existsSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import type { IntegrationCheckFinding } from '../../../agent/integration.ts';
import { readAllTokens } from '../../../api/tokens.ts';
import type { Config } from '../../../config/config.ts';
import { filesWithLoosePermissions, stateFiles } from '../../../config/state-files.ts';
import { phrase, t } from '../../../model/messages/language.ts';
import { shellQuote } from '../../../model/strings/shell-quote.ts';
import { checkStateFormats } from '../../../stores/format-version.ts';
import { JournalError } from '../../../stores/journal-error.ts';
import { verifyJournal } from '../../../stores/journal-file.ts';
import { openSqliteLease } from '../../../stores/lease-sqlite.ts';
import { journalCliError } from '../../journal.ts';
import { toCliError } from '../../problems.ts';

/** Checks that the agent's state files are readable, pass verification and are accessible only to their owner. */
export function checkStateDirectory(config: Config): IntegrationCheckFinding[] {
  const { journal, lease } = stateFiles(config.stateDir);
  return [
    checkFilePermissions(config),
    checkTokens(config),
    checkFile(config, phrase('journal'), journal, () => {
      checkStateFormats(config.stateDir);
      const { rows, findings } = verifyJournal(config.stateDir, config.audit.anchorPath);
      if (findings[0] !== undefined) throw new JournalError('JOURNAL_CORRUPT', findings[0].why);
      return t`${rows} rows, hash chain verified`;
    }),
    checkFile(config, phrase('lease'), lease, () => {
      openSqliteLease(lease).close();
      return t`can be read`;
    }),
  ];
}

/** A daemon reads its configuration only at its start, when it also writes its address. */
export function checkConfigInForce({ file, stateDir }: Config, isDaemonReady: boolean): IntegrationCheckFinding {
  const what = phrase('config');
  const writtenAtMs = (path: string) => statSync(path, { throwIfNoEntry: false })?.mtimeMs;
  return isDaemonReady && (writtenAtMs(file) ?? 0) > (writtenAtMs(stateFiles(stateDir).address) ?? Infinity)
    ? { result: 'WARN', what, says: t`${file} was modified after the agent started`, fix: t`restart the agent` }
    : { result: 'ok', what, says: file, fix: null };
}

/** State files must be private: the journal reveals enough about a cluster to attack it. */
function checkFilePermissions(config: Config): IntegrationCheckFinding {
  const { stateDir } = config;
  if (((statSync(stateDir, { throwIfNoEntry: false })?.mode ?? 0) & 0o002) !== 0) {
    const says = t`${stateDir} is world-writable, including its tokens and addresses`;
    return { result: 'WARN', what: phrase('files'), says, fix: `chmod o-w ${shellQuote(stateDir)}` };
  }
  const open = filesWithLoosePermissions(config);
  if (open.length === 0)
    return { result: 'ok', what: phrase('files'), says: t`accessible to the owner only`, fix: null };
  const says = t`other users can read or write ${open.map((file) => basename(file)).join(', ')}`;
  return { result: 'WARN', what: phrase('files'), says, fix: `chmod 600 ${shellQuote(open)}` };
}

function checkTokens({ stateDir }: Config): IntegrationCheckFinding {
  const what = phrase('tokens');
  const known = readAllTokens(stateDir);
  if (known.ok) return { result: 'ok', what, says: known.tokens.map((token) => token.id).join(', '), fix: null };
  const { code, message, hint } = known.problem;
  if (code !== 'TOKENS_MISSING') return { result: 'FAIL', what, says: message, fix: hint };
  return { result: 'ok', what, says: t`none yet; the first start writes one`, fix: null };
}

function checkFile(config: Config, what: string, file: string, check: () => string): IntegrationCheckFinding {
  if (!existsSync(file)) return { result: 'ok', what, says: t`none yet; the first start writes one`, fix: null };
  try {
    return { result: 'ok', what, says: check(), fix: null };
  } catch (error) {
    const cliError = toCliError(error instanceof JournalError ? journalCliError(config, error) : error);
    if (cliError === null) throw error;
    return { result: 'FAIL', what, says: cliError.message, fix: cliError.problems[0]?.hint ?? null };
  }
}
