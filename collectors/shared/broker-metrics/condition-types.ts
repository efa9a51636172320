import type { ConditionType } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { minuteMs } from '../../../model/time.ts';

const fault = { layer: 'storage', severity: 3, holdDownMs: 0 } as const;
const load = { layer: 'workload', severity: 3, holdDownMs: 2 * minuteMs } as const;

/** The faults of a Kafka broker that its JMX metrics show, whether the agent scrapes them or queries Prometheus. */
export const brokerMetricConditionTypes = [
  {
    id: 'log-cleaner-failed',
    title: phrase('Log compaction has stopped: *'),
    ...fault,
    runbook: phrase(
      'Search the broker’s log for LogCleaner: it names the partition and the error. Repair that first, because the cleaner stops there again after a restart. Until then, compacted topics grow.',
    ),
  },
  {
    id: 'replica-out-of-sync',
    title: phrase('Replicas on * stay out of sync'),
    ...fault,
    runbook: phrase(
      'Read the ReplicaFetcher errors in this broker’s log, and the leader’s log. If the leader’s segment is corrupt, make another in-sync replica the leader. Otherwise check the listener between the brokers, the disk and num.replica.fetchers.',
    ),
  },
  {
    id: 'log-dir-offline',
    title: phrase('A log directory is offline: *'),
    ...fault,
    runbook: phrase('Check whether the volume is full, read-only or broken. Repair it, then restart the broker.'),
  },
  {
    id: 'isr-flapping',
    title: phrase('Replicas keep falling out of sync: *'),
    ...fault,
    layer: 'network',
    runbook: phrase(
      'Check the brokers’ garbage collection pauses, disk latency and network, and whether replica.lag.time.max.ms is below its default of 30 s.',
    ),
  },
  {
    id: 'unclean-election',
    title: phrase('An out-of-sync replica became leader: *'),
    ...fault,
    severity: 2,
    runbook: phrase(
      'Copy the former leader’s partition directories before it starts again, because it will truncate them. To prefer durability to availability, set unclean.leader.election.enable=false.',
    ),
  },
  {
    id: 'broker-saturated',
    title: phrase('A broker’s threads are saturated: *'),
    ...load,
    runbook: phrase(
      'Look for a slow disk, or a client that sends many small requests. If CPU is to spare, raise num.io.threads or num.network.threads; otherwise add brokers.',
    ),
  },
  {
    id: 'file-descriptors-low',
    title: phrase('A broker is running out of file descriptors: *'),
    ...fault,
    runbook: phrase(
      'Raise the limit on open files to 100000 or more. Look for a client that leaks connections, and for topics with a small segment.ms or segment.bytes.',
    ),
  },
  {
    id: 'metadata-errors',
    title: phrase('A broker failed to apply cluster metadata: *'),
    ...fault,
    runbook: phrase(
      'Search the broker’s log for "metadata publishing fault" and "metadata loading fault". The count stays until the broker restarts.',
    ),
  },
] as const satisfies readonly ConditionType[];
