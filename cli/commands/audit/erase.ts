import { rmSync } from 'node:fs';
import { stateFiles } from '../../../config/state-files.ts';
import { parseDurationMs } from '../../../config/units.ts';
import { t } from '../../../model/messages/language.ts';
import { renderForDisplay } from '../../../model/messages/render.ts';
import type { Statement } from '../../../model/statement.ts';
import { type ErasureResult, eraseJournalRows, eraseSharedJournalRows } from '../../../stores/erasure.ts';
import { journalCopiesIn, removeJournalCopy } from '../../../stores/journal-copies.ts';
import { loadConfig } from '../../config-file.ts';
import { rethrowStoreError } from '../../database.ts';
import {
  CliError,
  type CliIo,
  type CliOptions,
  exitCodes,
  printResult,
  requiredOption,
  textOption,
  usageError,
} from '../../io.ts';
import { withJournalFile } from '../../journal.ts';
import { localPersonId } from '../../local-person.ts';

/** `homeostat audit erase`. Erasure is irreversible, so it requires confirmation. */
export async function eraseAudit(io: CliIo, _args: readonly string[], options: CliOptions): Promise<number> {
  const config = loadConfig(io);
  const why = requiredOption(options, 'why');
  const rows = selectedRows(io, options);
  const copies = journalCopiesIn(config.stateDir);
  if (copies.length > 0) io.log(t`erasing also deletes these copies of the journal: ${copies.join(', ')}`);
  await confirm(io, options);
  const { anchorPath } = config.audit;
  const person = { id: localPersonId(), via: 'cli' } as const;
  const request = { stateDir: config.stateDir, anchorPath, nowMs: io.nowMs(), rows, person, why };
  const erasure = config.store
    ? await eraseSharedJournalRows(config.store, request).catch(rethrowStoreError('store'))
    : withJournalFile(config, () => eraseJournalRows(request));
  if (erasure.status === 'busy') throw journalBusyError(config.stateDir);
  if (erasure.status === 'binds') throw rowsInEffectError(erasure.what);
  // Delete the investigation transcripts too, because they quote the journal.
  if (erasure.status === 'erased') {
    for (const end of ['', '-wal', '-shm']) rmSync(stateFiles(config.stateDir).investigations + end, { force: true });
    for (const folder of copies) removeJournalCopy(folder);
  }
  printResult(io, erasure, () => erasedText(erasure));
  return exitCodes.done;
}

type Rows = Parameters<typeof eraseJournalRows>[0]['rows'];

function selectedRows(io: CliIo, options: CliOptions): Rows {
  const [age, range] = [textOption(options, 'olderThan'), textOption(options, 'rows')];
  if ((age === null) === (range === null)) {
    throw usageError(
      '--rows',
      t`select the rows with either --rows or --older-than`,
      t`--rows 120..140, or --older-than 400d`,
    );
  }
  if (age !== null) {
    const ms = parseDurationMs(age);
    if (ms === null) throw usageError('--older-than', t`"${age}" is not a duration`, t`such as 400d`);
    return { beforeMs: io.nowMs() - ms };
  }
  const found = /^(\d{1,15})(?:\.\.(\d{1,15}))?$/.exec(range ?? '');
  const [fromSeq, toSeq] = [Number(found?.[1]), Number(found?.[2] ?? found?.[1])];
  if (found === null || fromSeq < 1 || toSeq < fromSeq) {
    throw usageError(
      '--rows',
      t`"${range}" is not a range of rows`,
      t`such as 120, or 120..140, as audit ls shows them`,
    );
  }
  return { fromSeq, toSeq };
}

async function confirm(io: CliIo, options: CliOptions): Promise<void> {
  if (options.yes === true) return;
  if (io.ask === null) throw usageError('--yes', t`erasing cannot be undone`, t`add --yes`);
  const typed = await io.ask(t`Erased rows cannot be recovered. Type erase to continue: `);
  if (typed.trim() !== 'erase')
    throw new CliError(exitCodes.interrupted, {
      code: 'LEFT_ALONE',
      message: t`nothing was erased`,
      where: '--yes',
      hint: null,
    });
}

function journalBusyError(stateDir: string): CliError {
  const message = t`a running daemon is using this journal`;
  const hint = t`stop the daemon, erase, and start it again`;
  return new CliError(exitCodes.failed, { code: 'JOURNAL_BUSY', message, where: stateDir, hint });
}

const shownMax = 10;

function rowsInEffectError(what: readonly Statement[]): CliError {
  const problems = what.slice(0, shownMax).map((one) => ({
    code: 'JOURNAL_BINDS',
    message: t`these rows are still in effect: ${renderForDisplay(one)}`,
    where: '--rows',
    hint: t`erase fewer rows, wait until they expire, or end the pause, hold, breaker or record first`,
  }));
  return new CliError(exitCodes.failed, problems);
}

function erasedText(erasure: Extract<ErasureResult, { status: 'erased' | 'nothing' }>): string {
  if (erasure.status === 'nothing') return t`no matching rows are left to erase`;
  return t`erased the content of rows ${erasure.fromSeq} to ${erasure.toSeq}; their hashes are kept, and the chain still verifies`;
}
