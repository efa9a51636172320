import type { Condition } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import type { brokerMetricConditionTypes } from './condition-types.ts';

/* The metrics are those of https://kafka.apache.org/documentation/#monitoring. */

export interface BrokerMetricRule {
  readonly type: (typeof brokerMetricConditionTypes)[number]['id'];
  /** What is at fault within the broker. It is the last part of the incident's entity. */
  readonly part: string;
  /** The MBean's domain and type, and its name, in lower case and without separators. */
  readonly bean: string;
  readonly name: string;
  /** The MBean's attributes that may end the metric's name. */
  readonly attributes?: readonly string[];
  /** The fault is a ratio below this. Otherwise it is a value above zero. */
  readonly below?: number;
  /** For a counter: PromQL around `$` that gives a series only during the fault. */
  readonly query?: string;
  /** The Kafka protocol shows this too, with more detail. */
  readonly isInProtocol?: true;
  /** With the broker and the value. */
  readonly text: string;
}

const counter = {
  attributes: ['', 'total', 'perseccount', 'persectotal', 'perseccounttotal', 'persec'],
  isInProtocol: true,
} as const;

export const brokerMetricRules: readonly BrokerMetricRule[] = [
  {
    type: 'log-cleaner-failed',
    part: 'log-cleaner',
    bean: 'kafkaloglogcleanermanager',
    name: 'uncleanablepartitions',
    text: phrase('the log cleaner of {0} has given up on partitions: uncleanable-partitions-count is {1}'),
  },
  {
    type: 'log-cleaner-failed',
    part: 'log-cleaner',
    bean: 'kafkaloglogcleaner',
    name: 'deadthread',
    text: phrase('log cleaner threads of {0} have died: DeadThreadCount is {1}'),
  },
  {
    type: 'replica-out-of-sync',
    part: 'replication',
    bean: 'kafkaserverreplicafetchermanager',
    name: 'failedpartitions',
    isInProtocol: true,
    text: phrase('{0} has stopped replicating partitions after an error: FailedPartitionsCount is {1}'),
  },
  {
    type: 'replica-out-of-sync',
    part: 'replication',
    bean: 'kafkaserverreplicafetchermanager',
    name: 'deadthread',
    isInProtocol: true,
    text: phrase('replica fetcher threads of {0} have died: DeadThreadCount is {1}'),
  },
  {
    type: 'log-dir-offline',
    part: 'disk',
    bean: 'kafkaloglogmanager',
    name: 'offlinelogdirectory',
    isInProtocol: true,
    text: phrase('{0} has taken log directories offline: OfflineLogDirectoryCount is {1}'),
  },
  {
    type: 'isr-flapping',
    part: 'replication',
    bean: 'kafkaserverreplicamanager',
    name: 'isrshrinks',
    ...counter,
    // One lost broker shrinks many partitions at once, so occasions are counted and not partitions.
    query: 'changes($[10m]) >= 5',
    text: phrase('{0} removed followers from the in-sync replicas on {1} occasions in 10 min'),
  },
  {
    type: 'unclean-election',
    part: 'elections',
    bean: 'kafkacontrollercontrollerstats',
    name: 'uncleanleaderelections',
    ...counter,
    query: 'round(increase($[10m])) > 0',
    text: phrase('{0} held about {1} unclean leader elections in 10 min, so acknowledged records may be lost'),
  },
  // In a process that is also a controller, the first of these averages both pools.
  ...['requesthandleravgidlepercent', 'brokerrequesthandleravgidlepercent'].map(
    (name): BrokerMetricRule => ({
      type: 'broker-saturated',
      part: 'threads',
      bean: 'kafkaserverkafkarequesthandlerpool',
      name,
      attributes: ['', 'oneminuterate'],
      below: 0.1,
      text: phrase('the request handlers of {0} (num.io.threads) are idle {1} % of the time; 30 % or more is healthy'),
    }),
  ),
  {
    type: 'broker-saturated',
    part: 'threads',
    bean: 'kafkanetworksocketserver',
    name: 'networkprocessoravgidlepercent',
    below: 0.1,
    text: phrase(
      'the network threads of {0} (num.network.threads) are idle {1} % of the time; 30 % or more is healthy',
    ),
  },
  ...['metadataapplyerror', 'metadataloaderror'].map(
    (name): BrokerMetricRule => ({
      type: 'metadata-errors',
      part: 'metadata',
      bean: 'kafkaserverbrokermetadatametrics',
      name,
      text: phrase('{0} has had {1} errors with cluster metadata, so its view of topics or settings may be outdated'),
    }),
  ),
];

const plain = (text: string): string => text.toLowerCase().replace(/[^a-z]/g, '');

/** The exporter's rules put an MBean's name into the metric's name, or leave it in the label `name`. */
const spellings = Map.groupBy(
  brokerMetricRules.flatMap((rule) =>
    (rule.attributes ?? ['', 'value', 'count', 'countvalue']).flatMap((attribute) => [
      { rule, metric: rule.bean + rule.name + attribute, isInLabel: false },
      { rule, metric: rule.bean + attribute.replace('persec', ''), isInLabel: true },
    ]),
  ),
  ({ metric }) => metric,
);

/** The rules that may read a metric of this name. */
export function brokerMetricSpellings(metric: string): readonly { rule: BrokerMetricRule; isInLabel: boolean }[] {
  return spellings.get(plain(metric)) ?? [];
}

export function brokerMetricRuleOf(metric: string, nameLabel = ''): BrokerMetricRule | undefined {
  return brokerMetricSpellings(metric).find(
    ({ rule, isInLabel }) => !isInLabel || plain(nameLabel).startsWith(rule.name),
  )?.rule;
}

export function brokerMetricConditions(broker: string, rule: BrokerMetricRule, value: number): Condition[] {
  if (!(rule.below === undefined ? value > 0 : value >= 0 && value < rule.below)) return [];
  return [conditionOf(broker, rule, rule.below === undefined ? value : 100 * value)];
}

const fileDescriptorRatioMax = 0.85;

export function fileDescriptorConditions(broker: string, usedRatio: number): Condition[] {
  if (!Number.isFinite(usedRatio) || usedRatio <= fileDescriptorRatioMax) return [];
  const text = phrase(
    '{0} uses {1} % of its file descriptors; at the limit it refuses connections and its log directories fail',
  );
  return [conditionOf(broker, { type: 'file-descriptors-low', part: 'files', text }, 100 * usedRatio)];
}

/** These faults can last for days. On the broker's own entity, they would take its later faults into their incident. */
function conditionOf(
  broker: string,
  { type, part, text }: Pick<BrokerMetricRule, 'type' | 'part' | 'text'>,
  value: number,
): Condition {
  return {
    type,
    key: `${type}/${broker}`,
    entity: { kind: 'resource', id: `${broker}/${part}` },
    explains: [],
    object: { kind: 'Broker', namespace: null, name: broker },
    reason: null,
    summary: templated(text, broker, Math.round(value)),
    evidence: [],
    confidence: 0.9,
    ...(type === 'unclean-election' && { loss: { count: null } }),
    ...(type === 'metadata-errors' && { advisory: true, severity: 4 }),
  };
}
