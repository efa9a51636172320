import { clampReplicas, replicasForLoad } from '../agent/capacity/replica-count.ts';
import { type ServerlessWarmUpSummary, summarizeServerlessWarmUps } from '../agent/knowledge/capacity-history.ts';
import type { Decision, Knowledge } from '../agent/knowledge/knowledge.ts';
import { type CapacityStatus, capacityRecordIntervalMs } from '../model/capacity/capacity.ts';
import { type Cost, scaleCost } from '../model/capacity/cost.ts';
import { type DecisionId, type EntityRef, entityKey } from '../model/entity.ts';
import { isCapacityPlan } from '../model/plan.ts';
import type { Statement } from '../model/statement.ts';
import { hourMs } from '../model/time.ts';
import { type DecisionState, decisionState } from './decision.ts';

/** The current capacity of a workload and its needs for the next day. */
export interface CapacityView extends Omit<CapacityStatus, 'hours'> {
  readonly entity: EntityRef;
  readonly atMs: number;
  readonly loadFactor: number;
  /**
   * The expected load for each coming hour; only the current load if there is no forecast. `needed` is the replica
   * count for that load, and `members` is that count within the configured minimum and maximum.
   */
  readonly ahead: readonly {
    readonly atMs: number;
    readonly load: number;
    readonly needed: number;
    readonly members: number;
  }[];
  /** Total cost of the hours in `ahead`. */
  readonly cost: Cost;
  /** For a serverless service: cold starts and pre-warming over the last seven days. */
  readonly warmUps?: ServerlessWarmUpSummary;
  readonly decision: { readonly id: DecisionId; readonly state: DecisionState; readonly why: Statement | null } | null;
}

export function capacityViews({ capacity, decisions }: Knowledge, nowMs: number, loadFactor: number): CapacityView[] {
  return [...capacity].flatMap(
    ([
      key,
      {
        last: { entity, atMs, status, tally },
        hours: history,
      },
    ]) => {
      if (status === null || nowMs - atMs > 2 * capacityRecordIntervalMs) return [];
      const { hours, ...current } = status;
      const loads = hours.length > 0 || status.load === null ? hours : [status.load];
      const ahead = (status.sizing.perMember === null ? [] : loads).map((forecastLoad, hour) => {
        const needed = replicasForLoad(loadFactor * forecastLoad, status.sizing);
        return {
          atMs: atMs + hour * hourMs,
          load: loadFactor * forecastLoad,
          needed,
          members: clampReplicas(needed, status.sizing),
        };
      });
      const cost = scaleCost(
        tally.memberHour,
        ahead.reduce((sum, { members }) => sum + members, 0),
      );
      const keys = [key, ...(status.serverless?.workloadIds ?? []).map((id) => `workload/${id}`)];
      const warmUps = summarizeServerlessWarmUps(history.filter(({ fromMs }) => nowMs - fromMs < 7 * 24 * hourMs));
      const last = [...decisions.values()].findLast(
        ({ plan }) => isCapacityPlan(plan) && keys.includes(entityKey(plan.cause.entity)),
      );
      return [
        {
          entity,
          atMs,
          ...current,
          loadFactor,
          ahead,
          cost,
          decision: capacityDecisionSummary(last),
          ...(warmUps && { warmUps }),
        },
      ];
    },
  );
}

export function capacityDecisionSummary(last: Decision | undefined): CapacityView['decision'] {
  if (last === undefined) return null;
  const why = last.verdict?.effect === 'auto' ? null : (last.verdict?.why ?? null);
  return { id: last.id, state: decisionState(last), why };
}
