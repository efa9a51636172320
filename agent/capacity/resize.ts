import { limitExpression } from '../../model/actions/workload.ts';
import { addCosts, scaleCost } from '../../model/capacity/cost.ts';
import { containerOf, mainContainerOf, runningLimitsOf } from '../../model/cluster/containers.ts';
import type { EntityRef } from '../../model/entity.ts';
import { resourceMetric } from '../../model/prediction/resource.ts';
import { statement } from '../../model/statement.ts';
import { dayMs } from '../../model/time.ts';
import type { CapacitySettings } from '../policy/capacity-schema.ts';
import { type CapacityContext, CapacityMetricReader, instancesOfEntity } from './capacity-context.ts';
import { type PlannedCapacityChange, pastActionsOn } from './planned-change.ts';
import { replicaCostPerHour } from './prices.ts';
import type { StoredWorkloadState } from './workload-state.ts';

/** Days of usage data needed before resizing: a full week, plus the current partial day. */
const daysMin = 8;
const retainedDays = 15;
/** Headroom over the sampled peak, because samples miss the true maximum. */
const headroomFactor = 1.3;

const resources = {
  memory: { field: 'memoryBytes', metric: 'memory.usage', unit: 'By', stepsPerUnit: 2 ** -24, limit: 'memoryLimit' },
  cpu: { field: 'cpuCores', metric: 'cpu.utilization', unit: 'cores', stepsPerUnit: 10, limit: 'cpuLimit' },
} as const;

/**
 * Records the resource limits of a workload's replicas, and today's peak usage of any replica. Beside sidecars, that is
 * the main container's memory, and the whole pod's CPU as an upper bound.
 */
export function recordResourceUsage(context: CapacityContext, entity: EntityRef, learned: StoredWorkloadState): void {
  const members = instancesOfEntity(context, entity);
  if (members.length === 0) return;
  const { cpuLimitCores: cpuCores, memoryLimitBytes: memoryBytes } = members[0]!;
  // Discard the throughput samples if the CPU limit has changed, because they no longer show what a replica can handle.
  if (cpuCores !== (learned.size.cpuCores ?? cpuCores)) learned.looks = [];
  learned.size = { cpuCores, memoryBytes };
  const day = Math.floor(context.nowMs / dayMs);
  const name = mainContainerOf(entity.id, context.topology) ?? null;
  const container = containerOf(members[0], name)?.name;
  const today = learned.peaks.find((peak) => peak.day === day && peak.container === container) ?? {
    day,
    cpuCores: 0,
    memoryBytes: 0,
    ...(container && { container }),
  };
  const meter = new CapacityMetricReader(context);
  for (const member of members) {
    const { id, exits, cpuLimitCores } = member;
    const { memoryLimitBytes } = containerOf(member, name) ?? member;
    const peak = (metric: string) => meter.peak({ kind: 'instance', id }, metric) ?? 0;
    const wasKilled = exits
      .filter((exit) => (exit.container ?? name) === name)
      .some(({ reason, atMs }) => reason === 'out-of-memory' && context.nowMs - atMs < 3_600_000);
    today.memoryBytes = Math.max(
      today.memoryBytes,
      peak(resourceMetric('memory', container ?? null)),
      wasKilled ? (memoryLimitBytes ?? 0) : 0,
    );
    today.cpuCores = Math.max(today.cpuCores, peak('cpu.utilization') * (cpuLimitCores ?? 0));
  }
  learned.peaks = [...learned.peaks.filter((peak) => peak !== today && day - peak.day < retainedDays), today];
}

/** Changes at most one resource limit a day, because each change triggers a rollout. */
export function resizeChanges(
  context: CapacityContext,
  target: EntityRef,
  { size: replicaSize, peaks, autoscaler }: StoredWorkloadState,
  { resize }: CapacitySettings,
): PlannedCapacityChange[] {
  if (resize.length === 0) return [];
  if (
    pastActionsOn(context, target).some(
      ({ name, atMs }) => name === 'workload.set-resources' && context.nowMs - atMs < dayMs,
    )
  )
    return [];
  const members = instancesOfEntity(context, target);
  const container = mainContainerOf(target.id, context.topology);
  const measured = containerOf(members[0], container ?? null)?.name;
  const [main] = container === undefined ? [] : runningLimitsOf(target.id, context.topology, container);
  const size = main ? { cpuCores: main.cpuLimitCores, memoryBytes: main.memoryLimitBytes } : replicaSize;
  return resize.flatMap((resource): PlannedCapacityChange[] => {
    const { field, metric, unit, stepsPerUnit, limit: condition } = resources[resource];
    const [limit, days, meter] = [
      size[field],
      peaks.filter((day) => day[field] > 0 && day.container === measured),
      new CapacityMetricReader(context),
    ];
    if (limit === null || days.length < daysMin || meter.mean(members, metric) === null) return [];
    // Autoscalers scale on CPU utilization, so changing the CPU limit would interfere with their replica count.
    if (resource === 'cpu' && autoscaler?.seenAtMs === context.nowMs) return [];
    const peak = Math.max(...days.map((day) => day[field]));
    const to = Math.ceil(Math.max(headroomFactor * peak, limit / 2) * stepsPerUnit) / stepsPerUnit;
    // Only memory limits are raised; a workload short of CPU gets more replicas instead.
    const isTight = resource === 'memory' && peak > 0.9 * limit;
    if (to > 0.8 * limit && !isTight) return [];
    const more = addCosts(
      replicaCostPerHour(context, { ...size, [field]: to }),
      scaleCost(replicaCostPerHour(context, size), -1),
    );
    return [
      {
        name: 'resize',
        actions: [
          {
            name: 'workload.set-resources',
            target,
            params: { cpuCores: null, memoryBytes: null, [field]: to, ...(container && { container }) },
          },
        ],
        why: statement('peak-use', { peak, limit, unit, days: days.length }),
        expect: [
          `${limitExpression(condition, container)} ${isTight ? '>' : '<'} ${limit.toFixed(3)}`,
          'workload.rollout(target.id) == "done"',
          'workload.healthyShare(target.id) >= 1.0',
        ],
        costPerHour: scaleCost(more, members.length),
        trust: meter.isQueried ? 'queried' : 'engine',
      },
    ];
  });
}
