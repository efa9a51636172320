import type { Incident, IncidentState } from '../../model/incident.ts';
import { minuteMs } from '../../model/time.ts';
import { summarizeStorm } from '../analyze/incidents/storm-summary.ts';
import type { AgentStateForGuard } from '../guard/guard.ts';
import type { Knowledge } from '../knowledge/knowledge-types.ts';
import { faultsOfStorm, isStorm, type StormIncident } from '../knowledge/storms.ts';
import { topologyOf } from '../monitor/topology.ts';
import type { StepLog } from '../step-log.ts';
import { advanceStormRequests, requestsOfStorm } from './storm-approvals.ts';

/** A plan can still be verified this long after its fault has ended. */
const verifiedWithinMs = 35 * minuteMs;

/** The storms that are open, or whose repairs may still be. */
export const liveStorms = ({ incidents }: Knowledge, nowMs: number): StormIncident[] => [
  ...incidents
    .values()
    .filter((one): one is StormIncident => isStorm(one) && nowMs - (one.resolvedAtMs ?? nowMs) <= verifiedWithinMs),
];

/** Brings each storm's requests, state and diagnosis up to date with those of its faults, and resolves it with the last. */
export function followStorms(agent: AgentStateForGuard, log: StepLog, nowMs: number): void {
  const { knowledge, monitor } = agent;
  for (const storm of liveStorms(knowledge, nowMs)) {
    const request = advanceStormRequests(agent, log, storm, nowMs);
    if (storm.resolvedAtMs !== null) continue;
    const faults = faultsOfStorm(knowledge, storm);
    const decisionIds = request === null ? storm.decisionIds : [...storm.decisionIds, request.id];
    const state = stateOf(knowledge, { ...storm, decisionIds }, faults);
    const hasNews = log.records.some((one) => one.type === 'incident' && one.stormId === storm.id);
    const hasReply = log.records.some(({ type }) => type === 'advice');
    const next =
      (hasNews || hasReply) && faults.length > 0 && monitor.observedInventory !== null
        ? summarizeStorm(storm, faults, { knowledge, topology: topologyOf(monitor.observedInventory), nowMs })
        : storm;
    const record: StormIncident = { ...next, state, decisionIds, ...(state === 'resolved' && endOf(faults, nowMs)) };
    if (fingerprintOf(record) !== fingerprintOf(storm)) log.note({ ...record, atMs: nowMs });
    const [own, ofLead] = [storm.id, record.storm.leadId].map((id) => knowledge.diagnoses.get(id));
    if (ofLead !== undefined && (own?.atMs !== ofLead.atMs || record.storm.leadId !== storm.storm.leadId))
      log.note({ ...ofLead, incidentId: storm.id });
  }
}

const fingerprintOf = ({ state, severity, title, entity, signalIds, decisionIds, storm }: StormIncident): string =>
  JSON.stringify([state, severity, title, entity, signalIds.length, decisionIds.length, storm.leadId]);

/** What an operator must know first comes first. A fault that asks is only planned until the storm's request holds it. */
const statesByUrgency: readonly IncidentState[] = [
  'acting',
  'verifying',
  'escalated',
  'blocked',
  'planned',
  'open',
  'abstained',
];

function stateOf(knowledge: Knowledge, storm: StormIncident, faults: readonly Incident[]): IncidentState {
  const states = new Set<IncidentState>(faults.map(({ state }) => (state === 'waiting-approval' ? 'planned' : state)));
  const state = statesByUrgency.find((one) => states.has(one)) ?? 'resolved';
  const isAsking = requestsOfStorm(knowledge, storm).some(({ approval }) => approval?.state === 'requested');
  if (state !== 'resolved' && isAsking) return 'waiting-approval';
  // Every wave acts and is verified, which is not worth a record each time.
  return state === 'verifying' && faults.some((fault) => fault.state === 'planned') ? 'acting' : state;
}

/** A storm has recovered only if its faults have. */
function endOf(faults: readonly Incident[], nowMs: number): Pick<Incident, 'resolvedAtMs' | 'resolution'> {
  const ends = new Set(faults.map(({ resolution }) => resolution));
  const resolution = (['accepted', 'expired', 'recovered', 'removed'] as const).find((one) => ends.has(one));
  return { resolvedAtMs: nowMs, resolution: resolution ?? 'merged' };
}
