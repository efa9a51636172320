import { isPlainMap } from '../../../../model/collections/plain-map.ts';
import type { PatchRequest } from '../../../../model/patches/resource-patch.ts';
import { formatKubeFieldPath, type KubeFieldPathStep } from '../../paths.ts';
import type { SuggestedChange } from '../cause.ts';

/** A suggested change as a request for `resource.patch`. The dry run decides whether its fields may be patched. */
export function patchRequestOf({ object, merge, replace, isExample }: SuggestedChange): PatchRequest | undefined {
  const { kind, namespace, name } = object;
  const set = [
    ...(merge ? fieldsOfMerge(merge, []) : []),
    ...(replace ? [{ field: fieldOfPointer(replace.pointer), value: replace.value }] : []),
  ];
  // Other actions scale workloads and uncordon nodes.
  const hasOwnAction = namespace === null || set.some(({ field }) => field === 'spec.replicas');
  return isExample || hasOwnAction || set.length === 0 ? undefined : { object: { kind, namespace, name }, set };
}

function fieldsOfMerge(value: unknown, at: readonly KubeFieldPathStep[]): PatchRequest['set'] {
  if (Array.isArray(value) && /^(containers|initContainers|env)$/.test(String(at.at(-1))))
    return value.flatMap(({ name, ...item }) => fieldsOfMerge(item, [...at, { name }]));
  if (!isPlainMap(value)) return [{ field: formatKubeFieldPath(at), value: JSON.parse(JSON.stringify(value ?? null)) }];
  return Object.entries(value).flatMap(([key, inner]) => fieldsOfMerge(inner, [...at, key]));
}

const fieldOfPointer = (pointer: string): string =>
  pointer
    .split('/')
    .slice(1)
    .map((step) => step.replaceAll('~1', '/').replaceAll('~0', '~'))
    .map((step) => (/^\d+$/.test(step) ? `[${step}]` : formatKubeFieldPath([step]).replace(/^(?!\[)/, '.')))
    .join('')
    .slice(1);
