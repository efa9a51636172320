import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { parseDurationMs } from '../../config/units.ts';
import { simulatedFaultNames } from '../../model/incident.ts';
import { createSimCluster } from '../../sim/cluster/cluster.ts';
import { placeableReplicas } from '../../sim/cluster/scheduler.ts';
import { faultCatalogue } from '../../sim/faults/catalogue.ts';
import { faultExampleOf, presetForFaultExample } from '../../sim/faults/examples.ts';
import { clusterPresets } from '../../sim/presets/presets.ts';
import { streamSmallPreset } from '../../sim/presets/stream.ts';
import { scenarioJsonSchema } from '../../sim/scenario/json-schema.ts';
import { overloadWarnings } from '../../sim/scenario/overload.ts';
import { faultParamRangeText, faultParamValueText } from '../../sim/scenario/param-text.ts';
import { parseBytes, parseBytesPerMs, parsePercent } from '../../sim/scenario/units.ts';
import { parseScenario, type Scenario } from '../../sim/scenario.ts';
import { SimulationKernel } from '../../sim/twin/kernel/kernel.ts';
import { RandomStreams } from '../../sim/twin/kernel/random.ts';
import { createSimWorld } from '../../sim/world.ts';

const suite = 'sim/scenarios';
const read = (file: string): Scenario => {
  const parsed = parseScenario(readFileSync(file, 'utf8'), file);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  return parsed.scenario;
};
const files = readdirSync(suite).filter((name) => name.endsWith('.yaml'));
const scenarios = files.map((name) => read(join(suite, name)));

describe('the built-in suite', () => {
  test('has every kind of fault, controls, compounds and nine post-mortems', () => {
    expect(new Set(scenarios.flatMap((one) => one.expect.causes.map((cause) => cause.kind)))).toEqual(
      new Set(simulatedFaultNames),
    );
    expect(scenarios.length).toBeGreaterThanOrEqual(45);
    expect(scenarios.filter((one) => one.expect.causes.length === 0).length).toBeGreaterThanOrEqual(10);
    expect(scenarios.filter((one) => one.expect.causes.length > 1).length).toBeGreaterThanOrEqual(8);
    expect(scenarios.filter((one) => one.name.startsWith('postmortem-'))).toHaveLength(9);
  });

  test('every scenario is named after its file and has a description', () => {
    expect(scenarios.map((one) => `${one.name}.yaml`)).toEqual(files);
    expect(scenarios.filter((one) => one.about === '')).toEqual([]);
  });

  test('expects only causes that it injects', () => {
    for (const one of scenarios)
      for (const cause of one.expect.causes)
        expect(one.faults, one.name).toContainEqual(
          expect.objectContaining({ kind: cause.kind, target: cause.entity }),
        );
  });

  test('every scenario can be built', () => {
    for (const scenario of scenarios)
      expect(createSimWorld({ scenario, seed: 1 }).truth.faults).toHaveLength(scenario.faults.length);
  });
});

/** Each file lists its expected errors in its first comment, one per line, as `line:col path: part of the message`. */
describe.each(readdirSync('test/config/scenario').map((name) => join('test/config/scenario', name)))('%s', (file) => {
  test('reports every validation error with its location and a hint', () => {
    const text = readFileSync(file, 'utf8');
    const expected = text
      .split('\n')
      .filter((line) => line.startsWith('# '))
      .map((line) => line.slice(2));
    const parsed = parseScenario(text, file);
    const found = parsed.ok ? [] : parsed.errors.map((one) => `${one.where.slice(file.length + 1)}: ${one.message}`);
    expect(found).toHaveLength(expected.length);
    for (const [index, part] of expected.entries()) expect(found[index]).toContain(part);
    for (const one of parsed.ok ? [] : parsed.errors) expect(one.hint).not.toBe('');
  });
});

describe.each(faultCatalogue.map((entry) => [entry.kind, entry] as const))('catalogue entry %s', (_, entry) => {
  const errorsOf = (fault: string) => {
    const text = `version: 1\nname: one\nduration: 1h\ncluster: { preset: ${presetForFaultExample(entry)} }\nfaults:\n  ${fault}\n`;
    const parsed = parseScenario(text, 'one.yaml');
    return parsed.ok ? [] : parsed.errors.map((error) => error.message);
  };

  test('its example is valid', () => {
    expect(errorsOf(faultExampleOf(entry))).toEqual([]);
  });

  test('accepts its defaults and range limits as printed', () => {
    const target = /target: \S+?(?=,| )/.exec(faultExampleOf(entry))![0];
    for (const [name, spec] of Object.entries(entry.params)) {
      // Valid values of `to` depend on the action, and -1 means unset.
      if (entry.kind === 'human-action' && (name === 'to' || name === 'toText')) continue;
      for (const value of [faultParamValueText(spec.unit, spec.fallback), ...(faultParamRangeText(spec) ?? [])])
        expect(
          errorsOf(`- { at: 5m, kind: ${entry.kind}, ${target}, ${name}: ${value} }`),
          `${name}: ${value}`,
        ).toEqual([]);
    }
  });
});

test('0 is a valid duration for a parameter that may be zero', () => {
  const text = `version: 1\nname: sudden\nduration: 1h\ncluster: { preset: stream-small }\nfaults:\n  - { at: 5m, kind: slow-node, target: node-1, ramp: 0 }\n`;
  expect(parseScenario(text, 'sudden.yaml')).toMatchObject({ scenario: { faults: [{ params: { ramp: 0 } }] } });
});

test("a forbidden action's target is normalized to its ID", () => {
  const text =
    'version: 1\nname: guarded\nduration: 1h\ncluster: { preset: stream-small }\nexpect: { never: [ { action: node.drain, target: node/node-2 } ] }\n';
  expect(parseScenario(text, 'guarded.yaml')).toMatchObject({
    scenario: { expect: { never: [{ target: 'node-2' }] } },
  });
});

test("the validator's placement check agrees with the simulator's placement", async () => {
  const small = streamSmallPreset();
  const cores = fc.constantFrom(0.5, 1, 1.5, 2, 3);
  const gib = fc.integer({ min: 1, max: 12 }).map((quarters) => quarters * 256 * 1024 ** 2);
  const shape = fc.record({ replicas: fc.integer({ min: 0, max: 12 }), cpuCores: cores, memoryLimitBytes: gib });
  let [fitting, lacking] = [0, 0];
  await fc.assert(
    fc.property(fc.tuple(shape, shape, shape), fc.integer({ min: 2, max: 6 }), (shapes, count) => {
      const workloads = small.workloads.map((workload, i) => ({ ...workload, ...shapes[i]! }));
      const cluster = { ...small, nodes: small.nodes.slice(0, count), workloads, replicaGroups: [], queues: [] };
      const placeable = placeableReplicas(cluster);
      const fits = workloads.every((workload, i) => placeable[i] === workload.replicas);
      if (fits) fitting++;
      else lacking++;
      const build = () =>
        createSimCluster(cluster, new SimulationKernel(0), new RandomStreams(1), { event() {}, log() {} } as never);
      if (fits) build();
      else expect(build).toThrow('have insufficient capacity');
    }),
    { seed: 1, numRuns: 300 },
  );
  expect(Math.min(fitting, lacking)).toBeGreaterThan(30);
});

test.each([
  [1, 0.2, 5],
  [2, 0.1, 20],
  [2, 0.4, 5],
])('a node of %d cores holds exactly its share of instances of %d', (cores, each, count) => {
  const textFor = (replicas: number) => `{ version: 1, name: full, duration: 1m, cluster: {
    sites: [{ id: s, kind: core }], zones: [{ id: z, site: s }], nodes: [{ id: a, zone: z, cpuCores: ${cores}, memory: 64GiB }],
    workloads: [{ id: web, role: worker, replicas: ${replicas}, cpuCores: ${each} }] } }`;
  const full = parseScenario(textFor(count), 'full.yaml');
  expect(full.ok && createSimWorld({ scenario: full.scenario, seed: 1 }).state.instances.size).toBe(count);
  expect(parseScenario(textFor(count + 1), 'full.yaml').ok).toBe(false);
});

test('every preset handles its base load, and is overloaded at three times that load', () => {
  for (const preset of Object.values(clusterPresets)) {
    const cluster = preset();
    expect(overloadWarnings(cluster), cluster.id).toEqual([]);
    // A data engine has no queue; its load is tested in data-engines.test.ts.
    if (cluster.engine !== undefined) continue;
    const busy = cluster.queues.map((queue) => ({ ...queue, messagesPerS: 3 * queue.messagesPerS }));
    expect(overloadWarnings({ ...cluster, queues: busy }).length, cluster.id).toBeGreaterThan(0);
  }
});

test('the error for an unknown name lists the nearest names and counts the rest', () => {
  const text =
    'version: 1\nname: far\nduration: 1h\ncluster: { preset: stream-large }\nfaults: [ { at: 1m, kind: node-crash, target: node-77 } ]\n';
  const parsed = parseScenario(text, 'far.yaml');
  const hint = parsed.ok ? '' : parsed.errors[0]!.hint!;
  expect(hint).toMatch(/^did you mean node-7\? known: node-7, /);
  expect(hint).toMatch(/ and 48 more$/);
});

test('an explicitly defined cluster runs like a preset', () => {
  const scenario = read('test/sim/fixture/spelled-out.yaml');
  const world = createSimWorld({ scenario, seed: 1 });
  world.runUntilMs(world.endMs);
  expect(world.truth.sloMsLost).toBe(0);
  expect(world.state.queues.get('clicks')!.dequeued).toBeGreaterThan(50_000);
  expect(world.state.instances.get('reader-2')!.nodeId).not.toBe(world.state.instances.get('reader-1')!.nodeId);
});

test("the reference's example cluster runs as described and handles its load", () => {
  const scenario = read('examples/scenarios/bottling-plant.yaml');
  expect(overloadWarnings(scenario.cluster)).toEqual([]);
  const healthy = createSimWorld({ scenario: { ...scenario, faults: [] }, seed: 1 });
  healthy.runUntilMs(healthy.endMs);
  expect(healthy.truth.sloMsLost).toBe(0);
  expect(healthy.state.queues.get('readings')!.dequeued).toBeGreaterThan(300_000);
  expect(healthy.state.jobs.get('nightly')!.attempts).toBe(2);
  const broken = createSimWorld({ scenario, seed: 1 });
  broken.runUntilMs(broken.endMs);
  expect(broken.truth.faults.map((fault) => fault.liveAtMs)).toEqual(
    [360_000, 900_000].map((ms) => broken.startMs + ms),
  );
});

test('a recorded series is replayed around the base load', () => {
  const text =
    'version: 1\nname: replay\nduration: 10m\ncluster: { preset: stream-small }\nload: { pattern: replay, file: rate.csv, step: 5m }\n';
  const parsed = parseScenario(text, 'replay.yaml', {
    readBeside: (name) => (name === 'rate.csv' ? 'time,rate\n1,50\n2,150\n' : null),
  });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  const world = createSimWorld({ scenario: parsed.scenario, seed: 1 });
  const queue = world.state.queues.get('orders')!;
  world.runUntilMs(world.startMs + 300_000);
  expect(queue.enqueued / 300 / 600).toBeCloseTo(0.5, 1);
  const before = queue.enqueued;
  world.runUntilMs(world.endMs);
  expect((queue.enqueued - before) / 300 / 600).toBeGreaterThan(1.3);
});

test('the JSON Schema knows every kind of fault with its parameters and refuses other keys', () => {
  const schema = JSON.stringify(scenarioJsonSchema());
  for (const kind of simulatedFaultNames) expect(schema).toContain(`{"const":"${kind}"}`);
  expect(schema).toContain('"burstLasts"');
  expect(scenarioJsonSchema()).toMatchObject({
    additionalProperties: false,
    required: expect.arrayContaining(['version', 'name']),
  });
});

test.each([
  ['45m', 2_700_000],
  ['1h30m', 5_400_000],
  ['250ms', 250],
  ['1.5s', 1500],
  ['45', null],
  ['m', null],
  ['', null],
])('reads the duration %s', (text, expected) => {
  expect(parseDurationMs(text)).toBe(expected);
});

test('reads sizes, rates and shares', () => {
  expect(parseBytes('512MiB')).toBe(512 * 1024 ** 2);
  expect(parseBytes('512MB')).toBeNull();
  expect(parseBytesPerMs('60KiB/min')).toBeCloseTo(1.024);
  expect(parseBytesPerMs('60KiB')).toBeNull();
  expect(parsePercent('12.5%')).toBe(0.125);
});
