import type { WiderPatch } from '../../../model/patches/wider-repairs.ts';
import { locateFields } from '../conditions/field-paths.ts';
import type { ContainerSpec } from '../conditions/shapes.ts';
import { homeostatAnnotationOf, type KubernetesObject } from '../objects.ts';
import { valueAtPath } from '../paths.ts';
import type { ChangedValue, PatchToJudge } from './changed-values.ts';
import { problemOfReaders } from './config-bounds.ts';
import { problemOfFileEdit } from './file-bounds.ts';
import { isCount, problemOfName } from './setting-bounds.ts';

/** A second judgement of a change that the usual bounds refuse. Null if it is no kind of wider repair. */
export function judgeAsWiderPatch(
  change: ChangedValue,
  patch: PatchToJudge,
): { readonly kind: WiderPatch; readonly problem: string | null } | null {
  const { at, was, is } = change;
  if (setsOtherTag(change, patch)) return { kind: 'image-tag', problem: null };
  if (removesDuplicate(change, patch)) return { kind: 'duplicate-variable', problem: null };
  if (setsHeapVariable(change, patch)) return { kind: 'heap-size', problem: null };
  if (setsCount(change, patch)) return { kind: 'counts', problem: null };
  if (at[0] !== 'data' || typeof was !== 'string' || typeof is !== 'string') return null;
  const key = String(at[1]);
  if (runtimeOptions.test(key) && differsInHeapOnly(was, is)) return { kind: 'heap-size', problem: null };
  if (!was.includes('\n') && !key.endsWith('.conf')) return null;
  const problem = problemOfName(key) ?? problemOfReaders(key, patch, true) ?? problemOfFileEdit(was, is, patch);
  return { kind: 'file-lines', problem };
}

const tag = /:\w[\w.-]{0,127}$/;

/** An image that is pinned by its digest stays pinned, and another tag may be an older one. */
function setsOtherTag({ at, was, is }: ChangedValue, { before }: PatchToJudge): boolean {
  if (at[0] !== 'spec' || at.at(-1) !== 'image' || typeof was !== 'string' || typeof is !== 'string') return false;
  if (was.includes('@') || homeostatAnnotationOf(before as KubernetesObject, 'rollback') === 'never') return false;
  return tag.test(is) && was.replace(tag, '') === is.replace(tag, '');
}

/** All entries of the changed variable, before and after. */
function entriesOf({ at, items: [, variable] }: ChangedValue, { before, after }: PatchToJudge) {
  const entriesIn = (object: object) => {
    const list = at.includes('env') ? valueAtPath(object, at.slice(0, at.indexOf('env') + 1)) : undefined;
    return (Array.isArray(list) ? (list as NonNullable<ContainerSpec['env']>) : []).filter(
      ({ name }) => name === variable?.name,
    );
  };
  return { name: String(variable?.name), old: entriesIn(before), next: entriesIn(after) };
}

/** The value that remains is the owner's own, so it may be one that a command expands. */
export function removesDuplicate(change: ChangedValue, patch: PatchToJudge): boolean {
  const { name, old, next } = entriesOf(change, patch);
  const isDropped = next.length > 0 && old.slice(next.length).some((entry) => entry === change.items[1]);
  return isDropped && problemOfName(name) === null && !old.some(({ valueFrom }) => valueFrom?.secretKeyRef);
}

function setsCount(change: ChangedValue, patch: PatchToJudge): boolean {
  const { name, old, next } = entriesOf(change, patch);
  return (
    next.length === 1 && [...old, ...next].every(({ value = '', valueFrom }) => !valueFrom && isCount(name, value))
  );
}

const runtimeOptions = /(java|jvm|heap|catalina|node)\w*[_.](opts|options|args|flags)$/i;
const heapFlag =
  /(?<=^|\s)(?:-Xm[sx][1-9]\d{0,9}[kKmMgG]?|-XX:(?:Max|Initial)RAMPercentage=[1-9]\d?(?:\.\d+)?|--max[-_]old[-_]space[-_]size=[1-9]\d{0,5})(?=\s|$)/g;

/** A flag is replaced where it stands, or appended. Put between two words, it could part an option from its value. */
function differsInHeapOnly(was: string, is: string): boolean {
  const [old, next] = [was.replace(heapFlag, '\0'), is.replace(heapFlag, '\0')];
  return !is.includes('\0') && next.includes('\0') && next.startsWith(old) && /^( ?\0)*$/.test(next.slice(old.length));
}

function setsHeapVariable(change: ChangedValue, patch: PatchToJudge): boolean {
  const { name, old, next } = entriesOf(change, patch);
  if (!runtimeOptions.test(name) || old.length > 1 || next.length !== 1) return false;
  // A new variable would hide the options that the container imports under that name.
  if (old.length === 0 && locateFields(change.items[0], 'envFrom').length > 0) return false;
  return (
    ![...old, ...next].some(({ valueFrom }) => valueFrom) &&
    differsInHeapOnly(old[0]?.value ?? '', next[0]?.value ?? '')
  );
}
