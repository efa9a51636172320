import type { IncidentId } from '../../../model/entity.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { dayMs } from '../../../model/time.ts';
import type { LanguageModelRequest } from '../../ports.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import type { LlmOptions } from './options.ts';

/** Approximate characters per token of English JSON, used to enforce budgets before the model reports a count. */
const charactersPerToken = 3;

/** The token budget that a request would exceed, or null. Requests in flight count at their maximum cost. */
export function whyOverTokenBudget(
  agent: AgentStateForPlanner,
  incidentId: IncidentId,
  request: LanguageModelRequest,
  options: LlmOptions,
  nowMs: number,
): Statement | null {
  const costMax = (one: LanguageModelRequest) =>
    Math.ceil((one.system.length + one.user.length) / charactersPerToken) + one.maxCompletionTokens;
  let ofIncident = costMax(request);
  let ofDay = ofIncident;
  for (const open of agent.proposals.drafting.values()) ofDay += costMax(open.request);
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
