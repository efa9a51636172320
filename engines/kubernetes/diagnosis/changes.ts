import type { ObjectChange } from '../../../model/condition.ts';
import { templateDiff } from '../history/history.ts';
import { controllerOf } from '../objects.ts';
import { overduePods } from './availability.ts';
import type { Cause } from './cause.ts';
import type { Graph } from './graph.ts';
import { valueAt } from './paths.ts';
import type { AnyObject } from './shapes.ts';
import { createdAtMs, type Workload } from './workloads.ts';

/** An older change is not offered as the reason for a fault. */
const relevantMs = 6 * 3_600_000;

/** The last change of the object at fault or of one that it involves; one of the field at fault comes first. */
export function changeBefore(graph: Graph, cause: Cause, workload: Workload | undefined): ObjectChange | undefined {
  const isCreation = ({ object, fields }: ObjectChange) =>
    fields[0]?.path === 'metadata.name' &&
    fields[0].before === null &&
    !/Policy|Quota|LimitRange|Webhook/.test(object.kind);
  // Scaling explains a quota or a lack of room, but no crash.
  const isAboutCount = /quota|unschedulable|zero|admission|volume/.test(cause.type);
  const isRelevant = (change: ObjectChange) =>
    graph.nowMs - change.atMs < relevantMs &&
    !isCreation(change) &&
    (isAboutCount || change.fields.some(({ path }) => path !== 'spec.replicas'));
  const isOfPods = workload !== undefined && /quota|volume/.test(cause.type);
  const all = [cause.object, ...(cause.related ?? []), ...(isOfPods ? [workload.ref] : [])]
    .flatMap((ref) => graph.snapshot.changesOf(ref))
    .filter(isRelevant)
    .sort((a, b) => b.atMs - a.atMs);
  const path = cause.field?.path;
  const ofField =
    path && all.find(({ fields }) => fields.some((one) => one.path.startsWith(path) || path.startsWith(one.path)));
  const isOwn = workload?.ref.name === cause.object.name && workload.ref.kind === cause.object.kind;
  return ofField || all[0] || (isOwn ? lastRollout(graph, workload) : undefined);
}

/** The difference between its two newest revisions, for a rollout that happened before the agent watched. */
function lastRollout(graph: Graph, workload: Workload): ObjectChange | undefined {
  const { ref, object, children } = workload;
  const revisions =
    ref.kind === 'StatefulSet' || ref.kind === 'DaemonSet'
      ? graph
          .all('controllerrevisions', ref.namespace)
          .filter((one) => controllerOf(one)?.uid === object?.metadata.uid)
          .sort((a, b) => valueAt<number>(b, 'revision')! - valueAt<number>(a, 'revision')!)
      : children;
  const [newer, older] = revisions;
  if (!newer?.declared || !older?.declared || ref.kind === 'CronJob') return undefined;
  const [pod] = overduePods(graph, workload);
  const atMs = createdAtMs(newer);
  if ((pod ? createdAtMs(pod) : graph.nowMs) - atMs > relevantMs) return undefined;
  const whole = ({ declared }: AnyObject) => ({
    spec: { template: { metadata: declared!.metadata, spec: declared!.spec } },
  });
  const fields = templateDiff(whole(older), whole(newer));
  return fields.length === 0
    ? undefined
    : { id: newer.metadata.name, object: ref, atMs, by: null, fields, revertible: false };
}
