import type { IntegrationContext } from '../../../agent/integration.ts';
import type { Condition } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Stage } from '../../../model/pipeline/stage.ts';
import { templated, verbatimStatement } from '../../../model/statement.ts';
import { sanitizeErrorLine } from '../../shared/error-text.ts';
import { ConnectorFlow } from './connector-flow.ts';
import { connectorFlowConditions, deadLetterConditions, dropRiskConditions } from './flow-conditions.ts';
import type { ConnectClusterSettings } from './settings.ts';
import { ConnectTaskMetrics } from './task-metrics.ts';
import type { ConnectRestClient, ConnectWorkerFault, KafkaConnector } from './workers.ts';

/** Connectors whose topics and position are read in one round; the others wait their turn. */
const detailsPerRound = 20;

/** The flow of records through the connectors of one Connect cluster. */
export class ConnectClusterFlows {
  readonly metrics: ConnectTaskMetrics;
  all: readonly ConnectorFlow[] = [];
  readonly #name: string;
  readonly #hasExporters: boolean;
  readonly #workers: ConnectRestClient;
  #faultyWorkers: readonly ConnectWorkerFault[] = [];
  #reading: Promise<unknown> | null = null;

  constructor(
    cluster: ConnectClusterSettings,
    workers: ConnectRestClient,
    context: Pick<IntegrationContext, 'pathOf' | 'calls'>,
  ) {
    this.#name = cluster.name;
    this.#hasExporters = cluster.metricsUrls.length > 0;
    this.#workers = workers;
    this.metrics = new ConnectTaskMetrics(cluster, context);
  }

  /** Takes the new statuses at once, and reads the rest without holding them up. Never rejects. */
  update(connectors: readonly KafkaConnector[], nowMs: number): Promise<unknown> {
    const known = new Map(this.all.map((one) => [one.connector.name, one]));
    this.all = connectors.map((connector) => {
      const flow = known.get(connector.name);
      const isSame = flow !== undefined && JSON.stringify(flow.connector.config) === JSON.stringify(connector.config);
      return isSame ? Object.assign(flow, { connector }) : new ConnectorFlow(connector);
    });
    const due = this.all.filter(({ connector }) => connector.config).sort((a, b) => a.detailsAtMs - b.detailsAtMs || 0);
    // Topics and positions are optional: older workers lack them, and the configuration then has to do.
    this.#reading ??= Promise.allSettled([
      ...due.slice(0, detailsPerRound).map((one) => this.#readDetails(one, nowMs)),
      this.#readMetrics(nowMs),
      this.#workers.faultyWorkers().then((faulty) => (this.#faultyWorkers = faulty)),
    ]).finally(() => (this.#reading = null));
    return this.#reading;
  }

  /** While no worker answers, the last counters would look like a standstill. */
  forgetMetrics(): void {
    for (const flow of this.all) flow.metrics = undefined;
  }

  /** @param stages the topics and groups that the brokers report */
  report(stages: readonly Stage[], nowMs: number): { stages: Stage[]; conditions: Condition[] } {
    const named = (kind: Stage['kind']) =>
      new Map(stages.flatMap((one) => (one.kind === kind ? [[one.name, one]] : [])));
    const brokers = { topics: named('topic'), groups: named('consumer-group') };
    for (const flow of this.all) flow.observe(brokers, nowMs);
    return {
      stages: this.all.map((flow) => flow.stage(`${this.#name}/${flow.connector.name}`, brokers)),
      conditions: [
        ...this.all.flatMap((flow) => connectorFlowConditions(this.#name, flow, brokers, nowMs)),
        ...deadLetterConditions(this.#name, this.all),
        ...this.uncountedDrops(),
        ...this.#faultyWorkers.flatMap((one) => this.#workerCondition(one)),
      ],
    };
  }

  /** A sink commits the offsets of the records that it drops, so only its metrics show the loss. */
  uncountedDrops(): Condition[] {
    const sinks = this.#hasExporters ? [] : this.all.filter(({ connector }) => connector.config?.isSink);
    return sinks.flatMap(({ connector }) => dropRiskConditions(this.#name, connector));
  }

  async #readDetails(flow: ConnectorFlow, nowMs: number): Promise<void> {
    const { name, config } = flow.connector;
    flow.detailsAtMs = nowMs;
    flow.activeTopics = await this.#workers.activeTopics(name);
    if (config?.toleratesErrors && !config.isSink && !config.mayFilter && flow.metrics === undefined)
      flow.position = await this.#workers.position(name);
  }

  async #readMetrics(atMs: number): Promise<void> {
    const read = await this.metrics.read(this.all.map(({ connector }) => connector.name));
    for (const flow of this.all) {
      const metrics = read.get(flow.connector.name);
      flow.metrics = metrics && { ...metrics, atMs };
    }
  }

  /** A worker that is gone matters only while tasks wait for it. */
  #workerCondition({ id, answers, error }: ConnectWorkerFault): Condition | [] {
    const held = this.all.filter(({ connector }) =>
      connector.tasks.some(({ worker, state }) => worker === id && (state === 'RUNNING' || state === 'UNASSIGNED')),
    );
    if (!answers && held.length === 0) return [];
    return {
      type: 'connect-worker-unhealthy',
      key: `connect-worker/${this.#name}/${id}`,
      entity: { kind: 'resource', id: `ConnectWorker/${this.#name}/${id}` },
      explains: held.map(({ connector }) => ({ kind: 'job', id: `${this.#name}/${connector.name}` })),
      object: { kind: 'ConnectWorker', namespace: this.#name, name: id },
      reason: null,
      summary: templated(
        phrase('Worker {0} fails its health check; tasks of {1} connectors last ran on it'),
        id,
        held.length,
      ),
      evidence: [verbatimStatement(sanitizeErrorLine(error))],
      fix: {
        text: templated(
          phrase(
            'Check that it runs and can read Connect’s internal topics. Other workers take its tasks only after scheduled.rebalance.max.delay.ms',
          ),
        ),
      },
      confidence: 0.85,
    };
  }
}
