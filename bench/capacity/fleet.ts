import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { LoadForecast, loadForecastIntervalMs } from '../../agent/capacity/load-forecast.ts';
import type { WorkloadLoadMetric } from '../../agent/capacity/load-reading.ts';
import { emptyWorkloadState, type StoredWorkloadState, workloadStateKey } from '../../agent/capacity/workload-state.ts';
import type { Policy } from '../../agent/policy/policy.ts';
import { compilePolicy } from '../../agent/policy/policy-reader.ts';
import { attachConventionalAutomation } from '../../chaos/reactive/reactive.ts';
import { attachAgentToSimulation } from '../../chaos/run.ts';
import { loadAgentFiles, packageRoot } from '../../daemon/agent-files.ts';
import { minuteMs } from '../../model/time.ts';
import { loadFactorAt } from '../../sim/cluster/load.ts';
import { faultFreeDayScenario } from '../../sim/live.ts';
import type { Scenario } from '../../sim/scenario.ts';
import { RandomStreams } from '../../sim/twin/kernel/random.ts';
import { createSimWorld, type SimWorld } from '../../sim/world.ts';
import { type BenchRow, goalRow } from '../pair.ts';

const policyFile = join(packageRoot(), 'sim', 'policy.yaml');
const loaded = loadAgentFiles({ policy: policyFile, playbooks: [] });
if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
export const { playbooks: capacityBenchPlaybooks } = loaded.files;

/**
 * The chaos suite's policy plus `capacity:`. Its rules are limited to remediations; an added rule allows planned
 * changes.
 */
export function capacityPolicyWith(capacity: object | undefined, rule: object = {}): Policy {
  const file = parse(readFileSync(policyFile, 'utf8'));
  const planned = 'diagnosis.cause == "planned-capacity"';
  for (const remediationRule of file.rules) remediationRule.when = `!(${planned}) && (${remediationRule.when ?? true})`;
  file.rules.push({ id: 'planned', effect: 'auto', actions: ['*'], when: planned, why: 'As planned.', ...rule });
  const compiled = compilePolicy(stringify({ ...file, capacity }), policyFile);
  if (!compiled.ok) throw new Error(JSON.stringify(compiled.problems));
  return compiled.policy;
}

/** The agent's learned state after observing a load for four days, with 2 % measurement noise. */
export function learnedLoadUntil(
  nowMs: number,
  gauge: WorkloadLoadMetric,
  loadAt: (atMs: number) => number,
): StoredWorkloadState {
  const learned = emptyWorkloadState(gauge);
  const [forecast, random] = [new LoadForecast(learned.history), new RandomStreams(1).of('past')];
  for (let atMs = nowMs - 4 * 86_400_000; atMs < nowMs; atMs += loadForecastIntervalMs) {
    forecast.record(atMs, loadAt(atMs) * (1 + 0.02 * random.normal()));
    forecast.refresh();
  }
  return learned;
}

/** The learned load of every worker workload of a simulated cluster, in the format of the model store. */
export function learnedLoadsOf(
  { scenario: { cluster, load }, startMs }: SimWorld,
  more: Partial<StoredWorkloadState> = {},
): Map<string, string> {
  return new Map(
    cluster.queues.map((queue) => {
      const { id } = cluster.workloads.find(({ consumes }) => consumes === queue.id)!;
      const learned = learnedLoadUntil(
        startMs,
        'queue',
        (atMs) => queue.messagesPerS * loadFactorAt(load, atMs, startMs - 7 * 86_400_000),
      );
      return [workloadStateKey({ kind: 'workload', id }), JSON.stringify({ ...learned, ...more })];
    }),
  );
}

type AttachController = (world: SimWorld) => unknown;
export const capacityAgentWith =
  (capacity?: object, remediationPlaybooks = capacityBenchPlaybooks): AttachController =>
  (world) =>
    attachAgentToSimulation(world, {
      policy: capacityPolicyWith(capacity),
      playbooks: remediationPlaybooks,
      learned: learnedLoadsOf(world),
    });

function run(scenario: Scenario, seed: number, attach: AttachController): SimWorld {
  const world = createSimWorld({ scenario, seed });
  attach(world);
  world.runUntilMs(world.endMs);
  return world;
}

/**
 * Counts the replicas lost with a failing node. In two of three seeds the node overheats first; in the third it fails
 * without warning.
 */
export function countInterruptedReplicas(seed: number, attach: AttachController): number {
  const target = { kind: 'node', id: `node-${1 + new RandomStreams(seed).of('victim').below(6)}` } as const;
  const kind = seed % 3 === 0 ? 'node-crash' : 'cooling-failure';
  const faults = [{ id: 'F1', kind, target, atMs: 5 * minuteMs, lastsMs: null, params: {} }] as const;
  let count = 0;
  run({ ...faultFreeDayScenario('stream-small'), durationMs: 15 * minuteMs, faults }, seed, (world) => {
    world.listen((observation) => {
      if (observation.kind === 'log' && observation.text.startsWith('power off'))
        count += [...world.state.nodes.get(observation.entity.id)!.instances].length;
    });
    attach(world);
  });
  return count;
}

/** Runs the full agent on the simulator: a day with node parking, and node failures. */
export function capacityFleetRows(seeds = 6): BenchRow[] {
  const day = faultFreeDayScenario('stream-small');
  const { truth: awake } = run(day, 1, () => {});
  const { truth: parked } = run(day, 1, capacityAgentWith({ park: { nodes: ['*'] } }));
  const over = (attach: AttachController) =>
    Array.from({ length: seeds }, (_, i) => countInterruptedReplicas(i + 1, attach)).reduce(
      (sum, count) => sum + count,
    );
  // No playbooks, so that only the failure prediction can move the replicas.
  const drained = over(capacityAgentWith({ drain: { outage: '10m' } }, []));
  const metMinutes = ({ sloMsLost }: SimWorld['truth']) => (day.durationMs - sloMsLost) / minuteMs;
  return [
    goalRow('FLEET energy of a day beside always-on (goal 0.75)', 'Wh', parked.energyWh, awake.energyWh, 1),
    goalRow('FLEET time within the SLO beside always-on (goal 1)', 'minutes', metMinutes(parked), metMinutes(awake), 1),
    goalRow(
      'FLEET interruptions beside static thresholds (goal 0.7)',
      'members',
      drained,
      over(attachConventionalAutomation),
      seeds,
    ),
    goalRow(
      'FLEET interruptions beside the agent with its remedies alone',
      'members',
      drained,
      over(capacityAgentWith()),
      seeds,
    ),
  ];
}
