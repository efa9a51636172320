import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { FieldChange, ObjectRef } from '../../../model/conditions/condition.ts';
import { changeHistoryLimits } from '../../shared/change-sets.ts';
import { agentKubeFieldManagerName } from '../field-authors.ts';
import type { KubernetesObject } from '../objects.ts';
import { valueAtPath } from '../paths.ts';
import { sourceOfChange } from '../sources/deployer.ts';
import { changeAuthorOf, fieldsShownMax, userDeclaredFieldsOf } from './declared.ts';
import { diffKubeFields, isReplicas, type KubeFieldDifference } from './diff.ts';
import { helmAuthor, helmIfJustWritten } from './helm-releases.ts';
import { lastAttemptAtMs, type RecordedKubeChange } from './recorded.ts';
import { toRedactedFieldChange } from './redact.ts';
import { objectAtSideOfChange } from './restore.ts';
import { isKubeChangeRevertible } from './undo-scope.ts';

/* Turns what the API server reports of an object into an entry of the change history. */

export type NewKubeChange = Omit<RecordedKubeChange, 'setId'>;

export interface KubeObjectEvent {
  readonly ref: ObjectRef;
  readonly object: KubernetesObject;
  readonly atMs: number;
  /** The object's recorded changes, newest first. */
  readonly earlier: readonly RecordedKubeChange[];
}

/** A change id that is the same in every process that sees the change. */
export const kubeChangeIdOf = ({ metadata }: KubernetesObject, what = ''): string =>
  `C-${hash('sha256', `${metadata.uid}/${metadata.resourceVersion}${what}`).slice(0, 10)}`;

/** The API server records no author of a deletion, or when a field is only removed. */
const ownAuthorOf = ({ earlier, atMs }: KubeObjectEvent): string | null =>
  earlier.some((entry) => atMs - lastAttemptAtMs(entry) < changeHistoryLimits.ownWithinMs)
    ? agentKubeFieldManagerName
    : null;

/** A creation or a deletion is a change of the single field `metadata.name`. */
export function existenceChangeOf(event: KubeObjectEvent, verb: 'created' | 'deleted'): NewKubeChange {
  const { ref, object, atMs, earlier } = event;
  const name = { at: ['metadata', 'name'], [verb === 'deleted' ? 'before' : 'after']: ref.name };
  const ofOwnObject = earlier[0]?.verb === 'created' && earlier[0].change.by === agentKubeFieldManagerName;
  const deleter =
    ownAuthorOf(event) ?? (ofOwnObject && ref.kind === 'NetworkPolicy' ? agentKubeFieldManagerName : null);
  const by = verb === 'deleted' ? deleter : (object.metadata.managedFields?.[0]?.manager ?? null);
  const id = kubeChangeIdOf(object, verb === 'deleted' ? verb : '');
  const change = { id, object: ref, atMs, by, fields: [toRedactedFieldChange(name)], revertible: false };
  return { change, uid: object.metadata.uid, verb, edits: [], differences: [] };
}

/** The field managers of the HPA, KEDA and Knative. */
const autoscalers = /^(kube-controller-manager|keda|autoscaler)$/;

/** Null if nothing differs, or an autoscaler has only set the count. */
export function updateOf(
  event: KubeObjectEvent,
  was: object,
  is: object,
  verb: 'updated' | 'recreated',
): NewKubeChange | null {
  const { ref, object, atMs, earlier } = event;
  // The server gives a new Service another address.
  const direct = diffKubeFields(was, is).filter(({ at }) => verb === 'updated' || !/^clusterIPs?$/.test(`${at[1]}`));
  const by = changeAuthorOf(object, direct)?.manager ?? ownAuthorOf(event) ?? helmIfJustWritten(object, atMs);
  if (direct.length === 0 || (autoscalers.test(by ?? '') && direct.every(isReplicas))) return null;
  const takesBack = earlier.some(
    ({ edits }) => edits.length > 0 && edits.every((edit) => direct.some((other) => isInverse(edit, other))),
  );
  // Each revision of a release is a state of its own.
  const draft =
    takesBack || by === helmAuthor ? undefined : earlier.find((entry) => isDraftOf(entry, direct, by, atMs));
  const edits = draft ? diffKubeFields(objectAtSideOfChange(was, draft.edits, 'before'), is) : direct;
  const revertible = isKubeChangeRevertible({ change: { object: ref, by }, verb, edits }, object);
  const fields = edits.slice(0, fieldsShownMax).map(toRedactedFieldChange);
  return {
    change: { id: kubeChangeIdOf(object), object: ref, atMs, by, fields, revertible },
    uid: object.metadata.uid,
    verb,
    edits,
    differences: revertible ? edits : [],
    source: sourceOfChange(object, edits, by),
    ...(takesBack && { takesBack }),
  };
}

const isInverse = (a: KubeFieldDifference, b: KubeFieldDifference): boolean =>
  isDeepStrictEqual([a.at, a.before, a.after], [b.at, b.after, b.before]);

/** Whether the same author wrote one of the same fields moments ago. The last good state is then the one before that. */
function isDraftOf(
  earlier: RecordedKubeChange,
  edits: readonly KubeFieldDifference[],
  by: string | null,
  atMs: number,
): boolean {
  const { change, ended, takesBack } = earlier;
  const isRecent = atMs - change.atMs <= changeHistoryLimits.setGapMs;
  const overlaps = earlier.edits.some(({ at }) => edits.some((edit) => isDeepStrictEqual(edit.at, at)));
  return by !== null && by === change.by && isRecent && ended === undefined && !takesBack && overlaps;
}

/**
 * The diff between the pod templates of two complete ReplicaSets or ControllerRevisions, with paths relative to their
 * workload.
 */
export function diffPodTemplates(older: object, newer: object): FieldChange[] {
  const [before, after] = [older, newer].map((revision) => {
    const template = valueAtPath(revision, ['spec', 'template']) ?? valueAtPath(revision, ['data', 'spec', 'template']);
    return userDeclaredFieldsOf({ spec: { template } });
  });
  return diffKubeFields(before, after).slice(0, fieldsShownMax).map(toRedactedFieldChange);
}
