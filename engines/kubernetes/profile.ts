import type { InstanceProfile } from '../../model/cluster/membership.ts';
import { isStatelessRole } from '../../model/cluster/stored-data.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import {
  calledHostsIn,
  containerImageBaseName,
  countsIn,
  localAddresses,
  programsInCommand,
  queuesIn,
  setsHeapSize,
  specificBindAddress,
  switchesIn,
} from '../shared/instance-profile.ts';
import { internByValue } from './interned.ts';
import { homeostatAnnotationListOf, homeostatAnnotationOf, type KubeNode, type Pod } from './objects.ts';

/** Pod spec fields that the API server sends but the agent's cache does not keep. */
interface WholeSpec {
  readonly hostname?: string;
  readonly subdomain?: string;
  readonly hostNetwork?: boolean;
  readonly containers: readonly {
    readonly image?: string;
    readonly command?: readonly string[];
    readonly args?: readonly string[];
    readonly env?: readonly { readonly name?: string; readonly value?: string }[];
    readonly ports?: readonly { containerPort: number; hostPort?: number; hostIP?: string; protocol?: string }[];
  }[];
}

/**
 * Summarizes a pod's addresses, ports and programs. The cache stores this summary instead of the full commands, ports
 * and annotations.
 */
export function basePodProfile(pod: Pod): Omit<InstanceProfile, 'machine'> {
  const { name, namespace } = pod.metadata;
  const { hostname = name, subdomain, hostNetwork = false, containers }: WholeSpec = pod.spec;
  const [main] = containers;
  const ports = containers.flatMap((one) => one.ports ?? []).filter(({ protocol = 'TCP' }) => protocol === 'TCP');
  // The DNS names that a pod with a `subdomain` gets
  // (https://kubernetes.io/docs/concepts/services-networking/dns-pod-service/#pod-hostname-and-subdomain-field).
  const inService = ['', `.${namespace}`, `.${namespace}.svc`].map((end) => `${hostname}.${subdomain}${end}`);
  const hasFixedHeap = containers.some(({ command = [], args = [], env = [] }) =>
    setsHeapSize([...command, ...args, ...env.map(({ value = '' }) => value)]),
  );
  const commandLine = [...(main?.command ?? []), ...(main?.args ?? [])];
  const variables = (main?.env ?? []).map((variable) => `${variable.name}=${variable.value}`);
  return {
    memberIds: homeostatAnnotationListOf(pod, 'member'),
    addresses: hostNetwork || pod.status.podIP === undefined ? [] : [pod.status.podIP],
    hostNames: [hostname, ...(subdomain === undefined ? [] : inService)],
    usesHostNetwork: hostNetwork,
    published: ports.flatMap(({ hostPort, hostIP }) =>
      hostPort ? { address: specificBindAddress(hostIP), port: hostPort } : [],
    ),
    ports: internByValue(ports.map(({ containerPort }) => containerPort)),
    programs: internByValue(
      containers.flatMap(({ image = '', command = [], args = [] }) => [
        containerImageBaseName(image),
        // If the container has no `command`, use an empty placeholder so that its first argument is not mistaken for
        // the program.
        ...programsInCommand([command[0] ?? '', ...command.slice(1), ...args]).filter(Boolean),
      ]),
    ),
    ...internByValue({
      ...countsIn(commandLine, variables),
      ...queuesIn(commandLine, variables),
      ...calledHostsIn(variables),
    }),
    ...internByValue(switchesIn([main?.command?.[0] ?? '', ...(main?.command?.slice(1) ?? []), ...(main?.args ?? [])])),
    ...timingOf(pod),
    mayKeepData:
      homeostatAnnotationOf(pod, 'role') === undefined &&
      (pod.spec.volumes ?? []).some((one) => one.persistentVolumeClaim),
    ...(isStatelessRole(homeostatAnnotationOf(pod, 'role')) && { isMarkedStateless: true }),
    ...((pod.spec.containers[0]?.readinessProbe ?? pod.spec.containers[0]?.livenessProbe)?.httpGet && {
      hasHttpCheck: true,
    }),
    ...(hasFixedHeap && { hasFixedHeap }),
  };
}

function timingOf({ spec, status }: Pod): Pick<InstanceProfile, 'restartsHungAfterMs' | 'startTookMs'> {
  const probe = spec.containers[0]?.livenessProbe;
  const ready = status.conditions?.find((condition) => condition.type === 'Ready' && condition.status === 'True');
  const startTookMs =
    Date.parse(ready?.lastTransitionTime ?? '') -
    Date.parse(status.containerStatuses?.[0]?.state?.running?.startedAt ?? '');
  return {
    ...(probe && { restartsHungAfterMs: 1_000 * (probe.periodSeconds ?? 10) * (probe.failureThreshold ?? 3) }),
    ...(startTookMs >= 0 && { startTookMs }),
  };
}

/** A node's names and addresses. Loopback addresses are included only if the agent runs on that node. */
const machineOf = memoizeWeak(({ metadata, status }: KubeNode): string[] => {
  const own = [metadata.name, ...(status.addresses ?? []).map(({ address }) => address)];
  const local = localAddresses();
  return own.some((one) => local.includes(one)) ? [...own, ...local] : own;
});

/** Whether a pod is reached at its node's address, because it uses the host network or a host port. */
export const usesNodeAddress = ({ usesHostNetwork, published }: Omit<InstanceProfile, 'machine'>): boolean =>
  usesHostNetwork || published.length > 0;

export function toPodInstanceProfile(pod: Pod, node: KubeNode | undefined): InstanceProfile {
  const profile = pod.profile ?? basePodProfile(pod);
  const { hostIP } = pod.status;
  if (!usesNodeAddress(profile)) return { ...profile, machine: [] };
  return { ...profile, machine: [hostIP ?? [], node === undefined ? [] : machineOf(node)].flat() };
}
