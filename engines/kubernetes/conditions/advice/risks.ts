import { phrase } from '../../../../model/messages/language.ts';
import { type Statement, templated } from '../../../../model/statement.ts';
import { isConditionTrue, type KubeNode } from '../../objects.ts';
import { kubeOperatorOf } from '../../owners.ts';
import { formatObjectRef, type SuggestedChange } from '../cause.ts';
import type { DiagnosisGraph } from '../graph.ts';
import { type ChangedCopy, changedCopyOf } from './changed-copy.ts';
import { referenceRisk, serviceRisk } from './reference-risks.ts';
import { workloadRisk } from './workload-risks.ts';

const checks = [ownerRisk, referenceRisk, serviceRisk, workloadRisk, uncordonRisk];

/** What could go wrong if an operator made this change; null if no check finds anything. Unknown is a risk. */
export function riskOfChange(graph: DiagnosisGraph, change: SuggestedChange): Statement | null {
  if (change.grant) return grantRisk(change, change.grant);
  const copy = changedCopyOf(graph, change);
  if (copy === null) return templated(phrase('its effect on {0} cannot be checked'), formatObjectRef(change.object));
  return checks.reduce<Statement | null>((risk, check) => risk ?? check(copy), null);
}

function ownerRisk({ before, change }: ChangedCopy): Statement | null {
  const owner = change.object.kind === 'Node' ? null : kubeOperatorOf(before);
  return owner === null ? null : templated(phrase('{0} manages the object and would undo a direct change'), owner);
}

function uncordonRisk({ before, after, change }: ChangedCopy): Statement | null {
  if (!before.spec?.unschedulable || after.spec?.unschedulable) return null;
  const { metadata, spec, status } = before as unknown as KubeNode;
  const isLeaving =
    metadata.deletionTimestamp ||
    spec.taints?.some(({ key }) => /ToBeDeleted|disrupt|terminat|shutdown|out-of-service/i.test(key));
  const hasFault = status.conditions?.some(
    (one) => one.status === 'True' && /Pressure|Unavailable|Problem|Deadlock|Readonly/.test(one.type),
  );
  return isLeaving || hasFault || !isConditionTrue(status.conditions, 'Ready')
    ? templated(phrase('{0} is unhealthy or being removed'), formatObjectRef(change.object))
    : null;
}

const plainResources =
  /^(configmaps|pods|services|endpoints|events|endpointslices\.discovery\.k8s\.io|leases\.coordination\.k8s\.io|\w+\.(apps|batch))$/;

/** A denial is known only from log text, so whoever can write to that log chooses the permission. */
function grantRisk({ object }: SuggestedChange, grant: NonNullable<SuggestedChange['grant']>): Statement | null {
  if (grant.account === 'default')
    return templated(phrase('every pod without its own service account would get the permission'));
  const isNarrow =
    grant.namespace === object.namespace &&
    /^(get|list|watch)$/.test(grant.verb) &&
    plainResources.test(grant.resource);
  return isNarrow
    ? null
    : templated(
        phrase(
          'only a log line asks for this permission, and it goes beyond reading ordinary objects in the namespace',
        ),
      );
}
