import type { IntegrationStateStore } from '../../agent/ports.ts';
import { type ContainerSettings, containerGenerationOf, containerWorkloadIdOf } from './container.ts';

/** A removed container, and the time of the first snapshot without it. */
export interface RemovedContainer {
  readonly container: ContainerSettings;
  readonly atMs: number;
}

/** The present, stopped and removed containers of a cluster, as persisted across agent restarts. */
export interface KnownContainers {
  /** Containers in the last snapshot, oldest first. */
  readonly present: readonly ContainerSettings[];
  /** Most recently removed first. */
  readonly gone: readonly RemovedContainer[];
  /** Ids of containers that were stopped on request and not started since. */
  readonly stopped: readonly string[];
  /** Time of each container's `destroy` event, Unix ms. */
  readonly removedAtMs: readonly (readonly [containerId: string, atMs: number])[];
}

/** Version of the stored format; bump it on an incompatible change. */
const format = 1;
/**
 * The state is rewritten at this interval even if unchanged, so that its timestamp shows a restarted agent how long it
 * was down.
 */
const renewedAfterMs = 3_600_000;
/** Size limit for the settings of all containers, in characters: about 2,000 containers. */
const settingsMax = 8_000_000;

/**
 * Persists container settings across agent restarts. Settings contain secrets and must not be written anywhere else.
 */
export interface ContainerStore {
  /** Null if nothing is stored, or the stored state is too old. */
  load(nowMs: number, within: number): (KnownContainers & { readonly atMs: number }) | null;
  /** Skips the write if nothing has changed. */
  save(members: KnownContainers, nowMs: number): void;
}

export function containerStore(store: IntegrationStateStore): ContainerStore {
  let written = { digest: '', atMs: 0 };
  return {
    load(nowMs, withinMs) {
      const stored = store.read() as (KnownContainers & { format: number; atMs: number }) | null;
      return stored?.format === format && nowMs - stored.atMs < withinMs ? stored : null;
    },
    save(members, nowMs) {
      const digest = digestOf(members);
      if (digest === written.digest && nowMs - written.atMs < renewedAfterMs) return;
      written = { digest, atMs: nowMs };
      const present = members.present.map(containerSettingsOf);
      const fits = fitting([...members.gone.map(({ container }) => container), ...present]);
      store.write({
        // Keep the data that other components have written to the same store.
        ...(store.read() as object | null),
        heard: undefined,
        format,
        atMs: nowMs,
        ...members,
        present: present.filter(({ Id }) => fits.has(Id)),
        gone: members.gone.filter(({ container }) => fits.has(container.Id)),
      });
    },
  };
}

function digestOf({ present, gone, stopped, removedAtMs }: KnownContainers): string {
  const all = [...present, ...gone.map(({ container }) => container)];
  const settings = all.map((one) => [
    containerGenerationOf(one),
    one.Name,
    ...Object.keys(one.NetworkSettings.Networks),
  ]);
  return JSON.stringify([gone.length, settings, stopped, removedAtMs]);
}

/** Only the settings of a container, without its runtime state and health log. */
export function containerSettingsOf(container: ContainerSettings): ContainerSettings {
  const { Id, Name, Created, Config, HostConfig, Mounts, NetworkSettings, Image, peerNames } = container;
  const { Networks } = NetworkSettings;
  return { Id, Name, Created, Config, HostConfig, Mounts, NetworkSettings: { Networks }, Image, peerNames };
}

/**
 * Ids of the containers whose settings fit within the size limit. One container per workload is chosen first, because
 * the others can be cloned from it.
 */
function fitting(all: readonly ContainerSettings[]): ReadonlySet<string> {
  const ofEach = [...Map.groupBy(all, containerWorkloadIdOf).values()].map(([first]) => first!);
  const fits = new Set<string>();
  let remainingChars = settingsMax;
  for (const one of new Set([...ofEach, ...all])) {
    const size = JSON.stringify(one).length;
    if (size > remainingChars) continue;
    remainingChars -= size;
    fits.add(one.Id);
  }
  return fits;
}
