import { createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import { candidateOf, type Veto } from '../../../agent/plan/candidate.ts';
import type { Situation } from '../../../agent/plan/situation.ts';
import type { Plan } from '../../../model/plan.ts';
import { testCluster } from '../guard/fixture.ts';

/** The plans that one veto keeps. The last two arguments hold what it reads of the situation and of the agent. */
export function keptBy(veto: Veto, plans: readonly Plan[], known: object = {}, ofAgent: object = {}): Plan[] {
  const agent = { knowledge: createKnowledge(), monitor: { events: [] }, options: {}, ...ofAgent };
  const empty = {
    last: null,
    fault: null,
    attempts: [],
    blamedChanges: [],
    incident: { id: plans[0]?.incidentId },
    nowMs: 0,
  };
  const situation = { ...empty, agent, topology: topologyOf(testCluster()), ...known } as unknown as Situation;
  const rivals = plans.map((draft) => candidateOf({ draft }, situation));
  return plans.filter((_, index) => veto(rivals[index]!, situation, rivals) === null);
}
