import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import { capacityRecordIntervalMs, type NodeGroupStatus } from '../model/capacity/capacity.ts';
import { type Cost, scaleCost } from '../model/capacity/cost.ts';
import { type EntityRef, isSameEntity } from '../model/entity.ts';
import { isCapacityPlan } from '../model/plan.ts';
import { type CapacityView, capacityDecisionSummary } from './capacity.ts';

export interface NodeGroupView extends NodeGroupStatus, Pick<CapacityView, 'decision'> {
  readonly entity: EntityRef;
  readonly atMs: number;
  /** Hourly cost of the group's current nodes. */
  readonly costPerHour: Cost;
}

export function nodeGroupViews({ capacity, decisions }: Knowledge, nowMs: number): NodeGroupView[] {
  return [...capacity.values()].flatMap(({ last: { entity, atMs, nodeGroup, tally } }) => {
    if (nodeGroup === undefined || nowMs - atMs > 2 * capacityRecordIntervalMs) return [];
    const last = [...decisions.values()].findLast(
      ({ plan }) => isCapacityPlan(plan) && plan.steps.some(({ action }) => isSameEntity(action.target, entity)),
    );
    const costPerHour = nodeGroup.costPerHour ?? scaleCost(tally.memberHour, nodeGroup.nodes);
    return [{ entity, atMs, ...nodeGroup, costPerHour, decision: capacityDecisionSummary(last) }];
  });
}
