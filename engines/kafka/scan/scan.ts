import type { ClusterScanContext, ClusterScanResult } from '../../../agent/integration.ts';
import { t } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { formatFirstNames } from '../../../model/strings/first-names.ts';
import { contextForScan } from '../../shared/polled-engine.ts';
import { KafkaCluster } from '../cluster.ts';
import { readJmxExporters } from '../exporter.ts';
import { onOtherEntities } from '../health/broker-health.ts';
import { certificateConditions, readCertificates } from '../health/certificates.ts';
import { brokerConditionTypes } from '../health/condition-types.ts';
import { listenerConditions } from '../health/listeners.ts';
import { leftoverThrottleConditions, readClusterConfigs, unmetReplicationConditions } from '../health/settings.ts';
import { kafkaNodeIdOf } from '../inventory.ts';
import { diskUsagesOf, readReplicaSizes } from '../log-dirs.ts';
import type { KafkaSettings } from '../settings.ts';
import { brokerRisks } from './broker-risks.ts';
import { type ScannedCluster, scannedConfigKeys } from './scanned-cluster.ts';
import { topicRisks } from './topic-risks.ts';

/** Reads a cluster once, and lists its faults and risks. */
export async function scanKafka(settings: KafkaSettings, given: ClusterScanContext): Promise<ClusterScanResult> {
  const context = contextForScan(given);
  const cluster = new KafkaCluster(settings, context);
  try {
    const [state, nowMs] = [await cluster.read(), context.clock.nowMs()];
    const [configs, sizes, served, { faults }] = await Promise.all([
      readClusterConfigs(cluster.brokers, state, scannedConfigKeys),
      readReplicaSizes(cluster.brokers, state.brokers),
      readCertificates(cluster.brokers, state.brokers, nowMs),
      readJmxExporters(state.brokers, settings),
    ]);
    const certificates = served.flatMap((one) => certificateConditions(one, nowMs));
    const scanned = { state, configs, sizes };
    const conditions = [
      ...certificates,
      ...onOtherEntities(listenerConditions(state), certificates),
      ...[...faults.values()].flat(),
      ...unmetReplicationConditions(state, configs),
      ...leftoverThrottleConditions(state, configs),
      ...brokerRisks(scanned),
      ...topicRisks(scanned),
    ].map((one) => {
      const runbook = brokerConditionTypes.find(({ id }) => id === one.type)?.runbook;
      return one.fix || !runbook ? one : { ...one, fix: { text: templated(runbook) } };
    });
    const notes = notesOn(scanned);
    if (served.length === 0) notes.push(t`certificates were not checked: this listener does not use TLS`);
    if (faults.size < state.brokers.length)
      notes.push(
        t`the log cleaner, threads and file descriptors were checked on ${faults.size} of ${state.brokers.length} brokers: that needs \`exporterPort\``,
      );
    return { conditions, notes };
  } finally {
    cluster.brokers.close();
  }
}

function notesOn({ state: { brokers, partitions, gaps, hidesTopics }, configs }: ScannedCluster): string[] {
  const disks = brokers.filter((one) => diskUsagesOf(one).length === 0).map(({ id }) => id);
  const unread = [
    ...brokers.filter(({ id }) => !configs.brokers.has(String(id))).map(({ id }) => kafkaNodeIdOf(id)),
    ...partitions.map(({ topic }) => topic).filter((topic) => !configs.topics.has(topic)),
  ];
  return [
    disks.length > 0 &&
      t`the disks of brokers ${formatFirstNames(disks)} were not checked: that needs an answer to DescribeLogDirs from Kafka 3.3 or later`,
    unread.length > 0 &&
      t`the settings of ${formatFirstNames(unread)} were not checked: DescribeConfigs was denied or not answered`,
    gaps?.quorum !== undefined && t`the controllers were not checked: ${gaps.quorum.api} is not available`,
    brokers.every(({ rack }) => !rack) && t`rack placement was not checked: no broker has broker.rack`,
    hidesTopics === true && t`no topic was checked: this user may describe none`,
  ].filter((note) => note !== false);
}
