import type { EntityRef } from '../../../model/entity.ts';
import type { PlanStep } from '../../../model/plan.ts';
import { queuesReadBy, type Topology } from '../../monitor/topology.ts';
import { ConditionEntity } from '../conditions/condition-facts.ts';
import { evaluateNumericExpression, type PlaybookConditionFacts } from '../conditions/conditions.ts';
import { volumeClosestToFull } from '../conditions/volume-functions.ts';
import { predictionsFor } from '../prevention/predictions.ts';
import { withLimitedContainer } from './limited-container.ts';
import type { Playbook, PlaybookStep } from './playbook.ts';

/** Returns null if a number cannot be computed or is outside the playbook's range. */
export function bindParams(
  playbook: Playbook,
  step: PlaybookStep,
  target: EntityRef,
  facts: PlaybookConditionFacts,
): Record<string, unknown> | null {
  const values: Record<string, unknown> = {};
  if (step.action === 'storage.enlarge') values.volumeId = volumeClosestToFull(facts, target.id)?.id;
  for (const [key, value] of Object.entries(step.params)) {
    const param = typeof value === 'string' && value.startsWith('$') ? playbook.params.get(value.slice(1)) : undefined;
    if (param?.type !== 'number') {
      values[key] = value;
      continue;
    }
    const number = evaluateNumericExpression(param.value, target, facts);
    if (number === null || number < param.min || number > param.max) return null;
    values[key] = number;
  }
  if (step.action !== 'workload.set-resources') return values;
  const params = withLimitedContainer(facts, target.id, values);
  // The limits of an injected sidecar are not in the workload's template.
  const declared = facts.topology?.workloads.get(target.id)?.containers ?? [];
  return params.container === undefined || declared.some(({ name }) => name === params.container) ? params : null;
}

export function predictedEffect(
  step: PlaybookStep,
  target: EntityRef,
  topology: Topology,
  facts: PlaybookConditionFacts,
): PlanStep['predict'] {
  const { predict } = step;
  if (predict === null) return null;
  const value =
    typeof predict.value === 'number' ? predict.value : evaluateNumericExpression(predict.value, target, facts);
  const entity = predict.of === 'target' ? target : queueOf(target, topology);
  // No prediction is made if its value or entity is unknown.
  if (value === null || entity === undefined) return null;
  const { becomes, withinMs, probability } = predict;
  // In a pod, the memory that is meant is that of the container which runs out.
  const [filling] = predict.metric === 'memory.usage' ? predictionsFor(facts, entity, 'memory') : [];
  const metric = filling?.track.metric ?? predict.metric;
  return { entity, metric, becomes, value, withinMs, probability };
}

function queueOf(target: EntityRef, topology: Topology): EntityRef | undefined {
  if (target.kind === 'queue') return target;
  const [queue] = queuesReadBy(topology, new ConditionEntity(target, topology).workload);
  return queue && { kind: 'queue', id: queue.id };
}
