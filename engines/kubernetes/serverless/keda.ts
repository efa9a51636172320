import type { WarmUpBlock } from '../../../model/serverless.ts';
import { conditionOf, markOf } from '../objects.ts';
import { ownerOf } from '../owners.ts';
import { type Minimum, type ScaledObject, warmUpOf } from './resources.ts';

/** KEDA's defaults. */
const [maxReplicas, cooldownS] = [100, 300];

export const scales = ({ spec: { scaleTargetRef: target } }: ScaledObject, kind: string, name: string): boolean =>
  (target?.kind || 'Deployment') === kind && target?.name === name;

/** Null for one that never scales to zero and is not paused: its HPA says all that matters. */
export function kedaMinimum(object: ScaledObject): Minimum | null {
  const { spec, status } = object;
  const warmUp = warmUpOf(object, {
    noteKey: 'homeostat.dev/warm-up',
    value: spec.minReplicaCount ?? null,
    write: (to) => ({ at: ['spec', 'minReplicaCount'], to: to ?? undefined }),
  });
  const blocked = blockOf(object);
  if (warmUp.ownerMin > 0 && warmUp.warm === 0 && blocked !== 'paused' && blocked !== 'idle-count') return null;
  const active = conditionOf(status?.conditions, 'Active')?.status;
  return {
    platform: 'KEDA',
    ...warmUp,
    max: spec.maxReplicaCount ?? maxReplicas,
    idleAfterMs: 1_000 * (spec.cooldownPeriod ?? cooldownS),
    ...((active === 'True' || active === 'False') && { isActive: active === 'True' }),
    ...(blocked && { blocked }),
  };
}

function blockOf(object: ScaledObject): WarmUpBlock | null {
  // KEDA takes every value for true that Go does not parse as false. A pause of one direction would strand a warm replica.
  const isPaused = Object.entries(object.metadata.annotations ?? {}).some(
    ([key, value]) =>
      key.startsWith('autoscaling.keda.sh/paused') &&
      (key.endsWith('-replicas') || !/^(0|f|F|false|False|FALSE)$/.test(value)),
  );
  if (isPaused) return 'paused';
  if (object.spec.idleReplicaCount !== undefined) return 'idle-count';
  if (ownerOf(object) !== null && markOf(object, 'allow-warm-up') !== 'true') return 'managed';
  return conditionOf(object.status?.conditions, 'Ready')?.status === 'False' ? 'not-ready' : null;
}
