import { cancelsWithinMs } from '../../../model/changes/recorded-change.ts';
import type { ObjectChange } from '../../../model/conditions/condition.ts';
import { diffPodTemplates } from '../history/describe-update.ts';
import { kubeControllerRefOf } from '../objects.ts';
import { overduePods } from './availability.ts';
import type { KubeCause } from './cause.ts';
import { firstValueAtFieldPath } from './field-paths.ts';
import type { DiagnosisGraph } from './graph.ts';
import type { CachedKubeObject } from './shapes.ts';
import { type DiagnosedWorkload, kubeObjectCreatedAtMs } from './workloads.ts';

/** Changes older than this are not offered as the reason for a fault. */
const relevantMs = 6 * 3_600_000;

const isOfExistence = ({ fields }: ObjectChange): boolean => fields[0]?.path === 'metadata.name';

/** The last change to the faulty object or a related one. A change to the faulty field takes precedence. */
export function changePrecedingFault(
  graph: DiagnosisGraph,
  cause: KubeCause,
  workload: DiagnosedWorkload | undefined,
): ObjectChange | undefined {
  const isCreation = ({ object, fields }: ObjectChange) =>
    fields[0]?.path === 'metadata.name' &&
    fields[0].before === null &&
    !/Policy|Quota|LimitRange|Webhook/.test(object.kind);
  // Blame a change of the replica count only for faults that scaling can cause, such as an exceeded quota, and not for
  // a crash.
  const isAboutCount = /quota|unschedulable|zero|admission|volume/.test(cause.type);
  const isRelevant = (change: ObjectChange) =>
    graph.nowMs - change.atMs < relevantMs &&
    !isCreation(change) &&
    !isStart(change) &&
    (isAboutCount || change.fields.some(({ path }) => path !== 'spec.replicas'));
  const isOfPods = workload !== undefined && /quota|volume/.test(cause.type);
  const all = [cause.object, ...(cause.related ?? []), ...(isOfPods ? [workload.ref] : [])]
    .flatMap((ref) => withoutCancelled(graph.snapshot.changesOf(ref)))
    .filter(isRelevant)
    .sort((a, b) => b.atMs - a.atMs);
  const path = cause.field?.path;
  const ofField =
    path && all.find(({ fields }) => fields.some((one) => one.path.startsWith(path) || path.startsWith(one.path)));
  const isOwn = workload?.ref.name === cause.object.name && workload.ref.kind === cause.object.kind;
  return ofField || all[0] || (isOwn ? lastRollout(graph, workload) : undefined);
}

/** Starting a workload only uncovers a fault, and going back to no replicas would hide it. */
const isStart = ({ fields }: ObjectChange): boolean =>
  fields.length > 0 && fields.every(({ path, before }) => path === 'spec.replicas' && before === '0');

const isTakenBackBy = (earlier: ObjectChange, later: ObjectChange): boolean =>
  earlier.fields.length === later.fields.length &&
  later.fields.every(
    ({ path, before, after }) =>
      before !== after &&
      earlier.fields.some((field) => field.path === path && field.before === after && field.after === before),
  );

/**
 * Drops the pairs of changes to one object that cancel out, as scaling from 2 to 1 and back does. A value that has been
 * in use for a while is a state of its own, and leaving it is a change.
 */
function withoutCancelled(changes: readonly ObjectChange[]): ObjectChange[] {
  const left = new Set(changes);
  const unpaired: ObjectChange[] = [];
  for (const change of changes.toSorted((a, b) => a.atMs - b.atMs)) {
    const index = isOfExistence(change) ? -1 : unpaired.findLastIndex((earlier) => isTakenBackBy(earlier, change));
    const [earlier] = index < 0 ? [] : unpaired.splice(index, 1);
    if (earlier === undefined) unpaired.push(change);
    else {
      left.delete(earlier);
      if (change.atMs - earlier.atMs < cancelsWithinMs) left.delete(change);
    }
  }
  return [...left];
}

/**
 * The diff between a workload's two newest revisions, for a rollout that happened before the agent started watching.
 */
function lastRollout(graph: DiagnosisGraph, workload: DiagnosedWorkload): ObjectChange | undefined {
  const { ref, object, children } = workload;
  const revisions =
    ref.kind === 'StatefulSet' || ref.kind === 'DaemonSet'
      ? graph
          .all('controllerrevisions', ref.namespace)
          .filter((one) => kubeControllerRefOf(one)?.uid === object?.metadata.uid)
          .sort((a, b) => firstValueAtFieldPath<number>(b, 'revision')! - firstValueAtFieldPath<number>(a, 'revision')!)
      : children;
  const [newer, older] = revisions;
  if (!newer?.declared || !older?.declared || ref.kind === 'CronJob') return undefined;
  const [pod] = overduePods(graph, workload);
  const atMs = kubeObjectCreatedAtMs(newer);
  if ((pod ? kubeObjectCreatedAtMs(pod) : graph.nowMs) - atMs > relevantMs) return undefined;
  const whole = ({ declared }: CachedKubeObject) => ({
    spec: { template: { metadata: declared!.metadata, spec: declared!.spec } },
  });
  const fields = diffPodTemplates(whole(older), whole(newer));
  return fields.length === 0
    ? undefined
    : { id: newer.metadata.name, object: ref, atMs, by: null, fields, revertible: false };
}
