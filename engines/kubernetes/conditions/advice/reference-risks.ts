import { isDeepStrictEqual } from 'node:util';
import type { ObjectRef } from '../../../../model/conditions/condition.ts';
import { phrase } from '../../../../model/messages/language.ts';
import { type Statement, templated } from '../../../../model/statement.ts';
import { kubeCollections } from '../../collections.ts';
import { objectRefOf } from '../../objects.ts';
import { formatObjectRef } from '../cause.ts';
import { firstValueAtFieldPath } from '../field-paths.ts';
import type { DiagnosisGraph } from '../graph.ts';
import { danglingReferenceCause, type ObjectReference, objectReferencesOf } from '../references.ts';
import { serviceRoutingResources } from '../routes.ts';
import { isAuxiliaryPort, serviceBackendsOf } from '../services.ts';
import type { DiagnosedService } from '../shapes.ts';
import { DiagnosisSubject } from '../subject.ts';
import { declaredPodSpecOf, idOfObjectRef, podSpecPathOf } from '../workloads.ts';
import type { ChangedCopy } from './changed-copy.ts';
import { hasWritableVolume } from './workload-risks.ts';

/** A changed reference must resolve, and must not take an object that belongs to something else. */
export function referenceRisk({ graph, change: { object }, workload, before, after }: ChangedCopy): Statement | null {
  const specPath = workload ? podSpecPathOf(workload) : null;
  const referencesIn = (root: object) =>
    objectReferencesOf(object, specPath === null ? root : firstValueAtFieldPath(root, specPath), specPath);
  const had = referencesIn(before);
  const added = referencesIn(after).find((one) => !had.some((old) => isDeepStrictEqual(old, one)));
  if (added === undefined) return null;
  const { to } = added;
  if (danglingReferenceCause(graph, added) !== null || graph.find(to)?.metadata.deletionTimestamp)
    return templated(phrase('a reference to {0} would not resolve either'), formatObjectRef(to));
  // Another key or port of the same object takes nothing from its other users.
  if (had.some((old) => old.path === added.path && isDeepStrictEqual(old.to, to))) return null;
  // Classes, nodes and Gateways are meant to be shared.
  if (to.namespace === null || to.kind === 'Gateway') return null;
  const users = to.kind === 'Service' ? (['ingresses', 'configmaps'] as const) : (['jobs', 'cronjobs'] as const);
  if (!users.every((name) => graph.snapshot.objects.isSynced(name, to.namespace)))
    return templated(phrase('its effect on {0} cannot be checked'), formatObjectRef(to));
  const isMountedAlready = to.kind === 'PersistentVolumeClaim' && had.some((one) => isDeepStrictEqual(one.to, to));
  const other = isMountedAlready
    ? object
    : usersOf(graph, to).find((one) => idOfObjectRef(one) !== idOfObjectRef(object));
  return other ? usedBy(to, other) : null;
}

const usedBy = (object: ObjectRef, user: ObjectRef): Statement =>
  templated(phrase('{0} is used by {1}'), formatObjectRef(object), formatObjectRef(user));

function usersOf(graph: DiagnosisGraph, object: ObjectRef): ObjectRef[] {
  const namespace = object.namespace!;
  const references = graph.once(`references into ${namespace}`, () =>
    Map.groupBy(referencesInto(graph, namespace), ({ to }) => idOfObjectRef(to)),
  );
  return (references.get(idOfObjectRef(object)) ?? []).map(({ from }) => from);
}

function referencesInto(graph: DiagnosisGraph, namespace: string): Pick<ObjectReference, 'from' | 'to'>[] {
  const ofObjects = [...serviceRoutingResources, 'horizontalpodautoscalers' as const].flatMap((name) =>
    graph.all(name, namespace).flatMap((one) => objectReferencesOf(objectRefOf(kubeCollections[name].kind, one), one)),
  );
  const ofWorkloads = graph.workloadsIn(namespace).flatMap((workload) => {
    const specs = [...new Set([null, ...workload.pods].map((pod) => declaredPodSpecOf(workload, pod)))];
    const maps = new DiagnosisSubject(graph, workload).configMaps.map(({ map }) => map);
    const called = [...specs, ...maps].flatMap(({ addresses }) => addresses.map(({ host }) => host.split('.')[0]!));
    return [
      ...specs.flatMap(({ spec }) => objectReferencesOf(workload.ref, spec, 'spec')),
      ...called.map((name) => ({ from: workload.ref, to: { kind: 'Service', namespace, name } })),
    ];
  });
  return [...ofObjects, ...ofWorkloads];
}

/** A changed Service must reach one workload that is meant to get its traffic, on a port that is meant for it. */
export function serviceRisk({ graph, change: { object }, before, after }: ChangedCopy): Statement | null {
  if (object.kind !== 'Service' || isDeepStrictEqual(before.spec, after.spec)) return null;
  const [was, is] = [before.spec, after.spec] as [DiagnosedService['spec'], DiagnosedService['spec']];
  const backends = graph.selected(object.namespace!, is.selector ?? {});
  if (backends.length !== 1) return templated(phrase('the Service would select {0} workloads'), backends.length);
  const { workload, pods } = backends[0]!;
  const isReselected = !isDeepStrictEqual(was.selector, is.selector);
  const declared = declaredPodSpecOf(workload).spec.containers.flatMap(({ ports = [] }) => ports);
  for (const [index, { name, port, targetPort = port }] of (is.ports ?? []).entries()) {
    if (!isReselected && targetPort === was.ports?.[index]?.targetPort) continue;
    const reached = declared.find((one) => one.name === targetPort || one.containerPort === targetPort);
    if (reached === undefined && typeof targetPort === 'string')
      return templated(
        phrase('a reference to {0} would not resolve either'),
        templated(phrase('port {0}'), targetPort),
      );
    if (isAuxiliaryPort(reached?.name) && !isAuxiliaryPort(name))
      return templated(phrase('it would send the traffic to the port {0}'), reached!.name!);
  }
  if (!isReselected) return null;
  // A label such as `role: primary` matches no pod during a failover. Without it, writes would reach the replicas.
  const isWidened = Object.keys(was.selector ?? {}).some((key) => is.selector?.[key] === undefined);
  if (isWidened && pods.length > 1 && hasWritableVolume(workload))
    return templated(
      phrase('it would send the traffic to every replica of {0}, which holds data'),
      formatObjectRef(workload.ref),
    );
  const other = graph
    .all<DiagnosedService>('services', object.namespace)
    .find((one) => serviceBackendsOf(graph, one).some((backend) => backend.workload === workload));
  return other && workload.ref.name !== object.name ? usedBy(workload.ref, objectRefOf('Service', other)) : null;
}
