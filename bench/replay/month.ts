import type { EntityRef } from '../../model/entity.ts';
import type { FaultName } from '../../model/incident.ts';
import { dayMs, hourMs } from '../../model/time.ts';
import { faultKindOf } from '../../sim/faults/catalogue.ts';
import type { Fault } from '../../sim/faults/fault.ts';
import { faultFreeDayScenario } from '../../sim/live.ts';
import type { Scenario } from '../../sim/scenario.ts';
import { RandomStream } from '../../sim/twin/kernel/random.ts';

/** Fault kinds that are visible in host, container and Kubernetes exporters. */
const faultKinds: readonly { readonly kind: FaultName; readonly on: 'instance' | 'node'; params?: Fault['params'] }[] =
  [
    { kind: 'instance-crash', on: 'instance' },
    { kind: 'memory-leak', on: 'instance', params: { rate: 120 } },
    { kind: 'node-crash', on: 'node' },
    { kind: 'disk-fill', on: 'node', params: { rate: 15_000 } },
    { kind: 'instance-hang', on: 'instance' },
    { kind: 'packet-loss', on: 'node' },
    { kind: 'clock-skew', on: 'node' },
    { kind: 'crash-loop', on: 'instance' },
  ];

/** Initial fault-free period, in which the agent learns its baselines. */
const quietMs = 12 * hourMs;

export interface MonthScenarioOptions {
  readonly days: number;
  readonly faultsPerDay: number;
  readonly seed: number;
  /** Sixty nodes instead of six. */
  readonly isLarge?: boolean;
}

/** A cluster under daily load for several days, with occasional faults that operators fix within hours. */
export function monthScenario({ days, faultsPerDay, seed, isLarge }: MonthScenarioOptions): Scenario {
  const random = new RandomStream(`month ${seed}`);
  const healthyDay = faultFreeDayScenario(isLarge ? 'stream-large' : 'stream-small');
  const { nodes, workloads } = healthyDay.cluster;
  const workers = workloads.find(({ role }) => role === 'worker')!;
  const everyMs = dayMs / faultsPerDay;
  const faults = Array.from({ length: Math.floor((days * dayMs - quietMs) / everyMs) }, (_, index): Fault => {
    const { kind, on, params } = faultKinds[index % faultKinds.length]!;
    const target: EntityRef =
      on === 'node'
        ? { kind: 'node', id: nodes[random.below(nodes.length)]!.id }
        : { kind: 'instance', id: `${workers.id}-${1 + random.below(workers.replicas)}` };
    return {
      id: `F-${index + 1}`,
      kind,
      target,
      atMs: quietMs + Math.round(everyMs * (index + 0.4 * random.next())),
      lastsMs: Math.min(Math.round(hourMs * random.between(0.5, 1.5)), 0.5 * everyMs),
      params: { ...defaultParams(kind), ...params },
    };
  });
  return { ...healthyDay, name: 'month', durationMs: days * dayMs, faults };
}

function defaultParams(kind: FaultName): Fault['params'] {
  return Object.fromEntries(Object.entries(faultKindOf(kind).params).map(([name, { fallback }]) => [name, fallback]));
}
