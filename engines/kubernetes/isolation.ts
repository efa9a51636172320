import { hostname } from 'node:os';
import { stringify } from 'yaml';
import type { ActionAnswer } from '../../agent/ports.ts';
import type { Containment } from '../../model/security/containment.ts';
import {
  type Call,
  change,
  dryRun,
  hasStatus,
  list,
  namesOf,
  ok,
  partial,
  Refusal,
  read,
  refused,
  send,
  tell,
} from './call.ts';
import type { Objects } from './cluster.ts';
import { pathOf } from './collections.ts';
import type { NetworkPolicy } from './diagnosis/shapes.ts';
import { redact } from './history/redact.ts';
import type { Member } from './members.ts';
import { selects } from './objections.ts';
import { idOf, type Pod } from './objects.ts';

/* A pod is isolated by a label with its UID, and a NetworkPolicy without rules that selects that label (docs/containment.md). */

const label = 'homeostat.dev/isolated';
const labelPath = `/metadata/labels/${label.replace('/', '~1')}`;
const policyPrefix = 'homeostat-isolate-';
const policyName = ({ metadata }: Pod) => policyPrefix + metadata.uid;
const directions = ['Ingress', 'Egress'] as const;

/** Policies only add up: whatever one of these allows stays allowed. */
function allowing(pod: Pod, policies: readonly NetworkPolicy[]): NetworkPolicy[] {
  const labels = { ...pod.metadata.labels, [label]: pod.metadata.uid };
  return policies.filter(
    ({ metadata, spec }) =>
      metadata.namespace === pod.metadata.namespace &&
      selects(spec.podSelector ?? {}, labels) &&
      directions.some(
        (one) => spec.policyTypes?.includes(one) && spec[one === 'Ingress' ? 'ingress' : 'egress']?.length,
      ),
  );
}

/** `partly`: the label or the policy is there, and the policies do not deny everything. */
function isolationOf(pod: Pod, policies: readonly NetworkPolicy[]): 'full' | 'partly' | 'none' {
  const { labels = {} } = pod.metadata;
  const own = policies.find(({ metadata }) => metadata.name === policyName(pod));
  if (own === undefined) return labels[label] === pod.metadata.uid ? 'partly' : 'none';
  const applies =
    selects(own.spec.podSelector ?? {}, labels) && directions.every((one) => own.spec.policyTypes?.includes(one));
  return applies && allowing(pod, policies).length === 0 ? 'full' : 'partly';
}

export function isolations(cluster: Objects, members: readonly Member[]): Containment[] {
  const policies = cluster.all('networkpolicies') as NetworkPolicy[];
  const own = new Set(policies.map(({ metadata }) => metadata.name).filter((name) => name.startsWith(policyPrefix)));
  return members
    .filter(
      ({ pod }) => pod.metadata.labels?.[label] === pod.metadata.uid || (own.size > 0 && own.has(policyName(pod))),
    )
    .map(({ id, pod }) => ({
      kind: 'isolation',
      entity: { kind: 'instance', id },
      name: idOf(pod),
      isInForce: isolationOf(pod, policies) === 'full',
    }));
}

/** The whole pod that the plan was made for, and the policies of its namespace. */
async function readPod(call: Call, known: Pod | null) {
  const [namespace] = namesOf(call);
  if (known === null) throw new Refusal(`no pod currently runs as replica ${call.spec.target.id}`);
  const { object: pod, path } = await read<Pod>(call, pathOf('pods', namespace, known.metadata.name));
  if (call.generation !== null && pod.metadata.uid !== call.generation)
    throw new Refusal(`the pod of replica ${call.spec.target.id} has already been replaced`);
  return { pod, path, namespace, policies: await list<NetworkPolicy>(call, pathOf('networkpolicies', namespace)) };
}

/** Bound to the UID, not the version: the status of a pod changes all the time. */
const patchOf = ({ metadata }: Pod, path: string, operation: object) =>
  ({ method: 'PATCH', path, body: [{ op: 'test', path: '/metadata/uid', value: metadata.uid }, operation] }) as const;

function policyFor(pod: Pod) {
  const { name, namespace, uid } = pod.metadata;
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    // It is garbage-collected with the pod.
    metadata: { name: policyName(pod), namespace, ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name, uid }] },
    spec: { podSelector: { matchLabels: { [label]: uid } }, policyTypes: directions },
  };
}

function refuseUnfit(pod: Pod, policies: readonly NetworkPolicy[]): void {
  const { name } = pod.metadata;
  if ((pod.spec as { readonly hostNetwork?: boolean }).hostNetwork)
    throw new Refusal(`pod ${name} uses the host's network, to which no NetworkPolicy applies`);
  if (name === hostname()) throw new Refusal(`pod ${name} runs this agent`);
  const others = allowing(pod, policies).map(({ metadata }) => metadata.name);
  if (others.length > 0)
    throw new Refusal(
      `NetworkPolicy ${others.slice(0, 5).join(', ')} would still allow traffic of pod ${name}; add {key: ${label}, operator: DoesNotExist} to its podSelector.matchExpressions`,
    );
}

export async function isolate(call: Call, known: Pod | null): Promise<ActionAnswer> {
  const { pod, path, namespace, policies } = await readPod(call, known);
  refuseUnfit(pod, policies);
  const { uid, labels } = pod.metadata;
  const labelling = patchOf(
    pod,
    path,
    labels
      ? { op: 'add', path: labelPath, value: uid }
      : { op: 'add', path: '/metadata/labels', value: { [label]: uid } },
  );
  await dryRun(call, labelling);
  if (!policies.some(({ metadata }) => metadata.name === policyName(pod)))
    await change(call, { method: 'POST', path: pathOf('networkpolicies', namespace), body: policyFor(pod) });
  await send(call, labelling);
  await tell(call, pod, `Isolate with NetworkPolicy ${policyName(pod)}`);
  return readBackIsolation(call, known);
}

export async function unisolate(call: Call, known: Pod | null): Promise<ActionAnswer> {
  const { pod, path, namespace } = await readPod(call, known);
  await change(call, { method: 'DELETE', path: pathOf('networkpolicies', namespace, policyName(pod)) }).catch(
    (error) => {
      if (!hasStatus(error, 404)) throw error;
    },
  );
  if (pod.metadata.labels?.[label] !== undefined)
    await change(call, patchOf(pod, path, { op: 'remove', path: labelPath }));
  await tell(call, pod, 'End the isolation');
  return readBackIsolation(call, known);
}

export async function readBackIsolation(call: Call, known: Pod | null): Promise<ActionAnswer> {
  const { pod, policies } = await readPod(call, known);
  const state = isolationOf(pod, policies);
  if (state === 'partly') return partial(`pod ${idOf(pod)} is marked as isolated, and the policies allow traffic`);
  const detail =
    state === 'none'
      ? `pod ${idOf(pod)} is not isolated`
      : `NetworkPolicies deny all traffic of pod ${idOf(pod)}; enforcement depends on the network plugin`;
  return (state === 'full') === (call.spec.name === 'instance.isolate') ? ok(detail) : refused(detail);
}

/** The spec comes last, because a long one is cut. */
export async function podEvidence(call: Call, known: Pod | null): Promise<ActionAnswer> {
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
  const evidence = stringify(redact(shown, ''), { lineWidth: 0 }).trimEnd().split('\n');
  return { status: 'ok', detail: `read the spec of pod ${namespace}/${name}`, evidence };
}
