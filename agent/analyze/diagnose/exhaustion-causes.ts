import { exhaustionHorizonMs } from '../../../model/prediction/predictor.ts';
import { exhaustionOfSignal } from '../../../model/prediction/signal.ts';
import type { Signal } from '../../../model/signal.ts';
import { isLoggedSymptom } from '../incidents/by-application.ts';
import { causeLateMs, sameFaultMs } from '../incidents/timing.ts';
import { servicesBehind, withAllCallees } from '../services/service-graph.ts';
import { isActivityStall, isServiceSymptom } from '../services/symptoms.ts';
import { includesSignal, signalsOfKind } from '../signals/signal-index.ts';
import { type DiagnosisContext, type Hypothesis, HypothesisBuilder } from './hypothesis.ts';

export function isMemoryLeak(signal: Signal): boolean {
  const facts = exhaustionOfSignal(signal);
  return facts?.pattern === 'leak' && (facts.resource === 'memory' || facts.resource === 'heap');
}

/** A memory leak has more evidence, and is among the causes of instances. */
function causesOf(signal: Signal): HypothesisBuilder[] {
  const facts = exhaustionOfSignal(signal);
  if (facts === undefined || isMemoryLeak(signal)) return [];
  if (facts.resource === 'disk') return [new HypothesisBuilder('disk-fill', signal.entity).signal(signal, 5)];
  const clientIds = facts.clientIds?.filter((id) => typeof id === 'string') ?? [];
  if (clientIds.length > 0)
    return clientIds.map((id) => new HypothesisBuilder('resource-leak', { kind: 'instance', id }).signal(signal, 3.5));
  const kind = facts.pattern === 'leak' ? 'resource-leak' : 'resource-exhaustion';
  return [new HypothesisBuilder(kind, signal.entity).signal(signal, 3.5)];
}

/** The causes of the incident's own resources that run out. A filling disk that the unhealthy instance does not use belongs to another. */
export const exhaustionHypotheses = ({ own, all }: DiagnosisContext): Hypothesis[] =>
  own.flatMap((signal) => (includesSignal(all, signal) ? causesOf(signal).map(({ hypothesis }) => hypothesis) : []));

/** A prediction's score is its horizon over the time that was left when it was last recorded. */
const runsOutAtMs = ({ atMs, score }: Signal): number => atMs + exhaustionHorizonMs / score;

/**
 * The predictions that have come true: a service began to do badly just as it, or something that it calls, ran out of a resource.
 * @param withConditions the context with the conditions that quote logs
 */
export function fulfilledPredictionHypotheses(
  context: DiagnosisContext,
  withConditions: DiagnosisContext,
): Hypothesis[] {
  const { topology, all } = context;
  const isSymptom = (one: Signal) => isServiceSymptom(context, one) || isActivityStall(one) || isLoggedSymptom(one);
  return signalsOfKind(all, 'trend-to-limit').flatMap((prediction) => {
    const { kind } = prediction.entity;
    const exhaustedIds = kind === 'instance' || kind === 'workload' ? servicesBehind(topology, prediction.entity) : [];
    const symptom = withConditions.own.find((one) => {
      const afterMs = one.sinceMs - runsOutAtMs(prediction);
      if (afterMs < -causeLateMs || afterMs > sameFaultMs || one.kind === 'trend-to-limit' || !isSymptom(one))
        return false;
      const needed = withAllCallees(topology, servicesBehind(topology, one.entity));
      return exhaustedIds.some((id) => needed.has(id));
    });
    return symptom ? causesOf(prediction).map((cause) => cause.signal(symptom, 1.5).hypothesis) : [];
  });
}
