import { type ActionName, actionCatalogue } from '../../model/actions.ts';
import { type EntityKind, type EntityRef, entityKey } from '../../model/entity.ts';
import { wellKnownMetric } from '../../model/telemetry/metrics.ts';
import {
  isCommonWord,
  isInNamespace,
  isNamespace,
  resolveEntityName,
  similarEntityIds,
} from '../../views/query/names.ts';
import type { QueryContext } from '../../views/query/query-context.ts';
import { correctedWord, isQuestionWord, unknownKoreanSubject } from './question-words.ts';
import { actionWords, kindWords, loanWords, meaningOf, metricWords, paraphrases } from './vocabulary.ts';

/** What a question mentions, whatever it asks about it. */
export interface QuestionSlots {
  /** In lower case, without courtesies and contractions, and with `@` for each name. */
  readonly text: string;
  readonly entities: readonly EntityRef[];
  /** Every word that could be a name, with the entities that have it. */
  readonly names: ReadonlyMap<string, readonly EntityRef[]>;
  readonly namespace: string | null;
  /** An incident's or a decision's id. */
  readonly reference: string | null;
  readonly actions: readonly ActionName[] | null;
  readonly metrics: readonly string[] | null;
  readonly kind: EntityKind | null;
  /** How far back the question looks. */
  readonly backMs: number | null;
  /** A name that matches no entity, or several. */
  readonly unclear: { readonly name: string; readonly candidates: readonly string[] } | null;
  /** Words that mean nothing here. An answer that ignored them might answer another question. */
  readonly unknownWords: readonly string[];
  /** The single questions of a compound one. */
  readonly parts?: readonly (QuestionSlots & { readonly question: string })[];
}

const beforeName =
  /\b(of|is|does|did|has|on|for|if|restart|scale|bounce|stop|lose|back|rollback|deployed|owns|^is the|^where is the) $/i;

const opener = String.raw`(?:(?:what|who|where|how)s?|which|when|why|is|are|can|should|did|does|do|will)\b`;
// A closing "and when?" has no subject of its own.
const clauseBreak = new RegExp(String.raw`(?:[,?]? and|[,?;]) (?=${opener})(?!when\W*$)`, 'i');
const startsQuestion = new RegExp(String.raw`^${opener}(?!.*\bif\b)`, 'i');

/** @param before what "it" stands for */
export function readSlots(question: string, context: QueryContext, before: EntityRef | null): QuestionSlots {
  const whole = readClause(question, context, before);
  const clauses = question.split(clauseBreak);
  if (clauses.length < 2 || !startsQuestion.test(clauses[0]!)) return whole;
  let subject = before;
  const parts = clauses.map((clause) => {
    const part = readClause(clause, context, subject);
    subject = part.entities[0] ?? subject;
    return { ...part, question: clause };
  });
  return { ...whole, parts };
}

function readClause(question: string, context: QueryContext, before: EntityRef | null): QuestionSlots {
  const { inventory } = context;
  const exists = (name: string) => entitiesNamed(name, context, null).length > 0;
  // "node 7" and "node7" mean node-7, but "worker 5 minutes ago" does not mean worker-5.
  const plain = plainForm(question).replace(
    /(?<![\w/-])([a-z]+) ?(\d+)\b(?![.%-]| ?(?:[smhd]\b|sec|min|hour|hr|day|week|times|more|replica|pod|instance|[분시일개대]))/gi,
    (typed, name, number) => (!exists(typed) && exists(`${name}-${number}`) ? `${name}-${number}` : typed),
  );
  const namespace = namespaceNamedIn(plain, context);
  const names = new Map(plain.match(nameToken)?.map((name) => [name, entitiesNamed(name, context, namespace)]));
  const entities = new Map<string, EntityRef>();
  const [references, exact, unknownWords]: [string[], string[], string[]] = [[], [], []];
  const unclear: NonNullable<QuestionSlots['unclear']>[] = [];
  if (namespace !== null && inventory && !isNamespace(inventory, namespace))
    unclear.push({ name: namespace, candidates: [] });
  const text = plain.replace(nameToken, (name, at: number) => {
    const word = name.toLowerCase();
    if (/^(inc|d)-\d+$/.test(word)) return references.push(name.toUpperCase()) ? '@' : '';
    if (word.includes('.') && (wellKnownMetric(word) || Object.hasOwn(actionCatalogue, word))) exact.push(word);
    if (exact.includes(word) || /^\d+\w{0,3}$/.test(word)) return word;
    if (name === namespace && /\b(in|the|namespace|n) '?$/.test(plain.slice(0, at))) return 'namespace';
    const found = names.get(name) ?? [];
    // A workload named `events` or `version` must not capture every question with that word.
    const isName =
      !isQuestionWord(word) ||
      beforeName.test(plain.slice(0, at)) ||
      /^ (pods?|replicas?|instances?|status)\b|^ ?\p{Script=Hangul}/u.test(plain.slice(at + name.length));
    if (found.length === 0 || !isName) {
      if (isQuestionWord(word)) return word;
      if (
        /^[a-z].*-\d+$/.test(word) ||
        (inventory && !isCommonWord(word) && similarEntityIds(inventory, name).length > 0)
      )
        return unclear.push({ name, candidates: [] }) ? '@' : '';
      const corrected = correctedWord(word);
      if (corrected !== undefined) return corrected;
      unknownWords.push(name);
      return word;
    }
    if (found.length > 1) unclear.push({ name, candidates: found.map(entityKey) });
    entities.set(entityKey(found[0]!), found[0]!);
    return '@';
  });
  if (entities.size === 0) unknownWords.push(...unknownKoreanSubject(text));
  const refersBack =
    before !== null &&
    entities.size === 0 &&
    /(?<!^is )\b(it|its|them|they|their)\b|^is it (still )?\w+$|그거|그것|거기/.test(text);
  const [actions, metrics] = [exact.filter((one) => !wellKnownMetric(one)), exact.filter(wellKnownMetric)];
  return {
    text: refersBack ? text.replace(/^(where \w+) (it|they)\b/, '$1 @') : text,
    entities: refersBack ? [before] : [...entities.values()],
    names,
    namespace,
    reference: references[0] ?? null,
    actions: actions.length > 0 ? (actions as ActionName[]) : meaningOf(actionWords, text),
    metrics: metrics.length > 0 ? metrics : meaningOf(metricWords, text),
    kind: meaningOf(kindWords, /\b(?:which|what|many) (\w+)/.exec(text)?.[1] ?? '') ?? meaningOf(kindWords, text),
    backMs: periodOf(text),
    unclear: unclear[0] ?? null,
    unknownWords,
  };
}

function plainForm(question: string): string {
  const latinized = Object.entries(loanWords).reduce(
    (text, [hangul, latin]) => text.replaceAll(hangul, latin),
    question,
  );
  return paraphrases
    .reduce((text, [typed, plain]) => text.replace(typed, plain), latinized)
    .replaceAll('’', "'")
    .replace(/\b(can'?t|cannot)\b/gi, 'can not')
    .replace(/\bwon'?t\b/gi, 'will not')
    .replace(/\b(did|does|do|is|are|was|were|has|have|had|would|could|should)n'?t\b/gi, '$1 not')
    .replace(/\b(what|who|where|how|that|there|why|when)'?s\b|\b(it)'s\b/gi, '$1$2 is')
    .replace(/'(s|re|ve|ll|d|m)\b|[`"?!]|\bplease\b|\b(right now|currently|at the moment)\b|\.\s*$/gi, '')
    .replace(
      /^\W*((hey|hi|ok|so|and|but|homeostat|(can|could) you (?=tell|show|list|check)|tell me|do you know)\b[\s,]*)+/i,
      '',
    )
    .replace(/\s+/g, ' ')
    .trim();
}

const minutesOfUnit: Readonly<Record<string, number>> = {
  s: 1 / 60,
  m: 1,
  분: 1,
  h: 60,
  시: 60,
  d: 1_440,
  일: 1_440,
  w: 10_080,
};
const amounts: Readonly<Record<string, number>> = {
  two: 2,
  three: 3,
  few: 5,
  five: 5,
  ten: 10,
  fifteen: 15,
  twenty: 20,
  thirty: 30,
  half: 0.5,
};

function periodOf(text: string): number | null {
  const [, amount, unit] =
    /(\d+(?:\.\d+)?) ?((?:s|secs?|seconds?|m|mins?|minutes?|h|hrs?|hours?|d|days?|weeks?)\b|분|시간|일)/.exec(text) ??
    /\b(?!per|many)(\w+)(?<!\bmany) (?:(?<=half )an )?(minute|hour|day|week)s?\b/.exec(text) ??
    [];
  if (amount !== undefined)
    return (Number(amount) || Number(amounts[amount]) || 1) * minutesOfUnit[unit![0]!]! * 60_000;
  if (/\byesterday\b|어제/.test(text)) return 48 * 3_600_000;
  return /\b(today|tonight|overnight|last night|this morning)\b|오늘|밤사이/.test(text) ? 24 * 3_600_000 : null;
}

/** Names are told by their Latin letters and digits, because Korean attaches particles to them without a space. */
const nameToken = /[A-Za-z0-9](?:[\w./:#-]*\w)?/g;

/** The namespace that bounds a question. One that is called a namespace does so even if the agent sees nothing in it. */
function namespaceNamedIn(question: string, { inventory }: QueryContext): string | null {
  if (inventory === null) return null;
  const tokens = (question.match(nameToken) ?? []).filter((token) => token !== 'the');
  const beside = (offset: number, words: readonly string[]) =>
    tokens.filter((_, index) => words.includes(tokens[index + offset]?.toLowerCase() ?? ''));
  const placed = beside(-1, ['in', 'n']);
  const called = [...beside(1, ['namespace']).filter((name) => placed.includes(name)), ...beside(-1, ['namespace'])];
  return (
    [...called, ...placed].find((name) => isNamespace(inventory, name)) ??
    called.find((name) => !isCommonWord(name) && !isQuestionWord(name.toLowerCase())) ??
    null
  );
}

function entitiesNamed(name: string, context: QueryContext, namespace: string | null): EntityRef[] {
  const forms = [...new Set([name, name.toLowerCase(), name.toLowerCase().replace(/s$/, '')])];
  const all = forms.map((form) => resolveEntityName(context, form)).find(({ length }) => length > 0) ?? [];
  return all.filter((entity) => namespace === null || entity.kind === 'node' || isInNamespace(entity, namespace));
}
