import { widerPatchHelp } from '../../../model/patches/wider-repairs.ts';
import type { BriefQuestion } from '../../../model/plans/brief.ts';
import type { LanguageModelRequest } from '../../ports.ts';
import { type LlmOptions, type LlmSystemPrompts, systemPromptOf } from './options.ts';
import { briefReplySchema, briefReplyTokensMax, replyFields, stepsReplyTokensMax } from './reply.ts';

/** The one request to the model, without its deadline. */
export type ModelRequest = Omit<LanguageModelRequest, 'timeoutMs'> & { readonly question: BriefQuestion };

/**
 * Writes the request for a question. Its prompt and the schema of its reply grow only by what the question needs.
 * @param mayObject whether an entry of the menu would run unattended
 */
export function requestOf(
  options: Pick<LlmOptions, 'prompts' | 'language'>,
  question: BriefQuestion,
  text: Pick<LanguageModelRequest, 'user' | 'shorterUsers'>,
  mayObject = false,
): ModelRequest {
  const { menu, stepKinds = [], actions = [] } = question;
  const additions: readonly (readonly [isNeeded: boolean, prompt: keyof LlmSystemPrompts, ...fields: string[]])[] = [
    [true, 'plan', ...replyFields],
    [mayObject, 'objection', 'risk'],
    [menu.some(({ params }) => params), 'parameters', 'values'],
    [stepKinds.length > 0, 'steps', 'steps', 'mayLose'],
    [stepKinds.includes('action'), 'action', 'change'],
    [stepKinds.includes('patch'), 'patch'],
    [stepKinds.includes('command'), 'writing'],
  ];
  const needed = additions.filter(([isNeeded]) => isNeeded);
  const system = needed
    .map(([, prompt]) => systemPromptOf(options, prompt))
    .join('')
    .replace('{{actions}}', () => actions.join(', '))
    .replace('{{wider}}', () => widerPatchHelp);
  const replySchema = briefReplySchema(
    question,
    needed.flatMap(([, , ...fields]) => fields),
  );
  const maxCompletionTokens = stepKinds.length > 0 ? stepsReplyTokensMax : briefReplyTokensMax;
  return { system, ...text, replySchema, maxCompletionTokens, question };
}

/** Stands in for the brief where the model can only explain, from the facts that were read for it. */
export const explanationText = {
  user: 'There is no menu, so give no choices. Find the cause from the facts, say in "harmful" what you have ruled out, with "" as the entry, and say in "fix" what the operator should do.\n',
};
