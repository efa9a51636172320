import { type ContainerSettings, lastingNameOf } from '../container.ts';

/* A container refers to another by an id, which does not survive that one's replacement. */

export const namespaceKeys = ['NetworkMode', 'PidMode', 'IpcMode'] as const;

type Namespaces = { readonly HostConfig: { readonly [Key in (typeof namespaceKeys)[number]]?: string | undefined } };

/** The ids or names of the containers whose namespaces it has joined. */
export const hostsOf = ({ HostConfig }: Namespaces): string[] =>
  namespaceKeys.flatMap((key) => /^container:(.+)/.exec(HostConfig[key] ?? '')?.[1] ?? []);

export const isGuestOf = (guest: Namespaces, host: ContainerSettings): boolean =>
  hostsOf(guest).some((reference) => reference === host.Id || reference === lastingNameOf(host));

/** The hosts, and the containers that have joined their namespaces. */
export function withGuests<Container extends ContainerSettings>(
  hosts: readonly Container[],
  all: readonly Container[],
): Container[] {
  const references = new Set(hosts.flatMap((host) => [host.Id, lastingNameOf(host)]));
  return [...new Set([...hosts, ...all.filter((one) => hostsOf(one).some((reference) => references.has(reference)))])];
}

export const volumeSourcesOf = ({ HostConfig }: ContainerSettings): string[] =>
  (HostConfig.VolumesFrom ?? []).map((entry: string) => entry.replace(/:.*/, ''));

export function withPeerNames<Container extends ContainerSettings>(
  container: Container,
  all: readonly ContainerSettings[],
): Container {
  const references = [...hostsOf(container), ...volumeSourcesOf(container)];
  if (references.length === 0) return container;
  const named = references.flatMap((reference) => {
    const peer = all.find((other) => other.Id === reference || lastingNameOf(other) === reference);
    return peer ? [[reference, lastingNameOf(peer)]] : [];
  });
  return { ...container, peerNames: Object.fromEntries(named) };
}

/** The guest, in the namespaces of its host's successor. */
export function movedToHost<Container extends ContainerSettings>(
  guest: Container,
  host: ContainerSettings,
  successorId: string,
): Container {
  const moved = namespaceKeys
    .filter((key) => isGuestOf({ HostConfig: { [key]: guest.HostConfig[key] } }, host))
    .map((key) => [key, `container:${successorId}`]);
  return { ...guest, HostConfig: { ...guest.HostConfig, ...Object.fromEntries(moved) } };
}
