import {
  type _InstanceType,
  DescribeInstancesCommand,
  DescribeInstanceTypesCommand,
  type Instance,
} from '@aws-sdk/client-ec2';
import type { NodeGroup, NodeGroupMember } from '../../model/capacity/node-group.ts';
import type { AwsClients } from './clients.ts';

type NodeSize = NonNullable<NodeGroup['nodeSize']>;
type Machine = Pick<NodeGroupMember, 'names' | 'createdAtMs'>;

/** EC2 accepts at most this many instance ids in a filter, and this many instance types in a request. */
const [idsMax, typesMax] = [200, 100];

const chunks = <Item>(items: readonly Item[], size: number): Item[][] =>
  Array.from({ length: Math.ceil(items.length / size) }, (_, i) => items.slice(i * size, (i + 1) * size));

/**
 * Caches instance details that only EC2 reports: addresses, launch times and sizes. They never change, so each is read
 * once.
 */
export class Ec2InstanceCache {
  readonly #clients: AwsClients;
  readonly #machines = new Map<string, Machine>();
  readonly #sizes = new Map<string, NodeSize>();

  constructor(clients: AwsClients) {
    this.#clients = clients;
  }

  async read(ids: readonly string[], types: readonly string[], signal: AbortSignal): Promise<void> {
    const present = new Set(ids);
    for (const id of this.#machines.keys()) if (!present.has(id)) this.#machines.delete(id);
    const [newIds, newTypes] = [
      ids.filter((id) => !this.#machines.has(id)),
      types.filter((type) => !this.#sizes.has(type)),
    ];
    await Promise.all([
      ...chunks(newIds, idsMax).map((some) => this.#readInstances(some, signal)),
      ...chunks([...new Set(newTypes)], typesMax).map((some) => this.#readTypes(some, signal)),
    ]);
  }

  /**
   * Looks up instances with an `instance-id` filter. The `InstanceIds` parameter would fail the whole request if one id
   * were still unknown to EC2.
   */
  async #readInstances(ids: string[], signal: AbortSignal): Promise<void> {
    const Filters = [{ Name: 'instance-id', Values: ids }];
    const pages = await this.#clients.pages('ec2:DescribeInstances', signal, (NextToken, options) =>
      this.#clients.ec2.send(new DescribeInstancesCommand({ Filters, NextToken }), options),
    );
    const instances = pages.flatMap(({ Reservations = [] }) => Reservations).flatMap(({ Instances = [] }) => Instances);
    // Do not cache a pending instance, because it may still get more addresses.
    for (const one of instances) if (one.State?.Name !== 'pending') this.#machines.set(one.InstanceId!, machineOf(one));
  }

  async #readTypes(types: string[], signal: AbortSignal): Promise<void> {
    const InstanceTypes = types as _InstanceType[];
    const pages = await this.#clients.pages('ec2:DescribeInstanceTypes', signal, (NextToken, options) =>
      this.#clients.ec2.send(new DescribeInstanceTypesCommand({ InstanceTypes, NextToken }), options),
    );
    for (const { InstanceType, VCpuInfo, MemoryInfo } of pages.flatMap((page) => page.InstanceTypes ?? [])) {
      const [cpuCores, mebibytes] = [VCpuInfo?.DefaultVCpus, MemoryInfo?.SizeInMiB];
      if (InstanceType && cpuCores && mebibytes)
        this.#sizes.set(InstanceType, { cpuCores, memoryBytes: mebibytes * 2 ** 20 });
    }
  }

  machine(id: string): Machine | undefined {
    return this.#machines.get(id);
  }

  /** The minimum CPU and memory across these instance types. */
  smallest(types: readonly string[]): NodeSize | null {
    const sizes = types.flatMap((type) => this.#sizes.get(type) ?? []);
    if (sizes.length === 0) return null;
    const least = (key: keyof NodeSize) => Math.min(...sizes.map((size) => size[key]));
    return { cpuCores: least('cpuCores'), memoryBytes: least('memoryBytes') };
  }
}

function machineOf(instance: Instance): Machine {
  const { InstanceId, PrivateDnsName, PrivateIpAddress, PublicDnsName, PublicIpAddress, Ipv6Address, LaunchTime } =
    instance;
  const names = [InstanceId, PrivateDnsName, PrivateIpAddress, PublicDnsName, PublicIpAddress, Ipv6Address];
  return { names: names.filter((name): name is string => Boolean(name)), createdAtMs: LaunchTime?.getTime() ?? null };
}
