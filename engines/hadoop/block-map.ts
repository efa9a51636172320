import type { EntityRef } from '../../model/entity.ts';
import type { Veto } from '../../model/inventory.ts';
import { type EcPolicy, parseEcPolicy } from './erasure-coding.ts';
import { countCriticalBlocks, type HdfsBlock, isFsckComplete, parseFsck } from './fsck.ts';
import { type BlockCountsByDataNodeSet, countBlocksByDataNodeSet } from './layout.ts';
import { type DataNode, isDataNodeDrained, isDataNodeInService, type NameNode } from './name-node.ts';

/**
 * `fsck` is skipped if the name service has more blocks than this. A larger scan would load the NameNode and take too
 * long before an action.
 */
const scannedBlocksMax = 20_000;
const scanEveryMs = 300_000;
/**
 * `fsck` runs this often while an erasure-coded block group is missing blocks. No other source reliably shows when one
 * more loss would make the group unreadable.
 */
const scanDegradedEveryMs = 30_000;

/** The known block locations of one name service. */
export interface BlockPlacement {
  /**
   * For each DataNode, how many replicated blocks and erasure-coded block groups would become unreadable if it stopped.
   * Null if unknown. `unscanned` if the NameNode reports no risk, which it also does for a file with one replica.
   */
  readonly needs:
    | { readonly blocks: ReadonlyMap<string, number>; readonly groups: ReadonlyMap<string, number> }
    | 'unscanned'
    | null;
  /** Null if the blocks were not scanned. */
  readonly sets: BlockCountsByDataNodeSet | null;
  /** Erasure coding policies in use; null if block groups exist but their policy is unknown. */
  readonly policies: readonly EcPolicy[] | null;
  /** The file of each block group that has too few internal blocks to be read. */
  readonly unreadable?: readonly string[];
  /** By replication factor, the number of blocks and the first files. */
  readonly factors?: readonly { readonly factor: number; readonly blocks: number; readonly paths: readonly string[] }[];
}

export class HdfsBlockScanner {
  readonly #userName: string;
  #scansBegun = 0;
  #lastScan: { sequence: number; of: string; atMs: number; placement: BlockPlacement } | undefined;

  constructor(userName: string) {
    this.#userName = userName;
  }

  /** @param forceScan ignore the cached scan */
  async read(nameNode: NameNode, signal: AbortSignal, forceScan: boolean, nowMs: number): Promise<BlockPlacement> {
    const { rest, dataNodes, Safemode, TotalBlocks, endangered, missing, TotalECBlockGroups } = nameNode;
    const unknown = { needs: null, sets: null, policies: possiblePolicies(nameNode) };
    if (Safemode !== '') return unknown;
    if (TotalBlocks > scannedBlocksMax) {
      const isAtRisk = endangered > 0 || nameNode.MissingECBlockGroups > 0 || dataNodes.some(({ isStale }) => isStale);
      return isAtRisk ? unknown : { ...unknown, needs: 'unscanned' };
    }
    const serving = new Set(dataNodes.filter(isDataNodeInService).map(({ id }) => id));
    const of = [...serving, endangered > 0, missing > 0, TotalECBlockGroups > 0].join();
    const everyMs = nameNode.LowRedundancyECBlockGroups > 0 ? scanDegradedEveryMs : scanEveryMs;
    if (!forceScan && of === this.#lastScan?.of && Math.abs(nowMs - this.#lastScan.atMs) < everyMs)
      return this.#lastScan.placement;
    const sequence = ++this.#scansBegun;
    // Never put external input in this URL: an injected `delete` parameter would make `fsck` delete corrupt files.
    const report = await rest
      .text(`/fsck?ugi=${this.#userName}&path=/&files=1&blocks=1&locations=1`, signal)
      .catch(() => '');
    const placement = isFsckComplete(report) ? placementOf(parseFsck(report), serving) : unknown;
    // Scans overlap, and the one that began last has the newest blocks.
    if (this.#lastScan === undefined || sequence > this.#lastScan.sequence)
      this.#lastScan = { sequence, of, atMs: nowMs, placement };
    return this.#lastScan.placement;
  }
}

/**
 * Corrects the missing counts: Hadoop 3.5 may count an unreadable block group as merely low-redundancy, while `fsck`
 * reports it missing.
 */
export function countUnreadableGroupsAsMissing(nameNode: NameNode, { unreadable = [] }: BlockPlacement): NameNode {
  const uncounted = Math.min(unreadable.length - nameNode.MissingECBlockGroups, nameNode.LowRedundancyECBlockGroups);
  if (uncounted <= 0) return nameNode;
  return {
    ...nameNode,
    missing: nameNode.missing + uncounted,
    MissingECBlockGroups: nameNode.MissingECBlockGroups + uncounted,
    CorruptFiles: [...nameNode.CorruptFiles, ...unreadable],
  };
}

function placementOf(all: readonly HdfsBlock[], serving: ReadonlySet<string>): BlockPlacement {
  const [blocks, groups] = [all.filter(({ policy }) => policy === null), all.filter(({ policy }) => policy !== null)];
  return {
    needs: { blocks: countCriticalBlocks(blocks, serving), groups: countCriticalBlocks(groups, serving) },
    sets: countBlocksByDataNodeSet(all),
    factors: [...Map.groupBy(blocks, ({ wanted }) => wanted)].map(([factor, some]) => ({
      factor,
      blocks: some.length,
      paths: [...new Set(some.map(({ path }) => path))].slice(0, 3),
    })),
    unreadable: groups.flatMap(({ units, needed, path }) => (units.length < needed ? path : [])),
    policies: [...new Map(groups.map(({ policy }) => [policy!.name, policy!])).values()],
  };
}

/**
 * Returns the enabled erasure coding policies that files could be using. A policy with more data units than there are
 * DataNodes is excluded, such as the default `RS-6-3-1024k` on a small cluster.
 */
function possiblePolicies({ TotalECBlockGroups, EnabledEcPolicies, dataNodes }: NameNode): EcPolicy[] | null {
  if (TotalECBlockGroups === 0) return [];
  const enabled = EnabledEcPolicies.split(',').flatMap((name) => parseEcPolicy(name.trim()) ?? []);
  const possible = enabled.filter(({ data }) => data <= dataNodes.length);
  return possible.length > 0 ? possible : null;
}

export function dataNodeBlockVetoes(
  of: EntityRef,
  dataNodes: readonly DataNode[],
  needs: BlockPlacement['needs'],
): Veto[] {
  return dataNodes.flatMap((dataNode): Veto[] => {
    const { id: instanceId, isHeard } = dataNode;
    if (!isHeard) return [];
    if (needs === null) return [{ instanceId, of, code: 'BLOCKS_UNKNOWN', values: {} }];
    // The veto blocks stopping the DataNode, but allows draining or decommissioning it. HDFS copies its blocks
    // elsewhere first in those cases.
    const base = { instanceId, of, exceptHandovers: true } as const;
    if (needs === 'unscanned')
      return isDataNodeDrained(dataNode) ? [] : [{ ...base, code: 'BLOCKS_UNKNOWN', values: {} }];
    const [blocks, blockGroups] = [needs.blocks.get(instanceId), needs.groups.get(instanceId)];
    return [
      ...(blocks ? [{ ...base, code: 'ONLY_REPLICA', values: { blocks } } as const] : []),
      ...(blockGroups ? [{ ...base, code: 'NO_SPARE_PARITY', values: { blockGroups } } as const] : []),
    ];
  });
}
