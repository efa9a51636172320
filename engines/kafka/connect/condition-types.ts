import type { ConditionType } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';

/**
 * Settings shared by all connector failures. Diagnosis looks for causes on lower layers, so `workload` makes these the
 * cause when the connector's job fails.
 */
const failure = { layer: 'workload', severity: 3, holdDownMs: 15_000 } as const;
const lasting = { ...failure, holdDownMs: 90_000 } as const;

export const connectConditionTypes: readonly ConditionType[] = [
  { id: 'connector-failed', title: phrase('The connector * has failed'), ...failure },
  { id: 'connector-task-failed', title: phrase('Tasks of the connector * have failed'), ...failure },
  { id: 'connector-unassigned', title: phrase('The connector * is not assigned to a worker'), ...failure },
  { id: 'connector-no-tasks', title: phrase('The connector * has no tasks'), ...lasting },
  {
    id: 'connector-no-input',
    title: phrase('The connector * subscribes to no existing topic'),
    ...lasting,
    severity: 4,
  },
  { id: 'connector-drops-records', title: phrase('The connector * drops its records'), ...failure, severity: 2 },
  {
    id: 'connector-may-drop-records',
    title: phrase('The connector * may drop records unseen'),
    ...lasting,
    severity: 4,
  },
  { id: 'connector-dead-letters', title: phrase('Records of * go to a dead-letter topic'), ...failure },
  { id: 'connector-retrying', title: phrase('The connector * retries and delivers nothing'), ...lasting },
  { id: 'connector-cannot-write', title: phrase('The connector * cannot write to Kafka'), ...lasting },
  // One failed commit stays in the metric for up to 90 s.
  {
    id: 'connector-commits-fail',
    title: phrase('Offset commits of the connector * fail'),
    ...failure,
    holdDownMs: 150_000,
  },
  // A pause is deliberate. It is named sooner only as the cause of an incident of its consumer group.
  {
    id: 'connector-paused',
    title: phrase('The connector * is paused while records wait'),
    ...failure,
    severity: 4,
    holdDownMs: 86_400_000,
  },
  { id: 'connect-worker-unhealthy', title: phrase('The Connect worker * is unhealthy'), ...lasting, layer: 'instance' },
  {
    id: 'connect-unreachable',
    title: phrase('No worker of the Connect cluster * answers'),
    layer: 'network',
    severity: 3,
    holdDownMs: 120_000,
  },
];
