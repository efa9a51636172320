import type { IntegrationCheckFinding } from '../../../agent/integration.ts';
import type { Config } from '../../../config/config.ts';
import { usableProfiles } from '../../../config/profile-files.ts';
import { servicesWithUnmeasuredWork, unmeasuredWorkAdvice } from '../../../daemon/discovery/blind-spots.ts';
import { discoverStack } from '../../../daemon/discovery/discover-stack.ts';
import { joinScans, serviceIdOf } from '../../../daemon/discovery/join-scans.ts';
import { phrase, translated } from '../../../model/messages/language.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import type { CliIo } from '../../io.ts';
import { shortList } from '../../stack-text.ts';
import { scanPresent } from '../scan/run-scan.ts';
import { configuredScans } from '../scan/select-scans.ts';

/**
 * Lists the services whose work no metrics server measures. It is no warning, since many services have none to measure.
 */
export async function checkMeasuredWork(
  io: Pick<CliIo, 'integrations' | 'nowMs'>,
  config: Config,
): Promise<IntegrationCheckFinding[]> {
  const scans = configuredScans(config, io.integrations);
  if (!scans.some(({ integration: { evaluatesSlosWith: key }, settings }) => key && settings[key])) return [];
  const outcomes = await Promise.all(scans.map(scanPresent));
  const finding = { result: 'ok', what: phrase('unmeasured work'), fix: null } as const;
  const failed = outcomes.find((outcome) => outcome?.failure);
  if (failed) return [{ ...finding, says: escapeForDisplay(failed.notes.join('; ')) }];
  const profiles = usableProfiles(config.profiles);
  const sources = outcomes.flatMap((outcome) => outcome?.source ?? []);
  const joined = joinScans(sources, io.nowMs(), { profiles });
  const withSlo = config.slos.flatMap(({ entity }) =>
    entity.kind === 'workload' ? serviceIdOf(joined, entity.id) : [],
  );
  const names = servicesWithUnmeasuredWork(discoverStack(joined, profiles).services)
    .filter(({ id }) => !withSlo.includes(id))
    .map(({ name }) => name);
  if (names.length === 0) return [];
  return [{ ...finding, says: shortList(names, names.length), fix: translated(unmeasuredWorkAdvice) }];
}
