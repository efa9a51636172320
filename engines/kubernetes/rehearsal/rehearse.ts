import { isDeepStrictEqual } from 'node:util';
import type { Condition, ObjectRef } from '../../../model/conditions/condition.ts';
import {
  type GraphRehearsal,
  graphVerdictOf,
  type RehearsedFinding,
  unknownGraphRehearsal,
} from '../../../model/patches/graph-rehearsal.ts';
import { toCachedKubeObject } from '../conditions/cached-form.ts';
import { diagnoseKubernetes } from '../conditions/diagnose.ts';
import { locateFields } from '../conditions/field-paths.ts';
import { DiagnosisGraph } from '../conditions/graph.ts';
import type { CachedKubeObject } from '../conditions/shapes.ts';
import { DiagnosisSubject } from '../conditions/subject.ts';
import {
  type DiagnosedWorkload,
  idOfObjectRef,
  isBatchWorkload,
  rolloutBlockingFields,
} from '../conditions/workloads.ts';
import { collectionsByKind } from '../state/resolve.ts';
import { changedSnapshotOf } from './changed-snapshot.ts';
import { type LatentFault, latentFaultsOf } from './latent-faults.ts';

/** The faults that the objects alone prove. All others rest on statuses, events or logs, which a copy does not renew. */
const structural = /^(reference-missing|service-misconfigured|network-policy-blocks|scaled-to-zero)$/;

const ofContainers = 'declared.spec.containers|initContainers';
const ofDemand = [`${ofContainers}.resources`, 'spec.replicas|strategy|updateStrategy|minReplicas|maxReplicas'];

/** Faults that only a change of these fields can end. */
const curingFields: Readonly<Record<string, readonly string[]>> = {
  'image-pull-failed': [
    `${ofContainers}.image|imagePullPolicy`,
    'declared.spec.imagePullSecrets|nodeSelector|affinity',
  ],
  'quota-exceeded': ofDemand,
  'pod-unschedulable': [
    ...ofDemand,
    `${ofContainers}.ports`,
    'declared.metadata.labels',
    'declared.spec.nodeSelector|affinity|tolerations|topologySpreadConstraints|schedulerName|priorityClassName|volumes|hostNetwork',
  ],
};

interface Comparison {
  readonly id: string;
  readonly changed: DiagnosisGraph;
  readonly found: readonly Condition[];
  readonly latent: readonly LatentFault[];
  changes(path: string): boolean;
}

/** Rehearses replacing an object by `whole`, which has the form that the API server returns. */
export function rehearseKubeObject(graph: DiagnosisGraph, ref: ObjectRef, whole: object): GraphRehearsal {
  return rehearseKubeChange(graph, ref, ({ metadata, status }) =>
    toCachedKubeObject(collectionsByKind.get(ref.kind)!, { ...whole, metadata, status } as CachedKubeObject),
  );
}

/** Applies a change to a copy of the cluster, and diagnoses again. The verdict is about the changed object and its readers. */
export function rehearseKubeChange(
  graph: DiagnosisGraph,
  ref: ObjectRef,
  change: (cached: CachedKubeObject) => CachedKubeObject,
): GraphRehearsal {
  const before = graph.find(ref);
  const { namespace } = ref;
  if (before === undefined || namespace === null) return unknownGraphRehearsal;
  if (!(['pods', 'services'] as const).every((name) => graph.snapshot.objects.isSynced(name, namespace)))
    return unknownGraphRehearsal;
  const after = change(before);
  const valuesAt = (object: object, path: string) => locateFields(object, path).map((one) => [one.path, one.value]);
  const changes = (path: string) => !isDeepStrictEqual(valuesAt(before, path), valuesAt(after, path));
  const id = idOfObjectRef(ref);
  const reads = (workload: DiagnosedWorkload) =>
    graph
      .once(`references ${workload.id}`, () => new DiagnosisSubject(graph, workload).references)
      .some(({ to }) => idOfObjectRef(to) === id);
  const users = graph.workloadsIn(namespace).filter((one) => one.id === id || reads(one));
  const restarted = users.filter((one) => one.id !== id || changes('declared'));
  const changed = new DiagnosisGraph(changedSnapshotOf(graph, ref, after, restarted));
  const userIds = users.map((one) => one.id);
  const [had, found] = [graph.once('conditions', () => diagnoseKubernetes(graph)), diagnoseKubernetes(changed)];
  const [hadLatent, latent] = [latentFaultsOf(graph, namespace, userIds), latentFaultsOf(changed, namespace, userIds)];
  const appeared = [
    ...found.filter(({ type, suspected }) => structural.test(type) && !suspected),
    ...latent.filter(({ summary }) => !hadLatent.some((old) => isDeepStrictEqual(old.summary, summary))),
  ].filter((one) => !had.some((old) => isSameFault(old, one)));
  const findings: RehearsedFinding[] = [
    ...new Map(appeared.map(({ key, summary }) => [key, { key, summary, fate: 'new-finding' } as const])).values(),
    ...had.map((one) => ({
      key: one.key,
      summary: one.summary,
      fate: fateOf(one, { id, changed, found, latent, changes }),
      ...(isSlowToReturn(one) && { isSlowToReturn: true as const }),
    })),
  ];
  const isDeferred = users.length > 0 && users.every((one) => isHeldBack(changed.workloads.get(one.id)!));
  const own = findings.filter(({ key, fate }) => [id, ...userIds].includes(key) || /gone|new/.test(fate));
  return { verdict: graphVerdictOf(own), findings, ...(isDeferred && { isDeferred }) };
}

const isSlowToReturn = ({ type, field, suspected }: Condition): boolean =>
  suspected ||
  /address-wrong|rbac-denied|oom-killed|evicted|throttl/.test(type) ||
  /livenessProbe/.test(field?.path ?? '');

const isSameFault = (a: LatentFault, b: LatentFault): boolean => a.key === b.key && a.type === b.type;

const isHeldBack = (after: DiagnosedWorkload): boolean =>
  isBatchWorkload(after) || rolloutBlockingFields(after.object).length > 0;

function fateOf(finding: Condition, { id, changed, found, latent, changes }: Comparison): RehearsedFinding['fate'] {
  const { type, key, field } = finding;
  if (latent.some((one) => isSameFault(one, finding))) return 'remains';
  if (!structural.test(type)) return (curingFields[type]?.some(changes) ?? true) ? 'needs-running' : 'remains';
  if (found.some((one) => isSameFault(one, finding))) return 'remains';
  // A Service's fault also vanishes from the copy if only the log of its restarted caller showed it.
  if (type !== 'reference-missing') return key === id ? 'gone' : 'needs-running';
  // Secrets are never read, so only the kubelet knew that one is missing.
  const workload = changed.workloads.get(key);
  const same = workload && new DiagnosisSubject(changed, workload).references.find(({ path }) => path === field?.path);
  if (same === undefined || changed.find(same.to) !== undefined) return 'gone';
  return same.to.name === field?.value && !changes(`${ofContainers}.env.valueFrom`) ? 'remains' : 'needs-running';
}
