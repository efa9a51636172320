import type { ContainerInspectInfo } from 'dockerode';
import type { IntegrationCapabilities } from '../../../agent/integration.ts';
import { builtInIntegrations } from '../../../daemon/integrations.ts';
import { containerHistory } from '../../../engines/docker/history.ts';
import { toDockerInventory } from '../../../engines/docker/inventory.ts';
import type { MemberEndpoint } from '../../../model/cluster/membership.ts';
import type { EntityIdentity, InventoryPart } from '../../../model/inventory.ts';

export interface ContainerSpec {
  readonly name: string;
  readonly ip?: string;
  readonly status?: string;
  readonly startedAtMs?: number;
  readonly labels?: Readonly<Record<string, string>>;
  readonly aliases?: readonly string[];
  /** `ADDRESS:PORT` on the host. */
  readonly publishes?: string;
  readonly hostNetwork?: true;
  readonly hasVolume?: true;
  readonly config?: object;
}

function inspected(shape: ContainerSpec): ContainerInspectInfo {
  const { name, ip = '', status = 'running', startedAtMs = 1_000, publishes } = shape;
  const [HostIp, HostPort] = publishes?.split(':') ?? [];
  const network = shape.hostNetwork ? 'host' : 'net';
  const StartedAt = new Date(startedAtMs).toISOString();
  return {
    Id: name,
    Name: `/${name}`,
    Created: '1970-01-01T00:00:01Z',
    RestartCount: 0,
    State: { Status: status, Running: status === 'running', ExitCode: 137, StartedAt, FinishedAt: StartedAt },
    HostConfig: { Memory: 0, NetworkMode: network, PortBindings: publishes && { '1/tcp': [{ HostIp, HostPort }] } },
    Config: {
      Image: 'registry:5000/app:1',
      Labels: { 'homeostat.workload': name.replace(/-\d+$/, ''), ...shape.labels },
      ...shape.config,
    },
    Mounts: shape.hasVolume ? [{ RW: true }] : [],
    NetworkSettings: { Networks: { [network]: { IPAddress: ip, Gateway: '192.0.2.1', Aliases: shape.aliases } } },
  } as unknown as ContainerInspectInfo;
}

const info = { name: 'host-1', cpuCores: 2, memoryBytes: 1e9, labels: {}, upSinceMs: null };

/** The inventory that the Docker integration reports for these containers. */
export const dockerInventoryPart = (containers: readonly ContainerSpec[]): InventoryPart =>
  toDockerInventory({ info, containers: containers.map(inspected) }, containerHistory());

/** @param at `HOST` or `HOST:PORT` */
export function memberIdentityAt(id: string, at: string, more: Partial<MemberEndpoint> = {}): EntityIdentity {
  const [host = '', port] = at.split(':');
  const addresses = /^[\d.]+$/.test(host) ? [host] : [];
  return {
    entity: { kind: 'instance', id },
    attributes: { 'server.address': host },
    endpoint: { host, addresses, port: Number(port) || null, isUp: true, ...more },
  };
}

/** The role that the integration of the given kind declares. */
export function integrationRole(kind: string, more: Partial<IntegrationCapabilities> = {}): IntegrationCapabilities {
  const { trust, owns, actions, server } = builtInIntegrations.find((one) => one.kind === kind)!;
  return { name: kind, kind, trust, owns, actions, ...(server && { server }), ...more };
}
