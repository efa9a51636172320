import { sanitizeLlmText } from '../../../model/investigation/reply-json.ts';
import type { MenuChoice } from '../../../model/plans/brief.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { isSameChoice } from '../../guard/menu-choices.ts';
import { redactText } from '../../knowledge/redact.ts';
import type { PlaceholderReading } from '../proposals/draft-form.ts';
import { actionsChosenIn, describeChoices } from './advice.ts';
import { briefReplySchema, readBriefReply } from './reply.ts';

const explanationCharsMax = 600;

type Entries = readonly (MenuChoice & { readonly id: string })[];

/** The model has seen no name, so it is asked for no culprit. Nor may it rule anything out. */
export const placeholderReplySchema = (entries: Entries) =>
  briefReplySchema({ menu: entries }, ['harmed', 'cause', 'choices']);

/**
 * Reads a reply without looking at the cluster, so that `homeostat replay` can read a recorded one again.
 * @param rulesChoice the id of the rules' entry, if the model was asked only which of their plans it prefers
 */
export function readPlaceholderReply(
  text: string,
  rulesChoice: string | undefined,
  entries: Entries,
): PlaceholderReading | { readonly error: string; readonly why: Statement } {
  // This brief has no counts of work, so the model's choices stand whether or not it sees harm.
  const reply = readBriefReply(text, { menu: entries, subjects: [], isPredicted: true });
  if ('error' in reply) return { ...reply, why: statement('draft-reply-invalid', reply) };
  const explanation = sanitizeLlmText(redactText(reply.cause)).slice(0, explanationCharsMax);
  const isPreference = rulesChoice !== undefined;
  const choices = actionsChosenIn(reply.advice).slice(0, isPreference ? 1 : undefined);
  const [first] = choices;
  if (first === undefined) {
    const why = isPreference ? statement('adviser-prefers-none') : statement('draft-empty', { reason: explanation });
    return { result: 'ignored', why, explanation };
  }
  const why = describeChoices(choices);
  const agrees = entries.some((entry) => entry.id === rulesChoice && isSameChoice(entry, first));
  return agrees ? { result: 'agreed', why, explanation } : { result: 'used', why, explanation, choices };
}
