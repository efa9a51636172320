import { hash } from 'node:crypto';
import { type Hunk, hunksBetween, splitLines, withHunks, withoutHunks } from '../../../model/collections/hunks.ts';
import type { PatchedField } from '../../../model/patches/prepared-patch.ts';
import type { WiderPatch } from '../../../model/patches/wider-repairs.ts';
import { digestOfValue, userDeclaredFieldsOf } from '../history/declared.ts';
import { diffKubeFields, type KubeFieldDifference } from '../history/diff.ts';
import { fieldMatchesSideOfChange } from '../history/restore.ts';
import type { KubernetesObject } from '../objects.ts';
import { formatKubeFieldPath, type KubeFieldPathStep, valueAtPath } from '../paths.ts';
import { parseKubeField } from './parse-field.ts';

const contentOf = ({ spec, data }: { readonly spec?: object; readonly data?: object }) => ({ spec, data });

export const diffPatchedContent = (before: object, after: object): KubeFieldDifference[] =>
  diffKubeFields(contentOf(before), contentOf(after));

/** Leaves out the status and the replica count, which controllers change while an approver reads the diff. */
export function patchRevisionOf(object: KubernetesObject): string {
  const { spec, data } = contentOf(userDeclaredFieldsOf(object));
  return `${object.metadata.uid}/${hash('sha256', JSON.stringify([{ ...spec, replicas: 0 }, data])).slice(0, 16)}`;
}

type ShownDifference = KubeFieldDifference & Pick<PatchedField, 'part'>;

const itemsOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : splitLines(String(value)));
const joinedLike = (whole: unknown, items: readonly unknown[]) => (Array.isArray(whole) ? items : items.join(''));

/** Cuts a file, or a list of variables, down to what differs. The rest is neither shown nor stored. */
export function shownPartsOf(difference: KubeFieldDifference, wider: readonly WiderPatch[]): ShownDifference[] {
  const { at, before, after } = difference;
  const isFile = wider.length > 0 && at[0] === 'data' && [before, after].every((side) => typeof side === 'string');
  const isList = wider.includes('duplicate-variable') && at.at(-1) === 'env' && [before, after].every(Array.isArray);
  if (!isFile && !isList) return [difference];
  const hunks = hunksBetween(itemsOf(before), itemsOf(after));
  if (isList && hunks.some(({ added }) => added.length > 0)) return [difference];
  const shown = (items: readonly unknown[]) => (items.length === 0 ? undefined : joinedLike(before, items));
  const digests = { before: digestOfValue(before), after: digestOfValue(after) };
  return hunks.map((hunk) => ({
    at,
    before: shown(hunk.removed),
    after: shown(hunk.added),
    part: { of: isFile ? 'lines' : 'items', at: hunk.at, ...digests },
  }));
}

/** The whole values of a diff, completed from the object. Null if a value is on neither side of its parts. */
export function wholeDifferencesOf(object: object, diff: readonly PatchedField[]): KubeFieldDifference[] | null {
  const differences: KubeFieldDifference[] = [];
  for (const fields of Map.groupBy(diff, ({ field }) => field).values()) {
    const parts = fields.map(fromPatchedField);
    const [first] = parts;
    if (first?.part === undefined) {
      differences.push(...parts);
      continue;
    }
    const { at, part } = first;
    const now = valueAtPath(object, at);
    const hunks = parts.map(
      ({ part, before = [], after = [] }): Hunk<unknown> => ({
        at: part?.at ?? 0,
        removed: itemsOf(before),
        added: itemsOf(after),
      }),
    );
    const isApplied = digestOfValue(now) === part.after;
    const before = isApplied ? joinedLike(now, withoutHunks(itemsOf(now), hunks)) : now;
    if (digestOfValue(before) !== part.before) return null;
    differences.push({ at, before, after: joinedLike(now, withHunks(itemsOf(before), hunks)) });
  }
  return differences;
}

export const toPatchedField = ({ at, before, after, index, part }: ShownDifference): PatchedField => ({
  field: formatKubeFieldPath(at),
  before: JSON.stringify(before) ?? null,
  after: JSON.stringify(after) ?? null,
  ...(index !== undefined && { index }),
  ...(part && { part }),
});

export const fromPatchedField = ({ field, before, after, ...rest }: PatchedField): ShownDifference => ({
  ...rest,
  at: (parseKubeField(field) ?? [field]) as KubeFieldPathStep[],
  before: before === null ? undefined : JSON.parse(before),
  after: after === null ? undefined : JSON.parse(after),
});

export const hasPatchedValues = (
  object: object,
  { diff }: { readonly diff: readonly PatchedField[] },
  side: 'before' | 'after',
): boolean =>
  diff
    .map(fromPatchedField)
    .every((field) =>
      field.part
        ? digestOfValue(valueAtPath(object, field.at)) === field.part[side]
        : fieldMatchesSideOfChange(object, field, side),
    );
