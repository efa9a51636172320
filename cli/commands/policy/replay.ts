import type { Inventory } from '../../../model/inventory.ts';
import { t, term } from '../../../model/messages/language.ts';
import { readKnowledgeFromStateDir } from '../../../stores/journal-file.ts';
import { type PolicyReplayView, policyReplayView } from '../../../views/policy-replay.ts';
import { loadConfig } from '../../config-file.ts';
import { getFromDaemon, noDaemonError, responseBodyOrThrow } from '../../daemon-client.ts';
import { type CliIo, type CliOptions, exitCodes, printResult } from '../../io.ts';
import { withJournalFile } from '../../journal.ts';
import { sinceOptionStartMs } from '../../since.ts';
import { loadNamedPolicy } from './policy.ts';

/**
 * `homeostat policy replay`. Exit code 8 if the policy would have changed any verdict. The inventory comes from the
 * daemon, because the journal does not record each target's role.
 */
export async function policyReplayCommand(io: CliIo, args: readonly string[], options: CliOptions): Promise<number> {
  const config = loadConfig(io);
  const policy = loadNamedPolicy(io, args[0]!);
  const sinceAtMs = sinceOptionStartMs(io, options);
  const answer = await getFromDaemon(config, '/v1/inventory');
  if (answer === null) throw noDaemonError(config);
  const inventory = responseBodyOrThrow(answer) as Inventory;
  const view = withJournalFile(config, (stateDir) =>
    policyReplayView(readKnowledgeFromStateDir(stateDir), policy, inventory, sinceAtMs),
  );
  printResult(io, view, replayText);
  return view.changes.length === 0 ? exitCodes.done : exitCodes.findings;
}

function replayText({ decisions, same, changes }: PolicyReplayView): string {
  const kinds = Map.groupBy(changes, ({ was, now }) => `${term(was)}->${term(now)}`);
  const counts = [...kinds].map(([kind, rows]) => `   ${kind} ${rows.length}`).join('');
  const lines = changes.map(
    ({ decisionId, was, now, rule, why, ended, summary }) =>
      t`  ${decisionId} ${term(was)}->${term(now)} by ${rule}: ${why} (${summary}; ended ${term(ended ?? 'unknown')})`,
  );
  return [t`${decisions} decisions   same ${same}${counts}`, ...lines].join('\n');
}
