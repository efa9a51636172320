import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { Inventory, Queue } from '../../model/inventory.ts';
import type { AgentStateForGuard } from '../guard/guard.ts';
import type { Decision, Knowledge } from '../knowledge/knowledge.ts';
import { entityRevisionOf } from '../monitor/generation.ts';
import { hasInventory } from '../monitor/monitor.ts';
import { topologyOf } from '../monitor/topology.ts';
import type { Planner } from '../plan/planner-state.ts';
import { bestMatchingPolicyEntry, capacitySettingsFor } from '../policy/capacity-schema.ts';
import type { StepLog } from '../step-log.ts';
import type { CapacityContext } from './capacity-context.ts';
import { CapacityDecisions } from './decisions.ts';
import { CapacityUsageRecorder } from './ledger.ts';
import { queuesBySoleConsumer, type WorkloadLoadMetric } from './load-reading.ts';
import { NodePlanner } from './nodes/node-planner.ts';
import type { PlannedCapacityChange } from './planned-change.ts';
import { nodeCostPerHour } from './prices.ts';
import { forecastBusyReplicas, jobStartChanges } from './quiet-hours.ts';
import { resizeChanges } from './resize.ts';
import { replicaScalingChanges } from './scale.ts';
import { WarmUpPlanner } from './serverless/warm-ups.ts';
import { WorkloadPlanner, type WorkloadPlanningResult } from './workload-planner.ts';
import { emptyWorkloadState, parseWorkloadState, workloadStateKey } from './workload-state.ts';

export interface CapacityState {
  /** Serialized capacity state that earlier runs of the agent stored, by storage key. */
  readonly learned: Map<string, string>;
  readonly workloadPlanners: Map<string, WorkloadPlanner>;
  readonly nodes: CapacityUsageRecorder;
  readonly warmUps: WarmUpPlanner;
  readonly nodePlanner: NodePlanner;
  readonly decisions: CapacityDecisions;
  plannedAtMs: number;
  /**
   * Planned changes that the guard has not evaluated yet. Each entry lists alternatives, of which at most one is
   * applied.
   */
  waiting: { readonly changes: readonly PlannedCapacityChange[]; readonly seen: Inventory }[];
}

export function createCapacityState(knowledge: Knowledge, learned: ReadonlyMap<string, string>): CapacityState {
  return {
    learned: new Map([...learned].filter(([key]) => key.startsWith('capacity '))),
    workloadPlanners: new Map(),
    nodes: new CapacityUsageRecorder(),
    warmUps: new WarmUpPlanner(learned),
    nodePlanner: new NodePlanner(),
    decisions: new CapacityDecisions(knowledge),
    plannedAtMs: Number.NEGATIVE_INFINITY,
    waiting: [],
  };
}

interface CapacityScope extends AgentStateForGuard {
  readonly capacity: CapacityState;
  readonly planner: Planner;
}

const evaluationsPerTickMax = 10;

/**
 * Plans capacity changes and yields their decisions one at a time, so that the guard sees the earlier ones as already
 * running.
 */
export function* planCapacity(agent: CapacityScope, log: StepLog, nowMs: number): Generator<Decision> {
  const { capacity, monitor, guard } = agent;
  const policy = guard.policy.capacity;
  if (policy === undefined) capacity.decisions.closeApprovalIncidents(agent, log, nowMs, []);
  if (policy === undefined || !hasInventory(monitor)) return;
  const context: CapacityContext = { agent, policy, topology: topologyOf(monitor.inventory!), nowMs };
  for (const workloadPlanner of capacity.workloadPlanners.values()) workloadPlanner.watch(context);
  capacity.warmUps.watch(context);
  // Recompute at most one forecast per pass of the control loop, so that a pass stays short with many workloads.
  capacity.workloadPlanners.values().some(({ forecast }) => forecast.refresh());
  if (Math.abs(nowMs - capacity.plannedAtMs) >= policy.period) {
    capacity.plannedAtMs = nowMs;
    const outlooks = planWorkloads(context, capacity, log);
    const wanted = collectChanges(
      context,
      outlooks,
      capacity.nodePlanner.plan(context, outlooks, capacity.learned, log),
    );
    wanted.push(...capacity.warmUps.changes(context, log).map((change) => [change]));
    capacity.decisions.closeApprovalIncidents(agent, log, nowMs, wanted.flat());
    capacity.waiting = wanted.map((changes) => ({ changes, seen: monitor.inventory! }));
  }
  for (const { changes, seen } of capacity.waiting.splice(0, evaluationsPerTickMax)) {
    // Drop a change if its target was modified since planning. For example, a planned scale-up to 6 would shrink a
    // workload that was just scaled to 10.
    const still = changes.filter(
      ({ actions: [{ target }] }) => entityRevisionOf(target, seen) === entityRevisionOf(target, monitor.inventory!),
    );
    const chosen = capacity.decisions.choose(context, agent.planner, log, still);
    if (chosen === 'later') capacity.waiting.push({ changes, seen });
    else if (chosen !== null) yield chosen;
  }
}

function planWorkloads(context: CapacityContext, capacity: CapacityState, log: StepLog): WorkloadPlanningResult[] {
  const { inventory } = context.topology;
  const queues = queuesBySoleConsumer(context.topology);
  const outlooks = plannedEntities(context, capacity, queues).map((entity) => {
    const own = entity.kind === 'job' ? [] : (queues.get(entity.id) ?? []);
    return workloadPlannerFor(context, capacity, entity, own).plan(context, own);
  });
  for (const { entity, learned, records } of outlooks) {
    log.note(...records);
    if (records.length > 0)
      log.requests.push({ type: 'keep-model', key: workloadStateKey(entity), text: JSON.stringify(learned) });
  }
  // Drop the planner of a removed workload once its capacity records have expired.
  for (const [key, { entity }] of capacity.workloadPlanners)
    if (!context.agent.knowledge.capacity.has(entityKey(entity))) capacity.workloadPlanners.delete(key);
  if (context.policy.park !== undefined) {
    const had = { members: inventory.nodes.filter(({ state }) => state !== 'parked').length, isShort: false };
    const would = { awake: { members: inventory.nodes.length, isShort: false } };
    const entity = { kind: 'cluster', id: inventory.clusterId } as const;
    log.note(
      ...capacity.nodes.record(context, {
        entity,
        status: null,
        had,
        would,
        missesSlo: false,
        memberHour: nodeCostPerHour(context),
      }),
    );
  }
  return outlooks;
}

/** Changes that add capacity come before those that remove it. */
function collectChanges(
  context: CapacityContext,
  outlooks: readonly WorkloadPlanningResult[],
  ofNodes: readonly PlannedCapacityChange[][],
): PlannedCapacityChange[][] {
  const busy = forecastBusyReplicas(outlooks);
  const ofWorkloads = outlooks.map((outlook) => {
    const { entity, learned, wanted, situation } = outlook;
    const changes = replicaScalingChanges(context, outlook);
    return changes.length > 0 || situation.scaleDownBlocker !== undefined
      ? changes
      : resizeChanges(context, entity, learned, wanted);
  });
  const all = [...ofNodes, ...ofWorkloads, ...jobStartChanges(context, busy).map((change) => [change])];
  const urgency = ([change]: PlannedCapacityChange[]) =>
    ['start-job', 'leave-node', 'replace-node', 'up', 'reserve-nodes', 'add-nodes', 'reopen-node', 'wake-node'].indexOf(
      change!.name,
    );
  return all.filter((changes) => changes.length > 0).sort((a, b) => urgency(b) - urgency(a));
}

/** Workloads and jobs to plan for. Those that hold data or a quorum vote are never scaled by load. */
function plannedEntities(
  { policy, topology: { inventory } }: CapacityContext,
  { workloadPlanners: subjects, learned }: CapacityState,
  queues: ReadonlyMap<string, unknown>,
): EntityRef[] {
  const isNamed = (id: string) => bestMatchingPolicyEntry(id, policy.workloads) !== undefined;
  const wasPlanned = (id: string) =>
    [subjects, learned].some((known) => known.has(workloadStateKey({ kind: 'workload', id })));
  const workloads = inventory.workloads
    .filter(({ role, serverless }) => (role === 'worker' || role === 'gateway') && serverless === undefined)
    .filter(({ id, autoscaler }) =>
      policy.workloads === undefined ? autoscaler !== undefined || queues.has(id) || wasPlanned(id) : isNamed(id),
    )
    .filter(({ id }) => !inventory.jobs.some((job) => job.id === id));
  const jobs = inventory.jobs.filter(({ id, parallelism }) => parallelism !== undefined && isNamed(id));
  return [
    ...workloads.map(({ id }) => ({ kind: 'workload', id }) as const),
    ...jobs.map(({ id }) => ({ kind: 'job', id }) as const),
  ];
}

function workloadPlannerFor(
  context: CapacityContext,
  capacity: CapacityState,
  entity: EntityRef,
  queues: readonly Queue[],
): WorkloadPlanner {
  const key = workloadStateKey(entity);
  const known = capacity.workloadPlanners.get(key);
  const learned = known?.learned ?? parseWorkloadState(capacity.learned.get(key));
  const gauge = loadSourceOf(context, entity, queues.length > 0 || learned?.gauge === 'queue');
  if (known?.learned.gauge === gauge) return known;
  const workloadPlanner = new WorkloadPlanner(
    entity,
    learned?.gauge === gauge ? learned : { ...emptyWorkloadState(gauge), autoscaler: learned?.autoscaler ?? null },
  );
  workloadPlanner.watch(context);
  capacity.workloadPlanners.set(key, workloadPlanner);
  return workloadPlanner;
}

/**
 * Chooses the metric that measures a workload's load.
 * @param readsQueue whether the workload consumes a queue; stays true while the queue is unreachable, so that the
 * metric does not change
 */
function loadSourceOf({ policy }: CapacityContext, { kind, id }: EntityRef, readsQueue: boolean): WorkloadLoadMetric {
  const { load } = capacitySettingsFor(id, policy);
  if (load !== undefined) return `series ${load}`;
  if (kind === 'job') return 'subtasks';
  return readsQueue ? 'queue' : 'processor';
}
