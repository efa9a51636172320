import type { ClusterScanContext, Integration, LocalStack } from '../../../agent/integration.ts';
import type { Config } from '../../../config/config.ts';
import type { IntegrationConfig } from '../../../config/integrations.ts';
import { pathResolverFor } from '../../../config/resolve-path.ts';
import { configuredIntegrations, integrationEnvironmentOf, slosQueriedBy } from '../../../daemon/open-integrations.ts';
import { t } from '../../../model/messages/language.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { loadConfig } from '../../config-file.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, usageError } from '../../io.ts';
import { chooseStack, findLocalStacks, scanArgumentsOf, scanLineOf } from '../../local-stacks.ts';
import { withSelectorOption } from '../../select-cluster.ts';
import { integrationSelectedByFlag } from '../run/run-alone.ts';

export interface Scan extends IntegrationConfig {
  readonly integration: Integration;
  /** The settings from the command line, as a configuration would have them. */
  readonly given?: object;
  /** It was found beside what the user named, so it is no error if it cannot be read. */
  readonly isImplied?: true;
  readonly context: Omit<ClusterScanContext, 'clock' | 'timer' | 'signal'>;
}

interface ScanSelection {
  readonly selected: Scan[];
  readonly skipped: string[];
  readonly config?: Config;
  /** Neither the command line nor a configuration names a source. */
  readonly isUnnamed?: boolean;
}

/** Like `selectScans`, but looks on this machine if nothing is named. Unrelated stacks are never joined in one scan. */
export async function selectOrFindScans(
  io: CliIo,
  args: readonly string[],
  options: CliOptions,
): Promise<ScanSelection & { readonly local?: LocalStack }> {
  const selection = selectScans(io, args, options);
  if (!selection.isUnnamed)
    return { ...selection, selected: [...selection.selected, ...(await impliedScans(io, args, options))] };
  const stacks = await findLocalStacks(io, scanLineOf);
  const local = stacks.find(({ isDefault }) => isDefault || stacks.length === 1) ?? (await chooseStack(io, stacks));
  if (local === null)
    throw new CliError(exitCodes.failed, {
      code: 'SCAN_FAILED',
      message: t`there is nothing to scan`,
      where: 'command line',
      hint: usageHint(io),
    });
  if (stacks.length > 1) io.log(t`Scanning ${escapeForDisplay(local.title)}.`);
  return { ...selectScans(io, scanArgumentsOf(local.sources), { ...options, ...local.sources }), local };
}

/** The other sources of a local stack that an argument names, such as the Prometheus of a Compose project. */
export async function impliedScans(io: CliIo, args: readonly string[], options: CliOptions): Promise<Scan[]> {
  const named = args.map((argument) => scanOfArgument(io, argument).integration);
  if (named.some(({ evaluatesSlosWith }) => evaluatesSlosWith)) return [];
  const searches = await Promise.all(named.flatMap((integration) => integration.findLocal?.(io.env, io.workDir) ?? []));
  const whole = searches
    .flatMap((search) => ('stacks' in search ? search.stacks : []))
    .map(({ sources }) => scanArgumentsOf(sources))
    .find((own) => own.some((argument) => args.includes(argument)));
  return (whole ?? [])
    .flatMap((argument) => (args.includes(argument) ? [] : scanOfArgument(io, argument)))
    .map((scan) => ({ ...withSelectorOption(scan, scan.integration, options), isImplied: true }));
}

/**
 * What to scan: what the arguments and flags name, else the configured integrations, else every kind that finds its
 * cluster with default settings. `skipped` names the configured integrations that have no scan.
 */
export function selectScans(io: CliIo, args: readonly string[], options: CliOptions): ScanSelection {
  const found = findScans(io, args, options);
  return { ...found, selected: found.selected.map((scan) => withSelectorOption(scan, scan.integration, options)) };
}

function findScans(io: CliIo, args: readonly string[], options: CliOptions): ScanSelection {
  const named = args.map((argument) => scanOfArgument(io, argument));
  const flagged = integrationSelectedByFlag(io, options);
  if (flagged !== null) named.push(scanWith(io, flagged.integration, { [flagged.integration.alone!]: flagged.file }));
  if (named.length > 0) return { selected: named.map(withDistinctName), skipped: [] };
  try {
    const config = loadConfig(io);
    const all = configuredIntegrations(config, io.integrations);
    const selected = configuredScans(config, io.integrations);
    if (selected.length === 0) throw nothingToScanError(io, config.file);
    return {
      selected,
      config,
      skipped: all.flatMap(({ integration, entry }) => (canBeScanned(integration) ? [] : entry.name)),
    };
  } catch (error) {
    const isUnnamed = io.configFile === null && io.env.HOMEOSTAT_CONFIG === undefined;
    if (!(error instanceof CliError && error.problems[0]?.code === 'CONFIG_NOT_FOUND' && isUnnamed)) throw error;
    const selected = io.integrations.filter((one) => one.scan && one.alone).map((one) => scanWith(io, one, {}));
    return { selected, skipped: [], isUnnamed };
  }
}

export function configuredScans(config: Config, integrations: readonly Integration[]): Scan[] {
  const context = {
    ...integrationEnvironmentOf(config),
    profileFolders: config.profiles,
    clusterId: config.cluster.id,
  };
  return configuredIntegrations(config, integrations).flatMap(({ integration, entry }) =>
    canBeScanned(integration)
      ? { ...entry, integration, context: { ...context, slos: slosQueriedBy(entry.name, config) } }
      : [],
  );
}

function withDistinctName(scan: Scan, index: number, all: readonly Scan[]): Scan {
  return all.findIndex(({ name }) => name === scan.name) === index
    ? scan
    : { ...scan, name: `${scan.name}-${index + 1}` };
}

const canBeScanned = ({ scan, history }: Integration): boolean => scan !== undefined || history !== undefined;

export const nothingToScanError = (io: CliIo, where: string): CliError =>
  usageError(where, t`no configured integration can be scanned`, usageHint(io));

function scanWith(io: CliIo, integration: Integration, given: object): Scan {
  const context = { pathOf: pathResolverFor(io.workDir) };
  const { kind } = integration;
  return { kind, name: kind, isNamed: false, integration, given, settings: integration.settings.parse(given), context };
}

function scanOfArgument(io: CliIo, argument: string): Scan {
  const [, name, written = argument] = /^([a-z-]+)=(.*)$/.exec(argument) ?? [];
  const address = written.replace(/^file:(\/\/)?(?=\/(?!\/))/, '');
  const matching = targetsOf(io).filter((one) => (name ? one.name === name : one.recognizes?.test(address)));
  const [target, other] = matching.filter(({ isFallback }) => !isFallback || matching.length === 1);
  if (target === undefined || other !== undefined)
    throw usageError(argument.replace(/[^/=]*@/, ''), t`cannot tell which engine this is`, usageHint(io));
  const given = target.settings(address, io.env);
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
