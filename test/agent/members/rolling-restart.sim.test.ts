import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createAgentState } from '../../../agent/agent-state.ts';
import type { CoreInput, CoreRequest } from '../../../agent/core.ts';
import type { IntegrationCapabilities } from '../../../agent/integration.ts';
import { step } from '../../../agent/loop.ts';
import { conditionFacts, evaluateCondition } from '../../../agent/plan/conditions/conditions.ts';
import { loadAgentFiles, packageRoot } from '../../../daemon/agent-files.ts';
import { kafkaNodeIdOf, kafkaReplicaGroupsOf, kafkaVetoesOf } from '../../../engines/kafka/inventory.ts';
import type { KafkaState } from '../../../engines/kafka/state.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { Observation } from '../../../model/observation.ts';
import type { AgentRecord } from '../../../model/record.ts';
import { statementsIn } from '../../fixtures/statements-in.ts';
import { noonMs } from '../guard/fixture.ts';
import { dockerInventoryPart, integrationRole, memberIdentityAt } from './fixture.ts';

const loaded = loadAgentFiles({ policy: join(packageRoot(), 'examples/jvm/policy.yaml'), playbooks: [] });
if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
const { policy, playbooks } = loaded.files;
const ids = [1, 2, 3];
const catchUpMs = 40_000;

/** The real loop on three brokers, which catch up 40 s after a start, and two stateless workers. */
class KafkaHarness {
  nowMs = noonMs;
  kafkaAnswers = true;
  fewestInSync = ids.length;
  readonly stopped = new Set<string>();
  readonly restarted: string[] = [];
  readonly #records: AgentRecord[] = [];
  readonly #startedAtMs = new Map<string, number>();
  readonly #host: string;
  readonly #agent;
  #inputs: CoreInput[] = [];

  /** @param host the host name that the brokers advertise */
  constructor(host: string, kafka: Partial<IntegrationCapabilities> = {}) {
    this.#host = host;
    const integrations = [integrationRole('docker'), integrationRole('kafka', kafka)];
    const options = { clusterId: 'c', slos: [], playbooks, integrations, advice: null };
    this.#agent = createAgentState({ ...options, someoneCanAnswer: true, rehearses: false }, policy);
  }

  restart(id: string): this {
    const command = { type: 'restart-in-turn', entity: { kind: 'workload', id }, why: 'an upgrade' } as const;
    const person = { id: 'token:local', via: 'cli' } as const;
    this.#inputs.push({ type: 'command', request: { idempotencyKey: id, person, command } });
    return this;
  }

  run(seconds: number): this {
    for (let second = 0; second < seconds; second += 1) {
      this.nowMs += 1_000;
      const { records, requests } = step(this.#agent, this.nowMs, [
        { type: 'lease', grant: { epoch: 1, expiresAtMs: this.nowMs + 30_000 } },
        { type: 'observed', source: 'docker', trust: 'engine', observations: this.#observe() },
        ...this.#inputs,
      ]);
      this.#records.push(...records);
      this.#inputs = requests.flatMap((request) => this.#answer(request));
    }
    return this;
  }

  outcomes = () => this.#records.flatMap((one) => (one.type === 'outcome' ? one.result : []));
  refusals = () => this.#records.flatMap((one) => (one.type === 'verdict' && one.effect === 'deny' ? [one.why] : []));

  ask(condition: string, target: EntityRef = { kind: 'instance', id: 'broker-1' }): boolean | null {
    return evaluateCondition(condition, target, conditionFacts({ ...this.#agent, holds: [], nowMs: this.nowMs })).value;
  }

  #answer(request: CoreRequest): CoreInput[] {
    if (request.type === 'read-facts') {
      const answer = { ok: true, observations: this.#observe(), unheard: this.kafkaAnswers ? [] : ['kafka'] } as const;
      return [{ type: 'facts', decisionId: request.decisionId, answer }];
    }
    if (request.type !== 'act') return [];
    const { id } = request.action.spec.target;
    this.restarted.push(id);
    this.stopped.delete(id);
    this.#startedAtMs.set(id, this.nowMs);
    return [{ type: 'action-answer', actionId: request.action.id, answer: { status: 'ok', detail: 'done' } }];
  }

  #observe(): Observation[] {
    const names = [...ids.map((id) => `broker-${id}`), 'worker-1', 'worker-2'];
    const containers = names.map((name) => ({
      name,
      status: this.stopped.has(name) ? 'exited' : 'running',
      startedAtMs: this.#startedAtMs.get(name) ?? 1_000,
      ...(name.startsWith('broker') && { publishes: `127.0.0.1:900${name.at(-1)}` }),
    }));
    const up = ids.filter((id) => !this.stopped.has(`broker-${id}`));
    const inSync = up.filter((id) => this.nowMs - (this.#startedAtMs.get(`broker-${id}`) ?? 0) > catchUpMs);
    this.fewestInSync = Math.min(this.fewestInSync, inSync.length);
    const state: KafkaState = {
      through: '',
      quorum: { leader: 1, voters: [] },
      brokers: ids.map((id) => ({ id, address: '', rack: null, isListed: up.includes(id), tookMs: 1, dirs: [] })),
      partitions: [{ topic: 'orders', index: 0, leader: inSync[0] ?? -1, replicas: ids, inSync, minInSync: 2 }],
    };
    const identities = ids.map((id) =>
      memberIdentityAt(kafkaNodeIdOf(id), `${this.#host}:900${id}`, { isUp: up.includes(id) }),
    );
    const kafka = {
      identities,
      replicaGroups: kafkaReplicaGroupsOf(state, [], []),
      objections: kafkaVetoesOf(state),
      complaints: [],
    };
    const about = { kind: 'inventory', observedAtMs: this.nowMs } as const;
    const docker = { ...about, source: 'docker', part: dockerInventoryPart(containers) };
    return this.kafkaAnswers && up.length > 0 ? [docker, { ...about, source: 'kafka', part: kafka }] : [docker];
  }
}

test('brokers at published ports are restarted one by one, each when the one before is in sync', () => {
  const harness = new KafkaHarness('127.0.0.1').run(5).restart('broker').run(600);
  expect(harness.restarted).toEqual(['broker-1', 'broker-2', 'broker-3']);
  expect(harness.outcomes()).toEqual(['succeeded', 'succeeded', 'succeeded']);
  expect(harness.fewestInSync).toBe(2);
});

test('brokers behind a load balancer are not restarted, and the refusal says what to do', () => {
  const harness = new KafkaHarness('lb').run(5).restart('broker').run(300);
  expect(harness.restarted).toEqual([]);
  const unmatched = {
    count: 3,
    source: 'kafka',
    members: expect.arrayContaining(['kafka-node-1 (lb:9001)']),
    instance: 'broker-1',
  };
  expect(statementsIn(harness.refusals())).toContainEqual({
    code: 'members-unmatched',
    values: expect.objectContaining(unmatched),
  });
});

test('stateless workers next to unmatched brokers are restarted', () => {
  const harness = new KafkaHarness('lb').run(5).restart('worker').run(300);
  expect([harness.restarted, harness.outcomes()]).toEqual([
    ['worker-1', 'worker-2'],
    ['succeeded', 'succeeded'],
  ]);
});

test('dead brokers are started without delay though none is matched', () => {
  const harness = new KafkaHarness('lb').run(5);
  for (const id of ids) harness.stopped.add(`broker-${id}`);
  expect(harness.run(60).stopped).toEqual(new Set());
  expect(new Set(harness.run(120).outcomes())).toEqual(new Set(['succeeded']));
});

test('an engine that has never responded blocks restarts but not starts, unless it is external', () => {
  const [harness, external] = [new KafkaHarness('127.0.0.1'), new KafkaHarness('lb', { isExternal: true })];
  for (const one of [harness, external]) Object.assign(one, { kafkaAnswers: false }).run(5).restart('broker').run(120);
  expect([harness.restarted, harness.ask('group.whole(target)'), harness.ask('group.writable(target)')]).toEqual([
    [],
    null,
    null,
  ]);
  expect(external.restarted).toContain('broker-1');
  for (const id of ids) harness.stopped.add(`broker-${id}`);
  expect(harness.run(60).stopped).toEqual(new Set());
});

test('a rolling restart ends without success when the engine stops responding', () => {
  const harness = new KafkaHarness('127.0.0.1').run(5).restart('broker');
  while (harness.restarted.length === 0 && harness.nowMs < noonMs + 300_000) harness.run(1);
  harness.kafkaAnswers = false;
  expect(harness.run(2).ask('group.whole(target)')).toBeNull();
  expect(harness.run(1_830).restarted).toEqual(['broker-1']);
  expect(harness.outcomes()).not.toContain('succeeded');
});

test('conditions are unknown once the engine stops responding', () => {
  const harness = new KafkaHarness('127.0.0.1').run(5);
  const answers = () =>
    ['group.whole(target)', 'group.writable(target)', '!signal.raised(target, "disk-offline")'].map((one) =>
      harness.ask(one),
    );
  expect(answers()).toEqual([true, true, true]);
  harness.kafkaAnswers = false;
  harness.run(20);
  expect(answers()).toEqual([null, null, null]);
});

test('an instance that could be a member is evaluated against the group that it could be in', () => {
  const harness = new KafkaHarness('lb').run(5);
  expect([harness.ask('group.whole(target)'), harness.ask('!instance.leads(target)')]).toEqual([true, null]);
  harness.stopped.add('broker-2');
  expect(harness.run(1).ask('group.whole(target)')).toBeNull();
  expect(harness.ask('group.whole(target)', { kind: 'instance', id: 'worker-1' })).toBe(true);
});

test.each<[string, EntityRef['kind']]>([
  ['group.whole(target)', 'instance'],
  ['group.whole(target)', 'replica-group'],
  ['group.writable(target)', 'replica-group'],
  ['group.ledBy(target) == ""', 'replica-group'],
  ['!instance.drained(target)', 'instance'],
  ['!signal.raised(target, "hung")', 'instance'],
  ['!queue.stuck(target)', 'queue'],
  ['node.carries(target) == 0.0', 'node'],
  ['!node.shows(target, "level-high")', 'node'],
  ['workload.members(target.id) == 0.0', 'workload'],
  ['workload.inSync(target.id)', 'workload'],
  ['workload.dependenciesWell(target.id)', 'workload'],
  ['workload.nodesHaveRoom(target.id, 1.0)', 'workload'],
])('%s is unknown for a %s that is not in the inventory', (condition, kind) => {
  expect(new KafkaHarness('127.0.0.1').run(1).ask(condition, { kind, id: 'absent' })).toBeNull();
});
