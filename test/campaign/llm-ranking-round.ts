import { defaultSkipLlmConfidence, type LlmOptions } from '../../agent/plan/model/options.ts';
import type { PlaceholderBrief } from '../../agent/plan/model/placeholder-brief.ts';
import type { LanguageModel } from '../../agent/ports.ts';
import { loadPrompts } from '../../daemon/agent-files.ts';
import type { Scenario } from '../../sim/scenario.ts';
import { simAgentFiles, steppedRunOf } from '../investigations/simulated.ts';
import { replyChoosing } from './proposal-run.ts';

/**
 * How an LLM-preferred plan is approved: no approver exists, none responds, an operator approves, or the policy allows
 * it.
 */
export type ApprovalSetting = 'alone' | 'unanswered' | 'approved' | 'trusted';

const options: LlmOptions = {
  prompts: loadPrompts(),
  language: 'en',
  timeoutMs: 20_000,
  sureConfidence: defaultSkipLlmConfidence,
  tokensPerIncident: 1e9,
  tokensPerDay: 1e9,
};

/**
 * A run whose model sees only placeholders, and always chooses the entry at the same place of the menu. The rules' own
 * choice is at place 0, and `hand-over` is last. If `reply` is null, the model never responds.
 */
export function runWithLlmReply(
  scenario: Scenario,
  seed: number,
  setting: ApprovalSetting,
  reply: { readonly place: number; readonly afterMs: number } | null,
  playbooks = simAgentFiles.playbooks,
) {
  const offered = new Set<number>();
  const model: LanguageModel = {
    ask({ user }, done) {
      const { menu } = JSON.parse(user) as PlaceholderBrief;
      for (const place of menu.keys()) offered.add(place);
      if (reply === null) return;
      const text = replyChoosing([(menu[reply.place] ?? menu.at(-1)!).id]);
      const answer = { ok: true, reply: text, model: 'scripted', promptTokens: 1, completionTokens: 1 } as const;
      run.world.timer.setAt(run.nowMs() + reply.afterMs, () => done(answer));
    },
  };
  const { policy } = simAgentFiles;
  const people = setting === 'approved' ? [{ afterMs: 60_000, answer: 'approve' as const }] : scenario.people;
  const run = steppedRunOf({ ...scenario, people }, seed, {
    llm: { model, options },
    playbooks,
    someoneCanAnswer: people.length > 0 || setting === 'unanswered',
    policy: setting === 'trusted' ? { ...policy, modelMayChoose: new Set(playbooks.map(({ name }) => name)) } : policy,
  });
  const { incidents, decisions } = run.api.knowledge();
  return { ...run, offered, incidents, decisions };
}

type LlmRun = ReturnType<typeof runWithLlmReply>;

/** When the last incident was resolved, in ms from the start; infinite if one is still open. */
export function lastResolutionMs({ incidents, startMs }: LlmRun): number {
  const ends = [...incidents.values()].map(({ resolvedAtMs }) => resolvedAtMs ?? Number.POSITIVE_INFINITY);
  return Math.max(startMs, ...ends) - startMs;
}
