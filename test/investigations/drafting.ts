import type { LanguageModel, LanguageModelResponse } from '../../agent/ports.ts';
import type { SimulatedAgentOptions } from '../../chaos/run.ts';
import type { LlmConfig } from '../../config/config.ts';
import { systemTime } from '../../daemon/system-clock.ts';
import { Investigations } from '../../investigate/investigations.ts';
import { createChatLanguageModel } from '../../investigate/llm/chat-model.ts';
import { LlmInvestigator } from '../../investigate/llm-investigator.ts';
import type { CommandResult } from '../../model/command.ts';
import { ownerReadAccess } from '../../views/investigation.ts';
import { liveQueryContext } from '../../views/query/query-context.ts';
import { approver, draftOptions, ProposalRun, untriggeredPlaybooks } from '../campaign/proposal-run.ts';
import { builtInScenario } from './simulated.ts';

type Messages = readonly { readonly content?: unknown }[];

/** The entry of the brief's menu that starts the crashed worker. */
export const startEntryIn = (messages: Messages) =>
  /^(M\d+) (re)?start\b.*worker/m.exec(String(messages[1]?.content))?.[1];

/** The number of the first line or fact that holds this text. */
export function numberOf(text: string, messages: Messages): number {
  const all = messages.map(({ content }) => String(content)).join('\n');
  return Number(new RegExp(`(?:^\\[|#)(\\d+)(?:\\] |",")[^\\n#]*${text}`, 'm').exec(all)?.[1]);
}

/** The real agent and tool loop on a simulated crash that no playbook handles. Its time stands while the model works. */
export function investigatingRun(
  llm: LlmConfig,
  logLines: readonly string[] = [],
  files: Partial<SimulatedAgentOptions> = untriggeredPlaybooks,
) {
  const pending: Promise<void>[] = [];
  const model: LanguageModel = {
    ask(request, done) {
      const asking = investigations.withTools(createChatLanguageModel(llm, systemTime));
      pending.push(new Promise<LanguageModelResponse>((resolve) => asking.ask(request, resolve)).then(done));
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
  const records = () => run.knowledge.drafts.get(incidentId) ?? [];
  return { run, view, investigations, until, draft, records };
}
