import { t } from '../../../model/messages/language.ts';
import { answerReplication } from './cluster-facts.ts';
import { answerChanges } from './history.ts';
import { type DirectAnswer, type LiveQuery, listText, unknownAnswer } from './query.ts';
import { answerIncidents, answerNextStep, causeDetails } from './state.ts';

/* Answers about the situation as a whole, where naming one incident would hide the others. */

const titlesOf = (items: readonly { readonly title: string }[]) =>
  listText(
    items.map(({ title }) => title),
    '; ',
  );

/** The guard's verdict on an action says nothing about leaving it undone. */
export function answerInaction(query: LiveQuery): DirectAnswer {
  const { impacts, causes, headline } = query.situation();
  const open = titlesOf([...impacts, ...causes]);
  if (open === '') return unknownAnswer(t`I cannot tell: ${headline}.`);
  return { ...answerNextStep(query), answer: t`If nothing is done, this stays unresolved: ${open}.` };
}

/** Null if there is one cause at most, which gets the full analysis. */
export function answerCauses(query: LiveQuery): DirectAnswer | null {
  const { causes, headline } = query.situation();
  if (causes.length < 2) return null;
  return {
    answer: t`${headline}; ${causes.length} faults are open: ${titlesOf(causes)}.`,
    details: causeDetails(causes),
  };
}

export function answerWrites(query: LiveQuery): DirectAnswer | null {
  const rejected = query.situation().impacts.filter(({ kind }) => kind === 'writes-rejected');
  if (rejected.length === 0 && query.text.startsWith('why')) return null;
  const quorum = answerReplication(query);
  return { ...quorum, answer: `${titlesOf(rejected) || t`No rejected writes are known`}; ${quorum.answer}` };
}

export function answerTimeline(query: LiveQuery): DirectAnswer {
  // "An hour ago" means about then, so it includes what came shortly before.
  const period = /\bago\b/.test(query.text) ? { ...query, backMs: query.backMs! * 2 } : query;
  const parts = [answerIncidents(period), answerChanges(period)];
  return {
    answer: parts.map(({ answer }) => answer).join(' '),
    details: parts.flatMap(({ details }) => details ?? []),
  };
}
