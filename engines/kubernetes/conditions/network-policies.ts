import { BlockList, isIPv6 } from 'node:net';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { matchesLabelSelector } from '../label-selector.ts';
import { objectRefOf } from '../objects.ts';
import {
  causeConfidenceByEvidence,
  fieldEvidenceLine,
  formatObjectRef,
  type KubeCause,
  relevantFieldFix,
} from './cause.ts';
import { formatValueOnOneLine } from './field-paths.ts';
import type { DiagnosisGraph } from './graph.ts';
import type { NetworkPolicy, NetworkPolicyPeer, NetworkPolicyRule } from './shapes.ts';
import { type DiagnosedWorkload, declaredPodSpecOf, isPodLive, podLabelsOf, resourceEntityOf } from './workloads.ts';

/*
 * The traffic direction of a NetworkPolicy rule
 * (https://kubernetes.io/docs/concepts/services-networking/network-policies/).
 */

type Direction = 'ingress' | 'egress';

/**
 * A connection to check against NetworkPolicies. `from` or `to` is null if that side is not a known workload, such as
 * an external host.
 */
export interface NetworkConnection {
  readonly from: DiagnosedWorkload | null;
  readonly to: DiagnosedWorkload | null;
  /** Display name of the source or destination that is not a workload, such as `DNS`. */
  readonly other?: string;
  /** The container's port; null if unknown. */
  readonly port: number | string | null;
  readonly protocol: string;
  /** The destination is outside the cluster. */
  readonly isExternal?: boolean;
}

function isolating(graph: DiagnosisGraph, workload: DiagnosedWorkload | null, direction: Direction): NetworkPolicy[] {
  if (workload === null || declaredPodSpecOf(workload).spec.hostNetwork) return [];
  return graph
    .all<NetworkPolicy>('networkpolicies', workload.ref.namespace)
    .filter(({ spec }) => spec.policyTypes?.some((type) => type.toLowerCase() === direction))
    .filter(({ spec }) => matchesLabelSelector(spec.podSelector ?? {}, podLabelsOf(workload)));
}

function isWithin(address: string, cidr: string): boolean {
  const [network = '', bits] = cidr.split('/');
  const family = isIPv6(network) ? 'ipv6' : 'ipv4';
  const list = new BlockList();
  try {
    list.addSubnet(network, Number(bits), family);
  } catch {
    // Treat a CIDR that Node.js cannot parse as a match. Older API servers accept such forms, so the block may allow
    // the traffic.
    return true;
  }
  return list.check(address, family);
}

/** Whether a policy peer matches a workload. A peer that cannot be checked counts as a match. */
function admitsPeer(
  graph: DiagnosisGraph,
  policy: NetworkPolicy,
  peer: NetworkPolicyPeer,
  other: DiagnosedWorkload,
): boolean {
  const { ipBlock, namespaceSelector, podSelector = {} } = peer;
  if (ipBlock !== undefined) {
    const address = other.pods.find(isPodLive)?.status.podIP;
    return !address || (isWithin(address, ipBlock.cidr) && !ipBlock.except?.some((cidr) => isWithin(address, cidr)));
  }
  const labels = graph.namespaceOf(other.ref.namespace)?.metadata.labels;
  const isInNamespace = namespaceSelector
    ? labels === undefined || matchesLabelSelector(namespaceSelector, labels)
    : other.ref.namespace === policy.metadata.namespace;
  return isInNamespace && matchesLabelSelector(podSelector, podLabelsOf(other));
}

function admitsPort({ ports = [] }: NetworkPolicyRule, { to, port, protocol }: NetworkConnection): boolean {
  const declared = to ? declaredPodSpecOf(to).spec.containers.flatMap((one) => one.ports ?? []) : [];
  const numberOf = (one: number | string) =>
    typeof one === 'number' ? one : declared.find(({ name }) => name === one)?.containerPort;
  const wanted = port === null ? undefined : numberOf(port);
  if (ports.length === 0 || wanted === undefined) return true;
  return ports.some((one) => {
    const first = one.port === undefined ? wanted : (numberOf(one.port) ?? (to ? -1 : wanted));
    return (one.protocol ?? 'TCP') === protocol && wanted >= first && wanted <= (one.endPort ?? first);
  });
}

function admits(
  graph: DiagnosisGraph,
  policy: NetworkPolicy,
  direction: Direction,
  connection: NetworkConnection,
): boolean {
  const other = direction === 'ingress' ? connection.from : connection.to;
  const mayBe = (peer: NetworkPolicyPeer) =>
    Boolean(peer.ipBlock ?? (!connection.isExternal && peer.namespaceSelector));
  return (policy.spec[direction] ?? []).some((rule) => {
    const peers = rule.from ?? rule.to ?? [];
    const isPeer = (peer: NetworkPolicyPeer) => (other === null ? mayBe(peer) : admitsPeer(graph, policy, peer, other));
    return admitsPort(rule, connection) && (peers.length === 0 || peers.some(isPeer));
  });
}

/** The NetworkPolicy that denies a connection, or null if the policies admit it. */
export function networkPolicyCause(graph: DiagnosisGraph, connection: NetworkConnection): KubeCause | null {
  const { from, to, port, protocol, other = '' } = connection;
  for (const direction of ['egress', 'ingress'] as const) {
    const policies = isolating(graph, direction === 'ingress' ? to : from, direction);
    if (policies.length === 0 || policies.some((one) => admits(graph, one, direction, connection))) continue;
    // If several policies apply, blame the one with the most rules rather than a default-deny policy: it was probably
    // meant to allow this traffic.
    const [policy, ...rest] = policies.toSorted(
      (a, b) => (b.spec[direction]?.length ?? 0) - (a.spec[direction]?.length ?? 0),
    );
    const object = objectRefOf('NetworkPolicy', policy!);
    const [source, destination] = [from, to].map((end) => (end ? formatObjectRef(end.ref) : other));
    const peer = direction === 'ingress' ? from : to;
    return {
      type: 'network-policy-blocks',
      object,
      entity: resourceEntityOf(object),
      severity: 2,
      related: [...rest.map((one) => objectRefOf('NetworkPolicy', one)), ...(peer ? [peer.ref] : [])],
      reason: null,
      summary: templated(
        phrase('{0} allows no {1} from {2} to {3} on port {4}'),
        formatObjectRef(object),
        direction,
        source!,
        destination!,
        `${port ?? '*'}/${protocol}`,
      ),
      field: { path: `spec.${direction}`, value: formatValueOnOneLine(policy!.spec[direction] ?? []) },
      evidence: [
        fieldEvidenceLine(object, 'spec.podSelector', policy!.spec.podSelector ?? {}),
        ...(peer
          ? [
              templated(
                phrase('The pods of {0} have the labels {1}'),
                formatObjectRef(peer.ref),
                formatValueOnOneLine(podLabelsOf(peer)),
              ),
            ]
          : []),
        ...rest
          .slice(0, 3)
          .map((one) =>
            fieldEvidenceLine(objectRefOf('NetworkPolicy', one), `spec.${direction}`, one.spec[direction] ?? []),
          ),
      ],
      // The policy may block this traffic on purpose.
      fix: relevantFieldFix(
        object,
        `spec.${direction}`,
        templated(phrase('If this traffic should be allowed, add an {0} rule for it'), direction),
      ),
      confidence: causeConfidenceByEvidence.reported,
    };
  }
  return null;
}
