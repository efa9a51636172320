import type { Plan } from '../../model/plan.ts';
import type { FlowModel, TwinInstance } from './flow-model.ts';

/**
 * Adds the instances that a plan would create to the model, as many as fit on the nodes. They begin stopped, so that
 * the runs with and without the plan can share one model and the same random numbers.
 */
export function withAddedInstances(model: FlowModel, plan: Plan): FlowModel {
  return plan.steps.reduce(
    (larger, { action }) =>
      action.name === 'workload.scale' ? withRoomFor(larger, action.target.id, action.params.to) : larger,
    model,
  );
}

export function withRoomFor(model: FlowModel, workloadId: string, replicas: number): FlowModel {
  const added = addedInstancesOf(model, workloadId, replicas);
  if (added.length === 0) return model;
  const all = [...model.instances, ...added];
  const joined = (members: readonly number[]): number[] => {
    const workloads = new Set(members.map((i) => all[i]!.workloadId));
    return [
      ...members,
      ...added.flatMap((one, n) => (workloads.has(one.workloadId) ? [model.instances.length + n] : [])),
    ];
  };
  const instances = all.map((one) => ({ ...one, needs: one.needs.map(joined) }));
  const services = model.services.map((service) => ({ ...service, servers: joined(service.servers) }));
  const queues = model.queues.map((queue, q) => ({
    ...queue,
    readers: [...instances.keys()].filter((i) => instances[i]!.consumes === q),
    writers: joined(queue.writers),
  }));
  return { ...model, instances, queues, services };
}

function addedInstancesOf(model: FlowModel, workloadId: string, to: number): TwinInstance[] {
  const own = model.instances.filter((one) => one.workloadId === workloadId);
  const like = own.find((one) => one.works) ?? own[0];
  if (like === undefined) return [];
  const limit = model.inventory.instances.find(({ id }) => id === like.id)?.cpuLimitCores ?? null;
  // Workers that wait use little of their CPU limit.
  const slots = limit === null || like.isPooled ? Number.POSITIVE_INFINITY : freeSlots(model, limit);
  const earlier = own.filter(({ isAdded }) => isAdded).length;
  const count = Math.max(0, Math.min(to - own.length, slots - earlier));
  return Array.from({ length: count }, (_, n) => ({
    ...like,
    id: `${workloadId}+${earlier + n + 1}`,
    isAdded: true,
    nodeId: '',
    state: 'stopped' as const,
    works: false,
    holdsMessages: false,
    isLossy: false,
    perStep: like.healthyPerStep,
    memoryBytes: Number.NaN,
    growthPerStep: 0,
    growthSdPerStep: 0,
  }));
}

/** Number of additional instances with `cores` that fit on ready, uncordoned nodes. */
function freeSlots({ inventory }: FlowModel, cores: number): number {
  const open = inventory.nodes.filter((node) => node.state === 'ready' && !node.cordoned);
  let slots = 0;
  for (const node of open) {
    const used = inventory.instances
      .filter(({ nodeId }) => nodeId === node.id)
      .reduce((sum, one) => sum + (one.cpuLimitCores ?? 0), 0);
    slots += Math.max(0, Math.floor((node.cpuCores - used) / cores + 1e-9));
  }
  return slots;
}
