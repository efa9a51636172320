import type { DraftBrief, DraftSubjects } from '../../../model/investigation/investigated-draft.ts';
import type { ToolFact } from '../../../model/investigation/investigation.ts';
import { sanitizeLlmText } from '../../../model/investigation/reply-json.ts';
import { phrase } from '../../../model/messages/language.ts';
import { parsePatchText } from '../../../model/patches/parse-patch.ts';
import { patchFieldsMax } from '../../../model/patches/resource-patch.ts';
import type { Proposal, ProposedStep } from '../../../model/plans/proposal.ts';
import { statement, templated, verbatimStatement } from '../../../model/statement.ts';
import { redactText } from '../../knowledge/redact.ts';
import {
  draftEvidenceMax,
  draftReasonCharsMax,
  type InvestigatedDraft,
  parseInvestigatedDraft,
} from './investigated-draft-schema.ts';
import { namedMove } from './named-moves.ts';
import { isProposalRefusal, type ProposalRefusal, proposalRefusal } from './refusal.ts';

/**
 * Checks a draft against what the model was offered and shown. Which fields a patch may set is not decided here, but by
 * its dry run and the guard, as for any proposer.
 */
export function proposalOfInvestigation(
  reply: string,
  shown: readonly ToolFact[],
  offered: Pick<DraftBrief, 'mayPatch' | 'actions'> & { readonly steps: ReadonlyMap<string, ProposedStep> },
  subjects?: DraftSubjects,
): Proposal | ProposalRefusal {
  const draft = parseInvestigatedDraft(reply);
  if (draft === undefined)
    return proposalRefusal('REPLY_SHAPE', statement('draft-reply-invalid', { error: 'REPLY_SHAPE' }));
  const reason = sanitizeLlmText(redactText(draft.cause)).slice(0, draftReasonCharsMax);
  if (draft.steps.length === 0 && draft.patch === null)
    return proposalRefusal('DRAFT_EMPTY', statement('draft-empty', { reason }));
  const cited = citedFacts(draft.evidence, shown);
  if (cited.length === 0)
    return proposalRefusal(
      'EVIDENCE_UNKNOWN',
      templated(phrase('the draft must cite facts that the model was shown, by their exact ids')),
    );
  const evidence = cited.map(citationOf);
  const { actions = [] } = offered;
  const moves = draft.steps.flatMap(
    (move) => offered.steps.get(move) ?? (subjects && actions.length > 0 ? namedMove(move, actions, subjects) : []),
  );
  if (moves.length < draft.steps.length || (draft.patch !== null && (moves.length > 0 || !offered.mayPatch)))
    return proposalRefusal(
      'STEP_NOT_OFFERED',
      templated(phrase('a draft is either offered moves or, if the policy allows one, a patch')),
    );
  const refused = moves.find(isProposalRefusal);
  if (refused) return refused;
  const undo = moves.find((move) => 'undo' in move);
  if (undo && moves.length > 1)
    return proposalRefusal('STEP_NOT_OFFERED', templated(phrase('an undo must be the only step')));
  const proposal = { steps: moves.filter((move) => 'action' in move), ...undo, clears: null, reason, evidence };
  return draft.patch === null ? proposal : withPatch(proposal, draft.patch, shown);
}

const sourceOf = (factId: string) => factId.replace(/#\d+$/, '');

export const citationOf = ({ id, text }: ToolFact): string => `${sourceOf(id)}: ${text}`;

/** A shorter text would match facts by chance. */
const quotationCharsMin = 12;

/** The shown facts that citations name by id, number, source or quotation. Any other citation is dropped. */
export function citedFacts(citations: readonly string[], shown: readonly ToolFact[]): ToolFact[] {
  const factOf = (citation: string) => {
    const words: readonly string[] = citation.match(/[^\s[(]*#\d+/g) ?? [];
    return (
      shown.find(({ id }) => id === citation || words.includes(id) || id.endsWith(`#${citation.replace(/^#/, '')}`)) ??
      shown.find(
        ({ id, text }) =>
          sourceOf(id) === citation || (citation.length >= quotationCharsMin && text.includes(citation)),
      )
    );
  };
  return [...new Set(citations.flatMap((citation) => factOf(citation) ?? []))].slice(0, draftEvidenceMax);
}

function withPatch(
  proposal: Proposal,
  { object, set }: NonNullable<InvestigatedDraft['patch']>,
  shown: readonly ToolFact[],
): Proposal | ProposalRefusal {
  // With several clusters, the id of an object begins with the name of its integration.
  const pathOf = (text: string) =>
    text
      .replace(/^object:/, '')
      .split('/')
      .slice(-3)
      .join('/');
  if (set.length > patchFieldsMax)
    return proposalRefusal('PATCH_INVALID', templated(phrase('a draft may set at most {0} fields'), patchFieldsMax));
  const patch = parsePatchText(pathOf(object), set);
  if (typeof patch === 'string') return proposalRefusal('PATCH_INVALID', verbatimStatement(patch));
  // This also keeps a patch away from the objects of other teams, which the model cannot read.
  if (
    !shown.some(
      ({ id }) => id.startsWith('object:') && pathOf(sourceOf(id)).toLowerCase() === pathOf(object).toLowerCase(),
    )
  )
    return proposalRefusal('OBJECT_NOT_READ', templated(phrase('the model must read an object before it patches it')));
  if (set.some((one) => /\[(secret|ip|email)\]/.test(one)))
    return proposalRefusal('PATCH_INVALID', templated(phrase('the patch would write the label of a redacted value')));
  return { ...proposal, patch };
}
