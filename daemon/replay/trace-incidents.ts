import type { AgentState } from '../../agent/agent-state.ts';
import { isObservedFailure, ofPredictionSignal } from '../../agent/knowledge/calibration-cases.ts';
import { type Topology, topologyOf } from '../../agent/monitor/topology.ts';
import type { PageRecord } from '../../model/alerts/page-record.ts';
import { type EntityRef, entityKey, type IncidentId } from '../../model/entity.ts';
import type { Diagnosis, Incident } from '../../model/incident.ts';
import type { Instance } from '../../model/inventory.ts';
import { isPageOnlyPlan } from '../../model/plan.ts';
import type { FailurePrediction } from '../../model/prediction/forecast.ts';
import type { AgentRecord } from '../../model/record.ts';
import type { Signal } from '../../model/signal.ts';
import { subjectsOfSignal } from '../../views/alert-subjects.ts';
import type { IncidentStats, ObservedKill } from '../../views/history-replay.ts';
import { downInstancesRecorder, type SeriesRecorder, signalSeriesRecorder } from './incident-series.ts';

export interface ReplayIncidentTracer {
  readonly traces: ReadonlyMap<IncidentId, IncidentStats>;
  /** The journalled predictions and their results, oldest first. */
  readonly predictions: readonly FailurePrediction[];
  readonly pages: readonly PageRecord[];
  /** The OOM kills that the inventory showed, with or without an incident. */
  readonly kills: ReadonlyMap<string, ObservedKill>;
  onRecord(record: AgentRecord): void;
  /** Adds the open incidents' downtime, and the points of their charts, for the step that began at `nowMs`. */
  count(agent: AgentState, nowMs: number, stepMs: number): void;
}

export function createReplayIncidentTracer(): ReplayIncidentTracer {
  const traces = new Map<IncidentId, IncidentStats>();
  const planned = new Set<IncidentId>();
  const predictions: FailurePrediction[] = [];
  const pages: PageRecord[] = [];
  const lastTraceOfSignal = new Map<string, IncidentStats>();
  const recorders = new Map<IncidentId, SeriesRecorder>();
  const subjectsBySignal = new Map<string, readonly string[]>();
  const kills = new Map<string, ObservedKill>();
  const traceOf = (id: IncidentId): IncidentStats => {
    const trace = traces.get(id) ?? createIncidentStats();
    traces.set(id, trace);
    return trace;
  };
  return {
    traces,
    predictions,
    pages,
    kills,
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
        case 'signal':
          subjectsBySignal.set(record.id, subjectsOfSignal(record));
          return;
        case 'incident':
          takeIncident(traceOf(record.id), record, subjectsBySignal);
          for (const id of record.signalIds) lastTraceOfSignal.set(id, traceOf(record.id));
      }
    },
    count(agent, nowMs, stepMs) {
      takeKills(kills, agent);
      const { cases } = agent.analysis.incidents;
      const open = new Set<IncidentId>();
      for (const { incident, signals } of cases.values()) {
        const [trace, raised] = [traceOf(incident.id), [...signals.values()]];
        open.add(incident.id);
        takeSignals(trace, agent, incident, raised);
        const downMs = stepMs * countDown(agent, incident.entity);
        trace.downMs += downMs;
        if (planned.has(incident.id)) trace.downAfterPlanMs += downMs;
        if (trace.series !== null) continue;
        const recorder =
          signalSeriesRecorder(agent, raised, { nowMs, stepMs }) ??
          (downMs > 0 ? downInstancesRecorder(incident.entity, (now) => countDown(now, incident.entity)) : null);
        if (recorder === null) continue;
        recorders.set(incident.id, recorder);
        trace.series = recorder.series;
      }
      for (const [id, recorder] of recorders) if (!recorder.record(agent, nowMs, open.has(id))) recorders.delete(id);
    },
  };
}

function takeKills(kills: Map<string, ObservedKill>, { monitor }: AgentState): void {
  for (const { id, state, generation, restarts, exits } of monitor.observedInventory?.instances ?? []) {
    const exit = exits.at(-1);
    // The exit of a container that waits for its restart may have no date yet.
    if (exit?.reason !== 'out-of-memory' || state !== 'running') continue;
    const key = `${id} ${generation} ${restarts}`;
    if (!kills.has(key)) kills.set(key, { entity: { kind: 'instance', id }, atMs: exit.atMs });
  }
}

function countDown({ monitor: { observedInventory } }: AgentState, entity: EntityRef): number {
  const members = observedInventory === null ? [] : membersOf(entity, topologyOf(observedInventory));
  return members.filter((member) => !serves(member)).length;
}

function takeSignals(
  trace: IncidentStats,
  { monitor, knowledge }: AgentState,
  incident: Incident,
  signals: readonly Signal[],
): void {
  if (monitor.observedInventory === null) return;
  const topology = topologyOf(monitor.observedInventory);
  for (const { entity, metric } of signals) {
    trace.concerns.add(entityKey(entity));
    // An alert about a service's requests often names one of its pods.
    for (const { id } of entity.kind === 'workload' ? membersOf(entity, topology) : [])
      trace.concerns.add(entityKey({ kind: 'instance', id }));
    const stage = knowledge.forecasts.get(`${entityKey(entity)} ${metric}`)?.exhaustion?.stage;
    // What was full from the start has no prediction, and so no result.
    if (stage === 'full') trace.came = true;
    if (stage === 'notify' || stage === 'page') trace.hasWarned ||= trace.came !== true;
  }
  for (const { id, workloadId } of membersOf(incident.entity, topology))
    trace.concerns.add(entityKey({ kind: 'instance', id })).add(entityKey({ kind: 'workload', id: workloadId }));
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
    subjects: new Set(),
    hasFailed: false,
    wasKilled: false,
    hasWarned: false,
    series: null,
  };
}

function takeResult(trace: IncidentStats | undefined, { came }: FailurePrediction): void {
  if (trace === undefined || came === undefined) return;
  trace.came ||= came;
  trace.hasWarned = true;
}

function takeCause(trace: IncidentStats, { causes: [first] }: Diagnosis): void {
  if (first !== undefined && first.confidence > (trace.cause?.confidence ?? 0)) trace.cause = first;
}

function takeIncident(
  trace: IncidentStats,
  { severity, entity, signalIds }: Incident,
  subjectsBySignal: ReadonlyMap<string, readonly string[]>,
): void {
  for (const subject of signalIds.flatMap((id) => subjectsBySignal.get(id) ?? [])) trace.subjects.add(subject);
  trace.hasFailed ||= signalIds.some(isObservedFailure);
  trace.wasKilled ||= signalIds.some((id) => id.startsWith('killed-for-memory:'));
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
