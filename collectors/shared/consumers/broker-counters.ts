import { type BrokerCounters, isInternalTopic } from './facts.ts';

interface BrokerMetric {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

/**
 * Selects the JMX exporter's metrics of throttled and rejected requests. Its rules decide whether a bean's name is part
 * of the metric's name or a label, so only parts are matched.
 */
export const isBrokerCounterName = (name: string): boolean =>
  /_(fetch|produce|request)_throttle_?time$|brokertopicmetrics_((failedproducerequests|bytesrejected)(persec)?_)?(count|total)$|requestmetrics_(errors(persec)?_)?(count|total)$/i.test(
    name,
  );

/** Errors that a retry does not cure. */
const lastingErrors =
  /^(MESSAGE_TOO_LARGE|RECORD_LIST_TOO_LARGE|INVALID_RECORD|CORRUPT_MESSAGE|INVALID_TIMESTAMP|UNSUPPORTED_COMPRESSION_TYPE|INVALID_PRODUCER_EPOCH|PRODUCER_FENCED|[A-Z_]+_AUTHORIZATION_FAILED)$/;

export function brokerCountersOf(metrics: readonly BrokerMetric[]): BrokerCounters {
  const [throttledMs, writesThrottledMs, rejectedByTopic, rejectedByError] = [
    new Map<string, number>(),
    new Map<string, number>(),
    new Map<string, number>(),
    new Map<string, number>(),
  ];
  for (const { labels, value } of metrics) {
    const name = labels.__name__ ?? '';
    if (!isBrokerCounterName(name) || !(value > 0)) continue;
    const { topic, error = '', request, client_id: client = labels.clientId ?? labels.clientid ?? '' } = labels;
    const delays = /_produce_/i.test(name) ? writesThrottledMs : throttledMs;
    if (/throttle/i.test(name)) delays.set(client, Math.max(value, delays.get(client) ?? 0));
    else if (request === 'Produce' && lastingErrors.test(error))
      rejectedByError.set(error, value + (rejectedByError.get(error) ?? 0));
    else if (topic && !isInternalTopic(topic) && /failedproduce|bytesrejected/i.test(`${name} ${labels.name}`))
      rejectedByTopic.set(topic, value + (rejectedByTopic.get(topic) ?? 0));
  }
  return { throttledMs, writesThrottledMs, rejectedByTopic, rejectedByError };
}
