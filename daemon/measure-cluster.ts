import type { AgentState } from '../agent/agent-state.ts';
import { isRequestIncident } from '../agent/knowledge/incident-queries.ts';
import { withCallEdges } from '../agent/monitor/calls/call-metrics.ts';
import { isInInventory } from '../agent/monitor/inventory-index.ts';
import { profiledIn } from '../agent/monitor/match-members.ts';
import { isSourceSilent, type Monitor } from '../agent/monitor/monitor.ts';
import { allSeries, type SeriesStore } from '../agent/monitor/series-store.ts';
import { counterIncrease, readSeriesWindow } from '../agent/monitor/series-window.ts';
import { configuredConcurrency } from '../config/profile-concurrency.ts';
import { recognize } from '../config/profile-recognition.ts';
import { infrastructureName } from '../model/cluster/infrastructure.ts';
import type { Inventory } from '../model/inventory.ts';
import type { MeasuredCluster, MeasuredLevel, WorkloadRuntime } from '../model/simulation/measured-cluster.ts';
import { mean, median } from '../model/statistics.ts';
import { hourMs, minuteMs } from '../model/time.ts';

const windowMs = 5 * minuteMs;
const wanted =
  /^(queue\.(enqueued|dequeued|depth|oldest_age)|work\.(completed|duration|active|latency)|call\.\w+|cpu\.utilization|memory\.usage)$/;

type Series = ReturnType<typeof allSeries>[number];

/** Null before the first inventory. It holds nothing that needs more than the scope `read`: no log, setting or query. */
export function measureCluster(agent: AgentState, nowMs: number): MeasuredCluster | null {
  const { monitor, analysis, options, knowledge } = agent;
  const inventory = withCallEdges(monitor.observedInventory, monitor.calls);
  if (inventory === null) return null;
  const { clusterId, sites, zones, nodes, instances, replicaGroups, queues, jobs, edges } = inventory;
  const workloads = inventory.workloads.map(({ rollbackRehearsal: _rehearsal, ...workload }) => workload);
  const entities = { sites, zones, nodes, workloads, instances, replicaGroups, queues, jobs, edges };
  const levels = [monitor.pushed.series, monitor.series].flatMap((store) =>
    allSeries(store)
      .filter(({ entity, metric }) => wanted.test(metric) && isInInventory(entity, inventory))
      .flatMap((series) => levelOf(store, series, nowMs) ?? []),
  );
  return {
    atMs: nowMs,
    watchedMs: nowMs - (monitor.beganAtMs ?? nowMs),
    inventory: { clusterId, ...entities, aliases: inventory.aliases ?? [] },
    // The analysis has resolved aliases, and added the SLOs of teams.
    slos: (analysis.context?.slos ?? options.slos).map(({ events, ...slo }) => ({
      ...slo,
      ...latencyBoundIn(events?.errors ?? ''),
      ...eventsOf(monitor, slo.id, nowMs),
    })),
    levels,
    isQueried: allSeries(monitor.series).some(
      ({ id, metric }) =>
        monitor.series.isQueried[id] && (metric === 'queue.depth' || (queues.length === 0 && metric === 'call.rate')),
    ),
    runtimes: runtimesOf(agent, inventory),
    saturated: saturatedRates(monitor, inventory, nowMs),
    incidentIds: [...knowledge.incidents.values()]
      .filter((incident) => !isRequestIncident(incident) && (incident.resolvedAtMs ?? nowMs) > nowMs - windowMs)
      .map(({ id }) => id),
    actions: [...new Set(monitor.integrations.flatMap(({ actions }) => actions))],
    silentSources: monitor.integrations
      .filter(({ name, owns }) => owns.length > 0 && isSourceSilent(monitor, name, nowMs))
      .map(({ name }) => name),
    nodeGroupIds: (inventory.nodeGroups ?? []).map(({ id }) => id),
    teamDomainIds: (inventory.domains ?? []).map(({ id }) => id),
  };
}

function levelOf(store: SeriesStore, { id, entity, metric, type }: Series, nowMs: number): MeasuredLevel | null {
  if (type === 'counter') {
    const rate = rateOf(store, id, nowMs);
    return rate && { entity, metric, ...rate };
  }
  // A long task reports its duration rarely.
  const spanMs = metric === 'work.duration' && entity.kind === 'workload' ? hourMs : windowMs;
  const [values] = [windowMs, spanMs]
    .map((lengthMs) => [...readSeriesWindow(store, id, nowMs - lengthMs, nowMs).values])
    .filter(({ length }) => length > 0);
  return values ? { entity, metric, mean: mean(values), median: median(values), max: Math.max(...values) } : null;
}

/** Few events give a noisy rate, so the last hour is used unless the recent count differs by more than chance. */
function rateOf(store: SeriesStore, id: Series['id'], nowMs: number) {
  const [recent, hour] = [windowMs, hourMs].map((lengthMs) => counterIncrease(store, id, nowMs - lengthMs, nowMs));
  if (!recent || !hour) return null;
  const expected = (hour.increase / hour.overMs) * recent.overMs;
  const isSteady = Math.abs(recent.increase - expected) <= 3 * Math.sqrt(expected);
  const { increase, overMs } = isSteady ? hour : recent;
  const perS = (1_000 * increase) / overMs;
  const fifths = [0, 1, 2, 3, 4]
    .map((i) => counterIncrease(store, id, nowMs - ((i + 1) * overMs) / 5, nowMs - (i * overMs) / 5))
    .flatMap((part) => (part ? (1_000 * part.increase) / part.overMs : []));
  return { mean: perS, median: median(fifths) || perS, max: Math.max(perS, ...fifths) };
}

function latencyBoundIn(query: string) {
  const bound = Number(/\ble\s*=~?\s*["'](\d+(?:\.\d+)?)/.exec(query)?.[1]);
  return bound > 0 && { slowAboveMs: /_(milliseconds|ms)_bucket/.test(query) ? bound : 1_000 * bound };
}

function eventsOf({ sloEvents }: Monitor, sloId: string, nowMs: number) {
  const history = sloEvents.get(sloId);
  const recent = history?.counts.filter(({ fromMs, toMs }) => toMs > Math.max(fromMs, nowMs - windowMs)) ?? [];
  if (history === undefined || recent.length === 0) return {};
  const eventsPerS = median(recent.map(({ total, fromMs, toMs }) => (1_000 * total) / (toMs - fromMs)));
  return { eventsPerS, errorRatio: history.over(windowMs).ratio };
}

function runtimesOf({ monitor, options }: AgentState, { nodes }: Inventory): WorkloadRuntime[] {
  const cores = new Map(nodes.map(({ id, cpuCores }) => [id, cpuCores]));
  return monitor.integrations
    .filter(({ trust }) => trust === 'engine')
    .flatMap(({ name, shape }) => {
      const processes = profiledIn(monitor.parts.get(name)?.part ?? {}).filter(({ instance }) => !instance.engineOwned);
      const byWorkload = new Map(processes.map((process) => [process.instance.workloadId, process]));
      const peers = Map.groupBy(processes, ({ instance }) => instance.workloadId);
      return [...byWorkload].map(([workloadId, { instance, profile }]) => {
        const concurrency = recognize(options.profiles ?? [], profile)
          .map((program) => configuredConcurrency(program.concurrency, profile, cores.get(instance.nodeId ?? '') ?? 1))
          .find(Boolean);
        const restartsOnFailure = profile.restartsOnFailure ?? (shape && shape.restartsAfterMs !== null);
        const isMonitoring = [workloadId, profile.programs[0] ?? ''].some((text) => infrastructureName.test(text));
        // The fastest, because the others may have waited for something or failed a later check.
        const startTookMs = Math.min(
          ...(peers.get(workloadId) ?? []).flatMap((peer) => peer.profile.startTookMs ?? []),
        );
        return {
          workloadId,
          ...(startTookMs < windowMs && { startTookMs }),
          ...(profile.restartsHungAfterMs && { restartsHungAfterMs: profile.restartsHungAfterMs }),
          ...(concurrency && { concurrency }),
          ...(shape && { timing: shape }),
          ...(restartsOnFailure !== undefined && { restartsOnFailure }),
          ...(isMonitoring && { isMonitoring }),
        };
      });
    });
}

/** Consumers that work off a backlog run at their capacity. Only the time since they last changed counts. */
function saturatedRates({ series, events }: Monitor, { queues, edges, instances }: Inventory, nowMs: number) {
  const ofQueues = Map.groupBy(allSeries(series), ({ entity }) => (entity.kind === 'queue' ? entity.id : null));
  const consuming = edges.filter(({ kind }) => kind === 'consumes-from');
  return queues.flatMap(({ id: queueId }) => {
    const [depth, dequeued] = ['queue.depth', 'queue.dequeued'].map((name) =>
      ofQueues.get(queueId)?.find(({ metric }) => metric === name),
    );
    if (depth === undefined || dequeued === undefined) return [];
    const consumers = new Set(consuming.filter(({ to }) => to.id === queueId).map(({ from }) => from.id));
    const sinceMs = Math.max(
      nowMs - 30 * minuteMs,
      ...instances.flatMap(({ workloadId, startedAtMs }) => (consumers.has(workloadId) ? (startedAtMs ?? nowMs) : [])),
      ...events.flatMap(({ entity, observedAtMs }) => (consumers.has(entity.id) ? observedAtMs : [])),
    );
    const { atMs, values } = readSeriesWindow(series, depth.id, sinceMs, nowMs);
    const calm = Math.max(5, Math.min(...values));
    const rates = [...atMs].flatMap((toMs, i) => {
      const [fromMs = toMs, before = 0, left = 0] = [atMs[i - 1], values[i - 1], values[i]];
      const grown = left < before && left > 4 * calm ? counterIncrease(series, dequeued.id, fromMs, toMs) : null;
      // With less left than was just done, some consumer may have been idle.
      return grown && grown.increase > 0 && left > grown.increase ? (1_000 * grown.increase) / grown.overMs : [];
    });
    return rates.length < 3 ? [] : { queueId, perS: median(rates) };
  });
}
