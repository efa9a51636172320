import { manyNodesFaultyType } from '../../../model/capacity/node-conditions.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { type CurrentCondition, currentCondition } from '../../analyze/detectors/conditions.ts';
import { nodesPredictedFaulty, suspectNodesOf, widespreadFaultIn } from '../../guard/faulty-nodes.ts';
import type { AgentStateForGuard } from '../../guard/guard.ts';
import { nodePoolsOf } from '../../guard/node-pools.ts';

const fix = phrase(
  'The agent drains and replaces none of them. Look for a shared cause, such as cooling, the network or a new failure model (`homeostat forecast`).',
);

/** Pages where so many nodes are predicted to fail that none is drained. Diagnosed faults have their own incidents. */
export function widespreadFaultConditions(
  agent: Pick<AgentStateForGuard, 'monitor' | 'knowledge' | 'guard'>,
  nowMs: number,
): CurrentCondition[] {
  const { inventory } = agent.monitor;
  const { policy } = agent.guard;
  if (inventory === null) return [];
  const predicted = nodesPredictedFaulty(agent.knowledge, policy, inventory, nowMs);
  if (predicted.length === 0) return [];
  const suspects = suspectNodesOf(agent.knowledge, policy, inventory, nowMs);
  return nodePoolsOf(inventory).flatMap((pool) => {
    const summary = widespreadFaultIn(pool, suspects, policy, inventory);
    if (summary === null || !pool.machines.some(({ node }) => node && predicted.includes(node.id))) return [];
    const [{ entity }, type] = [pool, manyNodesFaultyType.id];
    const object = { kind: entity.kind === 'cluster' ? 'Cluster' : 'NodeGroup', namespace: null, name: entity.id };
    const found = { type, key: `${type}/${entity.id}`, entity, object, summary, fix: { text: templated(fix) } };
    const condition = { ...found, explains: [], reason: null, evidence: [], confidence: 0.95 };
    return currentCondition(condition, manyNodesFaultyType, 'capacity');
  });
}
