import { exponentialBackoffMs } from '../../../model/backoff.ts';
import type { IncidentId } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import { hourMs, minuteMs } from '../../../model/time.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import type { AgentStateForProposals } from './scope.ts';
import type { PendingLlmDraft } from './state.ts';

/** So that a storm of incidents does not reserve the whole day's budget at once. */
const atOnceMax = 2;

/** The failures that may pass, each with its first delay and its number of retries. */
const retries = [
  { codes: /^(HTTP_(408|429|5\d\d)|NO_ANSWER|BREAKER_OPEN|CANCELLED|BUDGET_NOT_KEPT)$/, firstMs: 20_000, max: 8 },
  // It costs nothing, and passes within a day.
  { codes: /^BUDGET_(DAY|ANOMALIES)$/, firstMs: minuteMs, max: 30 },
  // Each costs a whole budget.
  { codes: /^(TIMEOUT|BUDGET_TIME)$/, firstMs: minuteMs, max: 2 },
];

export function nextDraftNumber({ drafts }: Knowledge, id: IncidentId): number {
  return (drafts.get(id)?.at(-1)?.draft?.number ?? 0) + 1;
}

/** The incident whose draft must end before this one gets one. An investigation never waits for a less severe one. */
export function draftInTheWayOf(
  { proposals, knowledge }: AgentStateForProposals,
  { id, severity }: Incident,
): IncidentId | null {
  const working = [...proposals.drafting.values()]
    .filter(({ checking }) => checking?.waitsSinceMs === undefined)
    .map(({ incidentId }) => incidentId);
  if (working.includes(id) || proposals.awaitingOffer.has(id)) return id;
  return (
    working.filter((other) => (knowledge.incidents.get(other)?.severity ?? severity) <= severity)[atOnceMax - 1] ?? null
  );
}

/** When a failed request is sent again; null if it is not. */
export function retryOfFailedDraft(
  { knowledge, options: { advice } }: AgentStateForProposals,
  { incidentId }: PendingLlmDraft,
  code: string,
  nowMs: number,
): { readonly retryAtMs: number } | null {
  const rule = retries.find(({ codes }) => codes.test(code));
  const earlier = knowledge.drafts.get(incidentId)?.filter(({ draft }) => draft?.retryAtMs !== undefined).length ?? 0;
  if (!advice?.plans || rule === undefined || earlier >= rule.max) return null;
  return { retryAtMs: nowMs + exponentialBackoffMs(rule.firstMs, earlier, hourMs) };
}
