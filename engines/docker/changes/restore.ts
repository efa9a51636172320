import { hash } from 'node:crypto';
import { asReplica, whyContainerNotClonable } from '../clone.ts';
import {
  composeDefinitionOf,
  containerInstanceIdOf,
  declaredHostnameOf,
  dockerComposeLabels,
  homeostatContainerLabels,
  requiredContainerNetworkOf,
  withLabels,
} from '../container.ts';
import { namespaceKeys } from '../replace/peers.ts';
import { isAnonymousVolume } from '../volumes.ts';
import {
  containerSettingAt,
  declaredSwapOf,
  type HostSize,
  namespaceOf,
  type SettingSection,
} from './setting-table.ts';
import { declaredVersionOf, definitionPath, diffSettings, type KeptContainer, sectionOf } from './settings.ts';

/** The earlier state of a container, or else that of another replica under its name. */
export function earlierSelfOf(present: KeptContainer, earlier: readonly KeptContainer[]): KeptContainer | undefined {
  const id = containerInstanceIdOf(present);
  // Replicas that Compose did not make may each have their own port or volume.
  const sibling = earlier.find((other) => composeDefinitionOf(other) || whyContainerNotClonable(other) === null);
  return earlier.find((other) => containerInstanceIdOf(other) === id) ?? (sibling && asReplica(sibling, id, present));
}

/**
 * The present container with the earlier values of some settings, and no other difference.
 * @throws if they do not fit its other settings
 */
export function withEarlierSettings(
  present: KeptContainer,
  earlier: KeptContainer,
  paths: readonly string[],
  host: HostSize,
): KeptContainer {
  const { version, image } = homeostatContainerLabels;
  const { configHash, imageId } = dockerComposeLabels;
  const donorOf = (path: string) => (paths.includes(path) ? earlier : present);
  const restored = withLabels(merged(present, earlier, paths), {
    [image]: donorOf('image').Config.Labels[image],
    [imageId]: donorOf('image id').Config.Labels[imageId],
    [version]: declaredVersionOf(donorOf(`labels.${version}`)),
  });
  const network = requiredContainerNetworkOf(restored) ?? '';
  if (network in present.NetworkSettings.Networks && !(network in restored.NetworkSettings.Networks))
    throw new Error(`${containerInstanceIdOf(present)} would lose ${network}, which has become its main network`);
  // Compose leaves a container alone whose hash is that of the file, so a mix of two definitions gets a hash of neither.
  const isAsEarlier = diffSettings(earlier, restored, host).every(({ path }) => path === definitionPath);
  const { Labels } = earlier.Config;
  if (isAsEarlier) return withLabels(restored, { [configHash]: Labels[configHash], [version]: Labels[version] });
  const definition = composeDefinitionOf(present);
  return withLabels(restored, { [configHash]: definition && hash('sha256', `${definition} ${paths.toSorted()}`) });
}

function merged(present: KeptContainer, earlier: KeptContainer, paths: readonly string[]): KeptContainer {
  const donorOf = (path: string) => (paths.includes(path) ? earlier : present);
  const taken = (section: SettingSection) => {
    const keys = paths.map(containerSettingAt).flatMap((setting) => (setting?.section === section ? setting.keys : []));
    const earlierValueOf = (key: string) => {
      const namespace = namespaceKeys.find((known) => known === key);
      return namespace ? namespaceOf(earlier, namespace) : sectionOf(earlier, section)[key];
    };
    return Object.fromEntries(keys.map((key) => [key, earlierValueOf(key)]));
  };
  const entries = <Value>(group: string, read: (from: KeptContainer) => (readonly [string, Value])[]) =>
    [present, earlier].flatMap((from) => read(from).filter(([name]) => donorOf(`${group}.${name}`) === from));
  const variables = entries('environment', ({ Config }) =>
    (Config.Env ?? []).map((entry) => [entry.replace(/=.*/s, ''), entry]),
  );
  const networks = entries('networks', ({ Id, NetworkSettings }) =>
    Object.entries(NetworkSettings.Networks).map(([name, endpoint]) => [
      name,
      { ...endpoint, Aliases: endpoint.Aliases?.filter((alias: string) => alias !== Id.slice(0, 12)) },
    ]),
  );
  const { Memory = 0 } = donorOf('mem_limit').HostConfig;
  return {
    ...present,
    Image: donorOf('image id').Image,
    Mounts: paths.includes('volumes') ? earlierMounts(present, earlier) : present.Mounts,
    NetworkSettings: { Networks: Object.fromEntries(networks) },
    Config: {
      ...present.Config,
      ...taken('Config'),
      Hostname: declaredHostnameOf(donorOf('hostname')) ?? '',
      Env: variables.map(([, entry]) => entry),
      Labels: Object.fromEntries(entries('labels', ({ Config }) => Object.entries(Config.Labels))),
    },
    HostConfig: {
      ...present.HostConfig,
      ...taken('HostConfig'),
      MemorySwap: Memory && (declaredSwapOf(donorOf('memswap_limit')) ?? 2 * Memory),
    },
  };
}

/** An anonymous volume stays the one that has the present data. */
const earlierMounts = (present: KeptContainer, earlier: KeptContainer) =>
  earlier.Mounts.map(
    (was) =>
      present.Mounts.find((is) => is.Destination === was.Destination && [was, is].every(isAnonymousVolume)) ?? was,
  );
