import type { Condition } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { nearlyUsedRatio } from '../../../model/prediction/warning.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { sum } from '../../../model/statistics.ts';
import { formatFirstNames } from '../../../model/strings/first-names.ts';
import { configNumber } from '../configs.ts';
import { brokerFault, clusterFault, formatBytes } from '../health/condition.ts';
import { diskFillingCondition } from '../health/disks.ts';
import { brokerConditions, isBrokerUp } from '../inventory.ts';
import { diskUsagesOf } from '../log-dirs.ts';
import type { KafkaBroker, KafkaState } from '../state.ts';
import type { ScannedCluster } from './scanned-cluster.ts';

const risk = (type: string, severity: 1 | 3 | 4, summary: Statement, fix: string): Condition =>
  clusterFault(type, 'cluster', { severity, summary, fix: { text: templated(fix) } });

export function brokerRisks(cluster: ScannedCluster): Condition[] {
  const { state } = cluster;
  return [
    ...state.brokers.flatMap((one) => risksOfBroker(one, cluster)),
    ...quorumRisks(state),
    ...rackRisks(state),
    ...defaultRisks(cluster),
    // Nothing is balanced while a broker is down or replicas are moving.
    ...(state.brokers.every(isBrokerUp) && state.partitions.every(({ adding }) => !adding)
      ? balanceRisks(cluster)
      : []),
  ];
}

function risksOfBroker(broker: KafkaBroker, { sizes }: ScannedCluster): Condition[] {
  const { id, isListed, tookMs, dirs } = broker;
  if (!isListed && tookMs === null) {
    const summary = templated(phrase('broker {0} has replicas, but is down or fenced'), id);
    const fix = {
      text: templated(phrase('Start it. If it is gone for good, move its replicas with kafka-reassign-partitions.sh.')),
    };
    return [brokerFault('member-down', id, { summary, fix, severity: 2 })];
  }
  const offline = dirs
    .filter(({ errorCode }) => errorCode !== 0)
    .map(({ logDir }) =>
      brokerFault('log-dir-offline', id, {
        summary: templated(phrase('the log directory {0} of broker {1} is offline'), logDir, id),
        field: { path: 'log.dirs', value: logDir },
      }),
    );
  const filling = diskUsagesOf(broker).filter(({ usedRatio }) => usedRatio >= nearlyUsedRatio);
  return [...offline, ...filling.map((disk) => diskFillingCondition(id, disk, sizes))];
}

function quorumRisks({ quorum, brokers, gaps }: KafkaState): Condition[] {
  const repair = phrase('Start or repair the controllers, or ZooKeeper, before any broker is restarted.');
  if (quorum === null)
    return [
      risk('quorum-lost', 1, templated(phrase('no controller is active, so partition metadata is stale')), repair),
    ];
  const { voters } = quorum;
  if (voters.length === 0 || gaps?.quorum !== undefined) return [];
  const behind = voters.filter(({ isCaughtUp }) => !isCaughtUp).map(({ id }) => id);
  if (behind.length > 0)
    return [
      risk(
        'controller-lagging',
        3,
        templated(phrase('controllers {0} are down or behind the metadata log'), behind.join(', ')),
        repair,
      ),
    ];
  if (voters.length >= 3 || brokers.length === 1) return [];
  const summary = templated(phrase('a controller quorum of {0} survives no failure'), voters.length);
  return [
    risk(
      'too-few-controllers',
      3,
      summary,
      phrase('Run 3 or 5 controllers (controller.quorum.voters, or kafka-metadata-quorum.sh add-controller).'),
    ),
  ];
}

/** A cluster without any rack may well have only one failure domain. */
function rackRisks({ brokers }: KafkaState): Condition[] {
  const listed = brokers.filter(({ isListed }) => isListed);
  const without = listed.filter(({ rack }) => !rack).map(({ id }) => id);
  const fix = phrase('Set broker.rack on every broker to its zone or rack, then reassign the existing partitions.');
  if (without.length === listed.length) return [];
  if (without.length > 0)
    return [
      risk(
        'rack-missing',
        3,
        templated(phrase('brokers {0} have no broker.rack, but the others do'), formatFirstNames(without)),
        fix,
      ),
    ];
  if (listed.length < Math.max(2, brokers.length) || listed.some(({ rack }) => rack !== listed[0]!.rack)) return [];
  return [risk('single-rack', 4, templated(phrase('all brokers are in the rack {0}'), listed[0]!.rack!), fix)];
}

function defaultRisks({ state, configs }: ScannedCluster): Condition[] {
  const createsSingles = [...configs.brokers.values()].some(
    (one) =>
      one['auto.create.topics.enable']?.value === 'true' && configNumber(one, 'default.replication.factor') === 1,
  );
  if (!createsSingles || state.brokers.length < 3) return [];
  const summary = templated(phrase('topics that clients create automatically get a single replica'));
  return [
    risk(
      'default-single-replica',
      4,
      summary,
      phrase('Set default.replication.factor=3, or auto.create.topics.enable=false.'),
    ),
  ];
}

function balanceRisks({ state, sizes }: ScannedCluster): Condition[] {
  const { brokers, partitions } = state;
  const uneven = (
    type: string,
    text: string,
    gapMin: number,
    amountOn: (id: number) => number,
    format: (amount: number) => string = String,
  ) => {
    const sorted = brokers.map(({ id }) => ({ id, amount: amountOn(id) })).sort((a, b) => b.amount - a.amount);
    const [most, least] = [sorted[0], sorted.at(-1)];
    if (!most || !least || most.amount - least.amount < gapMin || most.amount < 2 * least.amount) return [];
    const summary = templated(text, most.id, format(most.amount), least.id, format(least.amount));
    return [
      risk(
        type,
        4,
        summary,
        phrase(
          'Even out the assignment with kafka-reassign-partitions.sh --throttle. Kafka does not move replicas by itself.',
        ),
      ),
    ];
  };
  const bytesOn = (id: number) => sum([...sizes.get(id)!.values()].map(({ bytes }) => bytes));
  const replicas = uneven(
    'replicas-unbalanced',
    phrase('broker {0} has {1} replicas, and broker {2} has {3}'),
    10,
    (id) => partitions.filter((one) => one.replicas.includes(id)).length,
  );
  const preferred = uneven(
    'preferred-leaders-unbalanced',
    phrase('broker {0} is the preferred leader of {1} partitions, and broker {2} of {3}'),
    10,
    (id) => partitions.filter((one) => one.replicas[0] === id).length,
  );
  const leaders = brokerConditions(state).flatMap((one) => {
    if (one.kind !== 'unbalanced') return [];
    const summary = templated(
      phrase('{0} % of the partitions are not led by their preferred leader'),
      Math.round(100 * one.ratio),
    );
    return risk(
      'leaders-unbalanced',
      4,
      summary,
      phrase('Run kafka-leader-election.sh --election-type preferred, or set auto.leader.rebalance.enable=true.'),
    );
  });
  return [
    ...(replicas.length > 0 ? replicas : preferred),
    ...leaders,
    ...(sizes.size < brokers.length
      ? []
      : uneven(
          'data-unbalanced',
          phrase('broker {0} stores {1}, and broker {2} stores {3}'),
          2 ** 30,
          bytesOn,
          formatBytes,
        )),
  ];
}
