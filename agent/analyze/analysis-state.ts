import type { ShedWork } from '../../model/alerts/load-shedding.ts';
import type { OwnModel } from '../../model/prediction/own-model.ts';
import type { Signal } from '../../model/signal.ts';
import type { SloStatus } from '../../model/telemetry/slo-status.ts';
import { isRequestIncident, openIncidents } from '../knowledge/incident-queries.ts';
import type { Knowledge } from '../knowledge/knowledge.ts';
import { isRolloutApprovalIncident } from '../knowledge/rollout-actions.ts';
import { ChangeChecks } from './changes/change-checks.ts';
import { type ActivityState, createActivityState } from './detectors/activity.ts';
import type { QueueBaselineDepths } from './detectors/backlog.ts';
import { type BadWorkState, createBadWorkState } from './detectors/bad-work.ts';
import type { LeaderHistory } from './detectors/cluster-state.ts';
import type { ConditionStartTimes } from './detectors/conditions.ts';
import type { CounterFindings } from './detectors/counters.ts';
import { RestartHistory } from './detectors/crash-loops.ts';
import { createSmoothedSeriesValues, type SmoothedSeriesValues } from './detectors/current-level.ts';
import { type DiskStates, restoreDiskStates } from './detectors/disks.ts';
import { KnownInstances } from './detectors/instance-state.ts';
import { createJointAnomalyState, type JointAnomalyState } from './detectors/joint-anomalies.ts';
import { LevelDetectorState } from './detectors/levels.ts';
import { createLogStreams, type LogStreams } from './detectors/log-streams.ts';
import { createLongTermAnomalyState, type LongTermAnomalyState } from './detectors/long-term-anomalies.ts';
import {
  createNodeFailurePredictorState,
  type NodeFailurePredictorState,
  restoreNodeFailurePredictor,
} from './detectors/node-hazards.ts';
import { createPeerOutlierState, type PeerOutlierState } from './detectors/peers.ts';
import type { ScaledGauges } from './detectors/scaled-gauges.ts';
import type { ServiceFindings } from './detectors/services.ts';
import { createSloState, type SloState } from './detectors/slo.ts';
import { createDoubtState, type DoubtState } from './incidents/follow-doubts.ts';
import { type IncidentRegistry, trackIncident } from './incidents/incident-registry.ts';
import { createIncidentRegistry } from './incidents/incidents.ts';
import { StageConditions } from './pipeline/stage-conditions.ts';
import type { UnscoredPredictions } from './predict/failure/score-predictions.ts';
import { CustomModels } from './predict/models/custom-models.ts';
import { createLiveForecasts, type LiveForecasts } from './predict/models/live-forecasts.ts';
import { storedHistoryPrefix } from './predict/resources/stored-history.ts';
import { createResourceState, type ResourceState } from './predict/resources/tracks.ts';
import { LiveSecurityDetection } from './security/live.ts';
import type { BaselineExclusions } from './signals/exclusions.ts';
import type { AnalysisContext } from './signals/finding.ts';
import type { FlapEpisodes } from './signals/flapping.ts';
import type { SignalTracks } from './signals/lifecycle.ts';

/** All detector state that persists between ticks. Owned by the control loop. */
export interface AnalysisState {
  /** The work that is given up because the agent is overloaded. */
  shed: readonly ShedWork[];
  readonly tracks: SignalTracks;
  /** Alerts that count as symptoms. They are kept apart, so that one that always fires holds back no detector. */
  readonly alertTracks: SignalTracks;
  readonly episodes: FlapEpisodes;
  readonly known: KnownInstances;
  readonly starts: RestartHistory;
  /** The same for instances that only a queried server reports. */
  readonly unmanaged: Pick<AnalysisState, 'known' | 'starts'>;
  readonly leaders: LeaderHistory;
  readonly onsets: ConditionStartTimes;
  readonly stages: StageConditions;
  readonly current: SmoothedSeriesValues;
  readonly levels: LevelDetectorState;
  readonly services: ServiceFindings;
  readonly counters: CounterFindings;
  readonly badWork: BadWorkState;
  readonly activity: ActivityState;
  readonly doubts: DoubtState;
  changeChecks: ChangeChecks;
  readonly baselineDepths: QueueBaselineDepths;
  readonly joint: JointAnomalyState;
  readonly longTerm: LongTermAnomalyState;
  readonly peers: PeerOutlierState;
  readonly scaledGauges: ScaledGauges;
  readonly resources: ResourceState;
  readonly slo: SloState;
  readonly logs: LogStreams;
  readonly security: LiveSecurityDetection;
  readonly own: CustomModels;
  readonly hazards: NodeFailurePredictorState;
  disks: DiskStates;
  readonly unscored: UnscoredPredictions;
  readonly forecasts: LiveForecasts;
  readonly incidents: IncidentRegistry;
  slos: readonly SloStatus[];
  /** Signals that were still raised when the previous process exited. Emptied once they are recorded as cleared. */
  raisedBeforeRestart: readonly Signal[];
  context: AnalysisContext | null;
  /** Incident periods that baselines must not learn from. */
  exclusions?: BaselineExclusions;
}

export function createAnalysis(own = new CustomModels()): AnalysisState {
  return {
    tracks: new Map(),
    shed: [],
    alertTracks: new Map(),
    episodes: new Map(),
    known: new KnownInstances(),
    starts: new RestartHistory(),
    unmanaged: { known: new KnownInstances(), starts: new RestartHistory() },
    leaders: new Map(),
    onsets: new Map(),
    stages: new StageConditions(),
    current: createSmoothedSeriesValues(),
    levels: new LevelDetectorState(),
    services: new Map(),
    counters: new Map(),
    badWork: createBadWorkState(),
    activity: createActivityState(),
    doubts: createDoubtState(),
    changeChecks: new ChangeChecks(),
    baselineDepths: new Map(),
    joint: createJointAnomalyState(),
    longTerm: createLongTermAnomalyState(),
    scaledGauges: new Map(),
    peers: createPeerOutlierState(),
    resources: createResourceState(),
    slo: createSloState(),
    logs: createLogStreams(),
    security: new LiveSecurityDetection(),
    own,
    hazards: createNodeFailurePredictorState(own),
    disks: new Map(),
    unscored: new Map(),
    forecasts: createLiveForecasts(own),
    incidents: createIncidentRegistry(),
    slos: [],
    raisedBeforeRestart: [],
    context: null,
  };
}

/**
 * Restores the open incidents and the choice of prediction models after an agent restart. Cluster state is not restored
 * but observed again.
 * @param learned saved model states, by series
 */
export function restoreAnalysis(
  knowledge: Knowledge,
  learned: ReadonlyMap<string, string>,
  own?: readonly OwnModel[],
): AnalysisState {
  const analysis = restoreForecasts(knowledge, learned, new CustomModels(own));
  const signals = new Map([...knowledge.clearedSignals, ...knowledge.signals]);
  // Skip incidents that exist only to ask for approval of a rollout. They have no signal, so the analysis would resolve
  // them at once.
  for (const incident of openIncidents(knowledge).filter((one) => !isRolloutApprovalIncident(knowledge, one))) {
    if (isRequestIncident(incident)) continue;
    const diagnosis = knowledge.diagnoses.get(incident.id) ?? null;
    trackIncident(analysis.incidents, incident, diagnosis, signals);
    for (const signal of analysis.incidents.cases.get(incident.id)!.signals.values()) analysis.security.restore(signal);
  }
  for (const card of knowledge.models.values())
    if (card.task !== 'forecast') restoreNodeFailurePredictor(analysis.hazards, card);
  analysis.hazards.samples.restore(learned);
  analysis.changeChecks = new ChangeChecks(learned);
  analysis.disks = restoreDiskStates(learned);
  analysis.security.restoreBaseline(learned);
  // Discard the signals from before the restart, because no detector would ever clear them. Current problems are
  // detected again.
  analysis.raisedBeforeRestart = [...knowledge.signals.values()];
  knowledge.signals.clear();
  return analysis;
}

/** Creates an empty analysis state, then restores only the saved forecast models and which of them is in use. */
function restoreForecasts(
  knowledge: Knowledge,
  learned: ReadonlyMap<string, string>,
  own: CustomModels,
): AnalysisState {
  const analysis = createAnalysis(own);
  analysis.forecasts.feedback = knowledge.feedback;
  for (const [key, text] of learned)
    (key.startsWith(storedHistoryPrefix) ? analysis.resources : analysis.forecasts).stored.set(key, text);
  for (const card of knowledge.models.values())
    if (card.task === 'forecast') analysis.forecasts.known.set(card.series, card);
  return analysis;
}
