import type { DirectReply, InvestigationAnswer } from '../../../model/investigation/investigation.ts';
import { investigatorTexts as words } from '../../../model/messages/en/answers.ts';
import { t } from '../../../model/messages/language.ts';
import type { QueryContext } from '../../../views/query/query-context.ts';
import { sanitizeText } from '../../../views/query/sanitize.ts';
import { buildSituation } from '../../../views/situation/situation.ts';
import { findIncidentByReference, unknownNameText } from '../../tools/run-tool.ts';
import type { Intent } from '../intent.ts';
import { intents } from '../intents.ts';
import { isCommandWord, isOutageWord } from '../question-words.ts';
import { hasFreshInventory } from '../rule-based-answer.ts';
import type { QuestionSlots } from '../slots.ts';
import { type DirectAnswer, type LiveQueries, listText, type RecordQuery, unknownAnswer } from './query.ts';

const detailsMax = 10;

/** Null if the question is one for the investigator's tools, such as a diagnosis or logs. */
export function directReply(slots: QuestionSlots, context: QueryContext, live: LiveQueries | null): DirectReply | null {
  const { parts = [] } = slots;
  const replies = parts.map((part) => singleReply(part, context, live));
  if (!replies[0]) return singleReply(slots, context, live);
  const given = replies.filter((one) => one !== null);
  const answers = replies.map(
    (one, index) => one?.answer ?? t`Ask separately: ${sanitizeText(parts[index]!.question)}`,
  );
  return {
    understood: given.every(({ understood }) => understood),
    answer: [...new Set(answers)].join(' '),
    claims: [...new Map(given.flatMap(({ claims }) => claims).map((one) => [one.text, one])).values()],
    nextSteps: given.flatMap(({ nextSteps }) => nextSteps),
    sure: given.every(({ sure }) => sure === 'sure') ? 'sure' : 'unsure',
  };
}

function singleReply(slots: QuestionSlots, context: QueryContext, live: LiveQueries | null): DirectReply | null {
  const intent = intents.find(({ pattern, needs }) => pattern?.test(slots.text) && (!needs || needs(slots))) ?? null;
  const query = { ...context, ...slots };
  if (intent !== null && !intent.live && !intent.recorded) return null;
  // The journal alone still knows the incidents.
  if (
    live === null &&
    ['health', 'causes', 'since', 'timeline', 'crash-loops', 'next-step', 'incidents', 'forecast'].includes(
      intent?.name ?? '',
    )
  )
    return null;
  const refusal = refusalOf(intent, query);
  const found = refusal ?? intent!.recorded?.(query) ?? liveAnswer(intent!, query, live);
  if (found === null) return null;
  return {
    understood: refusal === null,
    // Quoted reasons bring their own full stop.
    answer: sanitizeText(found.answer.replace(/(?<!\.)\.(?=;|\.$)/g, '')),
    claims: (found.details ?? [])
      .slice(0, detailsMax)
      .map(({ from, id, text }) => ({ from, text: sanitizeText(text), evidence: [sanitizeText(id)], hearsay: false })),
    nextSteps: (found.nextSteps ?? []).map(({ text, command }) => ({ text: sanitizeText(text), command })),
    sure: found.isUnknown ? 'unsure' : 'sure',
  };
}

export function withDirectReply(answer: InvestigationAnswer, direct: DirectReply | null = null): InvestigationAnswer {
  if (direct === null) return answer;
  const claims = [...direct.claims, ...answer.claims.filter(({ from }) => from === 'model')];
  const causes = answer.causes.filter(({ by }) => by === 'model');
  return { ...answer, ...direct, claims, causes, foundNothing: [], wouldSettle: [] };
}

function liveAnswer(intent: Intent, query: RecordQuery, live: LiveQueries | null): DirectAnswer | null {
  const { inventory } = query;
  if (live === null || inventory === null)
    return unknownAnswer(t`I cannot tell: that needs a running agent that sees the cluster.`);
  const { status, explainPolicy, policyMatrix, simulated } = live;
  const situation = () => buildSituation({ ...query, status: status() });
  const found = intent.live!({ ...query, status, explainPolicy, policyMatrix, simulated, situation, inventory });
  return found === null || hasFreshInventory(query)
    ? found
    : { ...found, ...unknownAnswer(words.notReporting() + found.answer) };
}

function refusalOf(intent: Intent | null, query: RecordQuery): DirectAnswer | null {
  const { unclear, reference, text, backMs } = query;
  // "Is the site down?" asks about the whole application.
  const isAboutOutage = intent?.name === 'health' || intent?.name === 'impact';
  const isKnown = (word: string) =>
    (isAboutOutage && isOutageWord(word)) || (intent?.name === 'next-step' && isCommandWord(word));
  const unknownWords = query.unknownWords.filter((word) => !isKnown(word));
  if (intent !== null && unclear !== null)
    return unknownAnswer(
      unclear.candidates.length > 0
        ? words.ambiguous(unclear.candidates.join(', '))
        : unknownNameText(query, unclear.name),
    );
  if (reference !== null && findIncidentByReference(query, reference) === null)
    return unknownAnswer(words.unknown(reference, null));
  if (intent?.name !== 'forecast' && /\b(tomorrow|next (\d+ )?(week|day|hour)s?)\b|내일|모레|다음 ?[주달]/.test(text))
    return unknownAnswer(t`I cannot answer that for the future.`);
  const asksForPast = backMs !== null || /\b(was|were|did)\b/.test(text);
  if (intent !== null && unknownWords.length === 0)
    return intent.isPresentOnly && asksForPast
      ? unknownAnswer(t`I cannot answer that for the past, only for now.`)
      : null;
  const unknown = listText(
    unknownWords.map((word) => `"${word}"`),
    ', ',
    3,
  );
  return {
    ...unknownAnswer(
      unknown === ''
        ? t`I did not understand the question.`
        : t`I did not understand the question: I know nothing about ${unknown}.`,
    ),
    nextSteps: [
      {
        text: t`Ask why, why not, what if, who, where, how much, which most, what is allowed, or for example`,
        command: `homeostat ask '${t`what should I do?`}'`,
      },
    ],
  };
}
