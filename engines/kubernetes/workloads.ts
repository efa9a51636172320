import { type Instance, type Workload, type WorkloadRole, workloadRoles } from '../../model/inventory.ts';
import type { KnownObjects, Objects } from './cluster.ts';
import { imagesOf, type Member, versionOf } from './members.ts';
import { type Autoscaler, conditionOf, controllerOf, idOf, type Keeper, markOf, type ReplicaSet } from './objects.ts';
import { rollbackTarget, sameDefectOf } from './rollback.ts';
import { serverlessIn } from './serverless/serverless.ts';
import { podSetWorkloads } from './strimzi/pod-sets.ts';
import { carriesNoService } from './unserved.ts';

const keeperKinds = { deployments: 'Deployment', statefulsets: 'StatefulSet', daemonsets: 'DaemonSet' } as const;
type KeeperName = keyof typeof keeperKinds;
export const keeperNames = Object.keys(keeperKinds) as KeeperName[];

export function workloadsOf(
  cluster: KnownObjects,
  members: readonly Member[],
  instances: readonly Instance[],
): Workload[] {
  const sets = revisionsOf(cluster);
  const pods = Map.groupBy(instances, ({ workloadId }) => workloadId);
  const autoscalers = new Map(
    cluster.all('horizontalpodautoscalers').map((one) => {
      const { kind, name } = one.spec.scaleTargetRef;
      return [`${kind} ${one.metadata.namespace}/${name}`, one];
    }),
  );
  const ending = new Set(
    cluster.all('namespaces').flatMap(({ metadata }) => (metadata.deletionTimestamp ? metadata.name : [])),
  );
  const serverlessOf = serverlessIn(cluster);
  const kept = keeperNames.flatMap((name) =>
    cluster.all(name).map((keeper) => {
      const autoscaler = autoscalers.get(`${keeperKinds[name]} ${idOf(keeper)}`);
      const workload = toWorkload(
        name,
        keeper,
        sets.get(keeper.metadata.uid) ?? [],
        pods.get(idOf(keeper)) ?? [],
        autoscaler,
      );
      // Of a namespace that is being deleted the pods go first, and nobody misses them.
      const { pending: _, rollout: _rollout, ...unwanted } = { ...workload, desired: 0 };
      if (ending.has(keeper.metadata.namespace!)) return unwanted;
      const serverless = serverlessOf(keeperKinds[name], keeper);
      return serverless === undefined ? workload : { ...workload, serverless };
    }),
  );
  const podSets = podSetWorkloads(cluster).filter(({ id }) => !kept.some((one) => one.id === id));
  const known = new Set([...kept, ...podSets].map(({ id }) => id));
  const others = Map.groupBy(
    members.filter(({ workloadId }) => !known.has(workloadId)),
    ({ workloadId }) => workloadId,
  );
  return [...kept, ...podSets, ...[...others].map(([id, own]) => unkept(cluster, id, own))];
}

/** Nobody that is watched says how many there should be: those that stay are wanted. An operator's own pods may hold data. */
function unkept(cluster: KnownObjects, id: string, own: readonly Member[]): Workload {
  const { pod } = own[0]!;
  const isReplaceable = ['Job', 'ReplicaSet', undefined].includes(controllerOf(pod)?.kind);
  return {
    id,
    role: workloadRoles.find((role) => role === markOf(pod, 'role')) ?? (isReplaceable ? 'worker' : 'storage'),
    ...(own.every((one) => carriesNoService(cluster, one.pod)) && { carriesNoService: true }),
    desired: own.filter((one) => one.pod.metadata.deletionTimestamp === undefined).length,
    version: null,
    previousVersion: null,
    domainId: pod.metadata.namespace ?? '',
    labels: {},
  };
}

/** The replica sets of each deployment, by its uid, the newest first. */
export function revisionsOf(cluster: Objects): ReadonlyMap<string, readonly ReplicaSet[]> {
  const numberOf = ({ metadata }: ReplicaSet) =>
    Number(metadata.annotations?.['deployment.kubernetes.io/revision'] ?? 0);
  const sorted = cluster.all('replicasets').sort((a, b) => numberOf(b) - numberOf(a));
  return Map.groupBy(sorted, (set) => controllerOf(set)?.uid ?? '');
}

/** What a plan binds to: it moves with every change of the `spec`, and with the bounds of the autoscaler. */
export function generationOf({ metadata }: Keeper, autoscaler: Autoscaler | undefined): string {
  const bounds = autoscaler === undefined ? '' : ` ${autoscaler.spec.minReplicas}..${autoscaler.spec.maxReplicas}`;
  return `${metadata.uid.slice(0, 8)}#${metadata.generation}${bounds}`;
}

function toWorkload(
  name: KeeperName,
  keeper: Keeper,
  [newest, ...older]: readonly ReplicaSet[],
  pods: readonly Instance[],
  autoscaler?: Autoscaler,
): Workload {
  const { metadata, spec, status } = keeper;
  const previous = rollbackTarget(older, pods);
  const rollout = rolloutOf(keeper, previous !== undefined);
  const failure = conditionOf(status.conditions, 'ReplicaFailure')?.message;
  const pending = failure
    ? ({ reason: /quota/.test(failure) ? 'quota' : 'other', detail: failure } as const)
    : undefined;
  const sameDefect = newest && previous && sameDefectOf(newest, previous, pods, pending);
  return {
    id: idOf(keeper),
    role: roleOf(name, keeper),
    desired: name === 'daemonsets' ? (status.desiredNumberScheduled ?? 0) : (spec.replicas ?? 1),
    version:
      newest === undefined ? (status.updateRevision ?? imagesOf(spec.template.spec.containers)) : versionOf(newest),
    // A release that has migrated a database says so.
    previousVersion: previous === undefined || markOf(keeper, 'rollback') === 'never' ? null : versionOf(previous),
    generation: generationOf(keeper, autoscaler),
    ...(rollout && { rollout }),
    ...(pending && { pending }),
    ...(sameDefect && { sameDefect }),
    ...(autoscaler && { autoscaler: boundsOf(autoscaler) }),
    domainId: metadata.namespace ?? '',
    labels: metadata.labels ?? {},
  };
}

/** As `kubectl rollout status` would tell. A first version that never comes up has no change to blame. */
export function rolloutOf({ metadata, spec, status }: Keeper, hasPast: boolean): Workload['rollout'] {
  const progress = conditionOf(status.conditions, 'Progressing');
  if (spec.paused) return 'paused';
  if ((status.observedGeneration ?? 0) < (metadata.generation ?? 0)) return 'rolling';
  if (progress?.status === 'False' && hasPast) return 'stuck';
  const outdated =
    (status.replicas ?? status.desiredNumberScheduled ?? 0) -
    (status.updatedReplicas ?? status.updatedNumberScheduled ?? 0);
  return outdated > 0 || (progress !== undefined && progress.reason !== 'NewReplicaSetAvailable')
    ? 'rolling'
    : undefined;
}

function boundsOf({ spec: { minReplicas: floor = 1, maxReplicas: ceiling }, status }: Autoscaler) {
  const limited = conditionOf(status?.conditions, 'ScalingLimited');
  // Who sets both alike wants that number.
  const wantsMore = limited?.reason === 'TooManyReplicas' && status?.currentReplicas === ceiling && floor < ceiling;
  return { floor, ceiling, limitedSinceMs: wantsMore ? Date.parse(limited.lastTransitionTime ?? '') : null };
}

function roleOf(name: KeeperName, keeper: Keeper): WorkloadRole {
  const said = markOf(keeper, 'role') ?? keeper.metadata.labels?.['app.kubernetes.io/component'];
  return workloadRoles.find((role) => role === said) ?? (name === 'statefulsets' ? 'storage' : 'worker');
}
