import { isDeepStrictEqual } from 'node:util';
import type { AgentState } from '../agent/agent-state.ts';
import { redactText } from '../agent/knowledge/redact.ts';
import type { FleetStateSource, IntegrationStateStore } from '../agent/ports.ts';
import type { Config } from '../config/config.ts';
import { stateFiles } from '../config/state-files.ts';
import type { FleetQueryResult, FleetUpdate } from '../model/cluster/fleet.ts';
import { dayMs } from '../model/time.ts';
import type { InvestigationStore } from '../stores/investigations-sqlite.ts';
import { openJournalReader } from '../stores/journal-sqlite.ts';
import { openPostgresDatabase, type PostgresDatabase } from '../stores/postgres/database.ts';
import { createFleetReader, publishFleetReport } from '../stores/postgres/fleet.ts';
import { exchangeLlmUsage } from '../stores/postgres/llm-usage.ts';
import { migratePostgresSchema } from '../stores/postgres/migrations.ts';
import { uploadJournalRows } from '../stores/postgres/uplink.ts';
import type { AgentApi } from '../views/agent-api.ts';
import { type FleetView, fleetView } from '../views/fleet/fleet.ts';
import { ownFleetReport } from '../views/fleet/own-report.ts';
import { sharedFleetDataForAgent } from '../views/fleet/report.ts';
import { openIntegrationState } from './integration-state.ts';
import type { TimeSource } from './system-clock.ts';

const everyMs = 5_000;
/**
 * Poll interval until the fleet-wide policy limits have been read, in ms. It is short, because until then every change
 * needs an approval.
 */
const initialRetryMs = 500;

export interface FleetLinkOptions extends TimeSource {
  /** Either `store` or `edge` must be set. */
  readonly config: Pick<Config, 'store' | 'edge' | 'stateDir'>;
  /**
   * Returns the agent's state, or null while this process is on standby. A standby reads the data that other agents
   * share, but publishes none.
   */
  readonly acting: () => AgentState | null;
  /** The store that counts what the model has used, if a model is configured. */
  readonly llmUsage?: (() => Pick<InvestigationStore<unknown, unknown>, 'settledSince' | 'elsewhere'>) | null;
  readonly onProblem: (problem: string) => void;
}

/**
 * Exchanges state between one agent and the fleet. Runs alongside the control loop, which never waits for it
 * (docs/adr/0040).
 */
export class FleetLink implements FleetStateSource {
  readonly #options: FleetLinkOptions;
  readonly #name: string;
  readonly #database: PostgresDatabase;
  readonly #read: () => Promise<FleetQueryResult>;
  /**
   * Copy on disk of the limits and statistics last read from the shared database. Set only for an agent at a remote
   * (edge) site, which must keep acting while the database is unreachable.
   */
  readonly #cache: IntegrationStateStore | undefined;
  #update: FleetUpdate;
  #last: { readonly reading: FleetQueryResult; readonly atMs: number } | null = null;
  #problem: string | null = null;
  #isClosed = false;
  #cancel = () => {};

  constructor(options: FleetLinkOptions) {
    const { store, edge, stateDir } = options.config;
    const { postgres, agent } = (edge ?? store)!;
    this.#options = options;
    this.#name = agent;
    this.#database = openPostgresDatabase(postgres, { connections: 1, ...(edge && { timeoutMs: 30_000 }) });
    this.#read = createFleetReader(this.#database.query);
    this.#cache = edge && openIntegrationState(stateFiles(stateDir).fleet, 'news', options.onProblem);
    this.#update = (this.#cache?.read() as FleetUpdate | null) ?? { limits: null, priors: [] };
  }

  latest(): FleetUpdate {
    return this.#update;
  }

  view(): FleetView {
    const { reading = { limits: this.#update.limits ?? '', words: [] }, atMs = 0 } = this.#last ?? {};
    return fleetView(reading, Math.max(0, this.#options.clock.nowMs() - atMs), this.#problem);
  }

  /** Returns the agent API extended with the fleet view. */
  extendApi<Api extends AgentApi>(api: Api): Api {
    return { ...api, fleet: () => this.view(), status: (detail) => ({ ...api.status(detail), inFleet: true }) };
  }

  /** Syncs now, and then periodically until closed. */
  async startSync(): Promise<void> {
    await this.exchange();
    const { clock, timer } = this.#options;
    const waitMs = this.#update.limits === null ? initialRetryMs : everyMs;
    if (!this.#isClosed) this.#cancel = timer.setAt(clock.nowMs() + waitMs, () => this.startSync());
  }

  async exchange(): Promise<void> {
    const problem = await this.#pull()
      .then(() => this.#shareLlmUsage())
      .then(() => this.#push())
      .catch((error: Error) => redactText(error.message));
    if (problem !== null && problem !== this.#problem && !this.#isClosed) this.#options.onProblem(problem);
    this.#problem = problem;
  }

  /** Does not wait for the connection to close, because the network may be down. */
  close(): void {
    this.#isClosed = true;
    this.#cancel();
    void this.#database.close();
  }

  async #pull(): Promise<void> {
    if (this.#last === null) await migratePostgresSchema(this.#database);
    const atMs = this.#options.clock.nowMs();
    this.#last = { reading: await this.#read(), atMs };
    const update = sharedFleetDataForAgent(this.#name, this.#last.reading);
    if (this.#isClosed || isDeepStrictEqual(update, this.#update)) return;
    this.#update = update;
    this.#cache?.write(update);
  }

  /** The replicas of an agent have one daily budget, and a pod may have no volume that would remember its share. */
  async #shareLlmUsage(): Promise<void> {
    const { config, llmUsage, clock } = this.#options;
    if (!config.store || !llmUsage || this.#isClosed) return;
    const [store, fromMs] = [llmUsage(), clock.nowMs() - dayMs];
    store.elsewhere = await exchangeLlmUsage(this.#database.query, this.#name, store.settledSince(fromMs), fromMs);
  }

  /**
   * Publishes this agent's status to the shared database. An agent at a remote (edge) site first uploads its new
   * journal rows, so that a fresh status implies an up-to-date journal.
   */
  async #push(): Promise<string | null> {
    const { config, acting, clock } = this.#options;
    if (config.edge && acting() !== null) {
      const journal = openJournalReader(stateFiles(config.stateDir).journal);
      const problem = await uploadJournalRows(this.#database.query, this.#name, journal).finally(journal.close);
      if (problem !== null) return problem;
    }
    const agent = acting();
    if (agent !== null)
      await publishFleetReport(
        this.#database.query,
        this.#name,
        ownFleetReport(agent, config.edge !== undefined, clock.nowMs()),
      );
    return null;
  }
}
