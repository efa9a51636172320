import { scaleCost } from '../../model/capacity/cost.ts';
import { statement } from '../../model/statement.ts';
import type { CapacityContext } from './capacity-context.ts';
import type { PlannedCapacityChange } from './planned-change.ts';
import { replicaCostPerHour } from './prices.ts';
import { clampReplicas, replicasForLoad } from './replica-count.ts';
import type { WorkloadPlanningResult } from './workload-planner.ts';

/**
 * Proposes scaling a workload to its planned replica count, followed by smaller alternatives in case the policy limits
 * the step size. A change succeeds once the engine accepts the new count, even if a replica then fails to start.
 */
export function replicaScalingChanges(
  context: CapacityContext,
  outlook: WorkloadPlanningResult,
): PlannedCapacityChange[] {
  const {
    reading: { members, autoscaler, isQueried },
    count,
    wanted,
    learned,
    situation,
  } = outlook;
  if (!wanted.acts) return [];
  const from = autoscaler?.floor ?? members;
  const coldStart = statement('cold-start-counted', {
    waitMs: situation.startUpMs + context.policy.period,
    maxMs: wanted.coldStartMs,
  });
  const steps: number[] = [];
  for (let step = count.members - from; step !== 0; step = Math.trunc(0.75 * step)) steps.push(step);
  if (steps.length === 0 && autoscaler !== undefined && ceilingFor(from, outlook) !== autoscaler.ceiling) steps.push(0);
  return steps.map((step) => {
    const to = from + step;
    // Number of replicas that the change adds, for the cost estimate. Raising an autoscaler's minimum adds none if that
    // many already run.
    const more = members > from ? Math.max(0, to - members) : to - members;
    return {
      name: (step || ceilingFor(to, outlook) - autoscaler!.ceiling) > 0 ? 'up' : 'down',
      ...setCount(to, outlook),
      why: to === 0 ? statement('each', { all: [count.why, coldStart] }) : count.why,
      costPerHour: scaleCost(replicaCostPerHour(context, learned.size), more),
      trust: isQueried ? 'queried' : 'engine',
    };
  });
}

function setCount(to: number, outlook: WorkloadPlanningResult): Pick<PlannedCapacityChange, 'actions' | 'expect'> {
  const { entity: target, reading } = outlook;
  if (target.kind === 'job')
    return {
      actions: [{ name: 'job.rescale', target, params: { parallelism: to } }],
      expect: [`job.parallelism(target) == ${to}.0`],
    };
  if (reading.autoscaler === undefined)
    return {
      actions: [{ name: 'workload.scale', target, params: { to } }],
      expect: [`workload.desired(target.id) == ${to}.0`],
    };
  const ceiling = ceilingFor(to, outlook);
  return {
    actions: [{ name: 'workload.set-autoscaler', target, params: { floor: to, ceiling } }],
    expect: [`workload.floor(target.id) == ${to}.0`, `workload.ceiling(target.id) == ${ceiling}.0`],
  };
}

/**
 * Chooses the maximum replica count to set on the autoscaler. Keeps the workload owner's maximum while it is well above
 * the need, and raises it to the policy's maximum if the need exceeds it.
 */
function ceilingFor(
  floor: number,
  { learned, reading: { members, load }, situation: { sizing } }: WorkloadPlanningResult,
): number {
  const { owners, seen } = learned.autoscaler!;
  const needed = Math.max(floor, clampReplicas(replicasForLoad(load ?? 0, sizing), sizing));
  if (needed > owners.ceiling) return Math.max(seen.ceiling, sizing.ceiling);
  return load !== null && Math.max(needed, members) <= 0.8 * owners.ceiling
    ? owners.ceiling
    : Math.max(seen.ceiling, floor);
}
