import { serviceNamed } from '../profiles/measured-calls.ts';
import type { ProfilePoll, SeriesOwner } from '../profiles/poll.ts';
import { workerNamed } from '../profiles/work-readings.ts';
import { type DeclaredQueue, isSameServiceName } from '../queues/declared-queue.ts';
import type { PrometheusLabels } from '../series.ts';
import type { SliRule } from './sli-rules.ts';

/** Whose work a series counts. */
export type Subject = Pick<SeriesOwner, 'workloadId' | 'instanceId'>;

const passesOnMetrics = /exporter|statsd|pushgateway|telegraf|collector|beyla|ebpf|alloy|(^|[\s/_-])obi\b/i;

/** The labels by which a rule tells apart the workloads or processes that one target reports on. */
export const subjectLabelsOf = ({ callee, services, workers, containerLabel }: SliRule): string[] =>
  [
    ...[callee, services].flatMap((named) => [named?.name, named?.namespace]),
    ...[workers?.workerLabel, workers?.queueLabel, containerLabel],
  ].flatMap((names) => names ?? []);

/** @param hasSeveralServices whether the series of this target name more than one service */
export function subjectOf(
  { callee, services, workers, containerLabel, declaredFor }: SliRule,
  { poll, queues }: { readonly poll: ProfilePoll; readonly queues: readonly DeclaredQueue[] },
  labels: PrometheusLabels,
  hasSeveralServices: boolean,
): Subject | null {
  const owner = poll.ownerOf(labels);
  if (owner === null) return null;
  if (containerLabel !== undefined) return containerNamed(poll, labels[containerLabel] ?? '');
  const isExporter = passesOnMetrics.test(`${owner.workloadId} ${labels.instance}`);
  // A program may also put its own name on its series, and that need not be the name of its workload.
  const isForOthers = !owner.isPushed && (hasSeveralServices || isExporter);
  const named = callee ?? (isForOthers && services?.name.some((label) => labels[label]) ? services : undefined);
  if (named !== undefined) {
    const workloadId = serviceNamed(poll, named, labels);
    return workloadId === undefined ? null : { workloadId, instanceId: null };
  }
  const worker = labels[workers?.workerLabel ?? ''];
  if (worker !== undefined) return workerNamed(poll, queues, owner, worker, labels[workers?.queueLabel ?? '']);
  if (declaredFor === undefined || isSameServiceName(declaredFor, owner.workloadId)) return owner;
  if (isExporter) return { workloadId: declaredFor, instanceId: null };
  // A job need not have the name of its workload, which the agent finds by the target's address.
  return poll.workloadNamed(declaredFor.replace(/^.*\//, '')) === undefined ? owner : null;
}

/** What a Deployment, a DaemonSet, a StatefulSet or Compose appends to the name of a workload. */
const replicaSuffix = /(-[bcdfghj-np-tv-xz2-9]{6,10})?-[bcdfghj-np-tv-xz2-9]{5}$|[-_]\d+$/;

/** @param id `/k8s/NAMESPACE/POD/CONTAINER`, or `/RUNTIME/NAME` for a container outside a cluster */
function containerNamed(poll: ProfilePoll, id: string): Subject | null {
  const [, runtime, first = '', pod] = id.split('/');
  if (pod === undefined) return first === '' ? null : { workloadId: first.replace(/[-_]\d+$/, ''), instanceId: first };
  if (runtime !== 'k8s') return null;
  const listed = poll.podNamed(pod);
  if (listed?.workloadId.startsWith(`${first}/`)) return listed;
  return { workloadId: `${first}/${pod.replace(replicaSuffix, '')}`, instanceId: `${first}/${pod}` };
}
