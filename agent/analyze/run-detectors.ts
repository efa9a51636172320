import { isSameEntity } from '../../model/entity.ts';
import type { TrustLevel } from '../../model/observation.ts';
import type { FailurePrediction, Forecast } from '../../model/prediction/forecast.ts';
import type { ModelCard, ModelChange } from '../../model/prediction/model-card.ts';
import type { Signal } from '../../model/signal.ts';
import { statement } from '../../model/statement.ts';
import type { Slo } from '../../model/telemetry/slo.ts';
import type { SloStatus } from '../../model/telemetry/slo-status.ts';
import { watchedCounterOf } from '../../model/telemetry/watched-counter.ts';
import { engineReported, withPushedTelemetry } from '../monitor/evidence.ts';
import { resolveSloEntities } from '../monitor/find-entities.ts';
import { isSourceSilent, type Monitor } from '../monitor/monitor.ts';
import { type SeriesId, takeEvictedSeries, takeUpdatedSeries } from '../monitor/series-store.ts';
import { topologyOf } from '../monitor/topology.ts';
import type { AnalysisState } from './analysis-state.ts';
import { findStoppedActivity } from './detectors/activity.ts';
import { findBacklogs } from './detectors/backlog.ts';
import { findBadWork } from './detectors/bad-work.ts';
import { findChanges, findLeaderFlapping, findNodesDown, findQuorumAtRisk } from './detectors/cluster-state.ts';
import {
  type CurrentCondition,
  findConditions,
  findEngineConditions,
  reportedConditions,
} from './detectors/conditions.ts';
import { findCounterSymptoms } from './detectors/counters.ts';
import { findCrashLoops } from './detectors/crash-loops.ts';
import { updateSmoothedSeriesValues } from './detectors/current-level.ts';
import {
  findFrozenData,
  findImplausibleValues,
  findInventoryCollapse,
  findStaleData,
  findUnitChanges,
} from './detectors/data-quality.ts';
import { findEngineReportedFaults } from './detectors/engine-reported-faults.ts';
import { conditionsFromFatalExits } from './detectors/fatal-exits.ts';
import { findHungInstances } from './detectors/hung-instances.ts';
import { findInstanceStates, isKnownToEngine } from './detectors/instance-state.ts';
import { findJobFaults } from './detectors/jobs.ts';
import { findJointAnomalies } from './detectors/joint-anomalies.ts';
import { createBaselineComparisonProvider, findLevelAnomalies } from './detectors/levels.ts';
import { findLogAnomalies } from './detectors/log-anomalies.ts';
import { findLongTermAnomalies, findSlosAtRisk } from './detectors/long-term-anomalies.ts';
import { updateNodeFailurePredictions } from './detectors/node-hazards.ts';
import { findPeerOutliers } from './detectors/peers.ts';
import { findScaledGauges } from './detectors/scaled-gauges.ts';
import { findServiceSymptoms, hasUnsettledPeers, serviceJudgedBy } from './detectors/services.ts';
import { assessSlos, findSloBurn, withConsumedQueue } from './detectors/slo.ts';
import { findUnresponsiveConsumers } from './detectors/unresponsive-consumers.ts';
import { conditionsFromLogs } from './detectors/user-conditions.ts';
import { withStageEntity } from './pipeline/freshness.ts';
import { emitDueForecasts, type StoredModelState, updateForecasts } from './predict/models/live-forecasts.ts';
import { findExhaustions } from './predict/resources/predict.ts';
import { takeResourceRecords } from './predict/resources/records.ts';
import { takeDueHistories } from './predict/resources/stored-history.ts';
import { findProgramConditions } from './programs/conditions.ts';
import { withOutagesAsHarm } from './services/harm.ts';
import { isServiceSymptom } from './services/symptoms.ts';
import { findUnansweringInstances } from './services/unanswered.ts';
import { type AnalysisContext, type Finding, signalIdOf } from './signals/finding.ts';
import { accumulateFlappingTime } from './signals/flapping.ts';
import { raisedSignals, updateSignalsFromFindings } from './signals/lifecycle.ts';
import {
  asQueried,
  findWithTrust,
  isEngineSignal,
  managedContext,
  trustOfMeasurement,
  withTrustOfSeries,
} from './signals/trust.ts';

export interface AnalysisResult {
  /** Signals that were raised, changed meaningfully or cleared. */
  readonly changed: readonly Signal[];
  readonly forecasts: readonly Forecast[];
  readonly predictions: readonly FailurePrediction[];
  readonly slos: readonly SloStatus[];
  readonly models: readonly (ModelChange | ModelCard)[];
  /** Model states to persist; empty in most ticks. */
  readonly keep: readonly StoredModelState[];
}

const emptyResult: AnalysisResult = { changed: [], forecasts: [], predictions: [], slos: [], models: [], keep: [] };

/** Inputs shared by the detectors in one tick. */
interface TickInput {
  readonly context: AnalysisContext;
  /** Series with new samples. */
  readonly touched: readonly SeriesId[];
  readonly statuses: readonly SloStatus[];
}

/** Drops the state of evicted series, because their ids will be reused. */
function forgetSeries(analysis: AnalysisState, forgotten: readonly SeriesId[]): void {
  const { levels, services, counters, joint, forecasts, resources } = analysis;
  for (const id of forgotten) {
    levels.delete(id);
    services.delete(id);
    counters.delete(id);
    resources.bySeries.delete(id);
    joint.outliers.delete(id);
  }
  const gone = new Set(forgotten);
  forecasts.bySeries = new Map([...forecasts.bySeries].filter(([id]) => !gone.has(id)));
  forecasts.servedAtMs = 0;
}

/** Returns null before the first inventory snapshot. */
function prepareTick(analysis: AnalysisState, monitor: Monitor, slos: readonly Slo[], nowMs: number): TickInput | null {
  const touched = takeUpdatedSeries(monitor.series);
  const forgotten = takeEvictedSeries(monitor.series);
  if (forgotten.length > 0) forgetSeries(analysis, forgotten);
  updateSmoothedSeriesValues(analysis.current, monitor.series, [...touched, ...forgotten]);
  const inventory = monitor.observedInventory;
  if (inventory === null) return null;
  // A short name that a server's entities make ambiguous still names the engine's.
  const named = resolveSloEntities(inventory, slos);
  const resolvedSlos = resolveSloEntities(monitor.inventory ?? inventory, named).map((slo) =>
    withConsumedQueue(withStageEntity(slo, monitor.pipeline), monitor, topologyOf(inventory)),
  );
  const { exclusions } = analysis;
  const context: AnalysisContext = {
    monitor,
    inventory,
    topology: topologyOf(inventory),
    slos: resolvedSlos,
    nowMs,
    exclusions,
  };
  analysis.context = context;
  return { context, touched, statuses: assessSlos(context, analysis.slo) };
}

/** Runs the detectors that need only metrics and logs, and so work for every kind of source. */
function findInTelemetry(analysis: AnalysisState, { context, touched, statuses }: TickInput): Finding[] {
  const levelContext = { context, levels: analysis.current, models: analysis.forecasts.bySeries };
  const numbersOf = createBaselineComparisonProvider(levelContext, analysis.levels);
  const measured = [
    ...findLevelAnomalies(levelContext, analysis.levels, touched).filter(
      (level) => !serviceJudgedBy(context, level) && !watchedCounterOf(level.metric),
    ),
    ...findCounterSymptoms(context, analysis.counters, touched),
    ...findServiceSymptoms(context, analysis.services, touched, numbersOf),
    ...findJointAnomalies(context, analysis.joint, analysis.levels, { touched, tracks: analysis.tracks }),
    ...(touched.length > 0
      ? findPeerOutliers(context, analysis.peers, analysis.current)
      : analysis.peers.findings
    ).filter((outlier) => !hasUnsettledPeers(context, outlier)),
    ...findBacklogs(context, analysis.baselineDepths, numbersOf),
    ...findSloBurn(context, analysis.slo, statuses, numbersOf),
  ];
  const exhausted = withoutImplausible(findExhaustions(context, analysis.resources, touched, numbersOf), analysis);
  return [...exhausted, ...withTrustOfSeries(context, measured), ...findLogAnomalies(context, analysis.logs)];
}

/** Samples that are known to be wrong predict nothing. */
function withoutImplausible(findings: Finding[], { tracks }: AnalysisState): Finding[] {
  if (findings.length === 0) return findings;
  const wrong = raisedSignals(tracks).filter(({ model }) => model === 'plausibility');
  return findings.filter(
    ({ entity, metric }) => !wrong.some((signal) => signal.metric === metric && isSameEntity(signal.entity, entity)),
  );
}

function findConditionsForTrust(
  { onsets, tracks, stages }: AnalysisState,
  context: AnalysisContext,
  trust: TrustLevel,
  alerted: readonly CurrentCondition[] = [],
): Finding[] {
  const raised = () => raisedSignals(tracks).filter((signal) => trust !== 'engine' || isEngineSignal(signal));
  const { monitor, nowMs } = context;
  // These come first, because they replace the engine's own report of the same fault.
  const fatal = trust === 'engine' ? conditionsFromFatalExits(context) : [];
  const current = [
    ...fatal,
    ...reportedConditions(monitor, trust),
    ...conditionsFromLogs(monitor, trust, nowMs),
    ...stages.find(monitor.pipeline, trust, raised),
    ...(trust === 'pushed' ? findProgramConditions(context, raised).logged : []),
    ...alerted,
  ];
  return findConditions(current, onsets, { monitor, raised, nowMs });
}

function findTrustedConditions(
  analysis: AnalysisState,
  context: AnalysisContext,
  engine: AnalysisContext | null,
  own: readonly CurrentCondition[],
  { logged, measured }: ReturnType<typeof findProgramConditions>,
): Finding[] {
  const queried = engine === null ? [...measured, ...logged] : measured;
  return [
    ...(engine === null ? [] : findConditionsForTrust(analysis, engine, 'engine', [...own, ...logged])),
    ...(engine === context ? [] : findConditionsForTrust(analysis, context, 'queried', queried).map(asQueried)),
  ];
}

function findReportedStates({ known, starts }: AnalysisState, context: AnalysisContext): Finding[] {
  return [
    ...findInstanceStates(context, known),
    ...findCrashLoops(context, starts),
    ...findJobFaults(context),
    ...findEngineReportedFaults(context),
    ...findEngineConditions(context),
  ];
}

function findClusterStates({ leaders }: AnalysisState, context: AnalysisContext): Finding[] {
  return [
    ...findNodesDown(context),
    // This records the leader changes that the next detector reads.
    ...findLeaderFlapping(context, leaders),
    ...findQuorumAtRisk(context, leaders),
    ...findChanges(context),
  ];
}

const findStalledInstances = ({ tracks }: AnalysisState, context: AnalysisContext): Finding[] => [
  ...findHungInstances(context),
  ...findUnresponsiveConsumers(context, () => raisedSignals(tracks)),
  ...findUnansweringInstances(context),
];

function findBadTelemetry({ known }: AnalysisState, engine: AnalysisContext, managed: AnalysisContext): Finding[] {
  const { monitor, nowMs } = managed;
  // While a server is unreachable, its missing samples say nothing about the instances.
  const isServerSilent = monitor.integrations.some(
    ({ name, trust }) => trust === 'queried' && monitor.parts.has(name) && isSourceSilent(monitor, name, nowMs),
  );
  return [
    ...findWithTrust((context) => findStaleData(context, known), engine, isServerSilent ? engine : managed),
    ...withTrustOfSeries(managed, findUnitChanges(managed)),
    ...findWithTrust(findFrozenData, engine, managed),
    ...findWithTrust(findImplausibleValues, engine, managed),
  ];
}

/**
 * Runs one analysis tick over all engine-reported and queried data, using nothing later than `nowMs`. `requested` holds operator
 * requests, such as restarts.
 */
export function analyze(
  analysis: AnalysisState,
  monitor: Monitor,
  slos: readonly Slo[],
  nowMs: number,
  requested: readonly Finding[] = [],
  derived: readonly CurrentCondition[] = [],
): AnalysisResult {
  const tick = prepareTick(analysis, monitor, slos, nowMs);
  if (tick === null) return emptyResult;
  const { context, statuses } = tick;
  const anomalies = withTrustOfSeries(
    context,
    findLongTermAnomalies(context, analysis.longTerm, analysis.forecasts.bySeries),
  );
  const managed = managedContext(context);
  const engine = managedContext(context, engineReported(monitor));
  const own = engine === null ? [] : [...analysis.security.update(engine), ...derived];
  const findInPrograms = () =>
    findProgramConditions(context, () => raisedSignals(analysis.tracks), analysis.badWork.failingLogs);
  let programs = findInPrograms();
  const conditions = () => findTrustedConditions(analysis, context, engine, own, programs);
  const ofEngines = (find: (engine: AnalysisContext, managed: AnalysisContext) => Finding[]): Finding[] =>
    engine === null || managed === null ? [] : find(engine, managed);
  const findings: Finding[] = [
    ...ofEngines((engine) => findReportedStates(analysis, engine)),
    ...findUnmanagedEntityFaults(analysis, context),
    ...conditions(),
    ...requested,
    ...ofEngines((engine, managed) => [
      ...findWithTrust((seen) => findStalledInstances(analysis, seen), engine, managed),
      ...findClusterStates(analysis, engine),
    ]),
    ...findInTelemetry(analysis, tick),
    ...findBadWork(context, analysis.badWork),
    ...findStoppedActivity(context, analysis.activity),
    ...findSlosAtRisk(context, analysis.longTerm, anomalies, analysis.tracks),
    ...ofEngines((engine, managed) => [
      ...findBadTelemetry(analysis, engine, managed),
      ...withTrustOfSeries(managed, findScaledGauges(managed, analysis.scaledGauges, tick.touched.length > 0)),
      ...findInventoryCollapse(engine),
    ]),
  ];
  const changed = accumulateFlappingTime(
    analysis.episodes,
    updateSignalsFromFindings(analysis.tracks, withOutagesAsHarm(context, findings), nowMs),
    nowMs,
  );
  // If any signal changed, check at once for reported faults that explain it. Otherwise each symptom would open its own
  // incident first.
  if (changed.some((signal) => isServiceSymptom(context, signal))) programs = findInPrograms();
  if (changed.length > 0) changed.push(...updateSignalsFromFindings(analysis.tracks, conditions(), nowMs));
  const { forecasts, predictions, models, keep } = runForecasts(analysis, context);
  changed.push(...updateSignalsFromFindings(analysis.longTerm.tracks, anomalies, nowMs));
  const result = { changed, forecasts, predictions, slos: withTrustOfIndicator(context, statuses), models, keep };
  if (engine === null) return result;
  const hazards = updateNodeFailurePredictions(engine, analysis.hazards);
  return {
    ...result,
    predictions: [
      ...predictions,
      ...hazards.predictions.map((prediction) => ({ ...prediction, trust: 'engine' as const })),
    ],
    models: [...models, ...hazards.changes, ...hazards.cards],
    keep: hazards.keep !== null && analysis.forecasts.shouldPersist ? [...keep, hazards.keep] : keep,
  };
}

function withTrustOfIndicator(context: AnalysisContext, statuses: readonly SloStatus[]): SloStatus[] {
  return statuses.map((status) =>
    status.objective && trustOfMeasurement(context, status.objective) === 'queried'
      ? { ...status, trust: 'queried' }
      : status,
  );
}

/** Updates the forecast models of all series and returns their forecasts along with those of resources. */
function runForecasts(analysis: AnalysisState, context: AnalysisContext): Omit<AnalysisResult, 'changed' | 'slos'> {
  const { resources } = analysis;
  // The models catch up once the agent has the resources again.
  const { records: models, keep: modelState } = analysis.shed.includes('forecasts')
    ? { records: [], keep: null }
    : updateForecasts(context, analysis.forecasts);
  const isDue = analysis.forecasts.shouldPersist && resources.sweptAtMs === context.nowMs;
  const keep = [
    ...(modelState === null ? [] : [modelState]),
    ...(isDue ? takeDueHistories(resources, context.nowMs) : []),
  ];
  const { forecasts, predictions } = takeResourceRecords(resources, context.nowMs);
  const seasonal = emitDueForecasts(context, analysis.forecasts, resources.written).map((forecast) => ({
    ...forecast,
    trust: trustOfMeasurement(context, forecast),
  }));
  return { forecasts: [...forecasts, ...seasonal], predictions, models, keep };
}

/** Finds faults in entities that no engine reports and that are known only from a queried metrics server. */
function findUnmanagedEntityFaults({ unmanaged }: AnalysisState, context: AnalysisContext): Finding[] {
  const known = context.monitor.engineInventory;
  if (context.inventory === known) return [];
  const found = [
    ...findInstanceStates(context, unmanaged.known),
    ...findCrashLoops(context, unmanaged.starts),
    ...findNodesDown(context),
    ...findEngineConditions(context),
  ];
  return found
    .filter(({ entity }) => known === null || !isKnownToEngine(context.topology, entity, known))
    .map(asQueried);
}

/**
 * Maximum number of signals that pushed telemetry may raise at once. The limit keeps a flood of pushed data from
 * crowding out other sources' signals.
 */
const pushedMax = 50;

/** What external alerts report, which needs no detector. */
interface AlertInput {
  readonly findings: readonly Finding[];
  /** User-defined causes that the alerts match. */
  readonly alerted: readonly CurrentCondition[];
}

/**
 * Runs the telemetry detectors on pushed data. They have their own state and train no model, so that forged samples
 * cannot move a trusted baseline.
 */
export function analyzePushedTelemetry(
  analysis: AnalysisState,
  monitor: Monitor,
  { findings, alerted }: AlertInput,
  slos: readonly Slo[],
  nowMs: number,
): AnalysisResult {
  const trust = 'pushed';
  const tick = prepareTick(analysis, withPushedTelemetry(monitor), slos, nowMs);
  if (tick === null) return emptyResult;
  const anomalies = findLongTermAnomalies(tick.context, analysis.longTerm, analysis.forecasts.bySeries);
  const atRisk = findSlosAtRisk(tick.context, analysis.longTerm, anomalies, analysis.tracks);
  const asPushed = (finding: Finding): Finding => {
    return { ...finding, explanation: statement('hearsay', { trust, what: finding.explanation }), trust };
  };
  const found = [
    ...findings,
    ...findConditionsForTrust(analysis, tick.context, trust, alerted),
    ...findInTelemetry(analysis, tick),
    ...atRisk,
  ].map(asPushed);
  const isKnown = (finding: Finding) => analysis.tracks.has(signalIdOf(finding));
  const taken = [...found.filter(isKnown), ...found.filter((finding) => !isKnown(finding))].slice(0, pushedMax);
  // Pushed data gives no forecast.
  analysis.resources.changed.clear();
  const changed = updateSignalsFromFindings(analysis.tracks, taken, nowMs);
  changed.push(...updateSignalsFromFindings(analysis.longTerm.tracks, anomalies.map(asPushed), nowMs));
  return { ...emptyResult, changed, slos: tick.statuses.map((status) => ({ ...status, trust })) };
}

export function activeSignals(analysis: AnalysisState): Signal[] {
  return raisedSignals(analysis.tracks);
}
