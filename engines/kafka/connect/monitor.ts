import { setTimeout as sleep } from 'node:timers/promises';
import type { IntegrationCheckFinding, IntegrationContext } from '../../../agent/integration.ts';
import type { IntegrationStateStore } from '../../../agent/ports.ts';
import type { Job } from '../../../model/cluster/job.ts';
import type { Condition } from '../../../model/conditions/condition.ts';
import { t } from '../../../model/messages/language.ts';
import type { Stage } from '../../../model/pipeline/stage.ts';
import { withoutSecrets } from '../../../model/secrets/secret-patterns.ts';
import { callBudgetUsedUpMessage } from '../../../net/rest-client.ts';
import { ConnectClusterFlows } from './cluster-flows.ts';
import {
  connectorFailureCondition,
  connectorJobOf,
  connectorUnassignedCondition,
  connectorUnassignedLimitMs,
  connectUnreachableCondition,
  unassignedConnectorAndTasks,
} from './connectors.ts';
import type { ConnectClusterSettings } from './settings.ts';
import { ConnectRestClient, type KafkaConnector } from './workers.ts';

/**
 * Kafka Connect state that survives an agent restart. It keeps known failures open while Connect is unreachable, and
 * keeps the agent from repeating connector restarts.
 */
interface StoredConnectState {
  /** Restart counts by job id. */
  readonly restarts: readonly (readonly [id: string, count: number])[];
  readonly failures: readonly Condition[];
  readonly pauses?: readonly Condition[];
}

const pollEveryMs = 10_000;
/** Maximum time to wait for Connect. Before an action, the whole Kafka poll must finish within 5 s. */
const waitMsMax = 3_000;
/** A connector that has run for this long counts as recovered, and its restart count is reset. */
const stableAfterMs = 30 * 60_000;

/** One Connect cluster, polled in the background. */
export class KafkaConnectMonitor {
  readonly name: string;
  readonly workers: ConnectRestClient;
  readonly flows: ConnectClusterFlows;
  readonly #store: IntegrationStateStore;
  readonly #context: Pick<IntegrationContext, 'clock'>;
  readonly #restarts: Map<string, number>;
  readonly #runningSinceMs = new Map<string, number>();
  #unassignedSinceMs: ReadonlyMap<string, number>;
  #failures: readonly Condition[];
  #pauses: readonly Condition[];
  #jobs: readonly Job[];
  #status: 'unread' | 'read' | 'unsupported' | { readonly error: string } = 'unread';
  #polledAtMs = Number.NEGATIVE_INFINITY;
  #polling: Promise<void> | null = null;
  #written: string;

  constructor(
    cluster: ConnectClusterSettings,
    context: Pick<IntegrationContext, 'clock' | 'calls' | 'pathOf'>,
    store: IntegrationStateStore,
  ) {
    this.name = cluster.name;
    this.workers = new ConnectRestClient(cluster, context);
    this.flows = new ConnectClusterFlows(cluster, this.workers, context);
    this.#context = context;
    this.#store = store;
    const { restarts = [], failures = [], pauses = [] } = (store.read() ?? {}) as Partial<StoredConnectState>;
    this.#written = JSON.stringify({ restarts, failures, pauses });
    this.#pauses = pauses;
    this.#restarts = new Map(restarts);
    this.#failures = failures;
    const unassigned = failures.filter(({ type }) => type === 'connector-unassigned');
    this.#unassignedSinceMs = new Map(unassigned.map(({ entity }) => [entity.id, Number.NEGATIVE_INFINITY]));
    this.#jobs = [...failures, ...pauses].map(({ entity: { id } }) => ({
      id,
      workloadId: '',
      state: 'unknown',
      attempts: 1,
    }));
  }

  /**
   * Returns the connectors as jobs, with their faults.
   * @param isForEffect true if an action is about to run; a job's state is then `unknown` unless it was just read
   */
  async observe(
    isForEffect: boolean,
  ): Promise<{ jobs: Job[]; conditions: Condition[]; finding: IntegrationCheckFinding }> {
    const isDue = isForEffect || Math.abs(this.#context.clock.nowMs() - this.#polledAtMs) >= pollEveryMs;
    const wasFailing = typeof this.#status === 'object';
    if (isDue) this.#polling ??= this.#poll().finally(() => (this.#polling = null));
    if (this.#status === 'unread' || (isForEffect && !wasFailing))
      await Promise.race([this.#polling, sleep(waitMsMax, null, { ref: false })]);
    const status = this.#status;
    const isKnown = status === 'read' && !(isForEffect && this.#polling !== null);
    const isUnreachable = typeof status === 'object' && !status.error.includes(callBudgetUsedUpMessage());
    const connectors = this.flows.all.map(({ connector }) => connector);
    return {
      jobs: this.#jobs.map((job) => ({
        ...job,
        attempts: 1 + (this.#restarts.get(job.id) ?? 0),
        ...(!isKnown && { state: 'unknown' }),
      })),
      conditions: [
        ...this.#failures,
        ...(isUnreachable ? [connectUnreachableCondition(this.name, status.error, connectors)] : []),
      ],
      finding: this.#finding(),
    };
  }

  /** A pause stays reported while Connect or the sink's lag cannot be read, or else its group's stall would page. */
  reportFlows(brokerStages: readonly Stage[]): { stages: Stage[]; conditions: Condition[] } {
    const { stages, conditions } = this.flows.report(brokerStages, this.#context.clock.nowMs());
    const isIn = (all: readonly Condition[], { key }: Condition) => all.some((one) => one.key === key);
    const kept = this.#pauses.filter(({ entity }) =>
      this.#jobs.some(({ id, state }) => id === entity.id && (state === 'stopped' || state === 'unknown')),
    );
    this.#pauses = [...kept, ...conditions.filter((one) => one.type === 'connector-paused' && !isIn(kept, one))];
    this.#persist();
    return { stages, conditions: [...conditions, ...kept.filter((one) => !isIn(conditions, one))] };
  }

  /** @param count 1 before a restart is sent, -1 if Connect then rejects it */
  countRestart(id: string, count: 1 | -1): void {
    this.#restarts.set(id, (this.#restarts.get(id) ?? 0) + count);
    this.#runningSinceMs.delete(id);
    this.#persist();
  }

  async #poll(): Promise<void> {
    this.#polledAtMs = this.#context.clock.nowMs();
    try {
      const connectors = await this.workers.connectors();
      this.#update(connectors ?? []);
      void this.flows.update(connectors ?? [], this.#polledAtMs);
      this.#status = connectors === null ? 'unsupported' : 'read';
    } catch (error) {
      this.flows.forgetMetrics();
      this.#status = { error: (error as Error).message };
    }
  }

  #update(connectors: readonly KafkaConnector[]): void {
    const nowMs = this.#context.clock.nowMs();
    const idOf = ({ name }: KafkaConnector) => `${this.name}/${name}`;
    this.#jobs = connectors.map((one) => connectorJobOf(idOf(one), one));
    const states = new Map(this.#jobs.map(({ id, state }) => [id, state]));
    for (const id of this.#restarts.keys()) {
      const sinceMs = this.#runningSinceMs.get(id) ?? nowMs;
      const isRunning = states.get(id) === 'running';
      if (!states.has(id) || (isRunning && nowMs - sinceMs >= stableAfterMs)) this.#restarts.delete(id);
      if (isRunning && this.#restarts.has(id)) this.#runningSinceMs.set(id, sinceMs);
      else this.#runningSinceMs.delete(id);
    }
    const unassigned = connectors.filter((one) => unassignedConnectorAndTasks(one).length > 0).map(idOf);
    this.#unassignedSinceMs = new Map(unassigned.map((id) => [id, this.#unassignedSinceMs.get(id) ?? nowMs]));
    const isStuck = (id: string) => nowMs - (this.#unassignedSinceMs.get(id) ?? nowMs) >= connectorUnassignedLimitMs;
    this.#failures = connectors.flatMap(
      (one) =>
        connectorFailureCondition(this.name, one, this.#restarts.get(idOf(one)) ?? 0) ??
        (isStuck(idOf(one)) ? connectorUnassignedCondition(this.name, one) : []),
    );
    this.#persist();
  }

  #persist(): void {
    const stored: StoredConnectState = {
      restarts: [...this.#restarts],
      failures: this.#failures,
      pauses: this.#pauses,
    };
    const text = JSON.stringify(stored);
    if (text !== this.#written) this.#store.write(stored);
    this.#written = text;
  }

  #finding(): IntegrationCheckFinding {
    const [what, status] = [`Connect ${this.name}`, this.#status];
    const fix = t`check \`urls\` and the access settings under \`connect\``;
    if (status === 'unread') return { result: 'WARN', what, says: t`no answer within ${waitMsMax / 1_000} s`, fix };
    if (typeof status === 'object') return { result: 'FAIL', what, says: withoutSecrets(status.error), fix };
    if (status === 'unsupported')
      return { result: 'WARN', what, says: t`unsupported: older than version 2.3`, fix: t`upgrade the workers` };
    const failed = this.#failures.length;
    const message = t`${this.#jobs.length} connectors, ${failed} with failures`;
    if (failed > 0)
      return { result: 'WARN', what, says: message, fix: t`see the exceptions in GET /connectors?expand=status` };
    const uncounted = this.flows.uncountedDrops().length;
    return uncounted === 0
      ? { result: 'ok', what, says: message, fix: null }
      : { result: 'WARN', what, says: t`${uncounted} sinks may drop records unseen`, fix: t`set \`metricsUrls\`` };
  }
}
