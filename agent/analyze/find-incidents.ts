import { flatMap } from '../../model/collections/flat-map.ts';
import { entityKey } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import { isAttempt } from '../../model/plans/written-steps.ts';
import type { Forecast } from '../../model/prediction/forecast.ts';
import type { Slo } from '../../model/telemetry/slo.ts';
import { acknowledgementsOf } from '../knowledge/acknowledgements.ts';
import { activeFeedback } from '../knowledge/feedback-history.ts';
import type { Knowledge } from '../knowledge/knowledge.ts';
import { isHarmByModel } from '../knowledge/model-advice.ts';
import { withEarlierValues } from '../knowledge/model-outputs.ts';
import { numberOfId } from '../knowledge/summaries.ts';
import { likelyChangesOf } from '../knowledge/undo-queries.ts';
import { teamDeclaredSlos } from '../monitor/domains.ts';
import type { Monitor } from '../monitor/monitor.ts';
import { replicasOf } from '../monitor/topology.ts';
import type { StepLog } from '../step-log.ts';
import type { AnalysisState } from './analysis-state.ts';
import type { CurrentCondition } from './detectors/conditions.ts';
import { predictDiskFailures } from './detectors/disks.ts';
import { findRequestedRestarts } from './detectors/engine-reported-faults.ts';
import { takeDueSloBudgets } from './detectors/stored-budgets.ts';
import { conditionsFromAlerts } from './detectors/user-conditions.ts';
import { findingsFromAlerts } from './external/find-alerts.ts';
import { recordIncidentContexts } from './external/incident-context.ts';
import { type ExternalReportState, ingestExternalReports } from './external/ingest-reports.ts';
import { recoveryInIncident } from './health/health.ts';
import { signalsDismissedByFeedback } from './incidents/apply-feedback.ts';
import { buildBaselineExclusions } from './incidents/exclusions.ts';
import { followDoubts } from './incidents/follow-doubts.ts';
import { updateIncidents } from './incidents/incidents.ts';
import { withoutMaintenanceSignals } from './incidents/maintenance.ts';
import { groupStorms } from './incidents/storms.ts';
import { diskModelCard } from './predict/failure/disk-model-card.ts';
import type { FailureModel } from './predict/failure/failure-model.ts';
import { scoreFailurePredictions } from './predict/failure/score-predictions.ts';
import { recalibrate } from './predict/resources/tracks.ts';
import { noteTreatments } from './predict/resources/treatments.ts';
import { acceptedSignalFilter, endRecoveredAcceptances } from './recovery/accepted-levels.ts';
import { acceptSteadyShifts } from './recovery/steady-shift.ts';
import { type AnalysisResult, activeSignals, analyze, analyzePushedTelemetry } from './run-detectors.ts';
import { withAllCallees, workloadRef } from './services/service-graph.ts';
import { raisedSignals, updateSignalsFromFindings } from './signals/lifecycle.ts';
import { notifyOfUnknownBudgets } from './unknown-budgets.ts';

/** The parts of the agent that the analysis uses. */
interface AnalysisScope {
  readonly monitor: Monitor;
  readonly analysis: AnalysisState;
  readonly pushed: AnalysisState;
  /** Alerts, silences and changes reported by external systems. */
  readonly reports: ExternalReportState;
  readonly knowledge: Knowledge;
  readonly options: {
    readonly slos: readonly Slo[];
    /** The bundled disk failure model. */
    readonly diskModel?: FailureModel | undefined;
    readonly advice?: { readonly plans?: boolean | undefined; readonly writesRepairs?: boolean | undefined } | null;
  };
}

/** Records the signals from before a restart as cleared, so that journal readers drop them too. */
function clearSignalsFromBeforeRestart(agent: AnalysisScope, log: StepLog, nowMs: number): void {
  log.note(...agent.analysis.raisedBeforeRestart.map((signal) => ({ ...signal, atMs: nowMs, clearedAtMs: nowMs })));
  agent.analysis.raisedBeforeRestart = [];
}

/** Computes this step's signals, forecasts and predictions, correlates them into incidents and diagnoses those. */
export function findIncidents(
  agent: AnalysisScope,
  log: StepLog,
  nowMs: number,
  derived: readonly CurrentCondition[] = [],
): void {
  clearSignalsFromBeforeRestart(agent, log, nowMs);
  ingestExternalReports(agent, log, nowMs);
  const { symptoms, rest: alerts } = findingsFromAlerts(agent.knowledge, agent.monitor);
  const slos = [...agent.options.slos, ...teamDeclaredSlos(agent.monitor.inventory)];
  const requested = findRequestedRestarts(agent.knowledge, agent.monitor.inventory, nowMs);
  const { incidents: registry } = agent.analysis;
  agent.analysis.exclusions = buildBaselineExclusions(registry, agent.knowledge, undefined, nowMs);
  agent.pushed.exclusions = buildBaselineExclusions(registry, agent.knowledge, 'pushed', nowMs);
  agent.analysis.security.endAccepted(agent.knowledge);
  recalibrate(agent.analysis.resources, agent.knowledge.predictionsScored);
  noteTreatments(agent.analysis.resources, agent.knowledge);
  const found = analyze(agent.analysis, agent.monitor, slos, nowMs, requested, derived);
  agent.analysis.slos = found.slos;
  recordResult(agent, log, 'engine', found);
  log.note(...updateSignalsFromFindings(agent.analysis.alertTracks, symptoms, nowMs));
  const { series, logs } = agent.monitor.pushed;
  if (agent.pushed.context !== null || alerts.length + series.count > 0 || logs.byEntity.some(({ size }) => size > 0)) {
    // These alerts count as pushed, because the agent does not know what their rules measure.
    const alerted = conditionsFromAlerts(agent.monitor, agent.knowledge.alerts.values());
    const pushed = analyzePushedTelemetry(agent.pushed, agent.monitor, { findings: alerts, alerted }, slos, nowMs);
    agent.analysis.slos = found.slos.map(
      (slo, i) => [slo, pushed.slos[i]].find((status) => status?.value != null) ?? slo,
    );
    recordResult(agent, log, 'pushed', pushed);
  }
  log.requests.push(...agent.analysis.own.takeRequests());
  watchDisks(agent, log, nowMs);
  notifyOfUnknownBudgets(agent.analysis, log, nowMs);
  agent.analysis.security.note(log, nowMs);
  const schedules = agent.monitor.pipeline.takeDueState(nowMs);
  if (schedules !== null) log.requests.push({ type: 'keep-model', ...schedules });
  const { context, changeChecks } = agent.analysis;
  const checks = context && changeChecks.update(context, () => activeSignals(agent.analysis));
  if (checks !== null) log.requests.push({ type: 'keep-model', ...checks });
  raiseDoubts(agent, log);
  correlate(agent, log, nowMs);
  recordIncidentContexts(agent, registry.joined, log, nowMs);
}

/** Only a model can judge a doubt, so without one none is raised. */
function raiseDoubts({ analysis, knowledge, options: { advice } }: AnalysisScope, log: StepLog): void {
  const { context, doubts, badWork, incidents: registry } = analysis;
  if (!advice?.plans || context === null) return;
  const readsInspections = advice.writesRepairs === true;
  log.note(
    ...followDoubts(doubts, { ...context, knowledge, registry, readsInspections, stalledAtMs: badWork.stalledAtMs }),
  );
}

/**
 * Opens, updates and closes incidents based on the raised signals. Ignores signals whose value was accepted as the new
 * normal.
 */
function correlate(agent: AnalysisScope, log: StepLog, nowMs: number): void {
  const analyses = [agent.analysis, agent.pushed];
  log.note(...endRecoveredAcceptances(agent, agent.knowledge, nowMs));
  const covered = acceptedSignalFilter(agent, agent.knowledge);
  const feedback = activeFeedback(agent.knowledge, nowMs);
  const { incidents, diagnoses } = updateIncidents(agent.analysis.incidents, {
    signals: withoutMaintenanceSignals(
      [
        ...flatMap(analyses, activeSignals),
        ...flatMap([agent.analysis.alertTracks, agent.analysis.doubts.tracks], raisedSignals),
      ],
      agent.knowledge,
      agent.monitor.inventory,
      nowMs,
    ),
    isAccepted: covered,
    recoveryOf: (signal, incident) => recoveryInIncident(agent, signal, incident),
    wasRepaired: (incident) => wasRepaired(agent, incident),
    isAcknowledged: (id) => acknowledgementsOf(agent.knowledge, id).length > 0,
    blamedChangesOf: (id) => likelyChangesOf(agent.knowledge, id),
    isHarmByModel: (id) => isHarmByModel(agent.knowledge, id),
    feedback,
    excused: signalsDismissedByFeedback(analyses, feedback, nowMs),
    monitor: agent.monitor,
    nowMs,
    nextIncidentNumber: agent.knowledge.lastIncidentNumber + 1,
  });
  log.note(...withStorms(agent, incidents, diagnoses.length > 0, nowMs), ...diagnoses);
  log.note(...acceptSteadyShifts(agent, agent.analysis.incidents, nowMs));
}

/** Adds the changes to storms. A fault that opens as part of one is never recorded without it. */
function withStorms(
  agent: AnalysisScope,
  changed: readonly Incident[],
  hasDiagnoses: boolean,
  nowMs: number,
): Incident[] {
  if (changed.length === 0 && !hasDiagnoses) return [];
  const { knowledge, monitor, analysis } = agent;
  const lastNumber = Math.max(knowledge.lastIncidentNumber, ...changed.map(({ id }) => numberOfId(id)));
  const ofStorms = groupStorms(analysis.incidents, { knowledge, monitor, nowMs }, lastNumber + 1);
  const replacedIds = new Set(ofStorms.map(({ id }) => id));
  return [...changed.filter(({ id }) => !replacedIds.has(id)), ...ofStorms];
}

/** Whether a plan has acted for an incident, or anyone has started a replica of its services or their dependencies. */
function wasRepaired({ knowledge, analysis }: AnalysisScope, incident: Incident): boolean {
  const { decisionIds, workloadIds = [], openedAtMs } = incident;
  const decisions = decisionIds.flatMap((id) => knowledge.decisions.get(id) ?? []);
  if (decisions.some(({ plan, actions }) => actions.size > 0 && isAttempt(plan))) return true;
  const topology = analysis.context?.topology;
  const replicas = topology ? replicasOf(topology, [...withAllCallees(topology, workloadIds)].map(workloadRef)) : [];
  return replicas.some(({ startedAtMs }) => (startedAtMs ?? 0) > openedAtMs);
}

function recordResult(agent: AnalysisScope, log: StepLog, trust: 'engine' | 'pushed', result: AnalysisResult): void {
  const { knowledge } = agent;
  const from = trust === 'engine' ? agent.analysis : agent.pushed;
  const { changed, predictions, models, keep } = result;
  const forecasts = result.forecasts.map((forecast) => withEarlierValues(knowledge, forecast));
  const isEvidence = ({ entity, metric, standsForMs }: Forecast) =>
    standsForMs !== 0 &&
    changed.some(
      (one) => one.clearedAtMs === null && one.metric === metric && entityKey(one.entity) === entityKey(entity),
    );
  log.cache(...forecasts, ...models.filter((one) => one.type === 'model-card'));
  log.note(
    ...changed,
    ...forecasts.filter(isEvidence),
    ...predictions,
    ...models.filter((one) => one.type === 'model-change'),
  );
  const budgets = takeDueSloBudgets(from.slo, trust);
  if (budgets !== null) log.requests.push({ type: 'keep-model', ...budgets });
  if (from.context !== null) log.note(...scoreFailurePredictions(from.context, from, predictions, knowledge));
  for (const state of keep) log.requests.push({ type: 'keep-model', ...state });
}

function watchDisks({ options, knowledge, analysis, monitor }: AnalysisScope, log: StepLog, nowMs: number): void {
  const model = options.diskModel;
  if (model === undefined) return;
  if (!knowledge.models.has('failure disks')) log.note(diskModelCard(model, nowMs));
  if (monitor.disks.size > 0) predictDiskFailures({ disks: analysis.disks, waiting: monitor.disks, model }, log, nowMs);
}
