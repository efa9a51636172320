/**
 * Ranks 1,000 connected services with 20 minutes of history each, of which one is slow and so slows all that wait for it.
 * The time includes reading their samples. The reference is the goal, 100 ms of CPU time.
 */

import type { DiagnosisContext } from '../agent/analyze/diagnose/hypothesis.ts';
import { rankServices } from '../agent/analyze/diagnose/rank-services.ts';
import { serviceStateOf } from '../agent/analyze/diagnose/service-state.ts';
import { withAllCallers, workloadRef } from '../agent/analyze/services/service-graph.ts';
import { ingestObservations } from '../agent/monitor/ingest.ts';
import { createMonitor } from '../agent/monitor/monitor.ts';
import { topologyOf } from '../agent/monitor/topology.ts';
import { prometheusSample } from '../collectors/prometheus/metric-sample.ts';
import type { Incident } from '../model/incident.ts';
import type { InventoryPart } from '../model/inventory.ts';
import { minuteMs } from '../model/time.ts';
import { SimulationKernel } from '../sim/twin/kernel/kernel.ts';
import { RandomStream } from '../sim/twin/kernel/random.ts';
import { TaskStack } from '../test/fixtures/task-stack/stack.ts';
import { type BenchRow, runPairs } from './pair.ts';

const goalMs = 100;
const [onsetMs, nowMs] = [20 * minuteMs, 23 * minuteMs];

export function benchRanking(count = 1_000): BenchRow[] {
  const random = new RandomStream('bench/ranking');
  const ids = Array.from({ length: count }, (_, index) => `service-${index}`);
  const culprit = `service-${count - 1}`;
  const source = 'prometheus';
  const integrations = [
    { name: source, trust: 'engine', owns: ['instance', 'workload', 'node'], actions: [] },
  ] as const;
  const monitor = createMonitor({ clusterId: 'bench', integrations });
  ingestObservations(monitor, 0, [{ kind: 'inventory', source, observedAtMs: 0, part: partOf(ids, random) }]);
  if (monitor.inventory === null) throw new Error('the inventory was refused');
  const topology = topologyOf(monitor.inventory);
  const slowed = withAllCallers(topology, [culprit]);
  for (let atMs = 15_000; atMs <= nowMs; atMs += 15_000) {
    const samples = ids.flatMap((id) => {
      const durationMs = 20 + random.below(5) + (atMs > onsetMs && slowed.has(id) ? 500 : 0);
      const values = { 'call.rate': 50 + random.below(5), 'call.failures': 0, 'call.duration': durationMs };
      return Object.entries(values).map(([name, value]) => prometheusSample(name, workloadRef(id), atMs, value));
    });
    ingestObservations(monitor, atMs, samples);
  }
  const incident = { openedAtMs: onsetMs + minuteMs } as Incident;
  const rankMs = () => {
    const context: DiagnosisContext = { monitor, topology, nowMs, incident, own: [], all: [] };
    const began = process.threadCpuUsage();
    const [first] = rankServices(context, [serviceStateOf(context, 'service-0', onsetMs)]);
    const { user, system } = process.threadCpuUsage(began);
    if (first?.suspect.id !== culprit) throw new Error(`${first?.suspect.id} was ranked first`);
    return (user + system) / 1_000;
  };
  const name = `RANKING ${count} services, ${slowed.size} slow`;
  return [runPairs({ name, unit: 'ms', candidate: rankMs, reference: () => goalMs })];
}

/** Each service calls the next, so that all are slowed, and two others further on. */
function partOf(ids: readonly string[], random: RandomStream): InventoryPart {
  const { workloads = [], instances = [], ...rest } = new TaskStack(new SimulationKernel(0), random).containers();
  return {
    ...rest,
    workloads: ids.flatMap((id) => workloads.slice(0, 1).map((model) => ({ ...model, id }))),
    instances: ids.flatMap((id) => instances.slice(0, 1).map((model) => ({ ...model, id: `${id}-1`, workloadId: id }))),
    edges: ids.flatMap((id, index) =>
      [...new Set([1, 2 + random.below(50), 2 + random.below(500)])]
        .flatMap((ahead) => ids[index + ahead] ?? [])
        .map((callee) => ({ kind: 'depends-on' as const, from: workloadRef(id), to: workloadRef(callee) })),
    ),
  };
}
