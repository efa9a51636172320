import type { ClusterScanContext, Integration } from '../../../agent/integration.ts';
import {
  configuredIntegrations,
  integrationEnvironmentOf,
  pathResolverFor,
} from '../../../daemon/open-integrations.ts';
import { t } from '../../../model/messages/language.ts';
import { loadConfig } from '../../config-file.ts';
import { CliError, type CliIo, type CliOptions, usageError } from '../../io.ts';
import { integrationSelectedByFlag } from '../run/run-alone.ts';

export interface Scan {
  readonly name: string;
  readonly integration: Integration;
  readonly settings: Record<string, unknown>;
  readonly context: Pick<ClusterScanContext, 'pathOf' | 'statusCauses' | 'logCauses'> & {
    readonly profileFolders?: readonly string[] | undefined;
  };
}

/**
 * What to scan: what the arguments and flags name, else the configured integrations, else every kind that finds its
 * cluster with default settings. `skipped` names the configured integrations that have no scan.
 */
export function selectScans(
  io: CliIo,
  args: readonly string[],
  options: CliOptions,
): { selected: Scan[]; skipped: string[] } {
  const named = args.map((argument) => scanOfArgument(io, argument));
  const flagged = integrationSelectedByFlag(io, options);
  if (flagged !== null) named.push(scanWith(io, flagged.integration, { [flagged.integration.alone!]: flagged.file }));
  if (named.length > 0) return { selected: named, skipped: [] };
  try {
    const config = loadConfig(io);
    const all = configuredIntegrations(config, io.integrations);
    const context = { ...integrationEnvironmentOf(config), profileFolders: config.profiles };
    const selected = all.flatMap(({ integration, entry: { name, settings } }) =>
      canBeScanned(integration) ? { name, integration, settings, context } : [],
    );
    if (selected.length === 0) throw nothingToScanError(io, config.file);
    return {
      selected,
      skipped: all.flatMap(({ integration, entry }) => (canBeScanned(integration) ? [] : entry.name)),
    };
  } catch (error) {
    const isUnnamed = io.configFile === null && io.env.HOMEOSTAT_CONFIG === undefined;
    if (!(error instanceof CliError && error.problems[0]?.code === 'CONFIG_NOT_FOUND' && isUnnamed)) throw error;
    const selected = io.integrations.filter((one) => one.scan && one.alone).map((one) => scanWith(io, one, {}));
    return { selected, skipped: [] };
  }
}

const canBeScanned = ({ scan, history }: Integration): boolean => scan !== undefined || history !== undefined;

export const nothingToScanError = (io: CliIo, where: string): CliError =>
  usageError(where, t`no configured integration can be scanned`, usageHint(io));

function scanWith(io: CliIo, integration: Integration, given: object): Scan {
  const context = { pathOf: pathResolverFor(io.workDir) };
  return { name: integration.kind, integration, settings: integration.settings.parse(given), context };
}

function scanOfArgument(io: CliIo, argument: string): Scan {
  const [, name, written = argument] = /^([a-z-]+)=(.*)$/.exec(argument) ?? [];
  const address = written.replace(/^file:(\/\/)?(?=\/(?!\/))/, '');
  const matching = targetsOf(io).filter((one) => (name ? one.name === name : one.recognizes.test(address)));
  const [target, other] = matching.filter(({ isFallback }) => !isFallback || matching.length === 1);
  if (target === undefined || other !== undefined)
    throw usageError(argument.replace(/[^/=]*@/, ''), t`cannot tell which engine this is`, usageHint(io));
  const given = target.settings(address);
  if (!target.integration.settings.safeParse(given).success)
    throw usageError(target.name, t`the address is not valid`, t`write it like ${`${target.name}=${target.example}`}`);
  return { ...scanWith(io, target.integration, given), name: target.name };
}

const targetsOf = (io: CliIo) =>
  io.integrations.flatMap((integration) => (integration.scanTargets ?? []).map((one) => ({ ...one, integration })));

function usageHint(io: CliIo): string {
  const flags = io.integrations.flatMap(({ scan, alone }) => (scan && alone ? `--${alone} FILE` : []));
  return t`name what to scan: ${[...targetsOf(io).map(({ name, example }) => `${name}=${example}`), ...flags].join(', ')}`;
}
