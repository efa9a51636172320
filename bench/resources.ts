import { execFile } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { findExhaustions } from '../agent/analyze/predict/resources/predict.ts';
import { takeResourceRecords } from '../agent/analyze/predict/resources/records.ts';
import { createResourceState } from '../agent/analyze/predict/resources/tracks.ts';
import { ingestObservations } from '../agent/monitor/ingest.ts';
import { createMonitor } from '../agent/monitor/monitor.ts';
import { topologyOf } from '../agent/monitor/topology.ts';
import { prometheusHistory } from '../collectors/prometheus/history.ts';
import { createResourcePoller } from '../collectors/prometheus/resources/poll-resources.ts';
import { backfillWindows } from '../collectors/prometheus/resources/server-resources.ts';
import { createPrometheusServerReader } from '../collectors/prometheus/server-reader.ts';
import { scanResources } from '../daemon/scan-resources.ts';
import type { Observation } from '../model/observation.ts';
import { dayMs, minuteMs } from '../model/time.ts';
import { type BenchRow, goalRow } from './pair.ts';
import { startPrometheus } from './prediction/prometheus.ts';

const pollMs = 15_000;
const polls = 40;
const access = { headers: {}, user: null, passwordFile: null, tokenFile: null, caFile: null };

/** Descriptors of one process each: a tenth leak, and the rest follow the day. All move enough to be predicted again. */
function usageAt(index: number, ageMs: number): number {
  const cycle = 60 * Math.sin((2 * Math.PI * ageMs) / dayMs + index);
  const noise = (Math.imul(index + 1, Math.round(ageMs / 1_000) | 1) >>> 8) % 12;
  return Math.round(
    Math.max(50, index % 10 === 0 ? 750 - (40 * ageMs) / dayMs : 200 + (index % 400)) + Math.abs(cycle) + noise,
  );
}

/** Writes a sample for each step that the backfill reads, and a few for the time of the benchmark itself. */
function writeSamples(path: string, count: number, nowMs: number): void {
  const past = backfillWindows(nowMs, 1_000).flatMap(({ fromMs, toMs, stepMs }) =>
    Array.from({ length: (toMs - fromMs) / stepMs }, (_, step) => fromMs + step * stepMs),
  );
  const present = Array.from({ length: 30 }, (_, step) => nowMs + (step + 1) * minuteMs);
  const file = openSync(path, 'w');
  for (let index = 0; index < count; index += 1) {
    const labels = `{job="job-${index % 1_000}",instance="10.${index >> 8}.${index % 256}.1:80"}`;
    const lines = (name: string, times: readonly number[], value: (atMs: number) => number) =>
      times.map((atMs) => `${name}${labels} ${value(atMs)} ${atMs / 1_000}\n`).join('');
    writeSync(
      file,
      lines('process_open_fds', [...past, ...present], (atMs) => usageAt(index, nowMs - atMs)),
    );
    writeSync(
      file,
      lines('process_max_fds', [...past, ...present], () => 1_024),
    );
    writeSync(
      file,
      lines('up', [nowMs - 2 * minuteMs, nowMs, ...present], () => 1),
    );
  }
  writeSync(file, '# EOF\n');
  closeSync(file);
}

function retainedMegabytes(): number {
  setFlagsFromString('--expose-gc');
  for (let pass = 0; pass < 2; pass += 1) runInNewContext('gc')();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return (heapUsed + arrayBuffers) / 1e6;
}

/** The collector's polls and the prediction, on virtual time, after the backfill. */
async function watch(url: string, startMs: number, count: number): Promise<BenchRow[]> {
  const reader = createPrometheusServerReader({ server: { ...access, url }, only: {} });
  const { signal } = new AbortController();
  const inventory = await reader.readInventory(signal);
  if (!inventory.ok || inventory.found === null) throw new Error('the server lists no target');
  const { found: snapshot } = inventory;
  const monitor = createMonitor({ clusterId: 'bench' });
  let nowMs = startMs;
  const state = createResourceState();
  const backfilled = Promise.withResolvers<void>();
  const emit = (observations: readonly Observation[]) => {
    ingestObservations(monitor, nowMs, observations);
    const { observedInventory: known } = monitor;
    if (known === null) return;
    const context = { monitor, inventory: known, topology: topologyOf(known), slos: [], nowMs };
    findExhaustions(context, state, [], (_, value) => ({ value, unit: '', usual: null, peers: null }));
    takeResourceRecords(state, nowMs);
    if (state.listed.size > 0) backfilled.resolve();
  };
  emit([{ kind: 'inventory', source: 'prometheus', observedAtMs: nowMs, part: snapshot.part }]);
  const beforeMegabytes = retainedMegabytes();
  const poll = createResourcePoller({
    reader: reader.resources,
    clock: { nowMs: () => nowMs },
    signal,
    emit,
    report: backfilled.reject,
  });
  await poll(snapshot);
  await backfilled.promise;
  const began = process.cpuUsage();
  for (let round = 0; round < polls; round += 1) {
    nowMs += pollMs;
    // The server's present does not move with virtual time, so every resource is made due.
    if (round % 4 === 0) for (const track of state.tracks.values()) track.predictedUsed = Number.NaN;
    await poll(snapshot);
  }
  const { user, system } = process.cpuUsage(began);
  return [
    goalRow('resources: CPU', 'cores', (user + system) / 1_000 / (polls * pollMs), 0.03, count),
    goalRow('resources: memory', 'MB', retainedMegabytes() - beforeMegabytes, 100, state.tracks.size),
  ];
}

/** What resources with four weeks of history cost the agent, and how long their scan takes. Needs `prometheus` and `promtool`. */
export async function benchResources(count = 10_000): Promise<BenchRow[]> {
  const folder = mkdtempSync(join(tmpdir(), 'resources-'));
  try {
    const nowMs = Math.floor(Date.now() / minuteMs) * minuteMs;
    const [input, data] = [join(folder, 'samples.txt'), join(folder, 'tsdb')];
    writeSamples(input, count, nowMs);
    await promisify(execFile)('promtool', [
      'tsdb',
      'create-blocks-from',
      '-q',
      '--max-block-duration=2000h',
      'openmetrics',
      input,
      data,
    ]);
    await using server = await startPrometheus('/dev/null', data);
    const watching = await watch(server.url, nowMs, count);
    const beganMs = performance.now();
    const history = prometheusHistory({ server: { ...access, url: server.url }, only: {} });
    const scan = await scanResources(history, nowMs, new AbortController().signal);
    if (!scan.ok || scan.found.watched !== count)
      throw new Error(`the scan is incomplete: ${JSON.stringify(scan).slice(0, 300)}`);
    const scanned = goalRow('resources: scan', 's', (performance.now() - beganMs) / 1_000, 60, count);
    return [...watching, scanned];
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
