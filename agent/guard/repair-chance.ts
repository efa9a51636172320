import { type ActionName, actionDoes } from '../../model/actions.ts';
import type { Incident } from '../../model/incident.ts';
import type { Signal } from '../../model/signal.ts';
import { minuteMs, secondMs } from '../../model/time.ts';
import { serviceDetectorName } from '../analyze/services/readings.ts';
import { withAllCallees } from '../analyze/services/service-graph.ts';
import { isTrustedHarm } from '../analyze/signals/trust.ts';
import { isDecisionBlocked, lastDecision } from '../knowledge/blocks.ts';
import type { Decision, Knowledge } from '../knowledge/knowledge-types.ts';
import { trialOf } from '../knowledge/plan-trials.ts';
import { isUnattendedChange } from '../knowledge/unattended-changes.ts';
import type { Monitor } from '../monitor/monitor.ts';
import { topologyOf } from '../monitor/topology.ts';
import type { Policy } from '../policy/policy.ts';
import type { Guard } from './guard.ts';

/** How long harm waits for an unattended repair to start. The evidence of a hang alone takes about a minute. */
export const startsWithinMs = 90 * secondMs;
/** Harm that outlasts this pages, whatever the agent is doing. */
const endsWithinMs = 5 * minuteMs;

interface Scope {
  readonly knowledge: Knowledge;
  readonly monitor: Pick<Monitor, 'observedInventory'>;
  readonly guard: { readonly policy: Pick<Policy, 'mode' | 'rules'> } & Partial<Pick<Guard, 'mode' | 'stop'>>;
}

/** Whether on-call is left asleep, because the agent may still end an incident alone. */
export function hasRepairChance(scope: Scope, incident: Incident, nowMs: number): boolean {
  if (incident.severity === 1) return false;
  const { knowledge } = scope;
  const harms = incident.signalIds.flatMap((id) => knowledge.signals.get(id) ?? []).filter(showsHarm);
  const repairs = unattendedRepairsOf(scope, incident);
  const onsets =
    harms.length > 0
      ? harms.map(({ sinceMs }) => sinceMs)
      : repairs.flatMap(({ intendedAtMs }) => [...intendedAtMs.values()]);
  const lastedMs = Math.abs(nowMs - Math.max(incident.openedAtMs, Math.min(...onsets)));
  if (lastedMs >= endsWithinMs || repairs.some(hasFailed)) return false;
  const last = lastDecision(knowledge, incident);
  // A plan after a success means that the fault is back.
  const stands = ({ outcome }: Decision) => outcome === null || outcome.atMs >= (last?.plan.atMs ?? 0);
  if (repairs.some(stands)) return true;
  return lastedMs < startsWithinMs && mayActAlone(scope) && !(last && isDecisionBlocked(last));
}

const showsHarm = (signal: Signal): boolean =>
  isTrustedHarm(signal) || (signal.model === serviceDetectorName && signal.severity === 'critical');

/** A plan that helped too little, or whose verification was cut short, is followed by the next. */
function hasFailed(decision: Decision): boolean {
  const { result, wasTooSmall, wasInterrupted } = trialOf(decision);
  return result !== null && result !== 'succeeded' && !wasTooSmall && !wasInterrupted;
}

/** Its own, and those of what it depends on: one fault can open several incidents. */
export function unattendedRepairsOf(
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

/** A grant that has to be earned first is no reason to wait. */
function mayActAlone({ knowledge, guard: { policy, mode = policy.mode, stop } }: Scope): boolean {
  if (stop || knowledge.paused !== null || (mode !== 'guarded' && mode !== 'autonomous')) return false;
  return policy.rules.some(
    ({ effect, earned, grants }) => effect === 'auto' && earned === null && grants.values().some(isRepairAction),
  );
}

const isRepairAction = (name: ActionName): boolean =>
  actionDoes(name, 'instance', 'starts', 'interrupts') || actionDoes(name, 'workload', 'scales');
