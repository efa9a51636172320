import { isDeepStrictEqual } from 'node:util';
import type { KubernetesObject } from '../objects.ts';
import { valueAtPath } from '../paths.ts';
import { kubeWorkloadKinds, namesReadBy, reachOf } from './change-traits.ts';
import { changeAuthorOf } from './declared.ts';
import { type KubeObjectEvent, kubeChangeIdOf, type NewKubeChange } from './describe-update.ts';
import { diffKubeFields } from './diff.ts';
import type { KnownKubeObjects, RecordedKubeChange } from './recorded.ts';

/* A chart puts checksums of a workload's configuration into its template. They show a changed Secret without a permission to read it. */

const annotationsPath = ['spec', 'template', 'metadata', 'annotations'];

export function checksumsOf(object: KubernetesObject): Record<string, string> | undefined {
  const found = Object.entries(valueAtPath(object, annotationsPath) ?? {}).filter(([key]) =>
    key.startsWith('checksum/'),
  );
  return found.length === 0 ? undefined : Object.fromEntries(found);
}

/**
 * The change of a Secret that a workload's new checksums point to. Ends the earlier ones with the same checksums.
 * @param inferred the changes that were inferred for this workload before
 */
export function inferSecretChange(
  { ref, object, atMs }: Omit<KubeObjectEvent, 'earlier'>,
  before: Readonly<Record<string, string>>,
  inferred: readonly RecordedKubeChange[],
): NewKubeChange | null {
  const edits = diffKubeFields(before, { ...before, ...checksumsOf(object) }, annotationsPath).filter(
    (edit) => edit.before !== undefined,
  );
  const checksums = edits.map(({ at }) => `${at.at(-1)}`);
  const isTakenBack = (entry: RecordedKubeChange) =>
    entry.edits.length > 0 && entry.edits.every((edit) => valueAtPath(object, edit.at) === edit.before);
  const replaced = inferred.filter((entry) => !entry.ended && entry.checksums?.some((key) => checksums.includes(key)));
  for (const entry of replaced) entry.ended = { how: isTakenBack(entry) ? 'taken-back' : 'overwritten', atMs };
  const names = [...new Set(namesReadBy(valueAtPath(object, ['spec']), 'Secret'))];
  if (edits.length === 0 || names.length === 0 || !kubeWorkloadKinds.includes(ref.kind)) return null;
  return {
    change: {
      id: kubeChangeIdOf(object, 'checksums'),
      object: { kind: 'Secret', namespace: ref.namespace, name: names.join('|') },
      atMs,
      by: changeAuthorOf(object, edits)?.manager ?? null,
      // A checksum would let a reader test guesses of the content.
      fields: checksums.map((key) => ({
        path: `${ref.kind}/${ref.name} ${key}`,
        before: '"[secret]"',
        after: '"[secret]"',
      })),
      revertible: false,
    },
    uid: object.metadata.uid,
    verb: 'updated',
    edits,
    differences: [],
    checksums,
    reach: [ref],
    ...(replaced.some(isTakenBack) && { takesBack: true }),
  };
}

/** Whether recorded changes of what the workload reads account for its new checksums. They may be seen after it. */
export function isExplainedChecksum(
  { checksums, setId, reach = [] }: RecordedKubeChange,
  all: readonly RecordedKubeChange[],
  objects: KnownKubeObjects,
): boolean {
  if (checksums === undefined) return false;
  const kinds = all
    .filter((other) => other.setId === setId && other.checksums === undefined)
    .filter((other) => reachOf(other, objects).some((reader) => isDeepStrictEqual(reader, reach[0])))
    .map(({ change }) => change.object.kind);
  const configMaps = kinds.filter((kind) => kind === 'ConfigMap').length;
  return kinds.includes('Secret') || (configMaps >= checksums.length && !checksums.some((key) => /secret/i.test(key)));
}
