import type { ObjectRef } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { kubeCollections } from '../collections.ts';
import { objectRefOf, statusConditionOf } from '../objects.ts';
import {
  causeConfidenceByEvidence,
  fieldEvidenceLines,
  formatObjectRef,
  type KubeCause,
  relevantFieldFix,
  sanitizeKubeMessage,
} from './cause.ts';
import { firstValueAtFieldPath, formatValueOnOneLine } from './field-paths.ts';
import { type DiagnosisGraph, kubeEventLastSeenAtMs } from './graph.ts';
import { danglingReferenceCause } from './references.ts';
import { admissionWebhookResources, diagnoseUnreachableBackend } from './routes.ts';
import { defaultedResourceLines } from './semantics/resources.ts';
import type { CachedKubeObject } from './shapes.ts';
import type { DiagnosisSubject } from './subject.ts';
import {
  type DiagnosedWorkload,
  desiredPodCountOf,
  isBatchWorkload,
  isPodLive,
  kubeObjectCreatedAtMs,
} from './workloads.ts';

/** Longest time that a Kubernetes controller waits before it tries again to create a pod. */
const retryMaxMs = 17 * 60_000;

/** Why the API server refuses the pods or Jobs that a workload's controller creates, or null. */
export function admissionRefusalOf(graph: DiagnosisGraph, workload: DiagnosedWorkload): string | null {
  const { ref, object, children, pods } = workload;
  const failure = [object, ...children]
    .filter((one) => firstValueAtFieldPath(one, 'spec.replicas') !== 0)
    .map((one) => statusConditionOf(one?.status?.conditions, 'ReplicaFailure'))
    .find((one) => one?.status === 'True');
  if (failure !== undefined) return graph.ageMs(failure.lastTransitionTime) > 20_000 ? (failure.message ?? '') : null;
  if (object === null || ref.kind === 'Deployment' || ref.kind === 'ReplicaSet') return null;
  const open = isBatchWorkload(workload)
    ? children.filter(({ status, spec }) => !status?.conditions?.length && !spec?.suspend)
    : [];
  const isBelowDesired = isBatchWorkload(workload)
    ? !pods.some(isPodLive)
    : pods.filter(isPodLive).length < desiredPodCountOf(workload);
  if (!isBelowDesired) return null;
  const events = [
    ...open.flatMap((job) => graph.events('Job', job)),
    ...(ref.kind === 'Job' ? [] : graph.events(ref.kind, object)),
  ];
  const event = events.find(({ reason }) => reason === 'FailedCreate');
  const sinceMs = Math.max(
    graph.nowMs - retryMaxMs,
    ...[...pods, ...children].map((one) => kubeObjectCreatedAtMs(one) - 1),
  );
  const isCurrent = event !== undefined && kubeEventLastSeenAtMs(event) > sinceMs;
  return isCurrent && graph.ageMs(event.metadata.creationTimestamp) > 20_000 ? (event.message ?? '') : null;
}

/** Maps each pattern of an admission error to the pod spec fields that may have caused the error. */
const refusals: readonly (readonly [RegExp, ...string[]])[] = [
  [/quota|usage per|limit to request ratio|resources/, 'container.resources'],
  [
    /PodSecurity|security ?context/i,
    'container.securityContext',
    'securityContext',
    'hostNetwork',
    'hostPID',
    'volumes.hostPath',
  ],
  [/image|registry/i, 'container.image'],
];

export function admissionCause(subject: DiagnosisSubject, refusal: string): KubeCause {
  const { graph, workload } = subject;
  // Strip the pod name from the message, because it differs on every attempt.
  const detail = sanitizeKubeMessage(refusal.replace(/^.*?pods "[^"]*" is forbidden: /, ''));
  const reported = templated(phrase('{0} cannot create pods: {1}'), formatObjectRef(workload.ref), detail);
  const missing = subject.references
    .filter(({ to }) => /Class$|^ServiceAccount$/.test(to.kind) && refusal.includes(to.name))
    .map((one) => danglingReferenceCause(graph, one))
    .find(Boolean);
  const webhook = webhookOf(graph, refusal);
  const broken =
    missing ?? (webhook && /failed calling/.test(refusal) ? diagnoseUnreachableBackend(graph, ...webhook) : null);
  if (broken) return { ...broken, reason: 'FailedCreate', evidence: [reported, ...broken.evidence] };
  const paths = refusals.flatMap(([pattern, ...fields]) => (pattern.test(refusal) ? fields : []));
  const base = { reason: 'FailedCreate', summary: reported, confidence: causeConfidenceByEvidence.proven };
  const { namespace } = workload.ref;
  const quotaName = /(?:exceeded|failed) quota: ([\w.-]+)/.exec(refusal)?.[1];
  if (quotaName !== undefined && refusal.includes('exceeded')) {
    const object = { kind: 'ResourceQuota', namespace, name: quotaName };
    const hard = firstValueAtFieldPath(graph.find(object), 'spec.hard');
    const field = hard === undefined ? undefined : { path: 'spec.hard', value: formatValueOnOneLine(hard) };
    const text = templated(phrase('Raise {0}, or request less'), formatObjectRef(object));
    const fix = relevantFieldFix(object, 'spec.hard', text);
    return {
      ...base,
      type: 'quota-exceeded',
      object,
      field,
      fix,
      evidence: [...subject.lines(...paths), ...defaultedResourceLines(subject)],
    };
  }
  const ranges = /usage per|ratio|must be less/.test(refusal) ? graph.all('limitranges', namespace) : [];
  const level = graph.namespaceOf(namespace)?.metadata.labels?.['pod-security.kubernetes.io/enforce'];
  const rules = [...ranges.map((one) => objectRefOf('LimitRange', one)), ...(webhook ? [webhook[0]] : [])];
  const [field] = subject.fields(...paths);
  return {
    ...base,
    type: 'admission-refused',
    object: workload.ref,
    related: rules,
    field,
    evidence: [
      ...(ranges.length > 0 ? defaultedResourceLines(subject) : []),
      ...ranges.flatMap((one) => fieldEvidenceLines(objectRefOf('LimitRange', one), one, 'spec.limits')),
      ...(webhook ? fieldEvidenceLines(...webhook, 'webhooks.clientConfig.service|url') : []),
      ...(level && /PodSecurity/.test(refusal)
        ? [
            templated(
              phrase('Namespace {0} has the label {1}'),
              namespace,
              `pod-security.kubernetes.io/enforce=${level}`,
            ),
          ]
        : []),
      ...subject.lines(...paths).slice(1, 4),
    ],
    fix: subject.relevantFieldFix(field) ?? {
      text: templated(phrase('Change the pod template, or the rule that refuses it')),
    },
  };
}

function webhookOf(graph: DiagnosisGraph, refusal: string): [ObjectRef, CachedKubeObject] | undefined {
  const name = /webhook "([^"]+)"/.exec(refusal)?.[1];
  const all = admissionWebhookResources.flatMap((collection) =>
    graph
      .all(collection)
      .filter((one) => firstValueAtFieldPath<{ name: string }[]>(one, 'webhooks')?.some((hook) => hook.name === name))
      .map((one): [ObjectRef, CachedKubeObject] => [objectRefOf(kubeCollections[collection].kind, one), one]),
  );
  // Several configurations may use the same webhook name; the address in the message distinguishes them.
  const isCalled = ([, one]: [ObjectRef, CachedKubeObject]) => {
    const service = firstValueAtFieldPath<{ name: string; namespace: string }>(one, 'webhooks.clientConfig.service');
    return refusal.includes(`${service?.name}.${service?.namespace}.`);
  };
  return all.find(isCalled) ?? all[0];
}
