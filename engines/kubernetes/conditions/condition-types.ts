import type { CauseLayer, ConditionType } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';

const types = {
  'node-unhealthy': ['node', phrase('Node * is unhealthy')],
  'volume-unavailable': ['storage', phrase('A volume of * is unavailable')],
  'reference-missing': ['configuration', phrase('* refers to an object that does not exist')],
  'quota-exceeded': ['configuration', phrase('* exceeds a resource quota')],
  'admission-refused': ['configuration', phrase('The pods of * are refused at admission')],
  'webhook-unavailable': ['configuration', phrase('The admission webhook * is unavailable')],
  'rbac-denied': ['configuration', phrase('RBAC denies a request of *')],
  'pod-unschedulable': ['instance', phrase('A pod of * cannot be scheduled')],
  'image-pull-failed': ['instance', phrase('An image of * cannot be pulled')],
  'container-cannot-start': ['instance', phrase('A container of * cannot start')],
  'container-crashing': ['instance', phrase('A container of * keeps crashing')],
  'container-oom-killed': ['instance', phrase('A container of * runs out of memory')],
  'cpu-throttled': ['instance', phrase('A container of * is slowed by its CPU limit')],
  'probe-failing': ['instance', phrase('A probe of * is failing')],
  'pod-evicted': ['instance', phrase('The pods of * are evicted')],
  'deletion-stuck': ['instance', phrase('The deletion of * is stuck')],
  'replicas-unavailable': ['workload', phrase('* has fewer ready replicas than it wants')],
  'scaled-to-zero': ['workload', phrase('* is scaled to zero but still in use')],
  'autoscaler-failing': ['workload', phrase('The autoscaler * cannot scale')],
  'errors-logged': ['workload', phrase('* keeps logging errors')],
  'status-failing': ['workload', phrase('* reports a failure')],
  'service-misconfigured': ['network', phrase('* does not reach its pods')],
  'listens-on-loopback': ['network', phrase('* listens only on a loopback address')],
  'address-wrong': ['network', phrase('* calls an address that nothing serves')],
  'network-policy-blocks': ['network', phrase('* blocks traffic that is needed')],
  'run-failed': ['job', phrase('A run of * failed')],
  'run-blocked': ['job', phrase('A run of * does not finish')],
} as const satisfies Readonly<Record<string, readonly [CauseLayer, string]>>;

export type KubeConditionId = keyof typeof types;

/**
 * The kinds of fault that the Kubernetes diagnosis reports. A fault must last 20 s, which allows time for related
 * manifests to be applied. Each rule adds its own grace period.
 */
export const kubeConditionTypes: readonly ConditionType[] = Object.entries(types).map(([id, [layer, title]]) => ({
  id,
  title,
  layer,
  severity: 3,
  holdDownMs: 20_000,
}));
