import type { IntegrationCheckFinding } from '../../../agent/integration.ts';
import type { Config } from '../../../config/config.ts';
import { usableProfiles } from '../../../config/profile-files.ts';
import { sliSettingsOf } from '../../../config/sli.ts';
import { servicesWithUnmeasuredWork, unmeasuredWorkAdvice } from '../../../daemon/discovery/blind-spots.ts';
import { discoverStack } from '../../../daemon/discovery/discover-stack.ts';
import { joinScans, serviceIdOf } from '../../../daemon/discovery/join-scans.ts';
import { phrase, translated } from '../../../model/messages/language.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import type { CliIo } from '../../io.ts';
import { shortList } from '../../stack-text.ts';
import { scanPresent } from '../scan/run-scan.ts';
import { configuredScans } from '../scan/select-scans.ts';
import { checkSlis } from './check-slis.ts';

/**
 * Checks the SLIs, and lists the services whose work no metrics server measures. That is no warning, since many
 * services have none to measure.
 */
export async function checkMeasuredWork(
  io: Pick<CliIo, 'integrations' | 'nowMs'>,
  config: Config,
): Promise<IntegrationCheckFinding[]> {
  const all = configuredScans(config, io.integrations);
  const hasServer = all.some(({ integration: { evaluatesSlosWith: key }, settings }) => key && settings[key]);
  // The scan of a data engine is slow, and finds no application.
  const scans = all.filter(({ integration }) => hasServer || integration.findLocal || integration.scraping);
  const outcomes = await Promise.all(scans.map(scanPresent));
  const finding = { result: 'ok', what: phrase('unmeasured work'), fix: null } as const;
  const failed = outcomes.find((outcome) => outcome?.failure);
  const profiles = usableProfiles(config.profiles);
  const sources = outcomes.flatMap((outcome) => outcome?.source ?? []);
  const known = {
    clusterId: config.cluster.id,
    applications: config.applications,
    roles: config.roles,
    guessedRoles: config.guessedRoles,
    sliSettings: sliSettingsOf(config.slis),
  };
  const joined = joinScans(sources, io.nowMs(), { profiles, ...known });
  const { findings, measured } = await checkSlis(config, scans, joined);
  if (failed) return [...findings, { ...finding, says: escapeForDisplay(failed.notes.join('; ')) }];
  if (!hasServer) return findings;
  const withSlo = config.slos.flatMap(({ entity }) =>
    entity.kind === 'workload' ? serviceIdOf(joined, entity.id) : [],
  );
  const names = servicesWithUnmeasuredWork(discoverStack(joined, profiles).services)
    .filter(({ id }) => !withSlo.includes(id) && !measured.includes(id))
    .map(({ name }) => name);
  if (names.length === 0) return findings;
  return [...findings, { ...finding, says: shortList(names, names.length), fix: translated(unmeasuredWorkAdvice) }];
}
