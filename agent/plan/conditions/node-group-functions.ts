import { statement } from '../../../model/statement.ts';
import { findNodeGroupById, isMemberReady } from '../../monitor/node-groups.ts';
import { requestedInGroup } from '../../monitor/node-sizes.ts';
import {
  type ConditionFunction,
  NoDataError,
  type PlaybookConditionFacts,
  requireTopology,
} from './condition-facts.ts';

function requireNodeGroup(facts: PlaybookConditionFacts, id: string) {
  const group = findNodeGroupById(requireTopology(facts).inventory, id);
  if (group === undefined) throw new NoDataError(statement('not-in-inventory', { target: `node-group/${id}` }));
  return group;
}

const requestedIn = (facts: PlaybookConditionFacts, id: string) =>
  requestedInGroup(requireNodeGroup(facts, id), requireTopology(facts).inventory);

export const nodeGroupConditionFunctions: ConditionFunction[] = [
  {
    signature: 'pool.desired(Entity): double',
    means: 'desired number of nodes in the group, as set at the provider',
    call: (facts, { id }) => requireNodeGroup(facts, id).desired,
  },
  {
    signature: 'pool.floor(Entity): double',
    means: 'minimum number of nodes in the group',
    call: (facts, { id }) => requireNodeGroup(facts, id).min,
  },
  {
    signature: 'pool.reserved(Entity): double',
    means: 'number of spare nodes reserved with the group’s autoscaler',
    call(facts, { id }) {
      const { control } = requireNodeGroup(facts, id);
      return control.by === 'headroom' ? control.reserved : 0;
    },
  },
  {
    signature: 'pool.reservedReady(Entity): double',
    means: 'number of reserved spare nodes that exist and are ready',
    call: (facts, { id }) => requireNodeGroup(facts, id).reservedReady ?? 0,
  },
  {
    signature: 'pool.reservedCoresReady(Entity): double',
    means: 'reserved cores whose placeholders are running',
    call: (facts, { id }) => requireNodeGroup(facts, id).headroomReady?.cpuCores ?? 0,
  },
  {
    signature: 'pool.reservedBytesReady(Entity): double',
    means: 'reserved bytes of memory whose placeholders are running',
    call: (facts, { id }) => requireNodeGroup(facts, id).headroomReady?.memoryBytes ?? 0,
  },
  {
    signature: 'pool.requestedCores(Entity): double',
    means: 'cores requested on the group’s nodes, without daemons and placeholders',
    call: (facts, { id }) => requestedIn(facts, id).cpuCores,
  },
  {
    signature: 'pool.requestedBytes(Entity): double',
    means: 'bytes of memory requested on the group’s nodes, without daemons and placeholders',
    call: (facts, { id }) => requestedIn(facts, id).memoryBytes,
  },
  {
    signature: 'pool.running(Entity): double',
    means: 'number of the group’s machines that are running',
    call: (facts, { id }) => requireNodeGroup(facts, id).members.filter(({ state }) => state === 'running').length,
  },
  {
    signature: 'pool.ready(Entity): double',
    means: 'number of the group’s machines that are ready nodes',
    call: (facts, { id }) =>
      requireNodeGroup(facts, id).members.filter((one) => isMemberReady(one, requireTopology(facts).inventory)).length,
  },
  {
    signature: 'pool.memberState(Entity, string): string',
    means:
      'state of the group’s machine with this id: `starting`, `running`, `parked`, `failed`, or `gone` once it is terminating',
    call(facts, { id }, member) {
      const state = requireNodeGroup(facts, id).members.find((one) => one.id === member)?.state;
      return state === undefined || state === 'terminating' ? 'gone' : state;
    },
  },
];
