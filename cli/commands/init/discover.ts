import type { LocalStack } from '../../../agent/integration.ts';
import { defaultOwnMemoryBytes } from '../../../config/schema.ts';
import { clusterSizeAdvice } from '../../../daemon/cluster-size.ts';
import { discoverStack } from '../../../daemon/discovery/discover-stack.ts';
import { type JoinedScans, joinScans } from '../../../daemon/discovery/join-scans.ts';
import { type PublishedPort, publishedPortsOf } from '../../../daemon/discovery/published-ports.ts';
import type { Stack } from '../../../daemon/discovery/stack.ts';
import { lookPermissions } from '../../../model/investigation/look.ts';
import { t } from '../../../model/messages/language.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, textOption, usageError } from '../../io.ts';
import { canBeNamed, chooseStack, findLocalStacks, initLineOf, scanArgumentsOf } from '../../local-stacks.ts';
import { requireOneCluster } from '../../select-cluster.ts';
import { presentProfiles } from '../profile/present-profiles.ts';
import { scanPresent } from '../scan/run-scan.ts';
import { impliedScans, type Scan, selectScans } from '../scan/select-scans.ts';

export const sourceFlags = ['compose', 'kubeconfig', 'prometheus'];

export interface Discovery {
  readonly scans: readonly Scan[];
  readonly joined: JoinedScans;
  readonly stack: Stack;
  readonly hasOwnProfiles?: boolean;
  readonly ports: readonly PublishedPort[];
  readonly notes: readonly string[];
}

const hasSource = (options: CliOptions) => sourceFlags.some((flag) => textOption(options, flag) !== null);

/**
 * `init` without an argument says what this machine has. A user at a terminal then chooses; a script gets the template,
 * whatever runs beside it.
 * @returns the options that the answers amount to
 */
export async function offerLocalStacks(io: CliIo): Promise<CliOptions> {
  const stacks = await findLocalStacks(io, initLineOf, canBeNamed);
  if (io.ask === null || io.width === undefined) {
    if (stacks.length > 0) io.log(t`Writing a template. Until you edit or run it, a command above replaces it.`);
    return {};
  }
  const sources = await chooseSources(io, stacks);
  if (sources === null) return {};
  const answer = await io.ask(`${t`Offer repairs? Each needs your approval.`} [Y/n] `);
  return { ...sources, ...(/^(y|yes|)$/i.test(answer) && { policy: 'ask' }) };
}

async function chooseSources(io: CliIo, stacks: readonly LocalStack[]): Promise<CliOptions | null> {
  const sources = (await chooseStack(io, stacks))?.sources;
  if (sources === undefined) return null;
  return { ...sources, prometheus: sources.prometheus ?? (await io.ask?.(`${t`Prometheus URL (Enter for none):`} `)) };
}

/** The options with at least one address: as given, found on this machine, or asked for. */
export async function withSources(io: CliIo, options: CliOptions): Promise<CliOptions> {
  if (hasSource(options)) return options;
  // An empty value, as of a script's unset variable, must not select some other stack.
  const looks = sourceFlags.every((flag) => options[flag] === undefined);
  const found = looks && (await chooseSources(io, await findLocalStacks(io, initLineOf, canBeNamed)));
  if (found) return { ...options, ...found };
  const ask = async (question: string) => (await io.ask?.(`${question} `))?.trim();
  const answers = {
    compose: await ask(t`Compose project (Enter for none):`),
    kubeconfig: await ask(t`Kubeconfig file (Enter for none):`),
    prometheus: await ask(t`Prometheus URL (Enter for none):`),
  };
  if (hasSource(answers)) return { ...options, ...answers };
  throw usageError(
    '--discover',
    t`no source is named`,
    t`add --compose PROJECT, --kubeconfig FILE or --prometheus URL`,
  );
}

/** @throws CliError if any source cannot be read, since a second `init` could not complete the files */
export async function discover(
  io: CliIo,
  options: CliOptions,
  clusterId: string,
  ownProfiles: readonly string[] = [],
): Promise<Discovery> {
  const { folders: profileFolders, profiles } = presentProfiles(ownProfiles);
  const args = scanArgumentsOf(options);
  const implied = options.prometheus === undefined ? await impliedScans(io, args, options) : [];
  const scans = [...selectScans(io, args, options).selected, ...implied];
  await requireOneCluster(scans);
  const outcomes = await Promise.all(
    scans.map((scan) => scanPresent({ ...scan, context: { ...scan.context, profileFolders } })),
  );
  const failures = outcomes.flatMap((outcome) => outcome?.failure ?? []);
  if (failures.length > 0) throw new CliError(exitCodes.failed, failures);
  const joined = joinScans(
    outcomes.flatMap((outcome) => outcome?.source ?? []),
    io.nowMs(),
    { clusterId, profiles },
  );
  const stack = discoverStack(joined, profiles, options.looks === true ? lookPermissions : undefined);
  const installed = joined.sources.flatMap(({ result }) => result.installer?.memoryBytes ?? []);
  const memoryBytes = Math.min(defaultOwnMemoryBytes, ...installed);
  const size = clusterSizeAdvice(joined.monitor.observedInventory?.instances.length ?? 0, memoryBytes);
  return {
    scans: scans
      .map((scan, index) => ({
        ...scan,
        given: {
          ...scan.given,
          ...outcomes[index]?.source?.result.pinned,
          ...(options.scrape === false &&
            'scrapeWorkers' in scan.integration.settings.shape && { scrapeWorkers: false }),
          ...(options.looks === true && 'looks' in scan.integration.settings.shape && { looks: [...lookPermissions] }),
        },
      }))
      .filter(({ isImplied }, index) => !isImplied || outcomes[index]?.source),
    joined,
    stack,
    hasOwnProfiles: profileFolders.length > 0,
    ports: publishedPortsOf(joined, stack),
    notes: [...outcomes.flatMap((outcome) => outcome?.notes ?? []), ...(size ? [`${size.says}; ${size.fix}`] : [])],
  };
}
