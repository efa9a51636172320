import { type Condition, isLowerCauseLayer, type ReportedCondition } from '../../../model/conditions/condition.ts';
import { type EntityKey, type EntityRef, entityKey } from '../../../model/entity.ts';
import { isConsequenceOfStall } from '../../../model/pipeline/condition-types.ts';
import type { Topology } from '../../monitor/topology.ts';

/**
 * Returns the keys of an entity and of the workload that owns it. Its node is left out, because a node condition lists
 * the affected entities itself.
 */
export function entityAndOwnerKeys(entity: EntityRef, { instances, jobs }: Topology): EntityKey[] {
  const { kind, id } = entity;
  const workloadId = (kind === 'instance' ? instances : kind === 'job' ? jobs : undefined)?.get(id)?.workloadId;
  if (!workloadId) return [entityKey(entity)];
  // If a job has its own workload, the job also owns that workload's instances.
  const job = kind === 'instance' && jobs.has(workloadId) ? [`job/${workloadId}` as const] : [];
  return [entityKey(entity), `workload/${workloadId}`, ...job];
}

/**
 * Returns the entities whose signals belong to a condition's incident. A condition based only on log text covers just
 * its own entity.
 */
export function entitiesCoveredBy({ entity, explains, suspected }: Condition): EntityKey[] {
  return [entity, ...(suspected ? [] : explains)].map(entityKey);
}

/**
 * True if a reported fault explains a symptom. It does if it lists the symptom's entity as affected, or if it is a more
 * fundamental fault of the same entity.
 */
function explainsAway(
  condition: ReportedCondition,
  symptom: Pick<ReportedCondition, 'entity' | 'layer' | 'suspected'>,
  topology: Topology,
): boolean {
  if (condition.suspected && !symptom.suspected) return false;
  const owners = entityAndOwnerKeys(symptom.entity, topology);
  if (!owners.includes(entityKey(condition.entity)))
    return condition.explains.some((one) => owners.includes(entityKey(one)));
  return isLowerCauseLayer(condition.layer, symptom.layer) || (symptom.suspected === true && !condition.suspected);
}

/**
 * True if a reported fault explains a symptom that a detector found. A network fault is ranked like a configuration
 * fault here, because it affects the workload's calls.
 */
export function conditionExplainsSymptom(
  condition: ReportedCondition,
  symptom: Pick<ReportedCondition, 'entity' | 'layer'>,
  topology: Topology,
): boolean {
  const onPath = condition.layer === 'network' ? { ...condition, layer: 'configuration' as const } : condition;
  return explainsAway(onPath, symptom, topology);
}

/**
 * Sorts reported faults with the likeliest root cause first. Confirmed faults come before suspected ones. Ties go to
 * the more fundamental fault, then to the higher confidence.
 */
export function compareRootLikelihood(a: ReportedCondition, b: ReportedCondition): number {
  return (
    Number(a.suspected ?? false) - Number(b.suspected ?? false) ||
    Number(isConsequenceOfStall(a)) - Number(isConsequenceOfStall(b)) ||
    Number(isLowerCauseLayer(b.layer, a.layer)) - Number(isLowerCauseLayer(a.layer, b.layer)) ||
    b.confidence - a.confidence ||
    (a.key < b.key ? -1 : 1)
  );
}

/** Maps each condition to the root of its chain of explanations, which may be the condition itself. */
export function rootConditions(
  conditions: readonly ReportedCondition[],
  topology: Topology,
): Map<ReportedCondition, ReportedCondition> {
  const reaching = Map.groupBy(
    conditions.flatMap((one) => [one.entity, ...one.explains].map((entity) => ({ one, key: entityKey(entity) }))),
    ({ key }) => key,
  );
  const explainerOf = (symptom: ReportedCondition) =>
    entityAndOwnerKeys(symptom.entity, topology)
      .flatMap((key) => reaching.get(key) ?? [])
      .map(({ one }) => one)
      .filter((one) => one !== symptom && explainsAway(one, symptom, topology))
      .sort(compareRootLikelihood)[0];
  const explainers = new Map(conditions.map((one) => [one, explainerOf(one)]));
  const rootOf = (first: ReportedCondition) => {
    const path = [first];
    for (let next = explainers.get(first); next !== undefined; next = explainers.get(next)) {
      if (path.includes(next)) return path.slice(path.indexOf(next)).sort(compareRootLikelihood)[0]!;
      path.push(next);
    }
    return path.at(-1)!;
  };
  return new Map(conditions.map((one) => [one, rootOf(one)]));
}
