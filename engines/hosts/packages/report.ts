import type { CheckContext } from '../../../agent/integration.ts';
import type { PackageReport } from '../../../model/patch.ts';
import { pollAll, withEngine } from '../hosts.ts';
import type { Settings } from '../settings.ts';
import type { OpenPackages } from './packages.ts';

/** Reads the packages of all hosts once; null where the settings do not ask for packages. */
export async function reportPackages(
  settings: Settings,
  context: CheckContext,
  isRefreshForced: boolean,
): Promise<PackageReport | null> {
  if (settings.packages === undefined) return null;
  return withEngine(settings, context, async (engine) => {
    await pollAll(engine.connections);
    return engine.features.find((one): one is OpenPackages => 'report' in one)!.report(isRefreshForced);
  });
}
