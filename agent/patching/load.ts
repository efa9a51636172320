import { z } from 'zod';
import { mean } from '../../model/statistics.ts';
import { tryParseJson } from '../../model/strings/json.ts';
import { emptyLoadHistory, LoadForecast } from '../capacity/load-forecast.ts';
import type { Monitor } from '../monitor/monitor.ts';
import { findSeries, lastSampleValue } from '../monitor/series-store.ts';
import { newestSampleAgeMs } from '../monitor/series-window.ts';

/** Storage key of the hosts' load history, which is used to schedule patching at low load. */
export const hostLoadHistoryKey = 'patching load';

const column = z.array(z.number().nullable());
const historySchema = z.object({ firstSlot: z.int(), loads: column, usual: column });

/** Restores the load forecast; an unreadable history is learned again. */
export function restoreHostLoadForecast(learned: ReadonlyMap<string, string>): LoadForecast {
  const stored = historySchema.safeParse(tryParseJson(learned.get(hostLoadHistoryKey))).data;
  return new LoadForecast(stored ?? emptyLoadHistory());
}

const freshMs = 5 * 60_000;

/** Mean CPU utilization of the hosts that report packages, or else of their instances; null if nothing is measured. */
export function measureHostLoad({ series, inventory }: Monitor, nowMs: number): number | null {
  const hosts = new Set(inventory?.hostPackages?.map(({ nodeId }) => nodeId));
  const usesOf = (kind: 'node' | 'instance', ids: Iterable<string>) =>
    [...ids].flatMap((id) => {
      const found = findSeries(series, { kind, id }, 'cpu.utilization');
      return found === null || newestSampleAgeMs(series, found, nowMs) > freshMs
        ? []
        : (lastSampleValue(series, found) ?? []);
    });
  const instances = inventory?.instances.filter(({ nodeId }) => hosts.has(nodeId ?? '')).map(({ id }) => id) ?? [];
  const ofHosts = usesOf('node', hosts);
  const uses = ofHosts.length > 0 ? ofHosts : usesOf('instance', instances);
  return uses.length === 0 ? null : mean(uses);
}
