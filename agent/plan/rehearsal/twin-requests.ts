import type { Plan, Rehearsal } from '../../../model/plan.ts';
import { statement } from '../../../model/statement.ts';
import { minuteMs } from '../../../model/time.ts';
import type { CoreInput } from '../../core.ts';
import type { AgentStateForGuard } from '../../guard/guard.ts';
import { takeClusterSnapshot } from '../../monitor/cluster-snapshot.ts';
import type { StepLog } from '../../step-log.ts';

/** Plans that the twin was asked to rehearse, by whichever phase. */
export interface TwinRequest {
  readonly requestId: string;
  readonly plans: readonly Plan[];
  readonly askedAtMs: number;
  /** One per plan; null until the twin has answered. */
  rehearsals: readonly Rehearsal[] | null;
}

type Scope = AgentStateForGuard & { readonly planner: { readonly awaitingTwin: Set<TwinRequest> } };

/** How long a plan waits for the twin before it goes on without a rehearsal. */
export const twinTimeoutMs = 10_000;

/** Null before the first inventory. */
export function askTwin(
  { monitor, analysis, planner }: Scope,
  log: StepLog,
  topic: string,
  plans: readonly Plan[],
  nowMs: number,
): TwinRequest | null {
  const subjects = plans.flatMap(({ cause, steps }) => [cause.entity, ...steps.map(({ action }) => action.target)]);
  const picture = takeClusterSnapshot(monitor, analysis.context?.slos ?? [], nowMs, subjects);
  if (picture === null) return null;
  for (const old of planner.awaitingTwin) if (isAbandoned(old, nowMs, minuteMs)) planner.awaitingTwin.delete(old);
  const request = { requestId: `${topic}/${nowMs}`, plans, askedAtMs: nowMs, rehearsals: null };
  planner.awaitingTwin.add(request);
  log.requests.push({ type: 'rehearse', requestId: request.requestId, plans, picture });
  return request;
}

export function storeTwinAnswer({ planner }: Scope, answer: Extract<CoreInput, { type: 'rehearsed' }>): void {
  for (const request of planner.awaitingTwin) {
    if (request.requestId !== answer.requestId) continue;
    request.rehearsals = answer.rehearsals;
    planner.awaitingTwin.delete(request);
  }
}

/** The twin's answer, or for each plan that it came too late; null while there is still time. */
export function twinAnswerTo(
  { plans, askedAtMs, rehearsals }: Omit<TwinRequest, 'requestId'>,
  nowMs: number,
  withinMs = twinTimeoutMs,
): readonly Rehearsal[] | null {
  if (rehearsals !== null || Math.abs(nowMs - askedAtMs) < withinMs) return rehearsals;
  return plans.map(() => ({ status: 'cannot-rehearse', why: statement('twin-late', { withinMs }) }));
}

/** Whether nobody came back for the answer. Its age then says nothing about the twin's speed. */
export const isAbandoned = ({ askedAtMs }: TwinRequest, nowMs: number, withinMs = twinTimeoutMs): boolean =>
  Math.abs(nowMs - askedAtMs) > 2 * withinMs;
