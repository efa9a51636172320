import { t } from '../messages/language.ts';

/** An amount of CPU and memory: the size of a node or a replica, or a sum of those. */
export interface Resources {
  readonly cpuCores: number;
  readonly memoryBytes: number;
}

/** Room that is held for coming replicas: the total, which is split evenly among `pods` placeholders. */
export interface Headroom extends Resources {
  readonly pods: number;
}

export const noResources: Resources = { cpuCores: 0, memoryBytes: 0 };

/** Rounds to millicores and bytes, so that sums and products compare exactly. */
export const resourcesFrom = (amountOf: (key: keyof Resources) => number): Resources => ({
  cpuCores: Math.round(1_000 * amountOf('cpuCores')) / 1_000,
  memoryBytes: Math.round(amountOf('memoryBytes')),
});

export const sumResources = (all: readonly Resources[]): Resources =>
  resourcesFrom((key) => all.reduce((sum, one) => sum + one[key], 0));

export const maxResources = (all: readonly Resources[]): Resources =>
  resourcesFrom((key) => all.reduce((most, one) => Math.max(most, one[key]), 0));

export const scaleResources = (one: Resources, factor: number): Resources => resourcesFrom((key) => one[key] * factor);

/** What `taken` leaves of `from`; never negative. */
export const resourcesLeft = (from: Resources, taken: Resources): Resources =>
  resourcesFrom((key) => Math.max(0, from[key] - taken[key]));

export const fitsWithin = (one: Resources, room: Resources): boolean =>
  one.cpuCores <= room.cpuCores && one.memoryBytes <= room.memoryBytes;

/** How many of `unit` cover `amount` in each resource that `unit` has. */
export function unitsToCover(amount: Resources, unit: Resources): number {
  const times = (key: keyof Resources) => (unit[key] > 0 ? Math.ceil(amount[key] / unit[key] - 1e-9) : 0);
  return Math.max(0, times('cpuCores'), times('memoryBytes'));
}

export const placeholderSizeOf = (room: Headroom): Resources => scaleResources(room, 1 / Math.max(1, room.pods));

export const headroomOf = (placeholder: Resources, pods: number): Headroom => ({
  ...scaleResources(placeholder, pods),
  pods,
});

/** The headroom in the parameters of `node-group.reserve`; undefined if they ask for whole nodes. */
export const headroomAskedBy = ({ cpuCores = 0, memoryBytes = 0, pods }: Partial<Headroom>): Headroom | undefined =>
  pods === undefined ? undefined : { cpuCores, memoryBytes, pods };

export const formatResources = ({ cpuCores, memoryBytes }: Resources): string =>
  t`${Number(cpuCores.toFixed(2))} cores, ${Number((memoryBytes / 2 ** 30).toFixed(2))} GiB`;
