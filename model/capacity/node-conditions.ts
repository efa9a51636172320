import type { ConditionType } from '../conditions/condition.ts';
import { phrase } from '../messages/language.ts';

const shared = { layer: 'node', severity: 3, holdDownMs: 0 } as const;

/** The kinds of fault that the agent reports for cloud node groups, whatever the provider. */
export const nodeGroupConditionTypes = {
  'quota-exceeded': { ...shared, id: 'node-quota-exceeded', title: phrase('* has reached its cloud quota') },
  'no-capacity': { ...shared, id: 'node-no-capacity', title: phrase('The cloud has no capacity for *') },
  'creation-failed': { ...shared, id: 'node-creation-failed', title: phrase('A machine of * has failed') },
  unjoined: { ...shared, id: 'node-never-joined', title: phrase('A new node of * has not joined the cluster') },
  interrupted: {
    ...shared,
    id: 'node-spot-interruption',
    title: phrase('A spot node of * is being reclaimed'),
    severity: 4,
  },
} as const satisfies Record<string, ConditionType>;

/** Reported for a node group, or for the nodes that are in none. */
export const manyNodesFaultyType: ConditionType = {
  ...shared,
  id: 'many-nodes-faulty',
  title: phrase('Many nodes of * look faulty'),
  severity: 2,
};
