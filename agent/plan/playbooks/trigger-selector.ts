import { idNamed } from '../../../model/cluster/entity-alias.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { Inventory } from '../../../model/inventory.ts';
import type { Topology } from '../../monitor/topology.ts';
import { selectorHolds, type TargetSelector } from '../../policy/selector.ts';
import { subjectsOfEntity, subjectWithoutWorkload } from '../../policy/selector-subjects.ts';
import type { Playbook } from './playbook.ts';

/** Whether a playbook's `trigger.match` holds for the cause or, if that is a node or a zone, for something on it. */
export function triggerSelectsCause(
  { trigger: { match } }: Playbook,
  cause: EntityRef,
  { inventory, instancesOfNode }: Topology,
  severity: number,
): boolean {
  if (match === undefined) return true;
  const hosted = inventory.nodes
    .filter(
      ({ id, zoneId }) => (cause.kind === 'node' && id === cause.id) || (cause.kind === 'zone' && zoneId === cause.id),
    )
    .flatMap((node) => [
      { ...subjectWithoutWorkload, labels: [node.labels] },
      ...(instancesOfNode.get(node.id) ?? []).flatMap(({ id }) =>
        subjectsOfEntity({ kind: 'instance', id }, inventory),
      ),
    ]);
  const subjects = [...subjectsOfEntity(cause, inventory), ...hosted];
  return (subjects.length === 0 ? [subjectWithoutWorkload] : subjects).some((one) =>
    selectorHolds(withWorkloadIds(match, inventory), one, severity),
  );
}

/** Whether a step may act on a target. One that belongs to a workload must be selected too. */
export function triggerSelectsTarget(
  { trigger: { match } }: Playbook,
  target: EntityRef,
  { inventory }: Topology,
  severity?: number,
): boolean {
  return (
    match === undefined ||
    subjectsOfEntity(target, inventory).every((one) => selectorHolds(withWorkloadIds(match, inventory), one, severity))
  );
}

/** A playbook grants nothing, so an unambiguous alias selects as the id does. */
function withWorkloadIds(match: TargetSelector, inventory: Inventory): TargetSelector {
  const workload = match.workload?.flatMap((name) => [name, idNamed([inventory], 'workload', name) ?? name]);
  return workload === undefined ? match : { ...match, workload };
}
