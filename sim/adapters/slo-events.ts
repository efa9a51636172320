import type { SloObservation } from '../../model/observation.ts';
import { sum } from '../../model/statistics.ts';
import { isEventSlo } from '../../model/telemetry/slo.ts';
import { servicesAt } from '../queueing/measure.ts';
import type { SimWorld } from '../world.ts';

/** Returns a function that reports each SLO's events since its last call. A service that is down reports none. */
export function simSloEventReader({ slos, state, clock, startMs }: SimWorld, source: string): () => SloObservation[] {
  const before = new Map<string, { atMs: number; errors: number; total: number }>();
  return () =>
    slos.filter(isEventSlo).flatMap(({ id, entity }): SloObservation[] => {
      const services = servicesAt(state, entity);
      const count = (name: 'failed' | 'total') => sum(services.map((service) => service[name]));
      const [last, now] = [before.get(id), { atMs: clock.nowMs(), errors: count('failed'), total: count('total') }];
      before.set(id, now);
      if (last === undefined || services.every(({ capacity }) => capacity === 0)) return [];
      const counts = [
        { fromMs: last.atMs, toMs: now.atMs, errors: now.errors - last.errors, total: now.total - last.total },
      ];
      return [
        { kind: 'slo', source, observedAtMs: now.atMs, sloId: id, counts, keepFromMs: startMs, isComplete: true },
      ];
    });
}
