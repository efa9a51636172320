import type { WarmUpBlock } from '../../../model/capacity/serverless.ts';
import { goDurationMs } from '../go-duration.ts';
import { type KubernetesObject, kubeControllerRefOf, statusConditionOf } from '../objects.ts';
import {
  isGoFalse,
  type KnativeRevision,
  type KnativeRoute,
  readServerlessWarmUpState,
  type ServerlessMinReplicas,
  warmUpNoteOf,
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

/**
 * The release that installed one of Knative's own objects; null for a build without a number. Before 1.21, a changed
 * annotation of a Revision does not reach its autoscaler, and restarts its pods.
 */
export function knativeReleaseOf(object: KubernetesObject | undefined) {
  const labels = object?.metadata.labels ?? {};
  const label = labels['app.kubernetes.io/version'] ?? labels['serving.knative.dev/release'] ?? '';
  const [, version, major, minor] = /^(?:release-)?v?((\d+)\.(\d+)(?:\.\d+)?)/.exec(label) ?? [];
  return version === undefined ? null : { version, isOutdated: (Number(major) - 1 || Number(minor) - 21) < 0 };
}

/** Knative accepts two spellings of most annotations, and prefers the newer. */
const olderSpellings: Readonly<Record<string, string>> = {
  'min-scale': 'minScale',
  'max-scale': 'maxScale',
  'initial-scale': 'initialScale',
  'scale-down-delay': 'scaleDownDelay',
  'scale-to-zero-pod-retention-period': 'scaleToZeroPodRetentionPeriod',
};

const annotationOf = ({ metadata: { annotations = {} } }: KnativeRevision, name: string): string | undefined =>
  annotations[prefix + name] ?? annotations[prefix + (olderSpellings[name] ?? name)];

const countOf = (text: string | undefined): number | null => (/^\+?\d{1,9}$/.test(text ?? '') ? Number(text) : null);

/**
 * The bounds that Knative's autoscaler applies to a Revision. `max` is the highest minimum that it accepts.
 * @param config undefined if it cannot be read
 */
export function knativeMinReplicasOf(
  revision: KnativeRevision,
  config: KnativeDefaults | undefined,
): ServerlessMinReplicas {
  const defaults = config?.data ?? {};
  const settingOf = (name: string, byDefault = name) => annotationOf(revision, name) ?? defaults[byDefault];
  const { declared, ...warmUp } = warmUpStateOf(revision);
  const keepsOne =
    isGoFalse(defaults['enable-scale-to-zero']) ||
    settingOf('class', 'pod-autoscaler-class') === 'hpa.autoscaling.knative.dev';
  const isUnreachable = revision.metadata.labels?.['serving.knative.dev/routingState'] === 'reserve';
  // The webhook rejects a minimum above the activation scale.
  const maxima = [settingOf('max-scale'), annotationOf(revision, 'activation-scale')].flatMap(
    (one) => countOf(one) || [],
  );
  const blocked = blockOf(revision, config);
  return {
    platform: 'Knative',
    ...warmUp,
    ownerMin: Math.max(Number(keepsOne), isUnreachable ? 0 : (declared ?? countOf(defaults['min-scale']) ?? 0)),
    isMinUnknown: annotationOf(revision, 'min-scale') === undefined && config === undefined,
    isUnreachable,
    max: maxima.length === 0 ? null : Math.min(...maxima),
    idleAfterMs:
      (goDurationMs(settingOf('window', 'stable-window')) || windowMs) +
      goDurationMs(settingOf('scale-down-delay')) +
      Math.max(
        goDurationMs(defaults['scale-to-zero-grace-period']) || graceMs,
        goDurationMs(settingOf('scale-to-zero-pod-retention-period')),
      ),
    ...(blocked && { blocked }),
  };
}

function warmUpStateOf(revision: KnativeRevision) {
  const textOf = (key: string) => revision.metadata.annotations?.[prefix + key];
  const inForce = textOf('min-scale') === undefined && textOf('minScale') !== undefined ? 'minScale' : 'min-scale';
  const key = warmUpNoteOf(revision, noteKey)?.key ?? inForce;
  const [text, from] = [textOf(key), countOf(textOf(key))];
  const state = readServerlessWarmUpState(revision, {
    noteKey,
    current: { from, key, ...(from !== null && text !== String(from) && { text }) },
    // An annotation of 0 would override the cluster's minimum, so one that was absent is removed.
    write: (to, spelled) => ({ at: ['metadata', 'annotations', prefix + key], to: spelled ?? to?.toString() }),
  });
  // During a warm-up the owner may set the other spelling, which then hides the agent's value or is hidden by it.
  const other = countOf(textOf(key === 'minScale' ? 'min-scale' : 'minScale'));
  const isRespelled = state.warm > 0 && other !== null && (key === 'minScale' || state.declared === null);
  return isRespelled ? { ...state, declared: other, isOverridden: true as const } : state;
}

function blockOf(revision: KnativeRevision, config: KnativeDefaults | undefined): WarmUpBlock | null {
  if (knativeReleaseOf(config)?.isOutdated) return 'outdated';
  const defaults = config?.data ?? {};
  const bounds = ['min-scale', 'max-scale'].flatMap((name) => [annotationOf(revision, name), defaults[name]]);
  if (bounds.some((text) => text !== undefined && countOf(text) === null)) return 'invalid';
  // The webhook checks every annotation at each update, against limits that may be newer than the Revision.
  const [max, limit] = [countOf(annotationOf(revision, 'max-scale')), countOf(defaults['max-scale-limit'])];
  if (limit && max !== null && (max === 0 || max > limit)) return 'invalid';
  const forbidsZero = config !== undefined && isGoFalse(defaults['allow-zero-initial-scale'] ?? 'false');
  if (forbidsZero && countOf(annotationOf(revision, 'initial-scale')) === 0) return 'invalid';
  return statusConditionOf(revision.status?.conditions, 'Ready')?.status === 'False' ? 'not-ready' : null;
}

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
