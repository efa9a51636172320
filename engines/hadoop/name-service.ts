import type { Condition } from '../../model/conditions/condition.ts';
import type { EngineCondition } from '../../model/conditions/engine-condition.ts';
import type { InventoryPart, ReplicaGroup, ReplicaMember, Veto } from '../../model/inventory.ts';
import { nearlyUsedRatio } from '../../model/prediction/warning.ts';
import { sanitizeErrorLine } from '../shared/error-text.ts';
import { coordinatorProcessFromUrl } from '../shared/member-tracker.ts';
import {
  type BlockPlacement,
  countUnreadableGroupsAsMissing,
  dataNodeBlockVetoes,
  HdfsBlockScanner,
} from './block-map.ts';
import { laggingJournalNodeCondition, missingBlocksCondition, stalledReplicationCondition } from './conditions.ts';
import type { NameServiceServers } from './federation.ts';
import { HdfsHealth } from './health/hdfs-health.ts';
import { type JournalNode, journalNodeGroup, journalNodesOf, journalQuorumVetoes } from './journal-nodes.ts';
import { hdfsLayoutOf } from './layout.ts';
import { type DataNode, isDataNodeDrained, isDataNodeInService, type NameNode, readNameNode } from './name-node.ts';

/**
 * HDFS counts as unbalanced if DataNodes differ in disk usage by more than this. By default the balancer leaves a
 * difference of up to 20 %, twice its 10 % threshold.
 */
const imbalanceRatioMax = 0.2;
/** Re-replication counts as in progress for this long after the number of under-replicated blocks last fell. */
const fallingMs = 30_000;
/** Time allowed for a returning DataNode to send its block report. */
const blockReportMs = 60_000;
/** Time for a DataNode to return before the files that need it are reported. */
const returnMs = 180_000;
/** During a planned failover, all NameNodes are standbys for up to this long. */
const failoverMs = 10_000;

/** Tracks one HDFS name service over time. It is reported as a replica group whose partitions are blocks. */
export class HdfsNameService {
  /** Null while there is no active NameNode. */
  nameNode: NameNode | null = null;
  placement: BlockPlacement = { needs: null, sets: null, policies: null };
  /** DataNodes as last listed by an active NameNode. */
  dataNodes: readonly DataNode[] = [];
  journalNodes: readonly JournalNode[] = [];
  /** DataNodes that an operator has just taken out of the NameNode's hosts file. */
  removed: readonly string[] = [];
  readonly health: HdfsHealth;
  readonly #blocks: HdfsBlockScanner;
  #missingSinceMs: number | null = null;
  #readAtMs = Number.NEGATIVE_INFINITY;
  #fellAtMs = Number.NEGATIVE_INFINITY;
  #lackedDataNodeAtMs = Number.NEGATIVE_INFINITY;

  constructor(userName: string) {
    this.#blocks = new HdfsBlockScanner(userName);
    this.health = new HdfsHealth(userName);
  }

  async read(
    { active, servers }: NameServiceServers,
    signal: AbortSignal,
    forceScan: boolean,
    nowMs: number,
  ): Promise<void> {
    if (active === undefined) {
      const isFailingOver =
        servers.every(({ state }) => state === 'standby') && Math.abs(nowMs - this.#readAtMs) < failoverMs;
      // The last reading stands in, but never for an action.
      if (isFailingOver && !forceScan) return;
      Object.assign(this, { nameNode: null, removed: [], placement: { needs: null, sets: null, policies: null } });
      return;
    }
    const now = await readNameNode(active.rest, signal);
    const placement = await this.#blocks.read(now, signal, forceScan, nowMs);
    // `doctor` and actions must not wait for it.
    if (!forceScan) this.health.details.refresh(now, nowMs);
    this.#readAtMs = nowMs;
    const before = this.nameNode;
    // A DataNode missing from the list counts as removed only if the NameNode has not restarted. A restart also drops
    // dead DataNodes from the list.
    const startedAtMs = now.NNStartedTimeInMillis;
    const isSameProcess = before?.rest === now.rest && startedAtMs && before.NNStartedTimeInMillis === startedAtMs;
    const listed = new Set(now.dataNodes.map(({ id }) => id));
    const removed = isSameProcess ? this.dataNodes.flatMap(({ id }) => (listed.has(id) ? [] : id)) : [];
    if (now.lowRedundancy < (before?.lowRedundancy ?? 0)) this.#fellAtMs = nowMs;
    const journalNodes = journalNodesOf(now, this.journalNodes);
    Object.assign(this, {
      nameNode: countUnreadableGroupsAsMissing(now, placement),
      placement,
      dataNodes: now.dataNodes,
      journalNodes,
      removed,
    });
  }

  /** @param unlisted dead DataNodes that no NameNode lists any more */
  report(service: NameServiceServers, unlisted: readonly string[], nowMs: number): InventoryPart {
    const { nameNode, placement, dataNodes, journalNodes } = this;
    const of = { kind: 'replica-group', id: service.id } as const;
    const members = membersOf(dataNodes, unlisted);
    const nameNodes = service.servers.map(({ rest }) => coordinatorProcessFromUrl(rest.url).id);
    const objections = dataNodeBlockVetoes(of, dataNodes, placement.needs);
    const group = { id: of.id, members, leaderId: null, leaderless: true, quorum: 1, minInSync: 1 };
    const conditions = this.health.conditions(service, nameNode, members.length, nowMs);
    if (nameNode === null) {
      // No NameNode is active, so add the NameNodes to the HDFS replica group. A dead NameNode and the HDFS outage then
      // end up in one incident instead of two.
      const idle = nameNodes.map((instanceId) => ({ instanceId, online: false, inSync: false }));
      return {
        replicaGroups: [{ ...group, members: [...members, ...idle], hiddenBy: 'no NameNode is active' }],
        objections,
        conditions,
      };
    }
    const blocks = { ...group, ...this.#stateOf(nameNode, nowMs) };
    const journals = journalNodes.length === 0 ? [] : [journalNodeGroup(of.id, journalNodes)];
    const ratio = 1 - nameNode.PercentRemaining / 100;
    const isFull = ratio >= nearlyUsedRatio && dataNodes.some(isDataNodeInService);
    return {
      replicaGroups: [blocks, ...journals],
      layouts: placement.sets === null ? [] : [hdfsLayoutOf(blocks, nameNodes, placement.sets)],
      objections: [...objections, ...standbyVetoes(service), ...journals.flatMap(journalQuorumVetoes)],
      warnings: isFull ? [{ kind: 'nearly-used', about: 'HDFS', what: 'bytes', ratio }] : [],
      complaints: imbalanceOf(of, dataNodes),
      conditions: [
        ...conditions,
        ...this.#blockConditions(blocks, nameNode, nowMs),
        ...journalNodes.filter(({ isLagging }) => isLagging).map((one) => laggingJournalNodeCondition(of.id, one)),
      ],
    };
  }

  /**
   * Summarizes the health of HDFS blocks. A block is reported as under-replicated only if one more loss would make it
   * unreadable. While HDFS is copying any blocks, `isRecovering` is set, which delays restarts.
   */
  #stateOf(nameNode: NameNode, nowMs: number): Pick<ReplicaGroup, 'hiddenBy' | 'partitions' | 'isRecovering'> {
    const { Safemode, TotalBlocks: all, lowRedundancy, endangered, missing: offline, reconstructing } = nameNode;
    // In safe mode the NameNode counts no block as missing.
    if (Safemode !== '') return { hiddenBy: `the NameNode is in safe mode: ${sanitizeErrorLine(Safemode)}` };
    const isRecovering = lowRedundancy > 0 && (reconstructing > 0 || nowMs - this.#fellAtMs < fallingMs);
    const partitions = { all, underReplicated: Math.min(endangered, lowRedundancy), readOnly: 0, offline };
    return { partitions, ...(isRecovering && { isRecovering }) };
  }

  /**
   * Builds the conditions for missing blocks and stalled replication. A DataNode that is down is the cause and is
   * reported separately; its blocks are no loss, since they return with it.
   */
  #blockConditions({ id, members, isRecovering }: ReplicaGroup, nameNode: NameNode, nowMs: number): Condition[] {
    const isOut =
      members.some(({ online }) => !online) ||
      Object.values(nameNode.DeadNodes).some(({ adminState }) => adminState === 'In Service');
    const isStarting = Math.abs(nowMs - (nameNode.NNStartedTimeInMillis ?? 0)) < blockReportMs;
    if (isOut || nameNode.Safemode !== '') this.#lackedDataNodeAtMs = nowMs;
    const isSettled = nowMs - this.#lackedDataNodeAtMs >= blockReportMs && !isStarting;
    this.#missingSinceMs = nameNode.missing > 0 ? (this.#missingSinceMs ?? nowMs) : null;
    if (this.#missingSinceMs !== null)
      return isSettled || nowMs - this.#missingSinceMs >= returnMs
        ? [missingBlocksCondition(id, nameNode, isSettled)]
        : [];
    const isExplained =
      nameNode.dataNodes.some(({ volfails }) => volfails > 0) || Object.keys(nameNode.DecomNodes).length > 0;
    const isStalled =
      isSettled && !isExplained && nameNode.lowRedundancy > nameNode.CorruptReplicatedBlocks && !isRecovering;
    return isStalled ? [stalledReplicationCondition(id, nameNode, this.placement)] : [];
  }
}

export const isDecommissioned = ({ isHeard, adminState }: DataNode): boolean =>
  !isHeard && adminState === 'Decommissioned';

function membersOf(dataNodes: readonly DataNode[], unlisted: readonly string[]): ReplicaMember[] {
  const listed = dataNodes
    .filter((one) => !isDecommissioned(one))
    .map((one) => ({
      instanceId: one.id,
      online: one.isHeard,
      inSync: isDataNodeInService(one),
      ...(isDataNodeDrained(one) && { drained: true as const }),
    }));
  return [...listed, ...unlisted.map((instanceId) => ({ instanceId, online: false, inSync: false }))].sort((a, b) =>
    a.instanceId < b.instanceId ? -1 : 1,
  );
}

/**
 * Vetoes a restart of the active NameNode if there is no standby to take over. An observer NameNode cannot take over,
 * so it does not count.
 */
function standbyVetoes({ id, servers, active }: NameServiceServers): Veto[] {
  if (servers.some(({ state }) => state === 'standby')) return [];
  const instanceId = coordinatorProcessFromUrl(active!.rest.url).id;
  return [{ instanceId, code: 'NO_STANDBY', of: { kind: 'replica-group', id }, values: {} }];
}

function imbalanceOf(entity: EngineCondition['entity'], dataNodes: readonly DataNode[]): EngineCondition[] {
  const fullness = dataNodes.filter(isDataNodeInService).map(({ used, capacity }) => used / capacity);
  const ratio = Math.max(...fullness) - Math.min(...fullness);
  return ratio > imbalanceRatioMax ? [{ kind: 'unbalanced', entity, what: 'data', ratio }] : [];
}
