import type { ReportedCondition } from '../../../model/condition.ts';
import { conditionTitle } from '../../../model/condition-lines.ts';
import { entityKey } from '../../../model/entity.ts';
import { type CauseKind, causeTraits, type Evidence, type RankedCause, surelyRatio } from '../../../model/incident.ts';
import { type ConditionSignal, isCondition } from '../../../model/signal.ts';
import { type Statement, stated } from '../../../model/statement.ts';
import type { Topology } from '../../monitor/topology.ts';
import { byDepth, explainsSymptom, ownersOf, reachOf, rootsOf } from '../incidents/coverage.ts';
import type { Clues } from './hypothesis.ts';

/** What is left of a cause that a condition explains: it is listed, and too unlikely for a playbook. */
const explainedRatio = 0.2;
/** Log text alone never makes a cause sure. */
const suspectedRatioMax = 0.7;
const conditionsMax = 4;
/** Each step of an intrusion may need a containment of its own. */
const intrusionStepsMax = 12;

type Numbering = (text: Statement, signalId: string | null) => Evidence;

/**
 * The rules' causes together with the incident's conditions. A cause of the rules that is sure and no symptom keeps the
 * lead, because playbooks are written for it, and carries the explanation of the condition.
 */
export function withConditions(ruled: readonly RankedCause[], clues: Clues, number: Numbering): readonly RankedCause[] {
  const { own, all, topology } = clues;
  const signals = own.filter(isCondition);
  if (signals.length === 0) return ruled;
  const raisedIds = new Set(all.map(({ id }) => id));
  const raised = signals.filter(({ id }) => raisedIds.has(id));
  // What lingers after its condition has ended is still explained by it, and no longer explained away.
  if (raised.length === 0) return explained(ruled, rootsFirst(signals, topology).ordered, topology);
  const { ordered, roots } = rootsFirst(raised, topology);
  const demoted = (cause: RankedCause, by: ReportedCondition): RankedCause => ({
    ...cause,
    confidence: Math.min(cause.confidence, explainedRatio),
    evidenceAgainst: [number(stated('explained-by', { why: conditionTitle(by) }), null), ...cause.evidenceAgainst],
  });
  const declared = ordered
    .slice(0, ordered[0]!.condition.security ? intrusionStepsMax : conditionsMax)
    .map((signal) => {
      const root = roots.get(signal.condition)!;
      return root === signal.condition ? causeOf(signal, number) : demoted(causeOf(signal, number), root);
    });
  const judged = ruled.map((cause) => {
    const layer = causeTraits[cause.kind]?.symptomOn;
    const by =
      layer && ordered.find(({ condition }) => explainsSymptom(condition, { entity: cause.entity, layer }, topology));
    return by ? demoted(cause, by.condition) : cause;
  });
  const sure = judged.filter(({ confidence }) => confidence >= surelyRatio);
  const unlikely = judged.filter((cause) => !sure.includes(cause));
  const oneOfEach = unlikely.filter(({ kind }, index) => unlikely.findIndex((one) => one.kind === kind) === index);
  return [...explained(sure, ordered, topology), ...declared, ...oneOfEach];
}

function rootsFirst(signals: readonly ConditionSignal[], topology: Topology) {
  const roots = rootsOf(
    signals.map(({ condition }) => condition),
    topology,
  );
  const isSymptom = ({ condition }: ConditionSignal) => Number(roots.get(condition) !== condition);
  return {
    roots,
    ordered: signals.toSorted((a, b) => isSymptom(a) - isSymptom(b) || byDepth(a.condition, b.condition)),
  };
}

/** The leading cause gets the explanation of the first condition that is about its entity. */
function explained(causes: readonly RankedCause[], signals: readonly ConditionSignal[], topology: Topology) {
  const [first, ...others] = causes;
  if (first === undefined) return causes;
  const owners = ownersOf(first.entity, topology);
  const about = signals.find(
    ({ condition }) =>
      reachOf(condition).some((key) => owners.includes(key)) ||
      ownersOf(condition.entity, topology).includes(entityKey(first.entity)),
  );
  return about === undefined ? causes : [{ ...first, condition: recorded(about.condition) }, ...others];
}

function causeOf({ id, condition }: ConditionSignal, number: Numbering): RankedCause {
  const { type, entity, confidence, summary, suspected } = condition;
  return {
    kind: type as CauseKind,
    entity,
    confidence: suspected ? Math.min(confidence, suspectedRatioMax) : confidence,
    evidenceFor: [number(summary, id)],
    evidenceAgainst: [],
    condition: recorded(condition),
    ...(suspected && { suspected }),
  };
}

/** What it explains changes with every pod and run, and is no news about the cause. */
function recorded(condition: ReportedCondition): ReportedCondition {
  return { ...condition, explains: [] };
}
