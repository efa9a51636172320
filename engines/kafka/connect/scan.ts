import type { ClusterScanContext, ClusterScanResult } from '../../../agent/integration.ts';
import type { Condition } from '../../../model/conditions/condition.ts';
import { phrase, t } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { contextForScan } from '../../shared/polled-engine.ts';
import { ConnectClusterFlows } from './cluster-flows.ts';
import { type ConnectorFlow, droppedRecords } from './connector-flow.ts';
import {
  connectorFailureCondition,
  connectorUnassignedCondition,
  connectUnreachableCondition,
  unassignedConnectorAndTasks,
} from './connectors.ts';
import { connectorCondition, droppedRecordsFault, dropRiskConditions } from './flow-conditions.ts';
import type { ConnectClusterSettings } from './settings.ts';
import { ConnectRestClient } from './workers.ts';

/** Adds the connectors' findings to those of the brokers. */
export async function withConnectScan(
  brokers: ClusterScanResult,
  clusters: readonly ConnectClusterSettings[],
  context: ClusterScanContext,
): Promise<ClusterScanResult> {
  const scans = clusters.map((one) =>
    scanCluster(one, context).catch(({ message }) => ({
      conditions: [connectUnreachableCondition(one.name, message, [])],
      notes: [],
    })),
  );
  const all = [brokers, ...(await Promise.all(scans))];
  return { conditions: all.flatMap(({ conditions }) => conditions), notes: all.flatMap(({ notes }) => notes) };
}

async function scanCluster(cluster: ConnectClusterSettings, scan: ClusterScanContext): Promise<ClusterScanResult> {
  const [{ name, metricsUrls }, context, nowMs] = [cluster, contextForScan(scan), scan.clock.nowMs()];
  const workers = new ConnectRestClient(cluster, context);
  const connectors = await workers.connectors();
  if (connectors === null)
    return { conditions: [], notes: [t`${name} was not checked: ${t`unsupported: older than version 2.3`}`] };
  const flows = new ConnectClusterFlows(cluster, workers, context);
  await flows.update(connectors, nowMs);
  const problem = metricsUrls.length === 0 ? t`\`metricsUrls\` is not set` : flows.metrics.problem;
  return {
    conditions: [
      ...flows.all.flatMap((one) => [...connectorFindings(name, one)]),
      ...flows.report([], nowMs).conditions,
    ],
    notes: [
      ...(problem === null ? [] : [t`Dropped records of ${name} were not counted: ${problem}`]),
      ...(connectors.every(({ config }) => config) ? [] : [t`Some connector settings of ${name} could not be read.`]),
    ],
  };
}

function* connectorFindings(cluster: string, { connector, metrics }: ConnectorFlow): Generator<Condition> {
  const { name } = connector;
  const failure = connectorFailureCondition(cluster, connector, 0);
  if (failure) yield failure;
  else if (unassignedConnectorAndTasks(connector).length > 0)
    yield {
      ...connectorUnassignedCondition(cluster, connector),
      summary: templated(phrase('Connector {0} or one of its tasks is UNASSIGNED'), name),
    };
  const dropped = droppedRecords(connector, metrics);
  if (dropped)
    yield connectorCondition(cluster, connector, { ...droppedRecordsFault(connector, dropped), severity: 2 });
  else yield* dropRiskConditions(cluster, connector);
}
