import type { ClusterNode } from '../../../model/inventory.ts';
import type { FailurePrediction } from '../../../model/prediction/forecast.ts';
import type { ModelCard, ModelChange } from '../../../model/prediction/model-card.ts';
import { failureModelInputs, failureHorizonMs as horizonMs } from '../../../model/prediction/own-model.ts';
import { minuteMs } from '../../../model/time.ts';
import { findSeries, lastSampleValue, type SeriesId } from '../../monitor/series-store.ts';
import { counterIncrease, newestSampleAgeMs, readSeriesWindow } from '../../monitor/series-window.ts';
import {
  builtInNodeFailureModelName,
  NodeFailureChallengers,
  nodeFailureSeriesName,
} from '../predict/failure/challengers.ts';
import {
  initialNodeFailureWeights,
  isNodeDown,
  type NodeFailureWeights,
  type NodeSymptoms,
  nodeFailureEvent,
  nodeFailureProbability,
  nodeFailureReasons,
  updateNodeFailureWeights,
} from '../predict/failure/node-hazard.ts';
import { FailureSamples } from '../predict/failure/samples.ts';
import { CustomModels, isInferenceDone, type PendingInference } from '../predict/models/custom-models.ts';
import type { StoredModelState } from '../predict/models/live-forecasts.ts';
import type { AnalysisContext } from '../signals/finding.ts';
import { median } from './statistics.ts';

/** One risk assessment of one node, to be scored against the outcome. */
interface Assessment {
  readonly nodeId: string;
  readonly atMs: number;
  readonly seen: NodeSymptoms;
  readonly probability: number;
  /** The node failure rate observed so far, used as the naive prediction to compare with. */
  readonly baseRate: number;
  /** Null if there are no user-supplied models. */
  readonly inference: PendingInference | null;
}

/** State of node failure prediction: open predictions, their scores and the learned weights. */
export interface NodeFailurePredictorState {
  readonly own: CustomModels;
  readonly challengers: NodeFailureChallengers;
  readonly samples: FailureSamples;
  /** Assessments not yet reported. They may be waiting for the result of a user-supplied model. */
  unreported: Assessment[];
  weights: NodeFailureWeights;
  assessedAtMs: number;
  /** Not yet scored, oldest first. */
  readonly open: Assessment[];
  /** The nodes at the last scoring. While they are unchanged, none has gone down. */
  scoredNodes: ReadonlyMap<string, ClusterNode> | null;
  /**
   * Totals over all scored assessments. `squares` and `baseSquares` sum the squared errors of the model and of the base
   * rate (Brier, 1950).
   */
  scored: number;
  failures: number;
  squares: number;
  baseSquares: number;
  readonly reported: Map<string, { readonly atMs: number; readonly probability: number }>;
  cardAtMs: number;
  since: number;
}

export function createNodeFailurePredictorState(own = new CustomModels()): NodeFailurePredictorState {
  return {
    own,
    challengers: new NodeFailureChallengers(own.of('failure').map(({ name }) => name)),
    samples: new FailureSamples(),
    unreported: [],
    weights: initialNodeFailureWeights,
    assessedAtMs: 0,
    open: [],
    scoredNodes: null,
    scored: 0,
    failures: 0,
    squares: 0,
    baseSquares: 0,
    reported: new Map(),
    cardAtMs: 0,
    since: 0,
  };
}

const assessEveryMs = minuteMs;
/** Limit on unscored assessments: 30 each for 1,000 nodes. */
const openMax = 30_000;
const errorsOverMs = 5 * minuteMs;
const reportedProbabilityMin = 0.1;
/**
 * Training samples label a node as suspect from this failure probability on. It is twice that of a node without
 * symptoms.
 */
const suspectFrom = 0.002;
const reportEveryMs = 10 * minuteMs;
const cardEveryMs = 60 * minuteMs;
const freshWithinMs = 60_000;
/**
 * Number of imaginary predictions added when estimating the node failure rate, so that the first failures do not make
 * the estimate jump.
 */
const priorAssessments = 1_000;

export interface NodeFailurePredictorResult {
  readonly predictions: readonly FailurePrediction[];
  readonly changes: readonly ModelChange[];
  readonly cards: readonly ModelCard[];
  /** Training samples to save; null if no save is due. */
  readonly keep: StoredModelState | null;
}

/**
 * Scores past node failure predictions whose outcome is known, and learns from them. Reassesses every node once a
 * minute.
 */
export function updateNodeFailurePredictions(
  context: AnalysisContext,
  state: NodeFailurePredictorState,
): NodeFailurePredictorResult {
  const keep = state.samples.tick(context.nowMs);
  scoreAssessments(context, state);
  if (context.nowMs - state.assessedAtMs < assessEveryMs)
    return { predictions: reportAssessments(context, state), changes: [], cards: [], keep };
  state.assessedAtMs = context.nowMs;
  state.scoredNodes = null;
  if (state.since === 0) state.since = context.nowMs;
  if (state.challengers.replace(state.own.of('failure').map(({ name }) => name))) state.cardAtMs = 0;
  const changes = state.challengers.review(context.nowMs);
  state.unreported = context.inventory.nodes.filter(isWatched).flatMap((node) => assessNode(context, state, node));
  const observed = state.unreported.map(({ nodeId }) => nodeId);
  state.samples.observe(observed, context.nowMs);
  const predictions = reportAssessments(context, state);
  for (const id of state.reported.keys()) if (!context.topology.nodes.has(id)) state.reported.delete(id);
  const due = state.scored > 0 && (changes.length > 0 || context.nowMs - state.cardAtMs >= cardEveryMs);
  if (due) state.cardAtMs = context.nowMs;
  return { predictions, changes, cards: due ? [hazardCard(state, context.nowMs)] : [], keep };
}

/** Cordoned nodes are skipped: operators take them down on purpose, which says nothing about their health. */
function isWatched({ state, cordoned }: ClusterNode): boolean {
  return state === 'ready' && !cordoned;
}

function assessNode(context: AnalysisContext, state: NodeFailurePredictorState, { id }: ClusterNode): Assessment[] {
  const seen = symptomsOf(context, id);
  if (seen === null) return [];
  const probability = nodeFailureProbability(state.weights, seen);
  const baseRate = (state.failures + 1) / (state.scored + priorAssessments);
  const own = state.own.of('failure');
  const inference =
    own.length === 0 ? null : state.own.infer(own, () => failureModelInputs.map((name) => seen[name]), context.nowMs);
  const one = { nodeId: id, atMs: context.nowMs, seen, probability, baseRate, inference };
  if (state.open.length < openMax) state.open.push(one);
  return [one];
}

function reportAssessments(context: AnalysisContext, state: NodeFailurePredictorState): FailurePrediction[] {
  const isAwaited = ({ inference }: Assessment) => inference !== null && !isInferenceDone(inference, context.nowMs);
  if (state.challengers.selection.champion !== builtInNodeFailureModelName && state.unreported.some(isAwaited))
    return [];
  return state.unreported.splice(0).flatMap((one) => reportAssessment(context, state, one));
}

/**
 * Returns a node's failure prediction if it should be reported. Uses the built-in model if the active user-supplied
 * model gave no result.
 */
function reportAssessment(
  context: AnalysisContext,
  state: NodeFailurePredictorState,
  { nodeId: id, seen, inference, probability: builtIn }: Assessment,
): FailurePrediction[] {
  const { champion } = state.challengers.selection;
  const answer = inference?.answers.get(champion);
  const probability = answer?.[0] ?? builtIn;
  const last = state.reported.get(id);
  const isDue = last === undefined || context.nowMs - last.atMs >= reportEveryMs || probability >= 2 * last.probability;
  if (probability < reportedProbabilityMin || !isDue) return [];
  state.reported.set(id, { atMs: context.nowMs, probability });
  return [
    {
      type: 'failure-prediction',
      atMs: context.nowMs,
      entity: { kind: 'node', id },
      how: nodeFailureEvent,
      horizonMs,
      probability: Number(probability.toFixed(3)),
      expectedInMs: null,
      model: answer ? champion : builtInNodeFailureModelName,
      reasons: answer ? [] : nodeFailureReasons(state.weights, seen),
      standsForMs: reportEveryMs + 2 * assessEveryMs,
    },
  ];
}

/** Returns null if the node has no fresh measurements. */
function symptomsOf(context: AnalysisContext, nodeId: string): NodeSymptoms | null {
  const { monitor, topology, nowMs } = context;
  const { series } = monitor;
  const fresh = (metric: string) => {
    const id = findSeries(series, { kind: 'node', id: nodeId }, metric);
    return id !== null && newestSampleAgeMs(series, id, nowMs) <= freshWithinMs ? id : null;
  };
  const perMinute = (metric: string) => {
    const id = fresh(metric);
    const grown = id === null ? null : counterIncrease(series, id, nowMs - errorsOverMs, nowMs);
    return grown === null || grown.overMs <= 0 ? 0 : (minuteMs * grown.increase) / grown.overMs;
  };
  const temperature = fresh('temperature');
  if (temperature === null && fresh('disk.errors') === null && fresh('network.errors') === null) return null;
  const own = new Set((topology.instancesOfNode.get(nodeId) ?? []).map((instance) => instance.id));
  const ends = monitor.events.filter(({ name, entity }) => name === 'instance.died' && own.has(entity.id));
  return {
    diskErrorsPerMinute: perMinute('disk.errors'),
    networkErrorsPerMinute: perMinute('network.errors'),
    instanceEnds: ends.filter(({ observedAtMs }) => nowMs - observedAtMs <= horizonMs).length,
    temperatureCel: temperature === null ? 0 : lastSampleValue(series, temperature)!,
    temperatureAheadCel: temperature === null ? 0 : extrapolateTemperature(context, temperature),
  };
}

// Window for measuring a temperature rise. The medians of its two halves are compared, to filter out sensor noise.
const riseOverMs = 2 * minuteMs;
const aheadMs = 3 * minuteMs;

function extrapolateTemperature({ monitor, nowMs }: AnalysisContext, id: SeriesId): number {
  const { values } = readSeriesWindow(monitor.series, id, nowMs - riseOverMs, nowMs);
  const last = lastSampleValue(monitor.series, id)!;
  const half = values.length >> 1;
  if (half < 3) return last;
  const rise = median(values.subarray(half)) - median(values.subarray(0, half));
  return last + Math.max(0, (rise * aheadMs) / (riseOverMs / 2));
}

/**
 * Scores each assessment whose node has gone down or whose horizon has passed. Assessments of removed or cordoned nodes
 * are dropped unscored.
 */
function scoreAssessments({ topology, nowMs }: AnalysisContext, state: NodeFailurePredictorState): void {
  const isDue = nowMs - (state.open[0]?.atMs ?? nowMs) >= horizonMs;
  if (!isDue && state.scoredNodes === topology.nodes) return;
  state.scoredNodes = topology.nodes;
  const stillOpen = state.open.filter((one) => {
    const failed = isNodeDown(topology.nodes.get(one.nodeId));
    if (failed === false && nowMs - one.atMs < horizonMs) return true;
    const input = failureModelInputs.map((name) => one.seen[name]);
    const isSuspect = nodeFailureProbability(initialNodeFailureWeights, one.seen) >= suspectFrom;
    state.samples.add({ atMs: one.atMs, nodeId: one.nodeId, input, failed }, isSuspect, nowMs);
    if (failed === null) return false;
    state.scored += 1;
    state.failures += Number(failed);
    state.squares += (Number(failed) - one.probability) ** 2;
    state.baseSquares += (Number(failed) - one.baseRate) ** 2;
    if (one.inference !== null) state.challengers.score(one.inference, one.probability, failed, nowMs);
    state.weights = updateNodeFailureWeights(state.weights, one.seen, failed);
    return false;
  });
  if (stillOpen.length < state.open.length) state.open.splice(0, state.open.length, ...stillOpen);
}

/**
 * Builds the accuracy report (model card) of the node failure models. Each model is compared with always predicting the
 * average failure rate.
 */
function hazardCard(state: NodeFailurePredictorState, nowMs: number): ModelCard {
  const { scored, squares, baseSquares, weights, failures, since } = state;
  const round = (value: number) => Number(value.toPrecision(4));
  const skillRatio = baseSquares === 0 ? null : round(squares / baseSquares);
  const { champion, former } = state.challengers.selection;
  const others = state.challengers.contenders(skillRatio);
  return {
    type: 'model-card',
    atMs: nowMs,
    task: 'failure',
    series: nodeFailureSeriesName,
    champion,
    former,
    pinned: false,
    drifts: 0,
    contenders: [
      {
        model: builtInNodeFailureModelName,
        state: others.some((other) => other.state === 'serves') ? 'shadows' : 'serves',
        scored,
        errorRatio: round(squares / scored),
        skillRatio,
        lineage: {
          version: scored,
          fittedAtMs: nowMs,
          dataFromMs: since,
          dataToMs: nowMs,
          samples: scored,
          parameters: { ...weights, failures },
          backtestRatio: null,
        },
      },
      ...others,
    ],
  };
}

/** Restores what a previous process had learned from its model card in the journal. */
export function restoreNodeFailurePredictor(state: NodeFailurePredictorState, card: ModelCard): void {
  const known = card.contenders.find(({ model }) => model === builtInNodeFailureModelName);
  const parameters = known?.lineage?.parameters;
  if (card.series !== nodeFailureSeriesName || known === undefined || parameters === undefined) return;
  state.challengers.restore(card);
  const weights = { ...initialNodeFailureWeights, ...parameters };
  if (!Object.values(weights).every(Number.isFinite)) return;
  const { base, diskErrors, networkErrors, instanceEnds, heat } = weights;
  state.weights = { base, diskErrors, networkErrors, instanceEnds, heat };
  state.scored = known.scored;
  state.failures = parameters.failures ?? 0;
  state.squares = (known.errorRatio ?? 0) * known.scored;
  state.baseSquares = known.skillRatio === null || known.skillRatio === 0 ? 0 : state.squares / known.skillRatio;
}
