import { type Condition, isBelow, type ReportedCondition } from '../../../model/condition.ts';
import { type EntityKey, type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Topology } from '../../monitor/topology.ts';

/** An entity and the workload that stands for it. Not its node: a node's condition lists what it explains. */
export function ownersOf(entity: EntityRef, { instances, jobs }: Topology): EntityKey[] {
  const { kind, id } = entity;
  const workloadId = (kind === 'instance' ? instances : kind === 'job' ? jobs : undefined)?.get(id)?.workloadId;
  if (!workloadId) return [entityKey(entity)];
  // The instances of a job that has a workload to itself are the job's.
  const job = kind === 'instance' && jobs.has(workloadId) ? [`job/${workloadId}` as const] : [];
  return [entityKey(entity), `workload/${workloadId}`, ...job];
}

/** The entities whose signals belong to a condition. Log text must not tie other workloads to its incident. */
export function reachOf({ entity, explains, suspected }: Condition): EntityKey[] {
  return [entity, ...(suspected ? [] : explains)].map(entityKey);
}

/**
 * The one rule of explaining away: a condition explains what is on a higher layer of its own entity, and what it lists
 * as depending on it.
 */
function explainsAway(
  condition: ReportedCondition,
  symptom: Pick<ReportedCondition, 'entity' | 'layer' | 'suspected'>,
  topology: Topology,
): boolean {
  if (condition.suspected && !symptom.suspected) return false;
  const owners = ownersOf(symptom.entity, topology);
  if (!owners.includes(entityKey(condition.entity)))
    return condition.explains.some((one) => owners.includes(entityKey(one)));
  return isBelow(condition.layer, symptom.layer) || (symptom.suspected === true && !condition.suspected);
}

/** The same for a symptom that a detector found. A workload that a network fault is reported for calls through it. */
export function explainsSymptom(
  condition: ReportedCondition,
  symptom: Pick<ReportedCondition, 'entity' | 'layer'>,
  topology: Topology,
): boolean {
  const onPath = condition.layer === 'network' ? { ...condition, layer: 'configuration' as const } : condition;
  return explainsAway(onPath, symptom, topology);
}

/** Which is the likelier root, where neither explains the other or both do. */
export function byDepth(a: ReportedCondition, b: ReportedCondition): number {
  return (
    Number(a.suspected ?? false) - Number(b.suspected ?? false) ||
    Number(isBelow(b.layer, a.layer)) - Number(isBelow(a.layer, b.layer)) ||
    b.confidence - a.confidence ||
    (a.key < b.key ? -1 : 1)
  );
}

/** For each condition the one at the bottom of its chain of explanations, which may be itself. */
export function rootsOf(
  conditions: readonly ReportedCondition[],
  topology: Topology,
): Map<ReportedCondition, ReportedCondition> {
  const reaching = Map.groupBy(
    conditions.flatMap((one) => [one.entity, ...one.explains].map((entity) => ({ one, key: entityKey(entity) }))),
    ({ key }) => key,
  );
  const explainerOf = (symptom: ReportedCondition) =>
    ownersOf(symptom.entity, topology)
      .flatMap((key) => reaching.get(key) ?? [])
      .map(({ one }) => one)
      .filter((one) => one !== symptom && explainsAway(one, symptom, topology))
      .sort(byDepth)[0];
  const explainers = new Map(conditions.map((one) => [one, explainerOf(one)]));
  const rootOf = (first: ReportedCondition) => {
    const path = [first];
    for (let next = explainers.get(first); next !== undefined; next = explainers.get(next)) {
      if (path.includes(next)) return path.slice(path.indexOf(next)).sort(byDepth)[0]!;
      path.push(next);
    }
    return path.at(-1)!;
  };
  return new Map(conditions.map((one) => [one, rootOf(one)]));
}
