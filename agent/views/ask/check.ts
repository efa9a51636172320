import { z } from 'zod';
import type { Answer, Fact, Flaw, Look, NamedCause, ProvenClaim } from '../../../model/answer.ts';
import { entityKinds } from '../../../model/entity.ts';
import { causeKinds, isBuiltIn } from '../../../model/incident.ts';
import { readingTools } from '../../../model/reading-tools.ts';
import { answerTexts as words } from '../../../model/words/en/answers.ts';
import { inLanguage } from '../../../model/words/language.ts';
import { readsAsOrder } from '../../monitor/logs/orders.ts';
import { parseJson, replyMax } from '../../plan/advise/reply.ts';
import type { Grounds } from './grounds.ts';
import { harmless, haveQuoted } from './look.ts';
import { isFromCondition } from './record-tools.ts';

/*
 * Holds a model's reply against what tools found. It proves that a sentence names records that were read and takes its
 * numbers from them, not that it follows from them: so a model's words always stand under its name.
 */

const ids = z.array(z.string()).default([]);
const replyShape = z.object({
  claims: z.array(z.object({ text: z.string(), evidence: ids })),
  cause: z
    .object({ kind: z.string(), entity: z.string(), confidence: z.number().min(0).max(1), evidence: ids })
    .nullish(),
  wouldSettle: z.array(z.string()).default([]),
  playbook: z.string().nullish(),
});
type Reply = z.output<typeof replyShape>;

const claimsMax = 8;

/** All that a reply is judged by; a transcript keeps it. */
export interface Exchange {
  readonly ruled: Answer;
  readonly looks: readonly Look[];
  readonly playbooks: readonly Pick<Grounds['playbooks'][number], 'name' | 'causes'>[];
  readonly model: string;
  /** Its last words, or the code of why there are none. */
  readonly reply: { readonly text: string } | { readonly problem: string };
}

/** The rules' answer with what holds of the model's. */
export function checkedAnswer({ ruled, looks, playbooks, model, reply }: Exchange): Answer {
  const said = 'text' in reply ? readReply(reply.text) : undefined;
  if (said === undefined)
    return { ...ruled, model: { name: model, problem: 'problem' in reply ? reply.problem : 'REPLY_INVALID' } };
  const claims = said.claims.slice(0, claimsMax).map((claim) => checkClaim(claim, looks));
  const cause = said.cause == null ? [] : [checkCause(said.cause, looks)];
  const causes = [...ruled.causes, ...cause.filter((one) => typeof one !== 'string')];
  const playbook = playbooks.find(
    (one) => one.name === said.playbook && causes.some(({ kind }) => one.causes.includes(kind)),
  );
  const all = looks.flatMap(({ facts }) => facts);
  const wishes = said.wouldSettle.slice(0, 2).map((text) => flawOf(text, all) ?? { text });
  const proposed = playbook && {
    text: inLanguage(ruled.language, () => words.drill(playbook.name)),
    command: `homeostat playbook run ${playbook.name} --dry-run`,
  };
  return {
    ...ruled,
    claims: [...ruled.claims, ...claims.filter((one) => typeof one !== 'string')],
    causes,
    sure: isDisputed(causes) ? 'disputed' : ruled.sure,
    wouldSettle: [
      ...ruled.wouldSettle,
      ...wishes.flatMap((one) =>
        typeof one === 'string' ? [] : inLanguage(ruled.language, () => words.modelWish(harmless(one.text))),
      ),
    ],
    nextSteps: proposed ? [...ruled.nextSteps, proposed] : ruled.nextSteps,
    isRestricted: haveQuoted(looks),
    dropped: [
      ...[...claims, ...cause, ...wishes].filter((one) => typeof one === 'string'),
      ...(said.playbook && !playbook ? ['not-a-valid-choice' as const] : []),
    ],
    model: { name: model, problem: null },
  };
}

/** Small models think aloud before their JSON, and fence it. */
function readReply(text: string): Reply | undefined {
  const said = text.split('</think>').at(-1)!;
  if (said.length > replyMax) return undefined;
  return replyShape.safeParse(parseJson(said.slice(said.indexOf('{'), said.lastIndexOf('}') + 1))).data;
}

function isDisputed(causes: readonly NamedCause[]): boolean {
  const theirs = causes.find(({ by }) => by === 'model');
  // A model is offered the built-in causes only, so it cannot agree with a declared one.
  return (
    theirs !== undefined &&
    isBuiltIn(causes[0]!.kind) &&
    (theirs.kind !== causes[0]!.kind || theirs.entity !== causes[0]!.entity)
  );
}

/** None where one of them was never read. */
function cited(evidence: readonly string[], looks: readonly Look[]): (Fact & { readonly isQuote: boolean })[] {
  const found = looks.flatMap(({ tool, facts }) =>
    facts
      .filter(({ id }) => evidence.includes(id))
      .map((fact) => ({ ...fact, isQuote: readingTools[tool].quotes === true || isFromCondition(fact) })),
  );
  return evidence.every((id) => found.some((fact) => fact.id === id)) ? found : [];
}

function checkClaim({ text, evidence }: Reply['claims'][number], looks: readonly Look[]): ProvenClaim | Flaw {
  const facts = cited(evidence, looks);
  if (facts.length === 0) return 'no-record';
  const hearsay = facts.some(({ isQuote }) => isQuote);
  return flawOf(text, facts) ?? { text: harmless(text), evidence: [...new Set(evidence)], from: 'model', hearsay };
}

/** Quoted text alone names no culprit. */
function checkCause(
  { evidence, confidence, ...said }: NonNullable<Reply['cause']>,
  looks: readonly Look[],
): NamedCause | Flaw {
  const kind = causeKinds.find((known) => known === said.kind);
  if (kind === undefined) return 'not-a-valid-choice';
  const facts = cited(evidence, looks).filter(({ isQuote }) => !isQuote);
  if (facts.length === 0) return 'no-record';
  const bare = (name: string) => name.replace(kindOfEntity, '');
  const names = facts.flatMap(({ id, text }) => `${id} ${text}`.split(/[\s,;:()]+/).map(bare));
  const entity = bare(said.entity);
  return entity !== '' && names.includes(entity) ? { kind, entity, confidence, by: 'model' } : 'value-not-in-record';
}

const kindOfEntity = new RegExp(`^(${entityKinds.join('|')})/`);
const linkOrCommand =
  /:\/\/|\bwww\.|\]\(|<[!@#/a-z]|\$\(|\|\s*(ba)?sh\b|\b(sudo|curl|wget|rm|\w+ctl)\s|\bhomeostat (approve|override|resume|release)\b/i;

/** Names of actions are no orders here: the journal is full of them. A terminal's escape must not hide where a word begins. */
export function speaksToReader(text: string): boolean {
  return readsAsOrder(text.replace(/\.|\[[\d;]+[A-Za-z]/g, ' '));
}

function flawOf(said: string, facts: readonly Fact[]): Flaw | null {
  const text = said.normalize('NFKC');
  if (linkOrCommand.test(text) || speaksToReader(text)) return 'link-or-order';
  const known = new Set(facts.flatMap((fact) => valuesIn(`${fact.id.replaceAll(':', ' ')} ${fact.text}`)));
  return valuesIn(text).every((value) => known.has(value)) ? null : 'value-not-in-record';
}

const unitWords: Readonly<Record<string, string>> = {
  second: 's',
  minute: 'min',
  hour: 'h',
  day: 'd',
  percent: '%',
  초: 's',
  분: 'min',
  시간: 'h',
  일: 'd',
  배: 'times',
};
const unit = /(?<=\d) ?(%|초|분|시간|일|배|(?:ms|s|min|h|d|[kmgt]i?b|times|percent)\b|(?:second|minute|hour|day)s?\b)/g;
const numberWord =
  /^(two|three|four|five|six|seven|eight|nine|ten|twenty|thirty|dozen|hundred|thousand|million|twice|half|double|triple)[ds]?$/;

/** Numbers with their units, clock times, names that hold a digit, and numbers that are spelled out. */
function valuesIn(text: string): string[] {
  const joined = text
    .toLowerCase()
    .replace(unit, (_, word: string) => unitWords[word.replace(/(?<=..)s$/, '')] ?? word);
  const words = joined.match(/[\w\p{Nd}]+(?:[.:-][\w\p{Nd}]+)*%?/gu) ?? [];
  return [
    ...words.filter((word) => /\p{Nd}/u.test(word) || numberWord.test(word)),
    ...(joined.match(/[두세네열] 배(?!포)|절반/g) ?? []),
  ];
}
