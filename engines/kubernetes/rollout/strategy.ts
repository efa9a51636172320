import type { ActionCall } from '../../../agent/ports.ts';
import type { RolloutPace } from '../../../model/cluster/rollout-pace.ts';
import { type DesiredField, fieldsNotAtDesiredValue } from '../fields.ts';
import { homeostatAnnotationOf, type KubernetesObject, type WorkloadController } from '../objects.ts';
import { reconcilingOwnerOf } from '../owners.ts';
import {
  canaryHoldOf,
  canaryHoldSeconds,
  holdFieldsOf,
  isHeld,
  releaseFieldsOf,
  revisionOf,
  withoutCanaryHold,
} from './canary-hold.ts';
import { isRevivedNote } from './revived-note.ts';

/*
 * Reads a workload's update strategy, and lowers its `maxUnavailable` for the time of a rollout. The owner's value is
 * noted on the object in the same write, as `25% to 1 after 4 by D-7.1 for INC-3`, so that any agent can restore it.
 */

type PacedCall = Pick<ActionCall, 'actionId' | 'incidentId' | 'unavailableMax' | 'isCanary'>;

const notePath = ['metadata', 'annotations', 'homeostat.dev/paced'];

const strategyKeyOf = ({ spec }: WorkloadController) => (spec.updateStrategy ? 'updateStrategy' : 'strategy');
const rollingUpdateOf = (controller: WorkloadController) => controller.spec[strategyKeyOf(controller)]?.rollingUpdate;

export const hasPaceNote = (object: KubernetesObject): boolean => homeostatAnnotationOf(object, 'paced') !== undefined;

/** Whether a Deployment has begun another rollout since the one that was slowed. */
export function isPaceSuperseded(object: KubernetesObject): boolean {
  return revisionOf(object) > Number(/ after (\d+) /.exec(homeostatAnnotationOf(object, 'paced') ?? '')?.[1]) + 1;
}

/** The owner's `maxUnavailable`. The note is void once anyone else has set the field, or if an undo has revived it. */
function declaredUnavailableOf(controller: WorkloadController): number | string | undefined {
  const current = rollingUpdateOf(controller)?.maxUnavailable;
  const [, from, to] = /^(\d+%?) to (\d+) /.exec(homeostatAnnotationOf(controller, 'paced') ?? '') ?? [];
  if (from === undefined || Number(to) !== current) return current;
  if (isRevivedNote(controller, 'paced') && !isHeld(controller)) return current;
  return from.endsWith('%') ? from : Number(from);
}

/** The object as its owner declared it, so that a temporary pace is neither recorded nor reverted as a change. */
export function withDeclaredStrategy(object: object): object {
  const given = object as WorkloadController;
  if (!given.metadata || !given.spec) return object;
  const controller = withoutCanaryHold(given);
  if (!hasPaceNote(controller) || !rollingUpdateOf(controller)) return controller;
  const key = strategyKeyOf(controller);
  const rollingUpdate = { ...rollingUpdateOf(controller), maxUnavailable: declaredUnavailableOf(given) };
  return { ...controller, spec: { ...controller.spec, [key]: { ...controller.spec[key], rollingUpdate } } };
}

export const desiredPodsOf = (kind: string, { spec, status }: WorkloadController): number =>
  kind === 'DaemonSet' ? (status.desiredNumberScheduled ?? 0) : (spec.replicas ?? 1);

export function strategyPaceOf(kind: string, controller: WorkloadController): RolloutPace {
  const key = strategyKeyOf(controller);
  const desired = desiredPodsOf(kind, controller);
  const fixed = (atOnce: number, setting: string) => ({ atOnce, slowest: atOnce, setting });
  const { type = 'RollingUpdate' } = controller.spec[key] ?? {};
  if (type !== 'RollingUpdate') return fixed(type === 'OnDelete' ? 0 : desired, `spec.${key}.type: ${type}`);
  const { maxSurge = 0, partition = 0 } = rollingUpdateOf(controller) ?? {};
  const unavailable = declaredUnavailableOf(controller);
  const replaced = Math.max(0, desired - Number(partition));
  if (unavailable === undefined) return fixed(Math.min(1, replaced), `spec.${key}.type: ${type}`);
  const podsOf = (value: number | string) =>
    typeof value === 'number' ? value : (Number.parseInt(value, 10) * desired) / 100;
  // Without a surge, the controllers take one pod even if the share rounds to none.
  const least = podsOf(maxSurge) > 0 ? 0 : 1;
  const round = kind === 'Deployment' ? Math.floor : Math.ceil;
  const atOnce = Math.min(replaced, Math.max(least, round(podsOf(unavailable))));
  const setting = `spec.${key}.rollingUpdate.maxUnavailable: ${unavailable}`;
  // A DaemonSet replaces at once every old pod that has not been ready for `minReadySeconds`, whatever its strategy.
  const { minReadySeconds } = controller.spec;
  const { numberReady = 0, numberAvailable = 0 } = kind === 'DaemonSet' && minReadySeconds ? controller.status : {};
  if (numberReady > numberAvailable)
    return fixed(Math.max(atOnce, desired - numberAvailable), `spec.minReadySeconds: ${minReadySeconds}`);
  // A reconciler would restore the strategy in the middle of the rollout.
  return { atOnce, slowest: reconcilingOwnerOf(controller) ? atOnce : Math.min(atOnce, least), setting };
}

export const setsStrategy = (fields: readonly Pick<DesiredField, 'at'>[]): boolean =>
  fields.some(({ at }) => at[0] === 'spec' && (at[1] === 'strategy' || at[1] === 'updateStrategy'));

/** The fields that slow a workload's rollouts as far as possible toward a bound. Without one, they restore its strategy. */
export function paceFieldsOf(
  kind: string,
  controller: WorkloadController,
  { actionId, incidentId, unavailableMax = Number.POSITIVE_INFINITY }: PacedCall,
): DesiredField[] {
  const { atOnce, slowest } = strategyPaceOf(kind, controller);
  const declared = declaredUnavailableOf(controller);
  const to = Math.max(slowest, unavailableMax);
  return fieldsNotAtDesiredValue(controller, [
    { at: ['spec', strategyKeyOf(controller), 'rollingUpdate', 'maxUnavailable'], to: to < atOnce ? to : declared },
    {
      at: notePath,
      to:
        to < atOnce
          ? `${declared} to ${to} after ${revisionOf(controller)} by ${actionId} for ${incidentId}`
          : undefined,
    },
  ]);
}

/** The fields of an edit, with those that set the pace if it starts or resumes a rollout. */
export function withPaceFields(
  object: KubernetesObject & { readonly kind: string },
  fields: readonly DesiredField[],
  call: PacedCall,
): readonly DesiredField[] {
  if (!/^(Deployment|StatefulSet|DaemonSet)$/.test(object.kind) || setsStrategy(fields)) return fields;
  const rolls = fields.some(({ at, to }) => at[1] === 'template' || (at[1] === 'paused' && !to));
  const controller = object as KubernetesObject as WorkloadController;
  if (!rolls) return fields;
  const setsTiming = fields.some(({ at }) => at[1] === 'minReadySeconds' || at[1] === 'progressDeadlineSeconds');
  if (setsTiming) return [...fields, ...paceFieldsOf(object.kind, controller, call)];
  return call.isCanary && canHoldCanary(object.kind, controller)
    ? [
        ...fields,
        ...paceFieldsOf(object.kind, controller, { ...call, unavailableMax: 0 }),
        ...holdFieldsOf(controller, call),
      ]
    : [...fields, ...paceFieldsOf(object.kind, controller, call), ...releaseFieldsOf(controller)];
}

/** The owner must allow a further pod, and the API server a hold that is shorter than the progress deadline. */
export function canHoldCanary(kind: string, controller: WorkloadController): boolean {
  const { progressDeadlineSeconds = 600, minReadySeconds = 0 } = controller.spec;
  const fitsHold = minReadySeconds <= canaryHoldSeconds && canaryHoldSeconds < progressDeadlineSeconds;
  return (
    kind === 'Deployment' &&
    fitsHold &&
    !reconcilingOwnerOf(controller) &&
    strategyPaceOf(kind, controller).slowest === 0
  );
}

/** The fields with which a plan's next call lets the other pods follow its canary; empty for any other call. */
export function goOnFieldsOf(object: KubernetesObject, call: PacedCall): DesiredField[] {
  if (call.isCanary || canaryHoldOf(object)?.decisionId !== call.actionId.split('.')[0]) return [];
  const controller = object as WorkloadController;
  return [...paceFieldsOf('Deployment', controller, call), ...releaseFieldsOf(controller)];
}
