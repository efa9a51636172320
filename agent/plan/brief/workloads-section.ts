import { isDataStore, workloadHoldsData } from '../../../model/cluster/stored-data.ts';
import { type ClusterNode, type Instance, isInstanceReady, type Workload } from '../../../model/inventory.ts';
import { outsideHostsOf } from '../../analyze/services/outside-hosts.ts';
import { calleesOf, exportedBy, workloadRef } from '../../analyze/services/service-graph.ts';
import { findSeries } from '../../monitor/series-store.ts';
import { ago, figure, isMeasured, listed, seriesShift, shift } from './figures.ts';
import type { BriefScope, Fact } from './scope.ts';
import { isBystander } from './subjects.ts';
import { describeOddReplica, describeUsage } from './usage.ts';

const mebibyte = 2 ** 20;

/** One line for each workload, and more for its replicas and nodes if those stand out. */
export function workloadsSection(scope: BriefScope): Fact[] {
  const { workloads, instancesOfWorkload } = scope.topology;
  const monitoring = scope.workloadIds.filter((id) => isBystander(scope.topology, scope.incident, id));
  const described = scope.workloadIds.flatMap((id, place) => {
    const workload = workloads.get(id);
    if (workload === undefined || monitoring.includes(id)) return [];
    const replicas = instancesOfWorkload.get(id) ?? [];
    const usage = describeUsage(scope, id, replicas);
    const main = { place, text: [describeWorkload(scope, workload, replicas), usage].filter(Boolean).join(' | ') };
    const odd = describeOddReplica(scope, id, replicas);
    return {
      main,
      more: [...describeReplicas(scope, replicas), ...(odd ? [odd] : [])].map((text) => ({ text, place })),
    };
  });
  // The details of the most relevant workloads matter more than the last workloads do.
  const [first, rest] = [described.slice(0, 5), described.slice(5)];
  return [
    ...first.flatMap(({ main, more }) => [main, ...more]),
    ...nodeFacts(scope).map((text) => ({ text, place: scope.workloadIds.length })),
    ...rest.flatMap(({ main, more }) => [main, ...more]),
    ...(monitoring.length > 0
      ? [{ text: `ready, and part of the monitoring or the cluster: ${monitoring.join(', ')}`, place: Infinity }]
      : []),
  ];
}

function describeWorkload(scope: BriefScope, workload: Workload, replicas: readonly Instance[]): string {
  const { id, desired, version, rollout, pending, autoscaler, missingReferences = [] } = workload;
  const [{ cpuLimitCores = null, memoryLimitBytes = null } = {}] = [
    ...replicas.filter((replica) => replica.version === version),
    ...replicas,
    ...(workload.containers ?? []),
  ];
  const limits = [
    cpuLimitCores !== null && `${figure(1_000 * cpuLimitCores)}m`,
    memoryLimitBytes !== null && `${figure(memoryLimitBytes / mebibyte)} MiB`,
  ].filter(Boolean);
  const readable = (ids: readonly string[]) => ids.filter((other) => scope.mayRead(workloadRef(other)));
  const [callees, exported] = [calleesOf(scope.topology, id), readable(exportedBy(scope.topology, id))];
  const outside = scope.mayInspect ? outsideHostsOf(scope, id).map((host) => scope.quote(host, 70)) : [];
  const hidden = callees.length - readable(callees).length;
  const used = [...readable(callees), ...(hidden > 0 ? [`${hidden} of other teams`] : [])];
  const parts = [
    `${replicas.filter(isInstanceReady).length} of ${desired} ready${replicas.length === 0 ? ', NO REPLICA EXISTS' : ''}`,
    version !== null && scope.quote(version.slice(version.lastIndexOf('/') + 1), 50),
    rollout && `rollout ${rollout}`,
    pending && `cannot create replicas (${pending.reason}) ${scope.quote(pending.detail ?? '', 140)}`,
    missingReferences.length > 0 &&
      `lacks ${listed(
        missingReferences.map(({ to }) => scope.quote(to, 80)),
        2,
      )}`,
    autoscaler && `autoscaled ${autoscaler.floor} to ${autoscaler.ceiling}`,
    limits.length > 0 && `limits ${limits.join(' ')}`,
    isDataStore(workload) ? 'a data store' : workloadHoldsData(workload) && 'holds data on a volume',
    workload.keepsDataInMemory && 'a restart may lose its data',
    workload.isSingleton && 'must run only once',
    used.length > 0 && `uses ${listed(used, 6)}`,
    outside.length > 0 && `its settings name ${listed(outside, 4)}, which the agent does not watch`,
    exported.length > 0 && `exports the metrics of ${listed(exported, 2)}`,
  ];
  return `${id}: ${parts.filter(Boolean).join('; ')}`;
}

/** The replicas that are not ready, or have started or exited since the baseline. Those in the same state share a line. */
function describeReplicas(scope: BriefScope, replicas: readonly Instance[]): string[] {
  const isRecent = (atMs: number | null | undefined) => (atMs ?? 0) > scope.before.toMs;
  const notable = replicas
    .filter((one) => !isInstanceReady(one) || isRecent(one.startedAtMs) || isRecent(one.exits.at(-1)?.atMs))
    .sort((a, b) => Number(isInstanceReady(a)) - Number(isInstanceReady(b)));
  const groups = Map.groupBy(notable, (one) => `${stateOf(one)} ${one.exits.at(-1)?.code} ${one.version}`);
  const hasVersions = new Set(replicas.map(({ version }) => version)).size > 1;
  return [...groups.values()].slice(0, 3).flatMap((alike) => {
    const [first] = alike;
    if (first === undefined) return [];
    const { restarts, startedAtMs, pending, version } = first;
    const exit = first.exits.at(-1);
    const how = exit?.wasRequested ? ', on request' : exit?.reason === 'exited' ? '' : `, ${exit?.reason}`;
    const parts = [
      stateOf(first),
      pending && `waits for: ${pending.reason} ${scope.quote(pending.detail ?? '', 160)}`,
      hasVersions && version !== null && `version ${scope.quote(version, 50)}`,
      startedAtMs !== null && isRecent(startedAtMs) && `started ${ago(scope, startedAtMs)}`,
      restarts > 0 && `${restarts} restarts`,
      exit && `last exit ${ago(scope, exit.atMs)} (code ${exit.code ?? '?'}${how})`,
    ];
    return `${listed(
      alike.map(({ id }) => id),
      3,
    )}: ${parts.filter(Boolean).join(', ')}`;
  });
}

function stateOf({ state, ready, networkAttached, stoppedBy, unreadyByDesign }: Instance): string {
  const health = ready === false && state === 'running' && (unreadyByDesign ? 'standby' : 'FAILS ITS HEALTH CHECK');
  const parts = [
    state === 'running' ? state : state.toUpperCase(),
    stoppedBy && `by ${stoppedBy === 'operator' ? 'a person' : 'a failure'}`,
    health && `but ${health}`,
    !networkAttached && state === 'running' && 'but DETACHED FROM ITS NETWORK',
  ];
  return parts.filter(Boolean).join(' ');
}

/** The nodes of these workloads that are unhealthy, or that the incident is about. */
function nodeFacts(scope: BriefScope): string[] {
  const isNotable = ({ id, state, cordoned, shortOf }: ClusterNode) =>
    (state !== 'ready' && state !== 'parked') || cordoned || shortOf !== undefined || id === scope.incident?.entity.id;
  return scope.topology.inventory.nodes
    .filter((node) => isNotable(node) && scope.concerns({ kind: 'node', id: node.id }))
    .slice(0, 4)
    .map(({ id, state, cordoned, shortOf, memoryBytes, diskBytes }) => {
      const usage = (label: string, metric: string, capacity: number | null) => {
        const series = findSeries(scope.monitor.series, { kind: 'node', id }, metric);
        const values = series === null ? null : seriesShift(scope, series);
        return capacity && values && isMeasured(values) && `${label} ${shift(values, ' %', 100 / capacity)}`;
      };
      const hosted = scope.topology.instancesOfNode
        .get(id)
        ?.filter((one) => scope.workloadIds.includes(one.workloadId));
      const parts = [
        state,
        cordoned && 'cordoned',
        shortOf && `short of ${shortOf.join(' and ')}`,
        usage('cpu', 'cpu.utilization', 1),
        usage('memory', 'memory.usage', memoryBytes),
        usage('disk', 'disk.usage', diskBytes),
        hosted?.length &&
          `runs ${listed(
            hosted.map((one) => one.id),
            4,
          )}`,
      ];
      return `node ${id}: ${parts.filter(Boolean).join(', ')}`;
    });
}
