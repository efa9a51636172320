import type { ObjectRef } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { overduePods } from './availability.ts';
import { causeConfidenceByEvidence, fieldEvidenceLines, formatObjectRef, type KubeCause } from './cause.ts';
import { firstValueAtFieldPath, locateFields } from './field-paths.ts';
import type { DiagnosisGraph } from './graph.ts';
import { isIdleBackend } from './idle-backends.ts';
import { networkPolicyCause } from './network-policies.ts';
import { danglingReferenceCause, type ObjectReference, objectReferencesOf } from './references.ts';
import { diagnoseKubeService, serviceBackendsOf } from './services.ts';
import type { CachedKubeObject, DiagnosedService } from './shapes.ts';
import { isPodReady, resourceEntityOf } from './workloads.ts';

export const admissionWebhookResources = ['validatingwebhookconfigurations', 'mutatingwebhookconfigurations'] as const;

/**
 * Resources that send traffic to a Service. They are checked directly, because their failed requests appear in no pod's
 * log.
 */
export const serviceRoutingResources = [
  'ingresses',
  'httproutes',
  'grpcroutes',
  'gateways',
  'apiservices',
  ...admissionWebhookResources,
] as const;

/** Whether anything fails if the reference is broken. */
function isNeeded(object: CachedKubeObject, { to, pointer, port }: ObjectReference): boolean {
  // If a controller has published an address, it serves the Ingress with or without an IngressClass object.
  if (to.kind === 'IngressClass')
    return !firstValueAtFieldPath<object[]>(object, 'status.loadBalancer.ingress')?.length;
  // The port `use-annotation` is not a real Service reference: it tells the AWS load balancer controller to read the
  // backend from an annotation.
  if (port === 'use-annotation') return false;
  const policy = locateFields(object, 'webhooks.failurePolicy').find((one) =>
    pointer.startsWith(one.pointer.replace('failurePolicy', '')),
  );
  return policy?.value !== 'Ignore';
}

/** Why an Ingress, a route, a webhook or an APIService does not reach its backend. */
export function diagnoseUnreachableBackend(
  graph: DiagnosisGraph,
  ref: ObjectRef,
  object: CachedKubeObject,
): KubeCause | null {
  const references = objectReferencesOf(ref, object).filter(
    (one) => !one.isOptional && isNeeded(object, one) && !isIdleBackend(graph, object, one),
  );
  const [cause, ...others] = references.flatMap(
    (one) => danglingReferenceCause(graph, one) ?? backendCause(graph, one) ?? [],
  );
  if (cause === undefined) return null;
  const evidence = [...cause.evidence, ...others.slice(0, 3).map(({ summary }) => summary)];
  if (!ref.kind.endsWith('WebhookConfiguration'))
    return { entity: resourceEntityOf(cause.object), severity: 2, ...cause, evidence };
  return {
    ...cause,
    type: cause.object === ref ? 'webhook-unavailable' : cause.type,
    entity: cause.entity ?? resourceEntityOf(ref),
    severity: 2,
    evidence: [...evidence, ...fieldEvidenceLines(ref, object, 'webhooks.failurePolicy').slice(0, 2)],
    ...(cause.object === ref && {
      fix: {
        text: templated(
          phrase('Restore the backend of the webhook, or delete {0} if it was uninstalled'),
          formatObjectRef(ref),
        ),
      },
    }),
  };
}

function backendCause(graph: DiagnosisGraph, { from, to, port }: ObjectReference): KubeCause | null {
  const service = to.kind === 'Service' ? graph.find<DiagnosedService>(to) : undefined;
  if (service === undefined) return null;
  const routed = templated(phrase('{0} sends its requests to {1}'), formatObjectRef(from), formatObjectRef(to));
  const serving = serviceBackendsOf(graph, service).filter(
    ({ workload, pods }) => pods.some(isPodReady) && overduePods(graph, workload).length === 0,
  );
  const { targetPort = null, protocol = 'TCP' } =
    service.spec.ports?.find((one) => one.port === port || one.name === port) ?? {};
  // The ingress controller's namespace is unknown, so assume that it is allowed if any NetworkPolicy in the Service's
  // namespace has a `from` rule.
  const isOpenWithin = graph
    .all('networkpolicies', to.namespace)
    .some((one) => locateFields(one, 'spec.ingress.from').length > 0);
  const blocked =
    from.namespace === null || isOpenWithin
      ? []
      : serving.map(({ workload }) =>
          networkPolicyCause(graph, {
            from: null,
            to: workload,
            other: formatObjectRef(from),
            port: targetPort,
            protocol,
          }),
        );
  const denied =
    blocked.length > 0 && blocked.every(Boolean)
      ? { ...blocked[0]!, confidence: causeConfidenceByEvidence.likely }
      : null;
  const cause = diagnoseKubeService(graph, service, 'routed', port) ?? denied;
  return cause && { ...cause, evidence: [...cause.evidence, routed] };
}
