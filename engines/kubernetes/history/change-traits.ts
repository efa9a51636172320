import type { ChangeTrait } from '../../../model/changes/recorded-change.ts';
import { isPlainMap } from '../../../model/collections/plain-map.ts';
import type { ObjectRef } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { exposureOf, type RestoredField } from '../../shared/change-sets.ts';
import { matchesLabelSelector } from '../label-selector.ts';
import { formatKubeFieldPath, valueAtPath } from '../paths.ts';
import { parseQuantity } from '../quantity.ts';
import { isReplicas, type KubeFieldDifference } from './diff.ts';
import type { KnownKubeObjects, RecordedKubeChange } from './recorded.ts';
import { nameAt } from './redact.ts';
import { objectAtSideOfChange } from './restore.ts';

/* What a recorded change does, and to which workloads. */

export const kubeWorkloadKinds: readonly string[] = ['Deployment', 'StatefulSet', 'DaemonSet'];

/** Objects of these kinds only restrict, so removing one removes a protection. */
export const restrictingKinds: ReadonlyMap<string, { readonly apiVersion: string; readonly plural: string }> = new Map([
  ['NetworkPolicy', { apiVersion: 'networking.k8s.io/v1', plural: 'networkpolicies' }],
  ['ResourceQuota', { apiVersion: 'v1', plural: 'resourcequotas' }],
  ['LimitRange', { apiVersion: 'v1', plural: 'limitranges' }],
]);

const routingKinds = /^(Service|Ingress|HTTPRoute|GRPCRoute|Gateway)$/;

export function traitsOf({ change: { object }, verb, edits, takesBack }: RecordedKubeChange): ChangeTrait[] {
  const restricts = restrictingKinds.has(object.kind) || object.kind.includes('Webhook');
  const isExistence = verb === 'created' || verb === 'deleted';
  const has = (pattern: RegExp) => edits.some(({ at }) => pattern.test(formatKubeFieldPath(at)));
  const growths = edits.map(growthOf);
  const traits: Readonly<Record<ChangeTrait, boolean>> = {
    'takes-away': restricts ? verb !== 'deleted' : verb === 'deleted' || growths.includes(-1),
    adds: isExistence ? restricts === (verb === 'deleted') : growths.every((growth) => growth === 1),
    replicas: !isExistence && edits.every(isReplicas),
    version: has(/\.image$/),
    program: has(/\.(image|command|args)$|[cC]ontainers(\[[^\]]*\])?$/),
    routing: routingKinds.test(object.kind) && has(/^spec/),
    setting: /^(ConfigMap|Secret)$/.test(object.kind) || has(/\.(env|envFrom|volumes|volumeMounts)\b/),
    cosmetic: !isExistence && !routingKinds.test(object.kind) && edits.every(({ at }) => at[0] === 'metadata'),
    'takes-back': takesBack === true,
  };
  return (Object.keys(traits) as ChangeTrait[]).filter((trait) => traits[trait]);
}

/** 1 if a count or a limit has risen, -1 if it has fallen or is new, and 0 for any other field. */
function growthOf({ at, before, after }: KubeFieldDifference): number {
  const isCount = /^(replicas|maxReplicas)$/.test(`${at[1]}`);
  if (!isCount && !at.includes('limits')) return 0;
  const amountOf = (value: unknown) =>
    value === undefined ? Number.POSITIVE_INFINITY : typeof value === 'object' ? 0 : (parseQuantity(`${value}`) ?? 0);
  return Math.sign(amountOf(after) - amountOf(before)) || 0;
}

const privileges =
  /securityContext|\bhost(Network|PID|IPC|Path|Port)\b|[sS]erviceAccount|loadBalancerSourceRanges|externalIPs|^spec\.type$/;

/** The protection that undoing a change would remove. */
export function protectionOf({ change: { object }, verb, edits }: RecordedKubeChange): Statement | undefined {
  if (restrictingKinds.has(object.kind))
    return verb === 'deleted' ? undefined : templated(phrase('the {0} {1}'), object.kind, object.name);
  return exposureOf(restoredFieldsOf(object.kind, edits)).protections[0];
}

export function restoredFieldsOf(kind: string, edits: readonly KubeFieldDifference[]): RestoredField[] {
  const isExposure = /^(Ingress|HTTPRoute)$/.test(kind);
  return edits.map(({ at, before, after }) => {
    const [path, removed] = [formatKubeFieldPath(at), after === undefined ? JSON.stringify(before) : ''];
    const isPrivilege = privileges.test(path) || privileges.test(removed) || (isExposure && removed !== '');
    return { path, name: nameAt(at), before, after, isPrivilege };
  });
}

/** The names of the ConfigMaps, or of the Secrets, that a workload reads. */
export function namesReadBy(value: unknown, kind: string): string[] {
  if (typeof value !== 'object' || value === null) return [];
  const reference = kind === 'Secret' ? /^secret(Ref|KeyRef)?$/ : /^configMap(Ref|KeyRef)?$/;
  return Object.entries(value).flatMap(([field, inner]) =>
    reference.test(field) && isPlainMap(inner) ? `${inner.name ?? inner.secretName}` : namesReadBy(inner, kind),
  );
}

/** The workloads that read a ConfigMap or a Secret. */
export const readersOf = ({ kind, namespace, name }: ObjectRef, history: KnownKubeObjects): ObjectRef[] =>
  history
    .mentioning(kubeWorkloadKinds, namespace, name)
    .filter((reader) => namesReadBy(history.copyOf(reader), kind).includes(name));

/** The workloads that a change's object is, configures, scales or selects, before or after it. */
export function reachOf(recorded: RecordedKubeChange, history: KnownKubeObjects): readonly ObjectRef[] {
  recorded.reach ??= findReach(recorded, history);
  return recorded.reach;
}

function findReach(
  { change: { object: ref }, edits, deleted }: RecordedKubeChange,
  history: KnownKubeObjects,
): ObjectRef[] {
  if (kubeWorkloadKinds.includes(ref.kind)) return [ref];
  if (ref.kind === 'ConfigMap' || ref.kind === 'Secret') return readersOf(ref, history);
  if (!/^(Service|NetworkPolicy|HorizontalPodAutoscaler)$/.test(ref.kind)) return [];
  const now = deleted ?? history.copyOf(ref);
  const workloads = history.mentioning(kubeWorkloadKinds, ref.namespace);
  const selectors = [now, objectAtSideOfChange(now, edits, 'before')].flatMap((side) => {
    const matchLabels = valueAtPath(side, ['spec', 'selector']);
    return (matchLabels ? { matchLabels } : valueAtPath(side, ['spec', 'podSelector'])) ?? [];
  }) as Parameters<typeof matchesLabelSelector>[0][];
  const scaledName = valueAtPath(now, ['spec', 'scaleTargetRef', 'name']);
  return workloads.filter((workload) => {
    const labels = valueAtPath(history.copyOf(workload), ['spec', 'template', 'metadata', 'labels']) ?? {};
    return (
      workload.name === scaledName ||
      selectors.some((selector) => matchesLabelSelector(selector, labels as Record<string, string>))
    );
  });
}
