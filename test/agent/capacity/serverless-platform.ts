import { type AgentState, createAgentState } from '../../../agent/agent-state.ts';
import type { CoreInput } from '../../../agent/core.ts';
import { step } from '../../../agent/loop.ts';
import type { Policy } from '../../../agent/policy/policy.ts';
import type { Serverless } from '../../../model/capacity/serverless.ts';
import { entityKinds } from '../../../model/entity.ts';
import type { Workload } from '../../../model/inventory.ts';
import { renderForDisplay } from '../../../model/messages/render.ts';
import type { InventoryObservation, Observation } from '../../../model/observation.ts';
import { readSimInventory } from '../../../sim/adapters/inventory.ts';
import { faultFreeDayScenario } from '../../../sim/live.ts';
import { createSimWorld } from '../../../sim/world.ts';
import { capacityViews } from '../../../views/capacity.ts';

const { nodes, zones, sites, instances } = readSimInventory(
  createSimWorld({ scenario: faultFreeDayScenario('stream-small'), seed: 1 }).state,
);
export const [minuteMs, dayMs] = [60_000, 86_400_000];
/** Midnight UTC on a Monday. */
export const startMs = Date.parse('2027-03-01T00:00:00Z');
const [tickMs, idleAfterMs] = [30_000, 90_000];

interface Revision extends Partial<Serverless> {
  trafficShare: number;
  warm: number;
  upSinceMs?: number | null;
  requestedAtMs?: number;
}

/**
 * Runs the whole loop against a fake platform that scales the service `fn` to zero and counts cold starts
 * independently.
 */
export class FakeServerlessPlatform {
  nowMs: number;
  revisions: Record<string, Revision> = { 'fn-1': { trafficShare: 1, warm: 0 } };
  /** False simulates an old platform version that ignores the replica minimum. */
  followsMinimum = true;
  startUpMs = 30_000;
  otherReplicas = 1;
  readonly truth = { coldStarts: 0, avoided: 0, idleMs: 0 };
  /** The actions sent, each as `DAY HH:MM REVISION TO`. */
  readonly sent: string[] = [];
  readonly stored: Map<string, string>;
  agent: AgentState;
  readonly #requestsAt: (sinceStartMs: number) => number;
  #inputs: CoreInput[] = [];
  #listed: readonly string[] = [];

  constructor(
    policy: Policy,
    requestsAt: (sinceStartMs: number) => number,
    stored = new Map<string, string>(),
    nowMs = startMs,
  ) {
    const actions = ['workload.keep-warm', 'workload.scale'] as const;
    const integrations = [{ name: 'engine', trust: 'engine', owns: entityKinds, actions }] as const;
    const options = {
      clusterId: 'c',
      slos: [],
      playbooks: [],
      integrations,
      someoneCanAnswer: true,
      rehearses: false,
      advice: null,
    };
    [this.#requestsAt, this.stored, this.nowMs] = [requestsAt, stored, nowMs];
    this.agent = createAgentState(options, policy, undefined, stored);
  }

  /** Restarts the agent without its journal. */
  restart(policy = this.agent.guard.policy): this {
    this.agent = createAgentState(this.agent.options, policy, undefined, this.stored);
    return this;
  }

  view() {
    return renderForDisplay(capacityViews(this.agent.knowledge, this.nowMs, 1)[0]!);
  }

  /**
   * Runs until the given day and time.
   * @param time as `08:55`; day 0 is the first
   */
  until(day: number, time: string): this {
    const endMs = startMs + day * dayMs + Date.parse(`1970-01-01T${time}:00Z`);
    while (this.nowMs < endMs) {
      this.nowMs += tickMs;
      const samples = Object.entries(this.revisions).flatMap(([id, revision]) => this.#serve(id, revision));
      this.#inputs.push(
        { type: 'lease', grant: { epoch: 1, expiresAtMs: this.nowMs + 600_000 } },
        { type: 'observed', source: 'engine', trust: 'engine', observations: this.#withRemovals(this.#inventory()) },
        { type: 'observed', source: 'server', trust: 'queried', observations: samples },
      );
      while (this.#inputs.length > 0) this.#step();
    }
    return this;
  }

  /** As in Knative, only a running replica exports the series. */
  #serve(id: string, revision: Revision): Observation[] {
    const { nowMs, truth } = this;
    const value = this.#requestsAt(nowMs - startMs) * revision.trafficShare;
    const wasIdle = nowMs - (revision.requestedAtMs ?? 0) > idleAfterMs;
    if (value > 0 && wasIdle) truth[this.#isReady(revision) ? 'avoided' : 'coldStarts'] += 1;
    if (value > 0) revision.requestedAtMs = nowMs;
    const isIdle = wasIdle && value === 0;
    const minimum = this.#minimum(revision);
    revision.upSinceMs = isIdle && minimum === 0 ? null : (revision.upSinceMs ?? nowMs);
    if (isIdle) truth.idleMs += minimum * tickMs;
    const about = { kind: 'metric', source: 'server', observedAtMs: nowMs, unit: '{value}', type: 'gauge' } as const;
    return this.#isReady(revision) ? [{ ...about, entity: { kind: 'workload', id }, name: 'requests', value }] : [];
  }

  #minimum({ warm, ownerMin = 0, isOverridden }: Revision): number {
    return isOverridden || !this.followsMinimum ? ownerMin : Math.max(warm, ownerMin);
  }

  #isReady({ upSinceMs }: Revision): boolean {
    return upSinceMs != null && this.nowMs - upSinceMs >= this.startUpMs;
  }

  #step(): void {
    for (const request of step(this.agent, this.nowMs, this.#inputs.splice(0)).requests) {
      if (request.type === 'keep-model') this.stored.set(request.key, request.text);
      if (request.type === 'read-facts') {
        const answer = { ok: true, observations: [this.#inventory()], unheard: [] } as const;
        this.#inputs.push({ type: 'facts', decisionId: request.decisionId, answer });
      }
      if (request.type !== 'act') continue;
      const { spec, id: actionId } = request.action;
      if (spec.name !== 'workload.keep-warm') throw new Error(`${spec.name} was sent`);
      const when = `${Math.floor((this.nowMs - startMs) / dayMs)} ${new Date(this.nowMs).toISOString().slice(11, 16)}`;
      this.sent.push(`${when} ${spec.target.id} ${spec.params.to}`);
      const { isOverridden: _, ...rest } = this.revisions[spec.target.id]!;
      this.revisions[spec.target.id] = { ...rest, warm: spec.params.to };
      this.#inputs.push({ type: 'action-answer', actionId, answer: { status: 'ok', detail: 'done' } });
    }
  }

  #withRemovals(inventory: InventoryObservation): Observation[] {
    const before = this.#listed;
    this.#listed = inventory.part.instances!.map(({ id }) => id);
    const event = {
      kind: 'event',
      source: 'engine',
      observedAtMs: this.nowMs,
      name: 'instance.removed',
      attributes: {},
    } as const;
    const gone = before.filter((id) => !this.#listed.includes(id));
    return [...gone.map((id) => ({ ...event, entity: { kind: 'instance', id } }) as const), inventory];
  }

  #inventory(): InventoryObservation {
    const base = { role: 'worker', version: null, previousVersion: null, labels: {} } as const;
    const functions = Object.entries(this.revisions).map(([id, revision]): Workload => {
      const { upSinceMs, requestedAtMs: _, ...own } = revision;
      const serverless = { platform: 'Knative', serviceId: 'fn', ownerMin: 0, max: null, idleAfterMs, ...own };
      return { ...base, id, desired: upSinceMs == null ? 0 : Math.max(1, this.#minimum(revision)), serverless };
    });
    const workloads = [...functions, { ...base, id: 'other', desired: this.otherReplicas }];
    const members = workloads.flatMap(({ id, desired }) =>
      Array.from({ length: desired }, (_, i) => ({
        ...instances[0]!,
        id: `${id}-${i}`,
        workloadId: id,
        cpuLimitCores: 1,
        ...(id !== 'other' && !this.#isReady(this.revisions[id]!) && ({ state: 'starting', ready: false } as const)),
      })),
    );
    const part = { nodes, zones, sites, workloads, instances: members };
    return { kind: 'inventory', source: 'engine', observedAtMs: this.nowMs, part };
  }
}
