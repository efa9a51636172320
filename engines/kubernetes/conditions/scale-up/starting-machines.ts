import { minuteMs } from '../../../../model/time.ts';
import type { KubeObjects } from '../../cluster-cache.ts';
import {
  isConditionTrue,
  isNodeStateTaint,
  type KubeCondition,
  type KubeNode,
  type ObjectMeta,
  statusConditionOf,
} from '../../objects.ts';

/** The fields of a Karpenter NodeClaim or a Cluster API Machine that say which node it will become. */
export interface MachineObject {
  readonly metadata: ObjectMeta;
  readonly spec?: Pick<KubeNode['spec'], 'taints'>;
  readonly status?: Pick<KubeNode['status'], 'allocatable' | 'conditions'> & {
    readonly phase?: string;
    readonly nodeRef?: { readonly name?: string };
  };
}

export interface StartingMachine {
  readonly kind: 'NodeClaim' | 'Machine';
  /** The node that it is expected to become, under the machine's name. */
  readonly node: KubeNode;
  /** The first step of its start that has not succeeded. */
  readonly step: KubeCondition | undefined;
  readonly hasFailed: boolean;
}

const firstUnmet = ({ status }: MachineObject, ...types: string[]) =>
  types.map((type) => statusConditionOf(status?.conditions, type)).find((one) => one && one.status !== 'True');

function expectedNode({ metadata }: MachineObject, like: MachineObject | undefined): KubeNode {
  const { managedFields: _, annotations: __, ...own } = metadata;
  // Kubernetes' own taints describe the state of one node, and not its group.
  const taints = (like?.spec?.taints ?? []).filter((taint) => !isNodeStateTaint(taint));
  return {
    metadata: { ...own, labels: { ...like?.metadata.labels, ...own.labels } },
    spec: { taints },
    status: { allocatable: like?.status?.allocatable ?? {} },
  };
}

export function startingNodeClaims(claims: readonly MachineObject[]): StartingMachine[] {
  return claims
    .filter(
      ({ metadata, status }) => !metadata.deletionTimestamp && !isConditionTrue(status?.conditions, 'Initialized'),
    )
    .map((claim) => {
      const step = firstUnmet(claim, 'Launched', 'Registered', 'Initialized');
      const hasFailed = step?.type === 'Launched' && !/^(AwaitingReconciliation)?$/.test(step.reason ?? '');
      return { kind: 'NodeClaim', node: expectedNode(claim, claim), step, hasFailed };
    });
}

/** A node gets its labels and loses its startup taints only after it has become ready. */
function hasSettled(node: KubeNode | undefined, nowMs: number): boolean {
  const ready = statusConditionOf(node?.status.conditions, 'Ready');
  return ready?.status === 'True' && !(nowMs - Date.parse(ready.lastTransitionTime ?? '') < minuteMs);
}

/** Only the workers of this cluster: a management cluster holds the Machines of others too. */
export function startingClusterApiMachines(
  machines: readonly MachineObject[],
  cluster: KubeObjects,
  nowMs: number,
): StartingMachine[] {
  const nodeOf = ({ status }: MachineObject) => cluster.get('nodes', status?.nodeRef?.name ?? '');
  const labelOf = ({ metadata }: MachineObject, key: string) => metadata.labels?.[`cluster.x-k8s.io/${key}-name`];
  const groupOf = (one: MachineObject) => labelOf(one, 'deployment') ?? labelOf(one, 'pool');
  const isStarting = (one: MachineObject) =>
    groupOf(one) !== undefined && !one.metadata.deletionTimestamp && !hasSettled(nodeOf(one), nowMs);
  const clusters = Map.groupBy(machines, (one) => `${one.metadata.namespace}/${labelOf(one, 'cluster')}`);
  const own = [...clusters.values()].find((all) => all.some(nodeOf)) ?? [];
  return own.filter(isStarting).map((machine) => {
    const sibling = own.find((one) => groupOf(one) === groupOf(machine) && !isStarting(one) && nodeOf(one));
    const step = firstUnmet(machine, 'BootstrapConfigReady', 'BootstrapReady', 'InfrastructureReady', 'NodeHealthy');
    const hasFailed =
      machine.status?.phase === 'Failed' || (step?.type !== 'NodeHealthy' && /Failed$/.test(step?.reason ?? ''));
    return { kind: 'Machine', node: expectedNode(machine, sibling && nodeOf(sibling)), step, hasFailed };
  });
}
