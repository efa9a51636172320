import type { Instance } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Signal } from '../../../model/signal.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { aftermathMs } from '../../analyze/diagnose/rank-changes.ts';
import { isFrozen, isStartingUp, isWorkGettingDone } from '../../analyze/health/progress.ts';
import { sameOnsetMs } from '../../analyze/incidents/timing.ts';
import { symptomCauses } from '../../analyze/programs/signals.ts';
import { withAllCallers } from '../../analyze/services/service-graph.ts';
import type { Candidate, Veto } from '../candidate.ts';
import type { Fault } from '../moves/fault.ts';
import { membersOf } from '../moves/workload-facts.ts';
import { runsUnattended } from '../ranking/readiness.ts';
import type { Situation } from '../situation.ts';
import { causalEvidence } from '../sources/evidence.ts';

/** Two checks may fail together by chance. */
const othersFailingMin = 2;

/** The running instances that a candidate restarts only because they seem unwell. One that is proven stuck is left out. */
export function restartedOnSuspicion({ draft, effect, evidence }: Candidate, situation: Situation): Instance[] {
  const isExplained = causalEvidence.includes(evidence) && (!symptomCauses.has(draft.cause.kind) || draft.prevents);
  const fault = effect?.kind === 'restart' && !isExplained ? situation.fault : null;
  if (fault === null) return [];
  return draft.blastRadius.instances
    .flatMap((id) => situation.topology.instances.get(id) ?? [])
    .filter((instance) => !isFrozen(fault.services, instance));
}

/** Only then does the work of its workload say something about this instance. */
export const servesAlone = (fault: Fault, { workloadId }: Instance): boolean =>
  membersOf(fault, workloadId).length === 1 && isWorkGettingDone(fault.services, workloadId, fault.onsetMs);

/** A failed health check does not outweigh work that is being done. */
export const interruptsProgress: Veto = (candidate, situation) => {
  const unready = restartedOnSuspicion(candidate, situation).filter(({ ready }) => ready === false);
  const [why = null] = unready.flatMap(
    (instance) => (situation.fault && progressOf(situation.fault, instance, candidate, situation)) ?? [],
  );
  return why;
};

function progressOf(fault: Fault, instance: Instance, candidate: Candidate, { incident }: Situation): Statement | null {
  const { id, nodeId } = instance;
  if (isStartingUp(fault.services, fault.agent.analysis.known, instance))
    return templated(phrase('{0} is still starting and uses CPU, and a restart would begin that again'), id);
  const own = fault.facts.signals.filter(({ entity }) => entity.kind === 'instance' && entity.id === id);
  const check = own.find(({ kind }) => kind === 'not-ready');
  if (check === undefined || own.some(({ kind }) => kind === 'hung' || kind === 'unheard')) return null;
  // The check may know more than the counts do, which an approver can weigh.
  if (runsUnattended(candidate) && servesAlone(fault, instance))
    return templated(phrase('{0} fails its health check, but its work gets done'), id);
  // A storm pages in any case, and its approver can look at the node.
  if (incident.stormId !== undefined && !runsUnattended(candidate)) return null;
  return nodeId !== null && failsWithItsNode(fault, instance, check)
    ? templated(phrase('health checks of unrelated services failed together, which points at node {0}'), nodeId)
    : null;
}

/** It holds only for a while, since several services may really have hung. */
function failsWithItsNode({ facts, topology, services, nowMs }: Fault, instance: Instance, check: Signal): boolean {
  const others = facts.signals
    .filter(({ kind, sinceMs }) => kind === 'not-ready' && Math.abs(sinceMs - check.sinceMs) <= sameOnsetMs)
    .flatMap(({ entity }) => topology.instances.get(entity.id) ?? [])
    .filter(({ nodeId, workloadId }) => nodeId === instance.nodeId && workloadId !== instance.workloadId);
  const ids = new Set(others.map(({ workloadId }) => workloadId));
  // Its callers may fail because of it.
  const hasUnrelated = !ids.isSubsetOf(withAllCallers(services.topology, [instance.workloadId]));
  return ids.size >= othersFailingMin && hasUnrelated && nowMs - check.sinceMs < aftermathMs;
}
