import type { Config } from '../../../config/config.ts';
import { sliSettingsOf } from '../../../config/sli.ts';
import { discoverStack } from '../../../daemon/discovery/discover-stack.ts';
import { joinScans } from '../../../daemon/discovery/join-scans.ts';
import type { ScannedStack } from '../../../daemon/drafts/profile/sample-programs.ts';
import { CliError, type CliIo, exitCodes } from '../../io.ts';
import { presentProfiles } from '../profile/present-profiles.ts';
import { scanPresent } from './run-scan.ts';
import { configuredScans } from './select-scans.ts';

/**
 * Reads the application of a configuration once, without a running agent.
 * @throws CliError if any source cannot be read
 */
export async function scanStack(io: CliIo, config: Config): Promise<ScannedStack> {
  const { folders, profiles } = presentProfiles(config.profiles ?? []);
  const scans = configuredScans({ ...config, profiles: folders }, io.integrations);
  const outcomes = await Promise.all(scans.map(scanPresent));
  const failures = outcomes.flatMap((outcome) => outcome?.failure ?? []);
  if (failures.length > 0) throw new CliError(exitCodes.failed, failures);
  const sources = outcomes.flatMap((outcome) => outcome?.source ?? []);
  const { cluster, applications, roles, guessedRoles, slis } = config;
  const known = { clusterId: cluster.id, applications, roles, guessedRoles, sliSettings: sliSettingsOf(slis) };
  const joined = joinScans(sources, io.nowMs(), { ...known, profiles });
  return { scans, joined, stack: discoverStack(joined, profiles) };
}
