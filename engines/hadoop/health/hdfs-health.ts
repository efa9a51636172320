import type { Condition } from '../../../model/conditions/condition.ts';
import { ExhaustionPredictor } from '../../../model/prediction/predictor.ts';
import { resourceType } from '../../../model/prediction/resource.ts';
import { sum } from '../../../model/statistics.ts';
import { minuteMs } from '../../../model/time.ts';
import type { NameServiceServers } from '../federation.ts';
import type { NameNode } from '../name-node.ts';
import {
  absentDataNodesFault,
  corruptReplicasFault,
  hdfsCapacityFault,
  slowDataNodesFault,
  stuckDecommissionFault,
  writableDataNodes,
} from './data-node-faults.ts';
import { NameNodeDetails } from './details.ts';
import { type HadoopFault, nameServiceCondition } from './fault.ts';
import {
  failoverFault,
  nameDirectoryFault,
  nameNodeLoadFault,
  objectLimitFault,
  safeModeFault,
  staleCheckpointFault,
} from './name-node-faults.ts';
import { hdfsQuotaFault } from './quotas.ts';

/** Every NameNode starts in safe mode, without DataNodes. */
const startUpMs = 90_000;
/** While other blocks are being copied, those of a leaving DataNode may wait this long. */
const copyWaitMs = 30 * minuteMs;

/** The faults of one name service other than dead members and missing blocks. */
export class HdfsHealth {
  readonly details: NameNodeDetails;
  #space: { nodes: number; predictor: ExhaustionPredictor } | undefined;
  /** Since when each leaving DataNode has had the same number of blocks left, by both. */
  #leavingSinceMs = new Map<string, number>();

  constructor(userName: string) {
    this.details = new NameNodeDetails(userName);
  }

  conditions(service: NameServiceServers, nameNode: NameNode | null, members: number, nowMs: number): Condition[] {
    const outage = failoverFault(service) ?? (nameNode && outageOf(nameNode, members, nowMs));
    const faults: Record<string, HadoopFault | null> = {
      service: outage && { ...outage, entity: { kind: 'replica-group', id: service.id } },
      ...(nameNode && this.#faultsOf(nameNode, nowMs)),
      // All name services share the DataNodes, so the first speaks for them.
      ...(nameNode &&
        service.id === 'hdfs' && {
          capacity: this.#capacity(nameNode, nowMs),
          speed: slowDataNodesFault(this.details),
        }),
    };
    return Object.entries(faults).flatMap(([aspect, one]) =>
      one ? nameServiceCondition(service.id, aspect, one) : [],
    );
  }

  #faultsOf(nameNode: NameNode, nowMs: number): Record<string, HadoopFault | null> {
    const { details } = this;
    const blockBytes = (details.settings && details.settings.blockBytes * details.settings.replication) || 1;
    return {
      metadata: nameDirectoryFault(nameNode),
      namespace: staleCheckpointFault(nameNode, details, nowMs),
      objects: objectLimitFault(nameNode, details),
      load: nameNodeLoadFault(nameNode, details),
      blocks: corruptReplicasFault(nameNode),
      ...Object.fromEntries(details.quotas.map((one) => [`directory${one.path}`, hdfsQuotaFault(one, blockBytes)])),
      ...this.#stuckDataNodes(nameNode, nowMs),
    };
  }

  #capacity(nameNode: NameNode, nowMs: number): HadoopFault | null {
    const nodes = writableDataNodes(nameNode);
    // DataNodes that leave one after another are no trend.
    if (this.#space?.nodes !== nodes.length)
      this.#space = { nodes: nodes.length, predictor: new ExhaustionPredictor() };
    const capacity = sum(nodes.map((node) => node.capacity));
    this.#space.predictor.observe(nowMs, capacity - sum(nodes.map(({ remaining }) => remaining)));
    const outlook = this.#space.predictor.predict(resourceType('disk', { fullRatio: null }), capacity);
    const leftMs = outlook?.state === 'predicted' ? Math.round(outlook.leftMs) : null;
    return hdfsCapacityFault(nameNode, this.details, leftMs, nowMs);
  }

  #stuckDataNodes({ DecomNodes, EnteringMaintenanceNodes, serving, reconstructing }: NameNode, nowMs: number) {
    const before = this.#leavingSinceMs;
    const stuck: Record<string, HadoopFault> = {};
    this.#leavingSinceMs = new Map();
    for (const node of Object.values({ ...DecomNodes, ...EnteringMaintenanceNodes })) {
      const key = `${node.xferaddr} ${node.underReplicatedBlocks}`;
      const sinceMs = before.get(key) ?? nowMs;
      this.#leavingSinceMs.set(key, sinceMs);
      if (node.underReplicatedBlocks > 0 && (reconstructing === 0 || nowMs - sinceMs >= copyWaitMs))
        stuck[node.xferaddr] = stuckDecommissionFault(node, serving);
    }
    return stuck;
  }
}

function outageOf(nameNode: NameNode, members: number, nowMs: number): HadoopFault | null {
  const { Safemode, NNStartedTimeInMillis = 0 } = nameNode;
  const isStarting = Math.abs(nowMs - NNStartedTimeInMillis) < startUpMs;
  if (Safemode === '') return members === 0 && !isStarting ? absentDataNodesFault : null;
  return isStarting && /turned off automatically/.test(Safemode) ? null : safeModeFault(nameNode);
}
