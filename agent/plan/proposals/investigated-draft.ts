import type { CommandResult } from '../../../model/command.ts';
import { entityKey } from '../../../model/entity.ts';
import { objectPathOf } from '../../../model/object-reader.ts';
import type { ProposedStep } from '../../../model/proposal.ts';
import type { LlmRanking } from '../../../model/record.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { minuteMs } from '../../../model/time.ts';
import type { CoreInput } from '../../core.ts';
import { effectiveMode } from '../../guard/guard.ts';
import type { LanguageModelRequest, LanguageModelResponse } from '../../ports.ts';
import type { StepLog } from '../../step-log.ts';
import { llmRankingRecord } from '../llm-ranking/llm-ranking.ts';
import { queueProposalAnswer, submitProposal, whyClosedToProposals } from './admit.ts';
import { candidateOffersFor } from './candidate-actions.ts';
import { compileProposal } from './compile.ts';
import { type ProposalContext, proposalContext } from './context.ts';
import { mayBeDrafted, triedFor } from './draft-query.ts';
import { proposalOfInvestigation } from './investigated-draft-reply.ts';
import { investigatedDraftSchema } from './investigated-draft-schema.ts';
import { submitPatchProposal } from './patch-proposal.ts';
import { isProposalRefusal, type ProposalRefusal, proposalRefusal } from './refusal.ts';
import type { AgentStateForProposals } from './scope.ts';
import type { PendingInvestigation } from './state.ts';

/*
 * Drafts under `llm.investigate`. The daemon runs the model's tool loop. Its reply goes through a dry run, whose refusal
 * the model may correct, and is then proposed like anybody's.
 */

const attemptsMax = 3;
/** So that a storm of incidents does not reserve the whole day's budget at once. */
const atOnceMax = 2;
const valuesMax = 3;
/** The caller of the dry runs. An operator's id has a colon. */
const checker = 'draft';

interface Step {
  readonly agent: AgentStateForProposals;
  readonly log: StepLog;
  readonly nowMs: number;
}

export function requestInvestigatedDraft(
  agent: AgentStateForProposals,
  log: StepLog,
  context: ProposalContext,
  asked: Pick<PendingInvestigation, 'caller' | 'person' | 'number'>,
): ProposalRefusal | null {
  const { investigating } = agent.proposals;
  const incident = context.incident.id;
  const busyWith = investigating.has(incident) ? incident : [...investigating.keys()][atOnceMax - 1];
  if (busyWith !== undefined)
    return proposalRefusal(
      'DRAFT_IN_PROGRESS',
      statement('draft-in-progress', { incident: busyWith }),
      statement('try-again-shortly'),
    );
  const steps = offeredSteps(context);
  const mayPatch =
    effectiveMode(agent.guard) !== 'observe' &&
    agent.guard.policy.rules.some(({ effect, grants }) => effect !== 'deny' && grants.has('resource.patch'));
  if (context.signals.length === 0 || (steps.size === 0 && !mayPatch))
    return proposalRefusal(
      'DRAFT_NO_MOVES',
      statement('draft-no-moves', { incident }),
      statement('see-moves', { incident }),
    );
  const tried = triedFor(context).map(({ plan, outcome, approval }) => ({
    plan: plan.summary,
    result: outcome?.result ?? approval?.state ?? 'denied',
  }));
  const brief = { incidentId: incident, moves: [...steps.keys()], mayPatch, tried, refused: null };
  ask({ agent, log, nowMs: context.nowMs }, { ...asked, brief, steps, attempt: 1 });
  return null;
}

function offeredSteps(context: ProposalContext): Map<string, ProposedStep> {
  const steps = candidateOffersFor(context)
    .filter(mayBeDrafted)
    .flatMap(({ variants }) => variants.slice(0, valuesMax))
    .map(({ step: { action }, value }) => ({ action: action.name, target: entityKey(action.target), value }));
  return new Map(steps.map((step) => [[step.action, step.target, step.value].filter(Boolean).join(':'), step]));
}

function ask(
  { agent, log, nowMs }: Step,
  draft: Omit<PendingInvestigation, 'request' | 'requestId' | 'dueAtMs' | 'checking'>,
): void {
  const { brief, number, attempt } = draft;
  const options = agent.options.advice!;
  const request: LanguageModelRequest = {
    decisionId: 'D-0',
    // The daemon writes the prompts, and keeps the budgets.
    system: '',
    user: JSON.stringify({ moves: brief.moves, mayPatch: brief.mayPatch }),
    maxCompletionTokens: 0,
    replySchema: investigatedDraftSchema(brief),
    timeoutMs: options.ask?.perQuestion.timeMs ?? options.timeoutMs,
    investigation: brief,
  };
  const requestId = `${brief.incidentId}/${number}/${attempt}/${nowMs}`;
  const dueAtMs = nowMs + request.timeoutMs + minuteMs;
  agent.proposals.investigating.set(brief.incidentId, { ...draft, request, requestId, dueAtMs, checking: null });
  log.requests.push({ type: 'draft', requestId, request });
}

/** Takes the model's replies and the results of their dry runs. Call it after the queue of proposals is processed. */
export function advanceInvestigatedDrafts(
  agent: AgentStateForProposals,
  log: StepLog,
  nowMs: number,
  inputs: readonly CoreInput[],
): void {
  const { investigating, answers } = agent.proposals;
  for (const draft of [...investigating.values()]) {
    const step = { agent, log, nowMs };
    if (draft.checking !== null) {
      const at = answers.findIndex(
        ({ caller }) => caller.personId === checker && caller.idempotencyKey === draft.requestId,
      );
      if (at >= 0) applyDryRun(step, draft, answers.splice(at, 1)[0]!.result);
      continue;
    }
    const input = inputs.filter((one) => one.type === 'drafted').find(({ requestId }) => requestId === draft.requestId);
    if (input !== undefined || nowMs >= draft.dueAtMs)
      applyReply(step, draft, input?.answer ?? { ok: false, code: 'TIMEOUT', message: '', model: 'none' });
  }
}

function applyReply(step: Step, draft: PendingInvestigation, answer: LanguageModelResponse): void {
  if (!answer.ok) {
    const isOverBudget = answer.code.startsWith('BUDGET_');
    const failure = statement('adviser-failed', { status: answer.code, detail: answer.message });
    const why = statement('each', { all: [failure, ...(draft.brief.refused ? [draft.brief.refused.why] : [])] });
    note(step, draft, answer, isOverBudget ? 'over-budget' : 'failed', why);
    const hint = isOverBudget
      ? statement('draft-raise-ask-budget')
      : statement('command', { command: 'homeostat doctor' });
    end(step, draft, proposalRefusal(isOverBudget ? 'DRAFT_OVER_BUDGET' : 'DRAFT_FAILED', why, hint));
    return;
  }
  const proposal = proposalOfInvestigation(answer.reply, answer.shown ?? [], { ...draft.brief, steps: draft.steps });
  if (!isProposalRefusal(proposal)) draft.checking = { proposal, answer };
  const refused = isProposalRefusal(proposal) ? proposal : submit(step, draft, true);
  if (refused !== null) refuse(step, draft, answer, refused);
}

function applyDryRun(step: Step, draft: PendingInvestigation, result: CommandResult<Statement>): void {
  const { proposal, answer } = draft.checking!;
  const refused = refusalIn(result) ?? submit(step, draft, false);
  if (refused !== null) {
    refuse(step, draft, answer, refused);
    return;
  }
  const steps = proposal.patch ? [objectPathOf(proposal.patch.object)] : proposal.steps.map(({ action }) => action);
  note(step, draft, answer, 'used', statement('draft-submitted', { steps }));
  step.agent.proposals.investigating.delete(draft.brief.incidentId);
}

function refusalIn(result: CommandResult<Statement>): ProposalRefusal | null {
  if (!result.ok) return proposalRefusal(result.code, result.message);
  const { effect, reasons, deniedBecause = reasons } = result.proposed!;
  return effect === 'deny' ? proposalRefusal('DRAFT_DENIED', statement('each', { all: deniedBecause })) : null;
}

function submit({ agent, log, nowMs }: Step, draft: PendingInvestigation, dryRun: boolean): ProposalRefusal | null {
  const { proposal, answer } = draft.checking!;
  const { incidentId } = draft.brief;
  const context = whyClosedToProposals(agent, incidentId, nowMs) ?? proposalContext(agent, incidentId, nowMs);
  if (isProposalRefusal(context)) return context;
  const proposer = { source: 'model', by: draft.person, model: answer.model, draft: draft.number } as const;
  const caller = dryRun ? { personId: checker, idempotencyKey: draft.requestId } : draft.caller;
  const { patch } = proposal;
  if (patch !== undefined)
    return submitPatchProposal(agent, log, { ...proposal, patch, incidentId, proposer, dryRun, caller }, nowMs);
  const plan = compileProposal(context, proposal, proposer);
  return isProposalRefusal(plan) ? plan : submitProposal(agent, { plan, dryRun, caller }, nowMs);
}

/** Asks the model again, unless it has declined, the incident is over, or no attempt is left. */
function refuse(
  step: Step,
  draft: PendingInvestigation,
  answer: LanguageModelResponse,
  { code, message: why }: ProposalRefusal,
): void {
  const { brief, attempt } = draft;
  const closed = whyClosedToProposals(step.agent, brief.incidentId, step.nowMs);
  const hint = statement('see-moves', { incident: brief.incidentId });
  const hasDeclined = code === 'DRAFT_EMPTY';
  note(step, draft, answer, closed ? 'late' : hasDeclined ? 'ignored' : 'invalid', why, code);
  if (closed !== null || hasDeclined) end(step, draft, closed ?? proposalRefusal(code, why, hint));
  else if (attempt < attemptsMax)
    ask(step, { ...draft, attempt: attempt + 1, brief: { ...brief, refused: { code, why } } });
  else end(step, draft, proposalRefusal('DRAFT_INVALID', statement('draft-gave-up', { attempts: attempt, why }), hint));
}

function end({ agent }: Step, { brief, caller }: PendingInvestigation, refusal: ProposalRefusal): void {
  agent.proposals.investigating.delete(brief.incidentId);
  queueProposalAnswer(agent, caller, refusal, true);
}

function note(
  { log, nowMs }: Step,
  { brief, request, number, attempt, person }: PendingInvestigation,
  answer: LanguageModelResponse,
  result: LlmRanking['result'],
  why: Statement,
  refusedBy?: string,
): void {
  log.note({
    ...llmRankingRecord(brief.incidentId, request, nowMs, result, why, answer),
    draft: {
      number,
      attempt,
      requestedBy: person,
      investigation: answer.transcriptId ?? null,
      ...(refusedBy && { refusedBy }),
    },
  });
}
