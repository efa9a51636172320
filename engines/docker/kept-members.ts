import type { Kept } from '../../agent/ports.ts';
import { type ContainerSettings, generationOf, workloadIdOf } from './container.ts';

/** A container that was there and is not any more, since the picture of this time. */
export interface Gone {
  readonly container: ContainerSettings;
  readonly atMs: number;
}

/** What the pictures and events have told of a cluster's containers. */
export interface KnownMembers {
  /** In the last picture, oldest first. */
  readonly present: readonly ContainerSettings[];
  /** The last to go comes first. */
  readonly gone: readonly Gone[];
  /** Ids of containers that somebody stopped, and that were not started since. */
  readonly stopped: readonly string[];
  /** When the engine said that it removed which, Unix ms. */
  readonly removedAtMs: readonly (readonly [containerId: string, atMs: number])[];
}

/** Changes when this does not fit what an earlier version has written. */
const format = 1;
/** Also what has not changed is written again after this, ms: its age tells how long nobody has watched. */
const renewedAfterMs = 3_600_000;
/** What the settings of all containers may take together, in characters: about 2,000 containers. */
const settingsMax = 8_000_000;

/** What a cluster's containers ran with, from one process of the agent to the next. Settings hold secrets: they go nowhere else. */
export interface KeptMembers {
  /** Null where nothing was kept, or so long ago that it says nothing about today. */
  recall(nowMs: number, within: number): (KnownMembers & { readonly atMs: number }) | null;
  /** Writes only what has changed. */
  keep(members: KnownMembers, nowMs: number): void;
}

export function keptMembers(kept: Kept): KeptMembers {
  let written = { digest: '', atMs: 0 };
  return {
    recall(nowMs, withinMs) {
      const told = kept.read() as (KnownMembers & { format: number; atMs: number }) | null;
      return told?.format === format && nowMs - told.atMs < withinMs ? told : null;
    },
    keep(members, nowMs) {
      const digest = digestOf(members);
      if (digest === written.digest && nowMs - written.atMs < renewedAfterMs) return;
      written = { digest, atMs: nowMs };
      const present = members.present.map(settingsOf);
      const fits = fitting([...members.gone.map(({ container }) => container), ...present]);
      kept.write({
        // Other sections stay.
        ...(kept.read() as object | null),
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

function digestOf({ present, gone, stopped, removedAtMs }: KnownMembers): string {
  const all = [...present, ...gone.map(({ container }) => container)];
  const settings = all.map((one) => [generationOf(one), one.Name, ...Object.keys(one.NetworkSettings.Networks)]);
  return JSON.stringify([gone.length, settings, stopped, removedAtMs]);
}

/** How it runs and what it has logged of its health is nobody's business tomorrow. */
export function settingsOf(container: ContainerSettings): ContainerSettings {
  const { Id, Name, Created, Config, HostConfig, Mounts, NetworkSettings } = container;
  return { Id, Name, Created, Config, HostConfig, Mounts, NetworkSettings: { Networks: NetworkSettings.Networks } };
}

/** Ids of those that there is room for. One of each workload comes first: others can be made like it. */
function fitting(all: readonly ContainerSettings[]): ReadonlySet<string> {
  const ofEach = [...Map.groupBy(all, workloadIdOf).values()].map(([first]) => first!);
  const fits = new Set<string>();
  let room = settingsMax;
  for (const one of new Set([...ofEach, ...all])) {
    const size = JSON.stringify(one).length;
    if (size > room) continue;
    room -= size;
    fits.add(one.Id);
  }
  return fits;
}
