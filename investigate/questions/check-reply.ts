import { looksLikePromptInjection } from '../../agent/monitor/logs/prompt-injection.ts';
import { entityKinds } from '../../model/entity.ts';
import { causeKinds, isBuiltInCause } from '../../model/incident.ts';
import type {
  CitedSentence,
  InvestigationAnswer,
  InvestigationCause,
  InvestigationToolCall,
  SentenceRejection,
  ToolFact,
} from '../../model/investigation/investigation.ts';
import { investigatorTexts as tokens } from '../../model/messages/en/answers.ts';
import { inLanguage } from '../../model/messages/language.ts';
import type { LlmExchange } from '../../views/answers/investigator.ts';
import { sanitizeText } from '../../views/query/sanitize.ts';
import { isEngineReportedProblemFact } from '../tools/record-tools.ts';
import { hasQuotedText, isQuotedFact } from '../tools/run-tool.ts';
import { type InvestigatorReply, parseInvestigatorReply } from './reply.ts';

/*
 * Maximum number of sentences taken from an LLM reply. Each must cite tool results and take its numbers from them. That
 * does not prove it true, so LLM text is always labelled with the model's name.
 */

const claimsMax = 8;

/** The rule-based answer, extended with the parts of the LLM reply that pass the checks. */
export function mergeValidatedLlmReply({ ruled, looks, playbooks, model, reply }: LlmExchange): InvestigationAnswer {
  if ('problem' in reply) {
    // The LLM server's error message may repeat the prompt. If the prompt contained logs, only users who may read logs
    // may see this answer.
    const isRestricted = reply.reason === undefined ? ruled.isRestricted : hasQuotedText(looks);
    return { ...ruled, isRestricted, model: { name: model, ...reply } };
  }
  const parsed = parseInvestigatorReply(reply.text);
  if (parsed === undefined) return { ...ruled, model: { name: model, problem: 'REPLY_INVALID' } };
  const claims = withoutDanglingClaims(
    parsed.claims.slice(0, claimsMax).map((claim) => checkClaim(claim, looks, ruled)),
  );
  const cause = parsed.cause == null ? [] : [checkCause(parsed.cause, looks)];
  const causes = [...ruled.causes, ...cause.filter((one) => typeof one !== 'string')];
  const playbook = playbooks.find(
    (one) => one.name === parsed.playbook && causes.some(({ kind }) => one.causes.includes(kind)),
  );
  const all = looks.flatMap(({ facts }) => facts);
  const suggestedChecks = parsed.wouldSettle.slice(0, 2).map((text) => flawOf(text, all) ?? { text });
  const proposed = playbook && {
    text: inLanguage(ruled.language, () => tokens.drill(playbook.name)),
    command: `homeostat playbook run ${playbook.name} --dry-run`,
  };
  return {
    ...ruled,
    claims: [...ruled.claims, ...claims.filter((one) => typeof one !== 'string')],
    causes,
    sure: isDisputed(causes) ? 'disputed' : ruled.sure,
    wouldSettle: [
      ...ruled.wouldSettle,
      ...suggestedChecks.flatMap((one) =>
        typeof one === 'string' ? [] : inLanguage(ruled.language, () => tokens.modelSuggestion(sanitizeText(one.text))),
      ),
    ],
    nextSteps: proposed ? [...ruled.nextSteps, proposed] : ruled.nextSteps,
    isRestricted: hasQuotedText(looks),
    dropped: [
      ...[...claims, ...cause, ...suggestedChecks].filter((one) => typeof one === 'string'),
      ...(parsed.playbook && !playbook ? ['not-a-valid-choice' as const] : []),
    ],
    model: { name: model, problem: null },
  };
}

const refersBack =
  /^((that|this|these|those|it|its|they|their|such|so|therefore|thus|hence|also|however|as a result|because of (this|that)|the (same|former|latter))\b|(그|이|해당|이것[은이]|그것[은이]|이는|따라서|그래서|그러므로) )/i;

/** A sentence that begins by referring to a dropped one would seem to refer to something else, or to nothing. */
function withoutDanglingClaims(
  claims: readonly (CitedSentence | SentenceRejection)[],
): (CitedSentence | SentenceRejection)[] {
  const kept: (CitedSentence | SentenceRejection)[] = [];
  for (const claim of claims) {
    const dangles = typeof claim !== 'string' && typeof kept.at(-1) === 'string' && refersBack.test(claim.text);
    kept.push(dangles ? 'refers-to-dropped' : claim);
  }
  return kept;
}

function isDisputed(causes: readonly InvestigationCause[]): boolean {
  const modelCause = causes.find(({ by }) => by === 'model');
  // Disagreement counts only if the rule-based cause is a built-in one, because the LLM cannot name user-defined
  // causes.
  return (
    modelCause !== undefined &&
    isBuiltInCause(causes[0]!.kind) &&
    (modelCause.kind !== causes[0]!.kind || modelCause.entity !== causes[0]!.entity)
  );
}

/** The facts with the cited ids; empty if any id is missing from the tool results. */
function citedFacts(
  evidence: readonly string[],
  toolResults: readonly InvestigationToolCall[],
): (ToolFact & { readonly isQuote: boolean })[] {
  const found = toolResults.flatMap(({ tool, facts }) =>
    facts
      .filter(({ id }) => evidence.includes(id))
      .map((fact) => ({
        ...fact,
        isQuote: isQuotedFact(tool, fact) || isEngineReportedProblemFact(fact),
      })),
  );
  return evidence.every((id) => found.some((fact) => fact.id === id)) ? found : [];
}

function checkClaim(
  claim: InvestigatorReply['claims'][number],
  toolResults: readonly InvestigationToolCall[],
  ruleAnswer: InvestigationAnswer,
): CitedSentence | SentenceRejection {
  const { text, evidence } = claim;
  const facts = citedFacts(evidence, toolResults);
  if (facts.length === 0) return 'no-record';
  const hearsay = facts.some(({ isQuote }) => isQuote);
  // Allow the LLM to repeat numbers from the rule-based answer, such as durations, although they appear in no tool
  // result. Entity names get no such exception.
  const measured = valuesIn(ruleAnswer.answer).filter((value) => /^\d/.test(value));
  return (
    flawOf(text, facts, measured) ?? {
      text: sanitizeText(text),
      evidence: [...new Set(evidence)],
      from: 'model',
      hearsay,
    }
  );
}

/** Checks the cause that the model names. A spec is evidence about its own object; other quoted text, such as logs, is none. */
function checkCause(
  { evidence, confidence, ...named }: NonNullable<InvestigatorReply['cause']>,
  toolResults: readonly InvestigationToolCall[],
): InvestigationCause | SentenceRejection {
  const kind = causeKinds.find((known) => known === named.kind);
  if (kind === undefined || !(confidence >= 0 && confidence <= 1)) return 'not-a-valid-choice';
  const facts = citedFacts(evidence, toolResults).flatMap(({ id, text, isQuote }) => {
    if (!isQuote) return { id, text };
    const path = /^(?:object|settings|diff):(.+)/.exec(id)?.[1]?.split('/');
    return path ? { id, text: path.map((_, index) => path.slice(index).join('/')).join(' ') } : [];
  });
  if (facts.length === 0) return 'no-record';
  const bare = (name: string) => name.replace(kindOfEntity, '');
  const names = facts.flatMap(({ id, text }) => `${id} ${text}`.split(/[\s,;:()]+/).map(bare));
  const entity = bare(named.entity);
  return entity !== '' && names.includes(entity) ? { kind, entity, confidence, by: 'model' } : 'value-not-in-record';
}

const kindOfEntity = new RegExp(`^(${entityKinds.join('|')})/`);
const linkOrCommand =
  /:\/\/|\bwww\.|\]\(|<[!@#/a-z]|\$\(|\|\s*(ba)?sh\b|\b(sudo|curl|wget|rm|\w+ctl)\s|\bhomeostat (approve|override|resume|release)\b/i;

const changeVerb =
  '(?:roll ?back|roll|revert|restart|reboot|redeploy|scale|drain|cordon|evict|delete|remove|stop|kill|disable|approve|increase|raise)';
/**
 * Matches text that tells the reader to change something, such as "Restart worker-3". Statements such as "Restart count
 * is 3" do not match.
 */
const imperativeRemediation = new RegExp(
  `(?:^|[.;!] |\\byou (?:should|must|need to) )(?:please )?${changeVerb} ` +
    '(?!(?:of|counts?|loops?|attempts?|events?|plans?|is|was|were|has|had|did|would|failed|succeeded)\\b)' +
    '|(?:롤백|재시작|재부팅|삭제|중지|승인)(?:을|를)? ?(?:하세요|하십시오|해 ?주세요)',
  'i',
);

function flawOf(
  rawText: string,
  facts: readonly ToolFact[],
  alsoKnown: readonly string[] = [],
): SentenceRejection | null {
  const text = rawText.normalize('NFKC');
  if (linkOrCommand.test(text) || imperativeRemediation.test(text.trim()) || looksLikePromptInjection(text))
    return 'link-or-order';
  const values = facts.flatMap((fact) => valuesIn(`${fact.id.replaceAll(':', ' ')} ${fact.text}`));
  // Also accept each time without its seconds, such as `08:13` for `08:13:05`.
  const known = new Set([...values, ...values.map((one) => one.replace(/^(\d\d:\d\d):\d\d$/, '$1')), ...alsoKnown]);
  return valuesIn(text).every((value) => known.has(value)) ? null : 'value-not-in-record';
}

const unitAliases: Readonly<Record<string, string>> = {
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

/** Extracts numbers with their units, clock times, names that contain a digit, and spelled-out numbers. */
function valuesIn(text: string): string[] {
  const joined = text
    .toLowerCase()
    .replace(/(?<![\w.,-])\d{1,3}(?:,\d{3})+(?!\d)/g, (grouped) => grouped.replaceAll(',', ''))
    .replace(unit, (_, word: string) => unitAliases[word.replace(/(?<=..)s$/, '')] ?? word);
  const tokens = joined.match(/[\w\p{Nd}]+(?:[.:-][\w\p{Nd}]+)*%?/gu) ?? [];
  return [
    ...tokens.filter((word) => /\p{Nd}/u.test(word) || numberWord.test(word)),
    ...(joined.match(/[두세네열] 배(?!포)|절반/g) ?? []),
  ];
}
