import { type AgentState, createAgentState } from '../../../agent/agent-state.ts';
import { type StoredWorkloadState, workloadStateKey } from '../../../agent/capacity/workload-state.ts';
import type { CoreInput } from '../../../agent/core.ts';
import { step } from '../../../agent/loop.ts';
import type { Policy } from '../../../agent/policy/policy.ts';
import { type ActionName, type ActionSpec, actionCatalogue } from '../../../model/actions.ts';
import type { Job } from '../../../model/cluster/job.ts';
import { entityKinds } from '../../../model/entity.ts';
import type { Workload } from '../../../model/inventory.ts';
import { renderForDisplay } from '../../../model/messages/render.ts';
import type { Observation } from '../../../model/observation.ts';
import { readSimInventory } from '../../../sim/adapters/inventory.ts';
import { faultFreeDayScenario } from '../../../sim/live.ts';
import { createSimWorld } from '../../../sim/world.ts';
import { capacityViews } from '../../../views/capacity.ts';

const world = createSimWorld({ scenario: faultFreeDayScenario('stream-small'), seed: 1 });
const { nodes, zones, sites, instances } = readSimInventory(world.state);
export const { startMs } = world;
const web = { kind: 'workload', id: 'web' } as const;
const tickMs = 5_000;

/**
 * Runs the loop against a fake engine that applies actions at once. It has autoscalers and streaming jobs, which the
 * simulator lacks.
 */
export class CapacityHarness {
  nowMs = startMs;
  workload: Workload = { id: 'web', role: 'worker', desired: 4, version: null, previousVersion: null, labels: {} };
  jobs: Job[] = [];
  /** Metric values that a server reports for `web` and for the cluster. */
  series: Record<string, number> = {};
  trust: 'queried' | 'pushed' = 'queried';
  inputs: CoreInput[] = [];
  /** Inference function of a custom model. */
  infer: (input: readonly number[]) => number[] | null = () => null;
  agent: AgentState;
  readonly sent: (ActionSpec & { readonly minute: number })[] = [];
  readonly #stored = new Map<string, string>();

  constructor(policy: Policy, learned?: StoredWorkloadState) {
    if (learned !== undefined) this.#stored.set(workloadStateKey(web), JSON.stringify(learned));
    const integrations = [
      { name: 'engine', trust: 'engine', owns: entityKinds, actions: Object.keys(actionCatalogue) as ActionName[] },
    ] as const;
    const options = {
      clusterId: 'c',
      slos: [],
      playbooks: [],
      integrations,
      someoneCanAnswer: true,
      rehearses: false,
      advice: null,
    };
    this.agent = createAgentState(options, policy, undefined, this.#stored);
  }

  restart(): void {
    const { options, guard, knowledge } = this.agent;
    this.agent = createAgentState(options, guard.policy, knowledge, this.#stored);
  }

  setAutoscaler(floor: number, ceiling: number): void {
    this.workload = {
      ...this.workload,
      desired: Math.max(floor, this.workload.desired),
      autoscaler: { floor, ceiling, limitedSinceMs: null },
    };
  }

  view(loadFactor = 1) {
    return renderForDisplay(capacityViews(this.agent.knowledge, this.nowMs, loadFactor)[0]!);
  }

  run(minutes: number): this {
    for (const endMs = this.nowMs + minutes * 60_000; this.nowMs < endMs;) {
      this.nowMs += tickMs;
      const about = {
        kind: 'metric',
        source: 'server',
        observedAtMs: this.nowMs,
        unit: '{value}',
        type: 'gauge',
      } as const;
      const samples = Object.entries(this.series).flatMap(([name, value]) =>
        [web, { kind: 'cluster', id: 'c' } as const].map((entity) => ({ ...about, entity, name, value })),
      );
      this.inputs.push(
        { type: 'lease', grant: { epoch: 1, expiresAtMs: this.nowMs + 600_000 } },
        { type: 'observed', source: 'engine', trust: 'engine', observations: [this.#inventory()] },
        { type: 'observed', source: 'server', trust: this.trust, observations: samples },
      );
      while (this.inputs.length > 0) this.#step();
    }
    return this;
  }

  #step(): void {
    for (const request of step(this.agent, this.nowMs, this.inputs.splice(0)).requests) {
      if (request.type === 'keep-model') this.#stored.set(request.key, request.text);
      if (request.type === 'infer')
        this.inputs.push({ ...request, type: 'inferred', output: this.infer(request.input) });
      if (request.type === 'read-facts')
        this.inputs.push({
          type: 'facts',
          decisionId: request.decisionId,
          answer: { ok: true, observations: [this.#inventory()], unheard: [] },
        });
      if (request.type !== 'act') continue;
      const { spec, id: actionId } = request.action;
      this.sent.push({ ...spec, minute: (this.nowMs - startMs) / 60_000 });
      if (spec.name === 'workload.scale') this.workload = { ...this.workload, desired: spec.params.to };
      if (spec.name === 'workload.set-autoscaler') this.setAutoscaler(spec.params.floor, spec.params.ceiling);
      if (spec.name === 'job.rescale') this.jobs = [{ ...this.jobs[0]!, ...spec.params }];
      this.inputs.push({ type: 'action-answer', actionId, answer: { status: 'ok', detail: 'done' } });
    }
  }

  #inventory(): Observation {
    const members = Array.from({ length: this.workload.desired }, (_, i) => ({
      ...instances[0]!,
      id: `web-${i}`,
      workloadId: 'web',
      nodeId: nodes[i % nodes.length]!.id,
    }));
    const part = { nodes, zones, sites, workloads: [this.workload], instances: members, jobs: this.jobs };
    return { kind: 'inventory', source: 'engine', observedAtMs: this.nowMs, part };
  }
}
