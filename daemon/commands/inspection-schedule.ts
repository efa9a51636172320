import type { AgentState } from '../../agent/agent-state.ts';
import { isOnlyPredicted } from '../../agent/analyze/incidents/only-predicted.ts';
import { catchUpMs } from '../../agent/analyze/incidents/timing.ts';
import { applicationOfIncident } from '../../agent/analyze/services/incident-application.ts';
import { isRequestIncident, openIncidents } from '../../agent/knowledge/incident-queries.ts';
import type { Monitor } from '../../agent/monitor/monitor.ts';
import { applicationOf } from '../../agent/monitor/slis/applications.ts';
import { workloadIdNamed } from '../../agent/monitor/slis/listed-slis.ts';
import type { Incident } from '../../model/incident.ts';
import { hourMs, minuteMs, secondMs } from '../../model/time.ts';
import type { Reading } from './readings.ts';

type Agent = Pick<AgentState, 'monitor' | 'knowledge'>;

const healthyEveryMs = hourMs;
/** During an incident. A SEV4 or a forecast may be a warning that stays open for days. */
const repeatMs = { first: 30 * secondMs, harmMax: minuteMs, minorMax: 10 * minuteMs };

export const applicationOfReading = (monitor: Monitor, { entry }: Reading): string =>
  applicationOf(monitor, workloadIdNamed(monitor, entry.workload));

/** What the inspections of one application wait for. */
export interface InspectionNeeds {
  /** Changes when an incident opens, and when one of its actions begins or ends. Empty without an incident. */
  readonly news: string;
  readonly repeatMs: number;
  readonly mayBeHealthy: boolean;
  readonly changedAtMs: number;
}

export function inspectionNeedsOf(
  { monitor, knowledge }: Agent,
  application: string,
  readings: readonly Reading[],
  nowMs: number,
): InspectionNeeds {
  const incidents = openIncidents(knowledge).filter(
    (incident) =>
      incident.trust !== 'pushed' &&
      !isRequestIncident(incident) &&
      applicationOfIncident(monitor, incident) === application,
  );
  const newsOf = ({ id, decisionIds }: Incident) => {
    const decisions = decisionIds.flatMap((one) => knowledge.decisions.get(one) ?? []);
    const actions = decisions.flatMap(({ actions, outcome }) =>
      [...actions.values()].map(({ state }) => [state, outcome?.result]),
    );
    return [id, actions].join();
  };
  const repeatMsOf = (incident: Incident) => {
    const isMinor = incident.severity === 4 || isOnlyPredicted(knowledge, incident);
    const ageMs = nowMs - incident.openedAtMs;
    return Math.min(Math.max(repeatMs.first, ageMs / 4), isMinor ? repeatMs.minorMax : repeatMs.harmMax);
  };
  const isInDoubt = (probe: Reading) => {
    const results = monitor.commands.get(probe.entry.name);
    return results === undefined || (results.failingSinceMs !== null && results.suspicion === null);
  };
  const probes = readings.filter((one) => one.list === 'probes' && applicationOfReading(monitor, one) === application);
  const change = monitor.events.findLast(
    ({ name, entity }) =>
      (name === 'workload.deployed' || name === 'config.changed') && applicationOf(monitor, entity.id) === application,
  );
  return {
    news: incidents.map(newsOf).join(' '),
    repeatMs: Math.min(...incidents.map(repeatMsOf)),
    mayBeHealthy: incidents.every(({ severity }) => severity === 4) && !probes.some(isInDoubt),
    changedAtMs: change?.observedAtMs ?? -Infinity,
  };
}

/**
 * Why an inspection should run now; null if it should not.
 * @param last its last start, and the news at that time
 * @param healthyAtMs when its last healthy output was taken
 */
export function whyInspect(
  needs: InspectionNeeds,
  last: { readonly startedAtMs: number; readonly news: string } | undefined,
  healthyAtMs: number | undefined,
  nowMs: number,
): 'healthy' | 'incident' | null {
  const sinceMs = last === undefined ? Infinity : Math.abs(nowMs - last.startedAtMs);
  if (needs.news !== '' && (needs.news !== last?.news || sinceMs >= needs.repeatMs)) return 'incident';
  // One that could not be started is tried again after a minute.
  if (!needs.mayBeHealthy || sinceMs < minuteMs) return null;
  if (healthyAtMs === undefined) return 'healthy';
  const settledAtMs = needs.changedAtMs + catchUpMs;
  const isOutdated = healthyAtMs < settledAtMs || Math.abs(nowMs - healthyAtMs) >= healthyEveryMs;
  return isOutdated && nowMs >= settledAtMs ? 'healthy' : null;
}
