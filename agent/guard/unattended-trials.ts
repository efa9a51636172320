import type { Incident } from '../../model/incident.ts';
import { minuteMs, secondMs } from '../../model/time.ts';
import { withAllCallees } from '../analyze/services/service-graph.ts';
import { lastDecision } from '../knowledge/blocks.ts';
import type { Decision, Knowledge } from '../knowledge/knowledge-types.ts';
import { trialOf } from '../knowledge/plan-trials.ts';
import { isUnattendedChange } from '../knowledge/unattended-changes.ts';
import type { Monitor } from '../monitor/monitor.ts';
import { topologyOf } from '../monitor/topology.ts';

/** The longest that a page waits for trials, from the start of the harm. */
const waitMsMax = 5 * minuteMs;
/** Time for the symptoms to clear after a trial that did not fail, or for the next trial to begin. */
const settlingMs = 50 * secondMs;
/** After a bounded trial has failed, the model needs this long to choose the next. */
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
  const mayBeFollowed = (trial: Decision) =>
    hasFailed(trial) &&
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

export const isBoundedTrial = ({ verdict }: Decision): boolean => verdict?.evidence?.kind === 'trial';

/** Whether the next step is an operator's. A bounded trial may be wrong, so another may follow it; a proven repair may not. */
function haveTrialsEnded(trials: readonly Decision[]): boolean {
  const failed = trials.filter(hasFailed);
  return failed.length >= boundedTrialsMax || !failed.every(isBoundedTrial);
}

/** Whether a decision is a bounded trial that another may still follow. */
export const mayTryAgainAfter = (trials: readonly Decision[], decision: Decision): boolean =>
  isBoundedTrial(decision) && trials.length < boundedTrialsMax;

/** A plan that helped too little, or whose verification was cut short, is followed by the next. */
function hasFailed(decision: Decision): boolean {
  const { result, wasTooSmall, wasInterrupted } = trialOf(decision);
  return result !== null && result !== 'succeeded' && !wasTooSmall && !wasInterrupted;
}

/** The unattended repairs of an incident and of what it depends on, since one fault can open several incidents. */
export function unattendedTrialsOf(
  { knowledge, monitor: { observedInventory } }: Scope,
  incident: Incident,
): Decision[] {
  const { id, waitsFor, openedAtMs, workloadIds = [] } = incident;
  const isNeeded = (workloadId: string) =>
    observedInventory !== null && withAllCallees(topologyOf(observedInventory), workloadIds).has(workloadId);
  return [
    ...knowledge.decisions.values().filter((decision) => {
      const { plan, outcome } = decision;
      if (plan.kind !== 'remediation' || (outcome?.atMs ?? openedAtMs) < openedAtMs || !isUnattendedChange(decision))
        return false;
      return plan.incidentId === id || plan.incidentId === waitsFor || plan.blastRadius.workloads.some(isNeeded);
    }),
  ];
}
