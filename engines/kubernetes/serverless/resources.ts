import { z } from 'zod';
import type { Serverless } from '../../../model/capacity/serverless.ts';
import { tryParseJson } from '../../../model/strings/json.ts';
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
  /** No route leads to it, so the platform ignores its minimum. */
  readonly isUnreachable?: boolean;
  /** The field changes that set the minimum replicas to `to`. Passing 0 restores the user's original minimum. */
  fieldsFor(to: number): DesiredField[];
}

/**
 * Content of the annotation that the agent writes when it raises the minimum replicas: the original minimum (`from`,
 * null if unset) and the raised one (`to`). `key` and `text` keep how an annotation and its value were spelled.
 */
const noteShape = z.object({
  from: z.int().min(0).nullable(),
  to: z.int().min(1),
  key: z.enum(['min-scale', 'minScale']).optional(),
  text: z
    .string()
    .regex(/^[+-]?\d+$/)
    .optional(),
});
type WarmUpNote = z.output<typeof noteShape>;

export function warmUpNoteOf({ metadata }: KubernetesObject, noteKey: string): WarmUpNote | undefined {
  const text = metadata.annotations?.[noteKey];
  return noteShape.safeParse(tryParseJson(text)).data;
}

type Original = Omit<WarmUpNote, 'to'>;

interface MinimumField {
  readonly noteKey: string;
  /** What the field holds now. */
  readonly current: Original;
  readonly write: (value: number | null, text?: string) => DesiredField;
}

/**
 * Reads from an annotation whether the agent has temporarily raised a workload's minimum replicas (a warm-up). If
 * someone else has changed the minimum since, ending the warm-up keeps their value and only removes the annotation.
 */
export function readServerlessWarmUpState(object: KubernetesObject, { noteKey, current, write }: MinimumField) {
  const isNoted = object.metadata.annotations?.[noteKey] !== undefined;
  const note = warmUpNoteOf(object, noteKey);
  const isOurs = note !== undefined && note.to === current.from;
  const original = isOurs ? note : current;
  const at = ['metadata', 'annotations', noteKey];
  return {
    /** The owner's value of the field; null if they set none. */
    declared: original.from,
    warm: isNoted ? (note?.to ?? 1) : 0,
    ...(isNoted && !isOurs && ({ isOverridden: true } as const)),
    fieldsFor: (to: number): DesiredField[] =>
      to > 0
        ? [write(to), { at, to: JSON.stringify({ ...original, to }, Object.keys(noteShape.shape)) }]
        : [...(isOurs ? [write(original.from, original.text)] : []), { at }],
  };
}

/** Whether Go's `strconv.ParseBool` reads a text as false. */
export const isGoFalse = (text = ''): boolean => /^(0|f|F|false|False|FALSE)$/.test(text);
