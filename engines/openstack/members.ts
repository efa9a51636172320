import type { LaunchFailure, NodeGroupMember } from '../../model/capacity/node-group.ts';
import type { Condition, ConditionType } from '../../model/conditions/condition.ts';
import type { ActionId } from '../../model/entity.ts';
import { phrase } from '../../model/messages/language.ts';
import { type Statement, templated } from '../../model/statement.ts';
import { launchFailureCauseFromText } from '../shared/cloud-provider.ts';
import { sanitizeErrorLine } from '../shared/error-text.ts';
import { computeHostDownConditionType, serverNotActiveConditionType } from './condition-types.ts';
import type { NovaFlavor, NovaLimits, NovaServer } from './nova.ts';

const actionPrefix = 'homeostat:';
export const novaServerActionTag = (actionId: ActionId): string => actionPrefix + actionId;

export function novaLaunchFailureOf(text: string): LaunchFailure {
  const cause = launchFailureCauseFromText(text, {
    quota: /quota|over a limit|LimitExceeded|maximum number of \w+( allowed \(\d+\))? exceeded/i,
    capacity: /no valid host|exhausted all hosts|insufficient compute resources|no more IP addresses/i,
  });
  return { cause, detail: sanitizeErrorLine(text) };
}

/** True if the server's compute host is down. The server's own status does not show this: it stays ACTIVE. */
const isHostDown = ({ host_status }: NovaServer): boolean => host_status === 'DOWN' || host_status === 'UNKNOWN';

/**
 * Maps a Nova server to a node group member state. A server that has ever run is never `failed`, even in ERROR, because
 * it may hold data and must be drained before removal.
 */
export function novaServerStateOf(server: NovaServer): NodeGroupMember['state'] {
  const task = server['OS-EXT-STS:task_state'] ?? '';
  if (/^(soft-)?deleting$/.test(task)) return 'terminating';
  if (task.startsWith('shelving')) return 'parked';
  if (server.status.startsWith('SHELVED')) return task === '' ? 'parked' : 'starting';
  if (server.status === 'BUILD') return 'starting';
  return server.status === 'ERROR' && server['OS-SRV-USG:launched_at'] === null ? 'failed' : 'running';
}

export function serverToGroupMember(server: NovaServer): NodeGroupMember {
  const state = novaServerStateOf(server);
  const createdBy = server.tags.find((tag) => /^homeostat:D-\d+\.\d+$/.test(tag))?.slice(actionPrefix.length);
  const addresses = Object.values(server.addresses).flatMap((ports) => ports.map(({ addr }) => addr));
  return {
    id: server.id,
    names: [server.name, ...addresses],
    zone: server['OS-EXT-AZ:availability_zone'] || null,
    state,
    createdAtMs: server.created,
    ...(createdBy && { createdBy: createdBy as ActionId }),
    // Protect a server whose host is down from removal: Nova would delete only its record and could leave the machine
    // running.
    ...((server.locked || isHostDown(server)) && { isProtected: true }),
    ...(state === 'failed' && { failure: novaLaunchFailureOf(server.fault?.message ?? 'ERROR') }),
  };
}

/** How many more servers of a flavor fit into the quota; null if it is unlimited. */
export function novaServersLeftInQuota(limits: NovaLimits, { vcpus, ram }: NovaFlavor): number | null {
  const resources = [
    [limits.maxTotalInstances, limits.totalInstancesUsed, 1],
    [limits.maxTotalCores, limits.totalCoresUsed, vcpus],
    [limits.maxTotalRAMSize, limits.totalRAMUsed, ram],
  ] as const;
  const fitting = resources.flatMap(([max, used, each]) =>
    max < 0 || each <= 0 ? [] : Math.floor((max - used) / each),
  );
  return fitting.length === 0 ? null : Math.max(0, Math.min(...fitting));
}

/**
 * Reports the faults of a node group's servers: a compute host that is down, or a server that is shut off, paused,
 * suspended or in error.
 */
export function novaServerConditionsOf(groupId: string, servers: readonly NovaServer[]): Condition[] {
  const condition = (
    type: ConditionType,
    key: string,
    server: NovaServer,
    reason: string,
    summary: Statement,
  ): Condition => ({
    type: type.id,
    key: `${type.id}/${groupId}/${key}`,
    entity: { kind: 'node-group', id: groupId },
    explains: [],
    object: { kind: 'Server', namespace: null, name: server.name },
    reason,
    summary,
    evidence: [],
    fix: { text: templated(phrase('Inspect the server')), command: ['openstack', 'server', 'show', server.id] },
    confidence: 1,
  });
  const onDownHosts = [...Map.groupBy(servers.filter(isHostDown), ({ hostId }) => hostId)].map(([hostId, guests]) => {
    const names = guests.map(({ name }) => name).join(', ');
    const summary = templated(phrase('The compute host of {0} does not report to Nova; their state is unknown'), names);
    return condition(computeHostDownConditionType, hostId, guests[0]!, guests[0]!.host_status!, summary);
  });
  const inactive = servers
    .filter(
      (server) => novaServerStateOf(server) === 'running' && /^(SHUTOFF|PAUSED|SUSPENDED|ERROR)$/.test(server.status),
    )
    .map((server) => {
      const summary = templated(phrase('Server {0} is {1}, and still uses quota'), server.name, server.status);
      return condition(serverNotActiveConditionType, server.id, server, server.status, summary);
    });
  return [...onDownHosts, ...inactive];
}
