import { join } from 'node:path';
import { type AgentOptions, createAgentState } from '../../agent/agent-state.ts';
import type { AgentNotification, CoreInput, CoreRequest } from '../../agent/core.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../agent/knowledge/knowledge.ts';
import { redactRecord } from '../../agent/knowledge/redact.ts';
import { step } from '../../agent/loop.ts';
import type { LanguageModelRequest } from '../../agent/ports.ts';
import { incidentText } from '../../cli/commands/incident/incident.ts';
import { loadAgentFiles, packageRoot } from '../../daemon/agent-files.ts';
import type { AgentCommand } from '../../model/command.ts';
import type { Condition, ConditionType } from '../../model/conditions/condition.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { Instance, Inventory, InventoryPart, Workload } from '../../model/inventory.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import type { Observation, TrustLevel } from '../../model/observation.ts';
import type { PatchPreview } from '../../model/patches/resource-patch.ts';
import type { AgentRecord } from '../../model/record.ts';
import { templated } from '../../model/statement.ts';
import { incidentsView, incidentView } from '../../views/incident.ts';
import { onCallPageText } from '../../views/on-call-page-text.ts';
import { noonMs, policyWith, testCluster, testInstance } from './guard/fixture.ts';

const loaded = loadAgentFiles({ policy: join(packageRoot(), 'examples/kubernetes/policy.yaml'), playbooks: [] });
if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
export const { playbooks: shippedPlaybooks } = loaded.files;

const types: readonly ConditionType[] = [
  {
    id: 'missing-config',
    title: '* needs a missing ConfigMap',
    layer: 'configuration',
    severity: 3,
    holdDownMs: 30_000,
  },
  { id: 'scaled-to-zero', title: '* is scaled to zero', layer: 'workload', severity: 3, holdDownMs: 30_000 },
  { id: 'unavailable', title: '* lacks ready replicas', layer: 'workload', severity: 3, holdDownMs: 30_000 },
  { id: 'no-backend', title: '* has no back end', layer: 'network', severity: 3, holdDownMs: 30_000 },
  { id: 'runs-fail', title: 'Runs of * fail', layer: 'job', severity: 3, holdDownMs: 90_000 },
  { id: 'tls-error', title: '* logs TLS errors', layer: 'configuration', severity: 2, holdDownMs: 0 },
];

export const shopWorkload = (name: string): EntityRef => ({ kind: 'workload', id: `shop/${name}` });

export function testCondition(type: string, entity: EntityRef, more: Partial<Condition> = {}): Condition {
  const object = { kind: 'Deployment', namespace: 'shop', name: entity.id.split('/').at(-1)! };
  const summary = templated('{0} of {1}', type, entity.id);
  const key = `${type}/${entity.id}`;
  return { type, key, entity, explains: [], object, reason: null, summary, evidence: [], confidence: 0.85, ...more };
}

/** The real loop with the shipped playbooks, over `shop/web` with two replicas, `shop/db` and `blog/wiki`. */
export class FaultyCluster {
  nowMs = noonMs;
  conditions: Condition[] = [];
  instances = [
    testInstance('shop/web-1', 'shop/web', 'node-1'),
    testInstance('shop/web-2', 'shop/web', 'node-2'),
    testInstance('shop/db-1', 'shop/db', 'node-3'),
    testInstance('blog/wiki-1', 'blog/wiki', 'node-3'),
  ];
  workloads: Record<string, Partial<Workload>> = {};
  more: InventoryPart = {};
  isSilent = false;
  latencyMs = 0;
  /** How old fresh facts are when they are sent; null if the read fails. */
  factsAgeMs: number | null = 0;
  /** The answer to a dry run; null for none. */
  preview: PatchPreview | null = null;
  dryRuns = 0;
  /** The language model's reply to a request. Without it, no reply comes. */
  replyTo?: (request: LanguageModelRequest) => object;
  readonly records: AgentRecord[] = [];
  /** Calls that change the cluster, as `instance.restart shop/web-1`. */
  readonly actions: string[] = [];
  readonly pages: string[] = [];
  /** The pages and notices that no plan's step has sent. */
  readonly sent: AgentNotification[] = [];
  /** Whether a receiver accepts each page, so that the journal has it. */
  hasReceiver = false;
  readonly #options: AgentOptions;
  #inputs: CoreInput[] = [];
  agent;

  constructor(options: Partial<AgentOptions> = {}) {
    const actions = ['instance.restart', 'workload.rollback', 'person.page'] as const;
    const owns = ['cluster', 'instance', 'workload', 'node', 'job'] as const;
    const integrations = [{ name: 'engine', trust: 'engine', owns, actions, conditions: types }] as const;
    const rest = { someoneCanAnswer: true, rehearses: false, advice: null };
    this.#options = { clusterId: 'c', slos: [], playbooks: shippedPlaybooks, integrations, ...rest, ...options };
    this.agent = createAgentState(this.#options, policyWith());
  }

  set(prefix: string, change: Partial<Instance>): this {
    this.instances = this.instances.map((one) => (one.id.startsWith(prefix) ? { ...one, ...change } : one));
    return this;
  }

  report(...conditions: Condition[]): this {
    this.conditions = conditions;
    return this;
  }

  observe(observation: Observation, trust: TrustLevel = 'engine'): this {
    this.#inputs.push({ type: 'observed', source: observation.source, trust, observations: [observation] });
    return this;
  }

  submit(userId: string, command: AgentCommand): this {
    const request = { idempotencyKey: `${this.nowMs}`, person: { id: userId, via: 'cli' }, command } as const;
    this.#inputs.push({ type: 'command', request });
    return this.run(2);
  }

  run(seconds: number): this {
    for (let second = 0; second < seconds; second += 2) {
      this.nowMs += 2_000;
      if (!this.isSilent) this.observe(this.#inventory());
      const lease = { type: 'lease', grant: { epoch: 1, expiresAtMs: this.nowMs + 60_000 } } as const;
      const { records, requests } = step(this.agent, this.nowMs, [lease, ...this.#inputs]);
      this.records.push(...records.map(redactRecord));
      this.#inputs = requests.flatMap((request) => this.#answer(request));
    }
    return this;
  }

  restart(): this {
    const knowledge = createKnowledge();
    for (const record of JSON.parse(JSON.stringify(this.records))) applyRecordToKnowledge(knowledge, record);
    this.agent = createAgentState(this.#options, policyWith(), knowledge);
    return this;
  }

  incidents() {
    return incidentsView(this.agent.knowledge, this.nowMs).toSorted((a, b) => a.id.localeCompare(b.id));
  }

  /** The leading cause of each open incident. */
  open(): (string | undefined)[] {
    return this.incidents().flatMap(({ resolvedAtMs, causes: [cause] }) =>
      resolvedAtMs === null ? [cause?.kind] : [],
    );
  }

  show(): string {
    return incidentText(incidentView(this.agent.knowledge, this.incidents()[0]!.id, this.nowMs)!);
  }

  #inventory(ageMs = 0): Observation {
    const { sites, zones, nodes }: Inventory = testCluster();
    const workloads = ['shop/web', 'shop/db', 'blog/wiki'].map((id): Workload => {
      const desired = this.instances.filter(({ workloadId }) => workloadId === id).length;
      return { id, role: 'worker', desired, version: 'v2', previousVersion: 'v1', labels: {}, ...this.workloads[id] };
    });
    const { instances, conditions } = this;
    const part = { sites, zones, nodes, workloads, instances, conditions, ...this.more };
    return { kind: 'inventory', source: 'engine', observedAtMs: this.nowMs - ageMs, part, latencyMs: this.latencyMs };
  }

  #receive(note: AgentNotification): void {
    this.sent.push(note);
    this.pages.push(note.text.map((line) => renderStatement(line)).join('\n'));
    const { incidentId, decisionId, severity, rung = 1, reason } = note;
    if (!this.hasReceiver || incidentId === null || reason === null) return;
    const call = { type: 'call', atMs: this.nowMs, incidentId, decisionId, severity, rung, to: [], ...reason } as const;
    applyRecordToKnowledge(this.agent.knowledge, call);
    this.records.push(call);
  }

  #answer(request: CoreRequest): CoreInput[] {
    if (request.type === 'notify') this.#receive(request.note);
    if (request.type === 'read-facts') {
      const answer =
        this.factsAgeMs === null
          ? ({ ok: false, code: 'SLOW', message: 'no answer' } as const)
          : ({ ok: true, observations: [this.#inventory(this.factsAgeMs)], unheard: [] } as const);
      return [{ type: 'facts', decisionId: request.decisionId, answer }];
    }
    if (request.type === 'preview-patch') {
      this.dryRuns++;
      return this.preview ? [{ type: 'patch-previewed', requestId: request.requestId, preview: this.preview }] : [];
    }
    if (request.type === 'draft' && this.replyTo) {
      const reply = JSON.stringify(this.replyTo(request.request));
      const answer = { ok: true, reply, model: 'm', promptTokens: 1, completionTokens: 1 } as const;
      return [{ type: 'drafted', requestId: request.requestId, answer }];
    }
    if (request.type === 'act') return [{ ...request, type: 'intent-kept' }];
    if (request.type !== 'send') return [];
    const { id, decisionId, spec } = request.action;
    if (spec.name === 'person.page') this.pages.push(onCallPageText(this.agent, decisionId));
    else this.actions.push(`${spec.name} ${spec.target.id}`);
    return [{ type: 'action-answer', actionId: id, answer: { status: 'ok', detail: 'done' } }];
  }
}
