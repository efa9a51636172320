import type { ActionSpec } from '../../model/actions.ts';
import { type OperationResult, ok, refused } from './answers.ts';
import type { SimNodeGroup } from './node-group-spec.ts';
import { quotaLeft, reconcile, terminate } from './node-groups.ts';
import { powerOff, powerOn } from './nodes.ts';
import type { ClusterState } from './state.ts';

const wakeMs = 60_000;

/** The provider's side of the `node-group.*` actions. Like a real one, it does not ask what runs on a machine. */
export function operateNodeGroup(state: ClusterState, { name, target, params }: ActionSpec): OperationResult {
  const group = state.nodeGroups.get(target.id);
  if (group === undefined) return refused(`there is no node group ${target.id}`);
  const needs = name === 'node-group.set-floor' ? 'floor' : name === 'node-group.reserve' ? 'headroom' : 'agent';
  if (group.spec.control !== needs) return refused(`${target.id} is controlled by ${group.spec.control}`);
  if (name === 'node-group.grow') return grow(state, group, params.to);
  if (name === 'node-group.set-floor') group.min = params.to;
  if (name === 'node-group.reserve') group.reserved = params.nodes;
  if (!('member' in params)) return ok('set');
  const [machine, node] = [group.machines.get(params.member), state.nodes.get(params.member)];
  if (name === 'node-group.remove-node') {
    if (machine === undefined) return ok('was gone');
    if (group.desired <= group.min) return refused(`${target.id} is at its minimum`);
    group.desired--;
    terminate(state, group, machine.id);
    return ok('terminated');
  }
  if (machine === undefined || node === undefined) return refused(`there is no node ${params.member}`);
  if (name === 'node-group.park-node') {
    powerOff(state, node, 'parked');
    node.parked = true;
    machine.state = 'parked';
  } else if (machine.state === 'parked') {
    machine.state = 'starting';
    state.kernel.after(wakeMs, () => {
      machine.state = 'running';
      powerOn(state, node);
    });
  }
  return ok(machine.state);
}

function grow(state: ClusterState, group: SimNodeGroup, to: number): OperationResult {
  if (to - group.desired > (quotaLeft(group) ?? Number.POSITIVE_INFINITY))
    return { status: 'refused', detail: `quota of ${group.spec.quota} machines exceeded`, cause: 'quota-exceeded' };
  group.desired = Math.max(group.desired, to);
  reconcile(state, group);
  return ok(`desired is ${group.desired}`);
}
