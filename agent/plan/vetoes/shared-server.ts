import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { callersOf, withAllCallers } from '../../analyze/services/service-graph.ts';
import { isMetricsRelay } from '../../monitor/counter-subjects.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import type { Veto } from '../candidate.ts';
import { getsWorkDone, membersOf } from '../moves/workload-facts.ts';

/**
 * A guess does not restart the only replica of a server that most of its application needs, while one of its clients
 * still gets work done. Such a server shows the trouble of every client, and its restart interrupts them all.
 */
export const guessesAtSharedServer: Veto = ({ effect, evidence }, { fault }) => {
  if (evidence !== 'guess' || effect?.kind !== 'restart' || fault === null) return null;
  const { workloadId } = effect;
  const { topology, monitor } = fault.services;
  const clients = callersOf(topology, workloadId).filter((id) => !isMetricsRelay(id));
  if (clients.length < 2 || membersOf(fault, workloadId).length > 1) return null;
  const application = applicationOf(monitor, workloadId);
  const others = [...topology.workloads.keys()].filter(
    (id) => id !== workloadId && !isMetricsRelay(id) && applicationOf(monitor, id) === application,
  );
  const dependants = withAllCallers(topology, [workloadId]);
  const isNeededByMost = 2 * others.filter((id) => dependants.has(id)).length >= others.length;
  return isNeededByMost && clients.some((id) => getsWorkDone(fault, id))
    ? templated(phrase('most of the application needs {0}, and it still serves'), workloadId)
    : null;
};
