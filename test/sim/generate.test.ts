import { hash } from 'node:crypto';
import { expect, test } from 'vitest';
import { generateScenario } from '../../chaos/generate/scenario.ts';
import { generatorVersion } from '../../chaos/versions.ts';
import { simulatedFaultNames } from '../../model/incident.ts';
import { overloadWarnings } from '../../sim/scenario/overload.ts';
import { parseScenario } from '../../sim/scenario.ts';
import { createSimWorld } from '../../sim/world.ts';

function scenarioOf(seed: number, metrics?: 'engine' | 'queried') {
  const parsed = parseScenario(generateScenario(seed, metrics).yaml, `seed ${seed}`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  return parsed.scenario;
}

test('a seed always gives the same file, and another seed gives another', () => {
  expect(generateScenario(7)).toEqual(generateScenario(7));
  expect(scenarioOf(7).cluster).not.toEqual(scenarioOf(8).cluster);
});

test('the scenarios change only together with the version of the generator', () => {
  const files = Array.from({ length: 200 }, (_, index) => generateScenario(index + 1).yaml);
  expect(`${generatorVersion}: ${hash('sha256', files.join('')).slice(0, 12)}`).toMatchInlineSnapshot(
    `"3: eef69f33f4eb"`,
  );
});

test('both sources of metrics get the same cluster, faults and approver', () => {
  const approved = { ...scenarioOf(7), people: [{ afterMs: 60_000, answer: 'approve' }] };
  expect(scenarioOf(7, 'engine')).toEqual({ ...approved, name: 'generated-7-engine', metrics: 'engine' });
  expect(scenarioOf(7, 'queried')).toEqual({
    ...approved,
    name: 'generated-7-queried',
    metrics: 'queried',
    scrapeIntervalMs: 15_000,
  });
});

test('generated scenarios are valid, have capacity for their load, and vary', () => {
  const scenarios = Array.from({ length: 200 }, (_, index) => scenarioOf(index + 1));
  expect(scenarios.flatMap(({ cluster }) => overloadWarnings(cluster))).toEqual([]);
  expect(new Set(scenarios.map(({ faults }) => faults.length))).toEqual(new Set([0, 1, 2, 3, 7]));
  expect(new Set(scenarios.flatMap(({ expect: expected }) => expected.causes.map(({ kind }) => kind)))).toEqual(
    new Set(simulatedFaultNames),
  );
  expect(scenarios.flatMap(({ cluster }) => cluster.jobs.map(({ state }) => state))).toContain('in-memory');
  expect(Math.max(...scenarios.map(({ scrapeIntervalMs }) => scrapeIntervalMs!))).toBe(30_000);
});

test.each([10, 20, 30, 40, 50])('the control of seed %i meets its SLOs without any agent', (seed) => {
  const world = createSimWorld({ scenario: { ...scenarioOf(seed), durationMs: 600_000 }, seed: 1 });
  world.runUntilMs(world.endMs);
  expect(world.scenario.expect.causes).toEqual([]);
  expect(world.truth.sloMsLost).toBe(0);
});

test('some seeds have harmless deploys, and some have faults that end an hour before the run', () => {
  const seeds = Map.groupBy(
    Array.from({ length: 200 }, (_, index) => index + 1),
    (seed) => generateScenario(seed).timeline,
  );
  expect(seeds.get('faults')!.length).toBeGreaterThan(140);
  const deploy = { kind: 'human-action' };
  expect(scenarioOf(seeds.get('deploys')![0]!)).toMatchObject({ faults: [deploy, deploy], expect: { causes: [] } });
  for (const { faults, durationMs } of [...seeds.get('passing')!, ...seeds.get('day')!].map((seed) =>
    scenarioOf(seed),
  )) {
    const ends = faults
      .filter(({ kind }) => kind !== deploy.kind)
      .map(({ atMs, lastsMs }) => atMs + (lastsMs ?? Infinity));
    expect(durationMs - Math.max(...ends)).toBeGreaterThanOrEqual(3_600_000);
  }
});

test('a slow service comes with an SLO that holds until the fault begins', () => {
  const world = createSimWorld({ scenario: scenarioOf(88), seed: 1 });
  expect(world.scenario.faults).toMatchObject([{ kind: 'slow-service', atMs: 330_000 }]);
  world.runUntilMs(world.startMs + 325_000);
  expect(world.truth.sloMsLost).toBe(0);
  world.runUntilMs(world.startMs + 400_000);
  expect(world.truth.sloMsLost).toBeGreaterThan(60_000);
});
