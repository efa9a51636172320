import { isIP } from 'node:net';
import { calleesOf, namespaceOf } from '../../agent/analyze/services/service-graph.ts';
import type { Integration } from '../../agent/integration.ts';
import { instanceAtAddress } from '../../agent/monitor/instance-addresses.ts';
import { byId } from '../../agent/monitor/inventory-index.ts';
import { profiledByWorkload } from '../../agent/monitor/match-members.ts';
import type { Monitor } from '../../agent/monitor/monitor.ts';
import { topologyOf } from '../../agent/monitor/topology.ts';
import type { Config } from '../../config/config.ts';
import { allowedLooks, hidesLockDetails } from '../../config/looks.ts';
import type { Profile } from '../../config/profile.ts';
import { usableProfiles } from '../../config/profile-files.ts';
import { recognize } from '../../config/profile-recognition.ts';
import type { LookTarget } from '../../investigate/looks/look-target.ts';
import { idsNamed } from '../../model/cluster/entity-alias.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import { lookBytesMax } from '../../model/investigation/look.ts';
import { containerAccessOf } from '../container-access.ts';
import type { IntegrationPorts } from '../open-integrations.ts';

export interface AllowedTarget extends LookTarget {
  readonly source: string;
}

/** Undefined unless the instance runs, in an integration that has `looks`. */
export type LookTargets = (monitor: Monitor, instanceId: string) => AllowedTarget | undefined;

const timeoutMs = 15_000;
const dependenciesMax = 5;

/** Null if the configuration allows no look. */
export function lookTargetsOf(
  config: Config,
  kinds: readonly Integration[],
  ports: IntegrationPorts,
): LookTargets | null {
  if (config.integrations.every((entry) => allowedLooks(entry).length === 0)) return null;
  const profiles = usableProfiles(config.profiles);
  const containerOf = containerAccessOf(config, kinds, ports);
  return (monitor, id) => {
    const container = containerOf(monitor, id);
    if (container === undefined || monitor.inventory === null) return undefined;
    const { entry } = container;
    const part = monitor.parts.get(entry.name)?.part ?? {};
    const replicas = profiledByWorkload(part).get(byId(part.instances ?? []).get(id)?.workloadId ?? '');
    const own = replicas?.find(({ instance }) => instance.id === id);
    if (own?.instance.state !== 'running' || allowedLooks(entry).length === 0) return undefined;
    const topology = topologyOf(monitor.inventory);
    const workload = topology.workloads.get(own.instance.workloadId);
    const calleeIds = calleesOf(topology, own.instance.workloadId);
    return {
      id,
      source: entry.name,
      allowed: allowedLooks(entry),
      hidesLockDetails: hidesLockDetails(config.llm, entry),
      programs: recognize(profiles, own.profile).map(({ name }) => name),
      usesHostNetwork: own.profile.usesHostNetwork,
      losesFilesOnRestart: workload?.domainId !== undefined,
      dependencies: calleeIds.slice(0, dependenciesMax).map((callee) => endpointOf(part, callee, profiles)),
      // MySQL names a client as reverse DNS does: `CONTAINER.NETWORK`.
      instanceAt: (address) => instanceAtAddress(part, isIP(address) ? address : address.replace(/\.[^.]*$/, '')),
      workloadAt: (address) => workloadAt(part, own.instance.workloadId, calleeIds, address),
      async run(exec, options) {
        const run = await container.run({ exec, timeoutMs, bytesMax: lookBytesMax }, options);
        if (run.end !== 'exited') throw new Error(run.why);
        return run;
      },
    };
  };
}

/** Of the workloads that a name may mean, it prefers a known callee, and then the one in the caller's namespace. */
function workloadAt(
  part: InventoryPart,
  callerId: string,
  calleeIds: readonly string[],
  address: string,
): string | undefined {
  const instance = instanceAtAddress(part, address);
  if (instance !== undefined) return instance.workloadId;
  const named = (name: string) => idsNamed([part], 'workload', name);
  // `db-0.db.shop.svc` is a pod behind the Service `db.shop`.
  const service = /([\w-]+\.[\w-]+\.svc)(\.|$)/.exec(address)?.[1] ?? address;
  const found = [`${namespaceOf(callerId)}${address}`, service].flatMap(named);
  return found.find((id) => calleeIds.includes(id)) ?? found[0];
}

function endpointOf(part: InventoryPart, id: string, profiles: readonly Profile[]): LookTarget['dependencies'][number] {
  const { profile } =
    profiledByWorkload(part)
      .get(id)
      ?.find(({ instance }) => instance.state === 'running') ?? {};
  const service = part.aliases?.find(({ entity, name }) => entity.id === id && name.includes('/'))?.name;
  const hostName =
    service?.split('/').slice(-2).reverse().join('.') ??
    profile?.hostNames.find((name) => `-${id.replace('/', '-')}`.endsWith(`-${name}`));
  const known = profile ? recognize(profiles, profile).flatMap((program) => program.recognize.ports) : [];
  const exposed = profile?.ports.toSorted((a, b) => a - b) ?? [];
  const [port, ...otherPorts] = new Set([...known.filter((one) => exposed.includes(one)), ...exposed]);
  // Of several networks, the caller may share only one.
  return {
    id,
    hostName,
    address: profile?.addresses.length === 1 ? profile.addresses[0] : undefined,
    port,
    otherPorts,
  };
}
