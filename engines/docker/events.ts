import type { ClusterEvent, EventName } from '../../model/observation.ts';
import { homeostatContainerLabels, matchesDockerLabel } from './container.ts';
import { interimRoleOf, isTemporaryName } from './replace/interim-names.ts';

/** The fields that the agent uses from one message of Docker's `GET /events`. */
export interface DockerEvent {
  readonly Type: string;
  readonly Action: string;
  readonly Actor: { readonly ID: string; readonly Attributes?: Readonly<Record<string, string>> };
  /** Unix time in ns. A JavaScript number cannot hold it exactly; the rounding error is below a microsecond. */
  readonly timeNano: number;
}

/**
 * The Docker event actions to subscribe to.
 * - `create` only triggers an inventory poll.
 * - `stop` shows that a later removal was intentional.
 * - `kill` is sent for every signal, so it reveals a shutdown in progress.
 * - `restart` is sent only for a requested restart; the restart policy sends `die` and `start` instead.
 */
export const watchedDockerEventActions = [
  'create',
  'start',
  'restart',
  'kill',
  'die',
  'stop',
  'oom',
  'pause',
  'unpause',
  'health_status',
  'update',
  'rename',
  'destroy',
  'connect',
  'disconnect',
] as const;

const namesOfActions: Readonly<Record<string, EventName>> = {
  start: 'instance.started',
  restart: 'instance.restarted',
  die: 'instance.died',
  oom: 'instance.killed-for-memory',
  pause: 'instance.paused',
  unpause: 'instance.unpaused',
  destroy: 'instance.removed',
  update: 'config.changed',
  connect: 'network.connected',
  disconnect: 'network.disconnected',
};

/** The container that an engine event is about: network events carry it as an attribute. */
export function eventContainerId(event: DockerEvent): string {
  return event.Type === 'network' ? (event.Actor.Attributes?.container ?? '') : event.Actor.ID;
}

/**
 * Translates one Docker event.
 * @param clusterLabel `key=value` of the cluster's containers
 * @param knownId the container's instance id, if known; network events carry no container labels
 * @returns null if the event belongs to another cluster or has no equivalent in the model
 */
export function dockerEventToClusterEvent(
  event: DockerEvent,
  clusterLabel: string,
  knownId: string | undefined,
): ClusterEvent | null {
  const attributes = event.Actor.Attributes ?? {};
  // The end of a container that the agent is replacing is no event of its instance.
  if (interimRoleOf(attributes.name ?? '') || isTemporaryName(attributes.name ?? '')) return null;
  const isOurs = event.Type === 'container' && matchesDockerLabel(attributes, clusterLabel);
  const id = knownId ?? (isOurs ? (attributes[homeostatContainerLabels.instance] ?? attributes.name) : undefined);
  // The health status is part of the action: `health_status: healthy`.
  const [action = '', health] = event.Action.split(': ');
  const name = action === 'health_status' ? 'instance.health-changed' : namesOfActions[action];
  if (id === undefined || name === undefined) return null;
  return {
    kind: 'event',
    source: 'docker',
    observedAtMs: Math.floor(event.timeNano / 1e6),
    entity: { kind: 'instance', id },
    name,
    attributes: {
      ...(attributes.exitCode === undefined ? {} : { exitCode: Number(attributes.exitCode) }),
      ...(health === undefined ? {} : { healthy: health === 'healthy' }),
      ...(event.Type === 'network' && attributes.name !== undefined ? { network: attributes.name } : {}),
    },
  };
}
