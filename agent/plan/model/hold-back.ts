import type { Incident } from '../../../model/incident.ts';
import { minuteMs } from '../../../model/time.ts';
import { isCountedHarm } from '../../analyze/incidents/harm.ts';
import type { IncidentRegistry } from '../../analyze/incidents/incident-registry.ts';
import { raisedPages } from '../../guard/escalation.ts';
import { symptomAlertsOf } from '../../knowledge/incident-queries.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import { repliesOf } from '../../knowledge/model-advice.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { topologyOf } from '../../monitor/topology.ts';
import { isModelReading, type Planner } from '../planner-state.ts';
import { isBareDrop, raisedSignalsOf } from './anomalies.ts';

interface HoldBackScope {
  readonly knowledge: Knowledge;
  readonly monitor: Monitor;
  readonly planner: Pick<Planner, 'byIncident'>;
  readonly analysis: { readonly incidents: Pick<IncidentRegistry, 'cases'> };
}

/** Counted from the opening of the incident, so that no further reply and no restart of the agent prolongs it. */
const holdsMsMax = 10 * minuteMs;

/**
 * Whether an incident's first page waits because of the language model, which is reading about it or has found no harm.
 * That is possible only while all its evidence is a drop in logs, CPU or traffic, and no demand for the missing work is seen.
 */
export function isHeldBackByModel(scope: HoldBackScope, incident: Incident, nowMs: number): boolean {
  const { knowledge, monitor, planner } = scope;
  const { id, severity, openedAtMs } = incident;
  if (severity === 1 || Math.abs(nowMs - openedAtMs) >= holdsMsMax || monitor.observedInventory === null) return false;
  const askedIds = [id, planner.byIncident.get(id)?.turns.ledBy ?? []].flat();
  const replies = askedIds.flatMap((asked) => repliesOf(knowledge, asked)).filter(({ atMs }) => atMs >= openedAtMs);
  const mayBeHarmless = replies.length > 0 ? replies.every(({ isHarmed }) => !isHarmed) : isModelReading(planner, id);
  if (!mayBeHarmless || raisedPages(knowledge, id).length > 0 || symptomAlertsOf(knowledge, id).length > 0)
    return false;
  const services = { monitor, topology: topologyOf(monitor.observedInventory), nowMs };
  // A drop that has cleared is evidence until its incident has seen the work again.
  const raised = raisedSignalsOf(knowledge, incident);
  const signals = raised.length > 0 ? raised : [...(scope.analysis.incidents.cases.get(id)?.signals.values() ?? [])];
  return (
    signals.length > 0 && signals.every((signal) => isBareDrop(services, signal)) && !isCountedHarm(services, signals)
  );
}
