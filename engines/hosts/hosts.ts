import type {
  IntegrationCheckContext,
  IntegrationCheckFinding,
  IntegrationContext,
  OpenIntegrationResult,
} from '../../agent/integration.ts';
import { t } from '../../model/messages/language.ts';
import { hostsActuator } from './actuator.ts';
import { defaultHostPollIntervalMs, hostsCollector } from './collector.ts';
import type { HostConnection } from './connection.ts';
import { type HostsEngine, openHostsEngine } from './engine.ts';
import type { HostsSettings } from './settings.ts';

export async function openHosts(settings: HostsSettings, context: IntegrationContext): Promise<OpenIntegrationResult> {
  const engine = await openHostsEngine(settings, context);
  const intervalMs = settings.interval ?? defaultHostPollIntervalMs(engine.connections.length);
  return {
    ok: true,
    collector: hostsCollector(engine, intervalMs, context),
    actuator: hostsActuator(engine.features),
    close: engine.close,
  };
}

/** Runs `use` with a temporary engine that persists no state. */
export async function withHostsEngine<Result>(
  settings: HostsSettings,
  context: IntegrationCheckContext,
  use: (engine: HostsEngine) => Promise<Result>,
): Promise<Result> {
  const engine = await openHostsEngine(settings, { ...context, kept: { read: () => null, write: () => {} } });
  context.signal.addEventListener('abort', engine.close);
  return use(engine).finally(engine.close);
}

/** Maximum number of concurrent SSH logins. A jump host accepts 10 concurrent handshakes by default. */
const loginsAtOnce = 8;

export async function pollAllHosts(connections: readonly HostConnection[]): Promise<void> {
  const queue = [...connections];
  const work = async () => {
    for (let next = queue.shift(); next !== undefined; next = queue.shift()) await next.poll();
  };
  await Promise.all(Array.from({ length: loginsAtOnce }, work));
}

export function checkHosts(
  settings: HostsSettings,
  context: IntegrationCheckContext,
): Promise<IntegrationCheckFinding[]> {
  const check = async ({ connections, features, sink, skipped }: HostsEngine): Promise<IntegrationCheckFinding[]> => {
    const problems = skipped.map(
      (says): IntegrationCheckFinding => ({ result: 'WARN', what: 'Ansible', says, fix: null }),
    );
    sink.report = (problem) => problems.push({ result: 'WARN', what: 'SSH', says: problem, fix: null });
    await pollAllHosts(connections);
    return [...(await Promise.all(features.map(async (one) => one.findings?.() ?? []))).flat(), ...problems];
  };
  return withHostsEngine(settings, context, check).catch(({ message }) => [
    { result: 'FAIL', what: 'SSH', says: message, fix: t`docs/engines/${'hosts'}.md lists what it needs` },
  ]);
}
