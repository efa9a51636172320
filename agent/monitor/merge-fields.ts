import type { EntityKind } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';

/** Two sources' conflicting values for one field of an entity. */
export interface FieldDifference {
  readonly field: string;
  readonly own: string;
  readonly other: string;
}

/** Reads a compared field as one source reports it; null if the source does not report it. */
type Read<Item> = (item: Item) => string | null;
type Fields<Key extends 'nodes' | 'workloads' | 'instances' | 'replicaGroups'> = Readonly<
  Record<string, Read<Inventory[Key][number]>>
>;

/** Sources poll at different moments of a start, so `starting` counts as `running`. */
const normalizeState = (state: string): string | null =>
  state === 'unknown' ? null : state === 'starting' ? 'running' : state;
/** `registry/app:v2` and `v2` are the same version, with and without the image name. */
const normalizeVersion = (version: string | null): string | null => version?.replace(/^.*[:/]/, '') ?? null;

const nodeFields: Fields<'nodes'> = { state: ({ state }) => normalizeState(state) };
const workloadFields: Fields<'workloads'> = { version: ({ version }) => normalizeVersion(version) };
const instanceFields: Fields<'instances'> = {
  state: ({ state }) => normalizeState(state),
  // Readiness is compared only for running instances; a starting one is about to become ready.
  ready: ({ ready, state }) => (ready === null || state !== 'running' ? null : ready ? 'ready' : 'not ready'),
  version: ({ version }) => normalizeVersion(version),
};
const groupFields: Fields<'replicaGroups'> = {
  members: ({ members }) =>
    members
      .map(({ instanceId }) => instanceId)
      .sort()
      .join(' '),
};

const comparedFields: Readonly<Partial<Record<EntityKind, Readonly<Record<string, unknown>>>>> = {
  node: nodeFields,
  workload: workloadFields,
  instance: instanceFields,
  'replica-group': groupFields,
};

/** The compared fields on which two sources disagree. */
export function fieldDifferences<Item>(kind: EntityKind, own: Item, other: Item): FieldDifference[] {
  const fields = (comparedFields[kind] ?? {}) as Readonly<Record<string, Read<Item>>>;
  return Object.entries(fields).flatMap(([field, read]) => {
    const [ours, theirs] = [read(own), read(other)];
    return ours === null || theirs === null || ours === theirs ? [] : [{ field, own: ours, other: theirs }];
  });
}

/**
 * Fields that another source may fill in, because null there means "not reported". In other fields null has a meaning,
 * such as "no leader".
 */
const optionalFields: ReadonlySet<string> = new Set([
  'ready',
  'version',
  'previousVersion',
  'cpuLimitCores',
  'memoryLimitBytes',
  'diskBytes',
  'bootId',
  'rebootObstacles',
  'upSinceMs',
  'partitions',
]);

/** Fields that depend on `state`. They are copied from another source only together with `state`. */
const stateFields: ReadonlySet<string> = new Set(['state', 'pending', 'ready', 'startedAtMs', 'restarts', 'exits']);

type Fielded = Readonly<Record<string, unknown>>;

/** Returns a copy of `own` with its missing fields filled in from another source's version of the same entity. */
export function fillMissingFields<Item extends object>(own: Item, other: Item): Item {
  const ours = own as Fielded;
  const theirs = other as Fielded;
  const isUnseen = ours.state === 'unknown' && theirs.state !== 'unknown';
  const isAlike = ours.state === theirs.state;
  const filled: Record<string, unknown> = { ...ours };
  for (const [field, value] of Object.entries(theirs)) {
    if (field === 'labels') filled.labels = { ...(value as object), ...(ours.labels as object) };
    else if (isUnseen && stateFields.has(field)) filled[field] = value;
    else if (optionalFields.has(field) && (isAlike || field !== 'ready')) filled[field] = ours[field] ?? value;
  }
  return filled as Item;
}
