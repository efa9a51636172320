import type { KubeEvent, Pod } from '../objects.ts';
import { type DiagnosisGraph, kubeEventLastSeenAtMs } from './graph.ts';
import { DiagnosisSubject } from './subject.ts';
import { type DiagnosedWorkload, kubeObjectCreatedAtMs } from './workloads.ts';

/**
 * When an object that a mount error is about was created or changed, if that was after the error; otherwise null. Such
 * an error is over: the kubelet tries again within about two minutes, and reports it anew if the mount still fails.
 */
export function mountErrorEndedAtMs(
  graph: DiagnosisGraph,
  workload: DiagnosedWorkload,
  pod: Pod,
  event: KubeEvent,
): number | null {
  if (event.reason !== 'FailedMount') return null;
  const { message = '' } = event;
  const volumes = (/for volume "(.+?)"|unmounted volumes=\[(.+?)\]/.exec(message)?.slice(1).join('') ?? '').split(' ');
  const times = new DiagnosisSubject(graph, workload, pod).references
    .filter(({ path }) => volumes.some((name) => path.includes(`volumes[name=${name}]`)))
    .flatMap(({ to }) => {
      const object = graph.find(to);
      return object ? [kubeObjectCreatedAtMs(object), ...graph.snapshot.changesOf(to).map(({ atMs }) => atMs)] : [];
    });
  const atMs = Math.max(...times);
  return atMs >= kubeEventLastSeenAtMs(event) ? atMs : null;
}
