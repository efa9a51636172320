import type { EngineCondition } from '../../model/conditions/engine-condition.ts';
import type { ReplicaGroup, Veto } from '../../model/inventory.ts';
import { type EarlyWarning, nearlyUsedRatio } from '../../model/prediction/warning.ts';
import { upperMedian } from '../../model/statistics.ts';
import { memberEntity } from '../shared/member-tracker.ts';
import {
  hasNonPreferredLeader,
  type KafkaBroker,
  type KafkaPartition,
  type KafkaState,
  type KraftVoter,
  outOfSyncReplicas,
} from './state.ts';

export const kafkaBrokerGroupEntity = { kind: 'replica-group', id: 'kafka' } as const;
export const kafkaNodeIdOf = (node: number): string => `kafka-node-${node}`;

export const isBrokerUp = ({ isListed, tookMs }: KafkaBroker): boolean => isListed && tookMs !== null;
export const hasFailedDisk = ({ dirs }: KafkaBroker): boolean => dirs.some(({ errorCode }) => errorCode !== 0);

/**
 * Two replica groups: the brokers with their partitions, and the controllers with their quorum.
 * @param voters the last known voters
 * @param drained ids of the brokers that were drained
 */
export function kafkaReplicaGroupsOf(
  { brokers, partitions, quorum, usesZooKeeper }: KafkaState,
  voters: readonly KraftVoter[],
  drained: readonly number[],
): ReplicaGroup[] {
  const count = (is: (partition: KafkaPartition) => boolean) => partitions.filter(is).length;
  const counts = {
    all: partitions.length,
    underReplicated: count((one) => outOfSyncReplicas(one).length > 0),
    readOnly: count((one) => one.leader >= 0 && one.inSync.length < one.minInSync && !one.isMinUnknown),
    offline: count(({ leader }) => leader < 0),
  };
  const lagging = new Set(partitions.flatMap(outOfSyncReplicas));
  const members = brokers.map((broker) => ({
    instanceId: kafkaNodeIdOf(broker.id),
    online: isBrokerUp(broker),
    inSync: isBrokerUp(broker) && !lagging.has(broker.id),
    ...(drained.includes(broker.id) && count(({ leader }) => leader === broker.id) === 0 && { drained: true as const }),
  }));
  const controllers = voters.map(({ id, isCaughtUp }) => {
    const broker = brokers.find((one) => one.id === id);
    const online = quorum === null && broker !== undefined ? broker.tookMs !== null : isCaughtUp;
    return { instanceId: kafkaNodeIdOf(id), online, inSync: online };
  });
  const majority = Math.floor(voters.length / 2) + 1;
  const hiddenBy = usesZooKeeper ? 'no controller is active, or ZooKeeper is down' : 'the controllers have no quorum';
  const status = quorum === null ? { hiddenBy } : { partitions: counts };
  // The group's `minInSync` of 1 is only a placeholder. Each partition has its own minimum, and `kafkaVetoesOf`
  // enforces those.
  const groups: ReplicaGroup[] = [
    {
      id: kafkaBrokerGroupEntity.id,
      members,
      leaderId: null,
      leaderless: true,
      quorum: 1,
      minInSync: 1,
      ...status,
    },
  ];
  // Do not report which controller is the leader. Leadership moves on every routine restart, and that should not raise
  // a signal.
  const ofControllers = {
    id: 'kafka-controllers',
    members: controllers,
    leaderId: null,
    leaderless: true,
    quorum: majority,
    minInSync: majority,
  };
  return voters.length === 0 ? groups : [...groups, ofControllers];
}

const topicsNamed = 3;

/** Whether a partition stops accepting writes if any one replica stops, even when all are in sync. */
export const hasNoSpareReplica = ({ replicas, minInSync, isMinUnknown }: KafkaPartition): boolean =>
  replicas.length <= (isMinUnknown ? 1 : minInSync);

export function formatTopicNames(partitions: readonly KafkaPartition[]): string {
  const topics = [...new Set(partitions.map(({ topic }) => topic))].sort();
  return [
    ...topics.slice(0, topicsNamed),
    ...(topics.length > topicsNamed ? [`+${topics.length - topicsNamed}`] : []),
  ].join(', ');
}

/**
 * Vetoes for brokers and controllers that are unsafe to stop. A replica on an unresponsive broker does not count, even
 * if it is still in the ISR.
 * @param isAccepted whether the operator accepts downtime of a topic during a broker restart
 */
export function kafkaVetoesOf(
  { brokers, partitions, quorum, hidesTopics, holdersOfHiddenTopics, gaps }: KafkaState,
  voters: readonly KraftVoter[] = [],
  isAccepted: (topic: string) => boolean = () => false,
): Veto[] {
  const up = new Set(brokers.filter(isBrokerUp).map(({ id }) => id));
  // A broker that the agent cannot reach may still serve clients, as long as the controllers list it.
  const mayServe = brokers.filter((one) => isBrokerUp(one) || (one.isListed && quorum !== null));
  const vetoesFor = (nodes: readonly { id: number }[], code: Veto['code']) =>
    nodes.map(({ id }): Veto => ({ instanceId: kafkaNodeIdOf(id), of: kafkaBrokerGroupEntity, code, values: {} }));
  const dedicated = voters.filter(({ id, isCaughtUp }) => isCaughtUp && !brokers.some((one) => one.id === id));
  // Without a quorum, veto stopping any broker or controller. A broker could not even shut down cleanly, because that
  // needs the controllers.
  if (quorum === null) return vetoesFor([...mayServe, ...dedicated], 'QUORUM_LOST');
  // If the quorum cannot be queried, veto stopping any broker or controller. The metadata may be stale, and any broker
  // may be a voter that the quorum needs.
  if (gaps?.quorum !== undefined) return vetoesFor([...mayServe, ...dedicated], 'QUORUM_UNKNOWN');
  if (hidesTopics) return vetoesFor(mayServe, 'PARTITIONS_UNKNOWN');
  const countUp = ({ inSync }: KafkaPartition) => inSync.reduce((sum, id) => sum + Number(up.has(id)), 0);
  const tight = partitions.filter((one) => countUp(one) <= one.minInSync);
  return mayServe.flatMap((broker): Veto[] => {
    if (holdersOfHiddenTopics?.includes(broker.id)) return vetoesFor([broker], 'PARTITIONS_UNKNOWN');
    const left = (one: KafkaPartition) => countUp(one) - Number(up.has(broker.id));
    const isPermanent = (one: KafkaPartition) => hasNoSpareReplica(one) && left(one) === one.replicas.length - 1;
    const needing = tight.filter(
      (one) =>
        one.inSync.includes(broker.id) && left(one) < one.minInSync && !(isPermanent(one) && isAccepted(one.topic)),
    );
    const last = needing.filter((one) => left(one) === 0);
    const [code, harmed] =
      last.length > 0 ? (['LAST_IN_SYNC', last] as const) : (['BELOW_MIN_IN_SYNC', needing] as const);
    if (harmed.length === 0) return [];
    return vetoesFor([broker], code).map((veto) => ({
      ...veto,
      values: { partitions: harmed.length },
      detail: formatTopicNames(harmed),
      ...(harmed.every(isPermanent) && { waivedBy: 'acceptDowntime' }),
      // If the broker has a failed disk, still allow draining or decommissioning it. Moving replicas off that disk does
      // not reduce the number of in-sync replicas.
      ...(hasFailedDisk(broker) && { exceptHandovers: true as const }),
    }));
  });
}

/**
 * Leaders count as unbalanced if more than this share of partitions has a non-preferred leader. It is Kafka's former
 * default for `leader.imbalance.per.broker.percentage`.
 */
const leaderImbalanceRatioMax = 0.1;

export function brokerConditions({ brokers, partitions, quorum, gaps }: KafkaState): EngineCondition[] {
  // Report leader imbalance only if the agent can trigger elections. A managed service that blocks them places leaders
  // by its own rules.
  const canManageLeaders = quorum !== null && gaps?.elections === undefined && gaps?.logDirs?.why !== 'denied';
  const ratio = !canManageLeaders ? 0 : partitions.filter(hasNonPreferredLeader).length / partitions.length;
  const disks = brokers.flatMap(({ id, dirs }): EngineCondition[] => {
    const detail = dirs.flatMap(({ errorCode, logDir }) => (errorCode === 0 ? [] : logDir)).join(', ');
    return detail === '' ? [] : [{ kind: 'disk-offline', entity: memberEntity(kafkaNodeIdOf(id)), detail }];
  });
  return ratio > leaderImbalanceRatioMax
    ? [...disks, { kind: 'unbalanced', entity: kafkaBrokerGroupEntity, what: 'leaders', ratio }]
    : disks;
}

export function kafkaWarningsOf({ brokers }: KafkaState): EarlyWarning[] {
  return brokers.flatMap(({ id, dirs }) =>
    dirs.flatMap(({ logDir, totalBytes, usableBytes }): EarlyWarning[] => {
      const ratio = 1 - Number(usableBytes) / Number(totalBytes);
      return ratio >= nearlyUsedRatio
        ? [{ kind: 'nearly-used', about: `${logDir} of broker ${id}`, what: 'bytes', ratio }]
        : [];
    }),
  );
}

/** A broker is slow if its latency exceeds both this threshold and a multiple of its peers' median. */
const slowMs = { requests: 200, flushes: 200, reads: 1_500 };
const slowFactor = 10;

/** @param times latency in ms by broker id */
export function findSlowBrokers(times: ReadonlyMap<number, number>, what: keyof typeof slowMs): EngineCondition[] {
  return [...times].flatMap(([id, tookMs]): EngineCondition[] => {
    const peersMs = upperMedian([...times].flatMap(([other, ms]) => (other === id ? [] : ms)));
    return tookMs > Math.max(slowMs[what], slowFactor * peersMs)
      ? [{ kind: 'answers-late', entity: memberEntity(kafkaNodeIdOf(id)), tookMs, peersMs, what }]
      : [];
  });
}
