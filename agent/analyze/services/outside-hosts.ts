import { idsNamed } from '../../../model/cluster/entity-alias.ts';
import { profiledIn } from '../../monitor/match-members.ts';
import type { ServiceScope } from './readings.ts';
import { namespaceOf } from './service-graph.ts';

export const hostNameOf = (address: string): string => address.replace(/:\d+$/, '');

/** The hosts that the settings of a workload's newest replica name. */
export function calledHostsOf(scope: ServiceScope, workloadId: string): string[] {
  const replicas = scope.topology.instancesOfWorkload.get(workloadId) ?? [];
  const newest = replicas.toSorted((a, b) => (b.startedAtMs ?? 0) - (a.startedAtMs ?? 0))[0];
  return [...scope.monitor.parts.values()].flatMap(
    ({ part }) => profiledIn(part).find(({ instance }) => instance.id === newest?.id)?.profile.calledHosts ?? [],
  );
}

/** Those that are no workload of the cluster: outside services, or mistyped names. */
export function outsideHostsOf(scope: ServiceScope, workloadId: string): string[] {
  const { inventory } = scope.topology;
  const isWatched = (host: string) => {
    // `db-0.db.shop.svc` is a pod behind the service `db.shop`, and `db-0.db` is one behind `db`.
    const names = [host, host.slice(host.indexOf('.') + 1)].flatMap((name) => [
      name,
      `${namespaceOf(workloadId)}${name}`,
    ]);
    return names.some((name) =>
      (['workload', 'instance'] as const).some((kind) => idsNamed([inventory], kind, name).length > 0),
    );
  };
  return calledHostsOf(scope, workloadId).filter((host) => !isWatched(hostNameOf(host)));
}
