import type { Condition } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { kubeCollections } from '../collections.ts';
import { formatObjectRef } from '../conditions/cause.ts';
import { formatValueOnOneLine, locateFields } from '../conditions/field-paths.ts';
import type { DiagnosisGraph } from '../conditions/graph.ts';
import { isLargeEnough, matchingNodes, nodesOfVolumes, usableNodes } from '../conditions/node-fit.ts';
import { danglingReferenceCause, objectReferencesOf } from '../conditions/references.ts';
import { serviceRoutingResources } from '../conditions/routes.ts';
import { serviceBackendsOf } from '../conditions/services.ts';
import type { ContainerSpec, DiagnosedService, PodSpec } from '../conditions/shapes.ts';
import { type DiagnosedWorkload, declaredPodSpecOf, idOfObjectRef } from '../conditions/workloads.ts';
import { objectRefOf } from '../objects.ts';
import { parseQuantity } from '../quantity.ts';

export type LatentFault = Pick<Condition, 'key' | 'type' | 'summary'>;
type Fault = Omit<LatentFault, 'key'>;

/**
 * The faults that follow from the specs of a namespace alone. The diagnosis reports them only once a pod or a caller
 * fails, which never happens on a copy.
 */
export function latentFaultsOf(
  graph: DiagnosisGraph,
  namespace: string,
  workloadIds: readonly string[],
): LatentFault[] {
  const ofWorkloads = workloadIds.flatMap((key) =>
    templateFaults(graph, graph.workloads.get(key)!).map((fault) => ({ ...fault, key })),
  );
  const ofRoutes = serviceRoutingResources
    .flatMap((name) =>
      graph
        .all(name, namespace)
        .flatMap((one) => objectReferencesOf(objectRefOf(kubeCollections[name].kind, one), one)),
    )
    .flatMap((one) => (one.to.kind === 'Service' && danglingReferenceCause(graph, one)) || [])
    .map(({ type, object, summary }) => ({ type, summary, key: idOfObjectRef(object) }));
  const ofServices = graph.all<DiagnosedService>('services', namespace).flatMap((service) => {
    const { selector, type } = service.spec;
    if (type === 'ExternalName' || serviceBackendsOf(graph, service).length > 0) return [];
    const object = objectRefOf('Service', service);
    const summary = templated(
      phrase('{0} has no endpoints: its selector {1} matches no pod'),
      formatObjectRef(object),
      formatValueOnOneLine(selector ?? {}),
    );
    return { type: 'service-misconfigured', key: idOfObjectRef(object), summary };
  });
  return [...ofWorkloads, ...ofRoutes, ...ofServices];
}

function templateFaults(graph: DiagnosisGraph, workload: DiagnosedWorkload): Fault[] {
  const { spec } = declaredPodSpecOf(workload);
  const name = formatObjectRef(workload.ref);
  const usable = usableNodes(graph, spec).filter((node) => isLargeEnough(node, spec));
  // A DaemonSet's pods get more tolerations than its template has.
  const hasNode =
    graph.all('nodes').length === 0 ||
    (workload.ref.kind === 'DaemonSet' ? matchingNodes(graph, spec) : nodesOfVolumes(graph, workload.ref, spec, usable))
      .length > 0;
  return [
    ...objectReferencesOf(workload.ref, spec, 'spec').flatMap((one) => danglingReferenceCause(graph, one) ?? []),
    ...(hasNode
      ? []
      : [{ type: 'pod-unschedulable', summary: templated(phrase('No known node can run the pods of {0}'), name) }]),
    ...spec.containers.flatMap(undeclaredProbePorts).map((port) => ({
      type: 'probe-failing',
      summary: templated(phrase('A probe of {0} names the port {1}, which its container does not declare'), name, port),
    })),
    ...exceededLimitRanges(graph, workload, spec).map((range) => ({
      type: 'admission-refused',
      summary: templated(phrase('{0} would refuse the changed pods'), range),
    })),
  ];
}

const undeclaredProbePorts = (container: ContainerSpec): string[] =>
  locateFields(container, 'readinessProbe|livenessProbe|startupProbe.httpGet|tcpSocket.port').flatMap(({ value }) =>
    typeof value === 'string' && !container.ports?.some(({ name }) => name === value) ? value : [],
  );

function exceededLimitRanges(graph: DiagnosisGraph, { ref }: DiagnosedWorkload, spec: PodSpec): string[] {
  const amounts = (root: unknown, path: string) =>
    locateFields(root, path).flatMap(({ value }) => parseQuantity(value as string) ?? []);
  const isExceeded = (range: object) =>
    ['cpu', 'memory'].some(
      (resource) =>
        Math.max(...amounts(spec, `containers|initContainers.resources.limits|requests.${resource}`)) >
        Math.min(...amounts(range, `spec.limits.max.${resource}`)),
    );
  return graph
    .all('limitranges', ref.namespace)
    .filter(isExceeded)
    .map((one) => formatObjectRef(objectRefOf('LimitRange', one)));
}
