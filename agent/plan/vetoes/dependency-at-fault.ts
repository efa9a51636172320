import { type RankedCause, showsOnlyWarnings } from '../../../model/incident.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { type FaultEvidence, faultyDependencies } from '../../analyze/health/dependencies.ts';
import { servicesBehind } from '../../analyze/services/service-graph.ts';
import { describeBadWork } from '../../analyze/slis/bad-work.ts';
import { readSli } from '../../analyze/slis/read-sli.ts';
import { openIncidents } from '../../knowledge/incident-queries.ts';
import { isPushedSli } from '../../monitor/slis/ingest-work.ts';
import type { Topology } from '../../monitor/topology.ts';
import type { Candidate, Veto } from '../candidate.ts';
import type { Fault } from '../moves/fault.ts';
import { isCulprit, stillServes } from '../moves/workload-facts.ts';
import { targetsOfAction } from '../plan-effects.ts';
import type { Situation } from '../situation.ts';
import { testableEvidence } from '../sources/evidence.ts';

/** A workload that waits for a faulty dependency is a victim, and changing it does not help. */
export const dependencyAtFault: Veto = (candidate, situation) => {
  const topology = situation.agent.analysis.context?.topology;
  const found = topology && evidenceAgainst(candidate, situation, topology);
  if (!found) return null;
  const [faulty] = faultyDependencies(topology, found.ids, found.evidence);
  return faulty
    ? templated(phrase('{0} depends on {1}, which has a fault of its own'), found.ids.join(', '), faulty.id)
    : null;
};

/** The stronger a candidate's own evidence, the more it takes to call its target a victim. */
function evidenceAgainst(
  { draft, effect, evidence }: Candidate,
  situation: Situation,
  topology: Topology,
): { readonly ids: readonly string[]; readonly evidence: FaultEvidence } | null {
  if (targetsOfAction(draft, 'change.revert').length > 0) {
    // A caller of a hung service fails its probes, which looks like a fault of its last change.
    const causes = situation.diagnosis.causes
      .slice(0, 1)
      .filter(({ kind, suspected }) => kind === 'unresponsive-service' && !suspected);
    return { ids: servicesBehind(topology, draft.cause.entity), evidence: { causes } };
  }
  if (testableEvidence.includes(evidence) || (effect?.kind !== 'restart' && effect?.kind !== 'scale')) return null;
  const { fault } = situation;
  if (fault === null) return null;
  // A client of a failing server may be its cause, but a guess at the one that complains would only lose what it buffers.
  const isDoubted = evidence === 'guess' && isCulprit(fault, effect.workloadId);
  const measure = (service: string) => {
    if ((fault.topology.workloads.get(service)?.desired ?? 0) > 0 && !stillServes(fault, service))
      return statement('service-down', { service });
    return isDoubted ? failingWorkOf(fault, service) : null;
  };
  return { ids: [effect.workloadId], evidence: { causes: causesOfOtherIncidents(fault), measure } };
}

/** Weak counts, as of an access log, are enough to doubt a guess. */
function failingWorkOf({ services, onsetMs }: Fault, workloadId: string): Statement | null {
  const failing = services.monitor.work
    .list()
    .filter((sli) => sli.workloadId === workloadId && !isPushedSli(sli))
    .map((sli) => readSli(services, sli, { onsetMs }))
    .find(({ reason }) => reason === 'failing');
  return failing ? describeBadWork(failing) : null;
}

function causesOfOtherIncidents({ agent: { knowledge }, incident, cause }: Fault): RankedCause[] {
  const others = openIncidents(knowledge).filter(
    (other) =>
      other.id !== incident.id && !showsOnlyWarnings(other) && other.trust !== 'pushed' && !other.pendingRecovery,
  );
  // Log text must not hold up the repair of a measured fault.
  return others
    .flatMap(({ id }) => knowledge.diagnoses.get(id)?.causes.slice(0, 1) ?? [])
    .filter(({ suspected, condition }) => !condition?.advisory && (!suspected || cause?.suspected));
}
