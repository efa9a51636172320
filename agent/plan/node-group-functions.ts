import { stated } from '../../model/statement.ts';
import { nodeGroupOf } from '../monitor/node-groups.ts';
import { type ConditionFacts, type ConditionFunction, NoData, topologyIn } from './condition-facts.ts';

function groupIn(facts: ConditionFacts, id: string) {
  const group = nodeGroupOf(topologyIn(facts).inventory, id);
  if (group === undefined) throw new NoData(stated('not-in-inventory', { target: `node-group/${id}` }));
  return group;
}

export const nodeGroupFunctions: ConditionFunction[] = [
  {
    signature: 'pool.desired(Entity): double',
    means: 'the count that its provider keeps',
    call: (facts, { id }) => groupIn(facts, id).desired,
  },
  {
    signature: 'pool.floor(Entity): double',
    means: 'its minimum count',
    call: (facts, { id }) => groupIn(facts, id).min,
  },
  {
    signature: 'pool.reserved(Entity): double',
    means: 'spare nodes that are reserved with its autoscaler',
    call(facts, { id }) {
      const { control } = groupIn(facts, id);
      return control.by === 'headroom' ? control.reserved : 0;
    },
  },
  {
    signature: 'pool.memberState(Entity, string): string',
    means: 'of the machine with this id: `starting`, `running`, `parked`, `failed`, or `gone` once it is terminating',
    call(facts, { id }, member) {
      const state = groupIn(facts, id).members.find((one) => one.id === member)?.state;
      return state === undefined || state === 'terminating' ? 'gone' : state;
    },
  },
];
