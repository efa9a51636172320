import { builtInProfiles } from '../../../config/profile-files.ts';
import { discoverStack } from '../../../daemon/discovery/discover-stack.ts';
import { joinScans } from '../../../daemon/discovery/join-scans.ts';
import type { Stack } from '../../../daemon/discovery/stack.ts';
import { t } from '../../../model/messages/language.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, textOption, usageError } from '../../io.ts';
import { requireOneCluster } from '../../select-cluster.ts';
import { scanPresent } from '../scan/run-scan.ts';
import { type Scan, selectScans } from '../scan/select-scans.ts';

export const sourceFlags = ['compose', 'kubeconfig', 'prometheus'];

export interface Discovery {
  readonly scans: readonly Scan[];
  readonly stack: Stack;
  readonly notes: readonly string[];
}

/** The options with at least one address. It asks rather than trying default addresses. */
export async function withSources(io: CliIo, options: CliOptions): Promise<CliOptions> {
  const hasSource = (given: CliOptions) => sourceFlags.some((flag) => textOption(given, flag) !== null);
  if (hasSource(options)) return options;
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
export async function discover(io: CliIo, options: CliOptions): Promise<Discovery> {
  const targets = ['compose', 'prometheus'].flatMap((flag) => (options[flag] ? `${flag}=${options[flag]}` : []));
  const { selected: scans } = selectScans(io, targets, options);
  await requireOneCluster(scans);
  const outcomes = await Promise.all(scans.map((scan) => scanPresent(scan)));
  const failures = outcomes.flatMap((outcome) => outcome?.failure ?? []);
  if (failures.length > 0) throw new CliError(exitCodes.failed, failures);
  const joined = joinScans(
    outcomes.flatMap((outcome) => outcome?.source ?? []),
    io.nowMs(),
  );
  return {
    scans: scans.map((scan, index) => ({
      ...scan,
      given: { ...scan.given, ...outcomes[index]?.source?.result.pinned },
    })),
    stack: discoverStack(joined, builtInProfiles()),
    notes: outcomes.flatMap((outcome) => outcome?.notes ?? []),
  };
}
