import { settingsOf } from '../../model/actions.ts';
import type { OutstandingChange } from '../../model/changes/outstanding-change.ts';
import { isInstanceReady } from '../../model/inventory.ts';
import type { Plan } from '../../model/plan.ts';
import { mayCostSloTime } from '../../model/plans/rehearsed-cost.ts';
import { mean, median } from '../../model/statistics.ts';
import { twinResolutionMs, unfitTwinObjects } from '../guard/rehearsed.ts';
import { measureThroughput } from '../monitor/throughput.ts';
import { queuesReadBy, type Topology } from '../monitor/topology.ts';
import { recentMean } from './readings.ts';
import type { GiveBackContext } from './state.ts';

/** The highest expected utilization of the busiest replica after a step. */
const busyMax = { declared: 0.9, rehearsed: 0.8, unrehearsed: 0.7 };
/** Uneven partition counts explain up to twice the load of the median replica. More is a hot key. */
const skewMax = 2.2;
/** Under a load that keeps returning, a step of a smaller share of the replicas is not worth its rebalance. */
const trimShareMin = 0.2;

const bySlot = new Intl.Collator('en', { numeric: true }).compare;

/** The replicas that are not ready and may outlast a scale-in, which at worst keeps the lowest slots. */
export function unreadyAmongKept({ instancesOfWorkload }: Topology, workloadId: string, to: number): string[] {
  const all = instancesOfWorkload.get(workloadId) ?? [];
  if (all.every(isInstanceReady)) return [];
  return all
    .filter(({ state }) => state !== 'terminating' && state !== 'evicted')
    .sort((a, b) => bySlot(a.id, b.id))
    .slice(0, to)
    .flatMap((one) => (isInstanceReady(one) ? [] : one.id));
}

/** A raised floor is restored in one step, because the autoscaler keeps the replicas that the load needs. */
const isLeftToAutoscaler = ({ topology }: GiveBackContext, { spec }: OutstandingChange): boolean =>
  topology.workloads.get(spec.target.id)?.autoscaler?.isRaised === true;

/** The counts for the next step that the load allows, lowest first. A step removes at most half of the replicas. */
export function replicaSteps(context: GiveBackContext, change: OutstandingChange): number[] {
  const from = settingsOf(change.spec).replicas!;
  const declared = settingsOf(change.restore!).replicas!;
  if (isLeftToAutoscaler(context, change)) return [declared];
  const lowest = Math.max(declared, Math.ceil(from / 2));
  const busyAt = expectedUtilization(context, change);
  const counts = Array.from({ length: from - lowest }, (_, index) => lowest + index).filter(
    (to) => to - unreadyAmongKept(context.topology, change.spec.target.id, to).length >= declared,
  );
  // If the declared count carries the load, so does every step on the way there.
  const isOver = busyAt === null || busyAt(declared) <= busyMax.declared;
  const first = counts.find((to) => isOver || busyAt(to) <= busyMax.rehearsed);
  if (first === undefined) return [];
  const isRecurring = !isOver && change.setbacks > 0 && change.requested === undefined;
  if (isRecurring && from - first < trimShareMin * from) return [];
  return [...new Set([first, Math.floor((first + from) / 2), from - 1])];
}

/** Whether the evidence shows that the remaining replicas carry the load. Without any, an operator must ask for it. */
export function carriesLoad(context: GiveBackContext, change: OutstandingChange, { steps, rehearsal }: Plan): boolean {
  if (isLeftToAutoscaler(context, change)) return true;
  // The twin models only the capacity of consumers.
  if (queuesReadBy(context.topology, change.spec.target.id).length > 0) {
    if (rehearsal.status === 'rehearsed') return !mayCostSloTime(rehearsal, twinResolutionMs);
    if (unfitTwinObjects(rehearsal)) return false;
  }
  const busyAt = expectedUtilization(context, change);
  if (change.requested !== undefined) return true;
  const to = settingsOf(steps[0]!.action).replicas!;
  return busyAt !== null && busyAt(to) <= busyMax.unrehearsed && !exceedsMeasuredCapacity(context, change, to);
}

/** Consumers that wait for I/O are saturated at little CPU. What each did during the surge shows how much it can do. */
function exceedsMeasuredCapacity(context: GiveBackContext, change: OutstandingChange, to: number): boolean {
  const { agent, topology, nowMs } = context;
  const perReplica = change.decisionIds
    .flatMap((id) => [...(agent.knowledge.decisions.get(id)?.actions.values() ?? [])])
    .flatMap(({ throughput }) => (throughput ? throughput.perS / throughput.capacity : []));
  if (change.cause.kind !== 'load-surge' || perReplica.length === 0) return false;
  const now = measureThroughput({ monitor: agent.monitor, topology, nowMs }, { target: change.spec.target });
  return now !== null && now.perS > to * Math.max(...perReplica);
}

/** The CPU utilization of the busiest replica as a function of the count; null unless most replicas report theirs. */
function expectedUtilization(
  context: GiveBackContext,
  { spec, cause }: OutstandingChange,
): ((to: number) => number) | null {
  const { topology } = context;
  const ready = (topology.instancesOfWorkload.get(spec.target.id) ?? []).filter(isInstanceReady);
  const ratios = ready.flatMap(({ id }) => recentMean(context, { kind: 'instance', id }, 'cpu.utilization') ?? []);
  if (2 * ratios.length <= ready.length) return null;
  const [most, usual] = [Math.max(...ratios), median(ratios)];
  const isSkewed = cause.kind === 'hot-key' || most > skewMax * usual;
  const partitions = queuesReadBy(topology, spec.target.id)[0]?.partitions;
  return (count) => {
    const to = Math.max(1, count - unreadyAmongKept(topology, spec.target.id, count).length);
    const share = partitions ? Math.ceil(partitions / to) / partitions : 1 / to;
    const even = mean(ratios) * ready.length * share;
    return isSkewed ? Math.max(even, most + usual * (ready.length / to - 1)) : even;
  };
}
