import { type ExpositionSample, parsePrometheusExposition } from '../../collectors/prometheus/exposition.ts';
import {
  brokerMetricConditions,
  brokerMetricRuleOf,
  brokerMetricSpellings,
  fileDescriptorConditions,
} from '../../collectors/shared/broker-metrics/rules.ts';
import { brokerCountersOf, isBrokerCounterName } from '../../collectors/shared/consumers/broker-counters.ts';
import type { BrokerCounters } from '../../collectors/shared/consumers/facts.ts';
import type { Condition } from '../../model/conditions/condition.ts';
import type { EngineCondition } from '../../model/conditions/engine-condition.ts';
import { fetchHttpText } from '../../net/fetch-text.ts';
import { brokerHostOf } from './brokers.ts';
import { findSlowBrokers, kafkaBrokerGroupEntity, kafkaNodeIdOf } from './inventory.ts';
import type { KafkaSettings } from './settings.ts';
import type { KafkaBroker } from './state.ts';

/*
 * Selects the flush time, send time and produce rate metrics. Their exact names depend on the JMX exporter's rules, so
 * only parts of the names are matched.
 */
const isTraffic = (name: string): boolean =>
  /logflush|produce_byte_?rate|requestmetrics_(99thpercentile|responsesendtime)/i.test(name);
const wanted = (name: string): boolean =>
  isTraffic(name) || /^process_(open|max)_fds$/.test(name) || brokerMetricSpellings(name).length > 0;
const isFlushTime = (key: string): boolean => /logflush.*(75thpercentile|quantile="0.75")/i.test(key);
/**
 * Matches the p99 send time of fetch responses, which stands in for disk read latency. A broker reads from disk while
 * it sends a response, and p99 shows a slow disk earliest.
 */
const isReadTime = (key: string): boolean =>
  [/responsesendtime/i, /request="Fetch"/, /99thpercentile|quantile="0.99"/i].every((part) => part.test(key));
const clientIdIn = (labels: Readonly<Record<string, string>>): string => labels.client_id ?? labels.clientId ?? '';
const anonymous = {
  headers: {},
  user: null,
  passwordFile: null,
  tokenFile: null,
  caFile: null,
  proxy: 'none',
  retries: 0,
};

export interface JmxExporterResult {
  readonly counters?: BrokerCounters;
  readonly conditions: readonly EngineCondition[];
  /** By the id of each broker whose exporter answered. */
  readonly faults: ReadonlyMap<number, readonly Condition[]>;
  /** By client id, the user whose quota the client is charged to; empty for none. */
  readonly users: ReadonlyMap<string, string>;
}

/** Reads what the Kafka protocol does not expose: latencies, each client's write rate, and the brokers' inner faults. */
export async function readJmxExporters(
  brokers: readonly KafkaBroker[],
  { exporterPort, clientBytesPerS: allowedPerS }: KafkaSettings,
): Promise<JmxExporterResult> {
  if (exporterPort === undefined) return { conditions: [], faults: new Map(), users: new Map() };
  const counted: ExpositionSample[][] = [];
  const scrapes = brokers
    .filter(({ isListed }) => isListed)
    .map(async ({ id, address }) => {
      const response = await fetchHttpText(`http://${brokerHostOf(address)}:${exporterPort}/metrics`, anonymous, {
        signal: AbortSignal.timeout(5_000),
        bytesMax: 2 ** 25,
      });
      // These have a series for each topic, and must not use up the limit of the others.
      if (response.ok)
        counted.push(
          parsePrometheusExposition(response.text, { isOpenMetrics: false, wanted: isBrokerCounterName, most: 20_000 }),
        );
      return parsePrometheusExposition(response.ok ? response.text : '', {
        isOpenMetrics: false,
        wanted,
        most: 10_000,
      }).map((one) => ({
        ...one,
        id,
      }));
    });
  const samples = (await Promise.all(scrapes)).flat();
  const all = samples.filter(({ labels }) => isTraffic(labels.__name__ ?? ''));
  const timesOf = (is: (key: string) => boolean) =>
    new Map(all.flatMap(({ key, id, value }) => (is(key) ? [[id, value]] : [])));
  const slowBrokers = [
    ...findSlowBrokers(timesOf(isFlushTime), 'flushes'),
    ...findSlowBrokers(timesOf(isReadTime), 'reads'),
  ];
  const clients = all.map(({ labels, value }) => ({
    clientId: clientIdIn(labels),
    bytesPerS: value,
  }));
  const [topClient] = clients.filter(({ clientId }) => clientId !== '').sort((a, b) => b.bytesPerS - a.bytesPerS);
  const floods = topClient !== undefined && allowedPerS !== undefined && topClient.bytesPerS > 2 * allowedPerS;
  // Sort by write rate, so that if several users share a client id, the map keeps the user that writes most.
  const rising = all.toSorted((a, b) => a.value - b.value);
  return {
    conditions: floods
      ? [...slowBrokers, { kind: 'client-floods', entity: kafkaBrokerGroupEntity, allowedPerS, ...topClient }]
      : slowBrokers,
    faults: new Map(
      [...Map.groupBy(samples, ({ id }) => id)].map(([id, own]) => [id, faultsOf(kafkaNodeIdOf(id), own)]),
    ),
    counters: brokerCountersOf(counted.flat()),
    users: new Map(rising.map(({ labels }) => [clientIdIn(labels), labels.user ?? ''])),
  };
}

function faultsOf(broker: string, samples: readonly ExpositionSample[]): Condition[] {
  const valueFor = (name: string) => Number(samples.find(({ labels }) => labels.__name__ === name)?.value);
  return [
    ...samples.flatMap(({ labels, value }) => {
      const rule = brokerMetricRuleOf(labels.__name__ ?? '', labels.name);
      return rule === undefined || rule.isInProtocol ? [] : brokerMetricConditions(broker, rule, value);
    }),
    ...fileDescriptorConditions(broker, valueFor('process_open_fds') / valueFor('process_max_fds')),
  ];
}
