import type { EntityRef } from '../../model/entity.ts';
import { entityKey } from '../../model/entity.ts';
import type { MetricSample } from '../../model/observation.ts';
import { type MetricName, wellKnownMetrics } from '../../model/telemetry/metrics.ts';
import type { EffectName } from '../cluster/effects.ts';
import { trueMetricValue } from '../cluster/measure.ts';
import { controlPlaneReaches } from '../cluster/network.ts';
import type { SimClusterState } from '../cluster/state.ts';
import { isTelemetryReplayFault, labelSwapPartnerOf } from '../faults/telemetry-faults.ts';
import type { RandomStream } from '../twin/kernel/random.ts';
import type { SimWorld } from '../world.ts';

/** Sensors sit between the true state and the collectors. They add rounding and noise, and apply telemetry faults. */

/** Relative error of one reading (one standard deviation); counters are exact. */
const noiseRatio: Partial<Record<MetricName, number>> = {
  'cpu.utilization': 0.02,
  'memory.usage': 0.004,
  'work.duration': 0.03,
  'call.rate': 0.02,
  'call.duration': 0.03,
  'work.latency': 0.03,
  temperature: 0.005,
  power: 0.01,
};

const metricsOf: Readonly<Partial<Record<EntityRef['kind'], readonly MetricName[]>>> = {
  instance: ['cpu.utilization', 'memory.usage', 'work.completed', 'work.errors', 'work.duration'],
  node: [
    'cpu.utilization',
    'memory.usage',
    'disk.usage',
    'disk.errors',
    'network.errors',
    'clock.offset',
    'temperature',
    'power',
  ],
  queue: ['queue.depth', 'queue.oldest_age', 'queue.enqueued', 'queue.dequeued', 'queue.redelivered', 'queue.resent'],
};
const brokerMetrics: readonly MetricName[] = ['cpu.utilization', 'memory.usage', 'replica.lag', 'disk.usage'];

const requestMetrics: readonly MetricName[] = ['call.rate', 'call.failures', 'call.duration', 'work.latency'];

export class SimSensors {
  readonly #state: SimClusterState;
  readonly #random: RandomStream;
  readonly #source: string;
  readonly #slos: SimWorld['slos'];
  readonly #frozen = new Map<string, number>();
  /**
   * Recorded readings per series, which a telemetry replay fault plays back. Null if the scenario has no such fault.
   */
  readonly #tape: Map<string, number[]> | null;

  /** @param stream names the random stream for noise */
  constructor({ state, streams, scenario }: SimWorld, stream: string, source: string) {
    this.#state = state;
    this.#random = streams.of(stream);
    this.#source = source;
    this.#slos = scenario.cluster.slos;
    const replays = scenario.faults.some((fault) => fault.kind === 'telemetry-lying' && isTelemetryReplayFault(fault));
    this.#tape = replays ? new Map() : null;
  }

  readAll(kinds: readonly ('instance' | 'node' | 'queue' | 'workload')[]): MetricSample[] {
    const state = this.#state;
    const maps = { instance: state.instances, node: state.nodes, queue: state.queues, workload: state.workloads };
    const samples: MetricSample[] = [];
    for (const kind of kinds) for (const id of maps[kind].keys()) this.readEntity({ kind, id }, samples);
    return samples;
  }

  readEntity(entity: EntityRef, samples: MetricSample[] = []): MetricSample[] {
    const state = this.#state;
    const workload = entity.kind === 'instance' ? state.instances.get(entity.id)?.workloadId : undefined;
    const isBroker = workload !== undefined && state.workloads.get(workload)?.spec.role === 'broker';
    const names = isBroker ? brokerMetrics : (metricsOf[entity.kind] ?? this.#workloadMetrics(entity));
    for (const metric of names) {
      const sample = this.read(entity, metric);
      if (sample !== null) samples.push(sample);
    }
    return samples;
  }

  #workloadMetrics({ kind, id }: EntityRef): Iterable<MetricName> {
    const service = kind === 'workload' ? this.#state.queueing?.services.get(id) : undefined;
    if (service === undefined) return [];
    const ofSlos = this.#slos.filter(({ entity, events }) => entity.kind === kind && entity.id === id && !events);
    const names = new Set(ofSlos.map(({ metric }) => metric as MetricName));
    if (service.base.messages > 0) names.add('work.active');
    // Without requests there is no latency and no error ratio.
    if (service.base.requests > 0)
      for (const name of requestMetrics) if (service.offered > 0 || name === 'call.rate') names.add(name);
    return names;
  }

  /** Takes one reading. Returns null if the entity has no such metric or is not reporting. */
  read(entity: EntityRef, metric: MetricName): MetricSample | null {
    const truth = trueMetricValue(this.#state, this.#labelled(entity), metric);
    if (truth === null || this.isBlind(entity)) return null;
    const { unit, type } = wellKnownMetrics[metric];
    const noisy = type === 'gauge' ? this.#addNoise(metric, truth) * this.#factor(entity) : truth;
    const value = this.#replay(entity, metric, this.#freeze(entity, metric, noisy));
    const observedAtMs = this.#state.kernel.nowMs() + this.#clockOffsetMs(entity);
    // A unit-change fault reports KiB instead of bytes and labels them correctly, as an upgraded exporter might. A
    // consumer that ignores units gets wrong values.
    const isKiB = unit === 'By' && this.#isAffected(entity, 'telemetryUnit');
    return {
      kind: 'metric',
      source: this.#source,
      observedAtMs,
      entity,
      name: metric,
      type,
      unit: isKiB ? 'KiBy' : unit,
      value: isKiB ? value / 1024 : value,
      ...(metric === 'work.latency' && { attributes: { quantile: '0.95' } }),
    };
  }

  /** A frozen sensor repeats the first value that it read after freezing. */
  #freeze(entity: EntityRef, metric: string, value: number): number {
    const isFrozen = this.#isAffected(entity, 'telemetryFrozen');
    if (!isFrozen && this.#frozen.size === 0) return value;
    const key = `${entityKey(entity)}#${metric}`;
    const reading = isFrozen ? (this.#frozen.get(key) ?? value) : value;
    if (isFrozen) this.#frozen.set(key, reading);
    else this.#frozen.delete(key);
    return reading;
  }

  /** During a replay fault, plays the recorded values in a loop. */
  #replay(entity: EntityRef, metric: string, value: number): number {
    if (this.#tape === null) return value;
    const key = `${entityKey(entity)}#${metric}`;
    const tape = this.#tape.get(key) ?? [];
    this.#tape.set(key, tape);
    if (!this.#isAffected(entity, 'telemetryReplay')) {
      tape.push(value);
      return value;
    }
    const played = tape.shift() ?? value;
    tape.push(played);
    return played;
  }

  /**
   * Returns the entity whose values are reported under this entity's name. Under a label swap fault, that is a sibling
   * instance.
   */
  #labelled(entity: EntityRef): EntityRef {
    if (entity.kind !== 'instance' || !this.#state.effects.has('instance', entity.id, 'telemetrySwap')) return entity;
    return { kind: 'instance', id: labelSwapPartnerOf(this.#state, entity.id) ?? entity.id };
  }

  #addNoise(metric: MetricName, value: number): number {
    const ratio = noiseRatio[metric] ?? 0;
    if (ratio === 0 || value === 0) return value;
    const noisy = value * (1 + ratio * this.#random.normal());
    return wellKnownMetrics[metric].unit === 'By' ? Math.round(noisy) : noisy;
  }

  /** Whether the entity reports nothing, because it is unreachable or its telemetry is lost. */
  isBlind(entity: EntityRef): boolean {
    const node = this.#nodeOf(entity);
    if (node !== undefined && !controlPlaneReaches(this.#state, node)) return true;
    if (entity.kind === 'queue' && this.#state.queueing?.intakes.get(entity.id)?.broker?.capacity === 0) return true;
    return this.#isAffected(entity, 'telemetryLost');
  }

  /** Whether the effect applies to the entity, its node, its zone or the whole cluster. */
  #isAffected(entity: EntityRef, name: EffectName): boolean {
    const { effects } = this.#state;
    if (!effects.inUse[name]) return false;
    if (effects.has(entity.kind, entity.id, name) || effects.has('cluster', this.#state.id, name)) return true;
    const node = this.#nodeOf(entity);
    return node !== undefined && (effects.has('node', node.id, name) || effects.has('zone', node.zoneId, name));
  }

  #factor(entity: EntityRef): number {
    return this.#state.effects.product(entity.kind, entity.id, 'telemetryFactor');
  }

  /** Offset that a node's skewed clock adds to sample timestamps. */
  #clockOffsetMs(entity: EntityRef): number {
    if (!this.#state.effects.inUse.clockOffsetMs) return 0;
    const node = this.#nodeOf(entity);
    return node === undefined ? 0 : Math.round(this.#state.effects.sum('node', node.id, 'clockOffsetMs'));
  }

  #nodeOf(entity: EntityRef) {
    if (entity.kind === 'node') return this.#state.nodes.get(entity.id);
    if (entity.kind !== 'instance') return undefined;
    return this.#state.instances.get(entity.id)?.node;
  }
}
