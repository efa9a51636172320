import { calleesOf } from '../../agent/analyze/services/service-graph.ts';
import { instancesWithProfiles } from '../../agent/monitor/match-members.ts';
import { consumersOf, type Topology, topologyOf } from '../../agent/monitor/topology.ts';
import { type Profile, profileInForce } from '../../config/profile.ts';
import { identifiesServer, recognize } from '../../config/profile-recognition.ts';
import { aliasesOf, idNamed } from '../../model/cluster/entity-alias.ts';
import { infrastructureName } from '../../model/cluster/infrastructure.ts';
import { workloadHoldsData } from '../../model/cluster/stored-data.ts';
import { type Inventory, isInstanceReady } from '../../model/inventory.ts';
import type { LookPermission } from '../../model/investigation/look.ts';
import type { MetricSurvey } from '../../model/telemetry/metric-survey.ts';
import { type JoinedScans, serviceIdOf } from './join-scans.ts';
import { inferQueueRoles } from './queue-roles.ts';
import type { Stack, StackQueue, StackService } from './stack.ts';
import { unwatchedInScans } from './unwatched-resources.ts';

/**
 * The services, programs, dependencies and queues in what the scans saw.
 * @param looks what the configuration is about to allow, if not what the scans were run with
 */
export function discoverStack(
  joined: JoinedScans,
  given: readonly Profile[],
  looks?: readonly LookPermission[],
): Stack {
  const profiles = given.map((profile) => profileInForce(profile));
  const { observedInventory: inventory, engineInventory } = joined.monitor;
  const surveys = joined.sources.flatMap(({ result }) => result.metrics ?? []);
  const sight = {
    hasEngine: Boolean(engineInventory?.nodes.length || engineInventory?.workloads.length),
    hasMetrics: surveys.length > 0,
  };
  if (inventory === null) return { ...sight, services: [], queues: [] };
  const topology = topologyOf(inventory);
  const services = servicesOf(joined, topology, surveys, profiles).sort((a, b) => a.id.localeCompare(b.id, 'en'));
  const queues = surveys
    .flatMap((survey) => survey.queues)
    .map(({ exporter, finishers = [], ...queue }): StackQueue => {
      if (exporter === null)
        return {
          ...queue,
          broker: undefined,
          producers: [],
          consumers: consumersOf(topology, queue.id).map(({ id }) => id),
        };
      const isBroker = profiles.some(({ name, holdsData }) => name === exporter.profile && holdsData);
      const broker = isBroker ? serviceIdOf(joined, exporter.workload) : undefined;
      const hints = {
        exporter: serviceIdOf(joined, exporter.workload),
        finishers: finishers.map((name) => serviceIdOf(joined, name)),
      };
      return { ...queue, broker, ...inferQueueRoles(queue.id, broker, services, hints) };
    });
  return { ...sight, services, queues, unwatched: unwatchedInScans(joined, services, looks) };
}

function servicesOf(
  joined: JoinedScans,
  topology: Topology,
  surveys: readonly MetricSurvey[],
  profiles: readonly Profile[],
): StackService[] {
  const { inventory } = topology;
  const idOf = ({ workload }: { readonly workload: string }) => serviceIdOf(joined, workload);
  const exports = Map.groupBy(
    surveys.flatMap((survey) => survey.exports),
    idOf,
  );
  const requests = Map.groupBy(
    surveys.flatMap((survey) => survey.requests),
    idOf,
  );
  const processes = Map.groupBy(instancesWithProfiles(joined.monitor), ({ instance }) => instance.workloadId);
  const logs = Map.groupBy(joined.logs, ({ entity }) => topology.instances.get(entity.id)?.workloadId);
  const managed = new Set(joined.monitor.engineInventory?.workloads.map(({ id }) => id));
  const serviceOf = (worker: MetricSurvey['workers'][number]) =>
    topology.instances.get(idNamed([inventory], 'instance', worker.instance ?? '') ?? '')?.workloadId ?? idOf(worker);
  const reports = Map.groupBy(
    surveys.flatMap(({ workers }) => workers),
    serviceOf,
  );
  const goals = Map.groupBy(
    surveys.flatMap((survey) => survey.goals),
    serviceOf,
  );
  return inventory.workloads.map((workload) => {
    const { id, desired } = workload;
    const exportedBy = (ids: readonly string[]) =>
      profiles.filter(({ name }) => ids.some((own) => exports.get(own)?.some(({ profile }) => profile === name)));
    const process = processes.get(id)?.[0]?.profile;
    const lines = logs.get(id)?.map(({ text }) => text) ?? [];
    const all = [...new Set([...recognize(profiles, { ...process, lines }), ...exportedBy([id])])];
    // Beside a server, a runtime is that of its exporter.
    const servers = all.filter(({ embedded }) => !embedded);
    const programs = servers.some(identifiesServer) ? servers : all;
    return {
      id,
      name: shortNameOf(inventory, id),
      ready: topology.instancesOfWorkload.get(id)?.filter(isInstanceReady).length ?? 0,
      desired,
      programs,
      executable: process?.programs.find((own) => profiles.some(({ name }) => name === own)) ?? process?.programs[0],
      image: process?.programs[0],
      measuredBy: exportedBy([id, ...(reports.get(id) ?? []).map(idOf)]),
      dependsOn: calleesOf(topology, id).sort(),
      requests: requests.get(id)?.[0],
      goals: goals.get(id) ?? [],
      holdsData: workloadHoldsData(workload) || programs.some(({ holdsData }) => holdsData),
      isManaged: managed.has(id),
      isInfrastructure: [id, process?.programs[0] ?? ''].some((name) => infrastructureName.test(name)),
      isWorker: reports.has(id),
      queueHints: [...(process?.queues ?? []), ...(process?.switches ?? [])],
    };
  });
}

/** Drops a project's prefix. A namespace stays, since another one may get a service of that name. */
function shortNameOf(inventory: Inventory, id: string): string {
  const isShort = (name: string) => id.endsWith(`-${name}`) && idNamed([inventory], 'workload', name) === id;
  return (id.includes('/') ? undefined : aliasesOf(inventory, { kind: 'workload', id }).find(isShort)) ?? id;
}
