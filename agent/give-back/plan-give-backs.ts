import type { OutstandingChange } from '../../model/changes/outstanding-change.ts';
import { phrase } from '../../model/messages/language.ts';
import { templated } from '../../model/statement.ts';
import { hourMs } from '../../model/time.ts';
import { withdrawApproval } from '../guard/approvals.ts';
import { awaitPreflight } from '../guard/asking.ts';
import type { Decision } from '../knowledge/knowledge.ts';
import { changeKeyOf, outstandingChanges } from '../knowledge/outstanding.ts';
import { hasInventory } from '../monitor/monitor.ts';
import { topologyOf } from '../monitor/topology.ts';
import type { StepLog } from '../step-log.ts';
import { whyStillNeeded } from './cause-passed.ts';
import { liftWrongBlocks } from './lift-blocks.ts';
import { type ChangeOutlook, nextGiveBackStep } from './next-step.ts';
import { reconcileChange } from './reconcile.ts';
import { announceApprovalRequest, remindOfChanges } from './reminders.ts';
import { type AgentStateForGiveBack, changeControlRecord, type GiveBackContext } from './state.ts';

const reviewEveryMs = 10_000;

/**
 * Keeps the ledger true to the cluster, and yields the decisions that give changes back. The caller passes each one to
 * the guard before it takes the next.
 */
export function* planGiveBacks(agent: AgentStateForGiveBack, log: StepLog, nowMs: number): Generator<Decision> {
  const { giveBack: state, knowledge, monitor } = agent;
  if (Math.abs(nowMs - state.reviewedAtMs) < reviewEveryMs || !hasInventory(monitor)) return;
  state.reviewedAtMs = nowMs;
  const context = { agent, topology: topologyOf(monitor.inventory!), nowMs };
  for (const key of state.watches.keys()) if (knowledge.ledger.get(key)?.endedAtMs !== null) state.watches.delete(key);
  for (const change of outstandingChanges(knowledge)) {
    if (!state.watches.has(change.key))
      state.watches.set(change.key, {
        quietSinceMs: nowMs,
        listedAtMs: nowMs,
        inForceAtMs: nowMs,
        refusals: 0,
        retryAtMs: 0,
        rehearsal: null,
      });
    const record = reconcileChange(context, change, state.watches.get(change.key)!);
    if (record !== null) log.note(record);
  }
  yield* liftWrongBlocks(context, log);
  yield* awaitingApproval(context, log);
  for (const change of outstandingChanges(knowledge)) {
    const next = nextGiveBackStep(context, log, change, state.watches.get(change.key)!);
    if (next === null) continue;
    if ('endsBy' in next) {
      if (isNews(change, next, nowMs))
        log.note(changeControlRecord('change-reviewed', change, nowMs, next.why, { endsBy: next.endsBy }));
      continue;
    }
    if (awaitPreflight(agent, log, next, nowMs)) continue;
    log.note(next);
    const decision = knowledge.decisions.get(next.decisionId)!;
    yield decision;
    if (decision.approval === null) continue;
    state.asking.add(decision.id);
    announceApprovalRequest(log, next);
  }
  remindOfChanges(log, outstandingChanges(knowledge), nowMs);
}

/** The older a change is, the less often a new reason is journalled, so that a flapping signal cannot fill the journal. */
function isNews(
  { review, changedAtMs, requested }: OutstandingChange,
  { endsBy, why }: ChangeOutlook,
  nowMs: number,
): boolean {
  if (review?.endsBy !== endsBy) return true;
  // An operator may plan maintenance around the time that is shown, so an earlier one is never held back.
  if (
    why.code === 'give-back-due' &&
    review.why.code === 'give-back-due' &&
    why.values.dueAtMs < review.why.values.dueAtMs
  )
    return true;
  const ageMs = nowMs - Math.max(changedAtMs, requested?.atMs ?? 0);
  return nowMs - review.atMs >= Math.min(hourMs, ageMs / 4) && JSON.stringify(review.why) !== JSON.stringify(why);
}

/** The open approval requests. One is withdrawn if its change has ended, has grown or is needed again. */
function* awaitingApproval(context: GiveBackContext, log: StepLog): Generator<Decision> {
  const { agent, nowMs } = context;
  for (const id of agent.giveBack.asking) {
    const decision = agent.knowledge.decisions.get(id);
    const approval = decision?.outcome === null && !agent.executions.has(id) ? decision.approval : null;
    if (decision === undefined || (approval?.state !== 'requested' && approval?.state !== 'approved')) {
      agent.giveBack.asking.delete(id);
      continue;
    }
    const change = agent.knowledge.ledger.get(changeKeyOf(decision.plan.steps[0]!.action)!);
    const isCurrent =
      change?.endedAtMs === null && change.decisionIds.at(-1) === id && nowMs < approval.expiresAtMs + hourMs;
    const why = isCurrent ? whyStillNeeded(context, change) : templated(phrase('the request is out of date'));
    if (why === null) yield decision;
    else if (!isCurrent || approval.state === 'approved' || nowMs >= approval.expiresAtMs)
      log.note(withdrawApproval(approval, nowMs, why));
  }
}
