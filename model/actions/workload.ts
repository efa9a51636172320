import { findDeclaredContainer, type Limits, runningLimitsOf } from '../cluster/containers.ts';
import { phrase, t } from '../messages/language.ts';
import type { WorkloadView } from './cluster-view.ts';
import { restarted } from './effects.ts';
import { actionUndoneBy, actionWithoutUndo, defineAction } from './entry.ts';
import { affectsWorkload, rolloutImpact, scalingImpact } from './impact.ts';
import { ifListed } from './lasting-change.ts';
import {
  actionInstanceCountMax,
  countParam,
  integerParam,
  memoryBytesParam,
  nameParam,
  noParams,
  nullableParam,
  optionalParam,
  positiveParam,
} from './parameters.ts';

const limitKeys = ['cpuCores', 'memoryBytes'] as const;

/** Engines round the limits that they are given. */
const isAbout = (actual: number | null, wanted: number | null) =>
  wanted === null || Math.abs((actual ?? 0) / wanted - 1) < 0.02;

/** CEL for a limit of the target workload, or of one of its containers. */
export const limitExpression = (limit: 'memoryLimit' | 'cpuLimit', container: string | undefined): string =>
  `workload.${limit}(target.id${container === undefined ? '' : `, ${JSON.stringify(container)}`})`;

/** The value that `workload.scale` writes: the autoscaler's floor if there is one, since it would undo a count. */
export const scaledValueOf = ({ autoscaler, desired }: WorkloadView): number => autoscaler?.floor ?? desired;

export const workloadActions = {
  'workload.scale': defineAction({
    since: 1,
    targetKind: 'workload',
    risk: 'low',
    capacity: null,
    done: phrase('Scaled *'),
    ...actionUndoneBy('workload.scale'),
    idempotency: 'sets an absolute count',
    params: { to: countParam },
    sample: (input) => ({ to: input.count }),
    detail: ({ to }) => t` to ${to}`,
    // Restoring the owner's floor removes no replica: the autoscaler decides that, by the load.
    takes: (id, cluster, { to }) =>
      cluster.workloads.get(id)?.autoscaler?.isRaised ? affectsWorkload(id, cluster) : scalingImpact(id, cluster, to),
    inverseParams(id, { workloads }) {
      const workload = workloads.get(id);
      const to = workload && scaledValueOf(workload);
      return to === undefined ? null : { to };
    },
    effects: { target: ['scales', 'costs'] },
    sets: ({ to }) => ({ replicas: to }),
    leaves: {
      class: 'replicas',
      isInForce: (id, { workloads }, { to }) =>
        ifListed(workloads.get(id), (workload) => scaledValueOf(workload) === to),
      exceeds: ({ to }, declared) => to > declared.to,
      givenBack: ({ to }, unready = 0) => [
        `workload.scaledTo(target.id) == ${to}.0`,
        `workload.ready(target.id) >= ${to - unready}.0`,
      ],
    },
  }),
  'workload.set-resources': defineAction({
    since: 1,
    targetKind: 'workload',
    risk: 'high',
    capacity: 'neither',
    done: phrase('Changed the limits of *'),
    ...actionUndoneBy('workload.set-resources'),
    idempotency: 'sets absolute limits',
    params: {
      cpuCores: nullableParam(positiveParam(1_024)),
      memoryBytes: nullableParam(memoryBytesParam),
      container: optionalParam(nameParam),
    },
    conflict: (params) => (params.cpuCores === null && params.memoryBytes === null ? 'changes nothing' : null),
    sample: ({ bytes }) => ({ cpuCores: 1, memoryBytes: bytes }),
    detail: ({ container }) => (container === undefined ? '' : t` (container ${container})`),
    takes: (id, cluster) => ({
      ...rolloutImpact(id, cluster),
      ...(cluster.workloads.get(id)?.pace?.resizesInPlace && { pace: { atOnce: 0, slowest: 0, setting: '' } }),
    }),
    inverseParams(id, cluster, params) {
      const declared = findDeclaredContainer(cluster.workloads.get(id)?.containers, params.container);
      const [running] = runningLimitsOf(id, cluster, params.container);
      if ((declared ?? running) === undefined) return null;
      const before = {
        cpuCores: declared?.cpuLimitCores ?? running?.cpuLimitCores ?? null,
        memoryBytes: declared?.memoryLimitBytes ?? running?.memoryLimitBytes ?? null,
      };
      const written = limitKeys.filter((key) => params[key] !== null);
      const unset = limitKeys.filter((key) => before[key] === null);
      // No action removes a limit, so a second one has no undo. For a first one, the guard denies the empty undo.
      if (unset.length === 1 && unset.some((key) => written.includes(key))) return null;
      return { ...params, ...Object.fromEntries(written.map((key) => [key, before[key]])) };
    },
    effects: { target: ['changes-spec', 'costs'], instance: restarted },
    leaves: {
      class: 'limit',
      isInForce(id, cluster, { cpuCores, memoryBytes, container }) {
        const isSet = (limits: Limits) =>
          isAbout(limits.cpuLimitCores, cpuCores) && isAbout(limits.memoryLimitBytes, memoryBytes);
        const workload = cluster.workloads.get(id);
        const declared = findDeclaredContainer(workload?.containers, container);
        if (declared !== undefined && !isSet(declared)) return false;
        // Until a rollout ends, which under `OnDelete` may take weeks, the instances do not show the workload's limits.
        if (workload?.rollout || !cluster.instancesOfWorkload.has(id)) return null;
        return runningLimitsOf(id, cluster, container).some(isSet);
      },
      completed: (params, others) => ({
        ...params,
        cpuCores: params.cpuCores ?? others.cpuCores,
        memoryBytes: params.memoryBytes ?? others.memoryBytes,
      }),
      exceeds: (params, declared) =>
        limitKeys.some((key) => (params[key] ?? 0) > (declared[key] ?? Number.POSITIVE_INFINITY)),
      givenBack: ({ memoryBytes, container }) => [
        'workload.healthyShare(target.id) >= 1.0',
        'workload.rollout(target.id) == "done"',
        ...(memoryBytes === null ? [] : [`${limitExpression('memoryLimit', container)} <= ${memoryBytes}.0`]),
      ],
    },
  }),
  'workload.rollback': defineAction({
    since: 1,
    targetKind: 'workload',
    risk: 'high',
    capacity: 'neither',
    done: phrase('Rolled * back'),
    ...actionUndoneBy('workload.rollback'),
    idempotency: 'sets an absolute version',
    params: { toVersion: nameParam },
    sample: () => ({ toVersion: 'previous' }),
    takes: (id, cluster, { toVersion }) => rolloutImpact(id, cluster, ({ version }) => version !== toVersion),
    fromCluster(id, { workloads }) {
      const toVersion = workloads.get(id)?.previousVersion;
      return toVersion == null ? null : { toVersion };
    },
    inverseParams(id, { workloads }) {
      const toVersion = workloads.get(id)?.version;
      return toVersion == null ? null : { toVersion };
    },
    effects: { target: ['changes-spec', 'reverts'], instance: restarted },
    sets: ({ toVersion }) => ({ version: toVersion }),
  }),
  'workload.restart': defineAction({
    since: 2,
    targetKind: 'workload',
    risk: 'high',
    capacity: 'neither',
    done: phrase('Began a rolling restart of *'),
    ...actionWithoutUndo(
      phrase('the same version runs afterwards; members are replaced at the pace of a rollout'),
      true,
    ),
    idempotency: 'one rollout for each action id',
    simulated: false,
    ...noParams,
    takes: (id, cluster) => rolloutImpact(id, cluster),
    effects: { target: ['interrupts'], instance: restarted },
  }),
  'workload.pause-rollout': defineAction({
    since: 2,
    targetKind: 'workload',
    risk: 'low',
    capacity: 'neither',
    done: phrase('Paused the rollout of *'),
    ...actionUndoneBy('workload.resume-rollout'),
    idempotency: 'pausing a paused rollout changes nothing',
    simulated: false,
    ...noParams,
    takes: affectsWorkload,
    effects: { target: ['changes-spec'] },
    leaves: {
      class: 'manual',
      isInForce: (id, { workloads }) => ifListed(workloads.get(id), ({ rollout }) => rollout === 'paused'),
    },
  }),
  'workload.resume-rollout': defineAction({
    since: 2,
    targetKind: 'workload',
    risk: 'high',
    capacity: 'neither',
    done: phrase('Resumed the rollout of *'),
    ...actionUndoneBy('workload.pause-rollout'),
    idempotency: 'resuming a rollout that is not paused changes nothing',
    simulated: false,
    ...noParams,
    takes: (id, cluster) => rolloutImpact(id, cluster),
    effects: { target: ['changes-spec'], instance: restarted },
  }),
  'workload.set-autoscaler': defineAction({
    since: 2,
    targetKind: 'workload',
    risk: 'low',
    capacity: null,
    done: phrase('Changed the autoscaler bounds of *'),
    ...actionUndoneBy('workload.set-autoscaler'),
    idempotency: 'sets absolute bounds',
    simulated: false,
    params: { floor: countParam, ceiling: integerParam(1, actionInstanceCountMax) },
    conflict: ({ floor, ceiling }) => (floor > ceiling ? 'has its floor above its ceiling' : null),
    sample: (input) => ({ floor: 1, ceiling: input.count }),
    detail: ({ floor, ceiling }) => t` to ${`${floor}..${ceiling}`}`,
    takes: (id, cluster, { ceiling }) => scalingImpact(id, cluster, ceiling),
    inverseParams(id, { workloads }) {
      const { floor, ceiling } = workloads.get(id)?.autoscaler ?? {};
      return floor === undefined ? null : { floor, ceiling };
    },
    effects: { target: ['scales', 'costs'] },
    sets: (autoscaler) => ({ autoscaler }),
    leaves: {
      class: 'limit',
      isInForce: (id, { workloads }, { floor, ceiling }) =>
        ifListed(
          workloads.get(id),
          ({ autoscaler }) => autoscaler?.ceiling === ceiling && (autoscaler.isRaised ?? autoscaler.floor === floor),
        ),
      exceeds: ({ floor, ceiling }, declared) => floor > declared.floor || ceiling > declared.ceiling,
      givenBack: ({ floor, ceiling }) => [
        `workload.floor(target.id) == ${floor}.0`,
        `workload.ceiling(target.id) == ${ceiling}.0`,
      ],
    },
  }),
  'workload.keep-warm': defineAction({
    since: 3,
    targetKind: 'workload',
    risk: 'low',
    // Keeping fewer serverless replicas warm does not count as removing capacity, because the platform removes only
    // idle replicas.
    capacity: 'neither',
    done: phrase('Set the warm replicas of *'),
    ...actionUndoneBy('workload.keep-warm'),
    idempotency: 'sets an absolute minimum; 0 restores the original one',
    simulated: false,
    params: { to: countParam },
    sample: (input) => ({ to: input.count }),
    detail: ({ to }) => t` to ${to}`,
    takes: affectsWorkload,
    inverseParams(id, { workloads }, { to }) {
      const warm = workloads.get(id)?.serverless?.warm;
      return warm === undefined ? null : { to: Math.min(warm, to) };
    },
    effects: { target: ['scales', 'costs'] },
    sets: ({ to }) => ({ warmReplicas: to }),
    leaves: {
      class: 'limit',
      isInForce: (id, { workloads }, { to }) =>
        ifListed(workloads.get(id), ({ serverless }) => serverless?.warm === to),
      exceeds: ({ to }, declared) => to > declared.to,
      givenBack: ({ to }) => [`workload.warm(target.id) == ${to}.0`],
    },
  }),
};
