import { isPlainMap } from '../../../../model/collections/plain-map.ts';
import type { SuggestedChange } from '../cause.ts';
import type { DiagnosisGraph } from '../graph.ts';
import type { CachedKubeObject } from '../shapes.ts';
import { type DiagnosedWorkload, declaredPodSpecOf, idOfObjectRef, podSpecPatchOf } from '../workloads.ts';

/** An object before and after a suggested change. */
export interface ChangedCopy {
  readonly graph: DiagnosisGraph;
  readonly change: SuggestedChange;
  /** Set if the object is a workload. */
  readonly workload: DiagnosedWorkload | undefined;
  readonly before: CachedKubeObject;
  readonly after: CachedKubeObject;
}

/** Applies a change to a copy of its object. Null if the object is unreadable, or the change does not apply to it. */
export function changedCopyOf(graph: DiagnosisGraph, change: SuggestedChange): ChangedCopy | null {
  const cached = graph.find(change.object);
  if (cached === undefined) return null;
  const workload = graph.workloads.get(idOfObjectRef(change.object));
  // The cache keeps a workload's whole pod spec beside the object.
  const before = merged(cached, workload ? podSpecPatchOf(workload, declaredPodSpecOf(workload).spec) : {});
  const after = structuredClone(merged(before, change.merge ?? {}));
  if (change.replace && !replaceIn(after, change.replace)) return null;
  return { graph, change, workload, before: before as CachedKubeObject, after: after as CachedKubeObject };
}

function replaceIn(root: unknown, { pointer, value, was }: NonNullable<SuggestedChange['replace']>): boolean {
  const steps = pointer.split('/').slice(1);
  const key = steps.pop()!;
  const parent = steps.reduce((inner, step) => (inner as Record<string, unknown> | undefined)?.[step], root);
  // A pointer that was found in a pod may lead elsewhere in the template, for example if a sidecar was injected.
  return isPlainMap(parent) && (was === undefined || parent[key] === was) && Reflect.set(parent, key, value);
}

/** A strategic merge patch, as far as suggestions use it: null removes a key, and containers are matched by name. */
function merged(base: unknown, patch: unknown, key = ''): unknown {
  if (/containers$/i.test(key) && Array.isArray(base) && Array.isArray(patch))
    return base.map((one) => merged(one, patch.find(({ name }) => name === one.name) ?? {}));
  if (!isPlainMap(patch)) return patch ?? undefined;
  const fields = isPlainMap(base) ? base : {};
  const changed = Object.entries(patch).map(([name, value]) => [name, merged(fields[name], value, name)]);
  return { ...fields, ...Object.fromEntries(changed) };
}
