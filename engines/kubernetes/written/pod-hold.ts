import type { KubernetesObject, Pod } from '../objects.ts';

/*
 * Kubernetes cannot stop one container of a pod. It does let the pod's images change, and starts no container whose
 * image has an invalid name. The same write leaves an annotation, from which any agent can end the hold.
 */

export const holdAnnotation = 'homeostat.dev/held';
export const heldImage = 'HELD-BY-HOMEOSTAT';
export const copyLabel = 'homeostat.dev/temporary';
const copyPrefix = 'homeostat-temporary-';

/** There is one copy of a pod at a time. */
export const copyNameOf = ({ metadata }: KubernetesObject): string => copyPrefix + metadata.uid;

export const isTemporaryCopy = ({ metadata }: KubernetesObject): boolean =>
  metadata.labels?.[copyLabel] !== undefined && metadata.name.startsWith(copyPrefix);

export const isHeld = ({ metadata }: KubernetesObject): boolean => metadata.annotations?.[holdAnnotation] !== undefined;

/** The images that a hold has replaced, by the names of their containers. */
export const heldImagesOf = ({ metadata }: KubernetesObject): ReadonlyMap<string, string> =>
  new Map(
    [...(metadata.annotations?.[holdAnnotation] ?? '').matchAll(/([^\s=]+)=(\S+)/g)].map(
      ([, name = '', image = '']) => [name, image],
    ),
  );

/** A held pod as the diagnosis must see it: still crashing, and not with a bad image. */
export function withoutHold(pod: Pod): Pod {
  const images = heldImagesOf(pod);
  if (images.size === 0) return pod;
  const seen = structuredClone(pod);
  for (const container of [...seen.spec.containers, ...(seen.spec.initContainers ?? [])])
    if (container.image === heldImage) Object.assign(container, { image: images.get(container.name) });
  for (const status of [...(seen.status.containerStatuses ?? []), ...(seen.status.initContainerStatuses ?? [])])
    if (images.has(status.name) && status.state?.waiting?.reason === 'InvalidImageName')
      Object.assign(status, { state: { waiting: { reason: 'CrashLoopBackOff' } } });
  return seen;
}
