import type { InvestigationAnswer, InvestigationProgress } from '../model/investigation/investigation.ts';
import { investigatorTexts } from '../model/messages/en/answers.ts';
import { inLanguage } from '../model/messages/language.ts';
import {
  type AnswerPart,
  type AnswerRow,
  answerClaimSections,
  answerLanguage,
  answerRowText,
  newAnswerParts,
  toolCallProgressText,
  toolsUsedText,
} from '../views/answers/answer-parts.ts';
import type { AskRequest, Investigator } from '../views/answers/investigator.ts';
import { typedCommand } from '../views/usable-commands.ts';
import { type ChatMessage, textChatMessage } from './message.ts';
import { writtenForChat } from './written-message.ts';

/** The two ways to reply to a question: publicly, or only to the user who asked. */
export interface ReplyChannels {
  toAll(message: ChatMessage): Promise<void>;
  toAsker(message: ChatMessage): Promise<void>;
}

/** Maximum tool calls reported as progress, since each report is a separate chat message. */
const toolCallsShownMax = 3;

/** `→` marks what to send in chat, and `$` what needs a shell. */
function rowText(row: AnswerRow): string {
  const typed = row.command && typedCommand(row.command, 'chat');
  return typed ? `${answerRowText({ ...row, command: '' })}  → ${typed}` : answerRowText(row);
}

export function answerSectionsMessage(title: string, parts: readonly AnswerPart[]): ChatMessage {
  const written = parts.flatMap((part) => part.written ?? []);
  return {
    ...textChatMessage(title),
    ...(written.length > 0 && { written: writtenForChat(written, 'homeostat ask') }),
    lists: parts.flatMap(({ heading, rows }) => (rows.length === 0 ? [] : { heading, items: rows.map(rowText) })),
  };
}

/**
 * Answers a question in a public channel. The rule-based answer is posted at once, and the LLM's answer when it is
 * ready. Quoted text such as log lines is sent privately to the user who asked, and so is any LLM answer based on it.
 */
export async function investigateInChat(
  investigator: Investigator,
  request: AskRequest,
  channels: ReplyChannels,
): Promise<void> {
  const language = answerLanguage(request.text);
  let sending = Promise.resolve();
  const send = (way: keyof ReplyChannels, message: ChatMessage) => {
    sending = sending.then(() => channels[way](message));
  };
  const toolsUsed: Record<string, string[]> = { rules: [], model: [] };
  let ruleAnswer: InvestigationAnswer | null = null;
  await investigator.ask(request, (progress: InvestigationProgress) => {
    if (progress.type === 'look') {
      const count = toolsUsed[progress.by]!.push(progress.tool);
      if (progress.by === 'model' && count <= toolCallsShownMax)
        send('toAsker', textChatMessage(toolCallProgressText(progress, language)));
      return;
    }
    const { answer } = progress;
    if (ruleAnswer !== null) {
      send(
        answer.isRestricted ? 'toAsker' : 'toAll',
        answerSectionsMessage(`${answer.model?.name} (${answer.id})`, newAnswerParts(ruleAnswer, answer)),
      );
      return;
    }
    ruleAnswer = answer;
    const { quoted = [], open = [] } = Object.groupBy(answer.claims, ({ hearsay }) => (hearsay ? 'quoted' : 'open'));
    const lines = toolsUsed.rules!.length > 1 ? [toolsUsedText(toolsUsed.rules!.join(', '), language)] : [];
    send('toAll', {
      ...answerSectionsMessage(answer.answer, newAnswerParts(null, { ...answer, claims: open })),
      lines,
    });
    if (quoted.length > 0)
      send(
        'toAsker',
        answerSectionsMessage(
          inLanguage(language, investigatorTexts.privateReply),
          answerClaimSections({ language, claims: quoted }),
        ),
      );
  });
  await sending;
}
