import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { capacityPolicyWith, learnedLoadsOf } from '../../bench/capacity/fleet.ts';
import { attachAgentToSimulation } from '../../chaos/run.ts';
import type { ActionName } from '../../model/actions.ts';
import type { CommandResult } from '../../model/command.ts';
import type { EntityRef } from '../../model/entity.ts';
import { verbatimStatement } from '../../model/statement.ts';
import { nodeGroupActionNames } from '../../sim/adapters/node-groups.ts';
import { parseScenario } from '../../sim/scenario.ts';
import { createSimWorld } from '../../sim/world.ts';
import * as guard from '../agent/guard/fixture.ts';

const zones = ['a', 'b'];

function operated(count: number, pool: object = {}) {
  const nodes = Array.from({ length: count }, (_, i) => ({ id: `n${i + 1}`, zone: zones[i % 2], cpuCores: 2 }));
  const cluster = {
    sites: [{ id: 'core', kind: 'core' }],
    zones: zones.map((id) => ({ id, site: 'core' })),
    nodes,
    nodeGroups: [{ id: 'pool', nodes: nodes.map(({ id }) => id), zones, pricePerHour: 1 }],
    workloads: [{ id: 'worker', role: 'worker', replicas: 6, consumes: 'orders' }],
    queues: [{ id: 'orders', messagesPerS: 360 }],
    slos: [{ id: 'age', queue: 'orders', below: 30_000 }],
  };
  const file = { version: 1, name: 'nodes', duration: '1d', scrapeInterval: '5s', cluster };
  const parsed = parseScenario(stringify(file), 'nodes.yaml', { readBeside: () => null });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  const world = createSimWorld({ scenario: parsed.scenario, seed: 1 });
  const policy = capacityPolicyWith(
    {
      workloads: { worker: { perMember: 140, floor: 6 } },
      nodes: { mode: 'act', downAfter: '2m', joinWithin: '9m', groups: { pool: { ceiling: 12, ...pool } } },
    },
    { actions: ['workload.scale', 'node.drain', 'node.uncordon', ...nodeGroupActionNames] },
  );
  const shell = attachAgentToSimulation(world, {
    policy,
    playbooks: [],
    learned: learnedLoadsOf(world),
    tickMs: 2_000,
  });
  const runFor = (ms: number) => world.runUntilMs(world.clock.nowMs() + ms);
  const done = (name: ActionName) => world.truth.actions.filter(({ spec }) => spec.name === name);
  function hold(entity: EntityRef) {
    let result: CommandResult | undefined;
    const command = { type: 'hold', entity, forMs: 3_600_000, why: 'copying files off it' } as const;
    shell.submit({ command, person: { id: 'unix:oncall', via: 'cli' }, idempotencyKey: 'k' }, (one) => {
      result = one;
    });
    runFor(50);
    return result;
  }
  return { world, shell, runFor, done, hold, machines: () => [...world.state.nodeGroups.get('pool')!.machines.keys()] };
}

test('a node that an operator holds is not terminated', () => {
  const t = operated(6);
  for (let i = 0; i < 3_000 && t.done('node.drain').length === 0; i++) t.runFor(200);
  const node = t.done('node.drain')[0]!.spec.target;
  expect(t.hold(node)).toMatchObject({ ok: true });
  t.runFor(120_000);
  expect(t.machines()).toContain(node.id);
});

test('a node group can be held', () => {
  const t = operated(3);
  t.runFor(20_000);
  expect(t.hold({ kind: 'node-group', id: 'pool' })).toMatchObject({ ok: true });
});

test('queried memory that rises from 30 % to 60 % terminates no machine', () => {
  const t = operated(4, { floor: 4 });
  // As in a cluster whose engine does not report the memory of nodes.
  const push = t.shell.push.bind(t.shell);
  t.shell.push = (input) => {
    if (input.type !== 'observed' || input.trust !== 'engine') return push(input);
    const observations = input.observations.filter(
      (one) => !(one.kind === 'metric' && one.name === 'memory.usage' && one.entity.kind === 'node'),
    );
    return push({ ...input, observations });
  };
  t.runFor(30_000);
  const limit = t.shell.agent.monitor.inventory!.nodes.find(({ id }) => id === 'n2')!.memoryBytes!;
  const series = { kind: 'metric', source: 'prometheus', name: 'memory.usage', unit: 'By', type: 'gauge' } as const;
  for (let s = 0; s <= 360; s += 15) {
    const [value, observedAtMs] = [limit * (0.3 + (0.05 * s) / 60), t.world.clock.nowMs()];
    const observations = [{ ...series, entity: { kind: 'node', id: 'n2' } as const, observedAtMs, value }];
    t.shell.push({ type: 'observed', source: 'prometheus', trust: 'queried', observations });
    t.runFor(15_000);
  }
  expect(t.machines()).toContain('n2');
});

test('one prediction for all nodes does not replace the whole group within a quarter of an hour', () => {
  const t = operated(6, { floor: 6 });
  for (let n = 1; n <= 6; n++) {
    const entity = { kind: 'node', id: `n${n}` };
    const prediction = { entity, probability: 0.6, atMs: t.world.startMs, horizonMs: 3_600_000 };
    t.shell.agent.knowledge.predictions.set(entity.id, prediction as never);
  }
  t.runFor(15 * 60_000);
  expect(t.done('node-group.remove-node').length).toBeLessThan(6);
});

const node = { kind: 'node', id: 'spare' } as const;
const base = guard.testCluster();
const member = (id: string, nodeId: string) =>
  ({ id, nodeId, names: [], zone: null, state: 'running', createdAtMs: 0 }) as const;
const unknown = { max: null, nodeSize: null, quotaLeft: null, startMs: null, pricePerHour: null };
const group = { id: 'pool', control: { by: 'agent' } as const, desired: 2, min: 0, zones: [], canPark: true };
const inventory = guard.testCluster({
  nodes: [...base.nodes, { ...base.nodes[0]!, id: node.id, cordoned: true }],
  nodeGroups: [{ ...group, ...unknown, members: [member('i-0', 'node-1'), member('i-1', node.id)] }],
});
const held = (entity: EntityRef) => [
  { entity, untilMs: guard.noonMs + 60_000, personId: 'unix:operator', why: verbatimStatement('mine') },
];
const reboot = guard.actionOn('node.reboot', node.id);

test.each<[string, guard.GuardCase['facts']]>([
  ['a hold on the node', { holds: held(node) }],
  ['a hold on its zone', { holds: held({ kind: 'zone', id: 'zone-a' }) }],
  ['an operator’s change', { history: [guard.priorAction({ by: 'person', name: null, target: node })] }],
  ['a suspected intrusion', { underInvestigation: new Set(['node/spare'] as const) }],
  ['a plan in flight on it', { inFlight: [guard.planFor([reboot], inventory, { decisionId: 'D-7' })] }],
])('%s stops the termination of a node as it stops its reboot', (_what, facts) => {
  const given = { policy: guard.policyWith({}, 'actionCatalogue: 3'), facts: { inventory, ...facts } };
  const remove = guard.actionOn('node-group.remove-node', 'pool', { member: 'i-1' });
  expect(guard.verdictFor({ ...given, actions: [remove] })).toBe(guard.verdictFor({ ...given, actions: [reboot] }));
});
