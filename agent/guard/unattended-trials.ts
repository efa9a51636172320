import type { Incident } from '../../model/incident.ts';
import { provenKindOf } from '../../model/plans/plan-evidence.ts';
import { minuteMs, secondMs } from '../../model/time.ts';
import { isVerdictDueToApproval } from '../../model/verdict.ts';
import { withAllCallees } from '../analyze/services/service-graph.ts';
import { endingOf, unattendedRepairsOf } from '../knowledge/attempts.ts';
import { lastDecision } from '../knowledge/blocks.ts';
import type { Decision, Knowledge } from '../knowledge/knowledge-types.ts';
import type { Monitor } from '../monitor/monitor.ts';
import { topologyOf } from '../monitor/topology.ts';

/** The longest that a page waits for trials, from the start of the harm. */
const waitMsMax = 5 * minuteMs;
/** Time for the symptoms to clear after a trial that did not fail, or for the next trial to begin. */
const settlingMs = 50 * secondMs;
/** After a bounded trial has failed or helped too little, the model needs this long to choose the next. */
const nextTrialWithinMs = 90 * secondMs;

interface Scope {
  readonly knowledge: Knowledge;
  readonly monitor: Pick<Monitor, 'observedInventory'>;
}

/**
 * Whether a page should wait for the result of an unattended trial.
 * @param harmSinceMs null if no harm is known; the time then runs from the first trial
 */
export function awaitsTrial(scope: Scope, incident: Incident, harmSinceMs: number | null, nowMs: number): boolean {
  const trials = unattendedTrialsOf(scope, incident);
  const firstTrialAtMs = Math.min(...trials.flatMap(({ intendedAtMs }) => [...intendedAtMs.values()]));
  const sinceMs = harmSinceMs ?? Math.max(incident.openedAtMs, firstTrialAtMs);
  if (Math.abs(nowMs - sinceMs) >= waitMsMax || haveTrialsEnded(trials)) return false;
  const next = lastDecision(scope.knowledge, incident);
  // A trial that was granted in this step has not sent its first action yet.
  const granted = next?.outcome === null && next.verdict?.effect === 'auto' ? next.verdict : null;
  if (granted && !isVerdictDueToApproval(granted) && provenKindOf(granted.evidence) !== 'none') return true;
  const mayBeFollowed = (trial: Decision) =>
    ['failed', 'too-small'].includes(endingOf(trial)) &&
    mayTryAgainAfter(trials, trial) &&
    Math.abs(nowMs - (trial.outcome?.atMs ?? 0)) < nextTrialWithinMs;
  if (next?.verdict?.effect !== 'ask' && trials.some(mayBeFollowed)) return true;
  // A plan that follows a success means that the fault is back.
  const plannedAtMs = next?.plan.atMs ?? 0;
  return trials.some(
    ({ outcome }) => outcome === null || (outcome.atMs >= plannedAtMs && Math.abs(nowMs - outcome.atMs) < settlingMs),
  );
}

/** An incident gets at most this many bounded trials. */
export const boundedTrialsMax = 2;

export const isBoundedTrial = ({ verdict }: Decision): boolean =>
  verdict?.evidence?.kind === 'trial' && !verdict.evidence.isPrevention;

/** Whether the next step is an operator's. A bounded trial may be wrong, so another may follow it; a proven repair may not. */
function haveTrialsEnded(trials: readonly Decision[]): boolean {
  const failed = trials.filter((trial) => endingOf(trial) === 'failed');
  return failed.length >= boundedTrialsMax || !failed.every(isBoundedTrial);
}

/** Whether a decision is a bounded trial that another may still follow. */
export const mayTryAgainAfter = (trials: readonly Decision[], decision: Decision): boolean =>
  isBoundedTrial(decision) && trials.length < boundedTrialsMax;

/** The unattended repairs of an incident and of what it depends on, since one fault can open several incidents. */
export function unattendedTrialsOf(
  { knowledge, monitor: { observedInventory } }: Scope,
  incident: Incident,
): Decision[] {
  const { id, waitsFor, openedAtMs, workloadIds = [] } = incident;
  const isNeeded = (workloadId: string) =>
    observedInventory !== null && withAllCallees(topologyOf(observedInventory), workloadIds).has(workloadId);
  return unattendedRepairsOf(knowledge, (endedAtMs) => endedAtMs >= openedAtMs).filter(
    ({ plan }) => plan.incidentId === id || plan.incidentId === waitsFor || plan.blastRadius.workloads.some(isNeeded),
  );
}
