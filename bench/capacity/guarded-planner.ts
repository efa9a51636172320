import { type AgentState, createAgentState } from '../../agent/agent-state.ts';
import type { CapacityContext } from '../../agent/capacity/capacity-context.ts';
import type { LoadForecast } from '../../agent/capacity/load-forecast.ts';
import { type PlannedCapacityChange, planForCapacityChange } from '../../agent/capacity/planned-change.ts';
import { replicaScalingChanges } from '../../agent/capacity/scale.ts';
import { ReplicaScaler } from '../../agent/capacity/scaler.ts';
import type { WorkloadPlanningResult } from '../../agent/capacity/workload-planner.ts';
import { emptyWorkloadState } from '../../agent/capacity/workload-state.ts';
import { decideVerdictWithoutHints } from '../../agent/guard/decide.ts';
import { evaluatePlan } from '../../agent/guard/guard.ts';
import { applyRecordToKnowledge } from '../../agent/knowledge/knowledge.ts';
import { ingestObservations } from '../../agent/monitor/ingest.ts';
import { topologyOf } from '../../agent/monitor/topology.ts';
import { capacitySettingsFor } from '../../agent/policy/capacity-schema.ts';
import { compilePolicy } from '../../agent/policy/policy-reader.ts';
import { StepLog } from '../../agent/step-log.ts';
import { entityKinds } from '../../model/entity.ts';
import type { Plan } from '../../model/plan.ts';
import { statement } from '../../model/statement.ts';
import { dayMs } from '../../model/time.ts';
import { type ModelCluster, replicaStartUpMs } from './model-cluster.ts';
import { applyToModel, modelInventoryOf, modelNodeGroupOf, modelReplicaSize, modelWorkload } from './model-engine.ts';

export const replicaBounds = { floor: 2, ceiling: 100 };
const actions = ['workload.scale', 'node-group.grow', 'node-group.remove-node', 'node.drain', 'node.uncordon'] as const;

function agentWith(settings: object): AgentState {
  const rules = [{ id: 'planned', effect: 'auto', actions, why: 'As planned.' }];
  const file = { version: 1, name: 'bench', mode: 'autonomous', timezone: 'UTC', rules, ...settings };
  const compiled = compilePolicy(JSON.stringify(file), 'policy.yaml');
  if (!compiled.ok) throw new Error(JSON.stringify(compiled.problems));
  const integrations = [{ name: 'model', trust: 'engine', owns: entityKinds, actions }] as const;
  const options = {
    clusterId: 'bench',
    slos: [],
    playbooks: [],
    someoneCanAnswer: false,
    rehearses: false,
    advice: null,
  };
  const agent = createAgentState({ ...options, integrations }, compiled.policy);
  agent.guard.lease = { epoch: 1, expiresAtMs: Number.MAX_SAFE_INTEGER };
  return agent;
}

/**
 * The agent's scaler, node planner and guard on a model cluster. Detectors and the executor are left out, so that weeks
 * replay in seconds: an allowed action takes effect at once.
 */
export class GuardedPlanner {
  readonly #agent: AgentState;
  readonly #cluster: ModelCluster;
  readonly #forecast: LoadForecast;
  readonly #scaler = new ReplicaScaler();
  readonly #learned = { ...emptyWorkloadState('processor'), size: modelReplicaSize };
  #outlook: WorkloadPlanningResult | null = null;

  /** @param settings sections of the policy file */
  constructor(cluster: ModelCluster, forecast: LoadForecast, settings: { capacity: object; limits?: object }) {
    this.#agent = agentWith(settings);
    this.#cluster = cluster;
    this.#forecast = forecast;
  }

  /** @param load in replicas; null if the sample is missing */
  scaleReplicas(load: number | null, nowMs: number): void {
    const wanted = capacitySettingsFor(modelWorkload.id, this.#agent.guard.policy.capacity!);
    const { cover, busyRatio, downAfterMs } = wanted;
    const { members, serving, scaleDownBlocker } = this.#replicas(nowMs);
    const [unit, forecast, startUpMs] = ['cores', this.#forecast, replicaStartUpMs];
    const sizing = { perMember: 1, busyRatio, partitions: null, zones: 1, ...replicaBounds };
    const situation = { nowMs, load, unit, backlog: 0, forecast, sizing, startUpMs, downAfterMs, scaleDownBlocker };
    const count = this.#scaler.decide(members, cover, situation);
    const unmeasured = { partitions: null, cpuRatio: null, latencyMs: null, autoscaler: undefined, missesSlo: false };
    const reading = {
      members,
      serving,
      unit,
      load,
      done: load,
      waiting: 0,
      perMember: 1,
      isQueried: false,
      ...unmeasured,
    };
    const learned = this.#learned;
    this.#outlook = { entity: modelWorkload, wanted, learned, reading, situation, count, day: [], records: [] };
    if (count.members === members) return;
    const context = this.#observe(nowMs);
    this.#applyFirstAllowed(context, replicaScalingChanges(context, this.#outlook));
  }

  /** Plans the nodes for the latest sample. Returns whether anything was changed. */
  scaleNodes(nowMs: number): boolean {
    if (this.#outlook === null) return false;
    const { capacity, knowledge } = this.#agent;
    const { scaleDownBlocker, ...counts } = this.#replicas(nowMs);
    const outlook = {
      ...this.#outlook,
      reading: { ...this.#outlook.reading, ...counts },
      situation: { ...this.#outlook.situation, nowMs, scaleDownBlocker },
    };
    const context = this.#observe(nowMs);
    let hasChanged = false;
    for (const changes of capacity.nodePlanner.plan(context, [outlook], capacity.learned, new StepLog(knowledge)))
      if (changes.length > 0 && this.#applyFirstAllowed(hasChanged ? this.#observe(nowMs) : context, changes))
        hasChanged = true;
    return hasChanged;
  }

  #replicas(nowMs: number) {
    const [members, serving] = [this.#cluster.desired, this.#cluster.serving(nowMs)];
    return { members, serving, scaleDownBlocker: serving < members ? statement('not-while-unwell') : undefined };
  }

  #observe(nowMs: number): CapacityContext {
    const agent = this.#agent;
    const policy = agent.guard.policy.capacity!;
    const part = {
      ...modelInventoryOf(this.#cluster, nowMs),
      ...(policy.nodes && { nodeGroups: [modelNodeGroupOf(this.#cluster, nowMs)] }),
    };
    const about = { source: 'model', observedAtMs: nowMs };
    // Without these events, which real engines send, the guard takes a deep scale-down for a broken inventory.
    const present = new Set(part.instances!.map(({ id }) => id));
    const removal = { kind: 'event', name: 'instance.removed', attributes: {}, ...about } as const;
    const removals = (agent.monitor.inventory?.instances ?? [])
      .filter(({ id }) => !present.has(id))
      .map(({ id }) => ({ ...removal, entity: { kind: 'instance', id } as const }));
    ingestObservations(agent.monitor, nowMs, [...removals, { kind: 'inventory', part, ...about }]);
    return { agent, policy, topology: topologyOf(agent.monitor.inventory!), nowMs };
  }

  #applyFirstAllowed(context: CapacityContext, changes: readonly PlannedCapacityChange[]): boolean {
    for (const change of changes) {
      const plan = planForCapacityChange(context, change);
      const verdict = evaluatePlan(this.#agent, plan, 'apply', plan.atMs, undefined, decideVerdictWithoutHints)!;
      if (verdict.effect !== 'auto') continue;
      this.#apply(plan);
      return true;
    }
    return false;
  }

  /** The guard computes its budgets from these records. None looks back more than a day. */
  #apply(plan: Plan): void {
    const { knowledge } = this.#agent;
    const { decisionId, incidentId, atMs, summary: why } = plan;
    for (const old of knowledge.decisions.values())
      if (atMs - old.plan.atMs > dayMs) knowledge.decisions.delete(old.id);
    applyRecordToKnowledge(knowledge, plan);
    const about = { decisionId, incidentId, atMs };
    const answer = { purpose: 'apply', state: 'answered', epoch: 1, generation: null, ok: true, detail: null } as const;
    for (const [i, { id: stepId, action: spec, undo }] of plan.steps.entries()) {
      applyToModel(this.#cluster, spec, atMs);
      const id = `${decisionId}.${i + 1}` as const;
      applyRecordToKnowledge(knowledge, { type: 'action', id, stepId, spec, undo, ...about, ...answer });
    }
    const outcome = { result: 'succeeded', undone: 'not-needed', saidWas: [], why } as const;
    applyRecordToKnowledge(knowledge, { type: 'outcome', ...about, ...outcome });
  }
}
