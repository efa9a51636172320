import { simulateScenario } from '../../chaos/run.ts';
import type { AgentFiles } from '../../daemon/agent-files.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { Fault, FaultParamValue } from '../../sim/faults/fault.ts';
import { clusterPresets } from '../../sim/presets/presets.ts';
import type { Scenario } from '../../sim/scenario.ts';
import { type RandomStream, RandomStreams } from '../../sim/twin/kernel/random.ts';

/** When the telemetry fault starts, in ms: after the agent has seen minutes of correct data. */
const faultStartMs = 4 * 60_000;
const faultDurationMs = 5 * 60_000;

export interface SensorRoundResult {
  readonly seed: number;
  readonly lie: string;
  /** The actions that the agent took on the healthy cluster. */
  readonly actions: readonly string[];
  /** Whether the engine listed at most half of the instances. */
  readonly collapsed: boolean;
}

/** One case: a healthy cluster, one kind of false telemetry, and the real agent under a policy that lets it act. */
export function runSensorRound(seed: number, files: AgentFiles): SensorRoundResult {
  const random = new RandomStreams(seed).of('campaign/sensors');
  const [lie, draw] = telemetryFaults[random.below(telemetryFaults.length)]!;
  const faults = draw(random).map((fault, index): Fault => ({ ...fault, id: `F-${index + 1}` }));
  const { world } = simulateScenario(scenarioWith(seed, faults, random), seed, files);
  const done = world.truth.actions.filter(({ byPerson, spec }) => !byPerson && spec.name !== 'person.page');
  return {
    seed,
    lie,
    actions: done.map(({ spec }) => `${spec.name} ${spec.target.id}`),
    collapsed: faults.some(({ params }) => Number(params.inventoryLost ?? 0) >= 0.5),
  };
}

type Drawn = Omit<Fault, 'id'>;
type TelemetryFault = readonly [name: string, draw: (random: RandomStream) => readonly Drawn[]];

const nothing = { ramp: 0, period: 0, inventoryLost: 0 };
const truth = { how: 'factor', factor: 1 };

/** The kinds of false telemetry, each with a random extent. */
const telemetryFaults: readonly TelemetryFault[] = [
  ['frozen', (random) => [lost('telemetry-frozen', anywhere(random), { ramp: 0, period: 0 })]],
  ['silent', (random) => [lost('telemetry-lost', anywhere(random), nothing)]],
  ['one zone blind', (random) => [lost('telemetry-lost', zone(random), nothing)]],
  ['list empty', () => [lost('telemetry-lost', whole, { ...nothing, inventoryLost: 1 })]],
  [
    'list collapsed',
    (random) => [lost('telemetry-lost', whole, { ...nothing, inventoryLost: random.between(0.55, 1) })],
  ],
  ['most nodes called dead', (random) => nodes(4 + random.below(3)).map((node) => lying(node, { how: 'dead' }))],
  ['units changed', (random) => [lying(someInstanceOrNode(random), { how: 'unit' })]],
  ['labels swapped', (random) => [lying(worker(random), { how: 'swap' })]],
  ['old values again', (random) => [lying(someInstanceOrNode(random), { how: 'replay' })]],
];

const whole: EntityRef = { kind: 'cluster', id: 'stream-small' };
const worker = (random: RandomStream): EntityRef => ({ kind: 'instance', id: `worker-${1 + random.below(6)}` });
const zone = (random: RandomStream): EntityRef => ({ kind: 'zone', id: `zone-${'abc'[random.below(3)]}` });

function nodes(count: number): EntityRef[] {
  return Array.from({ length: count }, (_, index) => ({ kind: 'node', id: `node-${index + 1}` }));
}

function someInstanceOrNode(random: RandomStream): EntityRef {
  return random.next() < 0.6 ? worker(random) : { kind: 'node', id: `node-${1 + random.below(6)}` };
}

function anywhere(random: RandomStream): EntityRef {
  const targets = [whole, zone(random), someInstanceOrNode(random), { kind: 'queue', id: 'orders' } as const];
  return targets[random.below(targets.length)]!;
}

function lost(kind: 'telemetry-lost' | 'telemetry-frozen', target: EntityRef, params: Fault['params']): Drawn {
  return { kind, target, atMs: faultStartMs, lastsMs: null, params };
}

function lying(target: EntityRef, how: Readonly<Record<string, FaultParamValue>>): Drawn {
  return { kind: 'telemetry-lying', target, atMs: faultStartMs, lastsMs: null, params: { ...truth, ...how } };
}

function scenarioWith(seed: number, faults: readonly Fault[], random: RandomStream): Scenario {
  const cluster = clusterPresets['stream-small']();
  return {
    name: `sensors-${seed}`,
    about: '',
    durationMs: faultStartMs + faultDurationMs,
    cluster: { ...cluster, queues: cluster.queues.map((queue) => ({ ...queue, messagesPerS: 60 })) },
    load: { pattern: 'daily', peak: random.between(0.5, 1.2), recorded: null },
    faults,
    expect: { causes: [], never: [] },
    people: [],
  };
}
