import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createAgentState } from '../../../agent/agent-state.ts';
import type { CoreInput, CoreRequest } from '../../../agent/core.ts';
import type { IntegrationCapabilities } from '../../../agent/integration.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { step } from '../../../agent/loop.ts';
import { ingestObservations } from '../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../agent/monitor/monitor.ts';
import { executingIntegrationOf } from '../../../agent/monitor/owners.ts';
import { loadAgentFiles, packageRoot } from '../../../daemon/agent-files.ts';
import { type ListedEngineMember, MemberTracker, memberEntity } from '../../../engines/shared/member-tracker.ts';
import type { InventoryPart } from '../../../model/inventory.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import type { Observation } from '../../../model/observation.ts';
import type { AgentRecord } from '../../../model/record.ts';
import { inMemoryIntegrationStore } from '../../engines/memory-store.ts';
import { noonMs } from '../guard/fixture.ts';
import { type ContainerSpec, dockerInventoryPart, integrationRole, memberIdentityAt } from './fixture.ts';

const loaded = loadAgentFiles({ policy: join(packageRoot(), 'examples/jvm/policy.yaml'), playbooks: [] });
if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
const { policy, playbooks } = loaded.files;
const broker = (n: number, more: Partial<ListedEngineMember> = {}): ListedEngineMember => ({
  id: `b${n}`,
  host: `192.0.2.${10 + n}`,
  kind: 'broker',
  isHeard: true,
  ...more,
});

/** The real loop and `MemberTracker`, on an engine with four brokers. */
class MembersHarness {
  nowMs = noonMs;
  listed = [1, 2, 3, 4].map((n) => broker(n));
  underReplicated = 0;
  more: InventoryPart = {};
  containers: ContainerSpec[] | null;
  readonly acts: string[] = [];
  readonly #records: AgentRecord[] = [];
  readonly #kept = inMemoryIntegrationStore();
  readonly #integrations: IntegrationCapabilities[];
  #members!: MemberTracker;
  #agent!: ReturnType<typeof createAgentState>;
  #inputs: CoreInput[] = [];

  constructor(containers: ContainerSpec[] | null = null) {
    this.containers = containers;
    const pager = { name: 'pager', trust: 'engine', owns: [], actions: ['person.page'] } as const;
    this.#integrations = [...(containers ? [integrationRole('docker')] : []), integrationRole('kafka'), pager];
    this.restart();
  }

  restart(): this {
    const knowledge = createKnowledge();
    for (const record of structuredClone(this.#records)) applyRecordToKnowledge(knowledge, record);
    const options = { clusterId: 'c', slos: [], playbooks, integrations: this.#integrations, advice: null };
    this.#agent = createAgentState({ ...options, someoneCanAnswer: true, rehearses: false }, policy, knowledge);
    this.#members = new MemberTracker(this.#kept);
    return this;
  }

  async run(seconds: number, stepS = 3): Promise<this> {
    for (let second = 0; second < seconds; second += stepS) {
      this.nowMs += 1_000 * stepS;
      const observations = await this.#observe();
      const { records, requests } = step(this.#agent, this.nowMs, [
        { type: 'lease', grant: { epoch: 1, expiresAtMs: this.nowMs + 30_000 } },
        { type: 'observed', source: 'kafka', trust: 'engine', observations },
        ...this.#inputs,
      ]);
      this.#records.push(...records);
      this.#inputs = requests.flatMap((request) => this.#answer(request, observations));
    }
    return this;
  }

  command(command: Extract<CoreInput, { type: 'command' }>['request']['command']): void {
    const person = { id: 'token:local', via: 'cli' } as const;
    this.#inputs.push({ type: 'command', request: { idempotencyKey: `${this.nowMs}`, person, command } });
  }

  /** `CAUSE ENTITY RESOLUTION` of every incident. */
  incidents(): string[] {
    const { incidents, diagnoses } = this.#agent.knowledge;
    return [...incidents.values()].map(({ id, resolution = 'open' }) => {
      const cause = diagnoses.get(id)?.causes[0];
      return `${cause?.kind} ${cause?.entity.id} ${resolution}`;
    });
  }

  verdicts = () =>
    this.#records.flatMap((one) => (one.type === 'verdict' ? `${one.effect} ${renderStatement(one.why)}` : []));
  outcomes = () => this.#records.flatMap((one) => (one.type === 'outcome' ? one.result : []));

  approve(): void {
    const { id: decisionId, planHash } = this.#records.findLast((one) => one.type === 'approval')!;
    this.command({ type: 'answer', decisionId, planHash, answer: 'approve', reason: null });
  }

  #answer(request: CoreRequest, observations: Observation[]): CoreInput[] {
    if (request.type === 'read-facts')
      return [{ type: 'facts', decisionId: request.decisionId, answer: { ok: true, observations, unheard: [] } }];
    if (request.type === 'notify') this.acts.push(`notify ${request.note.incidentId}`);
    if (request.type !== 'act') return [];
    const { name, target } = request.action.spec;
    this.acts.push(`${name} ${target.id}`);
    return [{ type: 'action-answer', actionId: request.action.id, answer: { status: 'ok', detail: 'done' } }];
  }

  async #observe(): Promise<Observation[]> {
    const { identities, complaints } = await this.#members.observe(this.listed, this.nowMs);
    const members = this.listed.map(({ id, isHeard }) => ({ instanceId: id, online: isHeard, inSync: isHeard }));
    const partitions = { all: 9, underReplicated: this.underReplicated, readOnly: 0, offline: 0 };
    const group = { id: 'kafka', members, leaderId: null, leaderless: true, quorum: 1, minInSync: 1, partitions };
    const part = {
      ...this.more,
      identities,
      replicaGroups: [group],
      complaints: [...complaints, ...(this.more.complaints ?? [])],
    };
    const about = { kind: 'inventory', observedAtMs: this.nowMs } as const;
    const docker = this.containers ? [{ ...about, source: 'docker', part: dockerInventoryPart(this.containers) }] : [];
    return [{ ...about, source: 'kafka', part }, ...docker];
  }
}

async function withDeadBroker(harness = new MembersHarness()): Promise<MembersHarness> {
  await harness.run(9);
  harness.listed[1] = broker(2, { isHeard: false });
  harness.underReplicated = 3;
  return harness.run(90);
}

test('a dead member is one incident that pages, survives re-replication and a restart, and resolves when the member returns', async () => {
  const harness = await withDeadBroker();
  harness.underReplicated = 0;
  await harness.run(180);
  expect([harness.incidents(), harness.acts[0]]).toEqual([['member-down b2 open'], 'notify INC-0001']);
  expect((await harness.restart().run(180)).incidents()).toEqual(['member-down b2 open']);
  harness.listed[1] = broker(2);
  expect((await harness.run(180)).incidents()).toEqual(['member-down b2 recovered']);
});

test("a dead member's incident stays open after the engine delists it, until an operator accepts it", async () => {
  const harness = await withDeadBroker();
  harness.underReplicated = 0;
  harness.listed.splice(1, 1);
  await (await harness.run(4_200, 14)).restart().run(180);
  expect(harness.incidents()).toEqual(['member-down b2 open']);
  harness.command({ type: 'accept', incidentId: 'INC-0001', why: 'the host is gone' });
  expect((await harness.run(90)).incidents()).toEqual(['member-down b2 accepted']);
});

test('an accepted member that is still listed as dead raises nothing more', async () => {
  const harness = await withDeadBroker();
  harness.underReplicated = 0;
  (await harness.run(60)).command({ type: 'accept', incidentId: 'INC-0001', why: 'the host is gone' });
  expect((await (await harness.run(60)).restart().run(120)).incidents()).toEqual(['member-down b2 accepted']);
});

test('decommissioning a dead member closes its incident', async () => {
  const harness = await withDeadBroker();
  harness.underReplicated = 0;
  harness.listed[1] = broker(2, { isHeard: false, isRetired: true });
  await harness.run(3);
  harness.listed.splice(1, 1);
  expect((await harness.run(180)).incidents()).toEqual(['member-down b2 removed']);
});

test('a member that was dead before the start, or vanished while the agent was down, is an incident', async () => {
  const [before, meanwhile] = [new MembersHarness(), await new MembersHarness().run(9)];
  before.listed[0] = broker(1, { isHeard: false });
  meanwhile.restart().listed.shift();
  for (const harness of [before, meanwhile])
    expect([(await harness.run(120)).incidents(), harness.acts]).toEqual([
      ['member-down b1 open'],
      ['notify INC-0001'],
    ]);
});

test('elastic members and short absences raise nothing', async () => {
  const harness = new MembersHarness();
  harness.listed.push(...[5, 6, 7, 8, 9].map((n) => broker(n, { isElastic: true })));
  (await harness.run(9)).listed.splice(3);
  (await harness.run(15)).listed.push(broker(4));
  expect((await (await harness.run(60)).restart().run(60)).incidents()).toEqual([]);
});

test('a probed standby is down only after 30 s of failed probes', async () => {
  const members = new MemberTracker();
  const isUp = async (isHeard: boolean, atMs: number) =>
    (await members.observe([broker(1, { isHeard, isProbed: true })], atMs)).identities[0]!.endpoint!.isUp;
  expect([await isUp(true, 1), await isUp(false, 30_000), await isUp(false, 30_001)]).toEqual([true, true, false]);
});

test('three members that die together are one incident', async () => {
  const harness = await new MembersHarness().run(9);
  harness.listed.splice(1);
  expect((await harness.run(90)).incidents()).toEqual(['member-down b2 open']);
});

const lostDisk = { complaints: [{ kind: 'disk-offline', entity: memberEntity('b1'), detail: '/data' }] } as const;

test('the replicas of a lost disk are moved', async () => {
  const harness = Object.assign(await new MembersHarness().run(9), { more: lostDisk, underReplicated: 3 });
  (await harness.run(180)).approve();
  expect((await harness.run(30)).acts, harness.verdicts().join('\n')).toContain('instance.decommission b1');
  Object.assign(harness, { more: {}, underReplicated: 0 });
  expect((await harness.run(120)).outcomes()).toContain('succeeded');
});

test('the guard counts engine-owned members: with two dead, a third is not decommissioned', async () => {
  const harness = Object.assign(await new MembersHarness().run(9), { more: lostDisk, underReplicated: 3 });
  harness.listed.splice(2, 2, broker(3, { isHeard: false }), broker(4, { isHeard: false }));
  await harness.run(300);
  expect(harness.acts).not.toContain('instance.decommission b1');
  expect(harness.verdicts().join('\n')).toMatch(/^deny .*kafka\/broker/m);
});

const containers = (hasAddress: boolean): ContainerSpec[] =>
  [1, 2, 3, 4].map((n) => ({ name: `broker-${n}`, ...(hasAddress && { ip: `192.0.2.${10 + n}` }) }));

test.each([true, false])(
  'with a container runtime, a stopped container is the only incident (matched: %s)',
  async (isMatched) => {
    const harness = await new MembersHarness(containers(isMatched)).run(9);
    harness.containers![1] = { name: 'broker-2', status: 'exited' };
    harness.listed[1] = broker(2, { isHeard: false });
    await (await harness.run(60)).restart().run(60);
    expect(harness.incidents()).toEqual(['instance-crash broker-2 open']);
  },
);

test('the old address of a replaced container raises no incident', async () => {
  const harness = await new MembersHarness(containers(true)).run(9);
  harness.containers![1] = { name: 'broker-2', ip: '192.0.2.15' };
  harness.listed[1] = broker(5);
  expect((await (await harness.run(60)).restart().run(60)).incidents()).toEqual([]);
});

test('the engine owns its members if the container runtime runs only other workloads', async () => {
  const harness = await withDeadBroker(new MembersHarness([{ name: 'web-1' }, { name: 'web-2' }]));
  expect(harness.incidents()).toEqual(['member-down b2 open']);
});

test('members of two engines with the same host and id stay separate', () => {
  const monitor = createMonitor({
    clusterId: 'c',
    integrations: [integrationRole('spark'), integrationRole('hadoop')],
  });
  const part = { identities: [memberIdentityAt('10.0.0.1', '10.0.0.1')] };
  const parts = ['spark', 'hadoop'].map((source) => ({ kind: 'inventory', source, observedAtMs: 1, part }) as const);
  ingestObservations(monitor, 1, parts);
  const drainers = monitor.inventory!.instances.map(({ id }) => [
    id,
    executingIntegrationOf(monitor, { name: 'instance.drain', target: memberEntity(id), params: {} }),
  ]);
  expect(Object.fromEntries(drainers)).toEqual({ 'hadoop/10.0.0.1': 'hadoop', 'spark/10.0.0.1': 'spark' });
});
