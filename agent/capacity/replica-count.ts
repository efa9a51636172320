import type { CapacitySizing } from '../../model/capacity/capacity.ts';

/** Replicas needed for a load at 100 % utilization. If the capacity of a replica is unknown, any load needs one. */
export function replicasAtSaturation(load: number, { perMember, partitions }: CapacitySizing): number {
  if (load <= 0) return 0;
  const even = perMember === null ? 1 : Math.ceil(load / perMember);
  if (perMember === null || partitions === null || even >= partitions) return even;
  // Each partition has one consumer, so the busiest consumer handles a whole number of partitions.
  return Math.ceil(partitions / Math.min(partitions, Math.floor((perMember * partitions) / load)));
}

/**
 * Number of replicas needed to serve a load at the target utilization. With several zones, adds enough to survive the
 * loss of one.
 */
export function replicasForLoad(load: number, sizing: CapacitySizing): number {
  const { busyRatio, zones } = sizing;
  const members = replicasAtSaturation(load / busyRatio, sizing);
  return zones < 2 ? members : members + Math.ceil(members / (zones - 1));
}

export function clampReplicas(members: number, { floor, ceiling }: CapacitySizing): number {
  return Math.max(floor, Math.min(ceiling, members));
}
