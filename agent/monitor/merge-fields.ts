import type { EntityKind } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';

/** Two words on one field of one entity. */
export interface FieldDifference {
  readonly field: string;
  readonly own: string;
  readonly other: string;
}

/** What one source says of a field that matters; null where it does not say. */
type Read<Item> = (item: Item) => string | null;
type Fields<Key extends 'nodes' | 'workloads' | 'instances' | 'replicaGroups'> = Readonly<
  Record<string, Read<Inventory[Key][number]>>
>;

/** Sources look at different moments of a start: what is starting runs. */
const stateSaid = (state: string): string | null =>
  state === 'unknown' ? null : state === 'starting' ? 'running' : state;
/** `registry/app:v2` and `v2` are one version, told with and without where it comes from. */
const versionSaid = (version: string | null): string | null => version?.replace(/^.*[:/]/, '') ?? null;

const nodeFields: Fields<'nodes'> = { state: ({ state }) => stateSaid(state) };
const workloadFields: Fields<'workloads'> = { version: ({ version }) => versionSaid(version) };
const instanceFields: Fields<'instances'> = {
  state: ({ state }) => stateSaid(state),
  // Who does not run is not ready either way; who starts is about to be.
  ready: ({ ready, state }) => (ready === null || state !== 'running' ? null : ready ? 'ready' : 'not ready'),
  version: ({ version }) => versionSaid(version),
};
const groupFields: Fields<'replicaGroups'> = {
  members: ({ members }) =>
    members
      .map(({ instanceId }) => instanceId)
      .sort()
      .join(' '),
};

const fieldsThatMatter: Readonly<Partial<Record<EntityKind, Readonly<Record<string, unknown>>>>> = {
  node: nodeFields,
  workload: workloadFields,
  instance: instanceFields,
  'replica-group': groupFields,
};

/** The fields that matter of which two sources say different things. */
export function differences<Item>(kind: EntityKind, own: Item, other: Item): FieldDifference[] {
  const fields = (fieldsThatMatter[kind] ?? {}) as Readonly<Record<string, Read<Item>>>;
  return Object.entries(fields).flatMap(([field, read]) => {
    const [ours, theirs] = [read(own), read(other)];
    return ours === null || theirs === null || ours === theirs ? [] : [{ field, own: ours, other: theirs }];
  });
}

/** Where null or absent means "does not say"; elsewhere it is a fact, such as a group without a leader. */
const openFields: ReadonlySet<string> = new Set([
  'ready',
  'version',
  'previousVersion',
  'cpuLimitCores',
  'memoryLimitBytes',
  'diskBytes',
  'bootId',
  'upSinceMs',
  'partitions',
]);

/** What describes a process in one state comes with that state or not at all. */
const stateFields: ReadonlySet<string> = new Set(['state', 'pending', 'ready', 'startedAtMs', 'restarts', 'exits']);

type Fielded = Readonly<Record<string, unknown>>;

/** An entity as its owner tells it, with what only the other one says. */
export function fillIn<Item extends object>(own: Item, other: Item): Item {
  const ours = own as Fielded;
  const theirs = other as Fielded;
  const isUnseen = ours.state === 'unknown' && theirs.state !== 'unknown';
  const isAlike = ours.state === theirs.state;
  const filled: Record<string, unknown> = { ...ours };
  for (const [field, value] of Object.entries(theirs)) {
    if (field === 'labels') filled.labels = { ...(value as object), ...(ours.labels as object) };
    else if (isUnseen && stateFields.has(field)) filled[field] = value;
    else if (openFields.has(field) && (isAlike || field !== 'ready')) filled[field] = ours[field] ?? value;
  }
  return filled as Item;
}
