import type { PatchedField } from '../../../model/patches/prepared-patch.ts';
import { type PatchRequest, patchFieldsMax } from '../../../model/patches/resource-patch.ts';
import type { KubeFieldDifference } from '../history/diff.ts';
import { toRedactedFieldChange } from '../history/redact.ts';
import { fromPatchedField } from './patch-diff.ts';

/** What a refused patch would have changed, redacted and shortened. It is for reading only. */
export function refusedDiff(differences: readonly KubeFieldDifference[]): PatchedField[] {
  return differences.slice(0, patchFieldsMax).map((difference) => {
    // In a ConfigMap, an entry named `key` holds one.
    const mayHoldKey = /^data(,key)?$/.test(difference.at.join());
    const { path, ...values } = toRedactedFieldChange(
      mayHoldKey ? { at: difference.at, after: '[secret]' } : difference,
    );
    return { field: path, ...values };
  });
}

/** The same for a protected object, which is not read. */
export const requestedDiff = ({ object, set }: PatchRequest): PatchedField[] =>
  refusedDiff(
    set.map(({ field, value }) => ({
      ...fromPatchedField({ field, before: null, after: null }),
      after: /^secrets?$/i.test(object.kind) ? '[secret]' : value,
    })),
  );
