import type { Volume } from '../../../model/inventory.ts';
import { statement } from '../../../model/statement.ts';
import { volumeUsageSeriesName } from '../../monitor/series-name.ts';
import { findSeries, lastSampleValue } from '../../monitor/series-store.ts';
import { type ConditionFunction, NoDataError, type PlaybookConditionFacts } from './condition-facts.ts';

/** The instance's measured volume that is predicted to fill up, or else its fullest one. */
export function volumeClosestToFull(
  { monitor: { series }, topology, signals }: PlaybookConditionFacts,
  id: string,
): Volume | null {
  const measured = (topology?.instances.get(id)?.volumes ?? []).flatMap((volume) => {
    const metric = volumeUsageSeriesName(volume.id);
    const usage = findSeries(series, { kind: 'instance', id }, metric);
    const fills = signals.some((one) => one.kind === 'trend-to-limit' && one.metric === metric && one.entity.id === id);
    return usage === null ? [] : { volume, rank: Number(fills) + (lastSampleValue(series, usage) ?? 0) / volume.bytes };
  });
  return measured.sort((a, b) => b.rank - a.rank)[0]?.volume ?? null;
}

/**
 * A volume counts as fully expanded at this share of its requested size, because the file system reserves some space.
 */
const usableRatio = 0.9;

export const volumeConditionFunctions: ConditionFunction[] = [
  {
    signature: 'volume.orderedBytes(Entity): double',
    means:
      'requested size of the instance’s volume that is filling up (otherwise of its fullest one); unknown if it cannot be expanded',
    call: (facts, { id }) => {
      const volume = volumeClosestToFull(facts, id);
      if (volume === null) throw new NoDataError(statement('no-volume', { entity: id }));
      if (volume.orderedBytes === undefined) throw new NoDataError(statement('cannot-grow', { volume: volume.id }));
      return volume.orderedBytes;
    },
  },
  {
    signature: 'volume.asOrdered(Entity): bool',
    means: 'every volume of the instance has reached its requested size',
    call: ({ topology }, { id }) => {
      const volumes = topology?.instances.get(id)?.volumes;
      if (volumes === undefined || volumes.length === 0) throw new NoDataError(statement('no-volume', { entity: id }));
      return volumes.every(({ bytes, orderedBytes = 0 }) => bytes >= usableRatio * orderedBytes);
    },
  },
];
