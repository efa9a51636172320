import type { EntityRef } from '../model/entity.ts';
import { entityKey } from '../model/entity.ts';
import { wellKnownMetrics } from '../model/telemetry/metrics.ts';
import { trueMetricValue } from './cluster/measure.ts';
import type { SimWorld } from './world.ts';

const everyMs = 10_000;

type Sample = readonly [atMs: number, value: number];

/** Records the true gauge values of a simulation for charts. The agent never sees these values. */
export interface TrueSeriesRecorder {
  /** Starts recording. Call before the world has run. */
  watch(world: SimWorld): void;
  of(entity: EntityRef, metric: string): readonly Sample[];
}

const gauges = Object.entries(wellKnownMetrics).filter(([, { type }]) => type === 'gauge');

export function createTrueSeriesRecorder(): TrueSeriesRecorder {
  const series = new Map<string, Sample[]>();
  const keep = ({ state, clock }: SimWorld, entity: EntityRef) => {
    for (const [metric, { of }] of gauges) {
      if (!of.some((kind) => kind === entity.kind)) continue;
      const key = `${entityKey(entity)} ${metric}`;
      if (!series.has(key)) series.set(key, []);
      series.get(key)!.push([clock.nowMs(), trueMetricValue(state, entity, metric) ?? Number.NaN]);
    }
  };
  const watch = (world: SimWorld) => {
    for (const id of world.state.instances.keys()) keep(world, { kind: 'instance', id });
    for (const id of world.state.queues.keys()) keep(world, { kind: 'queue', id });
    world.timer.setAt(world.clock.nowMs() + everyMs, () => watch(world));
  };
  return { watch, of: (entity, metric) => series.get(`${entityKey(entity)} ${metric}`) ?? [] };
}
