import { type BriefReply, readBriefReply } from '../../agent/plan/model/reply.ts';
import { displayable } from '../../agent/plan/model/words.ts';
import type { LanguageModelResponse } from '../../agent/ports.ts';
import type { InvestigationReport } from '../../model/investigation/investigated-draft.ts';
import type { InvestigationToolCall } from '../../model/investigation/investigation.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import type { BriefQuestion } from '../../model/plans/brief.ts';

/** What operators are shown of the model's reply to a brief. Null if the reply is not valid. */
export function reportOfBriefReply(
  answer: LanguageModelResponse,
  question: BriefQuestion,
  briefText: string,
): InvestigationReport | null {
  const reply = answer.ok ? readBriefReply(answer.reply, question) : null;
  if (reply === null || 'error' in reply) return null;
  const doesOf = (id: string): string => {
    const does = question.menu.find((entry) => entry.id === id)?.does;
    return does === undefined ? id : renderStatement(does);
  };
  return {
    // Pages and cards show the cause, and an approver must read the risk.
    cause: [reply.cause, reply.risk].filter(Boolean).map(displayable).join(' '),
    evidence: citedLines(reply, briefText),
    ruledOut: reply.harmful.map(({ id, why }) => displayable([doesOf(id), why].filter(Boolean).join(': '))),
    nextSteps: reply.fix === '' ? [] : [displayable(reply.fix)],
    change: null,
    inspects: question.inspects,
    ...(reply.culprit && { culprit: reply.culprit }),
  };
}

/** The cited lines as the brief has them. A number that no line has is dropped. */
function citedLines({ lines }: BriefReply, briefText: string): string[] {
  const all = briefText.split('\n').map((line) => line.trim());
  return [...new Set(lines)].flatMap((number) => {
    const label = `[${number}] `;
    return all.find((line) => line.startsWith(label))?.slice(label.length) ?? [];
  });
}

/** A brief in the form of the transcripts, which record what the model was sent. */
export function briefAsToolResult(briefText: string): InvestigationToolCall {
  const facts = briefText.split('\n').flatMap((text) => (text === '' ? [] : { id: 'brief', text }));
  return { by: 'rules', tool: 'incidents', about: 'brief', facts, leftOut: 0, problem: null };
}
