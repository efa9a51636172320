import { join } from 'node:path';
import { type AgentOptions, createAgentState } from '../../agent/agent-state.ts';
import type { CoreInput } from '../../agent/core.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../agent/knowledge/knowledge.ts';
import { step } from '../../agent/loop.ts';
import { consumerConditionTypes } from '../../collectors/shared/consumers/condition-types.ts';
import { loadAgentFiles, packageRoot } from '../../daemon/agent-files.ts';
import type { PollResult } from '../../engines/shared/polled-engine.ts';
import type { EntityRef, IncidentId } from '../../model/entity.ts';
import type { AgentRecord } from '../../model/record.ts';
import { type MetricName, wellKnownMetrics } from '../../model/telemetry/metrics.ts';
import type { Slo } from '../../model/telemetry/slo.ts';
import { incidentsView } from '../../views/incident.ts';
import { noonMs } from './guard/fixture.ts';

const files = loadAgentFiles({ policy: join(packageRoot(), 'sim', 'policy.yaml'), playbooks: [] });
if (!files.ok) throw new Error(JSON.stringify(files.problems));
const { policy, playbooks } = files.files;
const pollMs = 3_000;

/** Returns what the engine reports at a given second of the test; null if it does not respond. */
type Poll = (second: number, nowMs: number) => Pick<PollResult, 'part' | 'samples'> | null;

export function metricSample(entity: EntityRef, name: MetricName, value: number) {
  const { unit, type } = wellKnownMetrics[name];
  return { entity, name, unit, type, value };
}

/** The real loop on virtual time, fed by one engine that is polled every 3 s. */
export class PollingHarness {
  nowMs = noonMs;
  readonly records: AgentRecord[] = [];
  readonly notified: string[] = [];
  readonly #options: AgentOptions;
  readonly #poll: Poll;
  readonly #learned = new Map<string, string>();
  #agent;

  constructor(poll: Poll, slos: readonly Slo[] = [], { withPlaybooks = false } = {}) {
    this.#poll = poll;
    const owns = ['instance', 'workload', 'node', 'queue'] as const;
    const integrations = [
      {
        name: 'engine',
        trust: 'engine',
        // With these, an inventory without instances is normal; otherwise nothing is planned.
        owns: withPlaybooks ? (['cluster', 'queue', 'job', 'node-group'] as const) : owns,
        actions: withPlaybooks ? (['person.page'] as const) : [],
        conditions: consumerConditionTypes,
      },
    ] as const;
    const rest = { playbooks: withPlaybooks ? playbooks : [], someoneCanAnswer: true, rehearses: false, advice: null };
    this.#options = { clusterId: 'c', slos, integrations, ...rest };
    this.#agent = createAgentState(this.#options, policy);
  }

  get second(): number {
    return (this.nowMs - noonMs) / 1_000;
  }

  run(seconds: number): this {
    for (const endMs = this.nowMs + seconds * 1_000; this.nowMs < endMs;) {
      this.nowMs += pollMs;
      const polled = this.#poll(this.second, this.nowMs);
      const about = { source: 'engine', observedAtMs: this.nowMs };
      const observations = polled && [
        { ...about, kind: 'inventory', part: polled.part } as const,
        ...(polled.samples ?? []).map((one) => ({ ...about, ...one, kind: 'metric' }) as const),
      ];
      this.#step(observations ? [{ type: 'observed', source: 'engine', trust: 'engine', observations }] : []);
    }
    return this;
  }

  get hasPaged(): boolean {
    return this.notified.some((note) => JSON.parse(note).kind !== 'notice');
  }

  get agent() {
    return this.#agent;
  }

  /** Restarts the agent from its journal, and perhaps its model store. */
  restart({ withModels = false } = {}): this {
    const knowledge = createKnowledge();
    for (const record of JSON.parse(JSON.stringify(this.records))) applyRecordToKnowledge(knowledge, record);
    this.#agent = createAgentState(this.#options, policy, knowledge, withModels ? this.#learned : undefined);
    return this;
  }

  accept(incidentId: IncidentId, userId = Object.values(policy.people)[0]!.users[0]!) {
    const command = { type: 'accept', incidentId, why: 'as planned' } as const;
    const request = {
      idempotencyKey: `${this.records.length}`,
      person: { id: userId, via: 'cli' },
      command,
    } as const;
    return this.#step([{ type: 'command', request }]).find((one) => one.type === 'answer-command')!.result;
  }

  /** The incidents as the API lists them, oldest first. */
  incidents() {
    return incidentsView(this.#agent.knowledge, this.nowMs).toSorted((a, b) => a.id.localeCompare(b.id));
  }

  /** The resolution of each incident, or `open`. */
  resolutions(): string[] {
    return this.incidents().map(({ resolution }) => resolution ?? 'open');
  }

  #step(inputs: readonly CoreInput[]) {
    const lease = { type: 'lease', grant: { epoch: 1, expiresAtMs: this.nowMs + 30_000 } } as const;
    const { records, requests } = step(this.#agent, this.nowMs, [lease, ...inputs]);
    this.records.push(...records);
    for (const request of requests) if (request.type === 'notify') this.notified.push(JSON.stringify(request.note));
    for (const request of requests) if (request.type === 'keep-model') this.#learned.set(request.key, request.text);
    return requests;
  }
}
