import type { Integration } from '../agent/integration.ts';
import type { Config } from '../config/config.ts';
import type { PackageReport } from '../model/patching/patch.ts';
import { callBudget } from '../net/call-budget.ts';
import { type ConfiguredIntegration, configuredIntegrations, integrationContextOf } from './open-integrations.ts';
import { systemTime } from './system-clock.ts';
import { runWithTimeout } from './with-timeout.ts';

/**
 * Timeout for reading an integration's package lists. It is long, because the vulnerability feeds may have to be
 * downloaded.
 */
const readWithinMs = 900_000;

/** Reads the pending updates from every integration that lists packages, without a daemon; null if none does. */
export async function readPendingPackageUpdates(
  config: Config,
  integrations: readonly Integration[],
  isRefreshForced: boolean,
): Promise<PackageReport | null> {
  const calls = callBudget(config.ownLimits.callsPerMinute, systemTime.clock);
  const context = integrationContextOf(config, { ...systemTime, calls });
  const read = async ({ entry, integration }: ConfiguredIntegration): Promise<PackageReport[]> => {
    const report = await runWithTimeout(systemTime, readWithinMs, async (signal) =>
      integration.packages?.(entry.settings, { ...context, signal }, isRefreshForced),
    );
    const named = <One extends { nodeId: string }>(one: One): One =>
      entry.isNamed ? { ...one, nodeId: `${entry.name}/${one.nodeId}` } : one;
    return report ? [{ hosts: report.hosts.map(named), unread: report.unread.map(named) }] : [];
  };
  const reports = (await Promise.all(configuredIntegrations(config, integrations).map(read))).flat();
  if (reports.length === 0) return null;
  return { hosts: reports.flatMap(({ hosts }) => hosts), unread: reports.flatMap(({ unread }) => unread) };
}
