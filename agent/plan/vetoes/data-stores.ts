import { isDataStore, mayLoseDataOnRestart } from '../../../model/cluster/stored-data.ts';
import type { Workload } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { hasFixedReplicas } from '../../guard/run-once.ts';
import type { Candidate, Veto } from '../candidate.ts';
import { membersOf, stillServes } from '../moves/workload-facts.ts';
import { runsUnattended } from '../ranking/readiness.ts';
import type { Situation } from '../situation.ts';
import { causalEvidence } from '../sources/evidence.ts';
import { restartedOnSuspicion, servesAlone } from './progress.ts';

export const copiesSingleton: Veto = ({ effect }, { agent, topology }) => {
  if (effect?.kind !== 'scale') return null;
  const workload = topology.workloads.get(effect.workloadId);
  const facts = { inventory: topology.inventory, ranSeveral: agent.guard.replicas.ranSeveral };
  return hasFixedReplicas(workload, facts)
    ? templated(phrase('{0} holds data or must run once, so it is not copied'), effect.workloadId)
    : null;
};

/** The model may know what the rules cannot see, so its choice goes to an approver, who is told of the danger. */
function storeInterruptedBy(candidate: Candidate, { topology }: Situation): Workload | undefined {
  const { effect, evidence } = candidate;
  const workload = topology.workloads.get(effect?.workloadId ?? '');
  const isResize = effect?.kind === 'cpu' || effect?.kind === 'memory';
  const interrupts = effect?.kind === 'restart' || (isResize && !workload?.pace?.resizesInPlace);
  if (!interrupts || !isDataStore(workload)) return undefined;
  return evidence === 'model' && !runsUnattended(candidate) ? undefined : workload;
}

/** A diagnosed cure, such as for a leak or for a hung member of a group, goes ahead unless the store's work refutes it. */
export const interruptsServingStore: Veto = (candidate, situation) => {
  const store = storeInterruptedBy(candidate, situation);
  const fault = store && situation.fault;
  if (!store || !fault) return null;
  const serves =
    restartedOnSuspicion(candidate, situation).some((instance) => servesAlone(fault, instance)) ||
    (!causalEvidence.includes(candidate.evidence) && stillServes(fault, store.id));
  return serves ? templated(phrase('{0} is a data store that still serves, so it is not restarted'), store.id) : null;
};

export const losesData: Veto = (candidate, situation) => {
  const store = storeInterruptedBy(candidate, situation);
  return store && membersOf(situation, store.id).some((member) => mayLoseDataOnRestart(store, member))
    ? templated(phrase('a restart of {0} may lose its data'), store.id)
    : null;
};
