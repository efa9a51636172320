import { isDeepStrictEqual } from 'node:util';
import { phrase } from '../../../../model/messages/language.ts';
import { type Statement, templated } from '../../../../model/statement.ts';
import { homeostatAnnotationOf, type KubeNode, objectRefOf } from '../../objects.ts';
import { parseQuantity } from '../../quantity.ts';
import { storedDataOf } from '../../state/volumes.ts';
import { containerStatusesOf } from '../availability.ts';
import { formatObjectRef } from '../cause.ts';
import { firstValueAtFieldPath, locateFields } from '../field-paths.ts';
import { nodesOfVolumes, usableNodes } from '../node-fit.ts';
import type { PodSpec } from '../shapes.ts';
import { type DiagnosedWorkload, declaredPodSpecOf, desiredPodCountOf, podSpecPathOf } from '../workloads.ts';
import type { ChangedCopy } from './changed-copy.ts';

export const hasWritableVolume = ({ ref, object, pods }: DiagnosedWorkload): boolean =>
  (object ? [object] : pods).some((one) => storedDataOf(one, ref.kind).dataVolumes?.length);

/** A changed workload must keep its data and a replica, and its new pods must be admitted and have a node. */
export function workloadRisk(copy: ChangedCopy): Statement | null {
  const { workload, before, after } = copy;
  if (workload === undefined) return null;
  const name = formatObjectRef(workload.ref);
  const specPath = podSpecPathOf(workload);
  const changes = (path: string) =>
    !isDeepStrictEqual(
      ...([before, after].map((one) => locateFields(one, path).map(({ value }) => value)) as [unknown, unknown]),
    );
  const [was, is] = [before, after].map((one) => firstValueAtFieldPath<PodSpec>(one, specPath)) as [PodSpec, PodSpec];
  const changesImage = changes(`${specPath}.containers|initContainers.image`);
  if (changesImage && homeostatAnnotationOf(before, 'rollback') === 'never')
    return templated(phrase('{0} is marked `homeostat.dev/rollback: never`'), name);
  if (hasWritableVolume(workload)) {
    if (changes('spec.replicas'))
      return templated(phrase('{0} holds data, and may have been stopped for a restore or a migration'), name);
    if (changesImage && hasRun(workload, was))
      return templated(phrase('the newer version of {0} may have written to its volumes'), name);
  }
  if (changes('spec.strategy') && desiredPodCountOf(workload) < 2)
    return templated(phrase('it would stop the only replica of {0}'), name);
  if (changes(`${specPath}.containers|initContainers.resources`)) return memoryRisk(copy, was, is);
  return changes(`${specPath}.nodeSelector|tolerations|volumes`) ? placementRisk(copy, is) : null;
}

const imagesOf = ({ containers }: PodSpec): string => containers.map(({ image }) => image).join();

/** Whether any container, also a migration in an init container, has started in a pod with these images. */
const hasRun = (workload: DiagnosedWorkload, spec: PodSpec): boolean =>
  workload.pods
    .filter((pod) => imagesOf(declaredPodSpecOf(workload, pod).spec).includes(imagesOf(spec)))
    .flatMap(containerStatusesOf)
    .some(({ state, restartCount }) => restartCount > 0 || state?.waiting === undefined);

function placementRisk({ graph, workload }: ChangedCopy, spec: PodSpec): Statement | null {
  const { ref, pods } = workload!;
  // A StatefulSet's PVCs are named only in its pods.
  const specs = ref.kind === 'StatefulSet' ? pods.map((pod) => declaredPodSpecOf(workload!, pod).spec) : [];
  const usable = usableNodes(graph, spec);
  return [spec, ...specs].every((one) => nodesOfVolumes(graph, ref, one, usable).length > 0)
    ? null
    : templated(phrase('no known node could run the changed pods'));
}

const quantitiesAt = (root: unknown, path: string): number[] =>
  locateFields(root, path).flatMap(({ value }) => parseQuantity(value as string) ?? []);

function memoryRisk({ graph, workload }: ChangedCopy, was: PodSpec, is: PodSpec): Statement | null {
  const limitsOf = (spec: PodSpec) => quantitiesAt(spec, 'containers|initContainers.resources.limits.memory');
  const totalOf = (spec: PodSpec) => limitsOf(spec).reduce((sum, one) => sum + one, 0);
  const addedBytes = (totalOf(is) - totalOf(was)) * desiredPodCountOf(workload!);
  const largestBytes = Math.max(0, ...limitsOf(is));
  const { namespace } = workload!.ref;
  const range = graph
    .all('limitranges', namespace)
    .find((one) => quantitiesAt(one, 'spec.limits.max.memory').some((max) => largestBytes > max));
  const quota = graph.all('resourcequotas', namespace).find((one) => {
    const bytesAt = (path: string) =>
      parseQuantity(firstValueAtFieldPath<Record<string, string>>(one, path)?.['limits.memory']);
    return (bytesAt('status.used') ?? 0) + addedBytes > (bytesAt('spec.hard') ?? Number.POSITIVE_INFINITY);
  });
  const limit = range ? objectRefOf('LimitRange', range) : quota && objectRefOf('ResourceQuota', quota);
  if (limit) return templated(phrase('{0} would refuse the changed pods'), formatObjectRef(limit));
  const sizes = quantitiesAt(graph.all<KubeNode>('nodes'), 'status.allocatable.memory');
  return sizes.length > 0 && sizes.every((bytes) => bytes < largestBytes)
    ? templated(phrase('no known node could run the changed pods'))
    : null;
}
