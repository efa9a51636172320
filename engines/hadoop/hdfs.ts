import { z } from 'zod';
import type { Kept } from '../../agent/ports.ts';
import type { Complaint } from '../../model/complaint.ts';
import type { InventoryPart, Objection, ReplicaGroup } from '../../model/inventory.ts';
import { nearlyRatio } from '../../model/warning.ts';
import { Members, member, speakerAt } from '../members.ts';
import { activeOf, jsonIn, type Rest } from '../rest.ts';
import { type Blocks, blocksIn, layoutOf } from './layout.ts';

const [text, number] = [z.string(), z.number()];
/** JSON within a string. */
const inText = <Shape extends z.ZodType>(shape: Shape) => text.transform(jsonIn).pipe(shape);
const node = z.object({
  xferaddr: text,
  adminState: text.default(''),
  lastContact: number,
  volfails: number.default(0),
  used: number.default(0),
  capacity: number.default(0),
});
const nodes = inText(z.record(text, node));
const info = z.object({
  LiveNodes: nodes,
  DeadNodes: nodes,
  Safemode: text,
  TotalBlocks: number,
  PercentRemaining: number,
  CorruptFiles: inText(z.array(text)),
});
/** Not `FSNamesystem`, which is ten seconds old. */
const blocks = z.object({
  LowRedundancyReplicatedBlocks: number,
  MissingReplicatedBlocks: number,
});
const lastCopies = z.object({ HighestPriorityLowRedundancyReplicatedBlocks: number });

const hdfs = { kind: 'replica-group', id: 'hdfs' } as const;
/** As `dfs.namenode.stale.datanode.interval`: the NameNode itself waits ten minutes more. */
const staleS = 30;
/** Twice the balancer's own threshold: as far as it leaves the fullest and the emptiest apart. */
const apartRatioMax = 0.2;
/** To walk more would be felt by a NameNode, and would not end before an effect has to be decided. */
const walkedBlocksMax = 20_000;
const walkEveryMs = 300_000;
const standbyWithinMs = 1_500;

async function bean<Shape extends z.ZodType>(
  rest: Rest,
  name: string,
  shape: Shape,
  signal: AbortSignal,
): Promise<z.output<Shape>> {
  const { beans } = await rest.get(
    `/jmx?qry=Hadoop:service=NameNode,name=${name}`,
    z.object({ beans: z.array(shape).min(1, 'it is still starting') }),
    signal,
  );
  return beans[0]!;
}

export async function readNameNode(servers: readonly Rest[], signal: AbortSignal) {
  const [rest] = await activeOf(servers, (one) =>
    bean(one, 'NameNodeStatus', z.object({ State: z.literal('active', { error: 'it is a standby' }) }), signal),
  );
  const [told, counts, endangered] = await Promise.all([
    bean(rest, 'NameNodeInfo', info, signal),
    bean(rest, 'ReplicatedBlocksState', blocks, signal),
    bean(rest, 'FSNamesystem', lastCopies, signal),
  ]);
  const each = (listed: typeof told.LiveNodes, isLive: boolean) =>
    Object.entries(listed).map(([name, one]) => ({
      ...one,
      name: withoutPort(name),
      id: withoutPort(one.xferaddr),
      isHeard: isLive && one.lastContact < staleS,
    }));
  const dataNodes = [
    ...new Map([...each(told.DeadNodes, false), ...each(told.LiveNodes, true)].map((one) => [one.id, one])).values(),
  ];
  return { rest, ...told, ...counts, ...endangered, dataNodes };
}
type NameNode = Awaited<ReturnType<typeof readNameNode>>;

/** One that is configured and does not answer is none. */
function hasStandby(others: readonly Rest[]): Promise<boolean> {
  const signal = AbortSignal.timeout(standbyWithinMs);
  const asked = others.map((one) => bean(one, 'NameNodeStatus', z.object({ State: z.literal('standby') }), signal));
  return Promise.any(asked).then(
    () => true,
    () => false,
  );
}

const withoutPort = (address: string): string => address.replace(/:\d+$/, '');
export const serves = ({ isHeard, adminState }: NameNode['dataNodes'][number]): boolean =>
  isHeard && adminState === 'In Service';
const isDrained = (adminState: string): boolean => adminState === 'In Maintenance' || adminState === 'Decommissioned';

export class Hdfs {
  readonly #servers: readonly Rest[];
  readonly #userName: string;
  readonly #kept: Kept;
  readonly #members = new Members();
  #known: readonly string[] | null = null;
  #walked = { of: '', atMs: 0, blocks: [] as Blocks, alone: null as ReadonlyMap<string, number> | null };

  constructor(servers: readonly Rest[], userName: string, kept: Kept) {
    this.#servers = servers;
    this.#userName = userName;
    this.#kept = kept;
  }

  async look(signal: AbortSignal, isForEffect: boolean, nowMs: number): Promise<InventoryPart> {
    const nameNode = await readNameNode(this.#servers, signal);
    const group = toGroup(nameNode, this.#forgottenBy(nameNode));
    const listed = group.members.map(({ instanceId: id, online, drained = false }) => ({
      id,
      host: id,
      port: Number(/\d+$/.exec(nameNode.dataNodes.find((one) => one.id === id)?.xferaddr ?? '')?.[0]) || undefined,
      isHeard: online || drained,
    }));
    const { identities, complaints } = await this.#members.see(
      [...this.#servers.map(({ url }) => speakerAt(url)), ...listed],
      nowMs,
    );
    const alone = await this.#onlyReplicas(nameNode, signal, isForEffect, nowMs);
    const objections = nameNode.dataNodes.flatMap(({ id: instanceId, isHeard }): Objection[] => {
      if (!isHeard || alone?.has(instanceId) === false) return [];
      return [
        {
          instanceId,
          of: hdfs,
          ...(alone === null
            ? { code: 'BLOCKS_UNKNOWN', values: {} }
            : { code: 'ONLY_REPLICA', values: { blocks: alone.get(instanceId)! }, exceptHandovers: true }),
        },
      ];
    });
    if (!(await hasStandby(this.#servers.filter((one) => one !== nameNode.rest))))
      objections.push({ instanceId: speakerAt(nameNode.rest.url).id, code: 'NO_STANDBY', of: hdfs, values: {} });
    const ratio = 1 - nameNode.PercentRemaining / 100;
    const warnings =
      ratio >= nearlyRatio && nameNode.dataNodes.some(serves)
        ? [{ kind: 'nearly-used', about: 'HDFS', what: 'bytes', ratio } as const]
        : [];
    const isWalked = alone !== null && alone === this.#walked.alone;
    const nameNodes = this.#servers.map(({ url }) => speakerAt(url).id);
    return {
      replicaGroups: [group],
      layouts: isWalked ? [layoutOf(group, nameNodes, this.#walked.blocks)] : [],
      identities,
      objections,
      warnings,
      complaints: [...complaints, ...complaintsOf(nameNode)],
    };
  }

  /** A NameNode that was restarted knows nothing of who was dead then. One that left in good order is not missed. */
  #forgottenBy({ dataNodes }: NameNode): string[] {
    this.#known ??= (this.#kept.read() as string[] | null) ?? [];
    const forgotten = this.#known.filter((id) => !dataNodes.some((one) => one.id === id));
    const known = [
      ...forgotten,
      ...dataNodes.flatMap(({ id, adminState }) => (adminState === 'Decommissioned' ? [] : id)),
    ].sort();
    if (known.join() !== this.#known.join()) this.#kept.write(known);
    this.#known = known;
    return forgotten;
  }

  /** How many blocks each DataNode alone has; null where that cannot be told. */
  async #onlyReplicas(
    nameNode: NameNode,
    signal: AbortSignal,
    isForEffect: boolean,
    nowMs: number,
  ): Promise<ReadonlyMap<string, number> | null> {
    const {
      rest,
      dataNodes,
      Safemode,
      TotalBlocks,
      HighestPriorityLowRedundancyReplicatedBlocks: endangered,
    } = nameNode;
    if (Safemode !== '') return null;
    const heard = new Set(dataNodes.filter(serves).map(({ id }) => id));
    const isAnyStale = Object.values(nameNode.LiveNodes).some(({ lastContact }) => lastContact >= staleS);
    if (TotalBlocks > walkedBlocksMax) return endangered > 0 || isAnyStale ? null : new Map();
    const of = `${[...heard]} ${endangered > 0}`;
    if (!isForEffect && of === this.#walked.of && nowMs - this.#walked.atMs < walkEveryMs) return this.#walked.alone;
    // The same page would delete what is damaged, given one more word. Nothing from outside gets into this address.
    const report = await rest
      .text(`/fsck?ugi=${this.#userName}&path=/&files=1&blocks=1&locations=1`, signal)
      .catch(() => '');
    const holders = report
      .split('\n')
      .map((line) => [...line.matchAll(/WithStorage\[([^,]+):\d+,/g)].flatMap(([, id]) => (heard.has(id!) ? id! : [])));
    const alone = [
      ...Map.groupBy(
        holders.filter(({ length }) => length === 1),
        ([id]) => id!,
      ),
    ].map(([id, { length }]) => [id, length] as const);
    this.#walked = {
      of,
      atMs: nowMs,
      blocks: blocksIn(report),
      alone: /is (HEALTHY|CORRUPT)\s*$/.test(report) ? new Map(alone) : null,
    };
    return this.#walked.alone;
  }
}

/** Its partitions are the blocks. In safe mode the NameNode counts none as missing. */
function toGroup(told: NameNode, forgotten: readonly string[]): ReplicaGroup {
  const members = [
    ...told.dataNodes.map((one) => ({
      instanceId: one.id,
      online: one.isHeard,
      inSync: serves(one),
      ...(isDrained(one.adminState) && { drained: true as const }),
    })),
    ...forgotten.map((instanceId) => ({ instanceId, online: false, inSync: false })),
  ].sort((a, b) => (a.instanceId < b.instanceId ? -1 : 1));
  const partitions = {
    all: told.TotalBlocks,
    underReplicated: told.LowRedundancyReplicatedBlocks,
    readOnly: 0,
    offline: told.MissingReplicatedBlocks,
  };
  const standing = told.Safemode === '' ? { partitions } : { hiddenBy: 'the NameNode is in safe mode' };
  return { id: hdfs.id, members, leaderId: null, leaderless: true, quorum: 1, minInSync: 1, ...standing };
}

function complaintsOf({ dataNodes }: NameNode): Complaint[] {
  const fullness = dataNodes.filter(serves).map(({ used, capacity }) => used / capacity);
  const ratio = Math.max(...fullness) - Math.min(...fullness);
  const disks = dataNodes.flatMap(({ id, volfails }): Complaint[] =>
    volfails === 0 ? [] : [{ kind: 'disk-offline', entity: member(id), detail: `${volfails} of its volumes` }],
  );
  return ratio > apartRatioMax ? [...disks, { kind: 'unbalanced', entity: hdfs, what: 'data', ratio }] : disks;
}
