import type { Operator } from '../../../model/approval.ts';
import type { IncidentId } from '../../../model/entity.ts';
import type { Plan } from '../../../model/plan.ts';
import type { LlmRanking } from '../../../model/record.ts';
import { stripLlmReasoning } from '../../../model/reply-json.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import type { CoreInput } from '../../core.ts';
import { decideVerdictWithoutHints } from '../../guard/decide.ts';
import { evaluatePlan } from '../../guard/guard.ts';
import { isShortLivedDenial } from '../../guard/limits/proposals.ts';
import type { LanguageModelResponse } from '../../ports.ts';
import type { StepLog } from '../../step-log.ts';
import { llmRankingRecord, whyOverTokenBudget } from '../llm-ranking/llm-ranking.ts';
import { queueProposalAnswer, submitProposal, whyClosedToProposals } from './admit.ts';
import { compileProposal } from './compile.ts';
import { type ProposalContext, proposalContext } from './context.ts';
import { buildLlmDraftQuery, type LlmDraftQuery } from './draft-query.ts';
import {
  buildLlmDraftRequest,
  evaluateDraftReply,
  type LlmDraftReply,
  proposalFromDraft,
  validateDraftReply,
} from './draft-reply.ts';
import { requestInvestigatedDraft } from './investigated-draft.ts';
import { isProposalRefusal, type ProposalRefusal, proposalRefusal } from './refusal.ts';
import type { AgentStateForProposals } from './scope.ts';
import type { PendingLlmDraft, ProposalCaller } from './state.ts';

/** The first request, plus two retries that include the validation errors. */
const attemptsMax = 3;
/** Extra wait beyond the LLM adapter's own timeout, in case the adapter never responds. */
const overdueMs = 60_000;

type Attempt = Omit<PendingLlmDraft, 'request' | 'requestId' | 'dueAtMs'>;

/**
 * Asks the LLM to draft a plan. Returns a refusal, or null if the request was sent; the caller is then answered after
 * the guard's verdict.
 * @param requester null for an automatic draft
 */
export function requestLlmDraft(
  agent: AgentStateForProposals,
  log: StepLog,
  context: ProposalContext,
  requester: { readonly caller: ProposalCaller; readonly person: Operator } | null,
): ProposalRefusal | null {
  const { incident, signals, nowMs } = context;
  const { advice: llmOptions } = agent.options;
  const manualHint = statement('see-moves', { incident: incident.id });
  if (llmOptions === null) return proposalRefusal('DRAFT_NO_MODEL', statement('draft-no-model'), manualHint);
  if (llmOptions.draft === 'off') return proposalRefusal('DRAFT_OFF', statement('draft-off'), manualHint);
  // Refuse incidents based on data pushed to the agent. Otherwise anyone who can send samples could exhaust the token
  // budget.
  if (incident.trust === 'pushed') return proposalRefusal('DRAFT_UNTRUSTED', statement('only-pushed'), manualHint);
  if (agent.proposals.drafting.has(incident.id))
    return proposalRefusal(
      'DRAFT_IN_PROGRESS',
      statement('draft-in-progress', { incident: incident.id }),
      statement('try-again-shortly'),
    );
  const number = (agent.knowledge.drafts.get(incident.id)?.at(-1)?.draft?.number ?? 0) + 1;
  const { caller = null, person = null } = requester ?? {};
  if (llmOptions.investigate) return requestInvestigatedDraft(agent, log, context, { caller, person, number });
  const asked = signals.length === 0 ? null : buildLlmDraftQuery(context);
  if (asked === null)
    return proposalRefusal('DRAFT_NO_MOVES', statement('draft-no-moves', { incident: incident.id }), manualHint);
  return sendDraftRequest(agent, log, incident.id, { caller, person, asked, number, attempt: 1 }, nowMs);
}

function sendDraftRequest(
  agent: AgentStateForProposals,
  log: StepLog,
  incidentId: IncidentId,
  attempt: Attempt,
  nowMs: number,
): ProposalRefusal | null {
  const options = agent.options.advice!;
  const request = buildLlmDraftRequest(attempt.asked.query, options);
  const requestId = `${incidentId}/${attempt.number}/${attempt.attempt}/${nowMs}`;
  const draft = { ...attempt, request, requestId, dueAtMs: nowMs + request.timeoutMs + overdueMs };
  const over = whyOverTokenBudget(agent, incidentId, request, options, nowMs);
  if (over !== null) {
    log.note(recordOf(incidentId, draft, nowMs, { result: 'over-budget', why: over }, null));
    return proposalRefusal('DRAFT_OVER_BUDGET', over, statement('draft-raise-budget'));
  }
  agent.proposals.drafting.set(incidentId, draft);
  log.requests.push({ type: 'draft', requestId, request });
  return null;
}

/** Applies the LLM's replies. A valid one is submitted as a proposal; an invalid one is retried with its error. */
export function applyDraftReplies(
  agent: AgentStateForProposals,
  log: StepLog,
  nowMs: number,
  inputs: readonly CoreInput[],
): void {
  const { drafting } = agent.proposals;
  for (const [incidentId, draft] of [...drafting]) {
    const input = inputs.filter((one) => one.type === 'drafted').find(({ requestId }) => requestId === draft.requestId);
    if (input === undefined && nowMs < draft.dueAtMs) continue;
    drafting.delete(incidentId);
    const given = input?.answer ?? { ok: false, code: 'TIMEOUT', message: '', model: 'none' };
    // Strip the model's reasoning text, so that the actual answer fits in the size-limited transcript.
    const answer = given.ok ? { ...given, reply: stripLlmReasoning(given.reply) } : given;
    const refused = applyReply(agent, log, incidentId, draft, answer, nowMs);
    if (refused !== null) queueProposalAnswer(agent, draft.caller, refused, true);
  }
}

type DraftResult = Pick<LlmRanking, 'result' | 'why'> & { readonly refusedBy?: string };

function applyReply(
  agent: AgentStateForProposals,
  log: StepLog,
  incidentId: IncidentId,
  draft: PendingLlmDraft,
  answer: LanguageModelResponse,
  nowMs: number,
): ProposalRefusal | null {
  const manualHint = statement('see-moves', { incident: incidentId });
  const note = (draftResult: DraftResult): Statement => {
    log.note(recordOf(incidentId, draft, nowMs, draftResult, answer));
    return draftResult.why;
  };
  const retry = (error: NonNullable<LlmDraftQuery['errors']>[number], why: Statement) => {
    if (draft.attempt >= attemptsMax)
      return proposalRefusal('DRAFT_INVALID', statement('draft-gave-up', { attempts: draft.attempt, why }), manualHint);
    const { query } = draft.asked;
    const asked = { ...draft.asked, query: { ...query, errors: [...(query.errors ?? []), error] } };
    return sendDraftRequest(agent, log, incidentId, { ...draft, asked, attempt: draft.attempt + 1 }, nowMs);
  };
  if (!answer.ok) {
    const why = statement('adviser-failed', { status: answer.code, detail: answer.message });
    return proposalRefusal(
      'DRAFT_FAILED',
      note({ result: 'failed', why }),
      statement('command', { command: 'homeostat doctor' }),
    );
  }
  const context = whyClosedToProposals(agent, incidentId, nowMs) ?? proposalContext(agent, incidentId, nowMs);
  if (isProposalRefusal(context)) return { ...context, message: note({ result: 'late', why: context.message }) };
  const reply = validateDraftReply(answer.reply, draft.asked.query);
  if ('error' in reply) return retry({ code: reply.error }, note(evaluateDraftReply(reply)));
  if (reply.steps.length === 0) return proposalRefusal('DRAFT_EMPTY', note(evaluateDraftReply(reply)), manualHint);
  const plan = planOf(context, draft, reply, answer.model);
  if (isProposalRefusal(plan))
    return retry(
      { code: plan.code, steps: reply.steps },
      note({ result: 'invalid', why: plan.message, refusedBy: plan.code }),
    );
  note(evaluateDraftReply(reply));
  return submitProposal(agent, { plan, dryRun: false, caller: draft.caller }, nowMs);
}

/**
 * Compiles the LLM's reply into a plan. If the guard would certainly deny the plan, returns that as an error for the
 * LLM to correct.
 */
function planOf(
  context: ProposalContext,
  draft: PendingLlmDraft,
  reply: LlmDraftReply,
  model: string,
): Plan | ProposalRefusal {
  const proposal = proposalFromDraft(
    reply,
    draft.asked,
    context.signals.map(({ id }) => id),
  );
  const plan = compileProposal(context, proposal, { source: 'model', by: draft.person, model, draft: draft.number });
  if (isProposalRefusal(plan)) return plan;
  const { effect, checks } = evaluatePlan(
    context.agent,
    plan,
    'apply',
    context.nowMs,
    undefined,
    decideVerdictWithoutHints,
  )!;
  const denial = checks.find(
    (check) => check.effect === 'deny' && check.code !== 'GUARD_UNREHEARSED' && !isShortLivedDenial(check),
  );
  return effect !== 'deny' || denial === undefined ? plan : proposalRefusal(denial.code ?? 'GUARD_ERROR', denial.why);
}

function recordOf(
  incidentId: IncidentId,
  { request, number, attempt, person }: PendingLlmDraft,
  nowMs: number,
  { result, why, refusedBy }: DraftResult,
  answer: LanguageModelResponse | null,
): LlmRanking {
  return {
    ...llmRankingRecord(incidentId, request, nowMs, result, why, answer),
    draft: { number, attempt, requestedBy: person, ...(refusedBy && { refusedBy }) },
  };
}
