import type { Condition } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { pipelineConditionTypes } from '../../../model/pipeline/condition-types.ts';
import { stageEntity } from '../../../model/pipeline/stage.ts';
import { templated } from '../../../model/statement.ts';
import { sum } from '../../../model/statistics.ts';
import { subscribesToAny } from './connector-config.ts';
import type { BrokerStages, ConnectorFlow } from './connector-flow.ts';
import { sinkGroupEntities } from './connectors.ts';
import type { KafkaConnector } from './workers.ts';

type Fault = Pick<Condition, 'type' | 'summary'> & Partial<Omit<Condition, 'type' | 'summary'>>;

/** Below this share of its input, bad records are what a dead-letter topic is for. */
const rareRatio = 0.02;
/** Up to two commits can follow the last record that was written. */
const emptyCommitsMin = 3;
const idleMsMin = 20_000;
const tolerance = { path: 'errors.tolerance', value: 'all' };
const findCause = templated(
  phrase(
    'Set errors.log.enable=true, and correct the converter or transformation that the worker’s log names. To keep bad records, set errors.tolerance=none, or give a sink a dead-letter topic that it can write',
  ),
);

export function connectorCondition(cluster: string, { name }: KafkaConnector, fault: Fault): Condition {
  const id = `${cluster}/${name}`;
  const object = { kind: 'Connector', namespace: cluster, name };
  return {
    key: `${fault.type}/${id}`,
    entity: { kind: 'job', id },
    object,
    explains: [],
    reason: null,
    evidence: [],
    confidence: 0.9,
    ...fault,
  };
}

export const droppedRecordsFault = ({ name, config }: KafkaConnector, count: number): Fault => ({
  type: pipelineConditionTypes.lost.id,
  summary: config?.deadLetterTopic
    ? templated(
        phrase('Connector {0} dropped {1} records that it could not write to the dead-letter topic {2}'),
        name,
        count,
        config.deadLetterTopic,
      )
    : templated(phrase('Connector {0} dropped {1} records that failed, and has no dead-letter topic'), name, count),
  field: tolerance,
  fix: { text: findCause },
  loss: { count },
});

/** For a connector that is set to skip a bad record without keeping a copy. */
export function dropRiskConditions(cluster: string, connector: KafkaConnector): Condition[] {
  const { name, config } = connector;
  if (!config?.toleratesErrors || config.deadLetterTopic) return [];
  return [
    connectorCondition(cluster, connector, {
      type: 'connector-may-drop-records',
      severity: 4,
      advisory: true,
      summary: templated(phrase('Connector {0} drops any record that fails, and keeps no copy'), name),
      field: tolerance,
      fix: { text: templated(phrase('Set errors.tolerance=none, or for a sink errors.deadletterqueue.topic.name')) },
    }),
  ];
}

/** The faults of a connector that Connect does not call failed. */
export function connectorFlowConditions(
  cluster: string,
  flow: ConnectorFlow,
  brokers: BrokerStages,
  nowMs: number,
): Condition[] {
  const { connector, dropped } = flow;
  const loss: Fault | false = dropped.count > 0 && {
    ...droppedRecordsFault(connector, dropped.count),
    key: `dropped/${cluster}/${connector.name}/${dropped.sinceMs}`,
    severity: dropped.count < rareRatio * dropped.outOf ? 3 : 2,
  };
  const isRunning = [connector.instance, ...connector.tasks].every(({ state }) => state === 'RUNNING');
  const fault = isRunning ? (setupFault(flow, brokers) ?? deliveryFault(flow, nowMs)) : pausedFault(connector, brokers);
  return [loss, fault && { ...fault, explains: sinkGroupEntities(connector) }].flatMap((one) =>
    one ? connectorCondition(cluster, connector, one) : [],
  );
}

function pausedFault({ name, instance: { state }, config }: KafkaConnector, { groups }: BrokerStages): Fault | null {
  const backlog = groups.get(config?.group ?? '')?.backlog;
  if (!backlog || (state !== 'PAUSED' && state !== 'STOPPED')) return null;
  return {
    type: 'connector-paused',
    reason: state,
    advisory: true,
    summary: templated(phrase('Connector {0} is {1}, and {2} records wait for it'), name, state, backlog),
    fix: { text: templated(phrase('If it is still needed, resume it before its topics’ retention ends')) },
  };
}

function setupFault(
  { connector: { name, tasks, config }, activeTopics }: ConnectorFlow,
  { topics }: BrokerStages,
): Fault | null {
  if (config === undefined) return null;
  // MirrorMaker's helpers start no task while they have no group to follow, or are switched off.
  if (tasks.length === 0 && !/^Mirror(Checkpoint|Heartbeat)/.test(config.className))
    return {
      type: 'connector-no-tasks',
      summary: templated(phrase('Connector {0} is RUNNING with no task, so it moves no records'), name),
      fix: {
        text: templated(
          phrase(
            'Check that its table, topic or file filter matches something, and the worker’s log for a failed task reconfiguration; workers must reach each other at rest.advertised.host.name',
          ),
        ),
      },
    };
  // A topic that the sink has read may merely be hidden from the agent.
  if (
    !config.group ||
    activeTopics?.length !== 0 ||
    topics.size === 0 ||
    subscribesToAny(config, [...topics.keys()]) !== false
  )
    return null;
  return {
    type: 'connector-no-input',
    summary: templated(
      phrase('Sink {0} has never read a record, and the brokers list no topic that it subscribes to'),
      name,
    ),
    field: config.topicsRegex
      ? { path: 'topics.regex', value: config.topicsRegex }
      : { path: 'topics', value: config.topics.join(',').slice(0, 200) },
    fix: { text: templated(phrase('Correct the name or the pattern, or create the topic')) },
  };
}

function deliveryFault(
  { connector: { name, config }, metrics, idle, emptyCommits }: ConnectorFlow,
  nowMs: number,
): Fault | null {
  if (metrics === undefined)
    return emptyCommits < emptyCommitsMin || !config?.toleratesErrors
      ? null
      : {
          type: 'connector-drops-records',
          summary: templated(
            phrase('Source {0} committed a new position {1} times and wrote no record: it drops what it reads'),
            name,
            emptyCommits,
          ),
          field: tolerance,
          fix: { text: findCause },
          confidence: 0.8,
        };
  const { retries = 0, unsent = 0, commitFailureRatio = 0, skipped = 0 } = metrics;
  const isIdle = idle !== undefined && nowMs - idle.sinceMs >= idleMsMin;
  if (isIdle && retries > idle.retries && !(config?.toleratesErrors && skipped > 0))
    return {
      type: 'connector-retrying',
      summary: templated(
        phrase('Connector {0} has retried {1} times since it last delivered a record'),
        name,
        retries - idle.retries,
      ),
      fix: {
        text: templated(
          phrase(
            'Check what its converters and transformations call, such as the schema registry; the worker’s log has the error',
          ),
        ),
      },
    };
  // Some versions count discarded records as in flight for ever.
  if (isIdle && unsent > 0 && skipped === 0 && !config?.mayFilter)
    return {
      type: 'connector-cannot-write',
      summary: templated(phrase('Source {0} has read {1} records that it cannot write to Kafka'), name, unsent),
      fix: {
        text: templated(
          phrase(
            'Check that its topic exists and has enough in-sync replicas, and the producer’s address and credentials',
          ),
        ),
      },
    };
  return commitFailureRatio < 0.5
    ? null
    : {
        type: 'connector-commits-fail',
        summary: templated(
          phrase('Most offset commits of a task of {0} fail, so records will be delivered again'),
          name,
        ),
        fix: {
          text: templated(
            phrase(
              'Check why its destination is slow to flush; lower the batch size, or raise the workers’ offset.flush.timeout.ms',
            ),
          ),
        },
      };
}

/** One condition for each dead-letter topic that grows. If sinks share it, only their metrics tell who writes. */
export function deadLetterConditions(cluster: string, flows: readonly ConnectorFlow[]): Condition[] {
  const writers = flows.filter(
    ({ deadLetters, metrics, connector: { config } }) =>
      deadLetters.count > 0 && metrics?.deadLetters !== 0 && config?.toleratesErrors && config.deadLetterTopic,
  );
  return [...Map.groupBy(writers, ({ connector }) => connector.config!.deadLetterTopic!)].map(([topic, all]) => {
    const {
      connector,
      deadLetters: { count },
    } = all[0]!;
    const arrived = sum(all.map(({ deadLetters }) => deadLetters.outOf));
    const names = all
      .slice(0, 5)
      .map((one) => one.connector.name)
      .join(', ');
    return connectorCondition(cluster, connector, {
      type: 'connector-dead-letters',
      ...(all.length > 1 && {
        entity: stageEntity({ kind: 'topic', name: topic }),
        object: { kind: 'Topic', namespace: null, name: topic },
      }),
      ...((count < 10 || count < rareRatio * arrived) && { severity: 4, advisory: true }),
      summary: templated(
        phrase('{0} records went to the dead-letter topic {1} of {2}, and were not delivered'),
        count,
        topic,
        names,
      ),
      evidence: arrived > 0 ? [templated(phrase('{0} records arrived in that time'), arrived)] : [],
      field: tolerance,
      fix: {
        text: templated(
          phrase(
            'Read the error in the records’ headers (errors.deadletterqueue.context.headers.enable), correct the producer or the converter, then replay them',
          ),
        ),
      },
    });
  });
}
