import type { EntityRef } from '../../../model/entity.ts';
import { entityKey } from '../../../model/entity.ts';
import type { Signal } from '../../../model/signal.ts';
import { statement } from '../../../model/statement.ts';
import { consumersOf, producersOf } from '../../monitor/topology.ts';
import { conflictingChangesDetectorName } from '../detectors/cluster-state.ts';
import { changeShowsWithinMs } from '../incidents/timing.ts';
import {
  type DiagnosisContext,
  findRaisedOrClearedSignal,
  type Hypothesis,
  HypothesisBuilder,
  signalledEntities,
} from './hypothesis.ts';

/** Hypotheses that an operator's change caused a queue's backlog, or that two operators keep reverting each other. */
export function operatorActionHypotheses(context: DiagnosisContext): Hypothesis[] {
  const queueHypotheses = signalledEntities(context, 'queue').flatMap((queue) => {
    const symptom = earliestQueueSignal(context, queue);
    return symptom === undefined
      ? []
      : recentlyChangedEntities(context, queue, symptom).map((entity) =>
          changedByOperator(context, entity, queue, symptom),
        );
  });
  const conflicts = context.own
    .filter(({ model }) => model === conflictingChangesDetectorName)
    .map((signal) => new HypothesisBuilder('human-action', signal.entity).signal(signal, 4).hypothesis);
  return [...queueHypotheses, ...conflicts];
}

/**
 * Returns the entities that an operator changed shortly before the symptom. Considers the queue's producers and
 * consumers, and all nodes.
 */
function recentlyChangedEntities(
  { monitor, topology }: DiagnosisContext,
  { id }: EntityRef,
  symptom: Signal,
): readonly EntityRef[] {
  const around = new Set([...consumersOf(topology, id), ...producersOf(topology, id)].map((workload) => workload.id));
  const actions = monitor.events.filter(
    ({ name, entity, observedAtMs }) =>
      name === 'person.acted' &&
      ((entity.kind === 'node' && topology.nodes.has(entity.id)) ||
        (entity.kind === 'workload' && around.has(entity.id))) &&
      observedAtMs <= symptom.sinceMs &&
      symptom.sinceMs - observedAtMs <= changeShowsWithinMs,
  );
  return [...new Map(actions.map(({ entity }) => [entityKey(entity), entity])).values()];
}

function earliestQueueSignal(context: DiagnosisContext, queue: EntityRef): Signal | undefined {
  const signals = (['backlog-growing', 'slo-burn', 'trend-to-limit'] as const).flatMap(
    (kind) => findRaisedOrClearedSignal(context, queue, kind) ?? [],
  );
  return signals.toSorted((a, b) => a.sinceMs - b.sinceMs)[0];
}

function changedByOperator(
  context: DiagnosisContext,
  entity: EntityRef,
  queue: EntityRef,
  symptom: Signal,
): Hypothesis {
  return new HypothesisBuilder('human-action', entity)
    .fact(true, 3, statement('person-acted-before-queue', { entity: entity.id, queue: queue.id }))
    .signal(symptom, 1)
    .signal(findRaisedOrClearedSignal(context, queue, 'level-high', 'queue.enqueued'), -2).hypothesis;
}
