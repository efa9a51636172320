import type { ContainerInspectInfo } from 'dockerode';
import type { InstanceProfile } from '../../model/cluster/membership.ts';
import { isStatelessRole } from '../../model/cluster/stored-data.ts';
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
import { dockerComposeLabels, homeostatContainerLabels } from './container.ts';
import { httpCheckOf } from './http-check.ts';

/** Label with the comma-separated ids of the servers (such as Kafka brokers) that run in the container, or `none`. */
const memberLabel = 'homeostat.member';

const networksOf = ({ NetworkSettings }: ContainerInspectInfo) => Object.entries(NetworkSettings.Networks ?? {});

/**
 * Names and addresses of the Docker host, on which the agent also runs. Network gateways are included, because a
 * containerized agent reaches the host through them.
 */
export function dockerHostAddressesOf(name: string, containers: readonly ContainerInspectInfo[]): string[] {
  const gateways = containers.flatMap(networksOf).flatMap(([, { Gateway }]) => Gateway || []);
  return [...new Set([name, 'host.docker.internal', ...localAddresses(), ...gateways])];
}

export function toContainerProfile(
  container: ContainerInspectInfo,
  machine: readonly string[],
  lastAddress: string | null = null,
): InstanceProfile {
  const { Labels, Hostname, Domainname, Image, Entrypoint, Cmd, Env } = container.Config;
  const networks = networksOf(container);
  const usesHostNetwork = container.HostConfig.NetworkMode === 'host';
  const name = container.Name.replace(/^\//, '');
  const hostNames = [
    name,
    Labels[dockerComposeLabels.service],
    // With host networking, the container's host name is the host's.
    ...(usesHostNetwork ? [] : [Hostname, Domainname && `${Hostname}.${Domainname}`]),
    ...networks.flatMap(([network, { Aliases }]) => [`${name}.${network}`, ...(Aliases ?? [])]),
  ];
  const addresses = [
    Labels[homeostatContainerLabels.address],
    ...networks.flatMap(([, one]) => [one.IPAddress, one.GlobalIPv6Address]),
  ];
  const command = [Entrypoint ?? [], Cmd ?? []].flat();
  return {
    memberIds: Labels[memberLabel]?.match(/[^,\s]+/g) ?? [],
    addresses: present([...addresses, lastAddress ?? undefined]),
    hostNames: present(hostNames),
    machine,
    usesHostNetwork,
    published: publishedBy(container),
    ports: portsOf(container),
    programs: [containerImageBaseName(Image), ...programsInCommand(command)],
    ...countsIn(command, Env ?? []),
    ...queuesIn(command, Env ?? []),
    ...calledHostsIn(Env ?? []),
    ...switchesIn(command),
    restartsOnFailure:
      (container.HostConfig.RestartPolicy?.Name || 'no') !== 'no' || 'com.docker.swarm.service.id' in Labels,
    mayKeepData: !(homeostatContainerLabels.role in Labels) && (container.Mounts ?? []).some(({ RW }) => RW),
    ...(isStatelessRole(Labels[homeostatContainerLabels.role]) && { isMarkedStateless: true }),
    ...httpCheckOf(container.Config.Healthcheck?.Test ?? []),
    ...(setsHeapSize([Entrypoint ?? [], Cmd ?? [], Env ?? []].flat()) && { hasFixedHeap: true }),
  };
}

const present = (values: readonly (string | undefined)[]): string[] => [...new Set(values.flatMap((one) => one || []))];

type Bindings = Record<string, readonly { HostIp?: string; HostPort?: string }[] | null>;

/**
 * The container's published TCP ports. Reads both the live and the requested bindings, because Docker lists the live
 * ones only while the container runs.
 */
function publishedBy({ NetworkSettings, HostConfig, State }: ContainerInspectInfo): InstanceProfile['published'] {
  const requested: Bindings | null = HostConfig.PortBindings;
  const live: Bindings | null = NetworkSettings.Ports;
  // A container that has lost its network runs without its ports. With host networking, Docker lists none.
  const holds = (inner: string) =>
    ['running', 'paused'].includes(State.Status) &&
    (!live || HostConfig.NetworkMode === 'host' || Boolean(live[inner]?.length));
  return [live, requested]
    .flatMap((bindings: Bindings | null) => Object.entries(bindings ?? {}))
    .filter(([inner]) => !inner.endsWith('/udp'))
    .flatMap(([inner, bindings]) =>
      (bindings ?? []).map(({ HostIp, HostPort }) => ({
        address: specificBindAddress(HostIp),
        port: Number(HostPort),
        containerPort: Number.parseInt(inner, 10),
        ...(!requested?.[inner]?.some((binding) => binding.HostPort === HostPort) && { isDynamic: true as const }),
        ...(!holds(inner) && { isUnbound: true as const }),
      })),
    )
    .filter(({ port }) => port > 0);
}

/**
 * The ports that the container listens on: those in `*_LISTENERS` environment variables if there are any, otherwise the
 * image's exposed ports.
 */
function portsOf({ Config: { Env, ExposedPorts } }: ContainerInspectInfo): number[] {
  const listeners = (Env ?? []).filter((one) => /^\w+_LISTENERS=/.test(one)).join(',');
  const ports = listeners.match(/(?<=:)\d+(?=,|$)/g) ?? Object.keys(ExposedPorts ?? {});
  return ports.map((port) => Number.parseInt(port, 10));
}
