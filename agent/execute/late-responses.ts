import type { Action } from '../../model/action.ts';
import { exponentialBackoffMs } from '../../model/backoff.ts';
import { allowedMs, requestsIn } from '../../model/deadline.ts';
import type { ActionId } from '../../model/entity.ts';
import { isReadingCommand } from '../../model/plans/written-steps.ts';
import type { AgentRecord } from '../../model/record.ts';
import { statement } from '../../model/statement.ts';
import type { ActionCallResult, CoreRequest, StepResult } from '../core.ts';
import { sanitizeEvidenceLines } from './evidence.ts';
import { callResultDetail, type ExecutionContext, type Executions } from './execution.ts';
import { readBackTimeoutMs } from './requests.ts';

const nothing: StepResult = { records: [], requests: [] };

/** Maximum number of calls tracked for a late response; the oldest is dropped first. */
const unansweredMax = 256;

/** Tracks a call whose plan continued without the engine's response. */
export function trackUnansweredCall({ unanswered, awaited }: Executions, action: Action): void {
  unanswered.set(action.id, action);
  if (unanswered.size <= unansweredMax) return;
  const [oldest] = unanswered.keys();
  unanswered.delete(oldest!);
  awaited.delete(oldest!);
}

/**
 * How many times the agent asks an engine whether an unanswered call took effect. After that, the call's result stays
 * unknown.
 */
const followUpsMax = 8;

/**
 * Asks the engine again whether unanswered calls took effect, since an earlier read-back may have been lost too. Covers
 * only calls that no plan is waiting for.
 */
export function followUpUnansweredCalls(
  { followUps, unanswered }: Executions,
  nowMs: number,
  latencyMs = 0,
): CoreRequest[] {
  const timeoutMs = allowedMs(readBackTimeoutMs, latencyMs, requestsIn.read);
  return [...followUps].flatMap(([id, one]): CoreRequest[] => {
    if (!unanswered.has(id) || one.tries >= followUpsMax) followUps.delete(id);
    if (!followUps.has(id) || nowMs < one.dueAtMs) return [];
    one.tries += 1;
    one.dueAtMs = nowMs + Math.max(timeoutMs, exponentialBackoffMs(readBackTimeoutMs, one.tries));
    return [{ type: 'read-back', action: one.intended, timeoutMs }];
  });
}

/**
 * Journals a response that arrived after the plan had moved on; the plan is not affected. Notifies operators if the
 * action took effect although the agent had concluded that it did not.
 */
export function handleLateResponse(
  { unanswered, awaited }: Executions,
  actionId: ActionId,
  answer: ActionCallResult,
  { nowMs }: ExecutionContext,
): StepResult {
  const known = unanswered.get(actionId);
  if (known === undefined) return nothing;
  // The call stays awaited: its plan counts on it, so an effect that the read-back finds is no surprise.
  if (answer.status === 'unknown')
    return awaited.has(actionId) && known.state === 'intended'
      ? recordUnknownAndReadBack(unanswered, known, answer, nowMs)
      : nothing;
  const isAwaited = awaited.delete(actionId);
  unanswered.delete(actionId);
  const state = answer.status === 'refused' ? 'refused' : 'answered';
  if (known.state === state) return nothing;
  const detail = callResultDetail(answer);
  const records: AgentRecord[] = [
    {
      ...known,
      atMs: nowMs,
      state,
      ok: answer.status === 'ok',
      detail: isAwaited ? detail : statement('answered-late', { detail }),
      ...('evidence' in answer && answer.evidence && { evidence: { text: sanitizeEvidenceLines(answer.evidence) } }),
    },
  ];
  const requests: CoreRequest[] = [];
  if (state === 'answered' && !isAwaited && !isReadingCommand(known.spec)) {
    const { decisionId, incidentId, spec } = known;
    const title = statement('late-effect', { call: actionId, action: spec.name, target: spec.target.id });
    const text = [statement('late-effect-told', { state: known.state, detail })];
    const reason = { rule: spec.name, code: 'STEP_UNKNOWN' } as const;
    requests.push({ type: 'notify', note: { severity: 2, title, text, incidentId, decisionId, reason } });
  }
  return { records, requests };
}

/**
 * Records the call's result as unknown, and asks the engine whether the call took effect so that the journal can be
 * completed.
 */
function recordUnknownAndReadBack(
  unanswered: Executions['unanswered'],
  known: Action,
  answer: ActionCallResult,
  nowMs: number,
): StepResult {
  const unknown: Action = { ...known, atMs: nowMs, state: 'unknown', detail: callResultDetail(answer) };
  unanswered.set(known.id, unknown);
  return { records: [unknown], requests: [{ type: 'read-back', action: known, timeoutMs: readBackTimeoutMs }] };
}
