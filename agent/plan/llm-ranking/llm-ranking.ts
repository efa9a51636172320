import type { DecisionId, IncidentId } from '../../../model/entity.ts';
import type { LlmRanking } from '../../../model/record.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { dayMs } from '../../../model/time.ts';
import type { CoreInput } from '../../core.ts';
import { openIncidents } from '../../knowledge/incident-queries.ts';
import type { Decision, Knowledge } from '../../knowledge/knowledge.ts';
import { redactText } from '../../knowledge/redact.ts';
import type { LanguageModelRequest, LanguageModelResponse } from '../../ports.ts';
import type { StepLog } from '../../step-log.ts';
import { currentDecision, type IncidentPlanning, incidentPlanningOf, type Planner } from '../planner-state.ts';
import { llmPreferenceWindowMs } from './preference.ts';
import { type LlmLanguage, type LlmSystemPrompts, rankingSystemPrompt, rankingUserPrompt } from './prompt.ts';
import { buildRankingQuery, type PreparedRankingQuery } from './ranking-query.ts';
import { llmReplyLengthMax, rankingReplySchema, validateRankingReply } from './reply.ts';

/** Settings and budgets for LLM use. Token budgets cover prompts and replies together. */
export interface LlmOptions {
  readonly prompts: LlmSystemPrompts;
  readonly language: LlmLanguage;
  readonly timeoutMs: number;
  /** The LLM is not queried if the leading cause has at least this confidence. */
  readonly sureConfidence: number;
  readonly tokensPerIncident: number;
  readonly tokensPerDay: number;
  /** When the LLM drafts plans; default: `manual`. */
  readonly draft?: 'auto' | 'manual' | 'off';
  /** Whether the LLM investigates before it drafts, within the budgets of `ask`. */
  readonly investigate?: boolean | 'always';
  /** Whether weak offers wait for its investigation. */
  readonly leads?: boolean | undefined;
  /** Whether the model plans from a brief of each incident. */
  readonly plans?: boolean | undefined;
  /** How long the rules wait for that reply. */
  readonly planTimeoutMs?: number;
  readonly ask?: Readonly<Record<'perQuestion' | 'perInvestigation', { readonly timeMs: number }>>;
}

/** Default confidence of the leading cause at which the LLM is no longer queried. */
export const defaultSkipLlmConfidence = 0.85;

const completionTokensMax = 400;
/** Approximate characters per token of English JSON, used to enforce budgets before the model reports a count. */
const charactersPerToken = 3;

interface LlmRankingScope {
  readonly planner: Planner;
  readonly proposals: { readonly drafting: ReadonlyMap<IncidentId, { readonly request: LanguageModelRequest }> };
  readonly knowledge: Knowledge;
  readonly executions: { has(id: DecisionId): boolean };
  readonly options: { readonly advice: LlmOptions | null };
}

/**
 * Queries the LLM once per incident whose diagnosis is uncertain and that has several candidate plans, unless execution
 * has started.
 */
export function requestLlmRankings(agent: LlmRankingScope, log: StepLog, nowMs: number): void {
  const { advice: llmOptions } = agent.options;
  if (llmOptions === null || llmOptions.plans) return;
  const wasAsked = (id: DecisionId) =>
    agent.planner.pendingRankings.has(id) || agent.knowledge.decisions.get(id)?.advice != null;
  for (const incident of openIncidents(agent.knowledge)) {
    // Skip incidents based on data pushed to the agent. Otherwise anyone who can send samples could exhaust the token
    // budget.
    if (incident.trust === 'pushed') continue;
    const planning = incidentPlanningOf(agent.planner, incident.id);
    const decision = currentDecision(agent.knowledge, planning);
    if (decision === null || decision.plan.origin === 'model') continue;
    if ([...incident.decisionIds, decision.id].some(wasAsked)) continue;
    if (agent.executions.has(decision.id) || decision.outcome !== null) continue;
    const diagnosis = agent.knowledge.diagnoses.get(incident.id);
    if (diagnosis === undefined || !needsLlmRanking(planning, diagnosis.causes, llmOptions.sureConfidence)) continue;
    const signals = incident.signalIds.map((id) => agent.knowledge.signals.get(id)).filter((one) => one !== undefined);
    const asked = buildRankingQuery(diagnosis, planning.drafts, signals, incident.severity, nowMs);
    sendRankingRequest(agent, log, decision, asked, llmOptions, nowMs);
  }
}

function needsLlmRanking(
  { drafts }: IncidentPlanning,
  causes: readonly { readonly confidence: number }[],
  sureConfidence: number,
): boolean {
  return drafts.length > 1 && (causes[0]?.confidence ?? 0) < sureConfidence;
}

function sendRankingRequest(
  agent: LlmRankingScope,
  log: StepLog,
  decision: Decision,
  asked: PreparedRankingQuery,
  options: LlmOptions,
  nowMs: number,
): void {
  const request: LanguageModelRequest = {
    decisionId: decision.id,
    system: rankingSystemPrompt(options.prompts, options.language),
    user: redactText(rankingUserPrompt(asked)),
    replySchema: rankingReplySchema(asked),
    timeoutMs: options.timeoutMs,
    maxCompletionTokens: completionTokensMax,
  };
  const over = whyOverTokenBudget(agent, decision.plan.incidentId, request, options, nowMs);
  if (over !== null) {
    log.note(llmRankingRecord(decision.plan.incidentId, request, nowMs, 'over-budget', over));
    return;
  }
  agent.planner.pendingRankings.set(decision.id, { asked, request });
  log.requests.push({ type: 'advise', request });
}

/** The token budget that a request would exceed, or null. Requests in flight count at their maximum cost. */
export function whyOverTokenBudget(
  agent: LlmRankingScope,
  incidentId: IncidentId,
  request: LanguageModelRequest,
  options: LlmOptions,
  nowMs: number,
): Statement | null {
  const costMax = (one: LanguageModelRequest) =>
    Math.ceil((one.system.length + one.user.length) / charactersPerToken) + one.maxCompletionTokens;
  let ofIncident = costMax(request);
  let ofDay = ofIncident;
  for (const open of [...agent.planner.pendingRankings.values(), ...agent.proposals.drafting.values()])
    ofDay += costMax(open.request);
  const { decisions, drafts } = agent.knowledge;
  for (const record of [...[...decisions.values()].map((one) => one.advice ?? []), ...drafts.values()].flat()) {
    if (record.draft?.investigation !== undefined) continue;
    const tokens = record.promptTokens + record.completionTokens;
    if (record.incidentId === incidentId) ofIncident += tokens;
    if (nowMs - record.atMs < dayMs) ofDay += tokens;
  }
  const { tokensPerIncident, tokensPerDay } = options;
  if (ofIncident > tokensPerIncident)
    return statement('adviser-over-incident', { tokens: ofIncident, max: tokensPerIncident });
  return ofDay > tokensPerDay ? statement('adviser-over-day', { tokens: ofDay, max: tokensPerDay }) : null;
}

/**
 * Processes the LLM's plan rankings. A valid one that arrives before execution starts sets the incident's preferred
 * plan.
 */
export function applyLlmRankings(
  agent: LlmRankingScope,
  log: StepLog,
  nowMs: number,
  inputs: readonly CoreInput[],
): void {
  for (const input of inputs) {
    if (input.type === 'advised') applyLlmAnswer(agent, log, nowMs, input.decisionId, input.answer);
  }
}

function applyLlmAnswer(
  agent: LlmRankingScope,
  log: StepLog,
  nowMs: number,
  id: DecisionId,
  answer: LanguageModelResponse,
): void {
  const open = agent.planner.pendingRankings.get(id);
  const decision = agent.knowledge.decisions.get(id);
  agent.planner.pendingRankings.delete(id);
  if (open === undefined || decision === undefined) return;
  const planning = incidentPlanningOf(agent.planner, decision.plan.incidentId);
  const isOver = decision.outcome !== null || planning.current !== id;
  const isLate =
    Math.abs(nowMs - decision.plan.atMs) >= llmPreferenceWindowMs || decision.approval?.state === 'approved';
  const begun = agent.executions.has(id) || isOver || isLate;
  const { result, why, prefers, ...more } = evaluateLlmRanking(open.asked, answer, begun);
  if (prefers !== undefined) planning.preferred = { playbook: prefers.playbook, target: prefers.cause.entity };
  log.note({ ...llmRankingRecord(decision.plan.incidentId, open.request, nowMs, result, why, answer), ...more });
}

interface RankingResult<Choice> {
  readonly result: LlmRanking['result'];
  readonly why: Statement;
  readonly prefers?: Choice;
  readonly causeOrder?: readonly string[];
  readonly explanation?: string;
}

/**
 * Decides whether an LLM's ranking is used, invalid, late or in agreement with the planner.
 * @param begun whether it is too late to replace the planner's own choice
 */
export function evaluateLlmRanking<Choice extends { readonly playbook: string }>(
  asked: PreparedRankingQuery<Choice>,
  answer: LanguageModelResponse,
  begun: boolean,
): RankingResult<Choice> {
  if (!answer.ok) {
    const why = statement('adviser-failed', { status: answer.code, detail: answer.message });
    return { result: answer.code === 'TIMEOUT' ? 'late' : 'failed', why };
  }
  const checked = validateRankingReply(answer.reply, asked);
  if (!checked.ok) return { result: 'invalid', why: checked.why };
  const { plan, causes: causeOrder, explanation } = checked.reply;
  const details = { causeOrder, explanation };
  if (plan === null) return { result: 'ignored', why: statement('adviser-prefers-none'), ...details };
  const { playbook } = plan;
  if (plan === asked.plans.get('P1'))
    return { result: 'agreed', why: statement('adviser-agrees', { playbook }), ...details };
  if (begun) return { result: 'late', why: statement('adviser-too-late', { playbook }), ...details };
  return { result: 'used', why: statement('adviser-prefers', { playbook }), prefers: plan, ...details };
}

export function llmRankingRecord(
  incidentId: IncidentId,
  request: LanguageModelRequest,
  atMs: number,
  result: LlmRanking['result'],
  why: Statement,
  answer: LanguageModelResponse | null = null,
): LlmRanking {
  const { system, user, replySchema: reply } = request;
  return {
    type: 'advice',
    decisionId: request.decisionId,
    incidentId,
    atMs,
    result,
    why,
    model: answer?.model ?? 'none',
    promptTokens: answer?.promptTokens ?? 0,
    completionTokens: answer?.completionTokens ?? 0,
    transcript: {
      request: JSON.stringify({ system, user, reply }),
      reply: answer?.ok ? redactText(answer.reply.slice(0, llmReplyLengthMax)) : null,
    },
  };
}
