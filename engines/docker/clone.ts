import { posix } from 'node:path';
import type Docker from 'dockerode';
import type { ContainerCreateOptions, EndpointSettings, HostConfig, MountSettings } from 'dockerode';
import type { ActionId } from '../../model/entity.ts';
import {
  type ContainerSettings,
  composeServiceOf,
  containerInstanceIdOf,
  declaredHostnameOf,
  dockerComposeLabels,
  homeostatContainerLabels,
  requiredContainerNetworkOf,
  withLabels,
} from './container.ts';
import { volumeSourcesOf } from './replace/peers.ts';
import { isAnonymousVolume } from './volumes.ts';

/** Names a cloned container: the template's prefix plus the lowest unused number, such as `worker-7`. */
export function nextContainerName(template: string, taken: ReadonlySet<string>): string {
  const stem = template.replace(/\d+$/, '');
  const start = stem === template ? `${template}-` : stem;
  let number = 1;
  while (taken.has(`${start}${number}`)) number += 1;
  return `${start}${number}`;
}

/** Why a container cannot be cloned, or null. */
export function whyContainerNotClonable({ HostConfig, Mounts, Config, Name: name }: ContainerSettings): string | null {
  // Compose refuses to scale such a service, and its next `up` may keep the clone and remove the original.
  const isOfCompose = Config.Labels?.[dockerComposeLabels.number] !== undefined;
  if (isOfCompose && !/[-_]\d+$/.test(name)) return 'its Compose service has a fixed container_name';
  const ports: Readonly<Record<string, readonly { HostPort?: string }[] | null>> = HostConfig.PortBindings ?? {};
  const fixed = Object.values(ports).some((bindings) => bindings?.some(({ HostPort }) => HostPort));
  if (fixed) return 'it publishes a fixed port of the host';
  // Find a writable named volume, which a clone must not share. Anonymous volumes are fine, because the clone gets new
  // ones.
  const own = (Mounts ?? []).find(
    ({ Type, RW, Name }) => Type === 'volume' && RW && !/^[0-9a-f]{64}$/.test(Name ?? ''),
  );
  return own === undefined ? null : `it writes to its own volume ${own.Name}`;
}

interface ContainerCloneRequest {
  readonly name: string;
  readonly actionId: ActionId;
  /** The workload's new desired replica count, which is stored in a label on the clone. */
  readonly desired: number;
}

/** The settings of a container that a scale-out adds. Under the template's own name, it is that container again. */
export function cloneOf(template: ContainerSettings, { name, actionId, desired }: ContainerCloneRequest) {
  const { Labels } = template.Config;
  // On a Compose container, the count would go stale the next time Compose scales the service.
  const isCounted = homeostatContainerLabels.desired in Labels || composeServiceOf(Labels) === null;
  return withLabels(name === containerInstanceIdOf(template) ? template : asReplica(template, name), {
    [homeostatContainerLabels.createdBy]: actionId,
    [homeostatContainerLabels.desired]: isCounted ? String(desired) : undefined,
  });
}

/**
 * A container's settings for another replica. Any host name, alias, environment value or argument equal to its name
 * becomes the new name.
 * @param existing that replica, whose fixed addresses and anonymous volumes stay its own. A new one has none.
 */
export function asReplica<Container extends ContainerSettings>(
  template: Container,
  name: string,
  existing?: ContainerSettings,
): Container {
  const { Config, Mounts, NetworkSettings } = template;
  const oldName = containerInstanceIdOf(template);
  const rename = (text: string): string => {
    const [key, ...rest] = text.split('=');
    if (text === oldName) return name;
    return rest.join('=') === oldName ? `${key}=${name}` : text;
  };
  const endpoints = Object.entries(NetworkSettings.Networks).map(([network, endpoint]) => {
    const IPAMConfig = existing?.NetworkSettings.Networks[network]?.IPAMConfig;
    return [network, { ...endpoint, Aliases: endpoint.Aliases?.map(rename), IPAMConfig }];
  });
  const { MacAddress } = (existing?.Config ?? {}) as { MacAddress?: string };
  const Hostname = Config.Hostname === oldName ? name : existing && declaredHostnameOf(existing);
  const renamed = {
    ...template,
    Name: existing?.Name ?? `/${name}`,
    Config: { ...Config, Hostname, MacAddress, Env: Config.Env?.map(rename), Cmd: Config.Cmd?.map(rename) },
    Mounts: [
      ...Mounts.filter((mount) => !isAnonymousVolume(mount)),
      ...(existing?.Mounts.filter(isAnonymousVolume) ?? []),
    ],
    NetworkSettings: { Networks: Object.fromEntries(endpoints) },
  };
  const { instance, workload, address } = homeostatContainerLabels;
  const { number, replaces } = dockerComposeLabels;
  return withLabels(renamed, {
    [instance]: Config.Labels[instance] && name,
    // A container without such labels is a workload of its own name, which its clone would not join.
    [workload]: Config.Labels[workload] ?? (composeServiceOf(Config.Labels) === null ? oldName : undefined),
    [address]: existing?.Config.Labels[address],
    [replaces]: undefined,
    [number]: Config.Labels[number] && (/\d+$/.exec(name)?.[0] ?? '1'),
  });
}

/**
 * Podman reports a swappiness for every container, although cgroup v2 has none. Its runtime then refuses to start a
 * container that asks for that value.
 */
export async function withoutUnsupportedSettings(
  docker: Pick<Docker, 'info'>,
  container: ContainerSettings,
): Promise<ContainerSettings> {
  const { MemorySwappiness, ...HostConfig } = container.HostConfig;
  if (typeof MemorySwappiness !== 'number') return container;
  const { CgroupVersion } = await docker.info();
  return CgroupVersion === '2' ? { ...container, HostConfig } : container;
}

/** The request that creates a container with exactly these settings, on its main network. */
export function createOptionsOf(container: ContainerSettings): ContainerCreateOptions {
  const { Hostname: _, Healthcheck, Entrypoint, ...Config } = container.Config;
  const Hostname = declaredHostnameOf(container);
  const [first] = endpointsOf(container);
  // The engine rejects the ports that an image exposes if they are asked for in another container's network.
  const isGuest = container.HostConfig.NetworkMode?.startsWith('container:');
  return {
    ...Config,
    name: container.Name.slice(1),
    ...(Entrypoint ? { Entrypoint } : {}),
    ...(Healthcheck ? { Healthcheck } : {}),
    ...(Hostname ? { Hostname } : {}),
    ExposedPorts: isGuest ? {} : (Config.ExposedPorts ?? {}),
    HostConfig: { ...container.HostConfig, ...mountOptionsOf(container) },
    ...(first === undefined ? {} : { NetworkingConfig: { EndpointsConfig: Object.fromEntries([first]) } }),
  };
}

/** Attaches each anonymous volume by its name, as Compose does. Where `Mounts` lists none, the engine makes a new one. */
function mountOptionsOf(container: ContainerSettings): Pick<HostConfig, 'Mounts' | 'VolumesFrom'> {
  const { HostConfig: options, Mounts, peerNames = {} } = container;
  const declared = (options.Mounts ?? []).map((mount) => {
    if (mount.Type !== 'volume' || !/^([0-9a-f]{64})?$/.test(mount.Source ?? '')) return mount;
    return { ...mount, Source: Mounts.find(({ Destination }) => Destination === cleanPath(mount.Target))?.Name ?? '' };
  });
  const bound = (options.Binds ?? []).map((bind) => bind.split(':')[1] ?? bind);
  const taken = new Set(
    [...bound, ...declared.map(({ Target }) => Target), ...Object.keys(options.Tmpfs ?? {})].map(cleanPath),
  );
  // The container that lent its volumes may have been replaced since.
  const isLenderGone = volumeSourcesOf(container).some((reference) => !(reference in peerNames));
  const inherited = Mounts.filter(
    (mount) => !taken.has(mount.Destination) && (isLenderGone || isAnonymousVolume(mount)),
  ).map(
    ({ Type, Name, Source, Destination, RW }) =>
      ({ Type, Source: Name || Source, Target: Destination, ReadOnly: !RW }) as MountSettings,
  );
  return { Mounts: [...declared, ...inherited], ...(isLenderGone && { VolumesFrom: [] }) };
}

const cleanPath = (path: string): string => posix.resolve('/', path);

/** Networks to connect before the container starts, since the engine accepts only one at creation. */
export const extraNetworksOf = (container: ContainerSettings): readonly Endpoint[] => endpointsOf(container).slice(1);

type Endpoint = readonly [network: string, settings: EndpointSettings];

/** What was asked for on a network, without what the engine assigned, such as the alias that is the short id. */
export function declaredEndpointOf({ Id }: ContainerSettings, endpoint: EndpointSettings): EndpointSettings {
  const { Links, IPAMConfig, DriverOpts, GwPriority } = endpoint as EndpointSettings & { GwPriority?: number };
  const Aliases = endpoint.Aliases?.filter((alias) => alias !== Id.slice(0, 12));
  const given = Object.entries({ Aliases, Links, IPAMConfig, DriverOpts }).filter(
    ([, value]) => Object.keys(value ?? {}).length > 0,
  );
  return Object.fromEntries(GwPriority ? [...given, ['GwPriority', GwPriority]] : given);
}

/** With the container's main network first, even if it is disconnected from that. */
function endpointsOf(container: ContainerSettings): readonly Endpoint[] {
  const required = requiredContainerNetworkOf(container);
  if (required === null) return [];
  const { [homeostatContainerLabels.address]: IPv4Address, [dockerComposeLabels.service]: service } =
    container.Config.Labels;
  const { Networks } = container.NetworkSettings;
  const main = Object.keys(Networks).find((name) => Networks[name]?.NetworkID === required) ?? required;
  const { [main]: known = { Aliases: service && main !== 'bridge' ? [service] : [] }, ...others } = Networks;
  return [
    [main, { ...declaredEndpointOf(container, known), ...(IPv4Address && { IPAMConfig: { IPv4Address } }) }],
    ...Object.entries(others).map(([network, endpoint]) => [network, declaredEndpointOf(container, endpoint)] as const),
  ];
}
