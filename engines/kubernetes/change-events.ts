import type { ClusterEvent, EventName } from '../../model/observation.ts';
import type { KubeCollectionName, KubeCollections } from './collections.ts';
import { activeStatusesOf } from './containers.ts';
import { interactiveToolPattern } from './field-authors.ts';
import type { KubeObjectUpdate } from './list-watch.ts';
import {
  type ContainerStatus,
  type KubeNode,
  type KubernetesObject,
  kubeIdOf,
  type Pod,
  type WorkloadController,
} from './objects.ts';
import { reconcilingOwnerOf } from './owners.ts';
import { formatImages, isPodInInventory } from './pod-members.ts';

type ChangeEvent = Pick<ClusterEvent, 'entity' | 'name' | 'attributes'>;
type PlatformLookup = (workload: WorkloadController) => string | undefined;

/**
 * Converts a change of a Kubernetes object to the agent's events, such as `instance.died`.
 * @param slotOf returns a pod's instance id, which a replacement pod inherits
 * @param platformOf names what scales a workload to zero, if anything does
 */
export function kubeChangeToClusterEvents<Name extends KubeCollectionName>(
  name: Name,
  change: KubeObjectUpdate<KubeCollections[Name]>,
  slotOf: (pod: Pod) => string | null,
  platformOf: PlatformLookup = () => undefined,
): ChangeEvent[] {
  switch (name) {
    case 'pods':
      return podEvents(change as KubeObjectUpdate<Pod>, slotOf);
    case 'nodes':
      return nodeEvents(change as KubeObjectUpdate<KubeNode>);
    case 'deployments':
    case 'statefulsets':
    case 'daemonsets':
      return workloadEvents(change as KubeObjectUpdate<WorkloadController>, platformOf);
    default:
      return [];
  }
}

function podEvents({ before, after }: KubeObjectUpdate<Pod>, slotOf: (pod: Pod) => string | null): ChangeEvent[] {
  const id = slotOf((after ?? before)!);
  return id === null
    ? []
    : podTransitions(before, after).map((event) => ({ entity: { kind: 'instance', id }, ...event }));
}

function podTransitions(before: Pod | null, after: Pod | null): Omit<ChangeEvent, 'entity'>[] {
  const eventOf = (name: EventName, attributes: ChangeEvent['attributes'] = {}) => ({ name, attributes });
  // A pod that has finished leaves the inventory too. Unannounced, the end of a batch would look like a broken inventory.
  const hasLeft = before !== null && isPodInInventory(before) && (after === null || !isPodInInventory(after));
  const removal = hasLeft ? [eventOf('instance.removed', { name: before.metadata.name })] : [];
  if (after === null) return removal;
  const was = new Map((before ? activeStatusesOf(before) : []).map((one) => [one.name, one]));
  const statuses = activeStatusesOf(after);
  const ofContainers = statuses.flatMap((now) => {
    const where = statuses.length > 1 ? { container: now.name } : {};
    const ended = endedSince(was.get(now.name), now);
    const started = now.state?.running?.startedAt;
    return [
      ...(ended === undefined ? [] : [eventOf('instance.died', { exitCode: ended.exitCode, ...where })]),
      ...(ended?.reason === 'OOMKilled' ? [eventOf('instance.killed-for-memory', where)] : []),
      ...(started !== undefined && started !== was.get(now.name)?.state?.running?.startedAt
        ? [eventOf('instance.started', where)]
        : []),
    ];
  });
  return [...ofContainers, ...removal];
}

/** The container's latest termination, if it is new since the last status. The container may have restarted since. */
function endedSince(was: ContainerStatus | undefined, now: ContainerStatus) {
  const [last, before] = [now, was].map((one) => one?.state?.terminated ?? one?.lastState?.terminated);
  return last?.finishedAt === before?.finishedAt ? undefined : last;
}

function nodeEvents({ before, after }: KubeObjectUpdate<KubeNode>): ChangeEvent[] {
  if (before === null || after === null) return [];
  const [was, is] = [before, after].map(({ spec }) => spec.unschedulable ?? false);
  if (was === is) return [];
  const entity = { kind: 'node', id: after.metadata.name } as const;
  return [
    { entity, name: is ? 'node.cordoned' : 'node.uncordoned', attributes: fieldAuthorOf(after, 'unschedulable') },
  ];
}

function workloadEvents(
  { before, after }: KubeObjectUpdate<WorkloadController>,
  platformOf: PlatformLookup,
): ChangeEvent[] {
  if (before === null || after === null || before.metadata.generation === after.metadata.generation) return [];
  const entity = { kind: 'workload', id: kubeIdOf(after) } as const;
  const [from = 1, to = 1] = [before, after].map(({ spec }) => spec.replicas);
  const [previous, version] = [templateOf(before), templateOf(after)];
  const rollout = { previous, version, ...originOf(after), ...rolloutAuthorOf(before, after) };
  return [
    ...(from === to
      ? []
      : [{ entity, name: 'workload.scaled', attributes: { from, to, ...scaleAuthorOf(after, platformOf) } } as const]),
    ...(previous === version ? [] : [{ entity, name: 'workload.deployed', attributes: rollout } as const]),
  ];
}

/** The scale subresource omits a count of zero, so KEDA's scaling to zero leaves no field manager. */
function scaleAuthorOf(after: WorkloadController, platformOf: PlatformLookup): ChangeEvent['attributes'] {
  const who = fieldAuthorOf(after, 'replicas');
  const controller = after.spec.replicas === 0 && Object.keys(who).length === 0 && platformOf(after);
  return controller ? { controller } : who;
}

/**
 * Who changed the pod template, according to `managedFields`. A tool such as kubectl is named only if this change
 * updated its entry. Otherwise it would be blamed for someone else's removal of a field, which leaves no entry.
 */
function rolloutAuthorOf(before: WorkloadController, after: WorkloadController): ChangeEvent['attributes'] {
  const who = fieldAuthorOf(after, 'template');
  const timesOf = ({ metadata }: WorkloadController) =>
    metadata.managedFields?.flatMap(({ manager, time }) => (manager === who.tool ? [time] : [])).join();
  return who.tool !== undefined && timesOf(before) === timesOf(after) ? {} : who;
}

/** The event for a rollout that happened before the agent started watching. */
export function backfilledRolloutEvent(controller: WorkloadController, previous: string, atMs: number): ChangeEvent {
  const who = fieldAuthorOf(controller, 'template');
  // The agent hands its fields back, so a manager that last wrote well before the rollout did not cause it.
  const isEarlier = controller.metadata.managedFields?.every(
    ({ time = '', fieldsV1 = {} }) => !('f:template' in fieldsV1) || Date.parse(time) < atMs - 10_000,
  );
  const attributes = {
    previous,
    version: templateOf(controller),
    ...originOf(controller),
    ...(!isEarlier && who),
  };
  return { entity: { kind: 'workload', id: kubeIdOf(controller) }, name: 'workload.deployed', attributes };
}

/** The template's images and digest: `basket:2.1 (3f2c1ab9)`. */
const templateOf = ({ spec: { template } }: WorkloadController): string =>
  `${formatImages(template.spec.containers)} (${template.digest})`;

/**
 * Whether a rollout is a GitOps sync, a Helm release or a plain deploy, and its commit if a pipeline has annotated it.
 */
function originOf(controller: WorkloadController): ChangeEvent['attributes'] {
  const { annotations } = controller.metadata;
  const isSynced = (reconcilingOwnerOf(controller)?.kind ?? 'operator') !== 'operator';
  const kind = isSynced ? 'sync' : fieldAuthorOf(controller, 'template').controller === 'helm' ? 'release' : 'deploy';
  const commit = annotations?.['org.opencontainers.image.revision'];
  return commit === undefined ? { kind } : { kind, commit };
}

/**
 * The field manager that last set a field: an interactive `tool` such as kubectl, or a `controller`. If both set the
 * field in the same second, the tool is reported.
 */
export function fieldAuthorOf({ metadata }: KubernetesObject, field: string): ChangeEvent['attributes'] {
  const all = metadata.managedFields?.filter(({ fieldsV1 = {} }) => `f:${field}` in fieldsV1) ?? [];
  const lastTime = all
    .map(({ time = '' }) => time)
    .sort()
    .at(-1);
  const last = all.filter(({ time = '' }) => time === lastTime).map(({ manager = '' }) => manager);
  const tool = last.find((manager) => interactiveToolPattern.test(manager));
  if (tool !== undefined) return { tool };
  return last[0] ? { controller: last[0] } : {};
}
