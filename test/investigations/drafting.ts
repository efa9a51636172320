import type { DraftChecker, LanguageModel } from '../../agent/ports.ts';
import type { SimulatedAgentOptions } from '../../chaos/run.ts';
import type { LlmConfig } from '../../config/config.ts';
import { systemTime } from '../../daemon/system-clock.ts';
import { Investigations } from '../../investigate/investigations.ts';
import { LlmInvestigator } from '../../investigate/llm-investigator.ts';
import type { CommandResult } from '../../model/command.ts';
import { ownerReadAccess } from '../../views/investigation.ts';
import { liveQueryContext } from '../../views/query/query-context.ts';
import { approver, draftOptions, ProposalRun, untriggeredPlaybooks } from '../campaign/proposal-run.ts';
import { builtInScenario } from './simulated.ts';

/** The reply to a brief with which a model goes on to its tools. */
export const readMoreReply = { harmed: true, cause: 'The brief does not say.', choices: [], readMore: true };

/**
 * The real agent and tool loop on a simulated crash that no playbook handles. Its time stands while the model works. With
 * `llm.plans`, the model answers each brief by asking to read more.
 */
export function investigatingRun(
  llm: LlmConfig,
  logLines: readonly string[] = [],
  files: Partial<SimulatedAgentOptions> = untriggeredPlaybooks,
) {
  const pending: Promise<void>[] = [];
  const model: LanguageModel = {
    ask({ investigation, question }, done, check) {
      const reply = JSON.stringify(readMoreReply);
      if (question)
        done({ ok: true, reply, model: llm.model, promptTokens: 0, completionTokens: 0, transcriptId: 'Q-0' });
      const checkNow: DraftChecker = (draft, answer) => {
        const results: unknown[] = [];
        check?.(draft, (result) => results.push(answer(result)));
        run.until(() => results.length > 0, 60_000);
      };
      if (investigation) pending.push(investigations.draftPlan(investigation, checkNow).then(done));
    },
  };
  const run = new ProposalRun(builtInScenario('worker-crash'), 1, {
    ...files,
    llm: { model, options: { ...draftOptions, ...llm } },
  });
  const investigations: Investigations = new Investigations(
    {
      queryContext: () => ({ ...liveQueryContext(run.shell.agent, run.nowMs), lines: () => logLines }),
      describe: async () => [],
    },
    { consultant: new LlmInvestigator({ ...llm, retryMs: 0 }, systemTime) },
  );
  const incidentId = run.incident();
  async function until(isDone: () => boolean): Promise<void> {
    while (run.until(() => pending.length > 0 || isDone(), 300_000) && pending.length > 0) await pending.shift();
  }
  async function draft(): Promise<CommandResult | undefined> {
    const results: CommandResult[] = [];
    run.send(approver, { type: 'draft-plan', incidentId }, (result) => results.push(result));
    await until(() => results.length > 0);
    return results[0];
  }
  const view = (reader = ownerReadAccess) => investigations.investigationOf(incidentId, reader);
  const records = () => run.knowledge.drafts.get(incidentId)?.filter(({ draft }) => !draft?.advice) ?? [];
  return { run, view, investigations, until, draft, records };
}
