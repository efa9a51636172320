import { workloadOfPod } from '../../model/cluster/entity-names.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import { hasSameItems } from '../../model/collections/same-data.ts';
import { entityKey } from '../../model/entity.ts';
import type {
  ClusterNode,
  EntityIdentity,
  Instance,
  InventoryPart,
  Workload,
  WorkloadRole,
} from '../../model/inventory.ts';
import { workloadRoles } from '../../model/inventory.ts';
import { brokerConditionsFromSeries } from './broker-conditions.ts';
import { defaultZoneId, hostsByInstanceLabel, nodeAliasesFromSeries, nodesFromSeries } from './hosts.ts';
import { desiredReplicasFromSeries, podsFromSeries } from './pods.ts';
import { jobsFromSeries, queuesFromSeries, replicaGroupsFromSeries } from './replicated.ts';
import { type MetricMappingRule, recordingRuleNames, rulesPreferringRecordedSeries } from './rules.ts';
import type { PrometheusLabels } from './series.ts';
import {
  containerEntityOf,
  hostOfAddress,
  podIdOf,
  type SeriesEntityLookups,
  scrapeTargetEntityOf,
} from './series-entities.ts';
import { type LabeledPoint, lastScrapeName, recentHistoryMarkerName, type SeriesSnapshot } from './series-snapshot.ts';
import { type ScrapeTarget, scrapeTargetsIn } from './targets.ts';

/** The inventory derived from Prometheus series, with the lookups that map series labels to entities. */
export interface PrometheusSnapshot {
  readonly part: InventoryPart;
  readonly names: SeriesEntityLookups;
  /** The rules that map this server's series to the agent's metrics. */
  readonly rules: readonly MetricMappingRule[];
  /** All scrape targets, up or down. */
  readonly targets: ReadonlySet<string>;
  /** Whether the server's last scrape of each target succeeded. */
  readonly scrapes: readonly LabeledPoint[];
  /** Whether the server has samples from 2 min ago. */
  readonly hasRecentHistory: boolean;
}

/**
 * Builds the inventory from Prometheus series. Hosts come from node-exporter, pods and controllers from
 * kube-state-metrics, and containers from cAdvisor. Any other scrape target becomes an instance, with its job as the
 * workload.
 */
export function buildPrometheusSnapshot(series: SeriesSnapshot): PrometheusSnapshot {
  const targets = scrapeTargetsIn(series);
  const hosts = hostsByInstanceLabel(series, targets);
  const pods = podsFromSeries(series);
  const cpuLimits = new Map(pods.flatMap(({ id, cpuLimitCores: cores }) => (cores === null ? [] : [[id, cores]])));
  const names: SeriesEntityLookups = {
    hosts,
    shared: sharedNames(series, targets),
    pods: podAddresses(series),
    cpuLimits,
  };
  const nodes = nodesFromSeries(series, hosts, targets);
  const locateNode = createNodeLocator(hosts, nodes);
  const found = [
    ...containersIn(series, names, locateNode),
    ...targets.flatMap((target) =>
      hosts.has(target.labels.instance ?? '') ? [] : targetInstanceOf(target, names, locateNode),
    ),
  ];
  const instances = new Map(pods.map((pod) => [pod.id, pod]));
  for (const { instance } of found) if (!instances.has(instance.id)) instances.set(instance.id, instance);
  const zones = new Set(nodes.map(({ zoneId }) => zoneId));
  const listed = [...instances.values()];
  const others = [...hosts.values(), ...podIdentities(series)];
  const ofFound = found.map(({ thing }) => thing);
  // Without pods, and with an instance for each, no two of them are the same entity.
  const areDistinct = others.length === hosts.size && pods.length === 0 && listed.length === found.length;
  const identities = areDistinct ? mergeIdentities(others).concat(ofFound) : mergeIdentities(others.concat(ofFound));
  const conditions = brokerConditionsFromSeries(series, names);
  return {
    part: {
      ...(conditions.length > 0 && { conditions }),
      sites: [{ id: defaultZoneId, kind: 'core' }],
      zones: [...zones].map((id) => ({ id, siteId: defaultZoneId })),
      nodes,
      workloads: workloadsOf(listed, desiredReplicasFromSeries(series)),
      instances: listed,
      identities: identities.concat(nodeAliasesFromSeries(series, hosts)),
      replicaGroups: replicaGroupsFromSeries(series, names, instances),
      queues: queuesFromSeries(series),
      jobs: jobsFromSeries(series, names, instances),
    },
    names,
    rules: rulesPreferringRecordedSeries(
      new Set(recordingRuleNames.filter((name) => coversAllHosts(series.get(name), hosts))),
    ),
    targets: new Set(targets.map(({ labels }) => `${labels.job} ${labels.instance}`)),
    scrapes: series.get(lastScrapeName) ?? [],
    hasRecentHistory: series.has(recentHistoryMarkerName),
  };
}

/**
 * True if a recording rule has a series for every host. Otherwise the rule is not used, because the remaining hosts
 * would get no samples.
 */
function coversAllHosts(recorded: readonly LabeledPoint[] = [], hosts: SeriesEntityLookups['hosts']): boolean {
  const covered = new Set(recorded.map(({ labels }) => labels.instance ?? ''));
  return hosts.size > 0 && [...hosts.keys()].every((instance) => covered.has(instance));
}

interface DiscoveredInstance {
  readonly thing: EntityIdentity;
  readonly instance: Instance;
}

/** Container names and target addresses that are not unique, and so cannot serve as ids alone. */
function sharedNames(series: SeriesSnapshot, targets: readonly ScrapeTarget[]): Set<string> {
  const by = new Map<string, string>();
  const shared = new Set<string>();
  const use = (name = '', owner = '') => {
    if (name !== '' && (by.get(name) ?? owner) !== owner) shared.add(name);
    by.set(name, owner);
  };
  for (const { labels } of series.get('container_start_time_seconds') ?? []) use(labels.name, labels.instance);
  for (const { labels } of targets) use(labels.instance, labels.job);
  return shared;
}

/** Maps pod IPs to pods. Excludes host-network pods, which share their host's address. */
function podAddresses(series: SeriesSnapshot): Map<string, string> {
  return new Map(
    (series.get('kube_pod_info') ?? []).flatMap(({ labels }) => {
      const { pod_ip: address = '', host_ip: host } = labels;
      const pod = podIdOf(labels);
      return address === '' || address === host || pod === null ? [] : [[address, pod] as const];
    }),
  );
}

function podIdentities(series: SeriesSnapshot): EntityIdentity[] {
  return (series.get('kube_pod_info') ?? []).flatMap(({ labels }) => {
    const id = podIdOf(labels);
    if (id === null || labels.uid === undefined) return [];
    return { entity: { kind: 'instance', id }, attributes: { 'k8s.pod.uid': labels.uid } };
  });
}

/** An unchanged container keeps its entity object from scrape to scrape. */
const keyOfEntity = memoizeWeak(entityKey);

function mergeIdentities(identities: readonly EntityIdentity[]): EntityIdentity[] {
  const known = new Map<string, EntityIdentity>();
  for (const identity of identities) {
    const { entity, attributes } = identity;
    const key = keyOfEntity(entity);
    const before = known.get(key);
    known.set(key, before === undefined ? identity : { entity, attributes: { ...attributes, ...before.attributes } });
  }
  return [...known.values()];
}

/** It has every field, because V8 stores those that a copy adds outside the object. */
const instanceDefaults: Instance = {
  id: '',
  state: 'running',
  ready: null,
  startedAtMs: null,
  restarts: 0,
  exits: [],
  networkAttached: true,
  cpuLimitCores: null,
  memoryLimitBytes: null,
  version: null,
  labels: {},
  name: '',
  workloadId: '',
  nodeId: null,
  generation: '',
};

const limitsById = memoizeWeak(
  (limits: readonly LabeledPoint[]) => new Map(limits.map(({ labels, value }) => [labels.id, value])),
);

/** Builds an instance for each container that cAdvisor reports. cAdvisor reports only running containers. */
function containersIn(
  series: SeriesSnapshot,
  names: SeriesEntityLookups,
  locateNode: NodeLocator,
): DiscoveredInstance[] {
  const started = series.get('container_start_time_seconds') ?? [];
  const limits = series.get('container_spec_memory_limit_bytes') ?? [];
  const containers = started.map(({ labels, value }, index): DiscoveredInstance | null => {
    // Both metrics nearly always list the containers in the same order.
    const beside = limits[index];
    const limit = beside && beside.labels.id === labels.id ? beside.value : (limitsById(limits).get(labels.id) ?? 0);
    const nodeId = locateNode(labels)?.id ?? null;
    const isShared = names.shared.size > 0 && names.shared.has(labels.name ?? '');
    const last = containerCache.get(labels);
    if (
      last?.startedS === value &&
      last.limit === limit &&
      last.isShared === isShared &&
      last.instance.nodeId === nodeId
    )
      return last;
    const identity = containerEntityOf(labels, names);
    if (identity === null || !identity.isWhole) return null;
    const { entity, attributes } = identity;
    const { id } = entity;
    const instance = {
      ...instanceDefaults,
      id,
      name: labels.name || id,
      workloadId: workloadOfContainer(labels, id),
      nodeId,
      generation: labels.id ?? id,
      startedAtMs: 1_000 * value,
      // For a container without a memory limit, cAdvisor reports 0 or a huge number.
      memoryLimitBytes: limit > 0 && limit < 2 ** 60 ? limit : null,
      labels: homeostatLabels(labels),
    };
    const found = { thing: { entity, attributes }, instance, startedS: value, limit, isShared };
    containerCache.set(labels, found);
    return found;
  });
  return containers.filter((one) => one !== null);
}

/**
 * Reuses a container's instance object while the container is unchanged, so that data derived from the object need not
 * be recomputed. The key is the series' labels object, which stays the same across scrapes.
 */
const containerCache = new WeakMap<
  PrometheusLabels,
  DiscoveredInstance & { startedS: number; limit: number; isShared: boolean }
>();

/**
 * Builds an instance for a scrape target that is not a host. Its state is inferred from whether the scrape succeeds.
 */
function targetInstanceOf(
  { labels, state }: ScrapeTarget,
  names: SeriesEntityLookups,
  locateNode: NodeLocator,
): DiscoveredInstance | [] {
  const identity = scrapeTargetEntityOf(labels, names);
  if (identity === null) return [];
  const { id } = identity.entity;
  const node = locateNode(labels);
  const isUnseen = state === 'hangs' && node?.state === 'unknown';
  const instance: Instance = {
    ...instanceDefaults,
    id,
    name: id,
    workloadId: podIdOf(labels) === id ? workloadOfPod(id) : (labels.job ?? id),
    nodeId: node?.id ?? null,
    generation: id,
    state: isUnseen ? 'unknown' : state === 'refuses' ? 'stopped' : 'running',
    ready: state === 'answers',
  };
  return { thing: { entity: identity.entity, attributes: identity.attributes }, instance };
}

/** Finds the node on which a series was measured. */
type NodeLocator = (labels: PrometheusLabels) => ClusterNode | undefined;

/** Locates a series by its `node` label, or else by the address of its scrape target. */
export function createNodeLocator(hosts: SeriesEntityLookups['hosts'], nodes: readonly ClusterNode[]): NodeLocator {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const byAddress = new Map([...hosts].map(([instance, { entity }]) => [hostOfAddress(instance), entity.id]));
  return ({ node, instance = '' }) =>
    byId.size === 0 ? undefined : byId.get(node ?? byAddress.get(hostOfAddress(instance)) ?? '');
}

// cAdvisor exports container labels with this prefix, and replaces invalid characters with `_`.
const containerLabelPrefix = 'container_label_';
const homeostatLabelPrefix = `${containerLabelPrefix}homeostat_`;
const workloadLabel = `${homeostatLabelPrefix}workload`;

function homeostatLabels(labels: PrometheusLabels): PrometheusLabels {
  const own = Object.entries(labels).filter(([name]) => name.startsWith(homeostatLabelPrefix));
  return Object.fromEntries(
    own.map(([name, value]) => [`homeostat.${name.slice(homeostatLabelPrefix.length)}`, value]),
  );
}

/**
 * Picks a container's workload as the container engine integration does: the `homeostat.workload` label, else the
 * Compose service, else the container's own id.
 */
export function workloadOfContainer(labels: PrometheusLabels, id: string): string {
  if (podIdOf(labels) === id) return workloadOfPod(id);
  const labelled = labels[workloadLabel];
  if (labelled) return labelled;
  const composed = (what: string) =>
    Object.entries(labels).find(
      ([name]) => name.startsWith(containerLabelPrefix) && name.endsWith(`_compose_${what}`),
    )?.[1];
  const [project, service] = [composed('project'), composed('service')];
  return project && service ? `${project}-${service}` : id;
}

/** The workload that was last built from a list of instances, by the first of them. */
const workloadCache = new WeakMap<
  Instance,
  { readonly members: readonly Instance[]; readonly declared: number | undefined; readonly workload: Workload }
>();

function workloadsOf(instances: readonly Instance[], declared: ReadonlyMap<string, number>): Workload[] {
  const byWorkload = Map.groupBy(instances, ({ workloadId }) => workloadId);
  const ids = new Set([...declared.keys(), ...byWorkload.keys()]);
  return [...ids].map((id) => workloadOf(id, byWorkload.get(id) ?? [], declared.get(id)));
}

function workloadOf(id: string, members: readonly Instance[], declared: number | undefined): Workload {
  const [first] = members;
  const last = first && workloadCache.get(first);
  if (last !== undefined && last.declared === declared && hasSameItems(last.members, members)) return last.workload;
  const labelOf = (name: string) => members.find(({ labels }) => labels[name])?.labels[name];
  const roleLabel = labelOf('homeostat.role');
  const role = workloadRoles.find((known): known is WorkloadRole => known === roleLabel) ?? 'worker';
  const wanted = Number(labelOf('homeostat.desired'));
  const desired = declared ?? (Number.isInteger(wanted) ? wanted : members.length);
  const workload = { id, role, desired, version: null, previousVersion: null, labels: {} };
  if (first !== undefined) workloadCache.set(first, { members, declared, workload });
  return workload;
}
