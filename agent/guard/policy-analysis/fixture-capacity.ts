import { type ActionName, type ActionSpec, actionEntryOf } from '../../../model/actions.ts';
import type { NodeGroupControl, NodeGroupMember } from '../../../model/capacity/node-group.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { nodeGroupSettings } from '../../policy/node-settings.ts';
import type { Policy } from '../../policy/policy.ts';
import type { PolicyFixture } from '../../policy/policy-fixture.ts';

function controlFor(name: ActionName): NodeGroupControl {
  if (name === 'node-group.set-floor') return { by: 'floor', ownerFloor: 0 };
  return name === 'node-group.reserve' ? { by: 'headroom', reserved: 0 } : { by: 'agent' };
}

/**
 * The replica or node count that a policy test's action sets, if the test gives none. For a node group, it is just
 * above the policy's minimum.
 */
export function defaultFixtureCount(name: ActionName, id: string, { capacity }: Policy): PolicyFixture['to'] {
  if (name === 'workload.keep-warm' || name === 'node-group.reserve') return 1;
  if (actionEntryOf(name).targetKind !== 'node-group') return null;
  const { floor } = nodeGroupSettings({ id, control: controlFor(name) }, capacity);
  return floor + ('to' in actionEntryOf(name).params ? 1 : 2);
}

/**
 * Adds to the synthetic cluster of a policy test what the action needs as its target: a serverless workload, or a node
 * group with a drained machine.
 */
export function withFixtureCapacityTarget(
  inventory: Inventory,
  { name, target }: ActionSpec,
  desired: number,
): Inventory {
  if (name === 'workload.keep-warm') {
    const idle = { trafficShare: 1, ownerMin: 0, max: null, idleAfterMs: 60_000, warm: 0 };
    const serverless = { platform: 'example', serviceId: target.id, ...idle };
    const workloads = inventory.workloads.map((one) => (one.id === target.id ? { ...one, serverless } : one));
    return { ...inventory, workloads };
  }
  if (target.kind !== 'node-group') return inventory;
  const machine = { names: [], zone: null, state: 'running', createdAtMs: null, hasJoined: true } as const;
  const state = name === 'node-group.unpark-node' ? 'parked' : 'running';
  const members = Array.from(
    { length: desired },
    (_, index): NodeGroupMember =>
      index === 0 ? { ...machine, id: 'example', nodeId: 'drained', state } : { ...machine, id: `machine-${index}` },
  );
  const unknown = { max: null, nodeSize: null, quotaLeft: null, pricePerHour: null, startMs: null };
  const group = { id: target.id, control: controlFor(name), desired, min: 0, zones: [], canPark: true, members };
  return {
    ...inventory,
    nodes: [...inventory.nodes, { ...inventory.nodes[0]!, id: 'drained', cordoned: true }],
    nodeGroups: [{ ...group, ...unknown }],
  };
}
