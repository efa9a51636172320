import { phrase, t, term } from '../../../model/messages/language.ts';
import { escapeForDisplay, escapeKeepingNewlines, isoTime } from '../../../model/text.ts';
import type { SqlQuery } from '../../../stores/postgres/database.ts';
import {
  createFleetReader,
  readFleetJournalsSince,
  removeAgentFromFleet,
  setPlatformLimits,
} from '../../../stores/postgres/fleet.ts';
import { fleetSchemaVersion, readPostgresSchemaVersion } from '../../../stores/postgres/migrations.ts';
import { type AuditRow, auditRows } from '../../../views/audit.ts';
import { fleetView } from '../../../views/fleet/fleet.ts';
import { platformLimitsVersion } from '../../../views/fleet/report.ts';
import { fleetHeadline, fleetTables } from '../../../views/fleet/tables.ts';
import { loadConfig, readFileArgument } from '../../config-file.ts';
import { withDatabase } from '../../database.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, notFoundError, printResult, usageError } from '../../io.ts';
import { sinceOptionStartMs } from '../../since.ts';
import { tableText, tableTextWithSelectedColumns } from '../../table.ts';

/** Fleet commands query the database, not a daemon, because they are needed most when agents are down. */
function fromFleet<Result>(io: CliIo, ask: (query: SqlQuery) => Promise<Result>): Promise<Result> {
  const config = loadConfig(io);
  const store = config.store ?? config.edge;
  if (store === undefined) throw usageError(config.file, fleetHeadline(null), 'docs/reference/operations/fleet.md');
  return withDatabase(
    { ...config, store },
    async (database) => {
      if ((await readPostgresSchemaVersion(database.query)) >= fleetSchemaVersion) return ask(database.query);
      throw usageError('store', t`the database schema is older than this version needs`, 'homeostat store migrate');
    },
    30_000,
  );
}

export async function fleetStatusCommand(io: CliIo): Promise<number> {
  const fleet = fleetView(await fromFleet(io, (query) => createFleetReader(query)()));
  const tables = () =>
    fleetTables(fleet).map(({ title, head, rows }) => `${title.toUpperCase()}\n${tableText(head, rows)}`);
  printResult(io, { fleet }, () => [fleetHeadline(fleet), ...tables()].join('\n\n'));
  return exitCodes.done;
}

/** `homeostat fleet history`. Exit code 8 if any agent's journal fails its integrity check. */
export async function fleetHistoryCommand(io: CliIo, _args: readonly string[], options: CliOptions): Promise<number> {
  const filter = { sinceMs: sinceOptionStartMs(io, { since: '24h', ...options }), all: false };
  const rows: (AuditRow & { readonly agent: string })[] = [];
  const findings: string[] = [];
  await fromFleet(io, async (query) => {
    for await (const segment of readFleetJournalsSince(query, filter.sinceMs)) {
      const agent = escapeForDisplay(segment.agent);
      rows.push(...auditRows(segment.rows, filter).map((row) => ({ agent, ...row })));
      if (segment.brokenAt !== undefined)
        findings.push(
          t`${agent}: the journal does not verify at row ${segment.brokenAt}; nothing is shown from there on`,
        );
    }
  });
  rows.sort((a, b) => a.atMs - b.atMs);
  const head = [
    phrase('TIME'),
    phrase('AGENT'),
    phrase('ID'),
    phrase('WHO'),
    phrase('WHAT'),
    phrase('EFFECT'),
    phrase('RESULT'),
  ];
  const cells = rows.map(({ atMs, agent, id, who, what, effect, result }) => [
    isoTime(atMs),
    agent,
    id,
    who,
    what,
    effect && term(effect),
    result && term(result),
  ]);
  printResult(io, { rows, findings }, () =>
    [rows.length === 0 ? t`no rows` : tableTextWithSelectedColumns(io, head, cells), ...findings].join('\n'),
  );
  return findings.length === 0 ? exitCodes.done : exitCodes.findings;
}

export async function fleetLimitsCommand(
  io: CliIo,
  [file]: readonly string[],
  { withdraw }: CliOptions,
): Promise<number> {
  if (withdraw && file !== undefined) throw usageError('--withdraw', t`takes no file`);
  const given = file === undefined ? null : readFileArgument(io, file);
  const { validatePlatformPolicy } = await import('../../../agent/policy/platform-policy.ts');
  const errors = given === null ? [] : validatePlatformPolicy(given.text, given.path);
  if (errors.length > 0) throw new CliError(exitCodes.usage, errors);
  const { limits: text } = await fromFleet(io, async (query) => {
    if (given !== null || withdraw) await setPlatformLimits(query, given?.text ?? '');
    return createFleetReader(query)();
  });
  const version = platformLimitsVersion(text);
  printResult(io, { version, text }, () =>
    version === null
      ? t`no platform limits are set`
      : `# ${t`platform limits, version ${version}`}\n${escapeKeepingNewlines(text.trimEnd())}`,
  );
  return exitCodes.done;
}

export async function fleetRemoveAgentCommand(io: CliIo, [agent = '']: readonly string[]): Promise<number> {
  if (!(await fromFleet(io, (query) => removeAgentFromFleet(query, agent))))
    throw notFoundError('<agent>', t`the fleet has no agent ${agent}`, 'homeostat fleet status');
  printResult(io, { forgotten: agent }, () => t`${agent} is removed from the fleet view until it reports again`);
  return exitCodes.done;
}
