import { okActionResponse, refusedActionResponse } from '../../model/actions/action-answer.ts';
import type { ActionSpec } from '../../model/actions.ts';
import type { SimNodeGroup } from './node-group-spec.ts';
import { machineQuotaLeft, reconcileNodeGroup, terminateMachine } from './node-groups.ts';
import { powerOffSimNode, powerOnSimNode } from './nodes.ts';
import type { SimOperationResult } from './operation-result.ts';
import type { SimClusterState } from './state.ts';

const wakeMs = 60_000;

/**
 * Simulates the cloud provider's handling of `node-group.*` actions. Like a real provider, it does not check what runs
 * on a machine.
 */
export function applySimNodeGroupAction(
  state: SimClusterState,
  { name, target, params }: ActionSpec,
): SimOperationResult {
  const group = state.nodeGroups.get(target.id);
  if (group === undefined) return refusedActionResponse(`there is no node group ${target.id}`);
  const needs = name === 'node-group.set-floor' ? 'floor' : name === 'node-group.reserve' ? 'headroom' : 'agent';
  if (group.spec.control !== needs) return refusedActionResponse(`${target.id} is controlled by ${group.spec.control}`);
  if (name === 'node-group.grow') return grow(state, group, params.to);
  if (name === 'node-group.set-floor') group.min = params.to;
  if (name === 'node-group.reserve') group.reserved = params.nodes;
  if (!('member' in params)) return okActionResponse('set');
  const [machine, node] = [group.machines.get(params.member), state.nodes.get(params.member)];
  if (name === 'node-group.remove-node') {
    if (machine === undefined) return okActionResponse('the machine was already terminated');
    if (group.desired <= group.min) return refusedActionResponse(`${target.id} is at its minimum`);
    group.desired--;
    terminateMachine(state, group, machine.id);
    return okActionResponse('terminated');
  }
  if (machine === undefined || node === undefined) return refusedActionResponse(`there is no node ${params.member}`);
  if (name === 'node-group.park-node') {
    powerOffSimNode(state, node, 'parked');
    node.parked = true;
    machine.state = 'parked';
  } else if (machine.state === 'parked') {
    machine.state = 'starting';
    state.kernel.after(wakeMs, () => {
      machine.state = 'running';
      powerOnSimNode(state, node);
    });
  }
  return okActionResponse(machine.state);
}

function grow(state: SimClusterState, group: SimNodeGroup, to: number): SimOperationResult {
  if (to - group.desired > (machineQuotaLeft(group) ?? Number.POSITIVE_INFINITY))
    return { status: 'refused', detail: `quota of ${group.spec.quota} machines exceeded`, cause: 'quota-exceeded' };
  group.desired = Math.max(group.desired, to);
  reconcileNodeGroup(state, group);
  return okActionResponse(`desired is ${group.desired}`);
}
