import { adviceRecordOfDecision, replayLlmReply } from '../../../agent/plan/model/replay.ts';
import { t, term } from '../../../model/messages/language.ts';
import { renderForDisplay } from '../../../model/messages/render.ts';
import { recall } from '../../../views/agent-api.ts';
import { loadConfig } from '../../config-file.ts';
import { parseDecisionIdArgument } from '../../ids.ts';
import { type CliIo, exitCodes, notFoundError, printResult } from '../../io.ts';
import { withJournalFile } from '../../journal.ts';

/**
 * `homeostat replay D-1`: validates the LLM reply saved with a decision again. Exit code 8 if the result differs from
 * the recorded one.
 */
export async function replayLlmRankingCommand(io: CliIo, args: readonly string[]): Promise<number> {
  const id = parseDecisionIdArgument(args[0]!);
  const { readKnowledgeFromStateDir } = await import('../../../stores/journal-file.ts');
  const knowledge = withJournalFile(loadConfig(io), (stateDir) => recall(readKnowledgeFromStateDir(stateDir), id));
  const recorded = adviceRecordOfDecision(knowledge, id);
  if (recorded === null) throw notFoundError('journal', t`${id} has no advice`, `homeostat why ${id}`);
  const { advice, replayed } = renderForDisplay({ advice: recorded, replayed: replayLlmReply(recorded) });
  const unchecked = () =>
    advice.transcript.reply === null
      ? t`${id}: ${term(advice.result)}, no model reply to re-evaluate: ${advice.why}`
      : t`${id}: the advice of ${advice.model} was ${term(advice.result)}: ${advice.why}. The reply cannot be checked again, because an earlier release or an investigation asked for it.`;
  printResult(io, { advice, replayed }, () =>
    replayed === null
      ? unchecked()
      : t`${id}: the advice of ${advice.model} was ${term(replayed.recorded)}, and is now ${term(replayed.now)}: ${replayed.why}`,
  );
  return replayed === null || replayed.same ? exitCodes.done : exitCodes.findings;
}
