import { z } from 'zod';
import type { Serverless } from '../../../model/serverless.ts';
import type { Field } from '../fields.ts';
import type { Condition, KubernetesObject } from '../objects.ts';

export interface ScaledObject extends KubernetesObject {
  readonly spec: {
    readonly scaleTargetRef?: { readonly kind?: string; readonly name?: string };
    readonly minReplicaCount?: number;
    readonly maxReplicaCount?: number;
    readonly idleReplicaCount?: number;
    readonly cooldownPeriod?: number;
  };
  readonly status?: { readonly conditions?: readonly Condition[] };
}

export interface Revision extends KubernetesObject {
  readonly status?: { readonly conditions?: readonly Condition[] };
}

export interface Route extends KubernetesObject {
  readonly status?: { readonly traffic?: readonly { readonly revisionName?: string; readonly percent?: number }[] };
}

/** The minimum of one Revision or ScaledObject, and where it and the agent's note on it are written. */
export interface Minimum extends Omit<Serverless, 'serviceId' | 'trafficShare'> {
  /** What sets the minimum to a count; 0 gives it back to its owner. */
  fieldsFor(to: number): Field[];
}

/** `from` is null where the owner has set no minimum. */
const noteShape = z.object({ from: z.int().min(0).nullable(), to: z.int().min(1) });

function parseNote(text: string): z.output<typeof noteShape> | undefined {
  try {
    return noteShape.safeParse(JSON.parse(text)).data;
  } catch {
    return undefined;
  }
}

interface Place {
  readonly noteKey: string;
  /** null where it is not set. */
  readonly value: number | null;
  readonly write: (value: number | null) => Field;
}

/**
 * The note is written in the same patch as the minimum, so it outlives the agent and its databases. A minimum that differs
 * from the note, or a note that cannot be parsed, was changed by somebody else: then only the note is removed.
 */
export function warmUpOf({ metadata }: KubernetesObject, { noteKey, value, write }: Place) {
  const text = metadata.annotations?.[noteKey];
  const note = text === undefined ? undefined : parseNote(text);
  const isOurs = note !== undefined && note.to === value;
  const from = isOurs ? note.from : value;
  const at = ['metadata', 'annotations', noteKey];
  return {
    ownerMin: from ?? 0,
    warm: text === undefined ? 0 : (note?.to ?? 1),
    ...(text !== undefined && !isOurs && ({ isOverridden: true } as const)),
    fieldsFor: (to: number): Field[] =>
      to > 0 ? [write(to), { at, to: JSON.stringify({ from, to }) }] : [...(isOurs ? [write(from)] : []), { at }],
  };
}
