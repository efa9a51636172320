import { closestMatch } from '../../../config/closest-match.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { kubeControllerRefOf, objectRefOf } from '../objects.ts';
import { serverlessLookup } from '../serverless/serverless.ts';
import { correctSpellingOf } from './advice/misspelling.ts';
import {
  causeConfidenceByEvidence,
  formatNameList,
  formatObjectRef,
  type KubeCause,
  kubectlCommand,
  kubectlPatchFix,
  kubectlTarget,
  relevantFieldFix,
} from './cause.ts';
import { firstValueAtFieldPath, formatValueOnOneLine, locateFields } from './field-paths.ts';
import type { DiagnosisGraph } from './graph.ts';
import type { ContainerSpec, DiagnosedService, KubeLabels, ServicePort } from './shapes.ts';
import { DiagnosisSubject } from './subject.ts';
import {
  type DiagnosedWorkload,
  declaredPodSpecOf,
  desiredPodCountOf,
  isBatchWorkload,
  isPodLive,
  isPodReady,
  podLabelsOf,
  resourceEntityOf,
  workloadEntitiesOf,
} from './workloads.ts';

export const serviceBackendsOf = (graph: DiagnosisGraph, { metadata, spec }: DiagnosedService) =>
  graph.once(`backends ${metadata.uid}`, () =>
    spec.type === 'ExternalName' ? [] : graph.selected(metadata.namespace!, spec.selector ?? {}),
  );

/**
 * What is known about the traffic to a Service.
 * - `none`: no traffic is known, so only an obvious misconfiguration is reported.
 * - `routed`: an Ingress, route or webhook sends requests to it.
 * - `failing`: a caller's requests to it fail.
 */
export type ServiceTrafficEvidence = 'none' | 'routed' | 'failing';

/** Why a Service reaches no backend, if the Service or a replica count is at fault. */
export function diagnoseKubeService(
  graph: DiagnosisGraph,
  service: DiagnosedService,
  demand: ServiceTrafficEvidence,
  port: number | string | null = null,
): KubeCause | null {
  const { spec } = service;
  if (spec.type === 'ExternalName') return null;
  if (Object.keys(spec.selector ?? {}).length === 0) return demand === 'none' ? null : withoutEndpoints(graph, service);
  const backends = serviceBackendsOf(graph, service);
  if (backends.length === 0) return selectorCause(graph, service, demand);
  if (backends.every(({ workload }) => desiredPodCountOf(workload) === 0 && !isBatchWorkload(workload)))
    return demand === 'none' ? null : zeroCause(graph, service, backends[0]!.workload, demand);
  const used = (spec.ports ?? []).filter((one) => port === null || one.port === port || one.name === port);
  const causes = backends.flatMap(({ workload, pods }) =>
    pods.some(isPodReady) ? used.flatMap((one) => portCause(graph, service, one, workload, demand) ?? []) : [],
  );
  return causes[0] ?? null;
}

function about(service: DiagnosedService) {
  const object = objectRefOf('Service', service);
  return { type: 'service-misconfigured', object, entity: resourceEntityOf(object), severity: 2 } as const;
}

function withoutEndpoints(graph: DiagnosisGraph, service: DiagnosedService): KubeCause | null {
  const { name, namespace = '' } = service.metadata;
  const slices = graph
    .all('endpointslices', namespace)
    .filter(({ metadata }) => metadata.labels?.['kubernetes.io/service-name'] === name);
  if (
    !graph.snapshot.objects.isSynced('endpointslices', namespace) ||
    locateFields(slices, 'endpoints.addresses').length > 0
  )
    return null;
  const base = about(service);
  return {
    ...base,
    reason: 'NoEndpoints',
    summary: templated(phrase('{0} has no selector and no endpoints'), formatObjectRef(base.object)),
    evidence: [],
    fix: relevantFieldFix(base.object, 'spec.selector'),
    confidence: causeConfidenceByEvidence.proven,
  };
}

/** Labels that controllers add to pods, and that no Service should select. */
const generated = /hash|controller-uid|pod-name|pod-index|template-generation|^topology\./;

/**
 * The running workload that the Service was most likely meant to select: one that no other Service selects, with a
 * similar name or labels.
 */
function intendedBackendOf(
  graph: DiagnosisGraph,
  service: DiagnosedService,
): { readonly workload: DiagnosedWorkload; readonly isPlain: boolean } | undefined {
  const { name, namespace = '' } = service.metadata;
  const selector = Object.entries(service.spec.selector ?? {});
  const served = graph.once(`served ${namespace}`, () => {
    const backends = graph.all<DiagnosedService>('services', namespace).flatMap((one) => serviceBackendsOf(graph, one));
    return new Set(backends.map(({ workload }) => workload));
  });
  const scored = graph
    .workloadsIn(namespace)
    .filter((workload) => !isBatchWorkload(workload) && workload.pods.some(isPodLive))
    .map((workload) => {
      const labels = podLabelsOf(workload);
      const equal = selector.filter(([key, value]) => labels[key] === value).length;
      const similar = selector.filter(
        ([, value]) => value.length > 4 && closestMatch(value, Object.values(labels)),
      ).length;
      const isNamesake = workload.ref.name === name || Object.values(labels).includes(name);
      const score = equal + similar + (isNamesake ? 3 : 0);
      const isPlain =
        workload.ref.name === name || (!served.has(workload) && (isNamesake || similar === selector.length));
      return { workload, isPlain, score: score + (served.has(workload) ? 0 : 0.5) };
    });
  return scored.filter(({ score }) => score >= 1).sort((a, b) => b.score - a.score)[0];
}

/** A shared label is not enough: the workload that the Service is for may just not be deployed yet. */
function isSurelyMeant({ metadata, spec }: DiagnosedService, workload: DiagnosedWorkload): boolean {
  const values = Object.values(podLabelsOf(workload));
  return (
    workload.ref.name === metadata.name ||
    Object.values(spec.selector ?? {}).every((value) => values.includes(value) || correctSpellingOf(value, values))
  );
}

function selectorCause(
  graph: DiagnosisGraph,
  service: DiagnosedService,
  demand: ServiceTrafficEvidence,
): KubeCause | null {
  const meant = intendedBackendOf(graph, service);
  // A Service with no pods and no known traffic may be empty on purpose. Report it only if it has no controller and was
  // clearly meant to select a certain workload.
  if (demand === 'none' && (!meant?.isPlain || kubeControllerRefOf(service))) return null;
  const base = about(service);
  const selector = formatValueOnOneLine(service.spec.selector);
  const labels: KubeLabels = Object.fromEntries(
    Object.entries(meant ? podLabelsOf(meant.workload) : {}).filter(([key]) => !generated.test(key)),
  );
  const own = firstValueAtFieldPath<KubeLabels>(meant?.workload.object, 'spec.selector.matchLabels') ?? labels;
  const text = templated(phrase('Deploy the workload behind the Service, or correct its selector'));
  return {
    ...base,
    severity: demand === 'none' ? 3 : 2,
    related: meant ? [meant.workload.ref] : [],
    reason: 'NoEndpoints',
    summary: templated(
      phrase('{0} has no endpoints: its selector {1} matches no pod'),
      formatObjectRef(base.object),
      selector,
    ),
    field: { path: 'spec.selector', value: selector },
    evidence: meant
      ? [
          templated(
            phrase('The pods of {0} have the labels {1}'),
            formatObjectRef(meant.workload.ref),
            formatValueOnOneLine(labels),
          ),
        ]
      : [],
    fix: meant
      ? kubectlPatchFix(
          base.object,
          'spec.selector',
          { pointer: '/spec/selector', value: own },
          isSurelyMeant(service, meant.workload),
          text,
        )
      : { text },
    confidence: demand === 'none' ? causeConfidenceByEvidence.likely : causeConfidenceByEvidence.proven,
  };
}

/** Annotations of tools that scale a workload to zero and wake it on demand or on a schedule. */
const parks = /keda|knative|downscaler|idling|sleep|sablier|kube-green/i;

function zeroCause(
  graph: DiagnosisGraph,
  service: DiagnosedService,
  workload: DiagnosedWorkload,
  demand: ServiceTrafficEvidence,
): KubeCause | null {
  const { ref, object } = workload;
  const serverless =
    object && graph.once('serverless', () => serverlessLookup(graph.snapshot.objects))(ref.kind, object);
  // A serverless workload at zero replicas is not a fault: KEDA or Knative starts a replica on the next request.
  if (serverless && serverless.blocked !== 'paused' && serverless.blocked !== 'not-ready') return null;
  const isScaled = graph
    .all('horizontalpodautoscalers', ref.namespace)
    .some((one) => firstValueAtFieldPath(one, 'spec.scaleTargetRef.name') === ref.name);
  const isParked = isScaled || Object.keys(object?.metadata.annotations ?? {}).some((key) => parks.test(key));
  if (demand === 'routed' && isParked) return null;
  const before = graph.snapshot
    .changesOf(ref)
    .flatMap(({ fields }) => fields)
    .find(({ path }) => path === 'spec.replicas')?.before;
  const replicas = Number(before) || 1;
  const isDaemonSet = ref.kind === 'DaemonSet';
  const behind = formatObjectRef(objectRefOf('Service', service));
  return {
    type: 'scaled-to-zero',
    object: ref,
    entity: workloadEntitiesOf(workload)[0]!,
    severity: 2,
    reason: 'NoEndpoints',
    summary: isDaemonSet
      ? templated(phrase('{0} matches no node, so {1} has no endpoints'), formatObjectRef(ref), behind)
      : templated(phrase('{0} is scaled to 0 replicas, so {1} has no endpoints'), formatObjectRef(ref), behind),
    field: isDaemonSet
      ? new DiagnosisSubject(graph, workload).fields('nodeSelector', 'affinity', 'tolerations')[0]
      : { path: 'spec.replicas', value: '0' },
    evidence: [],
    fix: isDaemonSet
      ? relevantFieldFix(ref, 'nodeSelector')
      : {
          text: templated(phrase('Scale {0} up again'), formatObjectRef(ref)),
          command: kubectlCommand(ref, 'scale', kubectlTarget(ref), `--replicas=${replicas}`),
          change: { object: ref, path: 'spec.replicas', isShownWrong: !isParked, merge: { spec: { replicas } } },
        },
    confidence: causeConfidenceByEvidence.proven,
  };
}

export const listeningLogLinesOf = (graph: DiagnosisGraph, workload: DiagnosedWorkload, container?: string): string[] =>
  graph.snapshot
    .logsOf(workload.id)
    .filter((log) => container === undefined || log.container === container)
    .flatMap(({ listening }) => listening ?? [])
    .slice(0, 1);

/** Whether a port's name says that it is not for the program's ordinary clients. */
export const isAuxiliaryPort = (name = ''): boolean =>
  /admin|debug|pprof|jmx|metric|prom|monitor|telemetry|health|probe|status|manage|mgmt/.test(name);

/**
 * Checks whether a Service's target port is one that the workload does not serve. A port counts as served if the pod
 * spec, its ConfigMaps or its log mention it, because declaring `containerPort` is optional.
 */
function portMismatch(
  graph: DiagnosisGraph,
  service: DiagnosedService,
  port: ServicePort,
  workload: DiagnosedWorkload,
  demand: ServiceTrafficEvidence,
) {
  const { targetPort = port.port, protocol = 'TCP' } = port;
  const subject = new DiagnosisSubject(graph, workload, workload.pods.find(isPodReady));
  const declared = [...subject.spec.containers, ...(subject.spec.initContainers ?? [])].flatMap(
    ({ ports = [] }) => ports,
  );
  const hits = (wanted: number | string) =>
    declared.filter((one) => one.name === wanted || one.containerPort === wanted);
  // Where a sidecar listens says nothing about another container's port.
  const server = subject.spec.containers.find(({ ports }) => hits(targetPort).some((hit) => ports?.includes(hit)));
  const listening = listeningLogLinesOf(graph, workload, server?.name);
  const others = (service.spec.ports ?? [])
    .filter((one) => one !== port)
    .flatMap((one) => hits(one.targetPort ?? one.port));
  // A program logs each of its ports, so one that the Service reaches already says nothing about this one.
  const logged = listening
    .flatMap(
      (line) =>
        /(?:[:=]|port )(\d{2,5})\b(?![:.]\d)/i.exec(line.replace(/^.*?(listen|serving|bound|started)/i, ''))?.[1] ?? [],
    )
    .map(Number)
    .filter((one) => !others.some(({ containerPort }) => containerPort === one));
  const isContradicted =
    demand === 'failing' && logged.length > 0 && hits(targetPort).every((one) => !logged.includes(one.containerPort));
  const isDeclared = hits(targetPort).some((one) => (one.protocol ?? 'TCP') === protocol);
  const isProbed = locateFields(subject.spec, 'containers.readinessProbe.httpGet|tcpSocket.port').some(({ value }) =>
    hits(value as string).some((one) => hits(targetPort).includes(one)),
  );
  if (isDeclared && (!isContradicted || isProbed)) return null;
  if (demand === 'none' && (others.length > 0 || kubeControllerRefOf(service) || service.spec.clusterIP === 'None'))
    return null;
  const probed = locateFields(subject.spec, 'containers.readinessProbe|livenessProbe.httpGet|tcpSocket.port').flatMap(
    ({ value }) => Number(value) || [],
  );
  const open = [...new Set([...logged, ...declared.map(({ containerPort }) => containerPort), ...probed])];
  const unused = declared
    .filter((one) => !others.includes(one) && !isAuxiliaryPort(one.name))
    .map((one) => one.containerPort);
  if (typeof targetPort === 'number' && hits(targetPort).length === 0) {
    // The Service's other ports reach all that is declared, so this is a further port and not a mistyped one.
    if (others.length > 0 && unused.length === 0) return null;
    // An undeclared number proves nothing while no caller fails, unless the pods' main port gets no traffic at all.
    const isMissed = (one: number) =>
      (demand === 'routed' || logged.includes(one)) && !isForwardedTo(graph, workload, hits(one));
    if (demand !== 'failing' && !unused.some(isMissed)) return null;
    const texts = JSON.stringify([subject.spec.containers, subject.configMaps.map(({ map }) => map.data), listening]);
    // If these pods declare no ports but another workload behind the Service declares the target port, the selector
    // probably matches these pods by mistake.
    const isStray =
      demand === 'failing' &&
      serviceBackendsOf(graph, service).some((one) =>
        locateFields(declaredPodSpecOf(one.workload).spec, 'containers.ports.containerPort').some(
          ({ value }) => value === targetPort,
        ),
      );
    if ((open.length === 0 && !isStray) || new RegExp(`\\b${targetPort}\\b`).test(texts)) return null;
  }
  const [otherProtocol] = isDeclared ? [] : hits(targetPort).map((one) => one.protocol ?? 'TCP');
  return { declared, open, listening, otherProtocol, candidates: logged.length > 0 ? logged : unused };
}

const isForwardedTo = (
  graph: DiagnosisGraph,
  workload: DiagnosedWorkload,
  ports: NonNullable<ContainerSpec['ports']>,
): boolean =>
  graph
    .all<DiagnosedService>('services', workload.ref.namespace)
    .filter((service) => serviceBackendsOf(graph, service).some((one) => one.workload === workload))
    .flatMap(({ spec }) => spec.ports ?? [])
    .some(({ port, targetPort = port }) =>
      ports.some((one) => one.name === targetPort || one.containerPort === targetPort),
    );

function portCause(
  graph: DiagnosisGraph,
  service: DiagnosedService,
  port: ServicePort,
  workload: DiagnosedWorkload,
  demand: ServiceTrafficEvidence,
): KubeCause | null {
  const mismatch = portMismatch(graph, service, port, workload, demand);
  if (mismatch === null) return null;
  const { declared, open, listening, otherProtocol, candidates } = mismatch;
  const { targetPort = port.port, protocol = 'TCP' } = port;
  const base = about(service);
  const index = service.spec.ports!.indexOf(port);
  const [key, value, meant] = otherProtocol
    ? ['protocol', protocol, otherProtocol]
    : ['targetPort', targetPort, candidates.length === 1 ? candidates[0] : undefined];
  const path = `spec.ports[${index}].${key}`;
  const offered = declared.map(
    (one) => `${one.containerPort}/${one.protocol ?? 'TCP'}${one.name ? ` (${one.name})` : ''}`,
  );
  const isShared = serviceBackendsOf(graph, service).filter(({ pods }) => pods.length > 0).length > 1;
  const isProven = demand === 'failing' || typeof targetPort === 'string';
  const declares = offered.length > 0;
  return {
    ...base,
    severity: demand === 'none' ? 3 : 2,
    related: [workload.ref],
    reason: 'TargetPortMismatch',
    summary: templated(
      isProven
        ? phrase('{0} forwards port {1} to targetPort {2}, which the pods of {3} do not serve')
        : phrase('{0} forwards port {1} to targetPort {2}, which the pods of {3} do not declare'),
      formatObjectRef(base.object),
      port.port,
      `${targetPort}/${protocol}`,
      formatObjectRef(workload.ref),
    ),
    field: isShared
      ? { path: 'spec.selector', value: formatValueOnOneLine(service.spec.selector) }
      : { path, value: String(value) },
    evidence: [
      ...(declares || open.length > 0
        ? [templated(phrase('The pods have the ports {0}'), formatNameList(declares ? offered : open.map(String)))]
        : []),
      ...listening.map((line) => templated(phrase('{0} logs: {1}'), formatObjectRef(workload.ref), line)),
    ],
    fix:
      isShared || meant === undefined
        ? relevantFieldFix(base.object, isShared ? 'spec.selector' : path)
        : kubectlPatchFix(base.object, path, { pointer: `/spec/ports/${index}/${key}`, value: meant }, isProven),
    confidence: isProven ? causeConfidenceByEvidence.proven : causeConfidenceByEvidence.likely,
  };
}
