import type { Complaint } from '../../model/complaint.ts';
import type { Objection, ReplicaGroup } from '../../model/inventory.ts';
import { nearlyRatio, type Warning } from '../../model/warning.ts';
import { member } from '../members.ts';
import { type Broker, isMisled, type Partition, type Quorum, type State } from './state.ts';

export const allBrokers = { kind: 'replica-group', id: 'kafka' } as const;
export const idOf = (node: number): string => `kafka-node-${node}`;

export const isUp = ({ isListed, tookMs }: Broker): boolean => isListed && tookMs !== null;
export const hasFailedDisk = ({ dirs }: Broker): boolean => dirs.some(({ errorCode }) => errorCode !== 0);

/**
 * The brokers with their partitions, and the controllers with their quorum.
 * @param voters as they were last known
 * @param drained brokers that were told to give up their work
 */
export function groupsOf(
  { brokers, partitions, quorum }: State,
  voters: Quorum['voters'],
  drained: readonly number[],
): ReplicaGroup[] {
  const count = (is: (partition: Partition) => boolean) => partitions.filter(is).length;
  const counts = {
    all: partitions.length,
    underReplicated: count(({ inSync, replicas }) => inSync.length < replicas.length),
    readOnly: count(({ leader, inSync, minInSync }) => leader >= 0 && inSync.length < minInSync),
    offline: count(({ leader }) => leader < 0),
  };
  const members = brokers.map((broker) => ({
    instanceId: idOf(broker.id),
    online: isUp(broker),
    inSync:
      isUp(broker) &&
      count(({ replicas, inSync }) => replicas.includes(broker.id) && !inSync.includes(broker.id)) === 0,
    ...(drained.includes(broker.id) && count(({ leader }) => leader === broker.id) === 0 && { drained: true as const }),
  }));
  const controllers = voters.map(({ id, isCaughtUp }) => {
    const online = quorum === null ? brokers.some((one) => one.id === id && one.tookMs !== null) : isCaughtUp;
    return { instanceId: idOf(id), online, inSync: online };
  });
  const majority = Math.floor(voters.length / 2) + 1;
  const standing = quorum === null ? { hiddenBy: 'the controllers have no quorum' } : { partitions: counts };
  // Each partition has a minimum of its own, for which the objections speak.
  const groups: ReplicaGroup[] = [
    { id: allBrokers.id, members, leaderId: null, leaderless: true, quorum: 1, minInSync: 1, ...standing },
  ];
  // Who leads them changes with every restart, and tells nothing.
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

/** What breaks if this one stops. A copy on a broker that does not answer is none, whatever the controllers still believe. */
export function objectionsOf({ brokers, partitions, quorum, hidesTopics }: State): Objection[] {
  const up = new Set(brokers.filter(isUp).map(({ id }) => id));
  // One that only the agent cannot reach may serve everyone else, for as long as the controllers list it.
  const mayServe = brokers.filter((one) => isUp(one) || (one.isListed && quorum !== null));
  return mayServe.flatMap((broker): Objection[] => {
    const { id } = broker;
    const about = { instanceId: idOf(id), of: allBrokers };
    // It would not even end: an orderly stop waits for the controllers.
    if (quorum === null) return [{ ...about, code: 'QUORUM_LOST', values: {} }];
    if (hidesTopics) return [{ ...about, code: 'PARTITIONS_UNKNOWN', values: {} }];
    const left = ({ inSync }: Partition) => inSync.filter((other) => other !== id && up.has(other)).length;
    const needing = partitions.filter((one) => one.inSync.includes(id) && left(one) < one.minInSync);
    const last = needing.filter((one) => left(one) === 0);
    // Moving the replicas of a failed disk takes none that is in sync.
    const except = hasFailedDisk(broker) && { exceptHandovers: true as const };
    if (last.length > 0) return [{ ...about, ...except, code: 'LAST_IN_SYNC', values: { partitions: last.length } }];
    return needing.length === 0
      ? []
      : [{ ...about, ...except, code: 'BELOW_MIN_IN_SYNC', values: { partitions: needing.length } }];
  });
}

/** As `leader.imbalance.per.broker.percentage` had it. */
const misledRatioMax = 0.1;

export function complaintsOf({ brokers, partitions, quorum }: State): Complaint[] {
  const ratio = quorum === null ? 0 : partitions.filter(isMisled).length / partitions.length;
  const disks = brokers.flatMap(({ id, dirs }): Complaint[] => {
    const detail = dirs.flatMap(({ errorCode, logDir }) => (errorCode === 0 ? [] : logDir)).join(', ');
    return detail === '' ? [] : [{ kind: 'disk-offline', entity: member(idOf(id)), detail }];
  });
  return ratio > misledRatioMax
    ? [...disks, { kind: 'unbalanced', entity: allBrokers, what: 'leaders', ratio }]
    : disks;
}

export function warningsOf({ brokers }: State): Warning[] {
  return brokers.flatMap(({ id, dirs }) =>
    dirs.flatMap(({ logDir, totalBytes, usableBytes }): Warning[] => {
      const ratio = 1 - Number(usableBytes) / Number(totalBytes);
      return ratio >= nearlyRatio
        ? [{ kind: 'nearly-used', about: `${logDir} of broker ${id}`, what: 'bytes', ratio }]
        : [];
    }),
  );
}

/** Later than this, and so many times later than its peers. */
const lateMs = { requests: 200, flushes: 200, reads: 1_500 };
const lateTimes = 10;

/** @param times of each broker */
export function lateAmong(times: ReadonlyMap<number, number>, what: keyof typeof lateMs): Complaint[] {
  return [...times].flatMap(([id, tookMs]): Complaint[] => {
    const peersMs = median([...times].flatMap(([other, ms]) => (other === id ? [] : ms)));
    return tookMs > Math.max(lateMs[what], lateTimes * peersMs)
      ? [{ kind: 'answers-late', entity: member(idOf(id)), tookMs, peersMs, what }]
      : [];
  });
}

export const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN;
