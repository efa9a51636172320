import type { Identity, Node } from '../../model/inventory.ts';
import type { Moment, Said } from './moment.ts';
import type { Labels } from './series.ts';
import type { Target } from './targets.ts';
import { addressed, hostPart, podOf } from './things.ts';

/** Hosts that node-exporters measure, by the label `instance` of those. */
export function hostsByInstance(moment: Moment, targets: readonly Target[]): Map<string, Identity> {
  const infos = new Map(
    moment.get('node_uname_info')?.map(({ labels }) => [labels.instance ?? '', labels.nodename ?? ''] as const),
  );
  const jobs = new Set(moment.get('node_uname_info')?.map(({ labels }) => labels.job));
  // One that is silent is known by its like.
  for (const { labels } of targets)
    if (jobs.has(labels.job) && !infos.has(labels.instance ?? '')) infos.set(labels.instance ?? '', '');
  const called = Map.groupBy(infos, ([, name]) => name);
  const kubeNodeOf = kubeNodeFinder(moment);
  const exporters = new Map(
    [...targets, ...(moment.get('node_uname_info') ?? [])].map(({ labels }) => [labels.instance ?? '', labels]),
  );
  return new Map(
    [...infos].map(([instance, name]) => {
      const address = hostPart(instance);
      // Machines that came with one name and never got another are told apart by their addresses.
      const ownName = called.get(name)!.length === 1 ? name : '';
      const kubeName = kubeNodeOf(exporters.get(instance) ?? {}, ownName);
      const id = kubeName ?? (ownName || address);
      // The Kubernetes engine knows a node by its node name alone.
      const hostName = kubeName ?? name;
      const attributes = { ...(hostName === '' ? {} : { 'host.name': hostName }), ...addressed(address) };
      return [instance, { entity: { kind: 'node', id }, attributes }];
    }),
  );
}

/** Finds the Kubernetes node on which a node-exporter runs. On EKS and AKS its name is not the host name. */
function kubeNodeFinder(moment: Moment): (exporter: Labels, hostName: string) => string | undefined {
  const infos = (moment.get('kube_node_info') ?? []).map(({ labels }) => labels);
  const by = (keyOf: (labels: Labels) => string | undefined) => {
    const groups = Map.groupBy(infos, keyOf);
    return (key: string | undefined) => {
      const [node, ...others] = new Set(key ? groups.get(key)?.map(nodeOf) : []);
      return others.length === 0 ? node : undefined;
    };
  };
  const shortName = (name: string) => name.toLowerCase().split('.')[0];
  const [byName, byAddress] = [by(nodeOf), by(({ internal_ip }) => internal_ip)];
  const byShortName = by((labels) => shortName(nodeOf(labels)));
  const pods = new Map(moment.get('kube_pod_info')?.map(({ labels }) => [podOf(labels), nodeOf(labels)]));
  return (exporter, hostName) => {
    const address = hostPart(exporter.instance ?? '');
    const known = byName(exporter.node) ?? byAddress(address) ?? byName(address) ?? byName(pods.get(podOf(exporter)));
    // `db.a.example` is not `db.b.example`: only a host name without a domain is completed.
    return known ?? byName(hostName.toLowerCase()) ?? byShortName(hostName.toLowerCase());
  };
}

/** Further names of nodes: the address of those without an exporter, and a host name that is not the node name. */
export function otherNodeNames(moment: Moment, hosts: ReadonlyMap<string, Identity>): Identity[] {
  const measured = new Set([...hosts.values()].map(({ entity }) => entity.id));
  const unmeasured = (moment.get('kube_node_info') ?? []).flatMap(({ labels }): Identity | [] => {
    const id = nodeOf(labels);
    const attributes = { 'host.name': id, ...(labels.internal_ip ? addressed(labels.internal_ip) : {}) };
    return measured.has(id) ? [] : { entity: { kind: 'node', id }, attributes };
  });
  const renamed = (moment.get('node_uname_info') ?? []).flatMap(({ labels: { instance = '', nodename } }) => {
    const host = hosts.get(instance);
    const isOther = host !== undefined && nodename && nodename !== host.attributes['host.name'];
    return isOther ? { entity: host.entity, attributes: { 'host.name': nodename } } : [];
  });
  return [...new Map([...unmeasured, ...renamed].map((one) => [one.entity.id, one])).values()];
}

/** Number of processors, which node-exporter tells only by what each of them does. */
export const hostCores = 'node_cpus';
/** What is asked of hosts to know them, beside their processors. */
export const hostFacts = [
  'node_uname_info',
  'node_memory_MemTotal_bytes',
  'node_boot_time_seconds',
  'node_filesystem_size_bytes',
  hostCores,
];

/** Where no label `zone` says otherwise. */
export const noZone = 'default';

/** Every host once, as node-exporters and Kubernetes tell of it. */
export function nodesIn(moment: Moment, hosts: ReadonlyMap<string, Identity>, targets: readonly Target[]): Node[] {
  const states = new Map(targets.map(({ labels, state }) => [labels.instance ?? '', state]));
  const facts = Map.groupBy(
    hostFacts.flatMap((name) => moment.get(name) ?? []),
    ({ labels }) => labels.instance ?? '',
  );
  const nodes = new Map(
    [...hosts].map(
      ([
        instance,
        {
          entity: { id },
        },
      ]) => {
        return [id, toNode(id, facts.get(instance) ?? [], states.get(instance))];
      },
    ),
  );
  for (const node of kubeNodes(moment)) {
    const { state, cordoned } = node;
    const measured = nodes.get(node.id);
    nodes.set(node.id, measured === undefined ? node : { ...measured, state, cordoned });
  }
  return [...nodes.values()];
}

function toNode(id: string, facts: readonly Said[], exporter: Target['state'] | undefined): Node {
  const value = (name: string) => facts.find(({ labels }) => labels.__name__ === name)?.value;
  const bootS = value('node_boot_time_seconds');
  const sizes = facts.filter(({ labels }) => labels.__name__ === 'node_filesystem_size_bytes');
  const byMount = new Map(sizes.map(({ labels, value: bytes }) => [labels.mountpoint ?? '/', bytes]));
  const volumes = [...byMount].map(([mount, bytes]) => ({ id: mount, bytes }));
  return {
    id,
    zoneId: zoneOf(facts[0]?.labels),
    // Who refuses is there: only its exporter is not.
    state: exporter === 'hangs' ? 'unknown' : 'ready',
    cordoned: false,
    cpuCores: value(hostCores) ?? 0,
    memoryBytes: value('node_memory_MemTotal_bytes') ?? 0,
    diskBytes: volumes.find((volume) => volume.id === '/')?.bytes ?? null,
    volumes: volumes.filter((volume) => volume.id !== '/'),
    ...(bootS === undefined ? {} : { upSinceMs: Math.round(1_000 * bootS) }),
    labels: {},
  };
}

/** What Kubernetes says of its nodes goes before what an exporter lets us guess. */
function kubeNodes(moment: Moment): Node[] {
  const ready = new Set(
    moment
      .get('kube_node_status_condition')
      ?.flatMap(({ labels }) => (labels.condition === 'Ready' && labels.status === 'true' ? nodeOf(labels) : [])),
  );
  const cordoned = new Set(moment.get('kube_node_spec_unschedulable')?.map(({ labels }) => nodeOf(labels)));
  const capacity = Map.groupBy(moment.get('kube_node_status_capacity') ?? [], ({ labels }) => nodeOf(labels));
  return (moment.get('kube_node_info') ?? []).map(({ labels }) => {
    const id = nodeOf(labels);
    const size = (resource: string) => capacity.get(id)?.find((one) => one.labels.resource === resource)?.value;
    return {
      id,
      zoneId: zoneOf(labels),
      state: ready.has(id) ? 'ready' : 'not-ready',
      cordoned: cordoned.has(id),
      cpuCores: size('cpu') ?? 0,
      memoryBytes: size('memory') ?? 0,
      diskBytes: null,
      labels: {},
    };
  });
}

const nodeOf = (labels: Labels): string => labels.exported_node ?? labels.node ?? '';
const zoneOf = (labels: Labels | undefined): string => labels?.zone ?? noZone;
