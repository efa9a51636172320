import { type EntityRef, entityKey } from '../../../model/entity.ts';
import { type Inventory, isInstanceReady } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Signal, signalTraits } from '../../../model/signal.ts';
import { type Statement, templated } from '../../../model/statement.ts';

interface WorkloadImpact {
  readonly kind: 'unavailable' | 'degraded';
  readonly entity: EntityRef;
  readonly title: Statement;
  readonly detail: Statement;
  readonly sinceMs: number | null;
}

/** Only workloads that an incident is about count: a rollout or a scale-out also leaves instances unready. */
export function workloadImpacts(inventory: Inventory | null | undefined, signals: readonly Signal[]): WorkloadImpact[] {
  const since = new Map<string, number>();
  const note = (key: string, atMs = Number.POSITIVE_INFINITY) => {
    if (atMs < (since.get(key) ?? Number.POSITIVE_INFINITY)) since.set(key, atMs);
  };
  for (const { kind, entity, condition, sinceMs } of signals) {
    if (signalTraits[kind].from !== 'engine' || kind === 'changed' || kind === 'restart-asked') continue;
    if (condition?.advisory) continue;
    for (const one of [entity, ...(condition?.explains ?? [])]) note(entityKey(one), sinceMs);
  }
  if (!inventory || since.size === 0) return [];
  const ready = new Map<string, number>();
  for (const one of inventory.instances) {
    if (isInstanceReady(one) || one.unreadyByDesign) ready.set(one.workloadId, (ready.get(one.workloadId) ?? 0) + 1);
    else note(`workload/${one.workloadId}`, since.get(`instance/${one.id}`) ?? since.get(`node/${one.nodeId}`));
  }
  return inventory.workloads
    .map(({ id, desired }) => ({ id, desired, count: ready.get(id) ?? 0, sinceMs: since.get(`workload/${id}`) }))
    .filter(({ desired, count, sinceMs }) => sinceMs !== undefined && count < desired)
    .sort((a, b) => a.count / a.desired - b.count / b.desired)
    .map(({ id, desired, count, sinceMs = null }) => ({
      kind: count === 0 ? 'unavailable' : 'degraded',
      entity: { kind: 'workload', id },
      title: templated(count === 0 ? phrase('{0} has no ready instance') : phrase('{0} is short of instances'), id),
      detail: templated(phrase('{0} of {1} ready'), count, desired),
      sinceMs,
    }));
}
