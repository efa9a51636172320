import type { ProposalResponse } from '../../../api/responses.ts';
import { t } from '../../../model/messages/language.ts';
import { shellQuote } from '../../../model/strings/shell-quote.ts';
import { type ChangeSetView, changeSetLines } from '../../../views/changes.ts';
import { loadConfig } from '../../config-file.ts';
import { getFromDaemon, noDaemonError, postToDaemonAndWait, responseBodyOrThrow } from '../../daemon-client.ts';
import { type CliIo, type CliOptions, exitCodes, printResult, textOption } from '../../io.ts';
import { printProposal } from '../plan/plan.ts';

export async function listChangesCommand(io: CliIo): Promise<number> {
  const config = loadConfig(io);
  const answer = await getFromDaemon(config, '/v1/changes');
  if (answer === null) throw noDaemonError(config);
  printResult(io, responseBodyOrThrow(answer) as { readonly changes: readonly ChangeSetView[] }, ({ changes }) =>
    changes.length === 0
      ? t`no change is on record`
      : changes.map((set) => changeSetLines(set).join('\n')).join('\n\n'),
  );
  return exitCodes.done;
}

/** Has the exit codes of `plan propose`. */
export async function undoChangeCommand(
  io: CliIo,
  [undo = '']: readonly string[],
  options: CliOptions,
): Promise<number> {
  const reason = textOption(options, 'why');
  const path = `/v1/proposals${options.dryRun === true ? '/check' : ''}`;
  const result = (await postToDaemonAndWait(loadConfig(io), path, { undo, reason })) as ProposalResponse;
  return printProposal(
    io,
    null,
    result,
    `homeostat change undo ${shellQuote([undo, ...(reason === null ? [] : ['--why', reason])])}`,
  );
}
