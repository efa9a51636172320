import type { ActionCall } from '../../../agent/ports.ts';
import { type DesiredField, fieldsNotAtDesiredValue } from '../fields.ts';
import { homeostatAnnotationOf, type KubernetesObject, type WorkloadController } from '../objects.ts';
import { isRevivedNote } from './revived-note.ts';

/*
 * Holds a Deployment's rollout after one new pod. With a long `minReadySeconds`, that pod gets traffic, but does not count
 * as available. Unlike a pause, this is one write with the template, and blocks no rollout if the agent never comes
 * back. The owner's values are noted in the same write, as `surge 25% ready 0 after 4 by D-7.1 for INC-3`.
 */

/** Longer than the executor takes to judge a canary. */
export const canaryHoldSeconds = 300;

const notePath = ['metadata', 'annotations', 'homeostat.dev/canary'];
const surgePath = ['spec', 'strategy', 'rollingUpdate', 'maxSurge'];
const readyPath = ['spec', 'minReadySeconds'];

export const revisionOf = ({ metadata }: KubernetesObject): number =>
  Number(metadata.annotations?.['deployment.kubernetes.io/revision'] ?? 0);

export function canaryHoldOf(object: KubernetesObject) {
  const note = homeostatAnnotationOf(object, 'canary') ?? '';
  const [, surge, ready, revision, decisionId] = /^surge (\d+%?) ready (\d+) after (\d+) by ([^.\s]+)/.exec(note) ?? [];
  if (surge === undefined || decisionId === undefined) return undefined;
  return {
    decisionId,
    maxSurge: surge.endsWith('%') ? surge : Number(surge),
    minReadySeconds: Number(ready) || undefined,
    isSuperseded: revisionOf(object) > Number(revision) + 1,
  };
}

/** Whether the hold's own `minReadySeconds` is in force. That shows a hold whoever wrote its note, as after a restore. */
export function isHeld(controller: WorkloadController): boolean {
  const hold = canaryHoldOf(controller);
  return (
    hold !== undefined &&
    hold.minReadySeconds !== canaryHoldSeconds &&
    controller.spec.minReadySeconds === canaryHoldSeconds
  );
}

/** The owner's values. The note is void if an undo has revived it, and for a field that anyone else has set since. */
function declaredOf(controller: WorkloadController) {
  const hold = isRevivedNote(controller, 'canary') && !isHeld(controller) ? undefined : canaryHoldOf(controller);
  const { minReadySeconds, strategy } = controller.spec;
  const maxSurge = strategy?.rollingUpdate?.maxSurge;
  return {
    maxSurge: hold && maxSurge === 1 ? hold.maxSurge : maxSurge,
    minReadySeconds: hold && minReadySeconds === canaryHoldSeconds ? hold.minReadySeconds : minReadySeconds,
  };
}

export function withoutCanaryHold(controller: WorkloadController): WorkloadController {
  if (canaryHoldOf(controller) === undefined) return controller;
  const { maxSurge, minReadySeconds } = declaredOf(controller);
  const { minReadySeconds: _, ...spec } = controller.spec;
  const strategy = {
    ...spec.strategy,
    ...(maxSurge !== undefined && { rollingUpdate: { ...spec.strategy?.rollingUpdate, maxSurge } }),
  };
  return { ...controller, spec: { ...spec, strategy, ...(minReadySeconds && { minReadySeconds }) } };
}

export function holdFieldsOf(
  controller: WorkloadController,
  { actionId, incidentId }: Pick<ActionCall, 'actionId' | 'incidentId'>,
): DesiredField[] {
  const { maxSurge, minReadySeconds = 0 } = declaredOf(controller);
  return fieldsNotAtDesiredValue(controller, [
    { at: surgePath, to: 1 },
    { at: readyPath, to: canaryHoldSeconds },
    {
      at: notePath,
      to: `surge ${maxSurge} ready ${minReadySeconds} after ${revisionOf(controller)} by ${actionId} for ${incidentId}`,
    },
  ]);
}

/** Empty without a hold. */
export function releaseFieldsOf(controller: WorkloadController): DesiredField[] {
  if (canaryHoldOf(controller) === undefined) return [];
  const { maxSurge, minReadySeconds } = declaredOf(controller);
  return fieldsNotAtDesiredValue(controller, [
    { at: surgePath, to: maxSurge },
    { at: readyPath, to: minReadySeconds },
    { at: notePath },
  ]);
}
