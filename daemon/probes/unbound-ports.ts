import { instancesWithProfiles } from '../../agent/monitor/match-members.ts';
import type { Monitor } from '../../agent/monitor/monitor.ts';
import { idNamed } from '../../model/cluster/entity-alias.ts';

const loopback = /^(localhost|127\.0\.0\.1|\[::1\])$/;

/** Whether a workload publishes this port of its containers, and none of them holds its host port now. */
export function lacksHostPort(monitor: Monitor, workloadId: string, containerPort: number | undefined): boolean {
  const bindings = instancesWithProfiles(monitor)
    .flatMap(({ instance, profile }) => (instance.workloadId === workloadId ? profile.published : []))
    .filter((binding) => binding.containerPort === containerPort);
  return bindings.length > 0 && bindings.every(({ isUnbound }) => isUnbound);
}

/**
 * Whether a URL leads to a host port that a container asks for and does not hold.
 * @param name what the URL is read for. If that is a workload which asks for the port, no other may stand in for it.
 */
export function isUnboundAddress(monitor: Monitor | undefined, name: string, url: URL): boolean {
  if (!monitor?.observedInventory) return false;
  const port = Number(url.port || (url.protocol === 'https:' ? 443 : 80));
  const host = url.hostname === 'localhost' ? '127.0.0.1' : url.hostname.replace(/^\[|\]$/g, '');
  const claims = instancesWithProfiles(monitor).flatMap(({ instance: { workloadId }, profile }) => {
    const isOnMachine = loopback.test(url.hostname) || profile.machine.includes(host);
    return profile.published
      .filter((binding) => binding.port === port && (binding.address === null ? isOnMachine : binding.address === host))
      .map(({ isUnbound }) => ({ workloadId, isUnbound }));
  });
  const namedId = idNamed([monitor.observedInventory], 'workload', name);
  const own = claims.filter(({ workloadId }) => workloadId === namedId);
  return claims.length > 0 && (own.length > 0 ? own : claims).every(({ isUnbound }) => isUnbound);
}
