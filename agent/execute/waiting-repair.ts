import { type Incident, isHighSeverity } from '../../model/incident.ts';
import { isPageOnlyPlan } from '../../model/plan.ts';
import type { Signal } from '../../model/signal.ts';
import { type ServiceScope, serviceDetectorName } from '../analyze/services/readings.ts';
import { servicesBehind } from '../analyze/services/service-graph.ts';
import { applicationStateOf, slisServedBy } from '../analyze/slis/application-state.ts';
import { readSli } from '../analyze/slis/read-sli.ts';
import { startsWithinMs } from '../guard/repair-chance.ts';
import { symptomAlertsOf } from '../knowledge/incident-queries.ts';
import type { Knowledge } from '../knowledge/knowledge-types.ts';
import { lastModelDecision } from '../knowledge/model-decisions.ts';
import type { Monitor } from '../monitor/monitor.ts';
import { hasNoReadyReplica, topologyOf } from '../monitor/topology.ts';

/**
 * Whether a repair waits for an approver while work may be lost. Where nothing counts the work, even its total loss stays
 * below SEV2, and the request would wait until the morning.
 */
export function isRepairWaiting(
  { knowledge, monitor }: { readonly knowledge: Knowledge; readonly monitor: Monitor },
  incident: Incident,
  nowMs: number,
): boolean {
  const { trust, openedAtMs, decisionIds, signalIds } = incident;
  if (isHighSeverity(incident) || trust === 'pushed' || nowMs - openedAtMs < startsWithinMs) return false;
  // The incident lists a model's draft only once that is approved.
  const plans = [
    ...decisionIds.map((id) => knowledge.decisions.get(id)),
    lastModelDecision(knowledge, incident.id),
  ].flatMap((decision) =>
    decision?.approval?.state === 'requested' && !isPageOnlyPlan(decision.plan) ? decision.plan : [],
  );
  if (plans.length === 0 || monitor.observedInventory === null) return false;
  const scope = { monitor, topology: topologyOf(monitor.observedInventory), nowMs };
  const raised = signalIds.flatMap((id) => knowledge.signals.get(id) ?? []);
  const faults = raised.filter((signal) => mayLoseWork(scope, signal));
  // Silence may be the end of demand, and logged errors may be harmless.
  const isWeak = faults.every(({ kind, condition }) => kind === 'counter-stopped' || condition?.suspected);
  const hasSecondWitness =
    symptomAlertsOf(knowledge, incident.id).some(
      ({ endedAtMs, isBackground }) => endedAtMs === null && !isBackground,
    ) || plans.some(({ undoes }) => undoes);
  if (faults.length === 0 || (isWeak && !hasSecondWitness)) return false;
  const ids = faults.flatMap(({ entity }) => servicesBehind(scope.topology, entity));
  const counted = slisServedBy(scope, ids).filter(({ isTrusted }) => isTrusted);
  return applicationStateOf(counted.map((sli) => readSli(scope, sli))) !== 'good';
}

/** A forecast loses none yet, nor does a replica whose peers serve. */
function mayLoseWork({ topology }: ServiceScope, { kind, severity, trust, model, entity, condition }: Signal): boolean {
  if (severity === 'info' || trust === 'pushed' || condition?.advisory || condition?.dueAtMs) return false;
  if (model === serviceDetectorName || (kind === 'alert' && severity === 'critical')) return true;
  if (condition?.program || condition?.type === 'errors-logged') return condition.severity <= 3;
  return severity === 'critical' && servicesBehind(topology, entity).some((id) => hasNoReadyReplica(topology, id));
}
