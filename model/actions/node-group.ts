import { formatResources, headroomAskedBy } from '../cluster/resources.ts';
import { phrase, t } from '../messages/language.ts';
import type { ClusterView } from './cluster-view.ts';
import { removed, stopped } from './effects.ts';
import { actionUndoneBy, actionWithoutUndo, defineAction } from './entry.ts';
import { nodeImpact } from './impact.ts';
import { actionInstanceCountMax, countParam, integerParam, nameParam, optionalParam } from './parameters.ts';

const shared = { since: 3, targetKind: 'node-group', simulated: false } as const;

/** `member` is the provider's id of a machine. */
const ofMember = {
  params: { member: nameParam },
  sample: () => ({ member: 'example' }),
  detail: ({ member }: { readonly member: string }) => ` (${member})`,
};

const groupOf = (id: string, { inventory }: ClusterView) => inventory.nodeGroups?.find((group) => group.id === id);

function memberNodeImpact(id: string, cluster: ClusterView, { member }: { readonly member: string }) {
  const { nodeId, zone } = groupOf(id, cluster)?.members.find((one) => one.id === member) ?? {};
  return nodeId === undefined ? { zoneIds: zone == null ? [] : [zone] } : nodeImpact(nodeId, cluster);
}

/**
 * Actions on cloud node groups. Each returns once the provider accepts the request, without waiting for the machine.
 * Which actions are available depends on whether the agent or an autoscaler sizes the group.
 */
export const nodeGroupActions = {
  'node-group.grow': defineAction({
    ...shared,
    risk: 'low',
    capacity: 'gives',
    done: phrase('Grew *'),
    ...actionWithoutUndo(
      phrase('added nodes are not removed by an undo; a spare node is drained and removed later'),
      true,
    ),
    idempotency: 'sets an absolute count, and never lowers it',
    params: { to: countParam },
    sample: (input) => ({ to: input.count }),
    detail: ({ to }) => t` to ${to}`,
    takes: () => ({}),
    effects: { target: ['scales', 'costs'] },
    sets: ({ to }) => ({ nodes: to }),
  }),
  'node-group.remove-node': defineAction({
    ...shared,
    risk: 'severe',
    capacity: 'takes',
    done: phrase('Removed a node from *'),
    ...actionWithoutUndo(phrase('a terminated machine cannot be brought back'), false),
    idempotency: 'identifies the machine by id; repeating it for a terminated machine changes nothing',
    ...ofMember,
    takes: memberNodeImpact,
    effects: { target: ['changes-spec'], node: [...removed, 'destroys-state'], instance: removed },
    sets: ({ member }) => ({ machine: { id: member, state: 'terminated' } }),
  }),
  'node-group.park-node': defineAction({
    ...shared,
    risk: 'high',
    capacity: 'takes',
    done: phrase('Parked a node of *'),
    ...actionUndoneBy('node-group.unpark-node'),
    idempotency: 'parking a parked machine changes nothing',
    ...ofMember,
    takes: memberNodeImpact,
    inverseParams: (_id, _cluster, params) => params,
    effects: { target: ['changes-spec'], node: stopped, instance: stopped },
    sets: ({ member }) => ({ machine: { id: member, state: 'parked' } }),
  }),
  'node-group.unpark-node': defineAction({
    ...shared,
    risk: 'safe',
    capacity: 'gives',
    done: phrase('Unparked a node of *'),
    ...actionUndoneBy('node-group.park-node'),
    idempotency: 'unparking a running machine changes nothing',
    ...ofMember,
    takes(id, cluster, params) {
      const { nodeIds = [], zoneIds = [] } = memberNodeImpact(id, cluster, params);
      return { startedNodeIds: nodeIds, zoneIds };
    },
    inverseParams: (_id, _cluster, params) => params,
    effects: { target: ['changes-spec', 'costs'], node: ['starts'] },
    sets: ({ member }) => ({ machine: { id: member, state: 'running' } }),
  }),
  'node-group.set-floor': defineAction({
    ...shared,
    risk: 'low',
    // Lowering the minimum removes no node by itself; the autoscaler decides that.
    capacity: 'neither',
    done: phrase('Set the autoscaler minimum of *'),
    ...actionUndoneBy('node-group.set-floor'),
    idempotency: 'sets an absolute minimum',
    params: { to: countParam },
    sample: (input) => ({ to: input.count }),
    detail: ({ to }) => t` to ${to}`,
    takes: () => ({}),
    inverseParams(id, cluster) {
      const to = groupOf(id, cluster)?.min;
      return to === undefined ? null : { to };
    },
    effects: { target: ['scales', 'costs'] },
    sets: ({ to }) => ({ nodeFloor: to }),
  }),
  'node-group.reserve': defineAction({
    ...shared,
    risk: 'low',
    capacity: 'neither',
    done: phrase('Set the reserved headroom of *'),
    ...actionUndoneBy('node-group.reserve'),
    idempotency: 'sets an absolute count of spare nodes; 0 releases them',
    // With `pods`, the reservation is `cpuCores` and `memoryBytes` in all, and `nodes` is what that is expected to take.
    params: {
      nodes: countParam,
      cpuCores: optionalParam<number>({ type: 'number', min: 0, max: 1_000_000 }),
      memoryBytes: optionalParam<number>(integerParam(0)),
      pods: optionalParam<number>(integerParam(1, actionInstanceCountMax)),
    },
    conflict({ nodes, cpuCores = 0, memoryBytes = 0, pods }) {
      if (cpuCores + memoryBytes > 0 !== (pods !== undefined))
        return 'takes `pods` together with `cpuCores` or `memoryBytes`';
      return nodes === 0 && pods !== undefined ? 'takes no `pods` with 0 `nodes`' : null;
    },
    sample: (input) => ({ nodes: input.count }),
    detail(params) {
      const room = headroomAskedBy(params);
      return t` to ${room === undefined ? params.nodes : formatResources(room)}`;
    },
    takes: () => ({}),
    inverseParams(id, cluster) {
      const { control, headroom } = groupOf(id, cluster) ?? {};
      if (control?.by !== 'headroom') return null;
      return { nodes: control.reserved, ...(control.reserved > 0 && headroom) };
    },
    effects: { target: ['scales', 'costs'] },
    sets(params) {
      const headroom = headroomAskedBy(params);
      return { reservedNodes: params.nodes, ...(headroom && { headroom }) };
    },
  }),
};
