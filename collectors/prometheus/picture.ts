import { entityKey } from '../../model/entity.ts';
import type { Identity, Instance, InventoryPart, Node, Workload, WorkloadRole } from '../../model/inventory.ts';
import { workloadRoles } from '../../model/inventory.ts';
import { hostsByInstance, nodesIn, noZone, otherNodeNames } from './hosts.ts';
import { type Moment, remembered, type Said } from './moment.ts';
import { declaredIn, podsIn } from './pods.ts';
import { jobsIn, queuesIn, replicaGroupsIn } from './replicated.ts';
import { type Rule, recordedNames, rulesWith } from './rules.ts';
import type { Labels } from './series.ts';
import { type Target, targetsIn } from './targets.ts';
import { containerOf, hostPart, type Names, podOf, servedBy } from './things.ts';

/** What there is, as a server tells it, and the names under which its series speak of that. */
export interface Picture {
  readonly part: InventoryPart;
  readonly names: Names;
  /** What its metrics are read by. */
  readonly rules: readonly Rule[];
  /** Whom the server asks, whether they answer or not. */
  readonly targets: ReadonlySet<string>;
  /** Whether the server knows how it was two minutes ago. */
  readonly isRemembered: boolean;
}

/**
 * Finds what there is: hosts by their node-exporters, pods and those who keep them by kube-state-metrics, containers by
 * cAdvisor, and every other process that the server asks for metrics. A job is a workload, a target an instance.
 */
export function pictureOf(moment: Moment): Picture {
  const targets = targetsIn(moment);
  const hosts = hostsByInstance(moment, targets);
  const pods = podsIn(moment);
  const cpuLimits = new Map(pods.flatMap(({ id, cpuLimitCores: cores }) => (cores === null ? [] : [[id, cores]])));
  const names: Names = { hosts, shared: sharedNames(moment, targets), pods: podAddresses(moment), cpuLimits };
  const nodes = nodesIn(moment, hosts, targets);
  const placeOf = placesBy(hosts, nodes);
  const found = [
    ...containersIn(moment, names, placeOf),
    ...targets.flatMap((target) => (hosts.has(target.labels.instance ?? '') ? [] : served(target, names, placeOf))),
  ];
  const instances = new Map(pods.map((pod) => [pod.id, pod]));
  for (const { instance } of found) if (!instances.has(instance.id)) instances.set(instance.id, instance);
  const zones = new Set(nodes.map(({ zoneId }) => zoneId));
  const identities = [...hosts.values(), ...podIdentities(moment), ...found.map(({ thing }) => thing)];
  return {
    part: {
      sites: [{ id: noZone, kind: 'core' }],
      zones: [...zones].map((id) => ({ id, siteId: noZone })),
      nodes,
      workloads: workloadsOf([...instances.values()], declaredIn(moment)),
      instances: [...instances.values()],
      identities: [...oncePerThing(identities), ...otherNodeNames(moment, hosts)],
      replicaGroups: replicaGroupsIn(moment, names, instances),
      queues: queuesIn(moment),
      jobs: jobsIn(moment, names, instances),
    },
    names,
    rules: rulesWith(new Set(recordedNames.filter((name) => isOfAll(moment.get(name), hosts)))),
    targets: new Set(targets.map(({ labels }) => `${labels.job} ${labels.instance}`)),
    isRemembered: moment.has(remembered),
  };
}

/** Recorded of some hosts only, it would hide the others. */
function isOfAll(recorded: readonly Said[] = [], hosts: Names['hosts']): boolean {
  const told = new Set(recorded.map(({ labels }) => labels.instance ?? ''));
  return hosts.size > 0 && [...hosts.keys()].every((instance) => told.has(instance));
}

interface Found {
  readonly thing: Identity;
  readonly instance: Instance;
}

/** What several call by one name cannot go by that name alone. */
function sharedNames(moment: Moment, targets: readonly Target[]): Set<string> {
  const claims = [
    ...(moment.get('container_start_time_seconds') ?? []).map(({ labels }) => [labels.name, labels.instance]),
    ...targets.map(({ labels }) => [labels.instance, labels.job]),
  ];
  const by = new Map<string, string>();
  const shared = new Set<string>();
  for (const [name = '', who = ''] of claims) {
    if (name !== '' && (by.get(name) ?? who) !== who) shared.add(name);
    by.set(name, who);
  }
  return shared;
}

/** Those on the network of their host have its address, which is not theirs alone. */
function podAddresses(moment: Moment): Map<string, string> {
  return new Map(
    (moment.get('kube_pod_info') ?? []).flatMap(({ labels }) => {
      const { pod_ip: address = '', host_ip: host } = labels;
      const pod = podOf(labels);
      return address === '' || address === host || pod === null ? [] : [[address, pod] as const];
    }),
  );
}

function podIdentities(moment: Moment): Identity[] {
  return (moment.get('kube_pod_info') ?? []).flatMap(({ labels }) => {
    const id = podOf(labels);
    if (id === null || labels.uid === undefined) return [];
    return { entity: { kind: 'instance', id }, attributes: { 'k8s.pod.uid': labels.uid } };
  });
}

function oncePerThing(identities: readonly Identity[]): Identity[] {
  const known = new Map<string, Identity>();
  for (const identity of identities) {
    const { entity, attributes } = identity;
    const key = entityKey(entity);
    const before = known.get(key);
    known.set(key, before === undefined ? identity : { entity, attributes: { ...attributes, ...before.attributes } });
  }
  return [...known.values()];
}

const plain: Omit<Instance, 'id' | 'name' | 'workloadId' | 'nodeId' | 'generation'> = {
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
};

/** cAdvisor lists what runs, and nothing else. */
function containersIn(moment: Moment, names: Names, placeOf: PlaceOf): Found[] {
  const limits = new Map(
    moment.get('container_spec_memory_limit_bytes')?.map(({ labels, value }) => [labels.id, value]),
  );
  const started = moment.get('container_start_time_seconds') ?? [];
  return started.flatMap(({ labels, value }): Found | [] => {
    const limit = limits.get(labels.id) ?? 0;
    const nodeId = placeOf(labels)?.id ?? null;
    const isShared = names.shared.has(labels.name ?? '');
    const last = lastFound.get(labels);
    if (
      last?.startedS === value &&
      last.limit === limit &&
      last.isShared === isShared &&
      last.instance.nodeId === nodeId
    )
      return last;
    const thing = containerOf(labels, names);
    if (thing === null || !thing.isWhole) return [];
    const { entity, attributes } = thing;
    const { id } = entity;
    const instance = {
      ...plain,
      id,
      name: labels.name || id,
      workloadId: workloadOfContainer(labels, id),
      nodeId,
      generation: labels.id ?? id,
      startedAtMs: 1_000 * value,
      // Without a limit it is 0, or the largest number of pages that there is.
      memoryLimitBytes: limit > 0 && limit < 2 ** 60 ? limit : null,
      labels: ownLabels(labels),
    };
    const found = { thing: { entity, attributes }, instance, startedS: value, limit, isShared };
    lastFound.set(labels, found);
    return found;
  });
}

/** A scraped series keeps its labels object. Its container stays the same object too, which spares all that is derived from it. */
const lastFound = new WeakMap<Labels, Found & { startedS: number; limit: number; isShared: boolean }>();

/** A process that the server asks for metrics: all that is known of it is whether it answers. */
function served({ labels, state }: Target, names: Names, placeOf: PlaceOf): Found | [] {
  const thing = servedBy(labels, names);
  if (thing === null) return [];
  const { id } = thing.entity;
  const node = placeOf(labels);
  const isUnseen = state === 'hangs' && node?.state === 'unknown';
  const instance: Instance = {
    ...plain,
    id,
    name: id,
    workloadId: podOf(labels) === id ? workloadOfPod(id) : (labels.job ?? id),
    nodeId: node?.id ?? null,
    generation: id,
    state: isUnseen ? 'unknown' : state === 'refuses' ? 'stopped' : 'running',
    ready: state === 'answers',
  };
  return { thing: { entity: thing.entity, attributes: thing.attributes }, instance };
}

/** Where a series was measured. */
type PlaceOf = (labels: Labels) => Node | undefined;

/** The host that Kubernetes names, or that has the address at which it was asked. */
export function placesBy(hosts: Names['hosts'], nodes: readonly Node[]): PlaceOf {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const byAddress = new Map([...hosts].map(([instance, { entity }]) => [hostPart(instance), entity.id]));
  return ({ node, instance = '' }) =>
    byId.size === 0 ? undefined : byId.get(node ?? byAddress.get(hostPart(instance)) ?? '');
}

// cAdvisor gives the labels of containers with this before their names, and `_` for what a name may not hold.
const ofContainer = 'container_label_';
const ownLabel = `${ofContainer}homeostat_`;

function ownLabels(labels: Labels): Labels {
  const own = Object.entries(labels).filter(([name]) => name.startsWith(ownLabel));
  return Object.fromEntries(own.map(([name, value]) => [`homeostat.${name.slice(ownLabel.length)}`, value]));
}

/** As the engine itself would group them: by our label, by the service of a Compose file, else each alone. */
function workloadOfContainer(labels: Labels, id: string): string {
  if (podOf(labels) === id) return workloadOfPod(id);
  const composed = (what: string) =>
    Object.entries(labels).find(([name]) => name.startsWith(ofContainer) && name.endsWith(`_compose_${what}`))?.[1];
  const [project, service] = [composed('project'), composed('service')];
  return labels[`${ownLabel}workload`] || (project && service ? `${project}-${service}` : id);
}

/** `shop/cart` of `shop/cart-7d9f8c6b5-x2x4z` and of `shop/cart-0`, where nobody tells who keeps it. */
function workloadOfPod(id: string): string {
  return id.replace(/(-[a-z0-9]{6,10})?-[a-z0-9]{5}$|-\d+$/, '');
}

function workloadsOf(instances: readonly Instance[], declared: ReadonlyMap<string, number>): Workload[] {
  const members = Map.groupBy(instances, ({ workloadId }) => workloadId);
  return [...new Set([...declared.keys(), ...members.keys()])].map((id) => {
    const own = members.get(id) ?? [];
    const said = (label: string) => own.find(({ labels }) => labels[label])?.labels[label];
    const saidRole = said('homeostat.role');
    const role = workloadRoles.find((one): one is WorkloadRole => one === saidRole) ?? 'worker';
    const wanted = Number(said('homeostat.desired'));
    const desired = declared.get(id) ?? (Number.isInteger(wanted) ? wanted : own.length);
    return { id, role, desired, version: null, previousVersion: null, labels: {} };
  });
}
