import { entityKey } from '../../../model/entity.ts';
import { type Diagnosis, type Evidence, type RankedCause, surelyRatio } from '../../../model/incident.ts';
import { isCondition } from '../../../model/signal.ts';
import { type Statement, stated } from '../../../model/statement.ts';
import { alertQuestion } from './alert-question.ts';
import { callCauses } from './call-causes.ts';
import { changeCauses } from './change-causes.ts';
import { withConditions } from './condition-causes.ts';
import { credibleOf } from './credible.ts';
import { engineCauses } from './engine-causes.ts';
import { type Clues, confidenceOf, type Hypothesis } from './hypothesis.ts';
import { instanceCauses } from './instance-causes.ts';
import { dataCauses, groupCauses, loadCauses } from './load-causes.ts';
import { addLogEvidence, textCauses } from './log-causes.ts';
import { nodeCauses, zoneCauses } from './node-causes.ts';
import { personCauses } from './person-causes.ts';
import { rankedSuspects } from './suspects.ts';

// Causes less likely than this are not worth a line.
const worthRatio = 0.3;
const causesMax = 6;

const rules = [
  zoneCauses,
  nodeCauses,
  changeCauses,
  personCauses,
  instanceCauses,
  engineCauses,
  callCauses,
  loadCauses,
  groupCauses,
  dataCauses,
  textCauses,
];

/**
 * Ranks causes by evidence for and against, in the manner of additive log-odds (I. J. Good, "Probability and the
 * Weighing of Evidence", 1950). Weights are judgement, not fitted. Abstains where nothing is likely enough.
 */
export function diagnose(told: Clues): Diagnosis {
  const detected = (signals: Clues['own']) => credibleOf(signals, told).filter((signal) => !isCondition(signal));
  const clues: Clues = { ...told, own: detected(told.own), all: detected(told.all) };
  const weighed = unique(rules.flatMap((rule) => rule(clues)))
    .map((hypothesis) => addLogEvidence(hypothesis, clues))
    .map((hypothesis) => ({ hypothesis, confidence: confidenceOf(hypothesis) }));
  const hypotheses = weighed
    .filter(({ confidence }) => confidence >= worthRatio)
    .sort((a, b) => b.confidence - a.confidence)
    .slice(0, causesMax);
  const sure = hypotheses.some(({ confidence }) => confidence >= surelyRatio);
  const number = evidenceNumbers();
  const notSeen = hypotheses.flatMap(({ hypothesis }) => hypothesis.notSeen);
  const best = hypotheses[0];
  const ruled = sure ? hypotheses.map(({ hypothesis, confidence }) => rank(hypothesis, confidence, number)) : [];
  const causes = withConditions(ruled, told, number);
  // What the rules would have liked to see is beside the point where a condition leads.
  const isDeclared = causes[0]?.condition?.type === causes[0]?.kind && causes.length > 0;
  // A condition that explains the cause has read the log already.
  const unseen = notSeen.filter(({ code }) => code !== 'see-last-lines' || causes[0]?.condition === undefined);
  return {
    type: 'diagnosis',
    incidentId: clues.incident.id,
    atMs: clues.nowMs,
    causes,
    notSeen: isDeclared ? [] : [...new Map(unseen.map((one) => [JSON.stringify(one), one])).values()],
    abstained: causes.length > 0 ? null : (alertQuestion(clues) ?? whyNot(best?.hypothesis, best?.confidence)),
    ...(causes.length === 0 && {
      suspects: rankedSuspects(weighed, clues).map(({ hypothesis, confidence }) =>
        rank(hypothesis, confidence, number),
      ),
    }),
    model: 'rules',
  };
}

function unique(hypotheses: readonly Hypothesis[]): Hypothesis[] {
  return [...new Map(hypotheses.map((one) => [`${one.kind} ${entityKey(one.entity)}`, one])).values()];
}

function whyNot(best: Hypothesis | undefined, confidence: number | undefined): Statement {
  if (best === undefined || confidence === undefined) return stated('no-cause-fits');
  return stated('no-cause-sure', {
    cause: best.kind,
    of: best.entity.id,
    confidence: rounded(confidence),
    least: surelyRatio,
    missing: best.notSeen,
  });
}

/** Equal evidence keeps its number across causes. */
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
  };
}

/** Two digits: what moves by less is no news. */
function rounded(confidence: number): number {
  return Math.round(confidence * 100) / 100;
}
