import { z } from 'zod';
import type { ProposalRefusal } from '../../agent/plan/proposals/refusal.ts';
import { inLanguage } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { sanitizeText } from '../../views/query/sanitize.ts';
import type { LlmConversation } from '../llm/turns.ts';

type Tool = LlmConversation['tool'];

const texts = (description: string) => ({ type: 'array', items: { type: 'string' }, description });
const means =
  'check: whether the guard would accept a draft, or why not; changes nothing. Give steps, or object and set';

/**
 * Adds `check` to the model's one tool.
 * @param check takes the change as the fields of a reply, not yet validated
 */
export function withCheck(tool: Tool, check: (change: object) => Promise<string>): Tool {
  const properties = tool.schema.properties as { readonly tool: { enum: string[]; description: string } };
  const { enum: names, description } = properties.tool;
  return {
    ...tool,
    schema: {
      ...tool.schema,
      properties: {
        ...properties,
        tool: { type: 'string', enum: [...names, 'check'], description: `${description}\n${means}` },
        steps: texts('moves, as in the answer'),
        set: texts('FIELD=VALUE of a patch'),
      },
    },
    read(name, args, bytesMax) {
      const { tool: chosen, steps, object, set } = z.record(z.string(), z.unknown()).catch({}).parse(args);
      if (name !== 'check' && chosen !== 'check') return tool.read(name, args, bytesMax);
      return check({ steps, ...(Boolean(object) && { patch: { object, set } }) });
    },
  };
}

/** The limits that only delay a draft are left out, since they read like a refusal. */
export function checkResult(refusal: ProposalRefusal | null): object {
  if (refusal === null) return { accepted: true };
  const { code, message } = refusal;
  if (code === 'DRAFT_WAITING')
    return { accepted: true, next: 'You may draft it as it is. It is proposed once a temporary limit has passed.' };
  return {
    accepted: false,
    code,
    why: sanitizeText(inLanguage('en', () => renderStatement(message))),
    ...(code === 'DRAFT_DENIED' && { next: 'Do not draft it. If it is still the cure, put it in nextSteps.' }),
  };
}
