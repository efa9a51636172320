import { once } from 'node:events';
import { createWriteStream, existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { openPrivateFile } from '../../../config/private-file.ts';
import { phrase, t, term } from '../../../model/messages/language.ts';
import { isoTime } from '../../../model/text.ts';
import {
  forEachExportLine,
  forEachJournalRowSince,
  type JournalCheck,
  verifyJournal,
  verifyJournalExport,
} from '../../../stores/journal-file.ts';
import { type AuditRow, auditEffectLabel, auditRows } from '../../../views/audit.ts';
import { loadConfig } from '../../config-file.ts';
import {
  type CliIo,
  type CliOptions,
  exitCodes,
  notFoundError,
  printResult,
  textOption,
  usageError,
} from '../../io.ts';
import { withJournalFile } from '../../journal.ts';
import { sinceOptionStartMs } from '../../since.ts';
import { tableTextWithSelectedColumns } from '../../table.ts';

/**
 * `homeostat audit ls`. Reads the journal file directly instead of asking the daemon, because the file is the
 * authoritative record.
 */
export function auditListCommand(io: CliIo, _args: readonly string[], options: CliOptions): number {
  const shown: AuditRow[] = [];
  const filter = { sinceMs: sinceOptionStartMs(io, options), all: options.all === true };
  withJournalFile(loadConfig(io), (stateDir) =>
    forEachJournalRowSince(stateDir, filter.sinceMs, (row) => shown.push(...auditRows([row], filter))),
  );
  printResult(io, { rows: shown }, () => auditTable(io, shown));
  return exitCodes.done;
}

function auditTable(io: CliIo, rows: readonly AuditRow[]): string {
  if (rows.length === 0) return t`no rows`;
  return tableTextWithSelectedColumns(
    io,
    [
      phrase('SEQ'),
      phrase('TIME'),
      phrase('ID'),
      phrase('WHO'),
      phrase('WHAT'),
      phrase('TARGET'),
      phrase('EFFECT'),
      phrase('RESULT'),
    ],
    rows.map((row) => [
      row.seq,
      isoTime(row.atMs),
      row.id,
      row.who,
      row.what,
      row.target,
      row.effect && term(auditEffectLabel(row)!),
      row.result && term(row.result),
    ]),
  );
}

/**
 * `homeostat audit verify`: checks the journal, or a file from `audit export`. Exit code 8 if the hash chain is broken.
 */
export function auditVerifyCommand(io: CliIo, [exported]: readonly string[]): number {
  const check = exported === undefined ? checkOfJournal(io) : checkOfExport(io, exported);
  printResult(io, { ok: check.findings.length === 0, ...check }, () => checkText(check));
  return check.findings.length === 0 ? exitCodes.done : exitCodes.findings;
}

function checkOfJournal(io: CliIo): JournalCheck {
  const config = loadConfig(io);
  if (config.store) io.log(t`this is the replica in the state directory; homeostat store verify reads the database`);
  return withJournalFile(config, () => verifyJournal(config.stateDir, config.audit.anchorPath));
}

function checkOfExport(io: CliIo, file: string): JournalCheck {
  const path = resolve(io.workDir, file);
  if (!existsSync(path)) throw notFoundError('<export>', t`${file} does not exist`);
  let lineNumber = 0;
  const lines = function* () {
    for (const line of readFileSync(path, 'utf8').split('\n')) {
      lineNumber += 1;
      if (line !== '') yield line;
    }
  };
  try {
    return verifyJournalExport(lines());
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    const hint = t`pass a complete file from homeostat audit export`;
    throw usageError(`${path}:${lineNumber}`, t`this line is not a journal row`, hint);
  }
}

function checkText(check: JournalCheck): string {
  const anchor = check.anchored
    ? t`, and its end matches the anchor`
    : t`; there is no anchor file, so truncation cannot be detected`;
  const head = t`${check.rows} rows, ${check.erased} erased, head ${check.headSeq} ${check.headHash.slice(0, 12)}`;
  if (check.findings.length === 0) return t`ok: ${head}: the hash chain is intact${anchor}`;
  return [t`BROKEN: ${head}`, ...check.findings.map((finding) => `  ${finding.kind}: ${finding.why}`)].join('\n');
}

/** `homeostat audit export`: JSON lines, exactly as journalled, hashes included. */
export async function exportAudit(io: CliIo, _args: readonly string[], options: CliOptions): Promise<number> {
  const config = loadConfig(io);
  const fromMs = sinceOptionStartMs(io, options);
  const file = textOption(options, 'out');
  const stream = file === null ? null : createWriteStream(file, { fd: openPrivateFile(file) });
  let count = 0;
  withJournalFile(config, () =>
    forEachExportLine(config.stateDir, fromMs, (line) => {
      count += 1;
      if (stream === null) io.out(line);
      else stream.write(`${line}\n`);
    }),
  );
  if (stream !== null) {
    stream.end();
    await once(stream, 'finish');
  }
  io.log(t`${count} rows${file === null ? '' : t` written to ${file}`}`);
  return exitCodes.done;
}
