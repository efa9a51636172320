import type { Condition } from '../../model/conditions/condition.ts';
import { phrase } from '../../model/messages/language.ts';
import { templated } from '../../model/statement.ts';
import { minuteMs } from '../../model/time.ts';
import type { FlinkCluster, FlinkRunDetails } from './api.ts';
import { conditionsOfFindings, type FlinkFinding, flinkResourceSubject } from './conditions.ts';
import { hasHighAvailability } from './deployment.ts';
import type { CheckpointConfig } from './flow/metrics.ts';

export interface JobSettingsFacts {
  readonly run: Pick<FlinkRunDetails, 'latest' | 'vertices'>;
  readonly checkpoints: CheckpointConfig | null;
  /** As Flink describes it. */
  readonly restartStrategy: string;
  readonly config: FlinkCluster['config'];
}

type Risk = FlinkFinding<string>;

const risk = (
  id: string,
  severity: 3 | 4,
  [path, value]: [string, unknown],
  summary: string,
  advice: string,
): Risk => ({
  type: `flink-${id}`,
  severity,
  field: { path, value: `${value}` },
  summary: templated(summary),
  advice,
});

const setting = (key: string, value: unknown): [string, unknown] => [`execution.checkpointing.${key}`, value];

export function reviewJobSettings(facts: JobSettingsFacts): Risk[] {
  const { checkpoints, run } = facts;
  const ofCheckpoints = checkpoints
    ? [...reviewStorage(checkpoints, run), ...reviewTiming(checkpoints, run)]
    : [
        risk(
          'no-checkpoints',
          3,
          setting('interval', 'unset'),
          phrase('Checkpointing is off, so a failure loses the job’s state and its position in the input'),
          phrase('Set it, for example to `1 min`'),
        ),
      ];
  return [...ofCheckpoints, ...reviewRestarts(facts)].filter((one) => one !== false);
}

function reviewStorage(config: CheckpointConfig, { latest }: JobSettingsFacts['run']) {
  const { enabled, delete_on_cancellation: isDeleted } = config.externalization;
  const path = latest.completed?.external_path ?? '';
  return [
    config.checkpoint_storage === 'JobManagerCheckpointStorage' &&
      risk(
        'checkpoints-in-memory',
        3,
        setting('storage', 'jobmanager'),
        phrase('Checkpoints are kept in the JobManager’s memory, and fail once a state exceeds 5 MiB'),
        phrase('Set it to `filesystem`, and `execution.checkpointing.dir` to durable, shared storage'),
      ),
    /^file:\/+tmp\//.test(path) &&
      risk(
        'checkpoints-in-tmp',
        3,
        setting('dir', 'file:///tmp/…'),
        phrase('Checkpoints are written to /tmp, which other hosts cannot read and a reboot may clear'),
        phrase('Set it to durable, shared storage'),
      ),
    (!enabled || isDeleted) &&
      risk(
        'checkpoints-not-retained',
        4,
        setting(
          'externalized-checkpoint-retention',
          enabled ? 'DELETE_ON_CANCELLATION' : 'NO_EXTERNALIZED_CHECKPOINTS',
        ),
        phrase('Cancelling the job deletes its checkpoints'),
        phrase('Set it to `RETAIN_ON_CANCELLATION`'),
      ),
    config.mode === 'at_least_once' &&
      risk(
        'at-least-once',
        4,
        setting('mode', 'AT_LEAST_ONCE'),
        phrase('After a failure, the state may count records twice'),
        phrase('Set it to `EXACTLY_ONCE`, unless duplicates do no harm'),
      ),
    config.state_backend === 'HashMapStateBackend' &&
      (latest.completed?.state_size ?? 0) > 2 ** 30 &&
      risk(
        'large-heap-state',
        4,
        ['state.backend.type', 'hashmap'],
        phrase('Over 1 GiB of state is on the heap, and is written in full at every checkpoint'),
        phrase('Set it to `rocksdb`, with `execution.checkpointing.incremental`, and resume from a savepoint'),
      ),
  ];
}

function reviewTiming(config: CheckpointConfig, { latest }: JobSettingsFacts['run']) {
  const { interval, timeout, min_pause: pause } = config;
  const tookMs = latest.completed?.end_to_end_duration ?? 0;
  return [
    tookMs > timeout / 2 &&
      risk(
        'checkpoints-near-timeout',
        3,
        setting('timeout', `${timeout} ms`),
        phrase('The last checkpoint took more than half of its timeout'),
        phrase('Raise it, and under back pressure set `execution.checkpointing.unaligned.enabled`'),
      ),
    tookMs > interval &&
      pause === 0 &&
      risk(
        'checkpoints-back-to-back',
        4,
        setting('min-pause', 0),
        phrase('The last checkpoint took longer than the interval, so the job is always checkpointing'),
        phrase('Set it to about half of the interval, or raise the interval'),
      ),
    interval > 30 * minuteMs &&
      risk(
        'checkpoints-rare',
        4,
        setting('interval', `${interval} ms`),
        phrase('A failure repeats over 30 min of work, and transactional sinks publish as seldom'),
        phrase('Lower it to a few minutes'),
      ),
    config.tolerable_failed_checkpoints === 0 &&
      risk(
        'no-checkpoint-tolerance',
        4,
        setting('tolerable-failed-checkpoints', 0),
        phrase('A single failed checkpoint restarts the job'),
        phrase('Set it to 3'),
      ),
  ];
}

function reviewRestarts({ restartStrategy: own, config, checkpoints, run }: JobSettingsFacts) {
  const ofCluster =
    config.get('restart-strategy.type') ?? config.get('restart-strategy') ?? (checkpoints ? '' : 'none');
  const isInherited = /Cluster level/i.test(own);
  const inheritedAttempts = /^fixed-?delay$/.test(ofCluster)
    ? (config.get('restart-strategy.fixed-delay.attempts') ?? 1)
    : undefined;
  const attempts = Number(isInherited ? inheritedAttempts : /fixed delay.*#(\d+)/.exec(own)?.[1]);
  const advice = phrase('Set `restart-strategy.type: exponential-delay`');
  const capped = run.vertices.find((one) => one.parallelism > 1 && one.parallelism === one.maxParallelism);
  return [
    (isInherited ? /^(none|off|disable)$/.test(ofCluster) : /deactivated/i.test(own)) &&
      risk('no-restarts', 3, ['restart-strategy.type', 'none'], phrase('The first failure ends the job'), advice),
    attempts <= 10 &&
      risk(
        'few-restarts',
        3,
        ['restart-strategy.fixed-delay.attempts', attempts],
        phrase('Attempts count over the whole life of the job, and one lost TaskManager can use up several'),
        advice,
      ),
    capped !== undefined &&
      risk(
        'at-max-parallelism',
        4,
        ['pipeline.max-parallelism', capped.maxParallelism],
        phrase('An operator runs at its maximum parallelism, and cannot be scaled out'),
        phrase('Raise it when the state can be rebuilt: saved state does not restore with another value'),
      ),
  ];
}

export function reviewClusterSettings(cluster: FlinkCluster): Condition[] {
  if (hasHighAvailability(cluster)) return [];
  const { host, pathname } = new URL(cluster.rest.url);
  const name = host + pathname.replace(/\/$/, '');
  return conditionsOfFindings(flinkResourceSubject(name, { kind: 'Flink', namespace: null, name }), [
    risk(
      'no-high-availability',
      4,
      ['high-availability.type', 'NONE'],
      phrase('A restart of the JobManager loses its running jobs'),
      phrase('Set it to `kubernetes` or `zookeeper`, with `high-availability.storageDir`'),
    ),
  ]);
}
