import type { Integration } from '../../agent/integration.ts';
import type { Monitor } from '../../agent/monitor/monitor.ts';
import { commandState, type ListedCommand } from '../../config/commands/acceptance.ts';
import type { Config } from '../../config/config.ts';
import { hasStopFile } from '../../config/state-files.ts';
import { t } from '../../model/messages/language.ts';
import { callBudget } from '../../net/call-budget.ts';
import { containerAccessOf } from '../container-access.ts';
import { readCluster } from '../read-cluster.ts';
import { systemTime } from '../system-clock.ts';
import { readingOf } from './readings.ts';
import { runReading } from './run-reading.ts';

interface TriedCommand {
  readonly ok: boolean;
  /** Redacted and bounded. */
  readonly lines: readonly string[];
  readonly problem?: string;
  /** It was started and did not pass. Without this, a result that is not ok says nothing about the entry. */
  readonly hasFailed?: true;
}

const refused = (problem: string): TriedCommand => ({ ok: false, lines: [], problem });

/**
 * Runs one accepted probe, inspection or gauge once, without a running agent.
 * @param cluster what `readCluster` has returned, which saves reading it again for each entry
 */
export async function tryCommand(
  config: Config,
  integrations: readonly Integration[],
  listed: ListedCommand,
  cluster?: { readonly monitor: Monitor },
): Promise<TriedCommand> {
  const reading = readingOf(listed);
  if (reading === null) return refused(t`a repair is never tried`);
  if (commandState(listed) !== 'accepted') return refused(t`it has not been accepted; run homeostat review`);
  if (hasStopFile(config)) return refused(t`the emergency stop is engaged`);
  const { monitor } = cluster ?? (await readCluster(config, integrations));
  const calls = callBudget(config.ownLimits.callsPerMinute, systemTime.clock);
  const { result, lines, problem } = await runReading(monitor, reading, {
    containerOf: containerAccessOf(config, integrations, { calls }),
    commandsFile: config.commands ?? config.file,
  });
  const hasFailed = result === 'failed' || result === 'missing';
  return { ok: result === 'passed', lines, ...(problem !== undefined && { problem }), ...(hasFailed && { hasFailed }) };
}
