import { isDeepStrictEqual } from 'node:util';
import type { ContainerInspectInfo } from 'dockerode';
import type { RestoredField } from '../../shared/change-sets.ts';
import { declaredEndpointOf } from '../clone.ts';
import {
  type ContainerSettings,
  composeDefinitionOf,
  containerImageNameOf,
  containerInstanceIdOf,
  containerVersionOf,
  homeostatContainerLabels,
  lastingNameOf,
} from '../container.ts';
import { containerSettingsOf } from '../container-store.ts';
import { hostsOf, volumeSourcesOf } from '../replace/peers.ts';
import {
  type ContainerSetting,
  containerSettingAt,
  containerSettings,
  type HostSize,
  namedSettingKeys,
  type SettingSection,
} from './setting-table.ts';

/* The one comparison of containers, behind the change history, undo and rollback. */

/** What is needed to create a container again, with the image that it ran. */
export type KeptContainer = ContainerSettings & Pick<ContainerInspectInfo, 'Image'>;

export const keptContainerOf = (container: KeptContainer): KeptContainer => ({
  ...containerSettingsOf(container),
  Image: container.Image,
});

/** The values are not redacted. One that is not set is undefined. */
export interface SettingEdit {
  readonly path: string;
  readonly before: unknown;
  readonly after: unknown;
}

/** The only edit if Compose has deployed another definition, and the engine shows no difference. */
export const definitionPath = 'config hash';

export const kindOfSetting = (path: string): ContainerSetting['kind'] => containerSettingAt(path)?.kind ?? 'setting';

/** The edits as a card shows them, and as their bounds are judged. What only describes another image is left out. */
export function restoredFieldsOf(edits: readonly SettingEdit[]): RestoredField[] {
  const has = (wanted: string) => edits.some(({ path }) => path === wanted);
  const describesImage = (path: string) => /^labels\.(org\.opencontainers\.image\.|org\.label-schema\.)/.test(path);
  return edits
    .filter(({ path }) => !(path === 'image id' && has('image')) && !(describesImage(path) && has('image id')))
    .map((edit) => ({
      ...edit,
      name: edit.path.replace(/^(environment|labels)\./, '').replace(/^networks\..*/, 'networks'),
      isPrivilege: kindOfSetting(edit.path) === 'privilege' || (edit.path.startsWith('networks.') && !edit.after),
    }));
}

export const sectionOf = (container: ContainerSettings, section: SettingSection) =>
  container[section] as unknown as Readonly<Record<string, unknown>>;

/** The engine writes an unset value as null, false, '' or an empty list, depending on the client that created it. */
const unlessEmpty = (value: unknown): unknown =>
  !value || (typeof value === 'object' && Object.keys(value).length === 0) ? undefined : value;

const { version, instance, desired, createdBy, writtenBy, returned, image, workload } = homeostatContainerLabels;
const bookkeepingLabels: readonly string[] = [
  version,
  instance,
  desired,
  createdBy,
  writtenBy,
  returned,
  image,
  workload,
];

/** The owner's version label, without the revision that the agent appends. */
export function declaredVersionOf(container: ContainerSettings): string | undefined {
  const declared = containerVersionOf(container).replace(/(\+[0-9a-f]{7})+$/, '');
  return declared === containerImageNameOf(container) ? undefined : declared;
}

function settingValuesOf(container: KeptContainer, host: HostSize): ReadonlyMap<string, unknown> {
  const values = new Map<string, unknown>();
  // Replicas may differ in a value that is their own name.
  const ownNames: readonly unknown[] = [containerInstanceIdOf(container), lastingNameOf(container)];
  const set = (path: string, value: unknown) => values.set(path, value === ownNames[0] ? '$INSTANCE' : value);
  for (const [path, { section, keys, read }] of Object.entries(containerSettings))
    set(path, unlessEmpty(read ? read(container, host) : sectionOf(container, section)[keys[0] ?? '']));
  for (const section of ['Config', 'HostConfig'] as const)
    for (const [key, value] of Object.entries(container[section]))
      if (!namedSettingKeys.has(key)) set(`${section}.${key}`, unlessEmpty(value));
  for (const [name, ...rest] of (container.Config.Env ?? []).map((entry) => entry.split('=')))
    set(`environment.${name}`, rest.join('='));
  for (const [name, value] of Object.entries(container.Config.Labels))
    if (!/^(com\.docker\.compose\.|desktop\.docker\.io\/)/.test(name) && !bookkeepingLabels.includes(name))
      set(`labels.${name}`, value);
  set(`labels.${version}`, declaredVersionOf(container));
  for (const [name, endpoint] of Object.entries(container.NetworkSettings.Networks)) {
    const { Aliases = [], Links, IPAMConfig, ...rest } = declaredEndpointOf(container, endpoint);
    const aliases = [...new Set(Aliases)].filter((alias) => !ownNames.includes(alias)).sort();
    set(`networks.${name}`, { aliases, ...(Links && { links: Links.toSorted() }), ...IPAMConfig, ...rest });
  }
  return values.set(definitionPath, composeDefinitionOf(container)?.slice(0, 7));
}

function isSameValue(path: string, a: unknown, b: unknown): boolean {
  const comparable = (value: unknown) =>
    containerSettingAt(path)?.isUnordered && Array.isArray(value) ? new Set(value) : value;
  return isDeepStrictEqual(comparable(a), comparable(b));
}

export const areSameEdits = (a: readonly SettingEdit[], b: readonly SettingEdit[]): boolean =>
  a.length === b.length &&
  a.every(({ path, before, after }) =>
    b.some(
      (edit) => edit.path === path && isSameValue(path, edit.before, before) && isSameValue(path, edit.after, after),
    ),
  );

export function diffSettings(was: KeptContainer, is: KeptContainer, host: HostSize): SettingEdit[] {
  const [before, after] = [settingValuesOf(was, host), settingValuesOf(is, host)];
  const edits = [...new Set([...before.keys(), ...after.keys()])]
    .map((path) => ({ path, before: before.get(path), after: after.get(path) }))
    .filter((edit) => !isSameValue(edit.path, edit.before, edit.after));
  // Compose hashes the ids of other containers too. And after the agent, it only puts its own hash back.
  const peerIdsOf = (container: KeptContainer) => [...hostsOf(container), ...volumeSourcesOf(container)].join();
  const isExplained = edits.length > 1 || peerIdsOf(was) !== peerIdsOf(is) || writtenBy in was.Config.Labels;
  return isExplained ? edits.filter(({ path }) => path !== definitionPath) : edits;
}

export function isAtSide(
  container: KeptContainer,
  edits: readonly SettingEdit[],
  side: 'before' | 'after',
  host: HostSize,
): boolean {
  const values = settingValuesOf(container, host);
  return edits.every((edit) => isSameValue(edit.path, values.get(edit.path), edit[side]));
}
