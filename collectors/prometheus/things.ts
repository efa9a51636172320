import type { Identity } from '../../model/inventory.ts';
import type { Labels } from './series.ts';

/** What a series tells of: under a name of the server's own, and by what its owner may know it. */
export interface Thing extends Identity {
  /** Whether the series tells of all of it, or of one of its containers. */
  readonly isWhole: boolean;
}

/** What cannot be seen in the labels of one series alone. */
export interface Names {
  /** Hosts by the label `instance` of who measures them. */
  readonly hosts: ReadonlyMap<string, Identity>;
  /** Names of containers, and addresses of targets, that several have. */
  readonly shared: ReadonlySet<string>;
  /** Pods by their address. */
  readonly pods: ReadonlyMap<string, string>;
  /** CPU limits of pods in cores, from kube-state-metrics. */
  readonly cpuLimits?: ReadonlyMap<string, number>;
}

// Control groups as the kubelet and container engines name them, with either driver:
// `/kubepods/burstable/pod0d1b…/c0ffee…` or `/kubepods.slice/…-pod0d1b_….slice/cri-containerd-c0ffee….scope`.
const podPath = /pod([0-9a-f]{8}(?:[-_][0-9a-f]{4}){3}[-_][0-9a-f]{12})(?:\.slice)?(\/.+)?$/;
const containerPath = /\b([0-9a-f]{64})(?:\.scope)?$/;

/** The pod or container of a series of cAdvisor; null where it tells of neither. */
export function containerOf(labels: Labels, { shared }: Names): Thing | null {
  const { id: path = '', name = '', instance = '' } = labels;
  const [, pod, inner] = podPath.exec(path) ?? [];
  if (pod !== undefined) {
    const uid = pod.replaceAll('_', '-');
    return { ...thing('instance', podOf(labels) ?? uid, { 'k8s.pod.uid': uid }), isWhole: inner === undefined };
  }
  const id = containerPath.exec(path)?.[1];
  const attributes = id === undefined ? {} : { 'container.id': id };
  if (name === '') return id === undefined ? null : thing('instance', id, attributes);
  return thing('instance', shared.has(name) ? `${hostPart(instance)}/${name}` : name, attributes);
}

/**
 * The pod that a series names. Where an exporter tells of pods and is in one itself, the server puts `exported_` before
 * what the exporter says.
 */
export function podOf(labels: Labels): string | null {
  const { exported_namespace: namespace = labels.namespace, exported_pod: pod = labels.pod } = labels;
  return namespace && pod ? `${namespace}/${pod}` : null;
}

/** Who serves a series: a pod, or whatever process answers at that address. */
export function servedBy(labels: Labels, { shared, pods }: Names): Thing | null {
  const { job = '', instance = '' } = labels;
  if (instance === '') return null;
  const address = hostPart(instance);
  const pod = (labels.namespace && labels.pod && `${labels.namespace}/${labels.pod}`) || pods.get(address);
  if (pod !== undefined) return thing('instance', pod, {});
  return thing('instance', shared.has(instance) ? `${job}/${instance}` : instance, addressed(address));
}

/** The host of a series of node-exporter, by the address at which that is asked. */
export function hostOf({ instance = '' }: Labels, { hosts }: Names): Thing | null {
  if (instance === '') return null;
  const host = hosts.get(instance);
  return host === undefined ? thing('node', instance, addressed(hostPart(instance))) : { ...host, isWhole: true };
}

/** A topic, or a group of those who read some. */
export function queueOf(name: string | undefined): Thing | null {
  return name ? thing('queue', name, {}) : null;
}

/** What stands for the server's own host names no host to others. */
const ownHost = /^(localhost|127\..*|::1)$/;

export function addressed(address: string): Identity['attributes'] {
  return ownHost.test(address) ? {} : { 'server.address': address };
}

/** `10.0.0.1` of `10.0.0.1:9100`. */
export function hostPart(instance: string): string {
  return /^(?:\w+:\/\/)?\[?(.+?)\]?(?::\d+)?$/.exec(instance)?.[1] ?? instance;
}

function thing(kind: 'instance' | 'node' | 'queue', id: string, attributes: Identity['attributes']): Thing {
  return { entity: { kind, id }, attributes, isWhole: true };
}
