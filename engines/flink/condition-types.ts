import type { ConditionType } from '../../model/conditions/condition.ts';
import { phrase } from '../../model/messages/language.ts';

// Defines a type of Flink fault, on the same diagnosis layer as `job-failed`. Faults on lower layers are taken as the
// cause of a failed job, which would keep the `job-failed` playbook from running.
const type = <Id extends string>(id: Id, title: string, holdDownMs: number, severity: 2 | 3 | 4 = 3) =>
  ({ id, title, layer: 'job', severity, holdDownMs }) as const;

/** A fault that only a running job has, and that explains why it is late. */
const rootType = <Id extends string>(id: Id, title: string, holdDownMs: number) =>
  ({ ...type(id, title, holdDownMs), layer: 'workload' }) as const;

export const flinkConditionTypes = [
  type('flink-job-exception', phrase('* failed with an exception'), 0),
  type('flink-io-failure', phrase('A source or sink of * is failing'), 0),
  type('flink-data-skew', phrase('One subtask of * does most of the work'), 30_000, 4),
  type('flink-deployment-failed', phrase('The Flink deployment * has failed'), 30_000),
  type('flink-unreachable', phrase('The Flink cluster * is unreachable'), 60_000),
  rootType('flink-slow-sink', phrase('* waits for a slow sink or service'), 45_000),
  rootType('flink-operator-hung', phrase('An operator of * hangs'), 0),
  rootType('flink-gc-pressure', phrase('Garbage collection slows * down'), 40_000),
  rootType('flink-idle-input', phrase('An idle input holds back the watermark of *'), 0),
  rootType('flink-watermark-stalled', phrase('The watermark of * does not advance'), 0),
  rootType('flink-watermark-future', phrase('The watermark of * is in the future'), 0),
  type('flink-late-records', phrase('* dropped late records'), 0, 2),
  type('flink-commit-lost', phrase('A sink of * lost a transaction'), 0, 2),
  type('flink-sink-not-committing', phrase('A sink of * does not commit'), 60_000),
  type('flink-offset-commits-fail', phrase('* cannot commit its offsets'), 0),
  type('flink-source-disconnected', phrase('A source of * cannot reach Kafka'), 90_000),
  type('flink-checkpoint-expired', phrase('Checkpoints of * time out'), 20_000),
  type('flink-checkpoint-storage', phrase('Checkpoints of * cannot be stored'), 20_000),
  type('flink-checkpoint-declined', phrase('A task of * declines checkpoints'), 20_000),
  type('flink-checkpoint-not-triggered', phrase('Checkpoints of * cannot be triggered'), 60_000),
  type('flink-state-growth', phrase('The state of * keeps growing'), 0),
  type('flink-no-slots', phrase('* lacks task slots'), 0),
  type('flink-task-stuck', phrase('A task of * does not start or stop'), 0),
  type('flink-frequent-restarts', phrase('* restarts frequently'), 0),
  type('flink-poison-record', phrase('* fails on a record that it cannot parse'), 0),
  type('flink-out-of-memory', phrase('* runs out of memory'), 0),
  type('flink-network-buffers', phrase('* lacks network buffers'), 0),
  type('flink-missing-class', phrase('A class of * is missing or incompatible'), 0),
  type('flink-state-incompatible', phrase('The saved state of * does not fit its code'), 0),
  type('flink-disk-full', phrase('* fails on a full disk'), 0),
  type('flink-access-denied', phrase('* is denied access to a source or sink'), 0),
  type('flink-transaction-failed', phrase('Kafka rejects the transactions of *'), 0),
  type('flink-record-too-large', phrase('* writes a record that is too large'), 0),
  type('flink-offset-missing', phrase('* has no valid offset to read from'), 0),
  type('flink-topic-missing', phrase('A topic of * does not exist'), 0),
] satisfies readonly ConditionType[];

export type FlinkConditionId = (typeof flinkConditionTypes)[number]['id'];
