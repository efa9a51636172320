import type { CommandResult } from '../../../model/command.ts';
import type { DecisionId, IncidentId } from '../../../model/entity.ts';
import { objectPathOf } from '../../../model/investigation/object-reader.ts';
import { stripLlmReasoning } from '../../../model/investigation/reply-json.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Operator } from '../../../model/plans/approval.ts';
import type { Proposal } from '../../../model/plans/proposal.ts';
import type { LlmRanking } from '../../../model/record.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { hourMs, minuteMs } from '../../../model/time.ts';
import type { CoreInput } from '../../core.ts';
import type { LanguageModelResponse } from '../../ports.ts';
import type { StepLog } from '../../step-log.ts';
import { actionsChosenIn, describeChoices } from '../model/advice.ts';
import type { ModelRepair } from '../model/resolve-steps.ts';
import { incidentPlanningOf } from '../planner-state.ts';
import { queueProposalAnswer, submitProposal, whyClosedToProposals } from './admit.ts';
import { compileProposal } from './compile.ts';
import { composeRepair } from './compose-repair.ts';
import { investigationContext, type ProposalContext } from './context.ts';
import type { DraftForm } from './draft-form.ts';
import { nextDraftNumber, retryOfFailedDraft } from './draft-schedule.ts';
import { nextChoiceOf } from './next-choice.ts';
import { replaceModelsProposals } from './one-offer.ts';
import { submitPatchProposal } from './patch-proposal.ts';
import { type DraftRefusal, isProposalRefusal, type ProposalRefusal, proposalRefusal } from './refusal.ts';
import type { AgentStateForProposals } from './scope.ts';
import type { PendingLlmDraft, ProposalCaller, ReceivedReply } from './state.ts';
import { compileUndo } from './undo-proposal.ts';
import { submitWrittenProposal, writtenRequestsOf } from './written-proposal.ts';

/*
 * The life of a request to the model. A choice from the menu is journalled, and the planner takes it from there. Its own
 * steps get a dry run, are corrected or wait, and become a proposal like anybody's.
 */

/** The first request, and two corrections. */
const attemptsMax = 3;
/** Extra wait beyond the LLM adapter's own timeout, in case the adapter never responds. */
const overdueMs = minuteMs;
const recheckMs = 20_000;
/** Longer than the window of the hourly change budget. After that, the findings are too old to act on. */
const waitMsMax = 2 * hourMs;
/** The caller of the dry runs. An operator's id has a colon. */
const checker = 'draft';
const passingCodes = ['DRAFT_WAITING', 'PROPOSAL_BUSY', 'PATCH_UNAVAILABLE', 'PROPOSAL_NO_INVENTORY'];

interface Step {
  readonly agent: AgentStateForProposals;
  readonly log: StepLog;
  readonly nowMs: number;
}
type Checking = NonNullable<PendingLlmDraft['checking']>;

/** The operator who has run `plan draft`, and the client to answer. */
export interface DraftRequester {
  readonly caller: ProposalCaller;
  readonly person: Operator;
}

interface DraftStart {
  readonly incidentId: IncidentId;
  readonly form: DraftForm;
  readonly requester: DraftRequester | null;
}

/** Sends the first request of a draft. The investigator refuses it if the budgets of `llm.ask` do not allow it. */
export function startDraft(
  agent: AgentStateForProposals,
  log: StepLog,
  { incidentId, form, requester }: DraftStart,
  nowMs: number,
): void {
  const { caller = null, person = null } = requester ?? {};
  const number = nextDraftNumber(agent.knowledge, incidentId);
  ask({ agent, log, nowMs }, { incidentId, caller, person, form, number, attempt: 1 });
}

function ask(step: Step, asked: Omit<PendingLlmDraft, 'requestId' | 'dueAtMs' | 'checking'>): void {
  const { agent, log, nowMs } = step;
  const { incidentId, number, attempt } = asked;
  const { request } = asked.form;
  const requestId = `${incidentId}/${number}/${attempt}/${nowMs}`;
  const draft = { ...asked, requestId, dueAtMs: nowMs + request.timeoutMs + overdueMs, checking: null };
  agent.proposals.keptReplies.delete(incidentId);
  agent.proposals.drafting.delete(incidentId);
  agent.proposals.drafting.set(incidentId, draft);
  log.requests.push({ type: 'draft', requestId, request });
}

/** Takes the model's replies, and repeats the dry runs of the drafts that wait. */
export function applyDraftReplies(
  agent: AgentStateForProposals,
  log: StepLog,
  nowMs: number,
  inputs: readonly CoreInput[],
): void {
  const step = { agent, log, nowMs };
  const replies = inputs.filter((input) => input.type === 'drafted');
  for (const draft of [...agent.proposals.drafting.values()]) {
    const input = replies.find((reply) => reply.requestId === draft.requestId);
    if (input === undefined && nowMs < draft.dueAtMs) continue;
    const answer = input?.answer ?? { ok: false, code: 'TIMEOUT', message: '', model: 'none' };
    if (draft.checking !== null) startDryRun(step, draft, draft.checking);
    // A correction repeats the reply, and needs none of the reasoning.
    else if (answer.ok) applyReply(step, draft, { ...answer, reply: stripLlmReasoning(answer.reply) });
    else applyFailure(step, draft, answer);
  }
  offerNextChoices(step);
}

function offerNextChoices(step: Step): void {
  const { keptReplies } = step.agent.proposals;
  for (const [incidentId, kept] of [...keptReplies]) {
    const next = nextChoiceOf(step.agent, kept, step.nowMs);
    if (next !== null) keptReplies.delete(incidentId);
    if (next === 'steps') takeSteps(step, kept.draft, kept);
    // Without a fallback, the rejection is news for the model.
    if (next === 'fallback' && offerFallback(step, kept.draft, kept) && kept.decisionId !== null)
      incidentPlanningOf(step.agent.planner, incidentId).turns.briefed.add(kept.decisionId);
  }
}

/** Journals the entries that the model has listed after its steps, and returns whether there are any. */
function offerFallback(step: Step, draft: PendingLlmDraft, { answer, reading }: ReceivedReply): boolean {
  const advice = reading?.advice && { ...reading.advice, choices: reading.fallback };
  if (!reading || !advice || actionsChosenIn(advice).length === 0) return false;
  const reply = { answer: withoutTokens(answer), reading: { ...reading, advice } };
  note(step, draft, reply, { result: 'used', why: describeChoices(advice.choices) });
  return true;
}

function keep(
  { agent, nowMs }: Step,
  draft: PendingLlmDraft,
  reply: ReceivedReply,
  decisionId: DecisionId | null,
): void {
  if (!reply.reading?.advice) return;
  const kept = { answer: withoutTokens(reply.answer), reading: reply.reading, atMs: nowMs, offeredAtMs: nowMs };
  const again = { ...draft, caller: null, checking: null };
  agent.proposals.keptReplies.set(draft.incidentId, { ...kept, draft: again, decisionId });
}

/** For a further record of a reply whose tokens are in the journal. */
const withoutTokens = (answer: LanguageModelResponse) => ({ ...answer, promptTokens: 0, completionTokens: 0 });

/** Takes the results of the drafts' dry runs. Call it after the queue of proposals is processed. */
export function applyDraftDryRuns(agent: AgentStateForProposals, log: StepLog, nowMs: number): void {
  const { drafting, answers } = agent.proposals;
  const step = { agent, log, nowMs };
  for (const answer of answers.filter(({ caller }) => caller.personId === checker)) {
    answers.splice(answers.indexOf(answer), 1);
    const draft = drafting.values().find(({ requestId }) => requestId === answer.caller.idempotencyKey);
    if (!draft?.checking) continue;
    const { checking } = draft;
    const { result } = answer;
    if (checking.isSubmitted && result.ok) finish(step, draft, checking, result);
    else {
      draft.checking = { ...checking, isSubmitted: true };
      const refused = refusalIn(result) ?? submit(step, draft, draft.checking, answer.caller);
      if (refused !== null) waitOrRefuse(step, draft, checking, refused);
    }
  }
}

/** The steps have a verdict in the journal, which whoever asked for them is told. */
function finish(
  step: Step,
  draft: PendingLlmDraft,
  checking: Checking,
  result: CommandResult<Statement> & { ok: true },
): void {
  const { decisionId = null, steps = [] } = result.proposed ?? {};
  const patch = 'patch' in checking.repair ? checking.repair.patch : undefined;
  const names = patch ? [objectPathOf(patch.object)] : steps.map(({ action }) => action);
  note(step, draft, checking, { result: 'used', why: statement('draft-submitted', { steps: names }) });
  end(step, draft, null);
  queueProposalAnswer(step.agent, draft.caller, result, true);
  if (decisionId !== null) keep(step, draft, checking, decisionId);
}

function applyFailure(step: Step, draft: PendingLlmDraft, answer: LanguageModelResponse & { ok: false }): void {
  const refused = draft.form.request.question?.refused;
  const isOverBudget = answer.code.startsWith('BUDGET_');
  const failure = statement('adviser-failed', { status: answer.code, detail: answer.message });
  const why = refused ? statement('each', { all: [failure, refused.why] }) : failure;
  const retry = retryOfFailedDraft(step.agent, draft, answer.code, step.nowMs);
  note(step, draft, { answer }, { result: isOverBudget ? 'over-budget' : 'failed', why, ...retry });
  const hint = isOverBudget
    ? statement('draft-raise-ask-budget')
    : statement('command', { command: 'homeostat doctor' });
  end(step, draft, proposalRefusal(isOverBudget ? 'DRAFT_OVER_BUDGET' : 'DRAFT_FAILED', why, hint));
}

function applyReply(step: Step, draft: PendingLlmDraft, answer: LanguageModelResponse & { ok: true }): void {
  const context = contextOf(step, draft);
  const read = isProposalRefusal(context) ? context : draft.form.read(answer, context);
  if (isProposalRefusal(read)) refuse(step, draft, { answer }, { ...read, isFinal: true });
  else if (read.repair !== null && actionsChosenIn(read.advice).length === 0)
    takeSteps(step, draft, { answer, reading: read });
  else applyAdvice(step, draft, { answer, reading: read });
}

/** The planner reads a choice from the journal. The reply's own steps wait for their turn after it. */
function applyAdvice(step: Step, draft: PendingLlmDraft, reply: Required<ReceivedReply>): void {
  const { advice, repair } = reply.reading;
  const { incidentId } = draft;
  const chosen = actionsChosenIn(advice);
  const why = advice
    ? describeChoices(repair === null ? advice.choices : chosen)
    : templated(phrase('the model drafted no change; homeostat incident show {0} has its findings'), incidentId);
  note(step, draft, reply, { result: chosen.length > 0 ? 'used' : 'ignored', why });
  if (chosen.length > 0 || advice?.choices[0]?.action === 'wait')
    replaceModelsProposals(step.agent, step.log, incidentId, why, step.nowMs);
  if (repair !== null) keep(step, draft, reply, null);
  if (chosen.length > 0) awaitOffer(step, draft);
  else end(step, draft, proposalRefusal('DRAFT_EMPTY', why, statement('see-moves', { incident: incidentId })));
}

/** Whoever asked for the draft is answered once the planner has made an offer of the choice. */
function awaitOffer(step: Step, draft: PendingLlmDraft): void {
  const { incidentId, caller } = draft;
  end(step, draft, null);
  if (caller !== null) step.agent.proposals.awaitingOffer.set(incidentId, { caller, sinceMs: step.nowMs });
}

function takeSteps(step: Step, draft: PendingLlmDraft, { answer, reading }: Required<ReceivedReply>): void {
  const { repair } = reading;
  if (repair === null) return;
  step.agent.proposals.drafting.set(draft.incidentId, draft);
  if (isProposalRefusal(repair)) refuse(step, draft, { answer, reading }, repair);
  else startDryRun(step, draft, { repair, answer, reading });
}

const isWritten = (repair: ModelRepair | Proposal): boolean =>
  'isReading' in repair && writtenRequestsOf(repair).length > 0;

/** The previews of commands and settings are their dry run. */
function startDryRun(step: Step, draft: PendingLlmDraft, checking: Checking): void {
  draft.checking = { ...checking, isSubmitted: isWritten(checking.repair) };
  draft.dueAtMs = step.nowMs + overdueMs;
  const refused = submit(step, draft, draft.checking, { personId: checker, idempotencyKey: draft.requestId });
  if (refused !== null) waitOrRefuse(step, draft, checking, refused);
}

function refusalIn(result: CommandResult<Statement>): DraftRefusal | null {
  if (!result.ok) return { ...result, hint: null };
  if (result.proposed?.effect !== 'deny') return null;
  const { reasons, deniedBecause = reasons, mustWait, diff } = result.proposed;
  const why = statement('each', { all: deniedBecause });
  return { ...proposalRefusal(mustWait ? 'DRAFT_WAITING' : 'DRAFT_DENIED', why), ...(diff && { diff }) };
}

function submit(
  step: Step,
  draft: PendingLlmDraft,
  { repair, answer, isSubmitted }: Checking,
  caller: ProposalCaller,
): ProposalRefusal | null {
  const { agent, log, nowMs } = step;
  const context = contextOf(step, draft);
  if (isProposalRefusal(context)) return context;
  const { incidentId } = draft;
  const proposer = proposerOf(draft, answer);
  const dryRun = !isSubmitted;
  if ('isReading' in repair) {
    if (writtenRequestsOf(repair).length > 0) {
      submitWrittenProposal(agent, log, { incidentId, repair, proposer, caller }, nowMs);
      return null;
    }
    const plan = composeRepair(context, repair, [], proposer);
    return isProposalRefusal(plan) ? plan : submitProposal(agent, { plan, dryRun, caller }, nowMs);
  }
  const { patch, undo } = repair;
  if (patch !== undefined)
    return submitPatchProposal(agent, log, { ...repair, patch, incidentId, proposer, dryRun, caller }, nowMs);
  const plan =
    undo === undefined
      ? compileProposal(context, repair, proposer)
      : compileUndo(context, { ...repair, undo }, proposer);
  return isProposalRefusal(plan) ? plan : submitProposal(agent, { plan, dryRun, caller }, nowMs);
}

/** Keeps a draft that only has to wait, since no correction would help it. */
function waitOrRefuse(step: Step, draft: PendingLlmDraft, checking: Checking, refusal: DraftRefusal): void {
  const { agent, nowMs } = step;
  const { waitsSinceMs = nowMs } = checking;
  const isStale = nowMs - waitsSinceMs >= waitMsMax;
  if (isStale || !passingCodes.includes(refusal.code)) {
    refuse(step, draft, checking, isStale ? { ...refusal, code: 'DRAFT_DENIED', isFinal: true } : refusal);
    return;
  }
  const retryAtMs = nowMs + recheckMs;
  if (checking.waitsSinceMs === undefined)
    note(step, draft, checking, { result: 'late', why: refusal.message, refusedBy: 'DRAFT_WAITING', retryAtMs });
  const hint = templated(phrase('the draft is kept, and proposed when this has passed'));
  end(step, draft, proposalRefusal('DRAFT_WAITING', refusal.message, hint));
  const answer = withoutTokens(checking.answer);
  const kept = { ...draft, caller: null, dueAtMs: retryAtMs, checking: { ...checking, answer, waitsSinceMs } };
  agent.proposals.drafting.set(draft.incidentId, kept);
}

/** Asks the model again, unless no correction could pass, the incident is over, or no attempt is left. */
function refuse(step: Step, draft: PendingLlmDraft, reply: ReceivedReply, refusal: DraftRefusal): void {
  const { incidentId, attempt, form } = draft;
  const { code, message: why, isFinal } = refusal;
  const context = contextOf(step, draft);
  if (isProposalRefusal(context)) {
    note(step, draft, reply, { result: 'late', why: context.message });
    end(step, draft, context);
    return;
  }
  const hint = statement('see-moves', { incident: incidentId });
  note(step, draft, reply, { result: 'invalid', why, ...(reply.reading && { refusedBy: code }) });
  if (!isFinal && attempt < attemptsMax) {
    ask(step, {
      ...draft,
      attempt: attempt + 1,
      form: form.corrected(refusal, reply.answer.ok ? reply.answer.reply : ''),
    });
    return;
  }
  const gaveUp = statement('draft-gave-up', { attempts: attempt, why });
  if (offerFallback(step, draft, reply)) awaitOffer(step, draft);
  else end(step, draft, isFinal ? proposalRefusal(code, why, hint) : proposalRefusal('DRAFT_INVALID', gaveUp, hint));
}

function contextOf({ agent, nowMs }: Step, { incidentId }: PendingLlmDraft): ProposalContext | ProposalRefusal {
  return whyClosedToProposals(agent, incidentId, nowMs) ?? investigationContext(agent, incidentId, nowMs);
}

function proposerOf({ person, number }: PendingLlmDraft, { model }: LanguageModelResponse) {
  return { source: 'model', by: person, model, draft: number } as const;
}

function end({ agent }: Step, { incidentId, caller }: PendingLlmDraft, refusal: ProposalRefusal | null): void {
  agent.proposals.drafting.delete(incidentId);
  if (refusal !== null) queueProposalAnswer(agent, caller, refusal, true);
}

function note(
  { log, nowMs }: Step,
  { incidentId, number, attempt, person }: PendingLlmDraft,
  { answer, reading }: ReceivedReply,
  { result, why, ...details }: Pick<LlmRanking, 'result' | 'why'> & Partial<NonNullable<LlmRanking['draft']>>,
): void {
  log.note({
    type: 'advice',
    decisionId: 'D-0',
    incidentId,
    atMs: nowMs,
    result,
    why,
    model: answer.model,
    promptTokens: answer.promptTokens ?? 0,
    completionTokens: answer.completionTokens ?? 0,
    // A brief and a reply may quote what not every reader of the journal may see.
    transcript: { request: '{}', reply: null },
    draft: {
      number,
      attempt,
      requestedBy: person,
      investigation: answer.transcriptId ?? null,
      isBrief: true,
      ...(reading?.advice && { advice: reading.advice }),
      ...(reading && { finding: reading.finding, ...reading.blame }),
      ...details,
    },
  });
}
