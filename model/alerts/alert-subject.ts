import { type EntityNameIndex, workloadOfPod } from '../cluster/entity-names.ts';
import type { EntityKind, EntityRef } from '../entity.ts';
import { isPersonalSetting } from '../secrets/personal-fields.ts';

export type AlertLabels = Readonly<Record<string, string>>;

type Naming = readonly (readonly [label: string, kind: EntityKind])[];

/** Alert labels that name the affected entity, most specific first. The names follow the exporters' documentation. */
const direct: Naming = [
  ['queue', 'queue'],
  ['topic', 'queue'],
  ['consumergroup', 'queue'],
  ['stream_name', 'queue'],
  ['pod', 'instance'],
  ['container', 'instance'],
  ['instance_id', 'instance'],
  ['deployment', 'workload'],
  ['statefulset', 'workload'],
  ['daemonset', 'workload'],
  ['replicaset', 'workload'],
  ['job_name', 'job'],
  ['node', 'node'],
  ['nodename', 'node'],
  ['host', 'node'],
  ['workload', 'workload'],
];
/**
 * Labels of the scrape target: a process, or the node on which an exporter runs. Used only if no other label names an
 * entity.
 */
const target: Naming = [
  ['name', 'instance'],
  ['instance', 'instance'],
  ['instance', 'node'],
  ['service', 'workload'],
  ['job', 'workload'],
  ['instance', 'workload'],
];
/** Labels too common to go by, unless their value is a known queue: a Redis key, or a Celery queue. */
const queueHints: Naming = [
  ['queue_name', 'queue'],
  ['key', 'queue'],
];
/** Maps kube-state-metrics and kubelet labels to the kinds of Kubernetes object that the inventory does not list. */
const resourceKinds: AlertLabels = {
  persistentvolumeclaim: 'PersistentVolumeClaim',
  persistentvolume: 'PersistentVolume',
  horizontalpodautoscaler: 'HorizontalPodAutoscaler',
  hpa: 'HorizontalPodAutoscaler',
  poddisruptionbudget: 'PodDisruptionBudget',
  cronjob: 'CronJob',
  resourcequota: 'ResourceQuota',
};
/** Labels that give a location instead of naming an entity. */
const locationLabels = ['namespace', 'cluster', 'region', 'zone'];
/**
 * All labels that identify an entity. Labels for ReplicaSets and other resources are left out, so that silencing an
 * autoscaler does not silence its whole workload.
 */
const allNames = new Set([...direct, ...target].flatMap(([label]) => (label === 'replicaset' ? [] : label)));
/** Labels whose values are unique only within a Kubernetes namespace. */
const namespaced = new Set(
  'pod container deployment statefulset daemonset replicaset job_name workload service job'.split(' '),
);

/** Host, container and pod names have at most 253 characters, so longer label values are ignored. */
const idLengthMax = 255;

export interface AlertSubject {
  readonly entity: EntityRef;
  /** The label that names the entity. */
  readonly label: string;
  /** Whether any integration reports the entity. */
  readonly isKnown: boolean;
}

/** Whether the labels only identify entities, and do not select a particular alert. */
export function areEntityLabels(labels: AlertLabels): boolean {
  const names = Object.keys(labels).filter((name) => !locationLabels.includes(name));
  return names.length > 0 && names.every((name) => allNames.has(name));
}

/**
 * Finds the entity that an alert is about, from its labels. Prefers entities in the inventory, then the most specific
 * label. Null if the alert is about the whole cluster.
 */
export function alertSubjectOf(given: AlertLabels, names: EntityNameIndex): AlertSubject | null {
  const labels = asExported(given);
  const subject =
    subjectsBy(queueHints, labels, names).find(({ isKnown }) => isKnown) ?? labelledSubject(labels, names);
  if (subject === null) return null;
  // The labels of a scrape target name the exporter, but the alert is about the program that it watches.
  const isTarget = ['pod', 'instance', 'service', 'job'].includes(subject.label);
  const isScraped = labels.job !== undefined && !isKubeState(labels) && !/kubelet|cadvisor/.test(labels.job);
  return { ...subject, entity: (isTarget && isScraped && names.watchedBy(subject.entity)) || subject.entity };
}

function labelledSubject(labels: AlertLabels, names: EntityNameIndex): AlertSubject | null {
  const host = hostOfExporter(labels, names);
  if (host !== null) return host;
  const named = subjectsBy(direct, labels, names);
  const pod = named.find(({ label }) => label === 'pod');
  // Ignore the `container` label if there is a `pod` label, because container names are only unique within a pod.
  const others = named.filter(({ label }) => label !== 'pod' && (label !== 'container' || pod === undefined));
  const resource = resourceOf(labels, names);
  if (resource !== null) return resource;
  // If the labels name a Deployment or Job, ignore the node label: it only says where the exporter runs.
  const hasObject = others.some(
    ({ label, entity }) => label !== 'workload' && ['workload', 'job'].includes(entity.kind),
  );
  const objects = others.filter(({ entity }) => !hasObject || entity.kind !== 'node');
  if (pod === undefined) return best(objects.length > 0 ? objects : subjectsBy(target, labels, names));
  if (isExportersPod(labels)) {
    if (objects.length > 0) return best(objects);
    // The `pod` label names the kube-state-metrics pod itself, not the alert's subject, so treat the alert as
    // cluster-wide.
    if (!pod.isKnown && labels.instance !== undefined && isKubeState(labels)) return null;
  }
  const foreign = objects.find((one) => one.isKnown && pod.isKnown && isOutside(pod.entity, one.entity, names));
  return (
    foreign ?? workloadOfUnknownPod(pod, names) ?? best(named.filter((one) => one === pod || objects.includes(one)))
  );
}

/** An alert can begin to fire after its pod has been replaced. It then shows a fault of the pod's workload. */
function workloadOfUnknownPod({ entity, label, isKnown }: AlertSubject, names: EntityNameIndex): AlertSubject | null {
  const workload = isKnown ? null : names.find('workload', workloadOfPod(entity.id));
  return workload && { entity: workload, label, isKnown: true };
}

const best = (subjects: readonly AlertSubject[]): AlertSubject | null =>
  subjects.find((one) => one.isKnown) ?? subjects[0] ?? null;

/**
 * Restores an exporter's original labels. Without `honor_labels`, Prometheus renames a label to `exported_*` if the
 * scrape target has a label of the same name.
 */
function asExported(given: AlertLabels): AlertLabels {
  const usable = Object.entries(given).filter(([, value]) => value !== '' && value.length <= idLengthMax);
  const exported = usable.flatMap(([name, value]) => (name.startsWith('exported_') ? [[name.slice(9), value]] : []));
  const isRelayed = ['namespace', 'job', 'instance'].some((name) => given[`exported_${name}`]);
  const ofTarget = ['pod', 'container', 'node', 'instance', 'service'];
  return Object.fromEntries([...usable.filter(([name]) => !isRelayed || !ofTarget.includes(name)), ...exported]);
}

function subjectsBy(naming: Naming, labels: AlertLabels, names: EntityNameIndex): AlertSubject[] {
  return naming.flatMap(([label, kind]): AlertSubject | [] => {
    const value = label === 'replicaset' ? labels[label]?.replace(/-[a-z0-9]+$/, '') : labels[label];
    if (value === undefined) return [];
    const namespace = namespaced.has(label) ? labels.namespace : undefined;
    // If no job has this name, try a workload. Without the Kubernetes integration, a Job's pods are known only as a
    // workload.
    const entity =
      names.find(kind, value, namespace) ?? (kind === 'job' ? names.find('workload', value, namespace) : null);
    if (entity !== null) return { entity, label, isKnown: true };
    // The name of an entity is shown everywhere, and `name` may be a customer's.
    if (isPersonalSetting(label, value)) return [];
    return { entity: { kind, id: namespace === undefined ? value : `${namespace}/${value}` }, label, isKnown: false };
  });
}

/**
 * Finds the subject of an alert about a Kubernetes resource. For a PVC, that is the pod that mounts it; for an HPA or
 * PDB, the workload of the same name. Otherwise it is the resource itself.
 */
function resourceOf(labels: AlertLabels, names: EntityNameIndex): AlertSubject | null {
  const label = Object.keys(resourceKinds).find((one) => labels[one] !== undefined);
  if (label === undefined) return null;
  const name = labels[label]!;
  const { namespace, scaletargetref_name: scaled, job_name: job, pod } = labels;
  const found = (kind: EntityKind, one: string | undefined) => (one ? names.find(kind, one, namespace) : null);
  let owner: EntityRef | null = null;
  if (label === 'persistentvolumeclaim')
    owner = names.mounting(name, namespace) ?? (isExportersPod(labels) ? null : found('instance', pod));
  else if (label === 'cronjob') owner = found('job', job);
  else if (label !== 'persistentvolume' && label !== 'resourcequota')
    owner = found('workload', scaled ?? name) ?? found('workload', name.replace(/^keda-hpa-|-(hpa|pdb)$/, ''));
  if (owner !== null) return { entity: owner, label, isKnown: true };
  const path = [resourceKinds[label], label === 'persistentvolume' ? undefined : namespace, name];
  return { entity: { kind: 'resource', id: path.filter(Boolean).join('/') }, label, isKnown: false };
}

/**
 * For an alert on node-exporter metrics, returns the host as the subject instead of the exporter's pod. Null for other
 * alerts.
 */
function hostOfExporter(labels: AlertLabels, names: EntityNameIndex): AlertSubject | null {
  const { job = '', service = '', instance, pod, namespace } = labels;
  const isHostSeries = /node[-_]?exporter/.test(`${job} ${service}`) || (labels.mountpoint && labels.fstype);
  const label = ['node', 'nodename', 'instance', 'pod'].find((one) => labels[one] !== undefined);
  if (!isHostSeries || label === undefined || (instance === undefined && pod === undefined)) return null;
  for (const one of ['node', 'nodename', 'instance']) {
    const entity = labels[one] === undefined ? null : names.find('node', labels[one]);
    if (entity !== null) return { entity, label: one, isKnown: true };
  }
  const exporter = pod === undefined ? names.find('instance', instance!) : names.find('instance', pod, namespace);
  const nodeId = exporter === null ? null : names.instance(exporter.id)?.nodeId;
  if (nodeId) return { entity: { kind: 'node', id: nodeId }, label, isKnown: true };
  return label === 'pod' ? null : { entity: { kind: 'node', id: labels[label]! }, label, isKnown: false };
}

const kubeState = /kube-state-metrics|\bksm\b/;
const isKubeState = ({ job = '', service = '' }: AlertLabels) => kubeState.test(`${job} ${service}`);

/**
 * True if the `pod` label names the scraped exporter instead of the alert's subject. A `uid` label rules this out:
 * kube-state-metrics adds it to series about a pod.
 */
function isExportersPod(labels: AlertLabels): boolean {
  const { job, pod = '', container = '', uid } = labels;
  if (uid !== undefined) return false;
  if (kubeState.test(`${pod} ${container}`)) return true;
  return job !== undefined && !isKubeState(labels) && /exporter/.test(job) && /exporter/.test(pod);
}

/**
 * True if the pod does not belong to the given workload or node. The pod is then only an exporter that reports on that
 * entity.
 */
function isOutside(pod: EntityRef, { kind, id }: EntityRef, names: EntityNameIndex): boolean {
  const { workloadId, nodeId } = names.instance(pod.id) ?? {};
  return kind === 'workload' ? workloadId !== id : kind === 'node' && Boolean(nodeId) && nodeId !== id;
}
