import type { ActionSpec } from '../../model/actions.ts';
import { edgesFrom } from '../../model/cluster/topology-edge.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import type { EntityRef } from '../../model/entity.ts';
import { type Inventory, isInstanceReady } from '../../model/inventory.ts';
import { median } from '../../model/statistics.ts';
import { measuredValues, type TwinMetricHistory } from './history.ts';

/** A workload and all that it calls, directly or not, nearest first. */
export function callPathOf({ edges }: Inventory, workloadId: string): string[] {
  const path = new Set([workloadId]);
  for (const id of path)
    for (const { kind, to, exportsMetrics } of edgesFrom(edges, { kind: 'workload', id }))
      if ((kind === 'depends-on' || kind === 'connects-to') && !exportsMetrics && to.kind === 'workload')
        path.add(to.id);
  return [...path];
}

export function isWorkloadDown({ instances }: Inventory, id: string): boolean {
  const own = instances.filter(({ workloadId }) => workloadId === id);
  return own.length > 0 && !own.some(isInstanceReady);
}

/** Whether a service that the workload calls is down, has blocked sessions, or has become much slower. */
export function isHeldByDependency(inventory: Inventory, history: TwinMetricHistory, workloadId: string): boolean {
  const hasRisen = (id: string, metric: string, least: number) => {
    const usual = median(measuredValues(history.values({ kind: 'workload', id }, metric)).slice(0, 8));
    return history.latest({ kind: 'workload', id }, metric) >= Math.max(least, 3 * usual);
  };
  return callPathOf(inventory, workloadId)
    .slice(1)
    .some(
      (id) =>
        isWorkloadDown(inventory, id) ||
        history.latest({ kind: 'workload', id }, 'work.blocked') >= 1 ||
        hasRisen(id, 'call.duration', 100),
    );
}

/** The workload that an action's target is, or belongs to. */
export function workloadOfTarget({ instances }: Inventory, { kind, id }: EntityRef): string | undefined {
  if (kind === 'workload') return id;
  return kind === 'instance' ? instances.find((instance) => instance.id === id)?.workloadId : undefined;
}

export function removesReplicas({ workloads }: Inventory, action: ActionSpec): boolean {
  if (action.name !== 'workload.scale') return action.name === 'instance.stop';
  return action.params.to < (workloads.find(({ id }) => id === action.target.id)?.desired ?? 0);
}

type Members = readonly { readonly workloadId: string }[];

const placesByWorkload = memoizeWeak((instances: Members) =>
  Map.groupBy(instances.keys(), (i) => instances[i]!.workloadId),
);

/** The places of a workload's replicas in a list of instances. */
export const membersOf = (instances: Members, workloadId: string): readonly number[] =>
  placesByWorkload(instances).get(workloadId) ?? [];
