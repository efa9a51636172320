import { brokerMetricConditionTypes } from '../../../collectors/shared/broker-metrics/condition-types.ts';
import type { ConditionType } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { minuteMs } from '../../../model/time.ts';

/** Most have no hold-down, because the code that reports them measures how long they have lasted. */
const setting = { layer: 'configuration', severity: 3, holdDownMs: 0 } as const;
const storage = { ...setting, layer: 'storage' } as const;

export const freeSpaceAdvice = phrase(
  'Enlarge the volume, or delete files that are not Kafka’s; then start a broker that has stopped. Never delete segments by hand. Lower retention.ms or retention.bytes only for topics that all consumers have read.',
);

export const brokerConditionTypes: readonly ConditionType[] = [
  ...brokerMetricConditionTypes,
  {
    id: 'broker-disk-full',
    title: phrase('The disk of * is full'),
    ...storage,
    severity: 2,
    fatalLogTexts: ['No space left on device', 'Disk quota exceeded'],
    runbook: freeSpaceAdvice,
  },
  {
    id: 'log-dir-unusable',
    title: phrase('* cannot use its log directory'),
    ...storage,
    fatalLogTexts: [
      'java.nio.file.AccessDeniedException',
      'is not in the form of topic-partition',
      'No readable meta.properties',
      'Malformed line in checkpoint file',
    ],
    runbook: phrase(
      'Check that the right volume is mounted, that the broker’s user may write to it, and the file that the log names. Then start the broker.',
    ),
  },
  {
    id: 'broker-identity-mismatch',
    title: phrase('The data of * belongs to another cluster or broker'),
    ...setting,
    fatalLogTexts: [
      'InconsistentClusterIdException',
      'InconsistentBrokerIdException',
      'InconsistentNodeIdException',
      'Invalid cluster.id in',
      "doesn't match previous node id",
    ],
    runbook: phrase(
      'Compare meta.properties with node.id and the cluster’s id. Correct the setting or the mount; formatting the directory destroys its data.',
    ),
  },
  {
    id: 'broker-config-invalid',
    title: phrase('* rejects its configuration'),
    ...setting,
    fatalLogTexts: [
      'ConfigException: Invalid value',
      'ConfigException: Missing required',
      'Failed to load SSL keystore',
      'requirement failed: advertised.listeners',
      'requirement failed: inter.broker',
      'requirement failed: controller.listener',
    ],
    runbook: phrase('Correct the setting or file that the log names, then start the broker.'),
  },
  { id: 'broker-certificate-expiring', title: phrase('* expires soon'), ...setting },
  { id: 'broker-certificate-expired', title: phrase('The TLS certificate of * has expired'), ...setting, severity: 2 },
  { id: 'broker-certificate-invalid', title: phrase('The TLS certificate of * is not valid'), ...setting },
  {
    id: 'broker-unreachable',
    title: phrase('* is running, but connections to its advertised listener fail'),
    ...setting,
  },
  { id: 'broker-fenced', title: phrase('* is running, but the controllers have fenced it'), ...setting },
  { id: 'controller-lagging', title: phrase('The controller * is behind the metadata log'), ...storage },
  { id: 'replication-throttled', title: phrase('A throttle keeps replicas of * from catching up'), ...setting },
  { id: 'reassignment-stuck', title: phrase('* is stuck'), ...setting },
  {
    id: 'throttle-left-over',
    title: phrase('A replication throttle was left behind: *'),
    ...setting,
    severity: 4,
    holdDownMs: 10 * minuteMs,
  },
  { id: 'min-isr-unreachable', title: phrase('Topics have fewer replicas than min.insync.replicas: *'), ...setting },
  {
    id: 'offsets-topic-missing',
    title: phrase('Consumer groups cannot start without *'),
    ...setting,
    holdDownMs: 2 * minuteMs,
  },
];
