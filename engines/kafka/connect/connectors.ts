import type { Job } from '../../../model/cluster/job.ts';
import type { Condition, ConditionFix } from '../../../model/conditions/condition.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated, verbatimStatement } from '../../../model/statement.ts';
import { sanitizeErrorLine } from '../../shared/error-text.ts';
import type { ConnectorOrTaskStatus, KafkaConnector } from './workers.ts';

const isSuspended = ({ instance }: KafkaConnector) => instance.state === 'PAUSED' || instance.state === 'STOPPED';

/**
 * Returns the connector instance and tasks that are FAILED. Empty if the connector is paused or stopped, because its
 * tasks are then not expected to run.
 */
export const failedConnectorAndTasks = (connector: KafkaConnector): ConnectorOrTaskStatus[] =>
  isSuspended(connector) ? [] : [connector.instance, ...connector.tasks].filter(({ failure }) => failure !== null);

/** The failed connector instance and tasks that a restart may fix. */
export const restartableConnectorAndTasks = (connector: KafkaConnector): ConnectorOrTaskStatus[] =>
  failedConnectorAndTasks(connector).filter(({ failure }) => failure!.permanent === null);

/**
 * Maps a connector to a job state. UNASSIGNED and RESTARTING map to `pending`, because they are normal during a
 * rebalance or restart.
 */
function stateOf(connector: KafkaConnector): Job['state'] {
  if (isSuspended(connector)) return 'stopped';
  if (failedConnectorAndTasks(connector).length > 0) return 'failed';
  return [connector.instance, ...connector.tasks].every(({ state }) => state === 'RUNNING') ? 'running' : 'pending';
}

export function connectorJobOf(id: string, connector: KafkaConnector): Job {
  const [failed] = failedConnectorAndTasks(connector);
  return {
    id,
    workloadId: '',
    state: stateOf(connector),
    attempts: 1,
    repeatable: failed === undefined || restartableConnectorAndTasks(connector).length > 0,
    ...(failed && { reason: failed.failure!.root }),
  };
}

export const sinkGroupEntities = ({ config }: KafkaConnector): EntityRef[] =>
  config?.group ? [{ kind: 'queue', id: config.group }] : [];

const partsShownMax = 6;

export function connectorFailureCondition(
  cluster: string,
  connector: KafkaConnector,
  restarts: number,
): Condition | null {
  const failed = failedConnectorAndTasks(connector);
  const [first] = failed;
  if (first === undefined) return null;
  const { name, tasks } = connector;
  const { root, outer, exception, means } = first.failure!;
  const cause = root || templated(phrase('Connect reports no exception'));
  const id = `${cluster}/${name}`;
  const lineOf = ({ taskId, worker, failure }: ConnectorOrTaskStatus) =>
    taskId === null
      ? templated(phrase('The connector failed on worker {0}: {1}'), worker, failure!.root)
      : templated(phrase('Task {0} failed on worker {1}: {2}'), taskId, worker, failure!.root);
  return {
    type: first.taskId === null ? 'connector-failed' : 'connector-task-failed',
    key: `connector/${id}`,
    entity: { kind: 'job', id },
    explains: sinkGroupEntities(connector),
    object: { kind: 'Connector', namespace: cluster, name },
    reason: exception ?? 'FAILED',
    summary:
      first.taskId === null
        ? templated(phrase('Connector {0} has failed: {1}'), name, cause)
        : templated(
            phrase('{0} of {1} tasks of connector {2} have failed: {3}'),
            failed.length,
            tasks.length,
            name,
            cause,
          ),
    evidence: [
      ...(means ? [templated(means)] : []),
      ...failed.slice(0, partsShownMax).map(lineOf),
      ...(outer === root ? [] : [verbatimStatement(outer)]),
    ],
    fix: fixOf(connector, restarts),
    confidence: 0.95,
  };
}

function fixOf(connector: KafkaConnector, restarts: number): ConditionFix {
  const request = `POST /connectors/${encodeURIComponent(connector.name.toWellFormed())}/restart?includeTasks=true&onlyFailed=true`;
  if (restartableConnectorAndTasks(connector).length === 0) {
    const text = phrase(
      'A restart cannot cure {0}. Correct the data, configuration or access that it names, then send {1}',
    );
    return { text: templated(text, failedConnectorAndTasks(connector)[0]!.failure!.permanent!, request) };
  }
  const text =
    restarts > 0
      ? phrase('It has failed again after a restart. Resolve the error, then send {0}')
      : phrase('Restart what has failed with {0}');
  return { text: templated(text, request) };
}

export const unassignedConnectorAndTasks = (connector: KafkaConnector): ConnectorOrTaskStatus[] =>
  isSuspended(connector) ? [] : [connector.instance, ...connector.tasks].filter(({ state }) => state === 'UNASSIGNED');

/**
 * A connector or task that is UNASSIGNED for this long is reported. This is twice the default time that Connect waits
 * for a departed worker (`scheduled.rebalance.max.delay.ms`).
 */
export const connectorUnassignedLimitMs = 10 * 60_000;

export function connectorUnassignedCondition(cluster: string, connector: KafkaConnector): Condition {
  const { name } = connector;
  const id = `${cluster}/${name}`;
  const lineOf = ({ taskId, worker }: ConnectorOrTaskStatus) =>
    taskId === null
      ? templated(phrase('The connector last ran on worker {0}'), worker)
      : templated(phrase('Task {0} last ran on worker {1}'), taskId, worker);
  return {
    type: 'connector-unassigned',
    key: `connector/${id}`,
    entity: { kind: 'job', id },
    explains: sinkGroupEntities(connector),
    object: { kind: 'Connector', namespace: cluster, name },
    reason: 'UNASSIGNED',
    summary: templated(
      phrase('Connector {0} or one of its tasks has been UNASSIGNED for over {1} min'),
      name,
      connectorUnassignedLimitMs / 60_000,
    ),
    evidence: unassignedConnectorAndTasks(connector).slice(0, partsShownMax).map(lineOf),
    fix: {
      text: templated(
        phrase(
          'Check that all workers run, and their logs for a rebalance that does not end; then restart the connector',
        ),
      ),
    },
    confidence: 0.85,
  };
}

export const connectUnreachableCondition = (
  cluster: string,
  error: string,
  connectors: readonly KafkaConnector[],
): Condition => ({
  type: 'connect-unreachable',
  key: `connect/${cluster}`,
  entity: { kind: 'resource', id: `ConnectCluster/${cluster}` },
  explains: connectors
    .filter((one) => stateOf(one) === 'running')
    .flatMap((one): EntityRef[] => [{ kind: 'job', id: `${cluster}/${one.name}` }, ...sinkGroupEntities(one)]),
  object: { kind: 'ConnectCluster', namespace: null, name: cluster },
  reason: null,
  summary: templated(phrase('No worker of Connect cluster {0} returns the status of its connectors'), cluster),
  evidence: [verbatimStatement(sanitizeErrorLine(error))],
  fix: { text: templated(phrase('Check that the workers run, and the addresses and credentials under `connect`')) },
  confidence: 0.85,
});
