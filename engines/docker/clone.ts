import type { ContainerCreateOptions, EndpointSettings } from 'dockerode';
import type { ActionId } from '../../model/entity.ts';
import {
  type ContainerSettings,
  composeServiceOf,
  containerInstanceIdOf,
  dockerComposeLabels,
  homeostatContainerLabels,
  requiredContainerNetworkOf,
} from './container.ts';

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

export interface ContainerCloneRequest {
  readonly name: string;
  readonly actionId: ActionId;
  /** The workload's new desired replica count, which is stored in a label on the clone. */
  readonly desired: number;
}

/**
 * Builds the options to create a clone of a container. Any host name, environment value or argument equal to the
 * template's name is replaced by the new name. A fixed IP address is kept only if the name is unchanged, which means
 * that the same container is being recreated.
 */
export function cloneCreateOptions(
  template: ContainerSettings,
  request: ContainerCloneRequest,
): ContainerCreateOptions {
  const { Hostname, Healthcheck, Entrypoint, ...Config } = template.Config;
  const oldName = containerInstanceIdOf(template);
  const rename = (text: string): string => {
    const [key, ...rest] = text.split('=');
    if (text === oldName) return request.name;
    return rest.join('=') === oldName ? `${key}=${request.name}` : text;
  };
  const [first] = endpointsOf(template, request.name);
  // When recreating a container, keep its host name if one was set explicitly. Docker's default host name is a prefix
  // of the container id.
  const isHostNamed = request.name === oldName && first !== undefined && !template.Id.startsWith(Hostname);
  return {
    ...Config,
    name: request.name,
    Env: (Config.Env ?? []).map(rename),
    Cmd: (Config.Cmd ?? []).map(rename),
    ...(Entrypoint ? { Entrypoint } : {}),
    ...(Healthcheck ? { Healthcheck } : {}),
    ...(Hostname === oldName || isHostNamed ? { Hostname: rename(Hostname) } : {}),
    ExposedPorts: Config.ExposedPorts ?? {},
    Labels: labelsOf(template, request),
    HostConfig: template.HostConfig,
    ...(first === undefined ? {} : { NetworkingConfig: { EndpointsConfig: Object.fromEntries([first]) } }),
  };
}

/** Networks to connect before the container starts, since the engine accepts only one at creation. */
export function extraNetworksOf(template: ContainerSettings, name: string): readonly Endpoint[] {
  return endpointsOf(template, name).slice(1);
}

type Endpoint = readonly [network: string, settings: EndpointSettings];

/** The network settings for a clone, with the container's primary network first. */
function endpointsOf(template: ContainerSettings, name: string): readonly Endpoint[] {
  const declared = requiredContainerNetworkOf(template);
  if (declared === null) return [];
  const oldName = containerInstanceIdOf(template);
  const { [homeostatContainerLabels.address]: address } = template.Config.Labels;
  const { [declared]: known, ...others } = template.NetworkSettings.Networks;
  const endpoint = (settings: EndpointSettings | undefined, IPv4Address?: string): EndpointSettings => {
    // Drop the alias that is the template's short container id. Docker gives the clone its own.
    const names = (settings?.Aliases ?? []).filter((alias) => !template.Id.startsWith(alias));
    const IPAMConfig = IPv4Address === undefined ? settings?.IPAMConfig : { IPv4Address };
    return {
      ...(names.length > 0 ? { Aliases: names.map((alias) => (alias === oldName ? name : alias)) } : {}),
      ...(name === oldName && IPAMConfig ? { IPAMConfig } : {}),
    };
  };
  const further = Object.entries(others).map(([network, settings]) => [network, endpoint(settings)] as const);
  return [[declared, endpoint(known, address)], ...further];
}

/**
 * The labels for a clone. It keeps the template's Compose labels, so that Compose recognizes it, but an additional
 * replica gets its own container number.
 */
function labelsOf(
  template: ContainerSettings,
  { name, actionId, desired }: ContainerCloneRequest,
): Record<string, string> {
  const { Labels } = template.Config;
  const labels: Record<string, string> = { ...Labels, [homeostatContainerLabels.createdBy]: actionId };
  if (homeostatContainerLabels.instance in labels) labels[homeostatContainerLabels.instance] = name;
  // Add no desired-replicas label to a Compose container that has none. The label would go stale the next time Compose
  // scales the service.
  if (homeostatContainerLabels.desired in labels || composeServiceOf(Labels) === null)
    labels[homeostatContainerLabels.desired] = String(desired);
  if (name === containerInstanceIdOf(template)) return labels;
  // A container without such labels is a workload of its own name, which its clone would not join.
  if (composeServiceOf(Labels) === null) labels[homeostatContainerLabels.workload] ??= containerInstanceIdOf(template);
  delete labels[homeostatContainerLabels.address];
  delete labels[dockerComposeLabels.replaces];
  if (dockerComposeLabels.number in labels) labels[dockerComposeLabels.number] = /\d+$/.exec(name)?.[0] ?? '1';
  return labels;
}
