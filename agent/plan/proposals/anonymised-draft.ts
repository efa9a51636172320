import type { Plan } from '../../../model/plan.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { decideVerdictWithoutHints } from '../../guard/decide.ts';
import { evaluatePlan } from '../../guard/guard.ts';
import { isShortLivedDenial } from '../../guard/limits/proposals.ts';
import { lastingDenialsOf } from '../../guard/waiting.ts';
import type { LlmOptions } from '../llm-ranking/llm-ranking.ts';
import { buildLlmDraftQuery, type PreparedLlmDraftQuery } from './anonymised-draft-query.ts';
import {
  buildLlmDraftRequest,
  evaluateDraftReply,
  proposalFromDraft,
  validateDraftReply,
} from './anonymised-draft-reply.ts';
import { compileProposal } from './compile.ts';
import type { ProposalContext } from './context.ts';
import type { DraftForm } from './draft-form.ts';
import { isProposalRefusal, proposalRefusal } from './refusal.ts';

/** The draft without `llm.investigate`: the model sees no text from the cluster. Null if it could choose nothing. */
export function anonymisedDraftForm(context: ProposalContext, options: LlmOptions): DraftForm | null {
  const asked = buildLlmDraftQuery(context);
  return asked && formOf(asked, options);
}

function formOf(asked: PreparedLlmDraftQuery, options: LlmOptions): DraftForm {
  const { query } = asked;
  return {
    request: buildLlmDraftRequest(query, options),
    read(answer, context, proposer) {
      const reply = validateDraftReply(answer.reply, query);
      const { why } = evaluateDraftReply(reply);
      if ('error' in reply) return { ...proposalRefusal(reply.error, why), isOfReply: true };
      if (reply.steps.length === 0) return { ...proposalRefusal('DRAFT_EMPTY', why), isOfReply: true };
      const raised = context.signals.map(({ id }) => id);
      const proposal = proposalFromDraft(reply, asked, raised);
      const plan = compileProposal(context, proposal, proposer);
      if (isProposalRefusal(plan)) return { ...plan, steps: reply.steps };
      if (!isDeniedNow(context, plan)) return { plan, why };
      const denial = lastingDenialsOf(context.agent, plan, context.nowMs).find(isCertain);
      // A proposal is kept, and compiled again until its dry run passes.
      return denial ? { ...proposalRefusal(denial.code ?? 'GUARD_ERROR', denial.why), steps: reply.steps } : proposal;
    },
    corrected({ code, steps }) {
      const errors = [...(query.errors ?? []), { code, ...(steps && { steps }) }];
      return formOf({ ...asked, query: { ...query, errors } }, options);
    },
  };
}

/** The plan is not rehearsed yet. */
const isCertain = (check: GuardCheck): boolean =>
  check.effect === 'deny' && check.code !== 'GUARD_UNREHEARSED' && !isShortLivedDenial(check);

function isDeniedNow({ agent, nowMs }: ProposalContext, plan: Plan): boolean {
  const verdict = evaluatePlan(agent, plan, 'apply', nowMs, undefined, decideVerdictWithoutHints);
  return verdict?.effect === 'deny' && verdict.checks.some(isCertain);
}
