import type { WarmUpBlock } from '../../../model/capacity/serverless.ts';
import { homeostatAnnotationOf, statusConditionOf } from '../objects.ts';
import { reconcilingOwnerOf } from '../owners.ts';
import { isGoFalse, readServerlessWarmUpState, type ScaledObject, type ServerlessMinReplicas } from './resources.ts';

export const kedaDefaults = { maxReplicaCount: 100, cooldownPeriod: 300 } as const;

export const isScaledObjectTarget = (
  { spec: { scaleTargetRef: target } }: ScaledObject,
  kind: string,
  name: string,
): boolean => (target?.kind || 'Deployment') === kind && target?.name === name;

/**
 * Reads a KEDA ScaledObject's minimum replica count. Returns null if it never scales to zero and is not paused; the
 * agent then treats it as an ordinary autoscaler.
 */
export function kedaMinReplicasOf(object: ScaledObject): ServerlessMinReplicas | null {
  const { spec, status } = object;
  const { declared, ...warmUp } = readServerlessWarmUpState(object, {
    noteKey: 'homeostat.dev/warm-up',
    current: { from: spec.minReplicaCount ?? null },
    write: (to) => ({ at: ['spec', 'minReplicaCount'], to: to ?? undefined }),
  });
  const blocked = blockOf(object);
  if (declared && warmUp.warm === 0 && blocked !== 'paused' && blocked !== 'idle-count') return null;
  const isForced = isKedaFlagSet(object, 'force-activation');
  // `Active` says nothing about traffic if it is forced, and is also false while the triggers cannot be read.
  const active = isForced ? undefined : statusConditionOf(status?.conditions, 'Active')?.status;
  const isMeasured = active === 'True' || (active === 'False' && !isFailing(object));
  return {
    platform: 'KEDA',
    ...warmUp,
    ownerMin: Math.max(declared ?? 0, Number(isForced)),
    max: spec.maxReplicaCount ?? kedaDefaults.maxReplicaCount,
    idleAfterMs: 1_000 * (spec.cooldownPeriod ?? kedaDefaults.cooldownPeriod),
    ...(isMeasured && { isActive: active === 'True' }),
    ...(blocked && { blocked }),
  };
}

/** As in KEDA, every value except an explicit false sets a flag. */
const isKedaFlagSet = ({ metadata }: ScaledObject, name: string): boolean =>
  !isGoFalse(metadata.annotations?.[`autoscaling.keda.sh/${name}`] ?? 'false');

/** With only scale-in paused, a warm replica would never be removed. */
const isPaused = (object: ScaledObject): boolean =>
  object.metadata.annotations?.['autoscaling.keda.sh/paused-replicas'] !== undefined ||
  ['paused', 'paused-scale-out', 'paused-scale-in'].some((name) => isKedaFlagSet(object, name));

/** While its triggers fail, KEDA does not scale up to the minimum. With a `fallback` it stays Ready meanwhile. */
const isFailing = ({ status }: ScaledObject): boolean =>
  statusConditionOf(status?.conditions, 'Ready')?.status === 'False' ||
  statusConditionOf(status?.conditions, 'Fallback')?.status === 'True';

function blockOf(object: ScaledObject): WarmUpBlock | null {
  if (isPaused(object)) return 'paused';
  if (object.spec.idleReplicaCount !== undefined) return 'idle-count';
  if (reconcilingOwnerOf(object) !== null && homeostatAnnotationOf(object, 'allow-warm-up') !== 'true')
    return 'managed';
  return isFailing(object) ? 'not-ready' : null;
}
