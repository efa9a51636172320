import type { ClusterEvent, EventName } from '../../model/observation.ts';
import type { CollectionName, Collections } from './collections.ts';
import type { Change } from './follow.ts';
import { toolsOfPeople } from './managers.ts';
import { imagesOf } from './members.ts';
import { type ContainerStatus, idOf, type Keeper, type KubernetesObject, type Node, type Pod } from './objects.ts';
import { ownerOf } from './owners.ts';

type Told = Pick<ClusterEvent, 'entity' | 'name' | 'attributes'>;

/** What the change of an object means, where it means something. `placeOf` names the place that a pod fills. */
export function toEvents<Name extends CollectionName>(
  name: Name,
  change: Change<Collections[Name]>,
  placeOf: (pod: Pod) => string | null,
): Told[] {
  switch (name) {
    case 'pods':
      return podEvents(change as Change<Pod>, placeOf);
    case 'nodes':
      return nodeEvents(change as Change<Node>);
    case 'deployments':
    case 'statefulsets':
    case 'daemonsets':
      return keeperEvents(change as Change<Keeper>);
    default:
      return [];
  }
}

function podEvents({ before, after }: Change<Pod>, placeOf: (pod: Pod) => string | null): Told[] {
  const id = placeOf((after ?? before)!);
  return id === null
    ? []
    : whatHappened(before, after).map((event) => ({ entity: { kind: 'instance', id }, ...event }));
}

function whatHappened(before: Pod | null, after: Pod | null): Omit<Told, 'entity'>[] {
  const tell = (name: EventName, attributes: Told['attributes'] = {}) => ({ name, attributes });
  if (after === null) return [tell('instance.removed', { name: before!.metadata.name })];
  const was = new Map((before?.status.containerStatuses ?? []).map((one) => [one.name, one]));
  return (after.status.containerStatuses ?? []).flatMap((now) => {
    const ended = endedSince(was.get(now.name), now);
    const started = now.state?.running?.startedAt;
    return [
      ...(ended === undefined ? [] : [tell('instance.died', { exitCode: ended.exitCode })]),
      ...(ended?.reason === 'OOMKilled' ? [tell('instance.killed-for-memory')] : []),
      ...(started !== undefined && started !== was.get(now.name)?.state?.running?.startedAt
        ? [tell('instance.started')]
        : []),
    ];
  });
}

/** How a container has ended since it was last seen: it may have been started again meanwhile. */
function endedSince(was: ContainerStatus | undefined, now: ContainerStatus) {
  const [last, before] = [now, was].map((one) => one?.state?.terminated ?? one?.lastState?.terminated);
  return last?.finishedAt === before?.finishedAt ? undefined : last;
}

function nodeEvents({ before, after }: Change<Node>): Told[] {
  if (before === null || after === null) return [];
  const [was, is] = [before, after].map(({ spec }) => spec.unschedulable ?? false);
  if (was === is) return [];
  const entity = { kind: 'node', id: after.metadata.name } as const;
  return [{ entity, name: is ? 'node.cordoned' : 'node.uncordoned', attributes: whoSet(after, 'unschedulable') }];
}

function keeperEvents({ before, after }: Change<Keeper>): Told[] {
  if (before === null || after === null || before.metadata.generation === after.metadata.generation) return [];
  const entity = { kind: 'workload', id: idOf(after) } as const;
  const [from = 1, to = 1] = [before, after].map(({ spec }) => spec.replicas);
  const [previous, version] = [templateOf(before), templateOf(after)];
  const rollout = { previous, version, ...originOf(after), ...whoRolledOut(before, after) };
  return [
    ...(from === to
      ? []
      : [{ entity, name: 'workload.scaled', attributes: { from, to, ...whoSet(after, 'replicas') } } as const]),
    ...(previous === version ? [] : [{ entity, name: 'workload.deployed', attributes: rollout } as const]),
  ];
}

/**
 * The API server records no manager for a change that only removes a field, as the agent's own rollback may. An operator's tool
 * whose entry was there before is therefore not named: the core then goes by its own actions.
 */
function whoRolledOut(before: Keeper, after: Keeper): Told['attributes'] {
  const who = whoSet(after, 'template');
  const timesOf = ({ metadata }: Keeper) =>
    metadata.managedFields?.flatMap(({ manager, time }) => (manager === who.tool ? [time] : [])).join();
  return who.tool !== undefined && timesOf(before) === timesOf(after) ? {} : who;
}

/** What the agent would have been told of a rollout, had it been there. */
export function rolloutBefore(keeper: Keeper, previous: string): Told {
  const attributes = { previous, version: templateOf(keeper), ...originOf(keeper), ...whoSet(keeper, 'template') };
  return { entity: { kind: 'workload', id: idOf(keeper) }, name: 'workload.deployed', attributes };
}

/** `basket:2.1 (3f2c1ab9)`. */
const templateOf = ({ spec: { template } }: Keeper): string =>
  `${imagesOf(template.spec.containers)} (${template.digest})`;

/** Whether a rollout is a sync from a repository or a release of a chart, and of which commit where a pipeline has noted it. */
function originOf(keeper: Keeper): Told['attributes'] {
  const { annotations } = keeper.metadata;
  const isSynced = ['argo-cd', 'flux'].includes(ownerOf(keeper)?.kind ?? '');
  const kind = isSynced ? 'sync' : whoSet(keeper, 'template').controller === 'helm' ? 'release' : 'deploy';
  const commit = annotations?.['org.opencontainers.image.revision'];
  return commit === undefined ? { kind } : { kind, commit };
}

/** A tool of people, by its name, or the program that did it at its everyday work. Within one second people go first. */
function whoSet({ metadata }: KubernetesObject, field: string): Told['attributes'] {
  const all = metadata.managedFields?.filter(({ fieldsV1 = {} }) => `f:${field}` in fieldsV1) ?? [];
  const lastTime = all
    .map(({ time = '' }) => time)
    .sort()
    .at(-1);
  const last = all.filter(({ time = '' }) => time === lastTime).map(({ manager = '' }) => manager);
  const tool = last.find((manager) => toolsOfPeople.test(manager));
  if (tool !== undefined) return { tool };
  return last[0] ? { controller: last[0] } : {};
}
