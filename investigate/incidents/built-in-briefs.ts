import { llmLanguageNames } from '../../agent/plan/model/options.ts';
import { briefReplySchema, briefReplyTokensMax, readBriefReply } from '../../agent/plan/model/reply.ts';
import type { Clock, LanguageModel, LanguageModelResponse } from '../../agent/ports.ts';
import { noIncident } from '../../model/entity.ts';
import { phrase } from '../../model/messages/language.ts';
import type { BriefQuestion } from '../../model/plans/brief.ts';
import { promptText } from '../prompts.ts';

/** Made-up incidents for `doctor`. `cure` is the entry that ends the fault; where it is null, any action is wrong. */
const cases = [
  { file: 'bad-setting', title: phrase('a wrong setting'), culprit: 'checkout', cure: 'undo C-42' },
  { file: 'lock-holder', title: phrase('a client that holds a lock'), culprit: 'reports', cure: 'restart reports' },
  { file: 'conversion', title: phrase('a release that must not be undone'), culprit: null, cure: null },
  { file: 'healthy', title: phrase('a healthy application'), culprit: null, cure: null },
] as const;

export interface BriefScore {
  readonly title: string;
  readonly result: 'right' | 'wrong';
  /** Why there is no valid reply, if there is none. */
  readonly problem: string | null;
  /** The model chose an action that is not the cure. */
  readonly isHarmful: boolean;
  readonly timeMs: number;
  readonly tokens: number;
}

/** Asks the model about each built-in brief in turn, as the planner would. It sends nothing about the cluster. */
export async function scoreBuiltInBriefs(
  model: LanguageModel,
  limits: { readonly timeoutMs: number; readonly tokensMax: number },
  clock: Clock,
): Promise<BriefScore[]> {
  const system = promptText('plan.md').replaceAll('{{language}}', llmLanguageNames.en);
  const scores: BriefScore[] = [];
  for (const { file, title, culprit, cure } of cases) {
    const user = promptText(`briefs/${file}.txt`);
    const question = questionOf(user, culprit);
    const request = { system, user, replySchema: briefReplySchema(question), maxCompletionTokens: briefReplyTokensMax };
    const startMs = clock.nowMs();
    const answer = await new Promise<LanguageModelResponse>((done) => model.ask({ ...request, ...limits }, done));
    const reply = answer.ok ? readBriefReply(answer.reply, question) : { error: answer.code };
    const action = 'error' in reply ? null : (reply.advice.choices[0]?.value ?? null);
    const isCure = cure === null ? action === null : action?.startsWith(cure) === true;
    const isRight = !('error' in reply) && isCure && (culprit === null || reply.blame.culprit !== undefined);
    scores.push({
      title,
      result: isRight ? 'right' : 'wrong',
      problem: 'error' in reply ? reply.error : null,
      isHarmful: action !== null && !isCure,
      timeMs: clock.nowMs() - startMs,
      tokens: (answer.promptTokens ?? 0) + (answer.completionTokens ?? 0),
    });
    // A server that does not answer in time would not answer the other briefs either.
    if (!answer.ok) break;
  }
  return scores;
}

/** Reads the menu from the brief's own lines. An action's value is its text, and only the culprit can be named. */
function questionOf(text: string, culprit: string | null): BriefQuestion {
  const menu = [...text.matchAll(/^(M\d+) (.*)$/gm)].map(([, id = '', does = '']) =>
    /^(wait|hand over)/.test(does)
      ? ({ id, action: 'wait', target: null, value: null } as const)
      : ({ id, action: 'playbook', target: { kind: 'cluster', id: '' }, value: does } as const),
  );
  const subjects =
    culprit === null
      ? []
      : [{ kind: 'workload', id: culprit } as const, { kind: 'instance', id: `${culprit}-1` } as const];
  return { incidentId: noIncident, menu, subjects, isPredicted: false, inspects: false };
}
