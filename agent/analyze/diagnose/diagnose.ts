import { memoizeWeak } from '../../../model/collections/memoize.ts';
import { entityKey } from '../../../model/entity.ts';
import { type Diagnosis, diagnosisConfidenceMin, type Evidence, type RankedCause } from '../../../model/incident.ts';
import { isConditionSignal, type Signal } from '../../../model/signal.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import type { Topology } from '../../monitor/topology.ts';
import { causesByElimination } from '../services/repair-aftermath.ts';
import { isServiceSymptom } from '../services/symptoms.ts';
import { signalFilter } from '../signals/signal-index.ts';
import { whyAlertsAloneGiveNoDiagnosis } from './alert-abstention.ts';
import { serviceCallHypotheses } from './call-causes.ts';
import { workloadChangeHypotheses } from './change-causes.ts';
import { mergeConditionCauses } from './condition-causes.ts';
import { credibleSignals } from './credible-signals.ts';
import { engineStateHypotheses } from './engine-causes.ts';
import { exhaustionHypotheses, fulfilledPredictionHypotheses } from './exhaustion-causes.ts';
import { type DiagnosisContext, type Hypothesis, hypothesisConfidence } from './hypothesis.ts';
import { instanceHypotheses } from './instance-causes.ts';
import { queueTrafficCauses, replicaGroupHypotheses, telemetryFaultHypotheses } from './load-causes.ts';
import { addLogEvidence, promptInjectionHypotheses } from './log-causes.ts';
import { withLookCauses } from './look-causes.ts';
import { nodeHypotheses, zoneHypotheses } from './node-causes.ts';
import { operatorActionHypotheses } from './operator-causes.ts';
import { withProgramCauses } from './program-causes.ts';
import { causesOfWaiting, serviceHypotheses } from './service-causes.ts';
import { slowSinkHypotheses } from './slow-sink.ts';
import { rankedSuspects } from './suspects.ts';

// Causes with lower confidence are not listed.
const listedConfidenceMin = 0.3;
const causesMax = 6;
/** These follow from the incident's signals by way of events or the call graph, and need not cite one. */
const causesWithoutOwnSignal: readonly string[] = ['human-action', 'slow-service', 'failing-service'];

const rules = [
  zoneHypotheses,
  exhaustionHypotheses,
  nodeHypotheses,
  workloadChangeHypotheses,
  operatorActionHypotheses,
  instanceHypotheses,
  engineStateHypotheses,
  serviceCallHypotheses,
  queueTrafficCauses,
  slowSinkHypotheses,
  replicaGroupHypotheses,
  telemetryFaultHypotheses,
  promptInjectionHypotheses,
];

const withoutConditions = signalFilter((signal) => !isConditionSignal(signal));

/**
 * Ranks causes by the evidence for and against them, using additive log-odds (I. J. Good, "Probability and the Weighing
 * of Evidence", 1950). Weights are hand-picked, not fitted. Abstains if no cause is likely enough.
 */
export function diagnose(input: DiagnosisContext): Diagnosis {
  const detected = (signals: DiagnosisContext['own']) => withoutConditions(credibleSignals(signals, input));
  const context: DiagnosisContext = { ...input, own: detected(input.own), all: detected(input.all) };
  const scored = withoutOtherFaults(unique(allHypotheses(context, input)), context)
    .map((hypothesis) => addLogEvidence(hypothesis, context))
    .map((hypothesis) => ({ hypothesis, confidence: hypothesisConfidence(hypothesis) }));
  const hypotheses = scored
    .filter(({ confidence }) => confidence >= listedConfidenceMin)
    .sort((a, b) => b.confidence - a.confidence)
    .slice(0, causesMax);
  const isConfident = hypotheses.some(({ confidence }) => confidence >= diagnosisConfidenceMin);
  const number = evidenceNumbers();
  const notSeen = hypotheses.flatMap(({ hypothesis }) => hypothesis.notSeen);
  const best = hypotheses[0];
  const ruleCauses = isConfident
    ? hypotheses.map(({ hypothesis, confidence }) => rank(hypothesis, confidence, number))
    : [];
  const reported = withProgramCauses(mergeConditionCauses(ruleCauses, input, number), input, number);
  const causes = withLookCauses(reported, input, number);
  // True if the top cause is a reported condition. The diagnosis then lists no missing evidence.
  const isDeclared = causes[0]?.condition?.type === causes[0]?.kind && causes.length > 0;
  // Do not suggest reading the log if a condition already explains the cause.
  const unseen = notSeen.filter(({ code }) => code !== 'see-last-lines' || causes[0]?.condition === undefined);
  return {
    type: 'diagnosis',
    incidentId: context.incident.id,
    atMs: context.nowMs,
    causes,
    notSeen: isDeclared ? [] : [...new Map(unseen.map((one) => [JSON.stringify(one), one])).values()],
    abstained:
      causes.length > 0
        ? null
        : (whyAlertsAloneGiveNoDiagnosis(context) ?? abstentionReason(best?.hypothesis, best?.confidence)),
    ...(causes.length === 0 && {
      suspects: rankedSuspects(scored, context).map(({ hypothesis, confidence }) =>
        rank(hypothesis, confidence, number),
      ),
    }),
    model: 'rules',
  };
}

/** A list of signals belongs to one tick and one view of the telemetry, but its incidents may differ in their topology. */
const restsByTopology = memoizeWeak((_: readonly Signal[]) => new Map<Topology, readonly Signal[]>());

const withoutServiceSymptoms = (context: DiagnosisContext, signals: readonly Signal[]): readonly Signal[] =>
  restsByTopology(signals).getOrInsertComputed(context.topology, () =>
    signals.filter((signal) => !isServiceSymptom(context, signal)),
  );

/**
 * The symptoms of services are explained by their ranking. Other rules would each see only a part.
 * @param withConditions the same context, before its conditions were left out
 */
function allHypotheses(context: DiagnosisContext, withConditions: DiagnosisContext): Hypothesis[] {
  const ofWaiting = new Map(context.own.map((signal) => [signal.id, causesOfWaiting(context, signal)]));
  const awaited = [...ofWaiting.values()].flat();
  const others = (signals: DiagnosisContext['own']) => {
    const left = withoutServiceSymptoms(context, signals);
    return awaited.length === 0 ? left : left.filter(({ id }) => !ofWaiting.get(id)?.length);
  };
  const rest = { ...context, own: others(context.own), all: others(context.all) };
  const fulfilled = fulfilledPredictionHypotheses(context, withConditions);
  const ofRules = [...rules.flatMap((rule) => rule(rule === operatorActionHypotheses ? context : rest)), ...fulfilled];
  const ofServices = serviceHypotheses(context, withConditions, [...ofRules, ...awaited]).filter(
    ({ kind }) => fulfilled.length === 0 || !causesByElimination.includes(kind),
  );
  return [...ofRules, ...ofServices, ...awaited];
}

/**
 * If the incident's own signals establish a cause, drops the node and workload faults that rest only on other signals. A hung broker
 * is not explained by its node becoming slow later.
 */
function withoutOtherFaults(hypotheses: readonly Hypothesis[], { own }: DiagnosisContext): readonly Hypothesis[] {
  const ids = new Set<string | null>(own.map(({ id }) => id));
  const isOwn = ({ clues }: Hypothesis) => clues.some(({ signalId, weight }) => weight > 0 && ids.has(signalId));
  if (!hypotheses.some((one) => isOwn(one) && hypothesisConfidence(one) >= diagnosisConfidenceMin)) return hypotheses;
  return hypotheses.filter(
    (one) =>
      isOwn(one) ||
      causesWithoutOwnSignal.includes(one.kind) ||
      (one.entity.kind !== 'node' && one.entity.kind !== 'workload'),
  );
}

function unique(hypotheses: readonly Hypothesis[]): Hypothesis[] {
  return [...new Map(hypotheses.map((one) => [`${one.kind} ${entityKey(one.entity)}`, one])).values()];
}

function abstentionReason(best: Hypothesis | undefined, confidence: number | undefined): Statement {
  if (best === undefined || confidence === undefined) return statement('no-cause-fits');
  return statement('no-cause-sure', {
    cause: best.kind,
    of: best.entity.id,
    confidence: rounded(confidence),
    least: diagnosisConfidenceMin,
    missing: best.notSeen,
  });
}

/** Returns a function that numbers evidence (E1, E2, ...). Identical evidence gets the same number in every cause. */
function evidenceNumbers(): (text: Statement, signalId: string | null) => Evidence {
  const known = new Map<string, Evidence>();
  return (text, signalId) => {
    const key = JSON.stringify(text);
    const evidence = known.get(key) ?? { id: `E${known.size + 1}`, signalId, text };
    known.set(key, evidence);
    return evidence;
  };
}

function rank(hypothesis: Hypothesis, confidence: number, number: ReturnType<typeof evidenceNumbers>): RankedCause {
  const evidence = (sign: number) =>
    hypothesis.clues.filter((clue) => clue.weight * sign > 0).map((clue) => number(clue.text, clue.signalId));
  return {
    kind: hypothesis.kind,
    entity: hypothesis.entity,
    confidence: rounded(confidence),
    evidenceFor: evidence(1),
    evidenceAgainst: evidence(-1),
    ...(hypothesis.suspected && { suspected: true }),
  };
}

/** Rounds to two digits, so that tiny changes do not produce a new diagnosis. */
function rounded(confidence: number): number {
  return Math.round(confidence * 100) / 100;
}
