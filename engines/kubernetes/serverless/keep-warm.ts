import { type Call, type CallOf, type Found, hasStatus, list, Refusal, read } from '../call.ts';
import { pathOf } from '../collections.ts';
import { idOf } from '../objects.ts';
import { kedaMinimum, scales } from './keda.ts';
import { knativeMinimum, revisionNameOf } from './knative.ts';
import type { Minimum, Revision, ScaledObject } from './resources.ts';

type Scaler = Found & { readonly minimum: Minimum };

/** The Revision or ScaledObject that takes a workload to zero, freshly read; null where there is none. */
export async function readScaler(call: Call, { object: keeper }: Found): Promise<Scaler | null> {
  const { namespace = '', name } = keeper.metadata;
  const revisionName = revisionNameOf(keeper);
  if (revisionName !== undefined) {
    const found = await read<Revision>(call, pathOf('revisions', namespace, revisionName));
    return { ...found, minimum: knativeMinimum(found.object) };
  }
  const all = await list<ScaledObject>(call, pathOf('scaledobjects', namespace)).catch((error) =>
    hasStatus(error, 404) || hasStatus(error, 403) ? [] : Promise.reject(error),
  );
  const one = all.find((object) => scales(object, keeper.kind, name));
  const minimum = one && kedaMinimum(one);
  if (!minimum) return null;
  const object = { ...one, kind: 'ScaledObject', apiVersion: 'keda.sh/v1alpha1' };
  return { path: pathOf('scaledobjects', namespace, one.metadata.name), object, minimum };
}

/** Ending a warm-up is never refused: it takes back only what the agent set. */
export async function keepWarm(call: CallOf<'workload.keep-warm'>, workload: Found) {
  const { to } = call.spec.params;
  const scaler = await readScaler(call, workload);
  if (scaler === null && to === 0)
    return { ...workload, fields: [], words: 'End the warm-up', isDirect: true } as const;
  if (scaler === null) throw new Refusal(`neither Knative nor KEDA scales ${call.spec.target.id} to zero`);
  const { minimum, ...found } = scaler;
  const objection = to === 0 ? null : objectionTo(to, minimum);
  if (objection !== null) throw new Refusal(`${found.object.kind} ${idOf(found.object)} ${objection}`);
  const words =
    to === 0
      ? `End the warm-up, with a minimum of ${minimum.ownerMin}`
      : `Raise the minimum from ${minimum.ownerMin} to ${to}`;
  return { ...found, fields: minimum.fieldsFor(to), words, isDirect: true } as const;
}

const blocks = {
  paused: 'is paused',
  'idle-count': 'has an idleReplicaCount, which applies regardless of the minimum',
  managed: 'is owned by GitOps or an operator, which would revert the minimum',
  unreadable: 'cannot be read',
  'not-ready': 'is not ready',
  invalid: 'has scale bounds that are not numbers',
} as const;

function objectionTo(to: number, { blocked, isOverridden, ownerMin, max }: Minimum): string | null {
  if (blocked !== undefined) return blocks[blocked];
  if (isOverridden) return 'had its minimum changed during the warm-up';
  if (to <= ownerMin) return `already has a minimum of ${ownerMin}`;
  return max !== null && to > max ? `allows at most ${max} replicas, not ${to}` : null;
}
