import { expect, test } from 'vitest';
import { findExhaustions } from '../../../agent/analyze/predict/resources/predict.ts';
import { takeDueHistories } from '../../../agent/analyze/predict/resources/stored-history.ts';
import { createResourceState } from '../../../agent/analyze/predict/resources/tracks.ts';
import { ingestObservations } from '../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../agent/monitor/monitor.ts';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import { resourceType } from '../../../model/prediction/resource.ts';
import { dayMs, hourMs, minuteMs } from '../../../model/time.ts';
import { noonMs, testCluster, testInstance } from '../guard/fixture.ts';

const quietMs = 20 * minuteMs;
const downMs = 5 * minuteMs;

/** The share of a leak's whole growth, by the share of its duration. */
const shapes = {
  'steady load': (time: number) => time,
  'varying load': (time: number) => time + (0.6 * Math.sin(6 * Math.PI * time)) / (6 * Math.PI),
  'bursts of load': (time: number) => (Math.floor(6 * time) + Math.min(1, 2 * ((6 * time) % 1))) / 6,
};

/**
 * How long before the limit the prediction was raised for good. Only the stored histories survive a restart of
 * the agent, as in its model store.
 */
function leadMsOf(resource: string, lastsMs: number, shape: (time: number) => number, restartsAt: number): number {
  const instances = [testInstance('web-1', 'web', 'node-1', { startedAtMs: noonMs - quietMs })];
  const monitor = createMonitor({ clusterId: 'c' });
  const stamp = { source: 'engine', observedAtMs: noonMs - quietMs };
  ingestObservations(monitor, stamp.observedAtMs, [
    { ...stamp, kind: 'inventory', part: { ...testCluster(), instances } },
  ]);
  const inventory = monitor.observedInventory!;
  const store = new Map<string, string>();
  let state = createResourceState();
  let [warnedAtMs, restartAtMs] = [Number.POSITIVE_INFINITY, restartsAt * lastsMs];
  for (let ms = -quietMs; ; ms += Math.max(minuteMs, lastsMs / 1_000)) {
    if (ms >= restartAtMs) {
      state = { ...createResourceState(), stored: new Map(store) };
      [ms, restartAtMs] = [ms + downMs, Number.POSITIVE_INFINITY];
    }
    const nowMs = Math.round(noonMs + ms);
    const used = 100 + 900 * shape(Math.max(0, ms / lastsMs)) + (nowMs % 7);
    if (used >= 1_000) return ms - warnedAtMs;
    const entity = { kind: 'instance', id: 'web-1' } as const;
    const reading = { kind: 'resource', entity, type: resourceType(resource), part: null, role: 'usage' } as const;
    monitor.resources.push({
      reading: { ...reading, ...stamp, observedAtMs: nowMs, used, limit: 1_000 },
      isQueried: false,
    });
    const context = { monitor, inventory, topology: topologyOf(inventory), slos: [], nowMs };
    const findings = findExhaustions(context, state, [], (_, value) => ({ value, unit: '', usual: null, peers: null }));
    warnedAtMs = findings.length > 0 ? Math.min(warnedAtMs, ms) : Number.POSITIVE_INFINITY;
    for (const { key, text } of takeDueHistories(state, nowMs)) store.set(key, text);
  }
}

test.each([
  ['descriptors', 'six hours', 6 * hourMs],
  ['disk', 'six hours', 6 * hourMs],
  ['descriptors', 'six days', 6 * dayMs],
  ['disk', 'six days', 6 * dayMs],
])('a leak of %s over %s is warned of an hour ahead, also across a restart of the agent', (resource, _, lastsMs) => {
  const late = Object.entries(shapes).flatMap(([load, shape]) =>
    [Number.POSITIVE_INFINITY, 0.1, 0.5, 0.75].flatMap((restartsAt) => {
      const leadMs = leadMsOf(resource, lastsMs, shape, restartsAt);
      return leadMs >= hourMs ? [] : `${load}, restart at ${restartsAt}: ${Math.round(leadMs / minuteMs)} min`;
    }),
  );
  expect(late).toEqual([]);
});
