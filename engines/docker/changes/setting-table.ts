import { type ContainerSettings, containerCpuLimitOf, containerImageNameOf, declaredHostnameOf } from '../container.ts';
import type { namespaceKeys } from '../replace/peers.ts';
import { isAnonymousVolume } from '../volumes.ts';

/* A container's settings, by the names that they have in a Compose file. */

export interface HostSize {
  readonly cpuCores: number;
  readonly memoryBytes: number;
}

export type SettingSection = 'Config' | 'HostConfig';

export interface ContainerSetting {
  /** `limit`: the engine changes it in a running container. */
  readonly kind: 'program' | 'setting' | 'limit' | 'privilege' | 'volumes';
  readonly section: SettingSection;
  readonly keys: readonly string[];
  /** Defaults to the value of the first key. */
  readonly read?: (container: ContainerSettings, host: HostSize) => unknown;
  /** Compose lists its entries in a random order. */
  readonly isUnordered?: true;
}

const inSection =
  (section: SettingSection) =>
  (kind: ContainerSetting['kind'], ...keys: string[]): ContainerSetting => ({ kind, section, keys });
const [config, host] = [inSection('Config'), inSection('HostConfig')];

/** The engine cannot remove a limit from a container, so one of the host's whole size counts as none. */
const below = (limit: number | null | undefined, size: number) =>
  limit && limit > 0 && limit < size ? limit : undefined;

/** Another container is compared by its name. A whole id would also look like a key. */
export const namespaceOf = ({ HostConfig, peerNames }: ContainerSettings, key: (typeof namespaceKeys)[number]) =>
  HostConfig[key]?.replace(/(?<=^container:)[0-9a-f]{64}$/, (id) => peerNames?.[id] ?? id.slice(0, 12));

const namespace = (key: (typeof namespaceKeys)[number]): ContainerSetting => ({
  ...host('privilege', key),
  read: (container) => namespaceOf(container, key),
});

/** Unless it is declared, the engine sets the bound on memory and swap to twice the memory. */
export const declaredSwapOf = ({ HostConfig: { Memory, MemorySwap } }: ContainerSettings) =>
  Memory && MemorySwap !== 2 * Memory ? MemorySwap : undefined;

export const containerSettings: Readonly<Record<string, ContainerSetting>> = {
  image: { ...config('program', 'Image'), read: containerImageNameOf },
  'image id': { ...config('program'), read: ({ Image }) => Image?.slice(0, 19) },
  entrypoint: config('program', 'Entrypoint'),
  command: config('program', 'Cmd', 'ArgsEscaped'),
  working_dir: config('setting', 'WorkingDir'),
  healthcheck: config('setting', 'Healthcheck'),
  hostname: { ...config('setting', 'Hostname'), read: declaredHostnameOf },
  domainname: config('setting', 'Domainname'),
  mac_address: config('setting', 'MacAddress'),
  stop_signal: config('setting', 'StopSignal'),
  stop_grace_period: {
    ...config('setting', 'StopTimeout'),
    read: ({ Config }) => 'StopTimeout' in Config && Config.StopTimeout != null && `${Config.StopTimeout}s`,
  },
  tty: config('setting', 'Tty'),
  stdin_open: config('setting', 'OpenStdin', 'StdinOnce'),
  expose: { ...config('setting', 'ExposedPorts'), read: ({ Config }) => Object.keys(Config.ExposedPorts ?? {}).sort() },
  extra_hosts: { ...host('setting', 'ExtraHosts'), isUnordered: true },
  dns: host('setting', 'Dns'),
  dns_opt: host('setting', 'DnsOptions'),
  dns_search: host('setting', 'DnsSearch'),
  links: {
    ...host('setting', 'Links'),
    read: ({ HostConfig }) => HostConfig.Links?.map((link: string) => link.replace(/:.*\//, ':')).sort(),
  },
  ulimits: { ...host('setting', 'Ulimits'), isUnordered: true },
  shm_size: host('setting', 'ShmSize'),
  tmpfs: host('setting', 'Tmpfs'),
  init: host('setting', 'Init'),
  logging: host('setting', 'LogConfig'),
  sysctls: host('setting', 'Sysctls'),
  restart: {
    ...host('setting', 'RestartPolicy'),
    read: ({ HostConfig: { RestartPolicy: policy } }) =>
      policy?.Name !== 'no' && [policy?.Name, policy?.MaximumRetryCount].filter(Boolean).join(':'),
  },
  cpu_shares: host('setting', 'CpuShares'),
  cpuset: host('setting', 'CpusetCpus'),
  mem_reservation: host('setting', 'MemoryReservation'),
  mem_swappiness: host('setting', 'MemorySwappiness'),
  oom_score_adj: host('setting', 'OomScoreAdj'),
  cpus: {
    ...host('limit', 'NanoCpus', 'CpuQuota', 'CpuPeriod'),
    read: (container, size) => below(containerCpuLimitOf(container), size.cpuCores),
  },
  mem_limit: { ...host('limit', 'Memory'), read: ({ HostConfig }, size) => below(HostConfig.Memory, size.memoryBytes) },
  memswap_limit: { ...host('limit', 'MemorySwap'), read: declaredSwapOf },
  pids_limit: {
    ...host('limit', 'PidsLimit'),
    read: ({ HostConfig }) => below(HostConfig.PidsLimit, Number.POSITIVE_INFINITY),
  },
  user: config('privilege', 'User'),
  group_add: host('privilege', 'GroupAdd'),
  privileged: host('privilege', 'Privileged'),
  cap_add: host('privilege', 'CapAdd'),
  cap_drop: host('privilege', 'CapDrop'),
  security_opt: host('privilege', 'SecurityOpt'),
  read_only: host('privilege', 'ReadonlyRootfs'),
  devices: host('privilege', 'Devices'),
  ports: host('privilege', 'PortBindings'),
  pid: namespace('PidMode'),
  ipc: namespace('IpcMode'),
  network_mode: namespace('NetworkMode'),
  volumes: {
    ...host('volumes', 'Binds', 'Mounts', 'VolumesFrom'),
    read: ({ Mounts, Config }) =>
      (Mounts ?? [])
        .filter((mount) => !isAnonymousVolume(mount) || !(mount.Destination in (Config.Volumes ?? {})))
        .map((mount) =>
          isAnonymousVolume(mount)
            ? mount.Destination
            : `${mount.Name || mount.Source}:${mount.Destination}${mount.RW ? '' : ':ro'}`,
        )
        .sort(),
  },
  'image volumes': { ...config('setting', 'Volumes'), read: ({ Config }) => Object.keys(Config.Volumes ?? {}).sort() },
};

/** The keys that are not compared under their own names. The last five describe the client that created the container. */
export const namedSettingKeys: ReadonlySet<string> = new Set([
  ...Object.values(containerSettings).flatMap(({ keys }) => keys),
  ...['Env', 'Labels', 'AttachStdin', 'AttachStdout', 'AttachStderr', 'ConsoleSize', 'ContainerIDFile'],
]);

/** A key that the table lacks is `SECTION.KEY`. Nothing says what it permits on the host, so it counts as a privilege. */
export function containerSettingAt(path: string): ContainerSetting | undefined {
  const [section, key = ''] = path.split('.');
  if (section === 'Config') return config('setting', key);
  return section === 'HostConfig' ? host('privilege', key) : containerSettings[path];
}
