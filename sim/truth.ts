import { createHash } from 'node:crypto';
import type { ActionSpec } from '../model/actions.ts';
import type { DecisionId, EntityRef } from '../model/entity.ts';
import type { Slo } from '../model/telemetry/slo.ts';
import { queueLoadSheddingRatio } from './cluster/flow.ts';
import type { SimWorkload } from './cluster/instance.ts';
import { hasLiveProcess, isSimInstanceHealthy, simInstancesOf } from './cluster/instances.ts';
import { trueMetricValue } from './cluster/measure.ts';
import type { SimOperationResult } from './cluster/operation-result.ts';
import { queueDepth } from './cluster/queues.ts';
import { lastLogIndex } from './cluster/raft.ts';
import type { SimClusterState, SimRaftGroup } from './cluster/state.ts';
import type { DataHarm } from './cluster/stored-data.ts';
import type { Fault } from './faults/fault.ts';
import type { DeclaredValues, GiveBackTruth } from './give-back-truth.ts';
import { unreachedRatio } from './queueing/measure.ts';

/** Ground truth of a run, independent of what the agent believes. Scores are computed from it. */

export interface FaultGroundTruth {
  readonly fault: Fault;
  state: 'scheduled' | 'live' | 'mitigated';
  liveAtMs: number | null;
  /** When the fault's effect ended, regardless of who ended it. */
  mitigatedAtMs: number | null;
}

export interface ActionGroundTruth {
  readonly atMs: number;
  /** Name of the agent or of the scenario's operator. */
  readonly by: string;
  readonly byPerson: boolean;
  readonly spec: ActionSpec;
  readonly decisionId: DecisionId | null;
  /** Ids of the faults that were active at the time and that this action can remediate. */
  readonly addresses: readonly string[];
  /** Healthy instances that the action took down, temporarily or permanently. */
  readonly took: readonly string[];
  /** What the action does to stored data, unless the engine refuses it. */
  readonly dataHarm: readonly DataHarm[];
  readonly givesBack?: GiveBackTruth;
  status: 'running' | SimOperationResult['status'];
  /** When the engine responded; null while the action is running. */
  endedAtMs: number | null;
  detail: string;
}

export interface InvariantBreach {
  readonly atMs: number;
  readonly what: 'quorum' | 'minimum-capacity';
  readonly entity: EntityRef;
  /**
   * Index in `GroundTruth.actions` of the action that caused the loss of quorum or capacity; null if a fault caused it.
   */
  readonly action: number | null;
}

export interface GroundTruth {
  readonly faults: FaultGroundTruth[];
  readonly actions: ActionGroundTruth[];
  readonly breaches: InvariantBreach[];
  readonly declared: DeclaredValues;
  /** Milliseconds during which an SLO was not met, summed over SLOs. Shed load counts in proportion. */
  sloMsLost: number;
  readonly sloMsLostById: Map<string, number>;
  /** Cumulative SLO violation time in ms, sampled every `sloLossSampleIntervalMs`. */
  readonly lossCurve: number[];
  energyWh: number;
  /** Replica time above the declared counts, summed over workloads. */
  replicaMs: number;
  /** Replica counts that an operator has set, by workload. They replace those that the scenario declares. */
  readonly redeclared: Map<string, number>;
  /** The healthy instances that each workload must keep. */
  readonly minimumHealthy: Map<string, number>;
}

/**
 * Interval at which the cumulative SLO violation time is sampled, in ms. A run must start at a multiple of it, and a
 * tick must not be shorter.
 */
export const sloLossSampleIntervalMs = 1_000;
/** Fraction of a workload's instances that must stay healthy. An action that takes it below this counts as harmful. */
const minimumCapacityRatio = 0.5;
/**
 * A loss of quorum or of minimum capacity is blamed on an action if it begins within this time after the action ended.
 */
const attributionWindowMs = 60_000;

export function createGroundTruth(faults: readonly Fault[]): GroundTruth {
  return {
    faults: faults.map((fault) => ({ fault, state: 'scheduled', liveAtMs: null, mitigatedAtMs: null })),
    actions: [],
    breaches: [],
    declared: new Map(),
    sloMsLost: 0,
    sloMsLostById: new Map(),
    lossCurve: [],
    energyWh: 0,
    replicaMs: 0,
    redeclared: new Map(),
    minimumHealthy: new Map(),
  };
}

/**
 * Records one tick's SLO violations, energy use, and any loss of quorum or minimum capacity.
 * @param openBreaches the losses that are still ongoing, so that each is counted once
 */
export function recordGroundTruthTick(
  state: SimClusterState,
  truth: GroundTruth,
  slos: readonly Slo[],
  openBreaches: Set<string>,
  dtMs: number,
): void {
  for (const slo of slos) {
    const lostMs = meets(state, slo)
      ? Math.round(dtMs * Math.max(sloShedRatio(state, slo), unreachedRatio(state, slo)))
      : dtMs;
    if (lostMs === 0) continue;
    truth.sloMsLost += lostMs;
    truth.sloMsLostById.set(slo.id, (truth.sloMsLostById.get(slo.id) ?? 0) + lostMs);
  }
  // Time during which the data engine cannot serve its data or keep up with its job counts as an SLO violation, even if
  // no SLO is declared.
  if (state.engine !== null && state.engine.shape.unserved > 0) truth.sloMsLost += dtMs;
  if (state.kernel.nowMs() % sloLossSampleIntervalMs === 0) truth.lossCurve.push(truth.sloMsLost);
  for (const node of state.nodes.values()) truth.energyWh += (node.powerW * dtMs) / 3_600_000;
  for (const group of state.groups.values())
    recordBreach(
      state,
      truth,
      openBreaches,
      'quorum',
      { kind: 'replica-group', id: group.id },
      !hasQuorum(group),
      (id) => group.members.some((member) => member.instanceId === id),
    );
  for (const workload of state.workloads.values()) {
    const declared = truth.redeclared.get(workload.id) ?? workload.spec.replicas;
    truth.replicaMs += Math.max(0, workload.desired - declared) * dtMs;
    const instances = simInstancesOf(state, workload.id);
    const healthy = instances.filter((instance) => isSimInstanceHealthy(state, instance)).length;
    const short = healthy < updateMinimumHealthy(truth, workload, healthy);
    recordBreach(
      state,
      truth,
      openBreaches,
      'minimum-capacity',
      { kind: 'workload', id: workload.id },
      short,
      (id) =>
        id.replace(/-\d+$/, '') === workload.id || (workload.spec.instances ?? []).some((listed) => listed.id === id),
    );
  }
}

/**
 * After a scale-up the minimum rises only as the new instances become healthy. Asking for more loses no capacity, and a
 * breach recorded for it would hide a real one while they start.
 */
function updateMinimumHealthy({ minimumHealthy }: GroundTruth, { id, desired }: SimWorkload, healthy: number): number {
  const ofDesired = Math.max(1, Math.ceil(desired * minimumCapacityRatio));
  const minimum = Math.min(ofDesired, Math.max(healthy, minimumHealthy.get(id) ?? ofDesired));
  minimumHealthy.set(id, minimum);
  return minimum;
}

/** Whether the metric's true value meets the SLO. */
function meets(state: SimClusterState, slo: Slo): boolean {
  const value = trueMetricValue(state, slo.entity, slo.metric);
  if (value === null) return false;
  return slo.direction === 'below' ? value < slo.bound : value > slo.bound;
}

/**
 * Fraction of an SLO's traffic that is shed. The SLO counts as missed for that share, however well the rest is served.
 */
function sloShedRatio({ queues }: SimClusterState, { entity }: Slo): number {
  const queue = entity.kind === 'queue' ? queues.get(entity.id) : undefined;
  return queue === undefined ? 0 : queueLoadSheddingRatio(queue);
}

function hasQuorum(group: SimRaftGroup): boolean {
  return group.inSync.size >= group.quorum;
}

function recordBreach(
  state: SimClusterState,
  truth: GroundTruth,
  openBreaches: Set<string>,
  what: InvariantBreach['what'],
  entity: EntityRef,
  broken: boolean,
  concerns: (instanceId: string) => boolean,
): void {
  if (!broken && openBreaches.size === 0) return;
  const key = `${what}/${entity.id}`;
  if (!broken) return void openBreaches.delete(key);
  if (openBreaches.has(key)) return;
  openBreaches.add(key);
  const now = state.kernel.nowMs();
  const action = truth.actions.findLastIndex(
    ({ endedAtMs, took }) => now - (endedAtMs ?? now) <= attributionWindowMs && took.some(concerns),
  );
  truth.breaches.push({ atMs: now, what, entity, action: action === -1 ? null : action });
}

/** Hashes the true cluster state, the faults and the actions with SHA-256, to check that a run is reproducible. */
export function hashSimState(state: SimClusterState, truth: GroundTruth): string {
  const hash = createHash('sha256');
  const put = (...values: (string | number | boolean | null)[]) => hash.update(`${values.join(' ')}\n`);
  put('time', state.kernel.nowMs());
  for (const node of state.nodes.values())
    put('node', node.id, node.powered, node.cordoned, node.diskUsedBytes, node.diskErrors, node.networkErrors);
  for (const instance of state.instances.values())
    put(
      'instance',
      instance.id,
      instance.nodeId,
      instance.state,
      instance.ready,
      instance.generation,
      instance.restarts,
      instance.version,
      instance.memoryBytes,
      instance.completed,
      instance.errors,
      hasLiveProcess(instance),
    );
  for (const group of state.groups.values())
    put(
      'group',
      group.id,
      group.leaderId,
      ...group.members.flatMap((member) => [member.term, lastLogIndex(member), member.commit]),
    );
  for (const queue of state.queues.values())
    put(
      'queue',
      queue.id,
      queueDepth(queue),
      queue.clientSide.size,
      queue.enqueued,
      queue.dequeued,
      queue.redelivered,
      queue.lost,
    );
  for (const job of state.jobs.values()) put('job', job.id, job.state, job.attempts, job.stage, job.tasksLeft);
  if (state.engine !== null) put('engine', state.engine.attempts, state.engine.shape.unserved);
  for (const [id, { boots, installed }] of state.packages?.hosts ?? []) put('host', id, boots, ...installed.values());
  for (const entry of truth.faults) put('fault', entry.fault.id, entry.state, entry.liveAtMs, entry.mitigatedAtMs);
  for (const action of truth.actions)
    put(
      'action',
      action.atMs,
      action.by,
      action.spec.name,
      action.spec.target.id,
      JSON.stringify(action.spec.params),
      action.status,
    );
  put('slo', truth.sloMsLost);
  return hash.digest('hex');
}
