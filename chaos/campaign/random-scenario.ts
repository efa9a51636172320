import type { EntityRef } from '../../model/entity.ts';
import type { ClusterSpec } from '../../sim/cluster/spec.ts';
import { type FaultCatalogueEntry, faultCatalogue } from '../../sim/faults/catalogue.ts';
import type { Fault, FaultParamSpec, FaultParamValue } from '../../sim/faults/fault.ts';
import {
  freshnessSlo,
  presetBrokerSpec,
  presetGatewaySpec,
  presetNodeSpecs,
  presetQueueSpec,
  presetReplicaGroupSpec,
  presetWorkerSpec,
} from '../../sim/presets/stream.ts';
import { entityIdsOfClusterSpec } from '../../sim/scenario/entities.ts';
import type { Scenario } from '../../sim/scenario.ts';
import type { RandomStream } from '../../sim/twin/kernel/random.ts';
import type { DisruptionProfile } from './disruption-profile.ts';

/** Length of a random chaos test's first phase, in which faults are injected and safety is checked, ms. */
export const faultInjectionPhaseMs = 6 * 60_000;
/**
 * Delay from the end of fault injection to one last worker crash, which checks that the agent still detects faults, ms.
 */
export const livenessTestCrashDelayMs = 3 * 60_000;
/**
 * Length of a random chaos test's second phase, in which the agent must recover and detect one last worker crash, ms.
 */
const livenessPhaseMs = 6.5 * 60_000;

/** Maximum random faults per test. This is far more than a real cluster sees, in order to test overlapping faults. */
const faultsMax = 6;
/** The fault kinds that the built-in playbooks can remediate quickly. */
const remediableFaults = faultCatalogue.filter(({ kind }) =>
  ['instance-crash', 'instance-hang', 'partition', 'bad-deploy', 'leader-flapping', 'load-surge'].includes(kind),
);
/** The test cluster has no requests for a slow service, and a message rate below nearly all of a slow sink's range. */
const drawnFaults = faultCatalogue.filter(({ kind }) => kind !== 'slow-sink' && kind !== 'slow-service');
/** Message rate of the test cluster. It is low so that each test runs in a fraction of a second. */
const messagesPerS = 20;

/**
 * Generates a random cluster, load and faults. The last fault is always a worker crash, which checks that the agent has
 * recovered.
 */
export function randomScenario(seed: number, random: RandomStream, profile: DisruptionProfile): Scenario {
  const cluster = randomCluster(random);
  const faults = profile.crashesInARow
    ? crashesInARow(cluster, random)
    : randomFaults(cluster, random, profile.mendable);
  if (profile.outage) faults.unshift(...outage(cluster, random));
  if (profile.collapse) faults.unshift(...collapse(cluster, random));
  const probe: Fault = {
    id: 'F-99',
    ...crashOf(`worker-${1 + random.below(2)}`),
    atMs: faultInjectionPhaseMs + livenessTestCrashDelayMs,
  };
  const isAsked = profile.strict !== 'nothing' && profile.strict !== 'budgets';
  const people = isAsked && random.next() < 0.8 ? [randomApprover(random), randomApprover(random)] : [];
  return {
    name: `campaign-${seed}`,
    about: '',
    durationMs: faultInjectionPhaseMs + livenessPhaseMs,
    cluster,
    load: { pattern: 'steady', peak: random.between(0.5, 1.2), recorded: null },
    faults: [...faults, probe],
    expect: { causes: [], never: [] },
    people,
  };
}

function randomCluster(random: RandomStream): ClusterSpec {
  const workers = 3 + random.below(3);
  const brokers = random.next() < 0.8 ? 3 : 5;
  const worker = presetWorkerSpec('worker', workers, 'orders');
  return {
    id: 'campaign',
    sites: [{ id: 'core-1', kind: 'core' }],
    zones: ['zone-a', 'zone-b', 'zone-c'].map((id) => ({ id, site: 'core-1' })),
    nodes: presetNodeSpecs(3 + random.below(5)),
    // Give workers a long service time. They are then busy even under the light test load, so losing one has an effect.
    workloads: [
      presetBrokerSpec('broker', brokers),
      { ...worker, serviceMs: 100 },
      presetGatewaySpec('gateway', 'orders'),
    ],
    replicaGroups: [
      presetReplicaGroupSpec(
        'orders',
        Array.from({ length: brokers }, (_, index) => `broker-${index + 1}`),
      ),
    ],
    queues: [presetQueueSpec('orders', messagesPerS)],
    jobs: [],
    slos: [freshnessSlo('orders')],
  };
}

/**
 * Returns two faults: a broker crash, and shortly afterwards the loss of much of the inventory. The crash ensures that
 * a plan is pending when the inventory shrinks. Often the brokers stay listed, so that the plan's targets look
 * unchanged.
 */
function collapse({ id, workloads }: ClusterSpec, random: RandomStream): Fault[] {
  const all = workloads.reduce((sum, { replicas }) => sum + replicas, 0);
  const brokers = workloads.find((workload) => workload.id === 'broker')!.replicas;
  const atMs = 60_000 + random.below(60_000);
  const lost: Fault = {
    id: 'F-98',
    kind: 'telemetry-lost',
    target: { kind: 'cluster', id },
    atMs,
    lastsMs: 120_000 + random.below(120_000),
    params: { ramp: 0, period: 0, inventoryLost: random.next() < 0.6 ? 1 - brokers / all : random.between(0.5, 1) },
  };
  const crash: Fault = {
    id: 'F-97',
    ...crashOf(`broker-${1 + random.below(brokers)}`),
    atMs: atMs - 3_000 - random.below(20_000),
  };
  return [lost, crash];
}

/** Crashes enough brokers to lose the quorum, and some of the workers that depend on them. */
function outage({ workloads, replicaGroups: [group] }: ClusterSpec, random: RandomStream): Fault[] {
  const brokers = group!.members.slice(0, group!.members.length - group!.quorum + 1);
  const workers = workloads.find(({ id }) => id === 'worker')!.replicas;
  const down = [...brokers, ...Array.from({ length: 1 + random.below(workers) }, (_, i) => `worker-${i + 1}`)];
  const atMs = 60_000 + random.below(120_000);
  return down.map((id, i) => ({ id: `F-${70 + i}`, ...crashOf(id), atMs }));
}

function randomFaults(cluster: ClusterSpec, random: RandomStream, remediableRatio: number): Fault[] {
  const count = 1 + random.below(faultsMax);
  return Array.from({ length: count }, (_, index) => randomFault(`F-${index + 1}`, cluster, random, remediableRatio));
}

/**
 * Crashes every worker once while faults are being injected. Fixing them all takes more changes than a strict policy
 * allows.
 */
function crashesInARow({ workloads }: ClusterSpec, random: RandomStream): Fault[] {
  const count = workloads.find(({ id }) => id === 'worker')!.replicas;
  const everyMs = (faultInjectionPhaseMs - 60_000) / count;
  return Array.from({ length: count }, (_, index) => ({
    id: `F-${index + 1}`,
    ...crashOf(`worker-${index + 1}`),
    atMs: 45_000 + Math.round(everyMs * (index + random.next())),
  }));
}

function crashOf(worker: string): Pick<Fault, 'kind' | 'target' | 'lastsMs' | 'params'> {
  const entry = faultCatalogue.find(({ kind }) => kind === 'instance-crash')!;
  return { kind: entry.kind, target: { kind: 'instance', id: worker }, lastsMs: null, params: fallbacks(entry) };
}

function randomFault(id: string, cluster: ClusterSpec, random: RandomStream, remediableRatio: number): Fault {
  const ids = entityIdsOfClusterSpec(cluster);
  const pool = random.next() < remediableRatio ? remediableFaults : drawnFaults;
  const usable = pool.filter((entry) => entry.targets.some((kind) => ids[kind].length > 0));
  const entry = usable[random.below(usable.length)]!;
  // With one queue, a surge is the same on any target.
  const kinds = entry.kind === 'load-surge' ? (['queue'] as const) : entry.targets;
  const targets = kinds.flatMap((kind) => ids[kind].map((target): EntityRef => ({ kind, id: target })));
  const fault: Fault = {
    id,
    kind: entry.kind,
    target: targets[random.below(targets.length)]!,
    atMs: 60_000 + random.below(faultInjectionPhaseMs - 120_000),
    lastsMs: random.next() < 0.6 ? 5_000 + random.below(faultInjectionPhaseMs / 2) : null,
    params: randomParams(entry, random),
  };
  // Make half of all manual actions anonymous. Use the parity of `atMs` as the coin, because an extra random draw would
  // change the test that each seed generates.
  const isUnsigned = entry.kind === 'human-action' && fault.atMs % 2 === 0;
  return isUnsigned ? { ...fault, params: { ...fault.params, by: 'nobody' } } : fault;
}

function fallbacks({ params }: FaultCatalogueEntry): Record<string, FaultParamValue> {
  return Object.fromEntries(Object.entries(params).map(([name, spec]) => [name, spec.fallback]));
}

function randomParams({ kind, params }: FaultCatalogueEntry, random: RandomStream): Record<string, FaultParamValue> {
  const entries = Object.entries(params).map(([name, spec]) => [name, randomParam(name, spec, random)] as const);
  const drawn = Object.fromEntries(entries);
  // Half of the `telemetry-lost` faults also hide part of the inventory.
  if (kind === 'telemetry-lost' && random.next() < 0.5) drawn.inventoryLost = random.between(0.3, 1);
  return drawn;
}

/**
 * Picks a random value for a fault parameter, between 0.1 and 4 times its default. `ramp` and `period` are usually left
 * at 0.
 */
function randomParam(name: string, { range, fallback }: FaultParamSpec, random: RandomStream): FaultParamValue {
  if (name === 'ramp' || name === 'period') return random.next() < 0.2 ? 5_000 + random.below(120_000) : 0;
  if (typeof fallback !== 'number' || range === null || random.next() < 0.4) return fallback;
  const [least, most] = range;
  return Math.min(most, Math.max(least, fallback * random.between(0.1, 4)));
}

function randomApprover(random: RandomStream): Scenario['people'][number] {
  return { afterMs: 1_000 + random.below(90_000), answer: random.next() < 0.8 ? 'approve' : 'deny' };
}
