import { hostname } from 'node:os';
import { stringify } from 'yaml';
import type { EngineActionResponse } from '../../agent/ports.ts';
import { okActionResponse, partialActionResponse, refusedActionResponse } from '../../model/actions/action-answer.ts';
import { redactObjectSecrets } from '../../model/secrets/in-objects.ts';
import type { Containment } from '../../model/security/containment.ts';
import {
  ActionRefusedError,
  dryRunThenSendKubeMutation,
  fetchKubeObject,
  hasHttpStatus,
  type KubeActionCall,
  listKubeObjects,
  recordKubeEvent,
  sendKubeDryRun,
  sendKubeMutation,
  targetNamespaceAndName,
} from './action-call.ts';
import type { KubeObjects } from './cluster-cache.ts';
import { kubeCollectionPath } from './collections.ts';
import type { NetworkPolicy } from './conditions/shapes.ts';
import { matchesLabelSelector } from './label-selector.ts';
import { kubeIdOf, type Pod } from './objects.ts';
import type { PodWithReplicaSlot } from './pod-members.ts';

/*
 * Label that marks a pod as isolated; its value is the pod's UID. A deny-all NetworkPolicy selects this label
 * (docs/reference/rules/containment.md).
 */

const label = 'homeostat.dev/isolated';
const labelPath = `/metadata/labels/${label.replace('/', '~1')}`;
const policyPrefix = 'homeostat-isolate-';
const policyName = ({ metadata }: Pod) => policyPrefix + metadata.uid;
const directions = ['Ingress', 'Egress'] as const;

/**
 * The policies that would still allow traffic for the pod. NetworkPolicies are additive, so isolation cannot override
 * them.
 */
function allowing(pod: Pod, policies: readonly NetworkPolicy[]): NetworkPolicy[] {
  const labels = { ...pod.metadata.labels, [label]: pod.metadata.uid };
  return policies.filter(
    ({ metadata, spec }) =>
      metadata.namespace === pod.metadata.namespace &&
      matchesLabelSelector(spec.podSelector ?? {}, labels) &&
      directions.some(
        (one) => spec.policyTypes?.includes(one) && spec[one === 'Ingress' ? 'ingress' : 'egress']?.length,
      ),
  );
}

/**
 * How far a pod is isolated. `partly` means that the isolation label or NetworkPolicy exists, but some traffic is still
 * allowed.
 */
function isolationOf(pod: Pod, policies: readonly NetworkPolicy[]): 'full' | 'partly' | 'none' {
  const { labels = {} } = pod.metadata;
  const own = policies.find(({ metadata }) => metadata.name === policyName(pod));
  if (own === undefined) return labels[label] === pod.metadata.uid ? 'partly' : 'none';
  const applies =
    matchesLabelSelector(own.spec.podSelector ?? {}, labels) &&
    directions.every((one) => own.spec.policyTypes?.includes(one));
  return applies && allowing(pod, policies).length === 0 ? 'full' : 'partly';
}

export function listIsolatedPods(cluster: KubeObjects, members: readonly PodWithReplicaSlot[]): Containment[] {
  const policies = cluster.all('networkpolicies') as NetworkPolicy[];
  const own = new Set(policies.map(({ metadata }) => metadata.name).filter((name) => name.startsWith(policyPrefix)));
  return members
    .filter(
      ({ pod }) => pod.metadata.labels?.[label] === pod.metadata.uid || (own.size > 0 && own.has(policyName(pod))),
    )
    .map(({ id, pod }) => ({
      kind: 'isolation',
      entity: { kind: 'instance', id },
      name: kubeIdOf(pod),
      isInForce: isolationOf(pod, policies) === 'full',
    }));
}

/** Reads the complete pod that the plan was made for, and the NetworkPolicies of its namespace. */
async function readPod(call: KubeActionCall, known: Pod | null) {
  const [namespace] = targetNamespaceAndName(call);
  if (known === null) throw new ActionRefusedError(`no pod currently runs as replica ${call.spec.target.id}`);
  const { object: pod, path } = await fetchKubeObject<Pod>(
    call,
    kubeCollectionPath('pods', namespace, known.metadata.name),
  );
  if (call.generation !== null && pod.metadata.uid !== call.generation)
    throw new ActionRefusedError(`the pod of replica ${call.spec.target.id} has already been replaced`);
  return {
    pod,
    path,
    namespace,
    policies: await listKubeObjects<NetworkPolicy>(call, kubeCollectionPath('networkpolicies', namespace)),
  };
}

/** The patch is conditional on the UID, not the resourceVersion, because a pod's status changes constantly. */
const patchOf = ({ metadata }: Pod, path: string, operation: object) =>
  ({ method: 'PATCH', path, body: [{ op: 'test', path: '/metadata/uid', value: metadata.uid }, operation] }) as const;

function policyFor(pod: Pod) {
  const { name, namespace, uid } = pod.metadata;
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    // Make the pod the policy's owner, so that Kubernetes deletes the policy together with the pod.
    metadata: { name: policyName(pod), namespace, ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name, uid }] },
    spec: { podSelector: { matchLabels: { [label]: uid } }, policyTypes: directions },
  };
}

function assertIsolatable(pod: Pod, policies: readonly NetworkPolicy[]): void {
  const { name } = pod.metadata;
  if ((pod.spec as { readonly hostNetwork?: boolean }).hostNetwork)
    throw new ActionRefusedError(`pod ${name} uses the host's network, to which no NetworkPolicy applies`);
  if (name === hostname()) throw new ActionRefusedError(`pod ${name} runs this agent`);
  const others = allowing(pod, policies).map(({ metadata }) => metadata.name);
  if (others.length > 0)
    throw new ActionRefusedError(
      `NetworkPolicy ${others.slice(0, 5).join(', ')} would still allow traffic of pod ${name}; add {key: ${label}, operator: DoesNotExist} to its podSelector.matchExpressions`,
    );
}

export async function isolatePod(call: KubeActionCall, known: Pod | null): Promise<EngineActionResponse> {
  const { pod, path, namespace, policies } = await readPod(call, known);
  assertIsolatable(pod, policies);
  const { uid, labels } = pod.metadata;
  const labelling = patchOf(
    pod,
    path,
    labels
      ? { op: 'add', path: labelPath, value: uid }
      : { op: 'add', path: '/metadata/labels', value: { [label]: uid } },
  );
  await sendKubeDryRun(call, labelling);
  if (!policies.some(({ metadata }) => metadata.name === policyName(pod)))
    await dryRunThenSendKubeMutation(call, {
      method: 'POST',
      path: kubeCollectionPath('networkpolicies', namespace),
      body: policyFor(pod),
    });
  await sendKubeMutation(call, labelling);
  await recordKubeEvent(call, pod, `Isolate with NetworkPolicy ${policyName(pod)}`);
  return readBackIsolation(call, known);
}

export async function unisolatePod(call: KubeActionCall, known: Pod | null): Promise<EngineActionResponse> {
  const { pod, path, namespace } = await readPod(call, known);
  await dryRunThenSendKubeMutation(call, {
    method: 'DELETE',
    path: kubeCollectionPath('networkpolicies', namespace, policyName(pod)),
  }).catch((error) => {
    if (!hasHttpStatus(error, 404)) throw error;
  });
  if (pod.metadata.labels?.[label] !== undefined)
    await dryRunThenSendKubeMutation(call, patchOf(pod, path, { op: 'remove', path: labelPath }));
  await recordKubeEvent(call, pod, 'End the isolation');
  return readBackIsolation(call, known);
}

export async function readBackIsolation(call: KubeActionCall, known: Pod | null): Promise<EngineActionResponse> {
  const { pod, policies } = await readPod(call, known);
  const state = isolationOf(pod, policies);
  if (state === 'partly')
    return partialActionResponse(`pod ${kubeIdOf(pod)} is marked as isolated, and the policies allow traffic`);
  const detail =
    state === 'none'
      ? `pod ${kubeIdOf(pod)} is not isolated`
      : `NetworkPolicies deny all traffic of pod ${kubeIdOf(pod)}; enforcement depends on the network plugin`;
  return (state === 'full') === (call.spec.name === 'instance.isolate')
    ? okActionResponse(detail)
    : refusedActionResponse(detail);
}

/** Saves a pod's state as evidence. The spec comes last, because long evidence is truncated. */
export async function capturePodEvidence(call: KubeActionCall, known: Pod | null): Promise<EngineActionResponse> {
  const { metadata, spec, status } = (await readPod(call, known)).pod;
  const { name, namespace, uid, creationTimestamp, labels, ownerReferences, managedFields = [] } = metadata;
  const containers = status.containerStatuses?.map((one) => ({
    ...one,
    lastState: undefined,
    volumeMounts: undefined,
  }));
  const shown = {
    metadata: { name, namespace, uid, creationTimestamp, labels, ownerReferences },
    managers: managedFields.map(({ manager, time }) => `${manager} ${time}`),
    containers,
    spec,
  };
  const evidence = stringify(redactObjectSecrets(shown, ''), { lineWidth: 0 }).trimEnd().split('\n');
  return { status: 'ok', detail: `read the spec of pod ${namespace}/${name}`, evidence };
}
