import { isInDeclaredScope } from '../../../model/actions/custom-action-scope.ts';
import { type ActionName, type ActionSpec, type ActionType, actionEntryOf } from '../../../model/actions.ts';
import { revertibleChangesOf } from '../../../model/changes/revertible-change.ts';
import { type EntityKind, type EntityRef, entityKey } from '../../../model/entity.ts';
import { type Instance, type Inventory, type WorkloadRole, workloadRoles } from '../../../model/inventory.ts';
import type { ProvableKind } from '../../../model/plans/plan-evidence.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { findNodeGroupById } from '../../monitor/node-groups.ts';
import type { Prospects } from '../evidence/prospects.ts';
import { serverlessActionViolation } from '../limits/serverless.ts';
import { type ActionCase, caseOnAnyTarget, caseOnCluster, sampleActionOn } from './action-cases.ts';
import { fixtureInstanceOf } from './fixture-cluster.ts';

export interface MatrixCluster {
  readonly inventory: Inventory;
  /** What the guard could measure for this kind of repair of a workload. */
  prospectsOf?(kind: ProvableKind, workloadId: string): Prospects;
  /** Whether an integration offers the action on that target; with null, on any. */
  canBeDone(name: ActionName, target: EntityRef | null): boolean;
}

/** One of the things that a cell covers, such as some instances of a workload or one machine of a node group. */
export interface CellPart {
  readonly ids: readonly string[];
  readonly subject: ActionCase;
}

export interface MatrixRow {
  readonly target: string;
  readonly kind: EntityKind;
  /** Empty if the action cannot reach this target. */
  partsOf(type: ActionType): readonly CellPart[];
}

export const actionTargetsKind = (type: ActionType, kind: EntityKind): boolean =>
  actionEntryOf(type).targetKind === kind || actionEntryOf(type).otherTargetKind === kind;

const otherKinds = ['node', 'node-group', 'replica-group', 'queue', 'job', 'resource', 'cluster'] as const;

/** One row for each role and each other kind of target, for when there is no inventory. */
export function rowsOfAnyCluster(): MatrixRow[] {
  return [
    ...workloadRoles.map((role) => anyTargetRow('workload', role)),
    ...otherKinds.map((kind) => anyTargetRow(kind, null)),
  ];
}

function anyTargetRow(kind: EntityKind, role: WorkloadRole | null, isOffered = (_: ActionType) => true): MatrixRow {
  const partsOf = (type: ActionType) => {
    const target = { kind: role !== null && actionTargetsKind(type, 'instance') ? 'instance' : kind, id: '*' };
    if (!actionTargetsKind(type, target.kind) || !isOffered(type)) return [];
    return [{ ids: [], subject: caseOnAnyTarget(sampleActionOn(type, target), role) }];
  };
  return { target: role ?? `${kind}/*`, kind, partsOf };
}

/** @param keyOf equal for instances of a workload that no rule tells apart */
export function rowsOfCluster(
  { inventory: live, canBeDone }: MatrixCluster,
  keyOf: (instance: Instance) => string,
): MatrixRow[] {
  const { instancesOfWorkload: present } = indexInventory(live);
  // A workload that is scaled to zero is judged by the instance that it would get.
  const future = live.workloads
    .filter(({ id }) => !present.get(id)?.length)
    .map(({ id, labels }) => fixtureInstanceOf({ id: `${id}-0`, workloadId: id, nodeId: null, labels }));
  const inventory = { ...live, instances: [...live.instances, ...future] };
  const ownParts = (target: EntityRef) => (type: ActionType) =>
    actionTargetsKind(type, target.kind) && canBeDone(type.name, target)
      ? variantsOf(sampleActionOn(type, target), live).map(([id, action]) => ({
          ids: [id],
          subject: caseOnCluster(action, live),
        }))
      : [];
  const workloads = [...indexInventory(inventory).instancesOfWorkload].map(([id, instances]): MatrixRow => {
    const workload = { kind: 'workload', id } as const;
    const alike = [...Map.groupBy(instances, keyOf).values()].map((same) => same.map((one) => one.id));
    const targets = present.get(id)?.length
      ? instances.map((one) => ({ kind: 'instance', id: one.id }) as const)
      : [workload];
    const partsOf = (type: ActionType) => {
      if (type.definition && !isInDeclaredScope(type.definition, workload, live)) return [];
      if (!actionTargetsKind(type, 'instance')) return ownParts(workload)(type);
      if (!targets.some((target) => canBeDone(type.name, target))) return [];
      return alike.map((ids) => ({
        ids,
        subject: caseOnCluster(sampleActionOn(type, { kind: 'instance', id: ids[0]! }), inventory),
      }));
    };
    return { target: id, kind: 'workload', partsOf };
  });
  return [
    ...workloads.sort((a, b) => (a.target < b.target ? -1 : 1)),
    ...otherTargets(live).map((target) => ({
      target: entityKey(target),
      kind: target.kind,
      partsOf: ownParts(target),
    })),
    // The inventory lists an object such as a ConfigMap only once it has been changed.
    anyTargetRow('resource', null, (type) => canBeDone(type.name, null)),
  ];
}

export function otherTargets(inventory: Inventory): EntityRef[] {
  const { nodes, nodeGroups = [], replicaGroups, queues, jobs, revertibleChanges = [], clusterId } = inventory;
  const resource = revertibleChanges.map(({ entity }) => entity).filter(({ kind }) => kind === 'resource');
  const lists = {
    node: nodes,
    'node-group': nodeGroups,
    'replica-group': replicaGroups,
    queue: queues,
    job: jobs,
    resource,
    cluster: [{ id: clusterId }],
  };
  return otherKinds.flatMap((kind) => [...new Set(lists[kind].map(({ id }) => id))].map((id) => ({ kind, id })));
}

/** The action with each machine or change that its parameters can name, because each reaches something else. */
export function variantsOf(action: ActionSpec, inventory: Inventory): [id: string, action: ActionSpec][] {
  const { target, params } = action;
  if (serverlessActionViolation(action, inventory) !== null) return [];
  const each = (key: string, items: readonly { readonly id: string }[] = []) =>
    items.map(({ id }): [string, ActionSpec] => [id, { ...action, params: { ...params, [key]: id } } as ActionSpec]);
  const variants = [
    ...('member' in params ? each('member', findNodeGroupById(inventory, target.id)?.members) : []),
    ...('changeId' in params ? each('changeId', revertibleChangesOf(inventory, target)) : []),
  ];
  return variants.length > 0 ? variants : [[target.id, action]];
}
