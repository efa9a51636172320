import { type KubernetesObject, kubeControllerRefOf, statusConditionOf } from '../objects.ts';
import {
  type KnativeRevision,
  type KnativeRoute,
  readServerlessWarmUpState,
  type ServerlessMinReplicas,
} from './resources.ts';

const prefix = 'autoscaling.knative.dev/';
/**
 * Annotation that records that the agent has raised the minimum replicas. It must use Knative's autoscaling prefix: any
 * other annotation is copied into the pod template, which restarts the pods.
 */
const noteKey = `${prefix}homeostat-warm-up`;
/** Knative's defaults: the stable window, and the grace period before the last pod is removed. */
const [windowMs, graceMs] = [60_000, 30_000];

export function knativeRevisionNameOf(deployment: KubernetesObject): string | undefined {
  const owner = kubeControllerRefOf(deployment);
  return owner?.kind === 'Revision' && owner.apiVersion.startsWith('serving.knative.dev/') ? owner.name : undefined;
}

export function knativeServiceNameOf({ metadata: { labels = {}, name } }: KubernetesObject): string {
  return labels['serving.knative.dev/service'] ?? labels['serving.knative.dev/configuration'] ?? name;
}

/** The ConfigMap whose values apply to every Revision without an annotation of its own. */
export const knativeDefaultsRef = { namespace: 'knative-serving', name: 'config-autoscaler' } as const;

export interface KnativeDefaults extends KubernetesObject {
  readonly data?: Readonly<Record<string, string>>;
}

/** @param config undefined if it cannot be read */
export function knativeMinReplicasOf(
  revision: KnativeRevision,
  config: KnativeDefaults | undefined,
): ServerlessMinReplicas {
  const annotations = revision.metadata.annotations ?? {};
  // Picks the annotation name in use. Knative accepts two spellings, such as `min-scale` and the older `minScale`, and
  // prefers the newer.
  const keyOf = (...names: string[]) => prefix + (names.find((name) => prefix + name in annotations) ?? names[0]);
  const minKey = keyOf('min-scale', 'minScale');
  const defaults = config?.data ?? {};
  const settingOf = (name: string, older: string) => annotations[keyOf(name, older)] ?? defaults[name];
  const [min, max] = [annotations[minKey], settingOf('max-scale', 'maxScale')];
  const isValid = [min, max, defaults['min-scale']].every((text) => text === undefined || /^\d{1,9}$/.test(text));
  const isFailing = statusConditionOf(revision.status?.conditions, 'Ready')?.status === 'False';
  const blocked = isValid ? isFailing && 'not-ready' : 'invalid';
  const msOf = (name: string, older: string) => goDurationMs(settingOf(name, older));
  return {
    platform: 'Knative',
    ...readServerlessWarmUpState(revision, {
      noteKey,
      value: min !== undefined && isValid ? Number(min) : null,
      byDefault: Number(defaults['min-scale']) || 0,
      // An annotation of 0 would override the cluster's minimum, so one that was absent is removed.
      write: (to) => ({ at: ['metadata', 'annotations', minKey], to: to?.toString() }),
    }),
    isMinUnknown: min === undefined && config === undefined,
    max: (isValid && Number(max)) || null,
    idleAfterMs:
      (goDurationMs(annotations[keyOf('window')] ?? defaults['stable-window']) || windowMs) +
      msOf('scale-down-delay', 'scaleDownDelay') +
      Math.max(
        goDurationMs(defaults['scale-to-zero-grace-period']) || graceMs,
        msOf('scale-to-zero-pod-retention-period', 'scaleToZeroPodRetentionPeriod'),
      ),
    ...(blocked && { blocked }),
  };
}

const unitsMs: Readonly<Record<string, number>> = { h: 3_600_000, m: 60_000, s: 1_000, ms: 1 };

/** Parses a Go duration such as `1m30s`; 0 if invalid. */
const goDurationMs = (text = ''): number =>
  [...text.matchAll(/(\d+(?:\.\d+)?)(ms|h|m|s)/g)].reduce(
    (sum, [, amount, unit]) => sum + Number(amount) * unitsMs[unit!]!,
    0,
  );

/**
 * A Knative Revision's share of traffic, from 0 to 1. It is read from the Routes' status, which reflects
 * `latestRevision` and gradual rollouts.
 */
export function knativeRevisionTrafficShare(name: string, routes: readonly KnativeRoute[]): number {
  const percents = routes.map(({ status }) =>
    (status?.traffic ?? []).reduce((sum, one) => sum + (one.revisionName === name ? Number(one.percent) || 0 : 0), 0),
  );
  return Math.min(100, Math.max(0, ...percents)) / 100;
}
