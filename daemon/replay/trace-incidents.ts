import type { AgentState } from '../../agent/agent-state.ts';
import { ofPredictionSignal } from '../../agent/knowledge/calibration-cases.ts';
import { type Topology, topologyOf } from '../../agent/monitor/topology.ts';
import { type EntityRef, entityKey, type IncidentId } from '../../model/entity.ts';
import type { FailurePrediction } from '../../model/forecast.ts';
import type { Diagnosis, Incident } from '../../model/incident.ts';
import type { Instance } from '../../model/inventory.ts';
import type { PageRecord } from '../../model/page-record.ts';
import { isPageOnlyPlan } from '../../model/plan.ts';
import type { AgentRecord } from '../../model/record.ts';
import type { IncidentStats } from '../../views/history-replay.ts';

export interface ReplayIncidentTracer {
  readonly traces: ReadonlyMap<IncidentId, IncidentStats>;
  /** The journalled predictions and their results, oldest first. */
  readonly predictions: readonly FailurePrediction[];
  readonly pages: readonly PageRecord[];
  onRecord(record: AgentRecord): void;
  /** Adds the open incidents' downtime for the step that just ended. */
  count(agent: AgentState, stepMs: number): void;
}

export function createReplayIncidentTracer(): ReplayIncidentTracer {
  const traces = new Map<IncidentId, IncidentStats>();
  const planned = new Set<IncidentId>();
  const predictions: FailurePrediction[] = [];
  const pages: PageRecord[] = [];
  const lastTraceOfSignal = new Map<string, IncidentStats>();
  const traceOf = (id: IncidentId): IncidentStats => {
    const trace = traces.get(id) ?? createIncidentStats();
    traces.set(id, trace);
    return trace;
  };
  return {
    traces,
    predictions,
    pages,
    onRecord(record) {
      switch (record.type) {
        case 'plan':
          if (!isPageOnlyPlan(record)) planned.add(record.incidentId);
          return;
        case 'verdict':
          if (record.wouldEffect !== null && record.wouldEffect !== 'deny')
            traceOf(record.incidentId).spokeAtMs ??= record.atMs;
          return;
        case 'failure-prediction':
          predictions.push(record);
          takeResult(ofPredictionSignal(lastTraceOfSignal, record), record);
          return;
        case 'call':
          pages.push(record);
          traceOf(record.incidentId).spokeAtMs ??= record.atMs;
          return;
        case 'diagnosis':
          takeCause(traceOf(record.incidentId), record);
          return;
        case 'incident':
          takeIncident(traceOf(record.id), record);
          for (const id of record.signalIds) lastTraceOfSignal.set(id, traceOf(record.id));
      }
    },
    count({ analysis, monitor, knowledge }, stepMs) {
      if (monitor.observedInventory === null || analysis.incidents.cases.size === 0) return;
      const topology = topologyOf(monitor.observedInventory);
      for (const { incident, signals } of analysis.incidents.cases.values()) {
        const trace = traceOf(incident.id);
        for (const { entity, metric } of signals.values()) {
          trace.concerns.add(entityKey(entity));
          // An alert about a service's requests often names one of its pods.
          for (const { id } of entity.kind === 'workload' ? membersOf(entity, topology) : [])
            trace.concerns.add(entityKey({ kind: 'instance', id }));
          // What was full from the start has no prediction, and so no result.
          if (knowledge.forecasts.get(`${entityKey(entity)} ${metric}`)?.exhaustion?.stage === 'full')
            trace.came = true;
        }
        const members = membersOf(incident.entity, topology);
        const downMs = stepMs * members.filter((one) => !serves(one)).length;
        trace.downMs += downMs;
        if (planned.has(incident.id)) trace.downAfterPlanMs += downMs;
        for (const { id, workloadId } of members)
          trace.concerns.add(entityKey({ kind: 'instance', id })).add(entityKey({ kind: 'workload', id: workloadId }));
      }
    },
  };
}

function createIncidentStats(): IncidentStats {
  return {
    concerns: new Set(),
    downMs: 0,
    downAfterPlanMs: 0,
    worstSeverity: 4,
    spokeAtMs: null,
    cause: null,
    came: null,
  };
}

function takeResult(trace: IncidentStats | undefined, { came }: FailurePrediction): void {
  if (trace !== undefined && came !== undefined) trace.came ||= came;
}

function takeCause(trace: IncidentStats, { causes: [first] }: Diagnosis): void {
  if (first !== undefined && first.confidence > (trace.cause?.confidence ?? 0)) trace.cause = first;
}

function takeIncident(trace: IncidentStats, { severity, entity }: Incident): void {
  if (severity < trace.worstSeverity) trace.worstSeverity = severity;
  trace.concerns.add(entityKey(entity));
}

function membersOf({ kind, id }: EntityRef, topology: Topology): readonly Instance[] {
  switch (kind) {
    case 'instance':
      return topology.instances.has(id) ? [topology.instances.get(id)!] : [];
    case 'workload':
      return topology.instancesOfWorkload.get(id) ?? [];
    case 'node':
      return topology.inventory.instances.filter(({ nodeId }) => nodeId === id);
    default:
      return [];
  }
}

const serves = ({ state, ready }: Instance): boolean => state === 'running' && ready !== false;
