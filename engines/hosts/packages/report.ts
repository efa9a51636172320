import type { IntegrationCheckContext } from '../../../agent/integration.ts';
import type { PackageReport } from '../../../model/patching/patch.ts';
import { pollAllHosts, withHostsEngine } from '../hosts.ts';
import type { HostsSettings } from '../settings.ts';
import type { RunningPackagesFeature } from './packages.ts';

/** Reads the packages of all hosts once; null if `packages` is not configured. */
export async function reportPackages(
  settings: HostsSettings,
  context: IntegrationCheckContext,
  isRefreshForced: boolean,
): Promise<PackageReport | null> {
  if (settings.packages === undefined) return null;
  return withHostsEngine(settings, context, async (engine) => {
    await pollAllHosts(engine.connections);
    return engine.features.find((one): one is RunningPackagesFeature => 'report' in one)!.report(isRefreshForced);
  });
}
