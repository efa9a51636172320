import type { RevertScope } from '../../../model/changes/revertible-change.ts';
import { undoRefusals } from '../../../model/changes/undo-bounds.ts';
import type { Condition, ObjectChange, ObjectRef } from '../../../model/conditions/condition.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { exposureOf } from '../../shared/change-sets.ts';
import { agentKubeFieldManagerName } from '../field-authors.ts';
import { homeostatAnnotationOf, type KubernetesObject, podProtectionAnnotations } from '../objects.ts';
import { readOwnNamespace } from '../own-namespace.ts';
import { kubeOperatorOf } from '../owners.ts';
import { formatKubeFieldPath, valueAtPath } from '../paths.ts';
import { setsStrategy } from '../rollout/strategy.ts';
import type { KubeReconcilers } from '../sources/reconcilers.ts';
import { kubeWorkloadKinds, reachOf, readersOf, restoredFieldsOf, restrictingKinds } from './change-traits.ts';
import { isFieldDifferenceUntruncated, isShownWhole } from './declared.ts';
import { isReplicas, type KubeFieldDifference } from './diff.ts';
import type { KnownKubeObjects, KubeChangeImpact, RecordedKubeChange } from './recorded.ts';

/* Which recorded changes can be taken back, by a revert or an undo, and what that restarts or scales. */

/** What is known of a cluster's changes, and of who would revert their undo. */
interface KubeChangeSources {
  readonly history: KnownKubeObjects;
  readonly reconcilers: KubeReconcilers;
}

export const idOf = ({ namespace, name }: ObjectRef): string => `${namespace}/${name}`;
const unique = (ids: readonly string[]): string[] => [...new Set(ids)];

/** The kinds whose changes can be reverted. Secrets, RBAC, admission control and cluster-wide objects are never among them. */
export const revertibleKinds: ReadonlyMap<string, { readonly apiVersion: string; readonly plural: string }> = new Map([
  ['Deployment', { apiVersion: 'apps/v1', plural: 'deployments' }],
  ['StatefulSet', { apiVersion: 'apps/v1', plural: 'statefulsets' }],
  ['DaemonSet', { apiVersion: 'apps/v1', plural: 'daemonsets' }],
  ['CronJob', { apiVersion: 'batch/v1', plural: 'cronjobs' }],
  ['HorizontalPodAutoscaler', { apiVersion: 'autoscaling/v2', plural: 'horizontalpodautoscalers' }],
  ['Service', { apiVersion: 'v1', plural: 'services' }],
  ['ConfigMap', { apiVersion: 'v1', plural: 'configmaps' }],
  ['Ingress', { apiVersion: 'networking.k8s.io/v1', plural: 'ingresses' }],
  ['NetworkPolicy', { apiVersion: 'networking.k8s.io/v1', plural: 'networkpolicies' }],
  ['HTTPRoute', { apiVersion: 'gateway.networking.k8s.io/v1', plural: 'httproutes' }],
]);

export const undoableKinds = new Map([...revertibleKinds, ...restrictingKinds]);
const recreatableKinds: readonly string[] = ['Deployment', 'StatefulSet', 'DaemonSet', 'Service', 'ConfigMap'];

const ownNamespace = readOwnNamespace();

const isOffLimits = (namespace: string): boolean =>
  /^(kube|openshift|gke)-|-system$|^(cert-manager|argocd)$/.test(namespace) || namespace === ownNamespace;

export function entityOfKubeObject({ kind, namespace, name }: ObjectRef): EntityRef {
  const id = `${namespace}/${name}`;
  return kubeWorkloadKinds.includes(kind) ? { kind: 'workload', id } : { kind: 'resource', id: `${kind}/${id}` };
}

/** A deleted workload is not in the inventory. */
export const entityOfChange = ({ change: { object }, verb }: RecordedKubeChange): EntityRef =>
  verb === 'deleted' ? { kind: 'resource', id: `${object.kind}/${idOf(object)}` } : entityOfKubeObject(object);

/** The agent's own settings, protections against eviction, and what decides which claims a workload uses and deletes. */
function isForbidden(edit: KubeFieldDifference): boolean {
  const { at } = edit;
  const field = String(at.at(-1));
  return (
    field.startsWith('homeostat.dev/') ||
    Object.hasOwn(podProtectionAnnotations, field) ||
    /^(persistentVolumeClaimRetentionPolicy|ordinals|volumeClaimTemplates)$/.test(`${at[1]}`) ||
    (at.includes('volumes') && /persistentVolumeClaim/.test(JSON.stringify(edit)))
  );
}

type JudgedChange = Pick<RecordedKubeChange, 'verb' | 'edits' | 'deleted' | 'isOwned'> & {
  readonly change: Pick<ObjectChange, 'object' | 'by'>;
};

/** Whether it needs no opt-in to change sets once a condition blames it. That holds for a part of what can be undone. */
export function isKubeChangeRevertible(recorded: JudgedChange, object: KubernetesObject): boolean {
  const { verb, change, edits } = recorded;
  if (verb !== 'updated' || !revertibleKinds.has(change.object.kind) || kubeOperatorOf(object) !== null) return false;
  const setsAccount = edits.some(({ at }) => /^serviceAccount(Name)?$/.test(`${at.at(-1)}`));
  return !setsAccount && whyKubeChangeStays(recorded, object) === undefined;
}

/** @param object its present state */
export function whyKubeChangeStays(recorded: JudgedChange, object: object): Statement | undefined {
  const { change, verb, edits, deleted, isOwned } = recorded;
  const { kind, namespace } = change.object;
  const written = deleted ? [{ at: [], before: deleted }] : edits;
  if (change.by === agentKubeFieldManagerName) return templated(undoRefusals.own);
  if (namespace === null || !(verb === 'deleted' ? recreatableKinds.includes(kind) : undoableKinds.has(kind)))
    return templated(undoRefusals.kind, kind);
  if (isOffLimits(namespace)) return templated(undoRefusals.system, namespace);
  if (isOwned) return templated(undoRefusals.operator);
  if (verb === 'created') return restrictingKinds.has(kind) ? undefined : templated(undoRefusals.creation);
  if (written.length === 0 || !isShownWhole(edits) || !written.every(isFieldDifferenceUntruncated))
    return templated(undoRefusals.incomplete);
  const isFinal = homeostatAnnotationOf((deleted ?? object) as KubernetesObject, 'rollback') === 'never';
  if (edits.some(isForbidden) || (isFinal && !written.every(isReplicas))) return templated(undoRefusals.marked);
  const { credentials } = exposureOf(restoredFieldsOf(kind, written));
  return credentials.length > 0 ? templated(undoRefusals.credential) : undefined;
}

/** The readers of a ConfigMap that have started with the changed values. A restart before a merge would only load them again. */
export function restartsAfterUndo(
  recorded: RecordedKubeChange,
  { history, reconcilers }: KubeChangeSources,
): readonly ObjectRef[] {
  const { change, verb, loads = [], undoAttempt, ended } = recorded;
  if (undoAttempt && ended) return undoAttempt.restarts;
  if (
    change.object.kind !== 'ConfigMap' ||
    verb === 'deleted' ||
    reconcilers.wouldRevert(history.copyOf(change.object))
  )
    return [];
  const hasLoaded = (reader: ObjectRef) => loads.some(({ workloadId }) => workloadId === idOf(reader));
  return reachOf(recorded, history).filter((reader) => hasLoaded(reader) && history.has(reader));
}

/**
 * Determines which workloads a revert of this change would affect, restart or scale.
 * @param conditions the faults attributed to the change
 */
export function kubeChangeImpactOf(
  recorded: RecordedKubeChange,
  conditions: readonly Condition[],
  { history, reconcilers }: KubeChangeSources,
): KubeChangeImpact {
  const { object } = recorded.change;
  const own = kubeWorkloadKinds.includes(object.kind) ? [idOf(object)] : [];
  const entities = conditions.flatMap(({ entity, explains }) => [entity, ...explains]);
  const affectedIds = unique([...own, ...entities.flatMap(({ kind, id }) => (kind === 'workload' ? id : []))]);
  const readers = object.kind === 'ConfigMap' ? readersOf(object, history) : [];
  // Restart nothing if the revert goes through a pull request. A restart before the merge would only reload the bad
  // value.
  const isProposed = reconcilers.wouldRevert(history.copyOf(object));
  const restarts = isProposed ? [] : readers.filter((reader) => affectedIds.includes(idOf(reader)));
  const scales = scalingOf(recorded, history);
  const scope = {
    workloadIds: unique([...affectedIds, ...readers.map(idOf), ...(scales ? [scales.workloadId] : [])]),
    affectedIds,
    rolledIds: own.length > 0 && rollsOut(recorded) ? own : restarts.map(idOf),
    ...(scales && { scales }),
  };
  return { conditionKeys: conditions.map(({ key }) => key), restarts, scope };
}

export const changesPodTemplate = ({ differences }: Pick<RecordedKubeChange, 'differences'>): boolean =>
  differences.some(({ at }) => at[0] === 'spec' && at[1] === 'template');

/** Another strategy, or the end of a pause, lets a held rollout go on. */
export const rollsOut = ({ edits }: RecordedKubeChange): boolean =>
  changesPodTemplate({ differences: edits }) || setsStrategy(edits) || edits.some(({ at }) => at[1] === 'paused');

export function scalingOf(
  { change: { object }, edits }: RecordedKubeChange,
  history: KnownKubeObjects,
): RevertScope['scales'] {
  const isAutoscaler = object.kind === 'HorizontalPodAutoscaler';
  const count = edits.find(
    ({ at }) => formatKubeFieldPath(at) === (isAutoscaler ? 'spec.maxReplicas' : 'spec.replicas'),
  );
  if (count === undefined) return undefined;
  const name = isAutoscaler ? valueAtPath(history.copyOf(object), ['spec', 'scaleTargetRef', 'name']) : object.name;
  return {
    workloadId: `${object.namespace}/${name}`,
    before: Number(count.before ?? 1),
    after: Number(count.after ?? 1),
  };
}
