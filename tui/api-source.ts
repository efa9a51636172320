import { setTimeout as sleep } from 'node:timers/promises';
import { createParser } from 'eventsource-parser';
import { applyRecordToKnowledge, createKnowledge } from '../agent/knowledge/knowledge.ts';
import { readAskStream } from '../api/read-progress.ts';
import type { AgentCommand } from '../model/command.ts';
import type { Inventory } from '../model/inventory.ts';
import type { InvestigationProgress } from '../model/investigation/investigation.ts';
import { t } from '../model/messages/language.ts';
import type { Forecast } from '../model/prediction/forecast.ts';
import type { AgentRecord, JournalRow } from '../model/record.ts';
import { escapeForDisplay } from '../model/text.ts';
import type { DaemonConnection } from '../net/daemon-client.ts';
import { parseKnowledge } from '../views/agent-api.ts';
import type { ForecastsView } from '../views/forecasts.ts';
import type { LogsView } from '../views/logs.ts';
import type { Overview } from '../views/overview.ts';
import type { PolicyMatrixView } from '../views/policy-matrix.ts';
import {
  daemonViews,
  fetchErrorText,
  getDaemonJson,
  openAskStream,
  openEventStream,
  sendCommandToDaemon,
} from './api-client.ts';
import type { TuiDataSource } from './source.ts';
import { watchForStaleLink } from './stale-link.ts';
import type { ConnectionStatus, UiSnapshot } from './view-model/ui-snapshot.ts';

/** Poll interval. Ages and clocks are shown in seconds, so faster polling would not help. */
const readEveryMs = 1_000;
/** A large inventory takes megabytes, and is read less often. */
const instancesPerPoll = 500;
const pollsPerForecastRead = 5;
/** Initial reconnect delay, doubled up to `retryLongestMs`, ms. */
const retryFirstMs = 500;
const retryLongestMs = 5_000;
/** The event stream counts as dead after this long without data, ms. That is just over three missed heartbeats. */
const silenceMaxMs = 50_000;
const rowsMax = 5_000;
/** Rows that arrive within this time cause a single repaint, ms. */
const repaintDebounceMs = 100;

/**
 * Creates the terminal UI's data source for a running daemon. It streams the daemon's journal and polls its status.
 * After a disconnect, it reconnects and resumes from the last row received.
 */
export function createDaemonUiSource(connection: DaemonConnection): TuiDataSource {
  return new ApiSource(connection);
}

class ApiSource implements TuiDataSource {
  readonly views;
  readonly #connection: DaemonConnection;
  readonly #listeners = new Set<() => void>();
  readonly #closing = new AbortController();
  readonly #judgeLink = watchForStaleLink();
  #knowledge = createKnowledge();
  #rows: JournalRow[] = [];
  #lastSeq = 0;
  /** The rows up to here came folded into the daemon's state, and are only listed. */
  #stateSeq = 0;
  #polls = 0;
  #status: UiSnapshot['status'] = null;
  #inventory: Inventory | null = null;
  #situation: UiSnapshot['situation'];
  #fleet: UiSnapshot['fleet'];
  #link: ConnectionStatus;
  #repaintTimer: NodeJS.Timeout | null = null;

  constructor(connection: DaemonConnection) {
    this.#connection = connection;
    this.views = daemonViews(connection);
    this.#link = { state: 'connecting', where: connection.address(), sinceMs: Date.now(), why: null };
    void this.#follow();
    void this.#poll();
  }

  snapshot(): UiSnapshot {
    return {
      nowMs: Date.now(),
      status: this.#status,
      knowledge: this.#knowledge,
      inventory: this.#inventory,
      rows: this.#rows,
      situation: this.#situation,
      fleet: this.#fleet,
      link: this.#judgeLink(this.#link, this.#status, Date.now()),
      day: null,
    };
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  submit(command: AgentCommand) {
    return sendCommandToDaemon(this.#connection, command, this.#closing.signal);
  }

  async ask(text: string, follows: boolean, onProgress: (progress: InvestigationProgress) => void) {
    return readAskStream(await openAskStream(this.#connection, text, follows, this.#closing.signal), onProgress);
  }

  async logs(entity: string) {
    const logs = await getDaemonJson(this.#connection, `/v1/logs?${new URLSearchParams({ entity })}`);
    if (logs === null) throw new Error(t`no inventory of the cluster yet`);
    return logs as LogsView;
  }

  async policyMatrix() {
    return (await getDaemonJson(this.#connection, '/v1/policy/matrix')) as PolicyMatrixView | null;
  }

  changeTime(): void {
    // Does nothing: only the demo has a simulated clock whose speed can change.
  }

  close(): void {
    this.#closing.abort();
    if (this.#repaintTimer !== null) clearTimeout(this.#repaintTimer);
    this.#listeners.clear();
  }

  async #follow(): Promise<void> {
    let waitMs = retryFirstMs;
    while (!this.#closing.signal.aborted) {
      try {
        const stream = await openEventStream(this.#connection, this.#lastSeq, rowsMax, this.#closing.signal);
        this.#setLinkState('attached', null);
        waitMs = retryFirstMs;
        await this.#readRows(stream);
        this.#setLinkState('lost', t`the daemon closed the stream`);
      } catch (error) {
        if (this.#closing.signal.aborted) return;
        this.#setLinkState(this.#status === null ? 'connecting' : 'lost', escapeForDisplay(fetchErrorText(error)));
      }
      await pause(waitMs, this.#closing.signal);
      waitMs = Math.min(retryLongestMs, waitMs * 2);
    }
  }

  async #readRows(stream: NonNullable<Response['body']>): Promise<void> {
    const parser = createParser({
      onEvent: ({ id, event, data }) => {
        if (event === 'state') [this.#knowledge, this.#stateSeq, this.#rows] = [parseKnowledge(data), Number(id), []];
        else if (id !== undefined) this.#take(Number(id), JSON.parse(data) as { data: AgentRecord });
      },
    });
    const reader = stream.pipeThrough(new TextDecoderStream()).getReader();
    try {
      for (;;) {
        const silence = AbortSignal.timeout(silenceMaxMs);
        const { done, value } = await Promise.race([reader.read(), rejected(silence)]);
        if (done) return;
        parser.feed(value);
      }
    } finally {
      await reader.cancel().catch(() => {});
    }
  }

  #take(seq: number, { data: record }: { readonly data: AgentRecord }): void {
    if (seq <= this.#lastSeq) return;
    this.#lastSeq = seq;
    if (seq > this.#stateSeq) applyRecordToKnowledge(this.#knowledge, record);
    // The hashes stay empty because the event stream omits them. `homeostat audit verify` checks the journal's hash
    // chain.
    this.#rows.push({ seq, atMs: record.atMs, record, prevHash: '', hash: '' });
    if (this.#rows.length > rowsMax) this.#rows.splice(0, this.#rows.length - rowsMax);
    this.#changed();
  }

  /** Polls the status and inventory, which are not in the journal. */
  async #poll(): Promise<void> {
    while (!this.#closing.signal.aborted) {
      try {
        const pollsPerInventory = Math.ceil((this.#inventory?.instances.length || 1) / instancesPerPoll);
        const [status, inventory] = await Promise.all([
          getDaemonJson(this.#connection, '/v1/status'),
          this.#polls % pollsPerInventory === 0 ? getDaemonJson(this.#connection, '/v1/inventory') : null,
        ]);
        this.#status = (status as Overview | null)?.status ?? this.#status;
        this.#situation = (status as Overview | null)?.situation;
        this.#inventory = (inventory as Inventory | null) ?? this.#inventory;
        this.#forgetOtherCluster();
        await this.#readForecasts();
        const response = this.#status?.inFleet && (await getDaemonJson(this.#connection, '/v1/fleet'));
        this.#fleet = (response as Pick<UiSnapshot, 'fleet'> | undefined)?.fleet;
      } catch {
        // Ignore a failed poll and keep showing the old data. The event stream reports a lost connection.
      }
      this.#changed();
      await pause(readEveryMs, this.#closing.signal);
    }
  }

  /** Routine forecasts are not in the journal either, and change slowly. */
  async #readForecasts(): Promise<void> {
    if (this.#polls++ % pollsPerForecastRead !== 0) return;
    const view = (await getDaemonJson(this.#connection, '/v1/forecasts')) as ForecastsView | null;
    if (view === null) return;
    // A resource's forecast stands for hours, and the daemon withdraws it by leaving it out.
    for (const [key, forecast] of this.#knowledge.forecasts)
      if (forecast.exhaustion) this.#knowledge.forecasts.set(key, { ...forecast, standsForMs: 0 });
    // Like the records of the event stream, these have their statements as text.
    for (const forecast of view.forecasts) applyRecordToKnowledge(this.#knowledge, forecast as unknown as Forecast);
  }

  /** Discards the accumulated state if a daemon of another cluster now answers at the same address. */
  #forgetOtherCluster(): void {
    const id = this.#status?.clusterId;
    if (this.#cluster !== null && id !== this.#cluster) {
      this.#knowledge = createKnowledge();
      this.#rows = [];
      this.#lastSeq = 0;
      this.#stateSeq = 0;
    }
    this.#cluster = id ?? null;
  }
  #cluster: string | null = null;

  #setLinkState(state: ConnectionStatus['state'], why: string | null): void {
    const sinceMs = state === this.#link.state ? this.#link.sinceMs : Date.now();
    this.#link = { state, where: this.#connection.address(), sinceMs, why };
    this.#changed();
  }

  #changed(): void {
    this.#repaintTimer ??= setTimeout(() => {
      this.#repaintTimer = null;
      for (const listener of this.#listeners) listener();
    }, repaintDebounceMs);
  }
}

/** Ends early, without an error, if the signal aborts. */
const pause = (ms: number, signal: AbortSignal): Promise<void> => sleep(ms, undefined, { signal }).catch(() => {});

function rejected(signal: AbortSignal): Promise<never> {
  return new Promise((_, reject) => {
    signal.addEventListener('abort', () => reject(new Error(t`the daemon has stopped responding`)), { once: true });
  });
}
