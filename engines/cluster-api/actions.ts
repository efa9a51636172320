import { nodeGroupGeneration } from '../../model/capacity/node-group.ts';
import { RequestRejected } from '../../net/rest-client.ts';
import { withKubeConflictRetries } from '../shared/kube-node-groups.ts';
import { type KubeResourceClient, kubeResourcePath } from '../shared/kube-resources.ts';
import type { ActionHandler, ActionRequest, PolledEngine } from '../shared/polled-engine.ts';
import { clusterApiNodeGroupOf } from './node-groups.ts';
import {
  autoscalerBounds,
  autoscalerMinSizeKey,
  clusterApiMinSizeAnnotationKey,
  hasClusterApiPausedAnnotation,
  whyMinSizeCannotChange,
  whyNodeRemovalIsBlocked,
  whyReplicaCountCannotChange,
} from './ownership.ts';
import type { ClusterApiMachine, MachineGroup } from './resources.ts';

const markKey = 'cluster.x-k8s.io/delete-machine';
/**
 * Annotation on a Machine that the agent is removing. Its value is the action id and the replica count before the
 * removal, separated by a space.
 */
const removalKey = 'homeostat.dev/removal';

type ReadGroup = (order: Pick<ActionRequest, 'spec' | 'signal'>) => Promise<MachineGroup>;
type Annotated = Pick<ClusterApiMachine, 'metadata'>;

export function clusterApiActions(
  kube: KubeResourceClient,
  groups: (signal: AbortSignal) => Promise<MachineGroup[]>,
): PolledEngine['actions'] {
  const read: ReadGroup = async ({ spec: { target }, signal }) => {
    const group = (await groups(signal)).find(({ id }) => id === target.id);
    if (group === undefined) throw new Error(`no MachineDeployment or MachinePool ${target.id} exists in this cluster`);
    return group;
  };
  return {
    'node-group.grow': withKubeConflictRetries(grow(kube, read)),
    'node-group.set-floor': withKubeConflictRetries(setFloor(kube, read)),
    'node-group.remove-node': unmarkingIfRefused(withKubeConflictRetries(removeNode(kube, read)), kube, read),
  };
}

function expectAllowed(
  group: MachineGroup,
  { generation }: Pick<ActionRequest, 'generation'>,
  reason: string | null,
): void {
  const isSame = generation === null || generation === nodeGroupGeneration(clusterApiNodeGroupOf(group));
  const why = isSame ? reason : 'was changed after the plan was made';
  if (why !== null) throw new Error(`${group.kind} ${group.metadata.name} ${why}`);
}

function scale(kube: KubeResourceClient, { type, metadata }: MachineGroup, replicas: number, signal: AbortSignal) {
  const body = [
    { op: 'replace', path: '/metadata/resourceVersion', value: metadata.resourceVersion },
    { op: 'add', path: '/spec/replicas', value: replicas },
  ];
  return kube.send({
    method: 'PATCH',
    path: `${kubeResourcePath(type, metadata.namespace, metadata.name)}/scale`,
    body,
    signal,
  });
}

/**
 * Builds a JSON patch that changes annotations; an undefined value removes one. Replacing the whole map is safe,
 * because the patch fails if the object has changed.
 */
const annotations = ({ metadata }: Annotated, changes: Record<string, string | undefined>) => [
  { op: 'add', path: '/metadata/annotations', value: { ...metadata.annotations, ...changes } },
];

function mark(
  kube: KubeResourceClient,
  group: MachineGroup,
  machine: ClusterApiMachine,
  note: string | undefined,
  signal: AbortSignal,
) {
  const changes = { [markKey]: note && 'true', [removalKey]: note };
  return kube.patch({ ...group.type, plural: 'machines' }, machine.metadata, annotations(machine, changes), signal);
}

const grow = (kube: KubeResourceClient, read: ReadGroup): ActionHandler<'node-group.grow'> => ({
  isDone: async (order) => (await read(order)).spec.replicas >= order.spec.params.to,
  async prepare(order) {
    const [group, { to }] = [await read(order), order.spec.params];
    expectAllowed(group, order, whyReplicaCountCannotChange(group));
    return async () => group.spec.replicas < to && scale(kube, group, to, order.signal);
  },
});

const setFloor = (kube: KubeResourceClient, read: ReadGroup): ActionHandler<'node-group.set-floor'> => ({
  isDone: async (order) => autoscalerBounds(await read(order))?.min === order.spec.params.to,
  async prepare(order) {
    const [group, { to }] = [await read(order), order.spec.params];
    const bounds = autoscalerBounds(group);
    expectAllowed(
      group,
      order,
      bounds === null ? 'has no Cluster Autoscaler annotations' : whyMinSizeCannotChange(group),
    );
    const { ownerFloor, max } = bounds!;
    const isWithin = to >= ownerFloor && to <= max;
    expectAllowed(
      group,
      order,
      isWithin ? null : `has the configured bounds ${ownerFloor}..${max}, and ${to} is outside them`,
    );
    const changes = {
      [autoscalerMinSizeKey]: String(to),
      [clusterApiMinSizeAnnotationKey]: to === ownerFloor ? undefined : `${ownerFloor}:${to}`,
    };
    return () => kube.patch(group.type, group.metadata, annotations(group, changes), order.signal);
  },
});

const isLive = ({ metadata }: ClusterApiMachine): boolean => metadata.deletionTimestamp === undefined;
const isMarked = ({ metadata }: ClusterApiMachine): boolean => markKey in metadata.annotations;
const isOurs = ({ metadata }: ClusterApiMachine): boolean => removalKey in metadata.annotations;

const hasNode = ({ status }: ClusterApiMachine): boolean => Boolean(status.nodeRef?.name);

function isUnhealthy(machine: ClusterApiMachine): boolean {
  const { failureReason, failureMessage, conditions } = machine.status;
  const failsCheck = conditions.some(
    ({ type, status }) => ['NodeHealthy', 'HealthCheckSucceeded'].includes(type) && status !== 'True',
  );
  return !hasNode(machine) || Boolean(failureReason || failureMessage) || failsCheck;
}

/**
 * True if the Machine is gone, terminating, or about to be deleted. It is about to be deleted if it has the
 * `delete-machine` annotation and the group has more Machines than desired.
 */
function isRemoved({ machines, spec }: MachineGroup, name: string): boolean {
  const machine = machines.find(({ metadata }) => metadata.name === name);
  if (machine === undefined) return !spec.providerIDList.includes(name);
  return !isLive(machine) || (isMarked(machine) && machines.filter(isLive).length > spec.replicas);
}

/**
 * Why lowering the replica count could delete the wrong Machine, or null if it is safe. A MachineSet deletes
 * terminating Machines first, then those marked for deletion.
 */
function whyRemovalIsUnsafe(
  { machines, spec, status, metadata, type }: MachineGroup,
  machine: ClusterApiMachine,
  actionId: string,
): string | null {
  const [by, before] = machine.metadata.annotations[removalKey]?.split(' ') ?? [];
  if (by === actionId && Number(before) !== spec.replicas)
    return `was scaled from ${before} to ${spec.replicas} during this removal`;
  if (hasClusterApiPausedAnnotation(machine)) return `has a paused Machine: ${machine.metadata.name}`;
  const other = machines.find((one) => one !== machine && (!isLive(one) || (isMarked(one) && !isOurs(one))));
  if (other !== undefined)
    return `would remove ${other.metadata.name} instead, which is terminating or marked for deletion`;
  // Up to Cluster API 1.8 a marked Machine ties with an unhealthy one. Only a server with v1beta2 is surely newer.
  // The lower name wins the tie, so Machines that never got a Node can still be discarded in that order.
  const rival = machines.find(
    (one) =>
      one !== machine &&
      isUnhealthy(one) &&
      (hasNode(one) || hasNode(machine) || one.metadata.name < machine.metadata.name),
  );
  if (rival !== undefined && type.apiVersion.endsWith('/v1beta1'))
    return `might remove ${rival.metadata.name} instead, which has no Node or is unhealthy`;
  if (machines.length !== spec.replicas)
    return `is scaling: it has ${machines.length} Machines for ${spec.replicas} replicas`;
  return (status.observedGeneration ?? 0) < (metadata.generation ?? 0)
    ? 'has a change that its controller has not reconciled yet'
    : null;
}

/**
 * Removes a node by marking its Machine for deletion and then lowering the replica count by one. A retry cannot lower
 * the count twice, because the removal starts only while the number of Machines equals the replica count.
 */
const removeNode = (kube: KubeResourceClient, read: ReadGroup): ActionHandler<'node-group.remove-node'> => ({
  isDone: async (order) => isRemoved(await read(order), order.spec.params.member),
  async prepare(order) {
    const [group, { actionId, signal, spec }] = [await read(order), order];
    if (isRemoved(group, spec.params.member)) return async () => {};
    expectAllowed(group, order, whyNodeRemovalIsBlocked(group));
    const machine = group.machines.find(({ metadata }) => metadata.name === spec.params.member);
    expectAllowed(
      group,
      order,
      machine ? whyRemovalIsUnsafe(group, machine, actionId) : `has no Machine for ${spec.params.member}`,
    );
    return async () => {
      // Remove `delete-machine` annotations that an interrupted earlier removal left on other Machines.
      for (const stale of group.machines.filter((one) => one !== machine && isOurs(one)))
        await mark(kube, group, stale, undefined, signal);
      await mark(kube, group, machine!, `${actionId} ${group.spec.replicas}`, signal);
      await scale(kube, group, group.spec.replicas - 1, signal);
    };
  },
});

/**
 * Wraps the node removal handler: if lowering the replica count is rejected, the Machine's `delete-machine` annotation
 * is removed. Otherwise the next scale-down would delete that Machine.
 */
function unmarkingIfRefused(
  handler: ActionHandler<'node-group.remove-node'>,
  kube: KubeResourceClient,
  read: ReadGroup,
): typeof handler {
  const unmark = async (order: ActionRequest) => {
    const group = await read(order);
    const machine = group.machines.find(({ metadata }) =>
      metadata.annotations[removalKey]?.startsWith(`${order.actionId} `),
    );
    if (machine !== undefined && !isRemoved(group, machine.metadata.name))
      await mark(kube, group, machine, undefined, order.signal);
  };
  return {
    isDone: handler.isDone,
    async prepare(order) {
      const send = await handler.prepare(order);
      return () =>
        send().catch(async (error: Error) => {
          if (!(error instanceof RequestRejected)) throw error;
          const left = await unmark(order).then(
            () => '',
            ({ message }) => `; ${markKey} may be left on the Machine: ${message}`,
          );
          throw new RequestRejected(error.message + left);
        });
    },
  };
}
