import { z } from 'zod';
import type { Serverless } from '../../../model/serverless.ts';
import type { DesiredField } from '../fields.ts';
import type { KubeCondition, KubernetesObject } from '../objects.ts';

export interface ScaledObject extends KubernetesObject {
  readonly spec: {
    readonly scaleTargetRef?: { readonly kind?: string; readonly name?: string };
    readonly minReplicaCount?: number;
    readonly maxReplicaCount?: number;
    readonly idleReplicaCount?: number;
    readonly cooldownPeriod?: number;
  };
  readonly status?: { readonly conditions?: readonly KubeCondition[] };
}

export interface KnativeRevision extends KubernetesObject {
  readonly status?: { readonly conditions?: readonly KubeCondition[] };
}

export interface KnativeRoute extends KubernetesObject {
  readonly status?: { readonly traffic?: readonly { readonly revisionName?: string; readonly percent?: number }[] };
}

/** The minimum replica count of one Revision or ScaledObject, and how to change it. */
export interface ServerlessMinReplicas extends Omit<Serverless, 'serviceId' | 'trafficShare'> {
  /** The minimum comes from a default that cannot be read, so `ownerMin` may be too low. */
  readonly isMinUnknown?: boolean;
  /** The field changes that set the minimum replicas to `to`. Passing 0 restores the user's original minimum. */
  fieldsFor(to: number): DesiredField[];
}

/**
 * Content of the annotation that the agent writes when it raises the minimum replicas: the original minimum (`from`,
 * null if unset) and the raised one (`to`).
 */
const noteShape = z.object({ from: z.int().min(0).nullable(), to: z.int().min(1) });

function parseNote(text: string): z.output<typeof noteShape> | undefined {
  try {
    return noteShape.safeParse(JSON.parse(text)).data;
  } catch {
    return undefined;
  }
}

interface MinimumField {
  readonly noteKey: string;
  /** The current minimum; null if it is not set. */
  readonly value: number | null;
  /** What the platform uses while it is not set. */
  readonly byDefault?: number;
  readonly write: (value: number | null) => DesiredField;
}

/**
 * Reads from an annotation whether the agent has temporarily raised a workload's minimum replicas (a warm-up). If
 * someone else has changed the minimum since, ending the warm-up keeps their value and only removes the annotation.
 */
export function readServerlessWarmUpState(
  { metadata }: KubernetesObject,
  { noteKey, value, byDefault = 0, write }: MinimumField,
) {
  const text = metadata.annotations?.[noteKey];
  const note = text === undefined ? undefined : parseNote(text);
  const isOurs = note !== undefined && note.to === value;
  const from = isOurs ? note.from : value;
  const at = ['metadata', 'annotations', noteKey];
  return {
    ownerMin: from ?? byDefault,
    warm: text === undefined ? 0 : (note?.to ?? 1),
    ...(text !== undefined && !isOurs && ({ isOverridden: true } as const)),
    fieldsFor: (to: number): DesiredField[] =>
      to > 0 ? [write(to), { at, to: JSON.stringify({ from, to }) }] : [...(isOurs ? [write(from)] : []), { at }],
  };
}
