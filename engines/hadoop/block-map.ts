import type { EntityRef } from '../../model/entity.ts';
import type { Objection } from '../../model/inventory.ts';
import { type EcPolicy, ecPolicy } from './erasure-coding.ts';
import { type Block, indispensable, isComplete, parseFsck } from './fsck.ts';
import { type BlockSets, setsOf } from './layout.ts';
import { type DataNode, type NameNode, serves } from './name-node.ts';

/** To walk more would be felt by a NameNode, and would not end before an effect has to be decided. */
const walkedBlocksMax = 20_000;
const walkEveryMs = 300_000;
/** While a block group lacks parts: the NameNode's counts may not change when it loses the last that it could spare. */
const walkDegradedEveryMs = 30_000;

/** What is known of where the blocks of one name service lie. */
export interface Placement {
  /** By DataNode, the blocks and block groups that cannot do without it; null where that is unknown. */
  readonly needs: { readonly blocks: ReadonlyMap<string, number>; readonly groups: ReadonlyMap<string, number> } | null;
  /** Null where the blocks were not walked. */
  readonly sets: BlockSets | null;
  /** In use; null where block groups exist and their policy is unknown. */
  readonly policies: readonly EcPolicy[] | null;
  /** The file of each block group that has too few parts to be read. */
  readonly unreadable?: readonly string[];
}

export class BlockMap {
  readonly #userName: string;
  #walked: { of: string; atMs: number; placement: Placement } | undefined;

  constructor(userName: string) {
    this.#userName = userName;
  }

  /** @param isFresh the last walk does not count */
  async read(nameNode: NameNode, signal: AbortSignal, isFresh: boolean, nowMs: number): Promise<Placement> {
    const { rest, dataNodes, Safemode, TotalBlocks, endangered, missing, TotalECBlockGroups } = nameNode;
    const unknown = { needs: null, sets: null, policies: possiblePolicies(nameNode) };
    if (Safemode !== '') return unknown;
    if (TotalBlocks > walkedBlocksMax) {
      const isAtRisk = endangered > 0 || nameNode.MissingECBlockGroups > 0 || dataNodes.some(({ isStale }) => isStale);
      return isAtRisk ? unknown : { ...unknown, needs: { blocks: new Map(), groups: new Map() } };
    }
    const serving = new Set(dataNodes.filter(serves).map(({ id }) => id));
    const of = [...serving, endangered > 0, missing > 0, TotalECBlockGroups > 0].join();
    const everyMs = nameNode.LowRedundancyECBlockGroups > 0 ? walkDegradedEveryMs : walkEveryMs;
    if (!isFresh && of === this.#walked?.of && nowMs - this.#walked.atMs < everyMs) return this.#walked.placement;
    // The same page would delete what is damaged, given one more word. Nothing from outside gets into this address.
    const report = await rest
      .text(`/fsck?ugi=${this.#userName}&path=/&files=1&blocks=1&locations=1`, signal)
      .catch(() => '');
    const placement = isComplete(report) ? placementOf(parseFsck(report), serving) : unknown;
    this.#walked = { of, atMs: nowMs, placement };
    return placement;
  }
}

/** Hadoop 3.5 may count an unreadable block group as only short of parts, while `fsck` calls it missing. */
export function withUnreadable(nameNode: NameNode, { unreadable = [] }: Placement): NameNode {
  const uncounted = Math.min(unreadable.length - nameNode.MissingECBlockGroups, nameNode.LowRedundancyECBlockGroups);
  if (uncounted <= 0) return nameNode;
  return {
    ...nameNode,
    missing: nameNode.missing + uncounted,
    MissingECBlockGroups: nameNode.MissingECBlockGroups + uncounted,
    CorruptFiles: [...nameNode.CorruptFiles, ...unreadable],
  };
}

function placementOf(all: readonly Block[], serving: ReadonlySet<string>): Placement {
  const [blocks, groups] = [all.filter(({ policy }) => policy === null), all.filter(({ policy }) => policy !== null)];
  return {
    needs: { blocks: indispensable(blocks, serving), groups: indispensable(groups, serving) },
    sets: setsOf(all),
    unreadable: groups.flatMap(({ units, needed, path }) => (units.length < needed ? path : [])),
    policies: [...new Map(groups.map(({ policy }) => [policy!.name, policy!])).values()],
  };
}

/** The enabled ones. `RS-6-3-1024k` is enabled by default, but nothing is written with fewer DataNodes than data units. */
function possiblePolicies({ TotalECBlockGroups, EnabledEcPolicies, dataNodes }: NameNode): EcPolicy[] | null {
  if (TotalECBlockGroups === 0) return [];
  const enabled = EnabledEcPolicies.split(',').flatMap((name) => ecPolicy(name.trim()) ?? []);
  const possible = enabled.filter(({ data }) => data <= dataNodes.length);
  return possible.length > 0 ? possible : null;
}

export function blockObjections(of: EntityRef, dataNodes: readonly DataNode[], needs: Placement['needs']): Objection[] {
  return dataNodes.flatMap(({ id: instanceId, isHeard }): Objection[] => {
    if (!isHeard) return [];
    if (needs === null) return [{ instanceId, of, code: 'BLOCKS_UNKNOWN', values: {} }];
    const [blocks, blockGroups] = [needs.blocks.get(instanceId), needs.groups.get(instanceId)];
    // HDFS copies what a DataNode holds before it lets it go.
    const about = { instanceId, of, exceptHandovers: true } as const;
    return [
      ...(blocks ? [{ ...about, code: 'ONLY_REPLICA', values: { blocks } } as const] : []),
      ...(blockGroups ? [{ ...about, code: 'NO_SPARE_PARITY', values: { blockGroups } } as const] : []),
    ];
  });
}
