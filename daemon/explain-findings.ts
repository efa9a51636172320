import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Integration } from '../agent/integration.ts';
import { createKnowledge } from '../agent/knowledge/knowledge.ts';
import { ingestCollectedObservations } from '../agent/monitor/ingest.ts';
import { createMonitor, type Monitor } from '../agent/monitor/monitor.ts';
import { entityNamesBySource } from '../agent/monitor/subjects.ts';
import type { Config } from '../config/config.ts';
import {
  type ExplainedFindings,
  type ExplainRequest,
  explainConditions,
  isHardFinding,
} from '../investigate/incidents/explain.ts';
import { investigationOptions } from '../investigate/investigation-options.ts';
import { Investigations } from '../investigate/investigations.ts';
import { callBudget } from '../net/call-budget.ts';
import { ownerReadAccess } from '../views/investigation.ts';
import { liveQueryContext } from '../views/query/query-context.ts';
import { type OpenedIntegrations, openIntegrations } from './open-integrations.ts';
import { createIntegrationQueryRunner } from './query-integrations.ts';
import { createSecretPseudonymizer } from './safe-names.ts';
import { scanBriefOf } from './scan-brief.ts';
import { systemTime } from './system-clock.ts';

interface ExplainOptions extends ExplainRequest {
  readonly config: Config;
  readonly integrations: readonly Integration[];
  /** What the scan has read already. */
  readonly monitor?: Monitor | undefined;
}

const firstReadMsMax = 20_000;

/**
 * For `scan --explain`: investigates findings without a daemon, with the tools and budgets of `llm.investigate: always`.
 * @throws NoIntegrationsError if no integration can be opened
 */
export async function explainFindings(options: ExplainOptions): Promise<ExplainedFindings> {
  const { integrations, findings } = options;
  const { llm } = options.config;
  const given: Config = { ...options.config, llm: llm && { ...llm, investigate: 'always' } };
  const { file: _, ...investigating } = investigationOptions(given, integrations, systemTime);
  const { consultant } = investigating;
  if (!consultant || !findings.some(isHardFinding))
    return { investigations: findings.map(() => null), tokens: 0, cost: 0 };
  await using opened = new AsyncDisposableStack();
  // Integrations keep state, and must not touch that of a running agent.
  const config = { ...given, stateDir: mkdtempSync(join(tmpdir(), 'homeostat-explain-')) };
  opened.defer(() => rmSync(config.stateDir, { recursive: true, force: true }));
  const ports = { ...systemTime, calls: callBudget(config.ownLimits.callsPerMinute, systemTime.clock) };
  // The scan has reported the sources that fail, and each tool says what it cannot read.
  const integrated = await openIntegrations({ config, integrations }, ports, () => {});
  opened.defer(() => integrated.close());
  const watched = await watch(config, integrated, opened);
  const monitor = options.monitor ?? watched;
  const query = createIntegrationQueryRunner(
    { config, integrations },
    ports,
    createSecretPseudonymizer(randomBytes(32)),
  );
  const state = { knowledge: createKnowledge(), monitor, options: { playbooks: [] } };
  const queryContext = () => liveQueryContext(state, systemTime.clock.nowMs());
  const tools = new Investigations(
    { queryContext, describe: (entity) => query(entityNamesBySource(monitor, entity)) },
    { ...investigating, objects: integrated.objects ?? [] },
  );
  opened.defer(() => tools.close());
  const { inventory } = queryContext();
  return await explainConditions(options, {
    consultant,
    inventory,
    briefOf: (conditions) => scanBriefOf({ config, integrations }, ports, monitor, conditions),
    callTool: (call) => tools.callTool(call, ownerReadAccess, 'model', 'en'),
  });
}

/** Starts the collectors, whose caches the tools read, and waits for the first answer of each. */
async function watch(
  { cluster, dependencies }: Config,
  { roles, collectors }: OpenedIntegrations,
  opened: AsyncDisposableStack,
): Promise<Monitor> {
  const { clock, timer } = systemTime;
  const monitor = createMonitor({ clusterId: cluster.id, integrations: roles, dependencies });
  const firstReads = collectors.map((collector) => {
    const { promise, resolve } = Promise.withResolvers<unknown>();
    const isEngine = roles.some(({ name, trust }) => name === collector.name && trust === 'engine');
    collector.start(
      (batch) => {
        ingestCollectedObservations(monitor, clock.nowMs(), batch);
        if (!isEngine || batch.some(({ kind }) => kind === 'inventory')) resolve(null);
      },
      () => isEngine || resolve(null),
    );
    opened.defer(() => collector.stop());
    opened.defer(timer.setAt(clock.nowMs() + firstReadMsMax, () => resolve(null)));
    return promise;
  });
  await Promise.all(firstReads);
  return monitor;
}
