import {
  type BacktestedIntrusion,
  backtestSecurity,
  type SecurityBacktest,
} from '../../../agent/analyze/backtest/security.ts';
import { parseSecurityLogFile } from '../../../collectors/security/file-events.ts';
import { phrase, t, translated } from '../../../model/messages/language.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { html } from '../../../views/html/html.ts';
import { htmlTable } from '../../../views/html/html-report.ts';
import { type CliIo, type CliOptions, exitCodes, printResult, usageError } from '../../io.ts';
import { tableText } from '../../table.ts';
import { loadNamedPolicy } from '../policy/policy.ts';
import { formatTimestamp, writeBacktestReport } from './backtest-report.ts';
import { readLogFileLines } from './data-file.ts';

const rowsShown = { terminal: 30, page: 1_000 };
const incidentHead = [phrase('SINCE'), phrase('SEVERITY'), phrase('CAUSE'), phrase('ADDRESSES'), phrase('ACCOUNTS')];
const blockHead = [phrase('WOULD BLOCK'), phrase('AT')];

/** `homeostat backtest security`. Several files are treated as one history, such as a log and its rotated files. */
export async function backtestSecurityCommand(
  io: CliIo,
  files: readonly string[],
  options: CliOptions,
): Promise<number> {
  const events = files.flatMap((file) => {
    const read = parseSecurityLogFile(readLogFileLines(io, file, options), io.nowMs());
    if (read === null)
      throw usageError(
        file,
        t`${file} is not syslog, journal JSON, an API server audit log or Falco's JSON`,
        t`pass a file such as /var/log/auth.log, or the output of journalctl -o json`,
      );
    if (read.skipped > 0) io.log(t`${file}: skipped ${read.skipped} lines of an unknown format`);
    if (read.lacksPodSpecs)
      io.log(
        t`${file}: pods are logged at level Metadata, which hides their privileges; set level Request in the audit policy`,
      );
    return read.events;
  });
  const policy = typeof options.policy === 'string' ? loadNamedPolicy(io, options.policy) : null;
  const result = backtestSecurity(events, policy?.security?.expectedPrivileged);
  const data = {
    incidents: result.incidents.map(({ cause, severity, sinceMs, addresses, accounts }) => {
      return { cause, severity, since: formatTimestamp(sinceMs), addresses, accounts };
    }),
    wouldBlock: result.wouldBlock.map(({ address, atMs }) => ({ address, at: formatTimestamp(atMs) })),
  };
  printResult(io, data, () => securityText(result));
  writeBacktestReport(io, options, summaryText(result), () => [
    ...tablesOf(result, rowsShown.page).map(({ head, rows }) => htmlTable(head.map(translated), rows)),
    ...paged(result).map(
      (one) => html`<h2>${headingOf(one)}</h2><ol>${timelineOf(one).map((line) => html`<li>${line}</li>`)}</ol>`,
    ),
  ]);
  return result.incidents.length > 0 ? exitCodes.findings : exitCodes.done;
}

function summaryText(result: SecurityBacktest): string {
  const { logins, incidents, wouldBlock } = result;
  return t`Logins: ${logins.failed} failed, ${logins.accepted} accepted. Incidents: ${incidents.length}, paged: ${paged(result).length}. Addresses that could be blocked: ${wouldBlock.length}.`;
}

const paged = ({ incidents }: SecurityBacktest) => incidents.filter(({ severity }) => severity < 4);
const headingOf = ({ severity, cause }: BacktestedIntrusion) => `SEV${severity} ${cause}`;
const timelineOf = ({ steps }: BacktestedIntrusion) =>
  steps.map((step) =>
    escapeForDisplay(`${formatTimestamp(step.atMs)} ${step.place.id}: ${renderStatement(step.text)}`),
  );

function abbreviatedList(names: readonly string[]): string {
  const shown = names.slice(0, 2).map((name) => escapeForDisplay(name, 40));
  return `${shown.join(', ') || '-'}${names.length > 2 ? ` +${names.length - 2}` : ''}`;
}

function tablesOf({ incidents, wouldBlock }: SecurityBacktest, rowsMax: number) {
  const incidentRows = incidents
    .toSorted((a, b) => a.severity - b.severity)
    .map(({ sinceMs, severity, cause, addresses, accounts }) => [
      formatTimestamp(sinceMs),
      `SEV${severity}`,
      cause,
      abbreviatedList(addresses),
      abbreviatedList(accounts),
    ]);
  return [
    { head: incidentHead, rows: incidentRows },
    { head: blockHead, rows: wouldBlock.map(({ address, atMs }) => [address, formatTimestamp(atMs)]) },
  ].flatMap(({ head, rows }) =>
    rows.length === 0 ? [] : { head, rows: rows.slice(0, rowsMax), more: rows.length - rowsMax },
  );
}

function securityText(result: SecurityBacktest): string {
  const tables = tablesOf(result, rowsShown.terminal).map(
    ({ head, rows, more }) =>
      `${tableText(head, rows)}${more > 0 ? `\n${t`${more} more rows; -o json lists all`}` : ''}`,
  );
  const timelines = paged(result)
    .slice(0, rowsShown.terminal)
    .map((one) => [headingOf(one), ...timelineOf(one)].join('\n  '));
  return [summaryText(result), ...tables, ...timelines].join('\n\n');
}
