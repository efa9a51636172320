import type { Integration, IntegrationContext } from '../../agent/integration.ts';
import { consumerConditionTypes } from '../../collectors/shared/consumers/condition-types.ts';
import { selectEngineConditionTypes } from '../../model/conditions/engine-condition-types.ts';
import { phrase } from '../../model/messages/language.ts';
import { createDescribeEntityQuery, polledIntegration } from '../shared/polled-engine.ts';
import { connectConditionTypes } from './connect/condition-types.ts';
import { brokerConditionTypes } from './health/condition-types.ts';
import { type KafkaSettings, kafkaSettings } from './settings.ts';

async function open(given: KafkaSettings, context: IntegrationContext) {
  const [{ openKafka }, { withKafkaConnect }] = await Promise.all([
    import('./kafka.ts'),
    import('./connect/with-connect.ts'),
  ]);
  return withKafkaConnect(given.connect ?? [], context, (own) => openKafka(given, own));
}

export const kafkaIntegration: Integration<typeof kafkaSettings> = {
  kind: 'kafka',
  means: phrase('brokers, partitions and consumer groups of a Kafka cluster'),
  needs: phrase(
    'Kafka with KRaft or ZooKeeper, or a compatible service, and a user who may describe the cluster, its topics and its groups',
  ),
  settings: kafkaSettings,
  example: { brokers: ['kafka-1:9092', 'kafka-2:9092'] },
  trust: 'engine',
  owns: ['replica-group', 'queue', 'job'],
  conditions: [
    ...brokerConditionTypes,
    ...connectConditionTypes,
    ...consumerConditionTypes,
    ...selectEngineConditionTypes(
      'unheard',
      'answers-late',
      'disk-offline',
      'unbalanced',
      'client-floods',
      'consumer-stalled',
    ),
  ],
  server: {
    names: '(cp-)?kafka|cp-server|brokers?|kafka\\.Kafka|kafka[-_](server-start|run|native)(\\.sh)?',
    ports: [9092, 9093],
  },
  async scan(given, context) {
    const [{ scanKafka }, { withConnectScan }] = await Promise.all([
      import('./scan/scan.ts'),
      import('./connect/scan.ts'),
    ]);
    return withConnectScan(await scanKafka(given, context), given.connect ?? [], context);
  },
  scanTargets: [
    {
      name: 'kafka',
      example: 'broker:9092',
      isFallback: true,
      recognizes: /^[^/]+:\d+$/,
      settings: (address) => ({ brokers: address.split(',') }),
    },
  ],
  runbookCommands: async () => (await import('./runbook-commands.ts')).translateKafkaCommand,
  actions: [
    'replica.elect-preferred',
    'instance.drain',
    'instance.undrain',
    'instance.decommission',
    'traffic.limit-client',
    'queue.extend-retention',
    'queue.restore-retention',
    'replica.raise-throttle',
    'replica.restore-throttle',
    'job.restart-tasks',
  ],
  questions: {
    partitions: {
      means: phrase('under-replicated partitions, and the consumer lag of a group in each partition'),
      about: ['replica-group', 'queue'],
      ask: createDescribeEntityQuery(open),
    },
  },
  ...polledIntegration('kafka', open),
};
