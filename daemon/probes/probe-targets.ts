import { instancesWithProfiles } from '../../agent/monitor/match-members.ts';
import type { Monitor } from '../../agent/monitor/monitor.ts';
import type { Probe, ProbeSettings } from '../../config/sli.ts';
import { idNamed } from '../../model/cluster/entity-alias.ts';
import type { EntityRef } from '../../model/entity.ts';
import { isInstanceReady } from '../../model/inventory.ts';

export interface ProbeTarget {
  readonly entity: EntityRef;
  readonly url: URL;
  /** The result that says nothing of the users' work. */
  readonly ignores?: 'good' | 'bad';
}

const replicasMax = 10;

/** Whether the owner has written or accepted a probe, or has declared the same request as a health check. */
export function isAccepted(monitor: Monitor, { isUnreviewed, workload, port, path }: Probe): boolean {
  if (!isUnreviewed) return true;
  const id = idNamed([monitor.observedInventory ?? {}], 'workload', workload);
  return instancesWithProfiles(monitor).some(
    ({ instance, profile: { httpCheck } }) =>
      instance.workloadId === id && httpCheck?.port === port && httpCheck?.path === path && !httpCheck?.isUncertain,
  );
}

/** Where a probe goes now. The addresses come from an engine, never from telemetry. */
export function probeTargets(
  monitor: Monitor,
  workloadId: string,
  { url, port, path = '/' }: ProbeSettings,
): ProbeTarget[] {
  if (url !== undefined) return [{ entity: { kind: 'workload', id: workloadId }, url: new URL(url) }];
  // The address of a stopped replica may be somebody else's by now.
  const replicas = instancesWithProfiles(monitor)
    .filter(({ instance }) => instance.workloadId === workloadId && !instance.unreadyByDesign)
    .filter(({ instance }) => ['running', 'starting', 'paused'].includes(instance.state))
    .sort((a, b) => (b.instance.startedAtMs ?? 0) - (a.instance.startedAtMs ?? 0));
  const hasReady = replicas.some(({ instance }) => isInstanceReady(instance));
  return replicas
    .flatMap(({ instance, profile }): ProbeTarget | [] => {
      const published = profile.published.find(({ containerPort }) => containerPort === port);
      if (published?.isUnbound) return [];
      const host = published ? (published.address ?? '127.0.0.1') : instance.networkAttached && profile.addresses[0];
      const address =
        host && URL.parse(`http://${host.includes(':') ? `[${host}]` : host}:${published?.port ?? port}${path}`);
      if (!address) return [];
      const target = { entity: { kind: 'instance', id: instance.id }, url: address } as const;
      if (published) return instance.state === 'starting' && hasReady ? { ...target, ignores: 'bad' } : target;
      if (isInstanceReady(instance)) return target;
      // No user may be routed to a replica that is not ready, however well it answers.
      return hasReady ? [] : { ...target, ignores: 'good' };
    })
    .slice(0, replicasMax);
}
