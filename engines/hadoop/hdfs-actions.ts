import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { z } from 'zod';
import { replaceWholeFile } from '../../config/files/replace-file.ts';
import { tryParseJson } from '../../model/strings/json.ts';
import { RequestRejected } from '../../net/rest-client.ts';
import type { ActionHandler, PolledEngine } from '../shared/polled-engine.ts';
import { stripeWidthOf, widestEcPolicy } from './erasure-coding.ts';
import type { NameServiceReading } from './hdfs.ts';
import { isDataNodeInService } from './name-node.ts';

export interface HdfsActionContext {
  readonly read: (signal: AbortSignal, forceScan: boolean) => Promise<readonly NameServiceReading[]>;
  readonly command: string | undefined;
  readonly hostsFile: string | undefined;
  readonly replication: number;
}

/*
 * HDFS actions run the `hdfs` command, because HDFS has no admin API over HTTP. Only `dfsadmin -refreshNodes` and
 * `balancer` are run, so an action can never delete data or end safe mode.
 */

/** Maintenance expiry. After it, the NameNode re-replicates the blocks of a DataNode that has not returned. */
const maintenanceMs = 86_400_000;
const hosts = z.array(z.looseObject({ hostName: z.string() }));

export const hdfsActions = (context: HdfsActionContext): PolledEngine['actions'] => ({
  'instance.drain': setState(context, 'IN_MAINTENANCE', /Maintenance/),
  'instance.undrain': setState(context, 'NORMAL', /In Service/),
  'instance.decommission': setState(context, 'DECOMMISSIONED', /Decommission/),
  'replica.rebalance': balancer(context),
});

function setState(
  context: HdfsActionContext,
  adminState: string,
  expectedState: RegExp,
): ActionHandler<'instance.drain' | 'instance.undrain' | 'instance.decommission'> {
  const { read, command, hostsFile, replication } = context;
  const isApplied = async (id: string, signal: AbortSignal) => {
    const listed = (await read(signal, false)).flatMap(({ state }) => state.dataNodes).filter((one) => one.id === id);
    return listed.length > 0 && listed.every((one) => expectedState.test(one.adminState));
  };
  return {
    async prepare({ spec: { target }, signal }) {
      if (command === undefined || hostsFile === undefined)
        throw new Error('`hdfsCommand` and `hostsFile` are not configured');
      const all = await read(signal, true);
      const dataNode = all.flatMap(({ state }) => state.dataNodes).find(({ id }) => id === target.id);
      if (all.length === 0) throw new Error('`nameNodes` names no supported NameNode');
      if (adminState !== 'NORMAL') for (const one of all) assertCanRemove(target.id, one, replication);
      const before = await readFile(hostsFile, 'utf8');
      const listed = hosts.safeParse(tryParseJson(before)).data ?? [];
      const own = listed.find(({ hostName }) => hostName === target.id || hostName === dataNode?.name);
      // Refuse if the hosts file does not list the DataNode. Writing a new list is unsafe, because the NameNode would
      // reject every DataNode missing from it.
      if (own === undefined) throw new Error(`${hostsFile} does not list ${target.id}`);
      Object.assign(own, {
        adminState,
        maintenanceExpireTimeInMS: adminState === 'IN_MAINTENANCE' ? Date.now() + maintenanceMs : undefined,
      });
      const refreshes = refreshesFor(all);
      const apply = async (text: string) => {
        replaceWholeFile(hostsFile, text, 'person');
        for (const args of refreshes) await promisify(execFile)(command, args, { signal });
      };
      return async () => {
        await apply(JSON.stringify(listed, null, 2));
        if (await isApplied(target.id, signal)) return;
        // Revert the file, or the change would take effect unchecked at some later refresh.
        await apply(before);
        throw new RequestRejected(
          `a NameNode does not read ${hostsFile}, so the change was undone; share the file with the NameNodes, or let \`hdfsCommand\` copy it to them`,
        );
      };
    },
    isDone: ({ spec, signal }) => isApplied(spec.target.id, signal),
  };
}

/** Throws if too few DataNodes would remain. HDFS would accept the command but never finish. */
function assertCanRemove(id: string, { service, state }: NameServiceReading, replication: number): void {
  const { nameNode, dataNodes, placement } = state;
  if (nameNode === null) throw new Error(`${service.id} has no active NameNode`);
  if (!dataNodes.some((one) => one.id === id)) return;
  if (nameNode.Safemode !== '') throw new Error(nameNode.Safemode);
  const left = dataNodes.filter((one) => one.id !== id && isDataNodeInService(one)).length;
  if (left < replication) throw new Error(`${left} DataNodes would be left for ${replication} replicas`);
  if (placement.policies === null) throw new Error(`the erasure coding policies in use on ${service.id} are unknown`);
  const policy = widestEcPolicy(placement.policies);
  if (policy !== undefined && left < stripeWidthOf(policy))
    throw new Error(`${left} DataNodes would be left, and ${policy.name} needs ${stripeWidthOf(policy)}`);
}

/**
 * Returns the `hdfs` arguments that make the NameNodes reread their hosts file. With several name services, each
 * NameNode needs its own command with `-fs`.
 */
function refreshesFor(all: readonly NameServiceReading[]): string[][] {
  if (all.length === 1) return [['dfsadmin', '-refreshNodes']];
  const responding = all.flatMap(({ service }) => service.servers).filter(({ state }) => state !== undefined);
  return responding.map(({ rest, rpcAddress = '' }) => {
    if (!/^\w[\w.-]*:\d+$/.test(rpcAddress)) throw new Error(`${rest.url} reports no usable RPC address`);
    return ['dfsadmin', '-fs', `hdfs://${rpcAddress}`, '-refreshNodes'];
  });
}

/**
 * Starts the HDFS balancer in the background; it runs for hours and exits by itself. The action counts as done unless
 * the balancer fails within 10 s, as it does if one is already running.
 */
function balancer({ command }: HdfsActionContext): ActionHandler<'replica.rebalance'> {
  let hasFailed = true;
  return {
    async prepare() {
      if (command === undefined) throw new Error('`hdfsCommand` is not configured');
      return async () => {
        const child = spawn(command, ['balancer'], { stdio: 'ignore' });
        child.unref();
        const [code] = await once(child, 'exit', { signal: AbortSignal.timeout(10_000) }).catch(({ name }) => [
          name === 'AbortError' ? 0 : 1,
        ]);
        hasFailed = code !== 0;
      };
    },
    isDone: async () => !hasFailed,
  };
}
