import { phrase } from '../../../../model/messages/language.ts';
import { templated } from '../../../../model/statement.ts';
import { matchesLabelSelector } from '../../label-selector.ts';
import type { KubeLabelSelector, Pod } from '../../objects.ts';
import { kubeControllerRefOf, type ResourceQuota, statusConditionOf } from '../../objects.ts';
import { parseQuantity } from '../../quantity.ts';
import { formatNameList, type KubeCause, kubectlPatchFix } from '../cause.ts';
import { lastLogLines } from '../containers.ts';
import { firstValueAtFieldPath, locateFields } from '../field-paths.ts';
import { matchingNodes, requiredAffinity } from '../node-fit.ts';
import type { CauseExplanation } from '../semantics/explanation.ts';
import type { DiagnosisSubject } from '../subject.ts';
import { type DiagnosedWorkload, declaredPodSpecOf, desiredPodCountOf, isPodLive, isPodReady } from '../workloads.ts';

const path = 'spec.strategy.rollingUpdate.maxUnavailable';
const oneUnavailable = { pointer: `/${path.replaceAll('.', '/')}`, value: 1 };

/** Explains a rollout whose new pod needs the place of an old one, which the strategy does not allow to stop first. */
export function explainBlockedRollout(subject: DiagnosisSubject, schedulerMessage: string) {
  const { graph, workload, spec } = subject;
  const value = String(firstValueAtFieldPath(workload.object, path));
  const ready = workload.pods.filter(isPodReady);
  if (!/anti-affinity|free ports/.test(schedulerMessage)) return null;
  const nodes = new Set(matchingNodes(graph, spec).map(({ metadata }) => metadata.name));
  const old = irreplaceablePodsOf(workload);
  // Old pods that share a node would not all find a place again, whatever the strategy.
  const isSpread = new Set(ready.map((one) => one.spec.nodeName)).size === ready.length;
  if (!isSpread || !old.some((one) => nodes.has(one.spec.nodeName!) && hasSameExclusiveClaim(subject, one)))
    return null;
  return {
    why: templated(
      phrase('the old pods of its rollout hold the nodes that fit, and maxUnavailable ({0}) lets none of them stop'),
      value,
    ),
    field: { path, value },
    fix: kubectlPatchFix(workload.ref, path, oneUnavailable, true),
  };
}

/** Whether the two pods exclude each other by constraints that the old pod meets where it runs. */
function hasSameExclusiveClaim({ workload, spec }: DiagnosisSubject, old: Pod): boolean {
  const [terms, ports] = [`affinity.podAntiAffinity.${requiredAffinity}`, 'containers.ports.hostPort'];
  const claimsOf = (root: object) =>
    JSON.stringify([terms, ports].flatMap((one) => locateFields(root, one)).map(({ value }) => value));
  const isRepelled = locateFields(spec, `${terms}.labelSelector`).some(({ value }) =>
    matchesLabelSelector(value as KubeLabelSelector, old.metadata.labels ?? {}),
  );
  return (
    claimsOf(spec) === claimsOf(declaredPodSpecOf(workload, old).spec) &&
    (isRepelled || locateFields(spec, ports).length > 0)
  );
}

/** The old pods of a rolling update that has all its replicas ready, and may not stop one before a new one is. */
function irreplaceablePodsOf(workload: DiagnosedWorkload): Pod[] {
  const value = String(firstValueAtFieldPath(workload.object, path));
  const desired = desiredPodCountOf(workload);
  const allowed = value.endsWith('%') ? Math.floor((Number.parseInt(value, 10) * desired) / 100) : Number(value);
  const ready = workload.pods.filter(isPodReady);
  if (allowed !== 0 || ready.length < desired) return [];
  return ready.filter((one) => kubeControllerRefOf(one)?.uid !== workload.children[0]?.metadata.uid);
}

/** Explains a rollout that has no quota or node capacity for one extra pod. */
export function explainNoRoomToSurge(
  { graph, workload, pod }: DiagnosisSubject,
  cause: KubeCause,
): CauseExplanation | null {
  const scheduling = statusConditionOf(pod?.status.conditions, 'PodScheduled')?.message ?? '';
  if (cause.type !== 'quota-exceeded' && !/Insufficient|Too many pods/.test(scheduling)) return null;
  const [old] = irreplaceablePodsOf(workload);
  const before = old && workload.children.find(({ metadata }) => metadata.uid === kubeControllerRefOf(old)?.uid);
  const needsOf = (spec: unknown) =>
    JSON.stringify(
      ['containers|initContainers.resources', 'nodeSelector|affinity|tolerations']
        .flatMap((one) => locateFields(spec, one))
        .map(({ value }) => value),
    );
  // A pod that needs more, or other nodes, might not fit into the place of an old one either.
  if (
    !before ||
    cause.field?.path === path ||
    needsOf(before.declared?.spec) !== needsOf(declaredPodSpecOf(workload).spec)
  )
    return null;
  const value = String(firstValueAtFieldPath(workload.object, path));
  const hint = templated(phrase('Make room for one more pod, or let an old one stop first with maxUnavailable 1'));
  return {
    why: templated(
      phrase(
        '{0}. Its old pods leave no room for the extra pod of the rollout (maxSurge), and maxUnavailable ({1}) lets none of them stop',
      ),
      cause.summary,
      value,
    ),
    fix: kubectlPatchFix(
      workload.ref,
      path,
      oneUnavailable,
      cause.type !== 'quota-exceeded' || !isOverdrawn(graph.find(cause.object)),
      hint,
    ),
  };
}

/** A quota that was lowered below its use would refuse the replacement of a stopped pod, too. */
function isOverdrawn(quota: ResourceQuota | undefined): boolean {
  const { hard = {}, used = {} } = quota?.status ?? {};
  return !quota || Object.keys(hard).some((one) => (parseQuantity(used[one]) ?? 0) > (parseQuantity(hard[one]) ?? 0));
}

/** Explains a pod that needs a volume, or a lock on it, that another pod of its workload holds. */
export function explainVolumeHeld(subject: DiagnosisSubject, cause: KubeCause): CauseExplanation | null {
  const { graph, workload, pod } = subject;
  if (pod === null || workload.ref.kind !== 'Deployment') return null;
  const claimsOf = ({ spec }: Pod) => spec.volumes?.flatMap((one) => one.persistentVolumeClaim?.claimName ?? []) ?? [];
  const shared = (other: Pod) => claimsOf(other).filter((name) => claimsOf(pod).includes(name));
  const holder = workload.pods.find((one) => one !== pod && isPodReady(one) && shared(one).length > 0);
  const isExcluded =
    pod.status.phase === 'Pending'
      ? [...graph.events('Pod', pod), ...(pod.status.conditions ?? [])].some(({ message = '' }) =>
          /Multi-Attach|ReadWriteOncePod/.test(message),
        )
      : cause.type === 'container-crashing' && lastLogLines(subject).some((line) => /\bf?lock(ed|file)?\b/i.test(line));
  if (holder === undefined || !isExcluded) return null;
  const why = templated(
    phrase('{0}. Pod {1} of the same Deployment holds the volume {2}'),
    cause.summary,
    holder.metadata.name,
    formatNameList(shared(holder)),
  );
  return desiredPodCountOf(workload) > 1
    ? {
        why,
        field: { path: 'spec.replicas', value: `${desiredPodCountOf(workload)}` },
        fix: { text: templated(phrase('Run one replica, or give each its own volume with a StatefulSet')) },
      }
    : {
        why,
        field: { path: 'spec.strategy.type', value: 'RollingUpdate' },
        fix: {
          text: templated(
            phrase('Use the strategy Recreate, which stops the old pod first. Each rollout then has a short downtime'),
          ),
        },
      };
}

/** Explains a DaemonSet that starts a new pod beside the old one, although both need the same port of the node. */
export function explainSurgeOnHostPort({ workload, pod }: DiagnosisSubject, cause: KubeCause): CauseExplanation | null {
  const [surge] = locateFields(workload.object, 'spec.updateStrategy.rollingUpdate.maxSurge');
  const isPortTaken = statusConditionOf(pod?.status.conditions, 'PodScheduled')?.message?.includes('free ports');
  const isSurging = workload.pods.filter(isPodLive).length > desiredPodCountOf(workload);
  if (!surge || /^0%?$/.test(String(surge.value)) || !isPortTaken || !isSurging) return null;
  return {
    why: templated(phrase('{0}. Its old pod holds the hostPort, and maxSurge keeps that pod running'), cause.summary),
    field: { path: surge.path, value: String(surge.value) },
    fix: { text: templated(phrase('Set maxSurge to 0 and maxUnavailable to 1')) },
  };
}
