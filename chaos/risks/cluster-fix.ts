import { workloadHoldsData } from '../../model/cluster/stored-data.ts';
import { t } from '../../model/messages/language.ts';
import type { ClusterSpec, WorkloadSpec } from '../../sim/cluster/spec.ts';
import { decisiveAssumptions, scopeOf } from './blind-spots.ts';
import { type Amounts, formsQuorum, withMoreReplicas, withMovedInstances } from './cluster-changes.ts';
import { instanceCount, nodesIn, withWorkloads } from './cluster-graph.ts';
import { type Experiment, targetsOf } from './experiments.ts';
import { holds, type Player, play } from './player.ts';

/** A change, and what a run with it lost. */
export interface Fix {
  readonly advice: string;
  readonly lostMs: number;
}

interface Remedy {
  /** The largest amount to try for a workload; 0 if the remedy is not for it. */
  most(workload: WorkloadSpec): number;
  build(amounts: Amounts): ClusterSpec;
  text(workload: WorkloadSpec, amount: number): string;
}

/** Bounds the search, in runs times instances. When it runs out, the change works but may not be the smallest. */
const searchBudget = 4_000;

const holdsData = ({ dataStore, role, volume }: WorkloadSpec) =>
  workloadHoldsData({
    role,
    dataVolumes: volume === undefined ? [] : ['data'],
    ...(dataStore && { isDataStore: true }),
  });

/** The cheapest first: a setting, another placement, more replicas. */
function remediesFor(player: Player, experiment: Experiment, cluster: ClusterSpec): Remedy[] {
  const targets = targetsOf(experiment);
  const lostNodes = new Set(targets.flatMap((target) => [...nodesIn(cluster, target)]));
  const lostOf = ({ instances = [] }: WorkloadSpec) =>
    instances.filter(
      ({ id, node }) => lostNodes.has(node) || targets.some((target) => target.kind === 'instance' && target.id === id),
    ).length;
  const { needed, hit } = scopeOf(player, experiment);
  const growth = Math.ceil(experiment.params?.factor ?? 0);
  const carriesLoad = ({ id }: WorkloadSpec) => needed.has(id) || hit.some((workload) => workload.id === id);
  const place = targets.map(({ id }) => id).join(', ');
  const restart: Remedy = {
    most: (workload) => Number(lostNodes.size === 0 && lostOf(workload) > 0 && workload.restart !== 'always'),
    build: (amounts) => withWorkloads(cluster, ({ id }) => Boolean(amounts.get(id)) && { restart: 'always' }),
    text: ({ id }) => t`give ${id} a restart policy`,
  };
  const enlargePools: Remedy = {
    most: (workload) =>
      carriesLoad(workload) && workload.calls?.some(({ pool }) => pool !== undefined) ? Math.max(1, growth) : 0,
    build: (amounts) =>
      withWorkloads(cluster, ({ id, calls }) => ({
        calls: calls?.map((call) => ({ ...call, pool: call.pool && call.pool * (1 + (amounts.get(id) ?? 0)) })),
      })),
    text: ({ id }, amount) => t`make the connection pools of ${id} ${amount + 1} times as large`,
  };
  const crowded = new Set(
    cluster.workloads
      .filter((workload) => lostNodes.size > 0 && lostOf(workload) > 1 && formsQuorum(cluster, workload))
      .map(({ id }) => id),
  );
  const spread: Remedy = {
    // Moving all of them would only move the risk.
    most: (workload) => {
      if (crowded.has(workload.id)) return lostOf(workload) - 1;
      return lostNodes.size > 0 && workload.volume !== 'local' ? Math.floor(lostOf(workload) / 2) : 0;
    },
    build: (amounts) => withMovedInstances(cluster, amounts, targets),
    text: ({ id }, amount) =>
      crowded.has(id)
        ? t`move ${amount} of ${id} off ${place}, keeping the members apart`
        : t`move ${amount} of ${id} off ${place}`,
  };
  const replicate: Omit<Remedy, 'build'> = {
    most: (workload) => 2 * lostOf(workload) + (carriesLoad(workload) ? growth * workload.replicas : 0),
    text: (workload, amount) => {
      const { id, replicas, maxReplicas } = workload;
      if (maxReplicas && replicas + amount > maxReplicas)
        return t`scale ${id} from ${replicas} to ${replicas + amount}, and raise its autoscaler's maximum of ${maxReplicas}`;
      return holdsData(workload)
        ? t`replicate ${id} to ${replicas + amount} instances with failover`
        : t`scale ${id} from ${replicas} to ${replicas + amount}`;
    },
  };
  // A larger quorum would still have too many members in one place.
  const spreadAndReplicate: Remedy = {
    most: (workload) => (crowded.has(workload.id) ? spread : replicate).most(workload),
    build: (amounts) => {
      const { moved, added } = Object.groupBy(amounts, ([id]) => (crowded.has(id) ? 'moved' : 'added'));
      return withMoreReplicas(spread.build(new Map(moved)), new Map(added), targets);
    },
    text: (workload, amount) => (crowded.has(workload.id) ? spread : replicate).text(workload, amount),
  };
  return [restart, enlargePools, morePartitions(cluster), spread, spreadAndReplicate];
}

/** For consumers that outnumber their partitions, so that some are idle. */
function morePartitions(cluster: ClusterSpec): Remedy {
  const partitionsOf = ({ consumes, replicas }: WorkloadSpec) =>
    cluster.queues.find(({ id, isShared }) => id === consumes && !isShared)?.partitions ?? replicas;
  return {
    most: (workload) => workload.replicas - partitionsOf(workload),
    build: (amounts) => ({
      ...cluster,
      queues: cluster.queues.map((queue) => {
        const added = cluster.workloads.map(({ id, consumes }) => (consumes === queue.id && amounts.get(id)) || 0);
        return { ...queue, partitions: queue.partitions + Math.max(...added) };
      }),
    }),
    text: (workload, amount) => t`give ${workload.consumes} ${partitionsOf(workload) + amount} partitions`,
  };
}

/** The smallest change found with which the fault breaks no SLO, even without the agent. */
export function findClusterFix(player: Player, experiment: Experiment, cluster: ClusterSpec): Fix | null {
  // In the simulation added replicas would stay well, but what hangs all the others would hang them too.
  if (experiment.workloadId !== undefined) return null;
  for (const remedy of remediesFor(player, experiment, cluster)) {
    // Data stores come first, so that they are the first to be left out.
    const workloads = cluster.workloads
      .filter((workload) => remedy.most(workload) > 0)
      .toSorted((a, b) => Number(holdsData(b)) - Number(holdsData(a)));
    if (workloads.length === 0) continue;
    let [budget, lostMs] = [searchBudget, 0];
    const amounts = leastAmounts(
      new Map(workloads.map((workload) => [workload.id, remedy.most(workload)])),
      (tried) => {
        if (budget <= 0) return false;
        budget -= Math.min(instanceCount(cluster), searchBudget / 20);
        const played = play(player, experiment, remedy.build(tried));
        if (holds(played)) lostMs = played.lostMs;
        return holds(played);
      },
    );
    if (amounts === null) continue;
    const changed = remedy.build(amounts);
    const nodes = changed.nodes.length - cluster.nodes.length;
    const isElsewhere = instanceCount(changed) > instanceCount(cluster) && nodesIn(cluster, experiment.target).size > 0;
    const steps = [
      ...(changed.zones.length > cluster.zones.length ? [t`use ${changed.zones.length} zones`] : []),
      ...(nodes === 0 ? [] : [nodes === 1 ? t`add a node` : t`add ${nodes} nodes`]),
      ...workloads
        .filter(({ id }) => amounts.get(id))
        .map((workload) => remedy.text(workload, amounts.get(workload.id) ?? 0)),
      ...(isElsewhere ? [t`place the new instances outside ${experiment.target.id}`] : []),
    ];
    const advice = t`Fix: ${steps.join('; ')}.`;
    const restsOn = decisiveAssumptions(player, experiment, changed);
    return { advice: restsOn === null ? advice : t`${advice} That depends on assumed values: ${restsOn}.`, lostMs };
  }
  return null;
}

/** Leaves out workloads by halves, and bisects the amount of each that is needed. Returns the last amounts that worked. */
function leastAmounts(most: Amounts, works: (amounts: Amounts) => boolean): Amounts | null {
  if (!works(most)) return null;
  let best = most;
  const lower = (ids: readonly string[], amount: number) => {
    const tried = new Map([...best, ...ids.map((id) => [id, amount] as const)]);
    if ([...tried.values()].some(Boolean) && works(tried)) best = tried;
    return best === tried;
  };
  const leaveOut = (ids: readonly string[]) => {
    if (lower(ids, 0) || ids.length === 1) return;
    leaveOut(ids.slice(0, ids.length >> 1));
    leaveOut(ids.slice(ids.length >> 1));
  };
  leaveOut([...most.keys()]);
  for (const [id, amount] of best)
    for (let [low, high] = [0, amount]; high - low > 1;) {
      const middle = (low + high) >> 1;
      if (lower([id], middle)) high = middle;
      else low = middle;
    }
  return best;
}
