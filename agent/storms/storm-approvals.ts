import { phrase } from '../../model/messages/language.ts';
import type { Outcome } from '../../model/outcome.ts';
import type { Approval } from '../../model/plans/approval.ts';
import { statement, templated } from '../../model/statement.ts';
import { minuteMs, secondMs } from '../../model/time.ts';
import { harmPagesAfterMs } from '../analyze/incidents/timing.ts';
import { expireApproval, supersedeApproval, withdrawApproval } from '../guard/approvals.ts';
import { raisedPages } from '../guard/escalation.ts';
import type { AgentStateForGuard } from '../guard/guard.ts';
import { endingOf } from '../knowledge/attempts.ts';
import { lastDecision } from '../knowledge/blocks.ts';
import type { Decision, Knowledge } from '../knowledge/knowledge-types.ts';
import { decisionsOfStorm, openFaultsOfStorm, partsOf, runsInWaves, type StormIncident } from '../knowledge/storms.ts';
import type { StepLog } from '../step-log.ts';
import { type Asking, stormRequestOf } from './storm-request.ts';

/** The requests of a storm's faults come one after another. They are gathered until none has come for this long. */
const quietMs = 10 * secondMs;
/** The page waits for the request, and must still arrive within a minute. */
const gatherMsMax = 40 * secondMs;
/** Faults that have yet to ask would need a second page. For them it may take as long as a page for harm does. */
const gatherAllMsMax = harmPagesAfterMs - quietMs;
/** An approver has this long to answer before a larger request may replace the one that they are reading. */
const readingMs = minuteMs;

type Scope = Pick<AgentStateForGuard, 'knowledge' | 'executions' | 'guard'>;

/** The requests of a storm's faults that are open. */
export const askingPartsOf = (knowledge: Knowledge, storm: StormIncident): Asking[] =>
  decisionsOfStorm(knowledge, storm.id).filter(
    (one): one is Asking =>
      one.approval?.state === 'requested' && one.verdict !== null && runsInWaves(knowledge, one.plan),
  );

/** A storm's own requests, oldest first. */
export const requestsOfStorm = ({ decisions }: Knowledge, { decisionIds }: StormIncident): Decision[] =>
  decisionIds.flatMap((id) => decisions.get(id) ?? []).filter(({ plan }) => plan.parts !== undefined);

/**
 * Keeps a storm's requests up to date, and makes a new one for the faults that none holds.
 * @returns the new request
 */
export function advanceStormRequests(scope: Scope, log: StepLog, storm: StormIncident, nowMs: number): Decision | null {
  const { knowledge, guard } = scope;
  const requests = requestsOfStorm(knowledge, storm);
  for (const request of requests) log.note(...followRequest(scope, request, nowMs));
  const asking = storm.resolvedAtMs === null ? askingPartsOf(knowledge, storm) : [];
  const open = requests.find(({ approval }) => approval?.state === 'requested');
  const held = new Set(open?.plan.parts?.map(({ decisionId }) => decisionId));
  const askedAtMs = asking.filter(({ id }) => !held.has(id)).map(({ approval }) => approval.requestedAtMs);
  if (askedAtMs.length === 0 || (open?.approval && !mayBeReplaced(knowledge, open.approval, nowMs))) return null;
  const isSettled = Math.abs(nowMs - Math.max(...askedAtMs)) >= quietMs;
  const mayMoreAsk = openFaultsOfStorm(knowledge, storm).some((fault) => !lastDecision(knowledge, fault)?.approval);
  const gatherMs = mayMoreAsk ? gatherAllMsMax : gatherMsMax;
  if (!isSettled && Math.abs(nowMs - Math.min(...askedAtMs)) < gatherMs) return null;
  const decisionId = `D-${knowledge.lastDecisionNumber + 1}` as const;
  if (open?.approval)
    log.note(supersedeApproval(open.approval, nowMs, statement('plan-replaced', { decision: decisionId })));
  log.note(...stormRequestOf(storm, asking, { decisionId, firstWave: guard.policy.limits.recovery.atFirst, nowMs }));
  return knowledge.decisions.get(decisionId)!;
}

/** The approver may first learn of a request from a page that follows it. */
function mayBeReplaced(knowledge: Knowledge, { incidentId, answers, requestedAtMs }: Approval, nowMs: number): boolean {
  const shownAtMs = [requestedAtMs, ...raisedPages(knowledge, incidentId).map(({ atMs }) => atMs)];
  return answers.length === 0 && shownAtMs.every((atMs) => Math.abs(nowMs - atMs) >= readingMs);
}

function followRequest(scope: Scope, { plan, approval, outcome }: Decision, nowMs: number): (Approval | Outcome)[] {
  const isOpen = approval?.state === 'requested';
  if (approval === null || outcome !== null || !(isOpen || approval.answers.some(({ answer }) => answer === 'approve')))
    return [];
  const parts = partsOf(scope.knowledge, plan);
  if (isOpen) {
    const isNeeded = nowMs >= approval.expiresAtMs || parts.some((part) => part.approval?.state === 'requested');
    const next = isNeeded
      ? expireApproval(approval, nowMs)
      : withdrawApproval(approval, nowMs, templated(phrase('none of its plans needs this approval any more')));
    return next === approval ? [] : [next];
  }
  const isRunning = ({ id, actions, outcome }: Decision) =>
    outcome === null && (actions.size > 0 || scope.executions.has(id));
  const waiting = parts.filter(
    (part) => part.approval?.state === 'approved' && part.outcome === null && !isRunning(part),
  );
  if (parts.some(isRunning)) return waiting.flatMap((part) => keptValid(part.approval!, nowMs));
  const hasRun = approval.state === 'approved' || parts.some(({ actions }) => actions.size > 0);
  return waiting.length === 0 && hasRun ? [outcomeOf(plan, parts, nowMs)] : [];
}

/** An unused approval lapses. One that waits for its wave is in use for as long as the repair that it is part of runs. */
function keptValid(approval: Approval, nowMs: number): Approval[] {
  const ageMs = nowMs - approval.atMs;
  const isDue = 2 * ageMs >= approval.need.expiresMs && ageMs < approval.need.expiresMs;
  return isDue ? [{ ...approval, atMs: nowMs, keptAtMs: nowMs }] : [];
}

/** It succeeds only if every plan that ran did. */
function outcomeOf({ decisionId, incidentId }: Decision['plan'], parts: readonly Decision[], atMs: number): Outcome {
  const run = parts.filter(({ actions }) => actions.size > 0);
  const succeeded = run.filter((part) => endingOf(part) === 'succeeded');
  const hasFailed = run.some(({ outcome }) => outcome?.result === 'failed');
  const result = hasFailed
    ? 'failed'
    : run.length > 0 && succeeded.length === run.length
      ? 'succeeded'
      : 'inconclusive';
  const verifiedBy = (['effect', 'readiness', 'work'] as const).find((by) =>
    succeeded.some(({ outcome }) => outcome?.verifiedBy === by),
  );
  const counts = [succeeded.length, run.length - succeeded.length, parts.length - run.length];
  return {
    type: 'outcome',
    decisionId,
    incidentId,
    atMs,
    result,
    undone: 'not-needed',
    ...(result === 'succeeded' && verifiedBy && { verifiedBy }),
    saidWas: [],
    why: templated(phrase('{0} of its plans succeeded, {1} did not, and {2} did not run'), ...counts),
  };
}
