import { firstValueAtFieldPath } from '../field-paths.ts';
import type { DiagnosisGraph } from '../graph.ts';
import type { KubeCustomResource } from '../snapshot.ts';

const [yes, unknown] = [/^True/, /^Unknown/];
const provisioning = /^(Pending|Provisioning|Provisioned)$/;

/** A Machine that is starting or leaving has a deadline of its own, and its report says more than its group's. */
function machinesProgressedAtMs(graph: DiagnosisGraph, { kind, metadata }: KubeCustomResource): number {
  const label = `cluster.x-k8s.io/${{ MachinePool: 'pool', MachineDeployment: 'deployment' }[kind] ?? 'control-plane'}-name`;
  const times = graph.snapshot.custom
    .filter(
      (one) =>
        one.kind === 'Machine' &&
        one.metadata.namespace === metadata.namespace &&
        one.metadata.labels?.[label] === metadata.name,
    )
    .map(({ pending, metadata }) =>
      pending || metadata.deletionTimestamp ? graph.nowMs : Date.parse(metadata.creationTimestamp),
    );
  return Math.max(0, ...times);
}

const machineGroup = {
  of: /^cluster\.x-k8s\.io\/Machine(Deployment|Pool)$/,
  deadlineMinutes: 30,
};

/** The resources of Karpenter and Cluster API. */
export const machineProgressRules = [
  {
    of: /^karpenter\.sh\/NodePool$/,
    deadlineMinutes: 20,
    takenUp: 'status.conditions.type',
    passing: { Ready: unknown },
  },
  // Karpenter deletes a claim that has not registered after 15 min, but waits forever for one to initialize.
  {
    of: /^karpenter\.sh\/NodeClaim$/,
    deadlineMinutes: 20,
    takenUp: 'status.conditions.type',
    passing: { Registered: /^(Unknown|False)/, Initialized: /^(Unknown|False)/ },
  },
  {
    of: /^cluster\.x-k8s\.io\/Cluster$/,
    deadlineMinutes: 60,
    takenUp: 'status.phase',
    passing: { 'status.phase': /^(Pending|Provisioning)$/ },
  },
  // Long enough for bare metal, and for workers that wait for a new control plane.
  {
    of: /^cluster\.x-k8s\.io\/Machine$/,
    deadlineMinutes: 45,
    takenUp: 'status.phase',
    passing: {
      NodeHealthy: /^Unknown InspectionFailed|^False (WaitingForNodeRef|NodeProvisioning)/,
      'status.phase': provisioning,
      NodeReady: /^Unknown InspectionFailed/,
      Available: /^False NotReady/,
    },
    unless: ({ status }: KubeCustomResource) => !provisioning.test(`${status?.phase ?? 'Pending'}`),
  },
  {
    ...machineGroup,
    takenUp: 'status.phase',
    observedGeneration: (object: unknown) => firstValueAtFieldPath<number>(object, 'status.observedGeneration'),
  },
  {
    ...machineGroup,
    passing: {
      ScalingUp: yes,
      ScalingDown: yes,
      RollingOut: yes,
      Available: /^False (NotAvailable|WaitingFor)/,
      'status.phase': /^(Pending|Provisioning|ScalingUp|ScalingDown)$/,
    },
    counters: 'status.replicas|readyReplicas|upToDateReplicas|updatedReplicas',
    // Such a rollout waits for a person to delete each Machine.
    unless: (object: unknown) =>
      ['spec.rollout.strategy.type', 'spec.strategy.type'].some(
        (path) => firstValueAtFieldPath(object, path) === 'OnDelete',
      ),
    progressedAtMs: machinesProgressedAtMs,
  },
  {
    ...machineGroup,
    of: /^controlplane\.cluster\.x-k8s\.io\/KubeadmControlPlane$/,
    passing: { ScalingUp: yes, ScalingDown: yes, RollingOut: yes },
    counters: 'status.replicas|readyReplicas|upToDateReplicas',
    // Its first Machine waits for the Cluster's infrastructure, which has a longer deadline.
    unless: (object: unknown) => !firstValueAtFieldPath(object, 'status.replicas'),
    progressedAtMs: machinesProgressedAtMs,
  },
] as const;
