import type { ActionSpec } from '../../model/actions.ts';
import type { FieldSource } from '../../model/changes/field-source.ts';
import { lastingChangeOf } from '../../model/changes/outstanding-change.ts';
import { type Instance, type Inventory, isInstanceReady } from '../../model/inventory.ts';
import { isPatchPlan } from '../../model/plan.ts';
import type { ExpectedMove } from '../../model/plans/state-after.ts';
import { isWrittenSetting } from '../../model/plans/written-steps.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { affectedIds, effectsOf } from '../guard/effects.ts';
import { changesRevertedBy } from '../guard/limits/reverts.ts';
import { sourceOfAction } from '../guard/state-after/sources.ts';
import { needsNewNode } from '../guard/state-after/stranded.ts';
import { indexInventory } from '../monitor/inventory-index.ts';
import { topologyOf } from '../monitor/topology.ts';
import type { Execution } from './execution.ts';

/* Success conditions that follow from a plan's effects. They apply whatever its author wrote under `verify`. */

interface Reading {
  readonly value: boolean;
  readonly why: Statement;
}

/** What an action is about to evict. An instance that was failing on a working node need not recover by moving. */
export function expectedMovesOf(action: ActionSpec, inventory: Inventory): ExpectedMove[] {
  const { instances, instancesOfWorkload, nodes } = indexInventory(inventory);
  const effects = effectsOf([action], inventory);
  const fromNodeIds = affectedIds(effects, 'node', 'evicts');
  const moved = affectedIds(effects, 'instance', 'evicts')
    .map((id) => instances.get(id)!)
    // A node's scheduler does not move what runs beside it, such as the host's own services.
    .filter((one) => one.placement !== undefined || nodes.get(one.nodeId!)?.scheduling === undefined)
    .filter((one) => needsNewNode(one) && (isInstanceReady(one) || nodes.get(one.nodeId!)?.state !== 'ready'));
  return [...Map.groupBy(moved, ({ workloadId }) => workloadId)].map(([workloadId, own]) => ({
    workloadId,
    instanceIds: own.map(({ id }) => id),
    fromNodeIds,
    ready: own.length + readyOutside(fromNodeIds, instancesOfWorkload.get(workloadId)).length,
  }));
}

/** Notes whether a lasting effect is there before the action, in which case it is not the agent's to give back. */
export function stateBefore(action: ActionSpec, inventory?: Inventory | null): { wasInForce?: boolean } {
  const leaves = lastingChangeOf(action);
  if (leaves === undefined || !inventory) return {};
  return { wasInForce: leaves.isInForce?.(action.target.id, topologyOf(inventory), action.params) === true };
}

/** Under a reconciler the action changes the source itself, and leaves no drift. A setting never does. */
export function driftSourceOf(action: ActionSpec, inventory?: Inventory | null): { source?: FieldSource } {
  const source = inventory && sourceOfAction(action, inventory);
  return source && (source.reverts !== 'at-once' || isWrittenSetting(action)) ? { source } : {};
}

function readyOutside(nodeIds: readonly string[], instances: readonly Instance[] = []): string[] {
  return instances.filter((one) => isInstanceReady(one) && !nodeIds.includes(one.nodeId!)).map(({ id }) => id);
}

/** Whether the evicted instances are ready elsewhere, and whether the readers of each reverted object still resolve. */
export function readEffects({ plan, moves }: Pick<Execution, 'plan' | 'moves'>, inventory: Inventory): Reading[] {
  const reverted = plan.steps.flatMap(({ action }) => changesRevertedBy(action, inventory));
  const ofReverts = reverted.flatMap(({ entity, after }) => {
    if (after === undefined) return [];
    const all = after.dangling.map((one) => statement('reference-dangles', one));
    const value = all.length === 0;
    return { value, why: value ? statement('references-resolve', { object: entity.id }) : statement('each', { all }) };
  });
  // A patch drains a host only for the time of the work, so its instances may be ready anywhere.
  const expected = isPatchPlan(plan) ? moves.map((move) => ({ ...move, fromNodeIds: [] })) : moves;
  return [...expected.map((move) => readMove(move, inventory)), ...ofReverts];
}

function readMove(
  { workloadId: workload, instanceIds, fromNodeIds, ready }: ExpectedMove,
  inventory: Inventory,
): Reading {
  const { instancesOfWorkload, workloads, nodes } = indexInventory(inventory);
  // Instances may return to a node that is open again after maintenance.
  const closedIds = fromNodeIds.filter((id) => nodes.get(id)?.cordoned);
  const readyIds = readyOutside(closedIds, instancesOfWorkload.get(workload));
  // A replacement may have another id, and the workload may have been scaled in or have finished meanwhile.
  const wanted = Math.min(ready, workloads.get(workload)?.desired ?? 0);
  const value = readyIds.length >= wanted || instanceIds.every((id) => readyIds.includes(id));
  return { value, why: statement('ready-after-move', { workload, ready: readyIds.length, wanted }) };
}
