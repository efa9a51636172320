import { describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import type { Notifier } from '../../agent/ports.ts';
import { capacityPolicyWith, learnedLoadsOf } from '../../bench/capacity/fleet.ts';
import { attachAgentToSimulation } from '../../chaos/run.ts';
import { forecastsText } from '../../cli/commands/forecast/forecast.ts';
import type { ActionName } from '../../model/actions.ts';
import { nodeGroupActionNames } from '../../sim/adapters/node-groups.ts';
import { parseScenario } from '../../sim/scenario.ts';
import { createSimWorld } from '../../sim/world.ts';
import { memoryJournal } from '../../stores/journal-memory.ts';
import { forecastsView } from '../../views/forecasts.ts';
import { capacitySavings } from '../../views/reporting/savings.ts';

const minuteMs = 60_000;
const zones = ['a', 'b'];

function scenarioWith(group: object, count: number) {
  const nodes = Array.from({ length: count }, (_, i) => ({ id: `n${i + 1}`, zone: zones[i % 2], cpuCores: 2 }));
  const cluster = {
    sites: [{ id: 'core', kind: 'core' }],
    zones: zones.map((id) => ({ id, site: 'core' })),
    nodes,
    nodeGroups: [{ id: 'pool', nodes: nodes.map(({ id }) => id), zones, pricePerHour: 1, ...group }],
    workloads: [{ id: 'worker', role: 'worker', replicas: 6, consumes: 'orders' }],
    queues: [{ id: 'orders', messagesPerS: 600 }],
    slos: [{ id: 'age', queue: 'orders', below: 30_000 }],
  };
  const file = { version: 1, name: 'nodes', duration: '1d', scrapeInterval: '5s', cluster };
  return parseScenario(stringify(file), 'nodes.yaml', { readBeside: () => null });
}

interface Setup {
  readonly group?: object;
  readonly count?: number;
  /** Load factors in steps of ten minutes, the same every day; the last one lasts half a day. */
  readonly load?: readonly number[];
  readonly nodes?: object;
  readonly pool?: object;
}

function runWithAgent({ group = {}, count = 3, load = [1], nodes = {}, pool = {} }: Setup) {
  const parsed = scenarioWith(group, count);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  const factors = Array.from({ length: 144 }, (_, i) => load[i] ?? (i < 72 ? load.at(-1)! : load[0]!));
  const recorded = { factors, stepMs: 10 * minuteMs };
  const world = createSimWorld({
    scenario: { ...parsed.scenario, load: { pattern: 'replay', peak: 1, recorded } },
    seed: 1,
  });
  const policy = capacityPolicyWith(
    {
      workloads: { worker: { perMember: 140, floor: 6 } },
      nodes: { mode: 'act', downAfter: '2m', joinWithin: '9m', groups: { pool: { ceiling: 12, ...pool } }, ...nodes },
    },
    { actions: ['workload.scale', 'node.drain', 'node.uncordon', ...nodeGroupActionNames] },
  );
  const notifiers: Notifier[] = [{ name: 'pager', notify: (_note, done) => done(true, 'sent') }];
  const options = {
    policy,
    notifiers,
    playbooks: [],
    journal: memoryJournal(),
    learned: learnedLoadsOf(world),
    tickMs: 2_000,
  };
  const t = {
    world,
    shell: attachAgentToSimulation(world, options),
    pool: world.state.nodeGroups.get('pool')!,
    until: (minute: number) => world.runUntilMs(world.startMs + minute * minuteMs),
    done: (name: ActionName) => world.truth.actions.filter(({ spec }) => spec.name === name),
    minuteOf: (name: ActionName) => (t.done(name)[0]!.atMs - world.startMs) / minuteMs,
    causes: () => [...t.shell.agent.knowledge.diagnoses.values()].map(({ causes }) => causes[0]?.kind),
    text: () => forecastsText(forecastsView(t.shell.agent.knowledge, { nowMs: world.clock.nowMs(), inventory: null })),
    outcomes: (name: string) =>
      [...t.shell.agent.knowledge.decisions.values()]
        .filter(({ plan, actions }) => plan.playbook === `capacity-${name}` && actions.size > 0)
        .map(({ outcome }) => outcome?.result),
    pages: () => [...t.shell.agent.knowledge.notifications.values()].flat(),
    predict(id: string, more: object = {}) {
      const prediction = { entity: { kind: 'node', id }, probability: 0.9, atMs: world.startMs, horizonMs: 3_600_000 };
      t.shell.agent.knowledge.predictions.set(id, { ...prediction, trust: 'engine', ...more } as never);
    },
    restart() {
      t.shell.stop();
      t.shell = attachAgentToSimulation(world, options);
    },
  };
  return t;
}

describe('node groups on the simulator', () => {
  test('nodes are ready before a daily rush, and their start time is measured', () => {
    const t = runWithAgent({ load: [1, 1, 1, 2] });
    t.until(33);
    expect(t.minuteOf('node-group.grow')).toBeLessThan(22);
    expect(t.world.state.workloads.get('worker')!.instances.length).toBeGreaterThanOrEqual(10);
    expect(t.world.truth.sloMsLost).toBe(0);
    expect(t.text()).toMatch(/start-up .* measured/);
  });

  test('by default it only recommends', () => {
    const t = runWithAgent({ nodes: { mode: undefined }, pool: { floor: 5 } });
    t.until(2);
    expect(t.done('node-group.grow')).toEqual([]);
    expect(t.text()).toContain('3 nodes (0 starting), 5 recommended');
  });

  test.each([
    ['stops at the spending ceiling', { pricePerHour: 1 }, 4],
    ['is denied where the price is unknown', { pricePerHour: undefined }, 3],
  ])('growth %s', (_, group, nodes) => {
    const t = runWithAgent({ group, nodes: { spendPerHour: 4 }, pool: { floor: 6 } });
    t.until(2);
    expect(t.pool.desired).toBe(nodes);
    expect(t.text()).toMatch(/spendPerHour|price of pool is unknown/);
  });

  test('spare nodes are drained and removed so that the cloud has nothing to rebalance', () => {
    const t = runWithAgent({ count: 6, load: [0.6], group: { rebalances: true } });
    t.until(12);
    expect([t.pool.desired, t.pool.launches]).toEqual([3, 0]);
    expect(t.world.truth.sloMsLost).toBe(0);
    const { answer } = capacitySavings(t.shell.agent.knowledge, 0, t.world.clock.nowMs());
    expect(answer).toContain('Scaling saved');
  });

  test('a parked node is unparked instead of launching a new one', () => {
    const t = runWithAgent({ count: 4, load: [0.6, 0.6, 0.6, 0.6, 1.3], pool: { shrink: 'park' } });
    t.until(8);
    expect(t.done('node-group.park-node')).toHaveLength(1);
    t.until(40);
    expect(t.done('node-group.unpark-node')).toHaveLength(1);
    expect(t.world.state.nodes.values().every(({ powered, cordoned }) => powered && !cordoned)).toBe(true);
  });

  test('a spot node is drained at once and replaced', () => {
    const t = runWithAgent({
      count: 4,
      load: [0.6],
      pool: { floor: 4 },
      group: { interruptions: [{ node: 'n1', at: '1m' }] },
    });
    t.until(10);
    expect(t.minuteOf('node.drain')).toBeLessThan(2);
    expect([...t.pool.machines.keys()]).toEqual(['n2', 'n3', 'n4', 'pool-1']);
    expect(t.causes()).toContain('node-spot-interruption');
  });

  test('a node that is predicted to fail is drained only once its replacement is ready', () => {
    const t = runWithAgent({ load: [0.6] });
    t.predict('n2');
    t.until(11);
    expect(t.minuteOf('node.drain') - t.minuteOf('node-group.grow')).toBeGreaterThan(3);
    expect([...t.pool.machines.keys()]).toEqual(['n1', 'n3', 'pool-1']);
    expect(t.outcomes('add-nodes')).toEqual(['succeeded']);
  });

  test.each([
    [{}, 1],
    [{ metric: 'memory.usage' }, 0],
    [{ trust: 'queried' }, 0],
    [{ trust: 'pushed' }, 0],
  ])('a prediction with %j drains %i nodes unasked', (more, drains) => {
    const t = runWithAgent({ count: 4, load: [0.6], nodes: { downAfter: '1h' } });
    t.predict('n2', more);
    t.until(2);
    expect(t.done('node.drain')).toHaveLength(drains);
  });

  test('two of six nodes that are predicted to fail are paged, and nothing is ordered or drained', () => {
    const t = runWithAgent({ count: 6, load: [0.6], pool: { floor: 6 } });
    for (const id of ['n1', 'n2']) t.predict(id);
    t.until(2);
    expect(t.world.truth.actions).toEqual([]);
    expect(t.causes()).toEqual(['many-nodes-faulty']);
    expect(t.pages()).toMatchObject([{ note: { severity: 2 } }]);
  });

  test('of the spare nodes, only one without a local volume or an opt-out is drained and removed', () => {
    const t = runWithAgent({ count: 6, load: [0.6] });
    const [volume, mark] = [{ localVolumes: ['pv'] }, { protectedBy: 'scale-down-disabled' }];
    const facts: Record<string, object> = { n1: volume, n2: volume, n3: mark, n5: mark, n6: { localVolumes: null } };
    const push = t.shell.push.bind(t.shell);
    t.shell.push = (input) => {
      for (const one of 'observations' in input ? input.observations : [])
        if (one.kind === 'inventory') for (const node of one.part.nodes ?? []) Object.assign(node, facts[node.id]);
      push(input);
    };
    t.until(6);
    expect(t.done('node.drain').map(({ spec }) => spec.target.id)).toEqual(['n4']);
    expect(t.pool.desired).toBe(5);
  });

  test.each([
    ['agent', 'add-nodes'],
    ['floor', 'reserve-nodes'],
    ['headroom', 'reserve-nodes'],
  ])('an order under %s control fails and pages if its node does not come', (control, name) => {
    const t = runWithAgent({
      group: { control, neverJoins: [1, 2, 3] },
      load: [0.6],
      nodes: { joinWithin: '3m', spare: 1 },
    });
    t.until(2);
    expect(t.outcomes(name)).toEqual([undefined]);
    t.until(4);
    expect(t.outcomes(name)[0]).toBe('failed');
    expect(t.pages().map(({ note }) => note.reason?.code)).toContain('PLAN_NOT_SUCCEEDED');
  });

  test('an exhausted quota opens an incident and causes no further calls', () => {
    const t = runWithAgent({ group: { quota: 4 }, pool: { floor: 6 } });
    t.until(3);
    expect(t.done('node-group.grow').map(({ status }) => status)).toEqual(['ok']);
    expect(t.causes()).toContain('node-quota-exceeded');
  });

  test('zones without capacity open an incident, and retries back off', () => {
    const soldOut = zones.map((zone) => ({ zone, at: '0s', lasts: '10m' }));
    const t = runWithAgent({ group: { soldOut }, pool: { floor: 4 } });
    t.until(10);
    expect(t.causes()).toContain('node-no-capacity');
    expect(t.pool.launches).toBeLessThanOrEqual(4);
    t.until(20);
    expect([...t.pool.machines.values()].map(({ state }) => state)).not.toContain('failed');
    expect(t.pool.desired).toBe(4);
  });

  test('a machine that never joins opens an incident and is replaced', () => {
    const t = runWithAgent({ group: { neverJoins: [1] }, pool: { floor: 4 } });
    t.until(13);
    expect(t.causes()).toContain('node-never-joined');
    expect([...t.pool.machines.keys()]).toEqual(['n1', 'n2', 'n3', 'pool-2']);
  });

  test('an agent that is killed during a call does not launch nodes twice', () => {
    const t = runWithAgent({ pool: { floor: 5 } });
    for (let i = 0; i < 6_000 && t.done('node-group.grow').length === 0; i++)
      t.world.runUntilMs(t.world.clock.nowMs() + 10);
    t.restart();
    t.until(4);
    expect([t.pool.launches, t.done('node-group.grow').length]).toEqual([2, 1]);
  });

  test.each([
    // The last order is withdrawn before its nodes come.
    ['floor', 'node-group.set-floor', ['succeeded', 'inconclusive']],
    // Replicas take the reserved nodes as they come.
    ['headroom', 'node-group.reserve', ['succeeded']],
  ] as const)('with an external autoscaler, only its %s is changed and later restored', (control, action, results) => {
    const t = runWithAgent({ group: { control, min: 2 }, load: [1, 1, 1, 2] });
    t.until(45);
    expect(t.minuteOf(action)).toBeLessThan(22);
    expect(new Set(t.outcomes('reserve-nodes'))).toEqual(new Set(results));
    // A replica that waits a minute for its node is a SEV3, whatever the playbooks.
    const isOfWaitingReplica = (page: object) => /worker could not be started/.test(JSON.stringify(page));
    expect(t.pages().filter((page) => !isOfWaitingReplica(page))).toEqual([]);
    expect([t.pool.min, t.pool.reserved]).toEqual([2, 0]);
    expect(new Set(t.world.truth.actions.map(({ spec }) => spec.name))).toEqual(new Set([action, 'workload.scale']));
  });

  test('reserved nodes are released once they are used, so at most one too many is ordered', () => {
    const launches = (control: string) => {
      const t = runWithAgent({ group: { control }, load: [1, 1, 1, 2], nodes: { downAfter: '10m' } });
      t.until(36);
      expect(t.world.truth.sloMsLost).toBe(0);
      return t.pool.launches;
    };
    // The autoscaler can replace a displaced placeholder before the agent has released it.
    expect(launches('headroom')).toBeLessThanOrEqual(launches('floor') + 1);
  });

  test('a reservation is counted in the node size that the provider reserves', () => {
    const t = runWithAgent({ group: { control: 'headroom' }, load: [1, 1, 1, 2] });
    const push = t.shell.push.bind(t.shell);
    const nodeSize = { cpuCores: 64, memoryBytes: 2 ** 38 };
    t.shell.push = (input) => {
      for (const one of 'observations' in input ? input.observations : [])
        if (one.kind === 'inventory') for (const group of one.part.nodeGroups ?? []) Object.assign(group, { nodeSize });
      push(input);
    };
    t.until(22);
    expect(Math.max(...t.done('node-group.reserve').map(({ spec }) => (spec.params as { nodes: number }).nodes))).toBe(
      1,
    );
  });

  test('the report prices the nodes that came for an order, across a restart', () => {
    const t = runWithAgent({ group: { control: 'floor' }, pool: { floor: 5, coreHour: 3 } });
    t.until(14);
    t.restart();
    t.until(15);
    const { knowledge } = t.shell.agent;
    const { last, hours } = knowledge.capacity.get('node-group/pool')!;
    const { cost, coreHours } = hours[0]!.bought!;
    const livedHours = (last.atMs - t.pool.machines.get('pool-1')!.createdAtMs!) / (60 * minuteMs);
    expect(last.nodeGroup!.bought).toMatchObject({ machines: ['pool-1', 'pool-2'], costPerHour: { money: 12 } });
    expect([coreHours, cost.money]).toEqual([expect.closeTo(4 * livedHours, 1), expect.closeTo(3 * coreHours)]);
    expect(JSON.stringify(capacitySavings(knowledge, 0, last.atMs))).toContain('core-hours');
  });

  test('a scenario file that names an unknown zone is refused', () => {
    expect(scenarioWith({ zones: ['c'] }, 3)).toMatchObject({
      ok: false,
      errors: [{ message: expect.stringContaining('no zone c') }],
    });
  });
});
