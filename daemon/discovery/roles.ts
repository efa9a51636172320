import { answersRequests, type ServiceScope } from '../../agent/analyze/services/readings.ts';
import { calleesOf, callersOf } from '../../agent/analyze/services/service-graph.ts';
import { holdsNoData, instanceProfilesOf, isClient, servesOthers } from '../../agent/guard/evidence/stateless.ts';
import { topologyOf } from '../../agent/monitor/topology.ts';
import type { InstanceProfile, WorkloadRole } from '../../model/cluster/membership.ts';
import { isDataStore, isMountedFolder, isStatelessRole } from '../../model/cluster/stored-data.ts';
import type { Workload } from '../../model/inventory.ts';
import { t } from '../../model/messages/language.ts';
import type { JoinedScans } from './join-scans.ts';
import type { Stack, StackService } from './stack.ts';

/** Stores that no profile describes, by their image or executable. A volume is no sign: many web applications have one. */
const storeProgram =
  /^(mongo(d|s|db)?|mariadbd?|sqlservr|cassandra|scylla|cockroach|clickhouse|couchdb|neo4j|influx(d|db)|elasticsearch|opensearch|etcd|(cp-)?(kafka|zookeeper)|redpanda|nats|minio|pgbouncer|memcached|valkey|keydb|dragonfly)(-server)?$/;
const proxies = ['nginx', 'haproxy', 'traefik', 'caddy', 'envoy'];

export const proxyRunBy = ({ programs }: StackService): string | undefined =>
  programs.find(({ name }) => proxies.includes(name))?.name;

export const storeRunBy = ({ programs }: StackService, profiles: readonly InstanceProfile[]): string | undefined =>
  programs.find(({ holdsData }) => holdsData)?.name ??
  profiles.flatMap((profile) => profile.programs).find((name) => storeProgram.test(name));

export interface SuggestedRole {
  readonly id: string;
  readonly name: string;
  /** Null if only the owner can tell. The agent then assumes that the service holds data. */
  readonly role: WorkloadRole | null;
  readonly why: string;
}

/** The role of each service of an application, with the reason. The monitor must already have the surveyed SLIs. */
export function suggestRoles({ monitor, nowMs }: JoinedScans, { services }: Stack): SuggestedRole[] {
  if (monitor.inventory === null) return [];
  const scope = { monitor, topology: topologyOf(monitor.inventory), nowMs };
  return services.flatMap((service) => {
    const { id, name, isManaged, isInfrastructure } = service;
    const workload = scope.topology.workloads.get(id);
    return workload && isManaged && !isInfrastructure
      ? { id, name, ...roleOf(service, workload, services, scope) }
      : [];
  });
}

const speaksHttp = (id: string, scope: ServiceScope): boolean =>
  answersRequests(scope, id) || scope.monitor.work.list().some((sli) => sli.workloadId === id && sli.unit !== 'jobs');

function roleOf(
  service: StackService,
  workload: Workload,
  services: readonly StackService[],
  scope: ServiceScope,
): Pick<SuggestedRole, 'role' | 'why'> {
  const { id, role, dataVolumes = [], ephemeralData } = workload;
  if (!isStatelessRole(role)) return { role, why: t`the engine reports this role` };
  const store = storeRunBy(service, instanceProfilesOf(scope, id));
  const volume = [...dataVolumes.filter((name) => !isMountedFolder(name)), ...(ephemeralData ?? [])][0];
  const fetchesWork = isClient(id, scope) && !servesOthers(id, scope) && !speaksHttp(id, scope);
  if (
    fetchesWork &&
    dataVolumes.length === 0 &&
    volume === undefined &&
    sharesDraftWithItsStore(service, services, scope)
  )
    return { role, why: t`it runs ${store} only as a client: nothing calls it, and it has no volume` };
  if (store !== undefined || isDataStore(workload))
    return { role: 'storage', why: t`it runs the data store ${store ?? service.name}` };
  if (volume !== undefined) return { role: null, why: t`it writes to the volume ${volume}` };
  if (fetchesWork) return { role, why: t`it fetches its own work, and nothing calls it` };
  if (dataVolumes.length > 0)
    return { role: null, why: t`it may be called, and writes to the folder ${dataVolumes[0]}` };
  const proxy = proxyRunBy(service);
  if (proxy !== undefined) return { role: 'gateway', why: t`it runs the proxy ${proxy}` };
  if (speaksHttp(id, scope)) return { role, why: t`it answers requests, and has no volume` };
  if (holdsNoData(id, scope).holds) return { role, why: t`it is no known data store, and has no volume` };
  const tier = tiersAround(id, services, scope);
  return tier
    ? {
        role,
        why: t`it has no volume, keeps its data in ${tier.store}, and is all that the web server ${tier.front} calls`,
      }
    : { role: null, why: t`it serves a protocol that is not known, and may keep data in memory` };
}

/**
 * Whether only a draft takes a service for a store, and a store that it calls runs the same program. A draft describes a
 * program, which may also run the scripts of that store's clients.
 */
function sharesDraftWithItsStore(
  service: StackService,
  services: readonly StackService[],
  scope: ServiceScope,
): boolean {
  const callees = services.filter(({ id }) => calleesOf(scope.topology, service.id).includes(id));
  const ofCallees = callees.flatMap(({ programs }) => programs.map(({ name }) => name));
  const others = service.programs.filter(({ name, draft }) => !draft || !ofCallees.includes(name));
  const isStore = (programs: StackService['programs']) =>
    storeRunBy({ ...service, programs }, instanceProfilesOf(scope, service.id)) !== undefined;
  return isStore(service.programs) && !isStore(others);
}

/**
 * The web server and the store between which an application server stands, whichever protocol it speaks. It must be the
 * only thing that each of its callers calls, so that it does their work and is no buffer beside it.
 */
function tiersAround(
  id: string,
  services: readonly StackService[],
  scope: ServiceScope,
): { front: string; store: string } | null {
  const { topology } = scope;
  const fronts = callersOf(topology, id);
  const isFront = (caller: string) => speaksHttp(caller, scope) && calleesOf(topology, caller).length === 1;
  const store = services.find(
    (callee) =>
      calleesOf(topology, id).includes(callee.id) &&
      (callee.holdsData || storeRunBy(callee, instanceProfilesOf(scope, callee.id))),
  );
  const front = services.find((caller) => caller.id === fronts[0]);
  return front && store && fronts.every(isFront) ? { front: front.name, store: store.name } : null;
}
