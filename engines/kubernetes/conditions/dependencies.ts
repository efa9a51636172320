import { closestMatch } from '../../../config/closest-match.ts';
import type { ObjectRef } from '../../../model/conditions/condition.ts';
import { errorSignatureOf } from '../../../model/logs/error-signatures.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { objectRefOf } from '../objects.ts';
import { customClusterDomainOf, hostAddressesInLogLine, serviceNameOf } from './addresses.ts';
import {
  causeConfidenceByEvidence,
  fieldEvidenceLine,
  fieldEvidenceLines,
  formatNameList,
  formatObjectRef,
  type KubeCause,
  relevantFieldFix,
} from './cause.ts';
import { formatValueOnOneLine } from './field-paths.ts';
import type { DiagnosisGraph } from './graph.ts';
import { distinctLogLines } from './log-lines.ts';
import { networkPolicyCause } from './network-policies.ts';
import { rbacCause } from './rbac.ts';
import { danglingReferenceCause, objectReferencesOf } from './references.ts';
import { loopbackBackendCause } from './semantics/network.ts';
import { diagnoseKubeService, listeningLogLinesOf, serviceBackendsOf } from './services.ts';
import type { DiagnosedService, HostAddress } from './shapes.ts';
import type { DiagnosisSubject } from './subject.ts';
import { type DiagnosedWorkload, declaredPodSpecOf, isPodReady, podSpecPathOf } from './workloads.ts';

/** An address that a failing workload calls. */
interface OutboundCall extends HostAddress {
  readonly service: DiagnosedService | undefined;
  /** The field that holds the address; absent if only the log names it. */
  readonly source: { readonly object: ObjectRef; readonly path: string } | undefined;
  readonly isLogged: boolean;
}

function serviceAt(graph: DiagnosisGraph, host: string, namespace: string): DiagnosedService | undefined {
  const byAddress = graph.once(
    'services by address',
    () => new Map(graph.all<DiagnosedService>('services').map((one) => [one.spec.clusterIP, one])),
  );
  const name = serviceNameOf(host, namespace);
  const find = (one: { name: string; namespace: string }) => graph.find<DiagnosedService>({ kind: 'Service', ...one });
  // `db-0.db` is a pod behind the headless Service `db`.
  const asPod =
    name && !host.includes('.svc') && host.includes('.') ? find({ name: name.namespace, namespace }) : undefined;
  return byAddress.get(host) ?? (name ? find(name) : undefined) ?? asPod;
}

/**
 * The addresses that appear in a workload's error lines. If the lines are network errors without any address, returns
 * the Services named in the workload's spec instead.
 */
function callsOf(subject: DiagnosisSubject, lines: readonly string[]): OutboundCall[] {
  const { graph, workload, pod } = subject;
  const { namespace } = workload.ref;
  const text = lines.join('\n');
  const tokens = new Set(text.toLowerCase().match(/[a-z0-9][a-z0-9.-]*[a-z0-9]/g));
  const logged = lines
    .flatMap(hostAddressesInLogLine)
    .map((one) => ({ ...one, service: serviceAt(graph, one.host, namespace) }));
  const declared = [
    ...declaredPodSpecOf(workload, pod).addresses.map((one) => ({
      ...one,
      object: workload.ref,
      path: `${podSpecPathOf(workload)}.${one.path}`,
    })),
    ...subject.configMaps.flatMap(({ ref, map }) => map.addresses.map((one) => ({ ...one, object: ref }))),
  ].map(({ host, port, ...source }): OutboundCall => {
    const service = serviceAt(graph, host, namespace);
    const same = logged.filter((one) => one.host === host || (service !== undefined && one.service === service));
    const isLogged = same.length > 0 || (tokens.has(host) && (service !== undefined || port !== null));
    return { host, port: same.find((one) => one.port !== null)?.port ?? port, service, source, isLogged };
  });
  const others = logged
    .filter(({ host, service }) => !declared.some((one) => one.host === host || (service && one.service === service)))
    .map((one) => ({ ...one, source: undefined, isLogged: true }));
  const named = [...declared.filter(({ isLogged }) => isLogged), ...others];
  const isOwn = ({ service }: OutboundCall) =>
    service && serviceBackendsOf(graph, service).some((one) => one.workload === workload);
  const namesOne = named.some(({ service, port, source }) => service ?? port ?? source);
  if (namesOne || !lines.some((line) => errorSignatureOf(line)?.isNetwork)) return named.slice(0, 8);
  return [...named, ...declared.filter((one) => one.service && !isOwn(one))].slice(0, 20);
}

/**
 * Looks for another object, such as a Service or NetworkPolicy, that causes a workload's logged errors. Null if none is
 * found.
 * @param isSettled true if the errors have persisted; less certain causes are then reported too
 */
export function findUpstreamKubeCause(
  subject: DiagnosisSubject,
  lines: readonly string[],
  isSettled: boolean,
): KubeCause | null {
  const denied = rbacCause(subject, lines);
  if (denied !== null) return denied;
  const kinds = new Set(lines.map((line) => errorSignatureOf(line)?.id));
  // Stop if all errors are recognized and none is a network error. For example, a rejected password shows that the
  // server is reachable.
  if (!kinds.has(undefined) && !lines.some((line) => errorSignatureOf(line)?.isNetwork)) return null;
  const dns = { from: subject.workload, to: null, other: 'DNS', port: 53, protocol: 'UDP' };
  const calls = callsOf(subject, lines);
  for (const call of calls) {
    const cause = call.service
      ? (domainCause(subject, call, call.service, lines) ?? callCause(subject, call, call.service, kinds))
      : unknownHostCause(subject, call, kinds, isSettled);
    if (cause === null) continue;
    const { source, host, port } = call;
    const from =
      source && cause.field?.path !== source.path
        ? [
            fieldEvidenceLine(
              source.object,
              source.path.replace(/^.*template\.spec\./, ''),
              `${host}${port ? `:${port}` : ''}`,
            ),
          ]
        : [];
    return {
      ...cause,
      evidence: [...cause.evidence, ...from],
      suspected: cause.suspected ?? (source ? undefined : true),
    };
  }
  return kinds.has('dns') ? networkPolicyCause(subject.graph, dns) : null;
}

function addressCause(
  subject: DiagnosisSubject,
  call: OutboundCall,
  summary: Statement,
  evidence: Statement[],
): KubeCause {
  const { object = subject.workload.ref, path } = call.source ?? {};
  return {
    type: 'address-wrong',
    object,
    reason: null,
    summary,
    field: path === undefined ? undefined : { path, value: `${call.host}${call.port ? `:${call.port}` : ''}` },
    evidence,
    fix:
      path === undefined
        ? { text: templated(phrase('Correct the address {0}, or create its Service'), call.host) }
        : relevantFieldFix(object, path, templated(phrase('Either the address is wrong, or what it names is missing'))),
    confidence: path === undefined ? causeConfidenceByEvidence.likely : causeConfidenceByEvidence.reported,
  };
}

/** A name that does not resolve, although its Service has ready pods, never got as far as a port. */
function domainCause(
  subject: DiagnosisSubject,
  call: OutboundCall,
  service: DiagnosedService,
  lines: readonly string[],
): KubeCause | null {
  const { graph, workload } = subject;
  const domain = customClusterDomainOf(call.host);
  const isUnknown = (line: string) => line.toLowerCase().includes(call.host) && unknownName.test(line);
  if (domain === undefined || !lines.some(isUnknown)) return null;
  const pods = serviceBackendsOf(graph, service).flatMap((backend) => backend.pods);
  if (pods.length === 0 || !pods.every(isPodReady)) return null;
  const summary = templated(
    phrase('{0} cannot resolve {1}, although {2} exists'),
    formatObjectRef(workload.ref),
    call.host,
    formatObjectRef(objectRefOf('Service', service)),
  );
  const text = templated(
    phrase('Check that {0} is the DNS domain of this cluster; the default is cluster.local'),
    domain,
  );
  return { ...addressCause(subject, call, summary, []), fix: { text } };
}

/** The resolver has answered, which it does not while it is down or blocked. */
const unknownName = /no such host|NXDOMAIN|ENOTFOUND|not known|does not resolve|host not found|server misbehaving/i;

function callCause(
  subject: DiagnosisSubject,
  call: OutboundCall,
  service: DiagnosedService,
  kinds: ReadonlySet<string | undefined>,
): KubeCause | null {
  const { graph, workload, pod } = subject;
  const ref = objectRefOf('Service', service);
  const { ports = [], clusterIP, externalName, internalTrafficPolicy } = service.spec;
  if (externalName !== undefined) return aliasCause(graph, service, externalName);
  const port = ports.find((one) => one.port === call.port);
  if (call.port !== null && port === undefined && clusterIP !== 'None') {
    const summary = templated(
      phrase('{0} calls port {1} of {2}, which does not expose it'),
      formatObjectRef(workload.ref),
      call.port,
      formatObjectRef(ref),
    );
    return { ...addressCause(subject, call, summary, fieldEvidenceLines(ref, service, 'spec.ports')), related: [ref] };
  }
  const broken = diagnoseKubeService(graph, service, 'failing', port?.port ?? null);
  if (broken !== null) return broken;
  const backends = serviceBackendsOf(graph, service).filter(({ pods }) => pods.some(isPodReady));
  const { targetPort = call.port, protocol = 'TCP' } = port ?? (ports.length === 1 ? ports[0]! : {});
  const blocked = backends.map((one) =>
    networkPolicyCause(graph, { from: workload, to: one.workload, port: targetPort, protocol }),
  );
  if (!kinds.has('dns') && blocked.length > 0 && blocked.every(Boolean)) return blocked[0]!;
  const unreachable =
    kinds.has('refused') && backends.map((one) => loopbackBackendCause(graph, one.workload, targetPort)).find(Boolean);
  if (unreachable) return unreachable;
  const nodeName = pod?.spec.nodeName;
  const isLocal = backends.some(({ pods }) => pods.some((one) => one.spec.nodeName === nodeName));
  if (internalTrafficPolicy !== 'Local' || backends.length === 0 || nodeName === undefined || isLocal) return null;
  return {
    type: 'service-misconfigured',
    object: ref,
    reason: 'NoLocalEndpoints',
    summary: templated(
      phrase('{0} routes only within a node, and has no pod on node {1}'),
      formatObjectRef(ref),
      nodeName,
    ),
    field: { path: 'spec.internalTrafficPolicy', value: 'Local' },
    evidence: [],
    fix: relevantFieldFix(ref, 'spec.internalTrafficPolicy'),
    confidence: causeConfidenceByEvidence.proven,
  };
}

function aliasCause(graph: DiagnosisGraph, service: DiagnosedService, externalName: string): KubeCause | null {
  const object = objectRefOf('Service', service);
  const name = externalName.includes('.svc') ? serviceNameOf(externalName, '') : null;
  const reference = { from: object, path: 'spec.externalName', pointer: '', keys: [], port: null, isOptional: false };
  const cause = name && danglingReferenceCause(graph, { ...reference, to: { kind: 'Service', ...name } });
  return (
    cause && {
      ...cause,
      field: { path: reference.path, value: externalName },
      fix: relevantFieldFix(object, reference.path),
    }
  );
}

function unknownHostCause(
  subject: DiagnosisSubject,
  call: OutboundCall,
  kinds: ReadonlySet<string | undefined>,
  isSettled: boolean,
): KubeCause | null {
  const { graph, workload } = subject;
  const { namespace } = workload.ref;
  const governing = graph
    .workloadsIn(namespace)
    .flatMap(({ ref, object }) =>
      ref.kind === 'StatefulSet' && call.host.startsWith(`${ref.name}-`) ? objectReferencesOf(ref, object) : [],
    )
    .map((one) => danglingReferenceCause(graph, one))
    .find(Boolean);
  if (governing) return governing;
  if (!isSettled) return null;
  if (/^(localhost$|127\.|0\.0\.0\.0)/.test(call.host))
    return kinds.has('refused') ? loopbackCause(subject, call) : null;
  const name = serviceNameOf(call.host, namespace);
  const isInside =
    name !== null &&
    (call.host.includes('.svc') || graph.namespaceOf(name.namespace) !== undefined || !call.host.includes('.'));
  if (!isInside) {
    const connection = {
      from: workload,
      to: null,
      other: call.host,
      port: call.port,
      protocol: 'TCP',
      isExternal: true,
    };
    return call.port !== null && (kinds.has('timeout') || kinds.has('refused'))
      ? networkPolicyCause(graph, connection)
      : null;
  }
  const ref = { kind: 'Service', ...name };
  const isAddress = call.port !== null || call.source !== undefined || kinds.has('dns');
  // `file.go:42` looks like `host:port`, so require more evidence: the address must be in the configuration, or the log
  // must show a DNS error.
  if (!isAddress || !graph.isMissing(ref) || (call.source === undefined && !kinds.has('dns'))) return null;
  return missingServiceCause(subject, call, ref);
}

function missingServiceCause(subject: DiagnosisSubject, call: OutboundCall, ref: ObjectRef): KubeCause {
  const { graph, workload } = subject;
  const elsewhere = graph.all<DiagnosedService>('services').filter(({ metadata }) => metadata.name === ref.name);
  const near = graph.namesLike(ref);
  const summary = templated(
    phrase('{0} calls {1}, but {2} does not exist'),
    formatObjectRef(workload.ref),
    call.host,
    formatObjectRef(ref),
  );
  const evidence = [
    ...(near.length > 0
      ? [
          templated(
            phrase('Nearest existing {0}: {1}'),
            'Service',
            closestMatch(ref.name, near) ?? formatNameList(near, 3),
          ),
        ]
      : []),
    ...elsewhere
      .slice(0, 2)
      .map(({ metadata }) =>
        templated(
          phrase('A Service of that name is in another namespace: {0}'),
          `${metadata.name}.${metadata.namespace}`,
        ),
      ),
  ];
  const cause = { ...addressCause(subject, call, summary, evidence), related: [ref] };
  // If the missing Service has a change history, it was deleted. Then suggest recreating it rather than correcting the
  // address.
  if (graph.snapshot.changesOf(ref).length === 0) return cause;
  return { ...cause, fix: { text: templated(phrase('Recreate {0}, which was deleted'), formatObjectRef(ref)) } };
}

/** Reports a container that calls localhost although its pod has no other container that could answer. */
function loopbackCause(subject: DiagnosisSubject, call: OutboundCall): KubeCause | null {
  const { spec, workload } = subject;
  const isAlone = spec.containers.length === 1 && !spec.initContainers?.length && !spec.hostNetwork;
  if (!isAlone || call.source === undefined || /command|args/.test(call.source.path)) return null;
  const summary = templated(
    phrase('{0} calls {1}, which is its own pod, where nothing answers'),
    formatObjectRef(workload.ref),
    call.host,
  );
  return { ...addressCause(subject, call, summary, []), confidence: causeConfidenceByEvidence.likely };
}

/** The workloads behind the Services that a workload's error lines name. */
export const calledWorkloadsOf = (subject: DiagnosisSubject, lines: readonly string[]): DiagnosedWorkload[] =>
  callsOf(subject, lines)
    .flatMap(({ service }) => (service ? serviceBackendsOf(subject.graph, service) : []))
    .map(({ workload }) => workload)
    .filter((one) => one !== subject.workload);

/**
 * Describes the Services named in a workload's error lines, and their backends. Used as evidence when no broken object
 * was found.
 */
export function calledServiceEvidenceLines(subject: DiagnosisSubject, lines: readonly string[]): Statement[] {
  const { graph } = subject;
  const services = new Set(callsOf(subject, lines).flatMap(({ service, isLogged }) => (isLogged && service) || []));
  return [...services].slice(0, 2).flatMap((service) => {
    const ref = objectRefOf('Service', service);
    const { name, namespace = '' } = service.metadata;
    const slices = graph
      .all('endpointslices', namespace)
      .filter(({ metadata }) => metadata.labels?.['kubernetes.io/service-name'] === name);
    const backends = serviceBackendsOf(graph, service)
      .slice(0, 3)
      .flatMap(({ workload, pods }) => {
        const errors = distinctLogLines(graph.snapshot.logsOf(workload.id)[0]?.errors ?? [], 1);
        return [
          templated(
            phrase('{0} selects {1} with {2}: {3} of {4} pods are ready'),
            formatObjectRef(ref),
            formatObjectRef(workload.ref),
            formatValueOnOneLine(service.spec.selector),
            pods.filter(isPodReady).length,
            pods.length,
          ),
          ...[...errors, ...listeningLogLinesOf(graph, workload)].map((line) =>
            templated(phrase('{0} logs: {1}'), formatObjectRef(workload.ref), line),
          ),
        ];
      });
    return [
      ...backends,
      ...fieldEvidenceLines(ref, service, 'spec.externalName|ports'),
      ...slices
        .slice(0, 1)
        .flatMap((one) => fieldEvidenceLines(objectRefOf('EndpointSlice', one), one, 'endpoints|ports')),
    ];
  });
}
