import { entityKey } from '../../../model/entity.ts';
import { type Statement, stated } from '../../../model/statement.ts';
import { type Knowledge, openIncidents } from '../../knowledge/knowledge.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import type { Judged } from '../guard-input.ts';

/** Open SEV1 incidents, each with everything that its signals are about. */
export function openSev1s(knowledge: Knowledge) {
  return openIncidents(knowledge)
    .filter(({ severity }) => severity === 1)
    .map(({ id, entity, signalIds }) => ({
      id,
      entities: [entity, ...signalIds.flatMap((signalId) => knowledge.signals.get(signalId)?.entity ?? [])],
    }));
}

/** A planned restart can wait: it takes no member of a replica group while a SEV1 is open on the group or on a member of it. */
export function restartBesideSev1({ plan, blast, facts, purpose }: Judged): Statement | null {
  if (plan.cause.kind !== 'planned-restart' || purpose !== 'apply') return null;
  const { groups, instances } = indexInventory(facts.inventory);
  for (const group of blast.replicaGroups) {
    const members = groups.get(group)?.members.map(({ instanceId }) => instanceId) ?? [];
    const own = new Set([
      `replica-group/${group}`,
      ...members.flatMap((id) => [`instance/${id}`, `workload/${instances.get(id)?.workloadId}`]),
    ]);
    const open = facts.openSev1s?.find(
      ({ id, entities }) => id !== plan.incidentId && entities.some((one) => own.has(entityKey(one))),
    );
    if (open !== undefined) return stated('restart-beside-sev1', { incident: open.id, group });
  }
  return null;
}
