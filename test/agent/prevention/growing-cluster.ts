import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type AgentState, createAgentState } from '../../../agent/agent-state.ts';
import type { CoreInput, CoreRequest } from '../../../agent/core.ts';
import { applyRecordToKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { step } from '../../../agent/loop.ts';
import type { Policy } from '../../../agent/policy/policy.ts';
import { packageRoot } from '../../../daemon/agent-files.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import type { NotificationMessage } from '../../../model/alerts/paging.ts';
import { noIncident } from '../../../model/entity.ts';
import type { Instance, Workload } from '../../../model/inventory.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import type { Observation, TrustLevel } from '../../../model/observation.ts';
import { resourceType } from '../../../model/prediction/resource.ts';
import type { AgentRecord } from '../../../model/record.ts';
import { minuteMs } from '../../../model/time.ts';
import { shippedPlaybooks } from '../faulty-cluster.ts';
import { noonMs, policyOf, testCluster, testInstance } from '../guard/fixture.ts';

export const gib = 2 ** 30;

/** A shipped policy, with `limits` added. */
export function examplePolicy(name: string, limits = ''): Policy {
  const text = readFileSync(join(packageRoot(), `examples/policies/${name}.yaml`), 'utf8');
  return policyOf(text.replace('\nlimits:\n', `\nlimits:\n  ${limits}\n`));
}

export interface Growth {
  /** `disk` is a volume of 10 GiB; any other resource has a limit of 1 GiB or as many items. */
  readonly resource: string;
  /** The share of the first limit that is used, by the minutes since the process or, for a disk, the run began. */
  readonly used: (minutes: number) => number;
  readonly load?: (minutes: number) => number;
  readonly replicas?: number;
  readonly policy?: Policy;
  readonly workload?: Partial<Workload>;
  /** With `queried` there is no engine, and the resource belongs to a host. */
  readonly trust?: TrustLevel;
  /** Actions are accepted, and change nothing. */
  readonly isIncurable?: boolean;
  readonly approvesAfterMs?: number;
  readonly tickMs?: number;
}

/** The real loop with the shipped playbooks, over the workload `web`, whose resource grows. */
export class GrowingCluster {
  nowMs = noonMs;
  instances: Instance[];
  volumeBytes = 10 * gib;
  /** The highest share of its limit that any instance has used. */
  peak = 0;
  readonly records: AgentRecord[] = [];
  readonly actions: { readonly does: string; readonly atMs: number; readonly used: number }[] = [];
  readonly notes: (NotificationMessage & { readonly used: number })[] = [];
  readonly agent: AgentState;
  readonly #growth: Growth;
  #inputs: CoreInput[] = [];

  constructor(growth: Growth) {
    this.#growth = growth;
    this.instances = Array.from({ length: growth.replicas ?? 1 }, (_, index) => this.#replica(index + 1));
    const actions = ['instance.restart', 'workload.scale', 'storage.enlarge', 'person.page'] as const;
    const owns = ['cluster', 'instance', 'workload', 'node'] as const;
    const engine = { name: 'engine', kind: 'kubernetes', trust: 'engine', owns, actions } as const;
    const server = { name: 'server', trust: 'queried', owns: [], actions: [] } as const;
    const integrations = growth.trust === 'queried' ? [server] : [engine, server];
    const options = { clusterId: 'c', slos: [], playbooks: shippedPlaybooks, integrations };
    const rest = { someoneCanAnswer: true, rehearses: false, advice: null };
    this.agent = createAgentState({ ...options, ...rest }, growth.policy ?? examplePolicy('stateless'));
  }

  run(minutes: number): this {
    const { tickMs = 5_000, trust = 'engine' } = this.#growth;
    for (const endMs = this.nowMs + minutes * minuteMs; this.nowMs < endMs;) {
      // Answers arrive at once, since the guard accepts only fresh facts.
      this.nowMs += this.#inputs.length > 0 ? 500 : tickMs;
      const inputs: CoreInput[] = [
        { type: 'lease', grant: { epoch: 1, expiresAtMs: this.nowMs + 10 * minuteMs } },
        {
          type: 'observed',
          ...this.#origin(trust === 'queried' ? trust : 'engine'),
          observations: [this.#inventory()],
        },
        { type: 'observed', ...this.#origin(trust), observations: this.#samples() },
      ];
      const { records, requests } = step(this.agent, this.nowMs, [...inputs, ...this.#inputs, ...this.#approvals()]);
      this.records.push(...records);
      this.#inputs = requests.flatMap((request) => this.#answer(request));
    }
    return this;
  }

  did = () => this.actions.map(({ does }) => does);
  sent = () => this.notes.map(({ kind = 'page', severity }) => `${kind} SEV${severity}`);
  outcomes = () => this.records.flatMap((record) => (record.type === 'outcome' ? record.result : []));

  #origin(trust: TrustLevel) {
    return { trust, source: trust === 'engine' ? 'engine' : 'server' };
  }

  #replica(number: number): Instance {
    return testInstance(`web-${number}`, 'web', 'node-1', { startedAtMs: this.nowMs, memoryLimitBytes: gib });
  }

  #usedBy(instance: Instance | undefined): number {
    const { resource, used, isIncurable } = this.#growth;
    const sinceMs = resource === 'disk' || isIncurable ? noonMs : (instance?.startedAtMs ?? noonMs);
    const share = used((this.nowMs - sinceMs) / minuteMs);
    return Math.min(1, resource === 'disk' ? (share * 10 * gib) / this.volumeBytes : share);
  }

  #inventory(): Observation {
    const { resource, workload, trust } = this.#growth;
    const { sites, zones, nodes } = testCluster();
    const volumes = [{ id: 'data', bytes: this.volumeBytes, orderedBytes: this.volumeBytes }];
    const instances = this.instances.map((instance) => (resource === 'disk' ? { ...instance, volumes } : instance));
    const web = { id: 'web', role: 'worker', version: 'v1', previousVersion: null, labels: {}, ...workload } as const;
    const managed = trust !== 'queried' && { workloads: [{ ...web, desired: instances.length }], instances };
    const { source } = this.#origin(trust === 'queried' ? trust : 'engine');
    return { kind: 'inventory', source, observedAtMs: this.nowMs, part: { sites, zones, nodes, ...managed } };
  }

  #samples(): Observation[] {
    const { resource, load, trust = 'engine' } = this.#growth;
    const base = { source: this.#origin(trust).source, observedAtMs: this.nowMs };
    return this.instances.flatMap((instance): Observation[] => {
      const share = this.#usedBy(instance);
      this.peak = Math.max(this.peak, share);
      const entity =
        trust === 'queried'
          ? ({ kind: 'node', id: 'node-1' } as const)
          : ({ kind: 'instance', id: instance.id } as const);
      const gauge = { ...base, kind: 'metric', type: 'gauge', entity, unit: 'By' } as const;
      const rate = load?.((this.nowMs - noonMs) / minuteMs);
      const web = { kind: 'workload', id: 'web' } as const;
      const loads =
        rate === undefined ? [] : [{ ...gauge, entity: web, name: 'call.rate', unit: '{call}/s', value: rate }];
      if (resource === 'memory') return [{ ...gauge, name: 'memory.usage', value: share * gib }, ...loads];
      if (resource === 'disk' && trust === 'engine')
        return [{ ...gauge, name: 'disk.usage', attributes: { volume: 'data' }, value: share * this.volumeBytes }];
      const reading = { kind: 'resource', entity, type: resourceType(resource), part: null, role: 'usage' } as const;
      return [{ ...base, ...reading, used: share * gib, limit: gib }, ...loads];
    });
  }

  #approvals(): CoreInput[] {
    const { approvesAfterMs = Number.POSITIVE_INFINITY } = this.#growth;
    return [...this.agent.knowledge.decisions.values()].flatMap(({ id, approval }): CoreInput[] => {
      if (approval?.state !== 'requested' || this.nowMs - approval.requestedAtMs < approvesAfterMs) return [];
      const command = {
        type: 'answer',
        decisionId: id,
        planHash: approval.planHash,
        answer: 'approve',
        reason: null,
      } as const;
      return [{ type: 'command', request: { idempotencyKey: id, person: { id: 'token:local', via: 'cli' }, command } }];
    });
  }

  #answer(request: CoreRequest): CoreInput[] {
    if (request.type === 'notify') this.#deliver(request);
    if (request.type === 'read-facts') {
      const answer = { ok: true, observations: [this.#inventory()], unheard: [] } as const;
      return [{ type: 'facts', decisionId: request.decisionId, answer }];
    }
    if (request.type === 'act') return [{ ...request, type: 'intent-kept' }];
    if (request.type !== 'send') return [];
    this.#apply(request.action.spec);
    return [{ type: 'action-answer', actionId: request.action.id, answer: { status: 'ok', detail: 'done' } }];
  }

  #deliver({ note: raised }: Extract<CoreRequest, { type: 'notify' }>): void {
    const text = raised.text.map((line) => renderStatement(line)).join('\n');
    const note = { ...raised, title: renderStatement(raised.title), text };
    this.notes.push({ ...note, used: Math.max(...this.instances.map((instance) => this.#usedBy(instance))) });
    const { kind = 'page', incidentId } = note;
    const about = { id: `${this.notes.length}`, kind, incidentId: incidentId ?? noIncident, raisedAtMs: this.nowMs };
    applyRecordToKnowledge(this.agent.knowledge, {
      type: 'notification',
      atMs: this.nowMs,
      ...about,
      note,
      deliveries: [],
    });
  }

  #apply(spec: ActionSpec): void {
    const isTarget = ({ id }: Instance) => id === spec.target.id;
    const value = 'to' in spec.params ? spec.params.to : 'bytes' in spec.params ? `${spec.params.bytes / gib} GiB` : '';
    const used = this.#usedBy(this.instances.find(isTarget) ?? this.instances[0]);
    this.actions.push({ does: `${spec.name} ${spec.target.id} ${value}`.trim(), atMs: this.nowMs, used });
    if (spec.name === 'storage.enlarge' && !this.#growth.isIncurable) this.volumeBytes = spec.params.bytes;
    if (spec.name === 'workload.scale') this.instances = [...this.instances, this.#replica(2)].slice(0, spec.params.to);
    if (spec.name === 'instance.restart')
      this.instances = this.instances.map((old) => (isTarget(old) ? { ...old, startedAtMs: this.nowMs } : old));
  }
}
