import { phrase, t } from '../../../model/messages/language.ts';
import { durationText } from '../../../model/text.ts';
import { changeEndingText } from '../../../views/outstanding.ts';
import type { Overview } from '../../../views/overview.ts';
import { statusText } from '../../../views/status-text.ts';
import { loadConfig } from '../../config-file.ts';
import { getFromDaemon, noDaemonError, responseBodyOrThrow } from '../../daemon-client.ts';
import { type CliIo, type CliOptions, exitCodes, printResult, textLayoutOf } from '../../io.ts';
import { tableTextWithSelectedColumns } from '../../table.ts';
import { incidentTable } from '../incident/incident.ts';

export async function statusCommand(io: CliIo, _args: readonly string[], options: CliOptions): Promise<number> {
  // `--columns` selects from the table of incidents.
  printResult(io, await readOverview(io), (view) =>
    io.columns
      ? incidentTable(io, view.openIncidents)
      : statusText(view, textLayoutOf(io, view.situation.atMs), options.all === true),
  );
  return exitCodes.done;
}

export async function listOutstandingChanges(io: CliIo): Promise<number> {
  const { outstanding } = await readOverview(io);
  printResult(io, { outstanding }, () =>
    outstanding.length === 0 ? t`no change is outstanding` : outstandingTable(io, outstanding),
  );
  return exitCodes.done;
}

async function readOverview(io: CliIo): Promise<Overview> {
  const config = loadConfig(io);
  const answer = await getFromDaemon(config, '/v1/status');
  if (answer === null) throw noDaemonError(config);
  return responseBodyOrThrow(answer) as Overview;
}

function outstandingTable(io: CliIo, changes: Overview['outstanding']): string {
  return tableTextWithSelectedColumns(
    io,
    [phrase('DECISION'), phrase('ACTION'), phrase('LASTS'), phrase('WHY'), phrase('HOW IT ENDS')],
    changes.map((one) => [
      one.decisionId,
      one.does,
      durationText(io.nowMs() - one.sinceMs),
      one.reason,
      changeEndingText(one),
    ]),
  );
}
