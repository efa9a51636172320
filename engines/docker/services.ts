import type { EntityAlias } from '../../model/cluster/entity-alias.ts';
import type { TopologyEdge } from '../../model/cluster/topology-edge.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import { hostDigest, hostsInSetting } from '../shared/setting-hosts.ts';
import {
  type ContainerSettings,
  containerInstanceIdOf,
  containerWorkloadIdOf,
  dockerComposeLabels,
  homeostatContainerLabels,
} from './container.ts';

/*
 * The names of the containers' workloads, and what each depends on.
 */

const workloadOf = (container: ContainerSettings) =>
  ({ kind: 'workload', id: containerWorkloadIdOf(container) }) as const;

type Network = ContainerSettings['NetworkSettings']['Networks'][string];

const networksOf = ({ NetworkSettings }: ContainerSettings) => Object.entries(NetworkSettings.Networks ?? {});

const distinct = <Item>(items: readonly Item[]): Item[] => [
  ...new Map(items.map((item) => [JSON.stringify(item), item])).values(),
];

/** A workload has its Compose service and the host names that its owner chose; an instance has its host name. */
export function containerAliases(containers: readonly ContainerSettings[]): EntityAlias[] {
  const all = containers.flatMap((container): EntityAlias[] => {
    const { Id, Name, Config, HostConfig } = container;
    const instance = { kind: 'instance', id: containerInstanceIdOf(container) } as const;
    const hostName = /^(host$|container:)/.test(HostConfig.NetworkMode ?? '') ? '' : Config.Hostname;
    const hosts: string[] = [hostName, ...networksOf(container).flatMap(([, { Aliases }]) => Aliases ?? [])];
    const chosen = hosts.filter((name) => !Id.startsWith(name) && name !== instance.id && `/${name}` !== Name);
    const names = [Config.Labels[dockerComposeLabels.service] ?? '', ...chosen];
    return [{ name: hostName, entity: instance }, ...names.map((name) => ({ name, entity: workloadOf(container) }))];
  });
  return distinct(all.filter(({ name, entity }) => name && name !== entity.id));
}

/** Digests of the possible hosts in a container's mounted configuration. */
export type MountedHostsOf = (container: ContainerSettings) => readonly string[];

/** Edges from queue labels, from Compose's `depends_on`, and from the hosts in environments, commands and mounted files. */
export function containerEdges(
  containers: readonly ContainerSettings[],
  mountedHostsOf: MountedHostsOf = () => [],
): TopologyEdge[] {
  const { project, service, dependsOn } = dockerComposeLabels;
  const reachable = containers.flatMap((container) => {
    const { Labels } = container.Config;
    const hosts = networksOf(container).flatMap(([network, settings]) =>
      hostNamesOf(container, settings).map((host) => `host ${network} ${host}`),
    );
    const keys = [`service ${Labels[project]} ${Labels[service]}`, ...hosts];
    return keys.map((key) => ({ key: key.toLowerCase(), to: workloadOf(container) }));
  });
  const byKey = Map.groupBy(reachable, ({ key }) => key);
  const known = hostsByDigest(containers.some((one) => mountedHostsOf(one).length > 0) ? containers : []);
  const edges = containers.flatMap((container) => {
    const from = workloadOf(container);
    const { Labels } = container.Config;
    const listed = (label: string) => Labels[label]?.match(/[^,\s]+/g) ?? [];
    const find = (key: string) =>
      byKey.get(key.toLowerCase())?.flatMap(({ to }) => (to.id === from.id ? [] : to)) ?? [];
    const queues = (label: string) => listed(label).map((id) => ({ kind: 'queue', id }) as const);
    const needed = listed(dependsOn).flatMap((entry) => find(`service ${Labels[project]} ${entry.split(':')[0]}`));
    const mounted = mountedHostsOf(container).flatMap((digest) => known.get(digest) ?? []);
    const called = [...hostsInSettings(container), ...mounted]
      .flatMap((host) => networksOf(container).flatMap(([network]) => find(`host ${network} ${host}`)))
      .filter(({ id }) => !needed.some((other) => other.id === id));
    const edgesTo = (targets: readonly TopologyEdge['to'][], kind: TopologyEdge['kind'], source: string) =>
      targets.map((to) => ({ kind, from, to, source }));
    return [
      ...edgesTo(queues(homeostatContainerLabels.consumesFrom), 'consumes-from', 'label'),
      ...edgesTo(queues(homeostatContainerLabels.producesTo), 'produces-to', 'label'),
      ...edgesTo(needed, 'depends-on', 'compose'),
      ...edgesTo(called, 'connects-to', 'settings'),
    ];
  });
  return distinct(edges);
}

export const hostsInSettings = memoizeWeak(
  ({ Config: { Env, Entrypoint, Cmd } }: ContainerSettings): readonly string[] =>
    [...(Env ?? []), [Entrypoint ?? [], Cmd ?? []].flat().join(' ')].flatMap(hostsInSetting),
);

const hostNamesOf = ({ Name, Config }: ContainerSettings, { Aliases, IPAddress }: Network): string[] =>
  [Name.slice(1), Config.Hostname, IPAddress, ...(Aliases ?? [])].filter(Boolean);

function hostsByDigest(containers: readonly ContainerSettings[]): Map<string, string> {
  const hosts = containers.flatMap((one) => networksOf(one).flatMap(([, network]) => hostNamesOf(one, network)));
  return new Map([...new Set(hosts)].map((host) => [hostDigest(host), host]));
}
