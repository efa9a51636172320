import type { CommandResult } from '../../../model/command.ts';
import type { IncidentId } from '../../../model/entity.ts';
import { objectPathOf } from '../../../model/investigation/object-reader.ts';
import { llmReplyLengthMax, stripLlmReasoning } from '../../../model/investigation/reply-json.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Operator } from '../../../model/plans/approval.ts';
import type { LlmRanking } from '../../../model/record.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { hourMs, minuteMs } from '../../../model/time.ts';
import type { CoreInput } from '../../core.ts';
import { redactText } from '../../knowledge/redact.ts';
import type { LanguageModelResponse } from '../../ports.ts';
import type { StepLog } from '../../step-log.ts';
import { actionsChosenIn, describeChoices } from '../model/advice.ts';
import { queueProposalAnswer, submitProposal, whyClosedToProposals } from './admit.ts';
import { compileProposal } from './compile.ts';
import { investigationContext, type ProposalContext } from './context.ts';
import type { AdviceReading, DraftForm, DraftRefusal } from './draft-form.ts';
import { nextDraftNumber, retryOfFailedDraft } from './draft-schedule.ts';
import { blameIn, undoAction } from './named-moves.ts';
import { submitPatchProposal } from './patch-proposal.ts';
import { isProposalRefusal, type ProposalRefusal, proposalRefusal } from './refusal.ts';
import type { AgentStateForProposals } from './scope.ts';
import type { PendingLlmDraft, ProposalCaller } from './state.ts';
import { compileUndo } from './undo-proposal.ts';

/*
 * The life of a request to the model. A choice from the menu is journalled, and the planner takes it from there. A repair
 * that the model drafts with its tools gets a dry run, is corrected or waits, and becomes a proposal like anybody's.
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

function ask(step: Step, asked: Omit<PendingLlmDraft, 'request' | 'requestId' | 'dueAtMs' | 'checking'>): void {
  const { agent, log, nowMs } = step;
  const { incidentId, number, attempt } = asked;
  const { request } = asked.form;
  const requestId = `${incidentId}/${number}/${attempt}/${nowMs}`;
  const draft = { ...asked, request, requestId, dueAtMs: nowMs + request.timeoutMs + overdueMs, checking: null };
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
  for (const { requestId, answer, checker: caller } of replies) {
    const refused = caller && startCheck(step, requestId, answer, caller);
    if (refused) queueProposalAnswer(agent, caller, refused, false);
  }
  for (const draft of [...agent.proposals.drafting.values()]) {
    const input = replies.find((reply) => reply.requestId === draft.requestId && reply.checker === undefined);
    if (input === undefined && nowMs < draft.dueAtMs) continue;
    const answer = input?.answer ?? { ok: false, code: 'TIMEOUT', message: '', model: 'none' };
    if (draft.checking !== null) startDryRun(step, draft, draft.checking);
    // Without the model's reasoning, the answer fits in the size-limited transcript.
    else if (answer.ok) applyReply(step, draft, { ...answer, reply: stripLlmReasoning(answer.reply) });
    else applyFailure(step, draft, answer);
  }
}

/** A check takes the path of a final reply up to its dry run, so that the two cannot disagree. */
function startCheck(
  step: Step,
  requestId: string,
  answer: LanguageModelResponse,
  caller: ProposalCaller,
): ProposalRefusal | null {
  const draft = step.agent.proposals.drafting.values().find((pending) => pending.requestId === requestId);
  const ended = proposalRefusal('DRAFT_FAILED', templated(phrase('the investigation has ended')));
  if (draft === undefined || !answer.ok) return ended;
  const read = readReply(step, draft, answer);
  if (isProposalRefusal(read)) return read;
  return 'advice' in read ? ended : submit(step, draft, { proposal: read, answer }, caller);
}

function readReply(step: Step, draft: PendingLlmDraft, answer: LanguageModelResponse & { ok: true }) {
  const context = contextOf(step, draft);
  return isProposalRefusal(context) ? context : draft.form.read(answer, context);
}

/** Takes the results of the drafts' dry runs. Call it after the queue of proposals is processed. */
export function applyDraftDryRuns(agent: AgentStateForProposals, log: StepLog, nowMs: number): void {
  const { drafting, answers } = agent.proposals;
  const step = { agent, log, nowMs };
  for (const answer of answers.filter(({ caller }) => caller.personId === checker)) {
    answers.splice(answers.indexOf(answer), 1);
    const draft = drafting.values().find(({ requestId }) => requestId === answer.caller.idempotencyKey);
    if (!draft?.checking) continue;
    const { checking } = draft;
    const refused = refusalIn(answer.result) ?? submit(step, draft, checking, null);
    if (refused !== null) {
      waitOrRefuse(step, draft, checking, refused);
      continue;
    }
    const { patch, undo, steps: moves } = checking.proposal;
    const steps = patch ? [objectPathOf(patch.object)] : undo ? [undoAction] : moves.map(({ action }) => action);
    note(step, draft, checking.answer, { result: 'used', why: statement('draft-submitted', { steps }) });
    end(step, draft, null);
  }
}

function applyFailure(step: Step, draft: PendingLlmDraft, answer: LanguageModelResponse & { ok: false }): void {
  const { investigation } = draft.request;
  const isOverBudget = answer.code.startsWith('BUDGET_');
  const failure = statement('adviser-failed', { status: answer.code, detail: answer.message });
  const why = investigation?.refused ? statement('each', { all: [failure, investigation.refused.why] }) : failure;
  const retry = retryOfFailedDraft(step.agent, draft, answer.code, step.nowMs);
  note(step, draft, answer, { result: isOverBudget ? 'over-budget' : 'failed', why, ...retry });
  const hint = isOverBudget
    ? statement('draft-raise-ask-budget')
    : statement('command', { command: 'homeostat doctor' });
  end(step, draft, proposalRefusal(isOverBudget ? 'DRAFT_OVER_BUDGET' : 'DRAFT_FAILED', why, hint));
}

function applyReply(step: Step, draft: PendingLlmDraft, answer: LanguageModelResponse & { ok: true }): void {
  const read = readReply(step, draft, answer);
  if (isProposalRefusal(read)) refuse(step, draft, answer, read);
  else if ('advice' in read) applyAdvice(step, draft, answer, read);
  else startDryRun(step, draft, { proposal: read, answer });
}

/** The planner reads the choice from the journal. Whoever asked for it is answered once that has led to an offer. */
function applyAdvice(step: Step, draft: PendingLlmDraft, answer: LanguageModelResponse, read: AdviceReading): void {
  const { advice, culprit, next } = read;
  const { incidentId, caller } = draft;
  const why = describeChoices(advice.choices);
  const hasChosen = actionsChosenIn(advice).length > 0;
  note(step, draft, answer, { result: hasChosen ? 'used' : 'ignored', why, advice, ...(culprit && { culprit }) });
  if (next !== null) ask(step, { ...draft, form: next, number: draft.number + 1 });
  else if (!hasChosen)
    end(step, draft, proposalRefusal('DRAFT_EMPTY', why, statement('see-moves', { incident: incidentId })));
  else {
    end(step, draft, null);
    if (caller !== null) step.agent.proposals.awaitingOffer.set(incidentId, { caller, sinceMs: step.nowMs });
  }
}

function startDryRun(step: Step, draft: PendingLlmDraft, checking: Checking): void {
  draft.checking = checking;
  draft.dueAtMs = step.nowMs + overdueMs;
  const refused = submit(step, draft, checking, { personId: checker, idempotencyKey: draft.requestId });
  if (refused !== null) waitOrRefuse(step, draft, checking, refused);
}

export function refusalIn(result: CommandResult<Statement>): DraftRefusal | null {
  if (!result.ok) return { ...result, hint: null };
  if (result.proposed?.effect !== 'deny') return null;
  const { reasons, deniedBecause = reasons, mustWait, diff } = result.proposed;
  const why = statement('each', { all: deniedBecause });
  return { ...proposalRefusal(mustWait ? 'DRAFT_WAITING' : 'DRAFT_DENIED', why), ...(diff && { diff }) };
}

function submit(
  step: Step,
  draft: PendingLlmDraft,
  { proposal, answer }: Checking,
  dryRunFor: ProposalCaller | null,
): ProposalRefusal | null {
  const { agent, log, nowMs } = step;
  const context = contextOf(step, draft);
  if (isProposalRefusal(context)) return context;
  const { incidentId } = draft;
  const proposer = proposerOf(draft, answer);
  const [dryRun, caller] = [dryRunFor !== null, dryRunFor ?? draft.caller];
  const { patch, undo } = proposal;
  if (patch !== undefined)
    return submitPatchProposal(agent, log, { ...proposal, patch, incidentId, proposer, dryRun, caller }, nowMs);
  const plan =
    undo === undefined
      ? compileProposal(context, proposal, proposer)
      : compileUndo(context, { ...proposal, undo }, proposer);
  return isProposalRefusal(plan) ? plan : submitProposal(agent, { plan, dryRun, caller }, nowMs);
}

/** Keeps a draft that only has to wait, since no correction would help it. */
function waitOrRefuse(step: Step, draft: PendingLlmDraft, checking: Checking, refusal: DraftRefusal): void {
  const { agent, nowMs } = step;
  const { waitsSinceMs = nowMs } = checking;
  const isStale = nowMs - waitsSinceMs >= waitMsMax;
  if (isStale || !passingCodes.includes(refusal.code)) {
    refuse(step, draft, checking.answer, isStale ? { ...refusal, code: 'DRAFT_DENIED', isFinal: true } : refusal);
    return;
  }
  const retryAtMs = nowMs + recheckMs;
  if (checking.waitsSinceMs === undefined)
    note(step, draft, checking.answer, { result: 'late', why: refusal.message, refusedBy: 'DRAFT_WAITING', retryAtMs });
  const hint = templated(phrase('the draft is kept, and proposed when this has passed'));
  end(step, draft, proposalRefusal('DRAFT_WAITING', refusal.message, hint));
  // Its tokens are in the journal now.
  const answer = { ...checking.answer, promptTokens: 0, completionTokens: 0 };
  const kept = { ...draft, caller: null, dueAtMs: retryAtMs, checking: { ...checking, answer, waitsSinceMs } };
  agent.proposals.drafting.set(draft.incidentId, kept);
}

/** Asks the model again, unless it has declined, the incident is over, or no attempt is left. */
function refuse(step: Step, draft: PendingLlmDraft, answer: LanguageModelResponse, refusal: DraftRefusal): void {
  const { incidentId, attempt, form } = draft;
  const { code, message: why, isFinal, isOfReply } = refusal;
  const context = contextOf(step, draft);
  if (isProposalRefusal(context)) {
    note(step, draft, answer, { result: 'late', why: context.message });
    end(step, draft, context);
    return;
  }
  const hint = statement('see-moves', { incident: incidentId });
  const hasDeclined = code === 'DRAFT_EMPTY';
  note(step, draft, answer, {
    result: hasDeclined ? 'ignored' : 'invalid',
    why,
    ...(!isOfReply && { refusedBy: code }),
  });
  if (hasDeclined || isFinal) end(step, draft, proposalRefusal(code, why, hint));
  else if (attempt >= attemptsMax)
    end(step, draft, proposalRefusal('DRAFT_INVALID', statement('draft-gave-up', { attempts: attempt, why }), hint));
  else ask(step, { ...draft, attempt: attempt + 1, form: form.corrected(refusal) });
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
  { agent, log, nowMs }: Step,
  { incidentId, request, number, attempt, person }: PendingLlmDraft,
  answer: LanguageModelResponse,
  { result, why, ...details }: Pick<LlmRanking, 'result' | 'why'> & Partial<NonNullable<LlmRanking['draft']>>,
): void {
  const { system, user, replySchema, question } = request;
  // A brief and a reply may quote what not every reader of the journal may see.
  const keepsReply = answer.ok && !question && agent.options.advice?.investigate !== 'always';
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
    transcript: {
      request: question ? '{}' : JSON.stringify({ system, user, reply: replySchema }),
      reply: keepsReply ? redactText(answer.reply.slice(0, llmReplyLengthMax)) : null,
    },
    draft: {
      number,
      attempt,
      requestedBy: person,
      investigation: answer.transcriptId ?? null,
      ...(question && { isBrief: true }),
      ...(answer.ok && blameIn(answer.reply, answer.subjects)),
      ...details,
    },
  });
}
