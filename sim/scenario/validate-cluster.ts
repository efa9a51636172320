import type { ValidationError } from '../../config/document.ts';
import type { PartiallyParsed } from '../../config/partial-parse.ts';
import { t } from '../../model/messages/language.ts';
import { placeableReplicas } from '../cluster/scheduler.ts';
import { checkReference } from './check-reference.ts';
import { type ClusterFile, clusterFileSchema, compileClusterDefinition } from './cluster-file.ts';
import { instanceIdsOfEntry, type KnownClusterEntities } from './cluster-outline.ts';
import { invalidValueError, type ScenarioPath } from './scenario-errors.ts';
import { parseBytes } from './units.ts';
import { validateScenarioWork } from './validate-work.ts';

type File = PartiallyParsed<ClusterFile>;
type Entry<Name extends keyof ClusterFile> = NonNullable<NonNullable<File[Name]>[number & keyof File[Name]]>;

/** Semantic validation of a fully defined cluster, as far as it could be parsed. */
export function validateScenarioCluster(file: File, outline: KnownClusterEntities): ValidationError[] {
  return [
    ...lists.flatMap((name) => duplicateIds(file[name] ?? [], name)),
    ...entries(file.zones, (zone, at) => checkReference('site', zone.site, [...at('zones'), 'site'], outline)),
    ...entries(file.nodes, (node, at) => checkReference('zone', node.zone, [...at('nodes'), 'zone'], outline)),
    ...entries(file.workloads, (entry, at) => validateWorkload(entry as Entry<'workloads'>, at('workloads'), outline)),
    ...entries(file.replicaGroups, (group, at) =>
      validateReplicaGroup(group as Entry<'replicaGroups'>, at('replicaGroups'), file, outline),
    ),
    ...entries(file.queues, (queue, at) =>
      checkReference('replica-group', queue.replicaGroup, [...at('queues'), 'replicaGroup'], outline),
    ),
    ...entries(file.jobs, (job, at) => validateJob(job.workload, [...at('jobs'), 'workload'], file, outline)),
    ...entries(file.slos, (slo, at) => checkReference('queue', slo.queue, [...at('slos'), 'queue'], outline)),
    ...entries(file.nodeGroups, (group, at) =>
      validateNodeGroup(group as Entry<'nodeGroups'>, at('nodeGroups'), file, outline),
    ),
    ...validateScenarioWork(file, outline),
    ...validateCapacity(file),
  ];
}

const lists = [
  'sites',
  'zones',
  'nodes',
  'nodeGroups',
  'workloads',
  'replicaGroups',
  'queues',
  'jobs',
  'slos',
] as const;

function entries<Item>(
  list: readonly (Item | undefined)[] | undefined,
  validate: (entry: Item, at: (name: string) => ScenarioPath) => readonly ValidationError[],
): ValidationError[] {
  return (list ?? []).flatMap((entry, i) =>
    entry === undefined ? [] : validate(entry, (name) => ['cluster', name, i]),
  );
}

function duplicateIds(
  list: readonly ({ readonly id?: string | undefined } | undefined)[],
  name: string,
): ValidationError[] {
  const ids = list.map((entry) => entry?.id);
  return ids.flatMap((id, i) => {
    const first = ids.indexOf(id);
    if (id === undefined || first === i) return [];
    return [
      invalidValueError(
        ['cluster', name, i, 'id'],
        t`${name}[${first}] is also named ${id}`,
        t`give each a unique name`,
      ),
    ];
  });
}

function validateNodeGroup(
  group: Entry<'nodeGroups'>,
  path: ScenarioPath,
  file: File,
  outline: KnownClusterEntities,
): ValidationError[] {
  const { id, nodes = [], zones = [], soldOut = [], interruptions = [] } = group;
  const isLaunched = (node = '') => node.startsWith(`${id}-`) && /^\d+$/.test(node.slice(`${id}-`.length));
  const taken = file.nodes?.find((node) => isLaunched(node?.id))?.id;
  return [
    ...(taken === undefined
      ? []
      : [
          invalidValueError(
            [...path, 'id'],
            t`a new node of this group would get the name ${taken}, which is already in use`,
            t`give each one a unique name`,
          ),
        ]),
    ...nodes.flatMap((node, i) => checkReference('node', node, [...path, 'nodes', i], outline)),
    ...zones.flatMap((zone, i) => checkReference('zone', zone, [...path, 'zones', i], outline)),
    ...soldOut.flatMap((out, i) => checkReference('zone', out?.zone, [...path, 'soldOut', i, 'zone'], outline)),
    ...interruptions.flatMap((one, i) =>
      isLaunched(one?.node) ? [] : checkReference('node', one?.node, [...path, 'interruptions', i, 'node'], outline),
    ),
  ];
}

function validateWorkload(
  entry: Entry<'workloads'>,
  path: ScenarioPath,
  outline: KnownClusterEntities,
): ValidationError[] {
  const errors = [
    ...checkReference('queue', entry.consumes, [...path, 'consumes'], outline),
    ...checkReference('queue', entry.produces, [...path, 'produces'], outline),
    ...checkReference('site', entry.site, [...path, 'site'], outline),
    ...(entry.dependsOn ?? []).flatMap((id, i) => {
      const at = [...path, 'dependsOn', i];
      if (id !== undefined && id === entry.id)
        return [invalidValueError(at, t`${id} cannot depend on itself`, t`name another workload, or remove the entry`)];
      return checkReference('workload', id, at, outline);
    }),
  ];
  const { memoryBase, memoryLimit } = entry;
  if (
    memoryBase !== undefined &&
    memoryLimit !== undefined &&
    parseBytes(memoryBase)! >= (parseBytes(memoryLimit) ?? Number.POSITIVE_INFINITY)
  ) {
    const message = t`${memoryBase} reaches the memoryLimit of ${memoryLimit}, so the instance would be OOM-killed immediately`;
    errors.push(invalidValueError([...path, 'memoryBase'], message, t`raise memoryLimit or lower memoryBase`));
  }
  return errors;
}

function validateReplicaGroup(
  group: Entry<'replicaGroups'>,
  path: ScenarioPath,
  file: File,
  outline: KnownClusterEntities,
): ValidationError[] {
  const members = group.members ?? [];
  const errors = members.flatMap((member, i) => validateMember(member, [...path, 'members', i], file, outline));
  for (const [i, member] of members.entries())
    if (member !== undefined && members.indexOf(member) !== i)
      errors.push(
        invalidValueError([...path, 'members', i], t`${member} is a member already`, t`list each member only once`),
      );
  if (group.members !== undefined)
    for (const name of ['quorum', 'minInSync'] as const)
      if ((group[name] ?? 0) > members.length)
        errors.push(
          invalidValueError(
            [...path, name],
            t`${group[name]} of ${members.length} members`,
            t`at most ${members.length}`,
          ),
        );
  return errors;
}

function validateMember(
  member: string | undefined,
  path: ScenarioPath,
  file: File,
  outline: KnownClusterEntities,
): ValidationError[] {
  const errors = checkReference('instance', member, path, outline);
  if (errors.length > 0 || member === undefined) return errors;
  const workload = file.workloads?.find((entry) => instanceIdsOfEntry(entry).includes(member));
  if (workload?.role !== 'worker' && workload?.role !== 'gateway') return [];
  const hint = t`members are instances of workloads of role broker, storage or coordinator`;
  return [invalidValueError(path, t`${member} is a ${workload.role}`, hint)];
}

function validateJob(
  id: string | undefined,
  path: ScenarioPath,
  file: File,
  outline: KnownClusterEntities,
): ValidationError[] {
  const errors = checkReference('workload', id, path, outline);
  const workload = file.workloads?.find((entry) => id !== undefined && entry?.id === id);
  if (errors.length > 0 || workload === undefined) return errors;
  const hint = t`name a workload of role worker with at least one replica`;
  if (workload.role === 'broker' || workload.role === 'gateway')
    return [invalidValueError(path, t`${id} is a ${workload.role} and runs no jobs`, hint)];
  return workload.replicas === 0 ? [invalidValueError(path, t`${id} has no replicas to run it`, hint)] : [];
}

/**
 * Checks that the workloads fit on the nodes. Reports only the first that does not, because it may be the reason that
 * later ones fail.
 */
function validateCapacity(file: File): ValidationError[] {
  const { sites, zones, nodes, workloads } = clusterFileSchema.shape;
  const isWhole =
    sites.safeParse(file.sites).success &&
    zones.safeParse(file.zones).success &&
    nodes.safeParse(file.nodes).success &&
    workloads.safeParse(file.workloads).success;
  if (!isWhole) return [];
  const spec = compileClusterDefinition({
    ...(file as ClusterFile),
    replicaGroups: [],
    queues: [],
    jobs: [],
    slos: [],
  });
  // Skip the capacity check if a zone or site is unknown; that error is reported separately.
  const names = (list: readonly { readonly id: string }[]) => new Set(list.map(({ id }) => id));
  const isPlaced =
    spec.nodes.every(({ zone }) => names(spec.zones).has(zone)) &&
    spec.zones.every(({ site }) => names(spec.sites).has(site)) &&
    spec.workloads.every(({ site }) => site === null || names(spec.sites).has(site));
  if (!isPlaced) return [];
  const placeable = placeableReplicas(spec);
  const short = spec.workloads.findIndex((workload, i) => placeable[i]! < workload.replicas);
  const workload = file.workloads?.[short];
  if (workload === undefined) return [];
  const message = t`only ${placeable[short]} of ${workload.replicas} instances of ${workload.id} fit on the nodes`;
  const each = t`each takes cpuCores ${workload.cpuCores} and memoryLimit ${workload.memoryLimit}`;
  const where = workload.site === undefined ? '' : t` in ${workload.site}`;
  return [
    invalidValueError(
      ['cluster', 'workloads', short, 'replicas'],
      message,
      t`${each}: add nodes${where}, or lower one of these`,
    ),
  ];
}
