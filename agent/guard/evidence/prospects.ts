import { phrase } from '../../../model/messages/language.ts';
import type { ProvableKind } from '../../../model/plans/plan-evidence.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import type { ServiceScope } from '../../analyze/services/readings.ts';
import { slisServedBy } from '../../analyze/slis/application-state.ts';
import { mayBeCountedBy, unconfirmedDrafts, whyMeasuresUnconfirmed } from '../../monitor/drafted-profiles.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { slisOfApplication } from '../../monitor/slis/sli-index.ts';
import { replicasIn } from './evidence-case.ts';
import { holdsNoData, measuresOf, type WorkloadMeasures } from './stateless.ts';
import { whyQueuesUnconfirmed, withoutDraftedCounts } from './unconfirmed.ts';

/** A role that the owner has set permits a restart, but no earlier version on a volume of the workload's own. */
function whyRoleForbids(kind: ProvableKind, id: string, scope: ServiceScope, requests: boolean): Statement | null {
  const { mayBeJob, dataVolumes: volumes = [] } = scope.topology.workloads.get(id) ?? {};
  if (kind === 'crash' && !mayBeJob) return null;
  const stateless = holdsNoData(id, scope, requests);
  if (!stateless.holds) return stateless.why;
  return kind === 'regression' && volumes[0] ? statement('older-version-on-data', { workload: id, volumes }) : null;
}

/** Why nothing but an unconfirmed draft may show this kind of fault, apart from a health check. */
function whyOnlyDraftsMeasure(kind: ProvableKind, id: string, scope: ServiceScope): Statement | undefined {
  const [{ monitor }, targets] = [scope, [{ kind: 'workload', id } as const]];
  const byQueue = whyQueuesUnconfirmed(scope, targets);
  if (byQueue && kind === 'saturation') return byQueue;
  const independent = withoutDraftedCounts(scope);
  if (slisServedBy(independent, [id]).some(({ isTrusted }) => isTrusted)) return undefined;
  if (byQueue || measuresOf(id, independent).jobs) return byQueue;
  const counting = unconfirmedDrafts(monitor).filter((draft) =>
    slisServedBy(scope, [id]).some((sli) => mayBeCountedBy(monitor, [draft], sli)),
  );
  return whyMeasuresUnconfirmed(monitor, targets, counting);
}

/** What a workload lacks, whatever its fault, for the guard to prove a kind of evidence; null if nothing. */
function whyUnprovable(
  kind: ProvableKind,
  id: string,
  scope: ServiceScope,
  { requests, jobs }: WorkloadMeasures,
): Statement | null {
  const byRole = whyRoleForbids(kind, id, scope, requests);
  if (byRole || kind === 'crash') return byRole;
  const members = replicasIn(scope, id);
  const unconfirmed = whyOnlyDraftsMeasure(kind, id, scope);
  if (!unconfirmed && (requests || jobs)) return null;
  if (kind === 'hang' && members.every(({ ready }) => ready === null))
    return unconfirmed ?? templated(phrase('it has no health check, and its work is not counted'));
  if (kind === 'saturation' && members.every(({ memoryLimitBytes }) => memoryLimitBytes === null))
    return unconfirmed ?? templated(phrase('it has no memory limit, and its demand is not measured'));
  return null;
}

function hasTrustedSliBeside(scope: ServiceScope, id: string): boolean {
  const { monitor } = withoutDraftedCounts(scope);
  return slisOfApplication(monitor.work, applicationOf(monitor, id)).some(({ isTrusted }) => isTrusted);
}

/** Whether a workload meets the conditions of a bounded trial that do not depend on the fault. */
function mayBeTried(kind: ProvableKind, id: string, scope: ServiceScope, { requests }: WorkloadMeasures): boolean {
  if (kind === 'crash' || whyRoleForbids(kind, id, scope, requests)) return false;
  return hasTrustedSliBeside(scope, id);
}

/** What is known of a workload before any fault. */
export interface Prospects {
  readonly whyUnprovable: Statement | null;
  readonly mayBeTried: boolean;
  /** The fault shows only if a replica exits or fails its health check, since its work or its demand is not measured. */
  readonly needsCrash: boolean;
}

export const prospectsOf = (
  kind: ProvableKind,
  id: string,
  scope: ServiceScope,
  measures: WorkloadMeasures,
): Prospects => ({
  whyUnprovable: whyUnprovable(kind, id, scope, measures),
  mayBeTried: mayBeTried(kind, id, scope, measures),
  needsCrash:
    ((!measures.requests && !measures.jobs) || whyOnlyDraftsMeasure(kind, id, scope) !== undefined) &&
    (kind === 'saturation' || (kind === 'regression' && !hasTrustedSliBeside(scope, id))),
});
