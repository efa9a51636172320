import { readFileSync } from 'node:fs';
import { undoRefusals } from '../../../model/changes/undo-bounds.ts';
import type { ObjectRef } from '../../../model/conditions/condition.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { restoresCredential } from '../../shared/change-sets.ts';
import { agentKubeFieldManagerName } from '../field-authors.ts';
import { homeostatAnnotationOf, type KubernetesObject } from '../objects.ts';
import { reachOf, restrictingKinds } from './change-traits.ts';
import { isFieldDifferenceUntruncated } from './declared.ts';
import { isReplicas, isShownWhole } from './describe-update.ts';
import type { KubeFieldDifference } from './diff.ts';
import type { RecordedKubeChange } from './recorded.ts';
import { nameAt } from './redact.ts';
import { entityOfKubeObject } from './revert-offers.ts';
import { idOf, type KubeChangeSources } from './revert-scope.ts';
import { isProtectedField, revertibleKinds } from './revertible.ts';

/* Which recorded changes can be undone as part of a change set, and what that restarts. */

export const undoableKinds = new Map([...revertibleKinds, ...restrictingKinds]);
const recreatableKinds: readonly string[] = ['Deployment', 'StatefulSet', 'DaemonSet', 'Service', 'ConfigMap'];

/** Null outside a pod. */
function readOwnNamespace(): string | null {
  try {
    return readFileSync('/var/run/secrets/kubernetes.io/serviceaccount/namespace', 'utf8').trim();
  } catch {
    return null;
  }
}
const ownNamespace = readOwnNamespace();

const isOffLimits = (namespace: string): boolean =>
  /^(kube|openshift|gke)-|-system$|^(cert-manager|argocd)$/.test(namespace) || namespace === ownNamespace;

/** A deleted workload is not in the inventory. */
export const entityOfChange = ({ change: { object }, verb }: RecordedKubeChange): EntityRef =>
  verb === 'deleted' ? { kind: 'resource', id: `${object.kind}/${idOf(object)}` } : entityOfKubeObject(object);

/** Going back to another service account is a matter of privileges, which has an opt-in of its own. */
const isForbidden = (edit: KubeFieldDifference): boolean =>
  (isProtectedField(edit) && !/^serviceAccount/.test(`${edit.at.at(-1)}`)) ||
  edit.at.includes('volumeClaimTemplates') ||
  (edit.at.includes('volumes') && /persistentVolumeClaim/.test(JSON.stringify(edit)));

/** @param object its present state */
export function whyKubeChangeStays(recorded: RecordedKubeChange, object: object): Statement | undefined {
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
  const hasCredential = written.some((edit: KubeFieldDifference) =>
    restoresCredential(edit.before, edit.after, nameAt(edit.at)),
  );
  return hasCredential ? templated(undoRefusals.credential) : undefined;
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
