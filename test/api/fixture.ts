import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { applyRecordToKnowledge, createKnowledge } from '../../agent/knowledge/knowledge.ts';
import { Pipeline } from '../../agent/monitor/pipeline/pipeline.ts';
import { startApi } from '../../api/server.ts';
import { type ApiToken, apiTokenFilePath, ensureApiTokenFile, TokenFileError } from '../../api/tokens.ts';
import type { Config } from '../../config/config.ts';
import { parseConfig } from '../../config/config.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import { Investigations } from '../../investigate/investigations.ts';
import type { CommandRequest, CommandResult } from '../../model/command.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { Observation } from '../../model/observation.ts';
import type { AgentRecord, JournalRow } from '../../model/record.ts';
import type { AgentApi, AgentStatus } from '../../views/agent-api.ts';
import { entityListView } from '../../views/entities/list.ts';
import { policyMatrixView } from '../../views/policy-matrix.ts';
import { journalQueryContext } from '../../views/query/query-context.ts';
import { publicReadAccess } from '../../views/query/read-access.ts';
import type { SourceRow } from '../../views/sources.ts';
import { webUiRoutes } from '../../web/routes.ts';
import { policyWith } from '../agent/guard/fixture.ts';
import { inventory as exampleInventory, recordsUntilApproval, startMs } from '../views/records.ts';

/**
 * A fake agent that derives its state from the given records and collects submitted commands and observations. The API
 * on top is real.
 */
export interface FakeAgent extends AgentApi {
  readonly submitted: CommandRequest[];
  readonly observed: { source: string; observations: readonly Observation[] }[];
  append(...records: AgentRecord[]): void;
  answerWith(result: CommandResult): void;
  setStatus(changes: Partial<AgentStatus>): void;
  setInventory(inventory: Inventory | null): void;
}

const firstStatus: AgentStatus = {
  clusterId: 'lab',
  ready: true,
  notReadyWhy: null,
  mode: 'guarded',
  policyName: 'lab',
  policyHash: 'c0ffee0123456789',
  policyProblem: null,
  holdsLease: true,
  dataAgeMs: { docker: 1_500, nats: null },
  refused: {},
  stop: null,
  paused: null,
  slos: [],
  own: null,
};

export function fakeAgent(records: readonly AgentRecord[] = recordsUntilApproval): FakeAgent {
  const knowledge = createKnowledge();
  const rows: JournalRow[] = [];
  const listeners = new Set<(row: JournalRow) => void>();
  const submitted: CommandRequest[] = [];
  const observed: FakeAgent['observed'] = [];
  let inventory: Inventory | null = exampleInventory;
  let result: CommandResult = { ok: true, message: 'done' };
  let status = firstStatus;
  const append = (...added: AgentRecord[]) => {
    for (const record of added) {
      applyRecordToKnowledge(knowledge, record);
      const seq = rows.length + 1;
      const row = { seq, atMs: record.atMs, record, prevHash: `h${seq - 1}`, hash: `h${seq}` };
      rows.push(row);
      for (const listener of listeners) listener(row);
    }
  };
  append(...records);
  const readApi = { queryContext: () => journalQueryContext(knowledge, startMs + 60_000), describe: async () => [] };
  return {
    submitted,
    observed,
    append,
    answerWith: (next) => {
      result = next;
    },
    setStatus: (changes) => {
      status = { ...status, ...changes };
    },
    setInventory: (next) => {
      inventory = next;
    },
    knowledge: () => knowledge,
    inventory: () => inventory,
    pipeline: () => new Pipeline(),
    identify: () => null,
    status: () => status,
    fleet: () => null,
    sources: () => [source],
    ...readApi,
    investigator: new Investigations(readApi),
    readAccessOf: ({ id }) => publicReadAccess(id),
    entities: (query) =>
      inventory && entityListView({ knowledge, inventory, nowMs: startMs, stores: [], stale: new Set() }, query),
    mayRun: () => true,
    entity: () => null,
    measuredCluster: () => null,
    newLogLines: () => [],
    brief: () => null,
    policyMatrix: (candidate) => inventory && policyMatrixView(scopeOf(inventory), candidate, startMs),
    explainPolicy: () => null,
    roleOf: () => 'admin',
    groupsOf: () => ['oncall'],
    submit: async (request) => {
      submitted.push(request);
      return result;
    },
    observe: (source, observations) => observed.push({ source, observations }),
    headSeq: () => rows.length,
    rows: (fromSeq) => rows.slice(Math.max(0, fromSeq - 1)),
    onRow: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
}

const scopeOf = (inventory: Inventory) =>
  ({
    policy: policyWith(),
    mode: 'autonomous',
    platformLimits: '',
    cluster: { inventory, canBeDone: () => true },
  }) as const;

const leftOut = {
  reason: 'too-late',
  count: 3,
  says: 'older than the retention window',
  fix: 'reduce the delay at the sender',
} as const;
const source: SourceRow = {
  name: 'docker',
  trust: 'engine',
  state: 'speaks',
  pictureAgeMs: 1_500,
  newestAgeMs: 2_000,
  lateMs: 100,
  series: 12,
  seriesNow: 10,
  completeRatio: 0.985,
  leftOut: [leftOut],
  problem: null,
};

export interface ServedApi {
  readonly url: string;
  readonly agent: FakeAgent;
  readonly config: Config;
  readonly token: ApiToken;
  /** Overwrites the token file, as an operator would with an editor. */
  writeTokens(tokens: readonly ApiToken[]): void;
  get(path: string, headers?: Record<string, string>): Promise<Response>;
  post(path: string, body: unknown, headers?: Record<string, string>): Promise<Response>;
  close(): Promise<void>;
}

/** Serves the API on a free port with a temporary state directory. `post` sends the first token in the token file. */
export async function serveApi(
  options: { agent?: FakeAgent; tokens?: readonly ApiToken[]; api?: string } = {},
): Promise<ServedApi> {
  const stateDir = mkdtempSync(join(tmpdir(), 'homeostat-api-'));
  const config = createApiConfig(stateDir, options.api);
  const agent = options.agent ?? fakeAgent();
  const writeTokens = (tokens: readonly ApiToken[]) =>
    writeFileSync(apiTokenFilePath(stateDir), JSON.stringify({ version: 1, tokens }), { mode: 0o600 });
  if (options.tokens !== undefined) writeTokens(options.tokens);
  const written = ensureApiTokenFile(stateDir);
  if (!written.ok) throw new TokenFileError(written.problem);
  const token = written.tokens[0]!;
  const running = await startApi({ webUi: webUiRoutes, config, agent, clock: { nowMs: () => startMs + 60_000 } });
  const url = `http://127.0.0.1:${running.port}`;
  const json = { 'content-type': 'application/json', authorization: `Bearer ${token.secret}` };
  return {
    url,
    agent,
    config,
    token,
    writeTokens,
    get: (path, headers = {}) => fetch(url + path, { headers }),
    post: (path, body, headers = {}) =>
      fetch(url + path, { method: 'POST', body: JSON.stringify(body), headers: { ...json, ...headers } }),
    async close() {
      await running.close();
      rmSync(stateDir, { recursive: true });
    },
  };
}

export function createApiConfig(stateDir: string, api = '{ port: 0 }'): Config {
  const text = `version: 1\ncluster: { id: lab }\nstateDir: ${stateDir}\nintegrations: [{ kind: sim }]\napi: ${api}\n`;
  const parsed = parseConfig(text, join(stateDir, 'homeostat.yaml'), { kinds: builtInIntegrations });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.config;
}
