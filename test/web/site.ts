import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startApi } from '../../api/server.ts';
import { ensureApiTokenFile } from '../../api/tokens.ts';
import { startSteppedSimulation } from '../../chaos/run.ts';
import { parseConfig } from '../../config/config.ts';
import { builtInPlaybooksFolder, loadAgentFiles, packageRoot } from '../../daemon/agent-files.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import { systemTime } from '../../daemon/system-clock.ts';
import { investigationOptions } from '../../investigate/investigation-options.ts';
import { Investigations } from '../../investigate/investigations.ts';
import type { AgentMode } from '../../model/verdict.ts';
import { readScenario } from '../../sim/read-scenario.ts';
import type { AgentApi } from '../../views/agent-api.ts';
import { approvalsView } from '../../views/approvals.ts';
import { webUiRoutes } from '../../web/routes.ts';
import { createApiConfig } from '../api/fixture.ts';
import { oidcClientSecret, startOidcProvider } from './oidc-provider.ts';

const groupsYaml = `oncall: { oidcGroup: sre, slackGroup: S0ONCALL, users: ["token:local"] }
  readers: { oidcGroup: staff, role: viewer }`;

/**
 * Disables keep-alive. Simulation blocks both client and server, so an idle connection could time out just as it is
 * reused.
 */
export const noKeepAliveHeaders = { connection: 'close' };

const unchanged = (policy: string) => policy;
const defaultMode = 'propose' as AgentMode;

export type TestSite = Awaited<ReturnType<typeof startTestSite>>;

/**
 * Starts the real agent, API and OIDC provider around a simulated cluster, by default with a memory leak. The test
 * advances time.
 */
export async function startTestSite({ scenario = 'leak', amend = unchanged, mode = defaultMode, modelUrl = '' } = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'homeostat-page-'));
  writeFileSync(join(folder, 'secret'), `${oidcClientSecret}\n`);
  const known = ensureApiTokenFile(folder);
  if (!known.ok) throw new Error(known.problem.message);
  const run = runOf(folder, mode, scenario, amend);
  const pass = (ms: number) => run.advanceTo(run.nowMs() + ms);
  pass(20_000);
  const provider = await startOidcProvider();
  const config = siteConfig(folder, provider.issuer);
  let aheadMs = 0;
  const clock = { nowMs: () => run.nowMs() + aheadMs };
  const asked = modelUrl === '' ? null : investigatorWithModel(run.api, folder, modelUrl);
  const agent = { ...run.api, submit: promptSubmit(run.api, pass), ...(asked && { investigator: asked }) };
  const serve = () => startApi({ webUi: webUiRoutes, config, agent, clock });
  let api = await serve();
  const url = `http://127.0.0.1:${api.port}`;
  // The port is known only after the API has started.
  Object.assign(config.api.oidc!, { pageUrl: url });
  provider.register(url);
  const knowledge = run.api.knowledge();
  const until = <Found>(find: () => Found): NonNullable<Found> => {
    while (!find()) {
      if (run.isOver()) throw new Error(`never: ${find}`);
      pass(1_000);
    }
    return find()!;
  };
  const asToken = (path: string, body: object, more = {}) =>
    fetch(url + path, {
      method: 'POST',
      body: JSON.stringify(body),
      headers: {
        authorization: `Bearer ${known.tokens[0]!.secret}`,
        'content-type': 'application/json',
        'idempotency-key': crypto.randomUUID(),
        ...noKeepAliveHeaders,
        ...more,
      },
    });
  return {
    url,
    folder,
    provider,
    knowledge,
    inventory: run.api.inventory,
    pass,
    /** Ages sessions and tickets without the cost of simulating that time. */
    age(ms: number) {
      aheadMs += ms;
    },
    /** Loses what the API and the web UI hold in memory, as a restart of the agent does. */
    async restartApi() {
      Object.assign(config.api, { port: api.port });
      await api.close();
      api = await serve();
    },
    until,
    asToken,
    untilApprovalRequested: () => until(() => approvalsView(knowledge, run.nowMs())[0]),
    ticket: async () => ((await (await asToken('/v1/tickets', {})).json()) as { ticket: string }).ticket,
    async [Symbol.asyncDispose]() {
      provider.close();
      await api.close();
      await asked?.close();
      rmSync(folder, { recursive: true });
    },
  };
}

function siteConfig(folder: string, issuer: string) {
  const oidc = {
    issuer,
    clientId: 'homeostat',
    clientSecretFile: 'secret',
    pageUrl: 'http://127.0.0.1',
    session: '15m',
  };
  const config = createApiConfig(folder, JSON.stringify({ port: 0, oidc }));
  Object.assign(config.cluster, { production: true });
  return config;
}

function investigatorWithModel(api: AgentApi, folder: string, baseUrl: string): Investigations {
  const text = `{ version: 1, cluster: { id: lab }, stateDir: ., integrations: [{ kind: sim }], llm: { baseUrl: "${baseUrl}", model: fake } }`;
  const parsed = parseConfig(text, join(folder, 'homeostat.yaml'), { kinds: builtInIntegrations });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return new Investigations({ ...api, live: () => api }, investigationOptions(parsed.config, [], systemTime));
}

/** Wraps `submit` to advance time until the command is answered, because a proposal waits for its rehearsal. */
function promptSubmit(agentApi: AgentApi, pass: (ms: number) => void): AgentApi['submit'] {
  return (request) => {
    let isAnswered = false;
    const step = (ms: number) => {
      if (isAnswered) return;
      pass(ms);
      setImmediate(step, 100);
    };
    setImmediate(step, 1);
    return agentApi.submit(request).finally(() => {
      isAnswered = true;
    });
  };
}

function runOf(folder: string, mode: AgentMode, scenario: string, amend: (policy: string) => string) {
  const policy = join(folder, 'policy.yaml');
  writeFileSync(
    policy,
    amend(readFileSync(join(packageRoot(), 'sim/policy.yaml'), 'utf8').replace(/oncall: .*/, groupsYaml)),
  );
  const loaded = loadAgentFiles({ policy, playbooks: [builtInPlaybooksFolder()] });
  const read = readScenario(join(import.meta.dirname, `${scenario}.yaml`));
  if (!loaded.ok || !read.ok) throw new Error(JSON.stringify(loaded.ok ? read : loaded));
  return startSteppedSimulation(read.scenario, 7, {
    ...loaded.files,
    policy: { ...loaded.files.policy, mode },
    someoneCanAnswer: true,
  });
}
