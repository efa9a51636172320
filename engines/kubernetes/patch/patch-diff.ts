import { hash } from 'node:crypto';
import type { PatchedField } from '../../../model/prepared-patch.ts';
import { userDeclaredFieldsOf } from '../history/declared.ts';
import { diffKubeFields, type KubeFieldDifference } from '../history/diff.ts';
import { fieldMatchesSideOfChange } from '../history/restore.ts';
import type { KubernetesObject } from '../objects.ts';
import { formatKubeFieldPath, type KubeFieldPathStep } from '../paths.ts';
import { parseKubeField } from './parse-field.ts';

const contentOf = ({ spec, data }: { readonly spec?: object; readonly data?: object }) => ({ spec, data });

export const diffPatchedContent = (before: object, after: object): KubeFieldDifference[] =>
  diffKubeFields(contentOf(before), contentOf(after));

/** Leaves out the status and the replica count, which controllers change while an approver reads the diff. */
export function patchRevisionOf(object: KubernetesObject): string {
  const { spec, data } = contentOf(userDeclaredFieldsOf(object));
  return `${object.metadata.uid}/${hash('sha256', JSON.stringify([{ ...spec, replicas: 0 }, data])).slice(0, 16)}`;
}

export const toPatchedField = ({ at, before, after, index }: KubeFieldDifference): PatchedField => ({
  field: formatKubeFieldPath(at),
  before: JSON.stringify(before) ?? null,
  after: JSON.stringify(after) ?? null,
  ...(index !== undefined && { index }),
});

export const fromPatchedField = ({ field, before, after, ...rest }: PatchedField): KubeFieldDifference => ({
  ...rest,
  at: (parseKubeField(field) ?? [field]) as KubeFieldPathStep[],
  before: before === null ? undefined : JSON.parse(before),
  after: after === null ? undefined : JSON.parse(after),
});

export const hasPatchedValues = (
  object: object,
  { diff }: { readonly diff: readonly PatchedField[] },
  side: 'before' | 'after',
): boolean => diff.every((one) => fieldMatchesSideOfChange(object, fromPatchedField(one), side));
