import type { CapacityModel, CapacitySizing } from '../../model/capacity/capacity.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import { replicaCountsSetBy } from '../guard/limits/capacity-policy.ts';
import { leastSize } from '../guard/workload-loss.ts';
import type { CapacitySettings } from '../policy/capacity-schema.ts';
import { type CapacityContext, instancesOfEntity } from './capacity-context.ts';
import type { WorkloadLoadMeasurement } from './load-reading.ts';
import type { StoredWorkloadState } from './workload-state.ts';

/** Default bounds are wide enough that they never change the current replica count. */
const defaultBounds = (members: number) => ({ floor: members < 2 ? 1 : 2, ceiling: Math.max(100, members) });

interface SizingInputs {
  readonly wanted: CapacitySettings;
  readonly learned: StoredWorkloadState;
  readonly reading: WorkloadLoadMeasurement;
  readonly model: CapacityModel;
}

export function workloadScalingParameters(
  context: CapacityContext,
  entity: EntityRef,
  inputs: SizingInputs,
): CapacitySizing {
  const { wanted, learned, reading, model } = inputs;
  const { workloads, jobs, nodes } = context.topology;
  const ownerBounds = learned.autoscaler?.owners ?? defaultBounds(reading.members);
  const workload = workloads.get(entity.id);
  const ceiling = wanted.ceiling ?? Math.max(ownerBounds.ceiling, wanted.floor ?? 0);
  const floor = Math.min(
    ceiling,
    Math.max(
      wanted.floor ?? ownerBounds.floor,
      workload ? leastSize(workload, context.agent.guard.policy, context.agent.monitor.inventory) : 0,
      canScaleToZero(context, entity, inputs) ? 0 : 1,
    ),
  );
  const usefulMax = (entity.kind === 'job' ? jobs.get(entity.id)?.parallelismMax : model.usefulMax) ?? ceiling;
  const spread = new Set(
    instancesOfEntity(context, entity).flatMap(({ nodeId }) => nodes.get(nodeId ?? '')?.zoneId ?? []),
  );
  return {
    perMember: model.perMember,
    busyRatio: wanted.busyRatio,
    partitions: reading.partitions,
    zones: wanted.spareZone ? Math.max(2, spread.size) : 1,
    floor,
    ceiling: Math.max(floor, Math.min(ceiling, usefulMax)),
  };
}

/**
 * A workload may scale to zero only if its load can be measured with no replica running, and a replica starts within
 * the policy's `coldStart` time.
 */
function canScaleToZero(
  { policy, topology }: CapacityContext,
  { id }: EntityRef,
  { wanted, reading, model }: SizingInputs,
): boolean {
  const isLoadVisibleAtZero = reading.perMember === null && reading.load !== null && reading.autoscaler === undefined;
  // Scaling to zero must leave an instance of another workload. The guard would treat an empty cluster as a monitoring
  // failure and refuse to scale back up.
  const hasOtherInstances = topology.inventory.instances.some(({ workloadId }) => workloadId !== id);
  return (
    isLoadVisibleAtZero &&
    hasOtherInstances &&
    model.startUpMs !== null &&
    model.startUpMs + policy.period <= wanted.coldStartMs
  );
}

/**
 * Tracks the autoscaler's min and max. Any value that the agent did not set is remembered as the workload owner's, so
 * that it can be restored later.
 */
export function trackAutoscalerBounds(
  { agent, nowMs }: CapacityContext,
  entity: EntityRef,
  learned: StoredWorkloadState,
  now: WorkloadLoadMeasurement['autoscaler'],
): void {
  if (now === undefined) return;
  const seen = { floor: now.floor, ceiling: now.ceiling };
  const before = learned.autoscaler ?? { seen, owners: seen };
  const lastSent = () =>
    [...agent.knowledge.decisions.values()]
      .flatMap(({ actions, plan }) => (plan.cause.kind === 'ceiling-reached' ? [] : [...actions.values()]))
      .filter(({ spec, state }) => state !== 'refused' && entityKey(spec.target) === entityKey(entity))
      .map(({ spec }) => replicaCountsSetBy(spec))
      .findLast((counts) => counts.length > 0);
  const ownerBound = (bound: 'floor' | 'ceiling', index: number) =>
    seen[bound] === before.seen[bound] || seen[bound] === lastSent()?.[index] ? before.owners[bound] : seen[bound];
  learned.autoscaler = {
    seen,
    owners: { floor: ownerBound('floor', 0), ceiling: ownerBound('ceiling', 1) },
    seenAtMs: nowMs,
  };
}
