import type { Integration, IntegrationCheckFinding } from '../../agent/integration.ts';
import { acceptedCommands, listCommands } from '../../config/commands/acceptance.ts';
import { readCommands } from '../../config/commands/read-commands.ts';
import type { Config } from '../../config/config.ts';
import { hasStopFile } from '../../config/state-files.ts';
import { t } from '../../model/messages/language.ts';
import { escapeForDisplay } from '../../model/text.ts';
import { readCluster } from '../read-cluster.ts';
import { tryCommand } from './try-command.ts';

const parallelMax = 4;

/** Each mistake in `commands.yaml`, with its line. */
export function checkCommandsFile({ commands: file }: Config): IntegrationCheckFinding[] {
  const read = readCommands(file);
  return (read.ok ? [] : read.problems).map((problem) => ({
    result: 'FAIL',
    what: 'commands',
    says: escapeForDisplay(`${problem.where}: ${problem.message}`),
    fix: problem.hint ?? t`correct the file; a running agent keeps the last good one`,
  }));
}

/** Runs every accepted probe, inspection and gauge once, and no repair. */
export async function checkCommands(config: Config, kinds: readonly Integration[]): Promise<IntegrationCheckFinding[]> {
  const read = readCommands(config.commands);
  const accepted = read.ok
    ? listCommands(acceptedCommands(read.commands)).filter(({ kind }) => kind !== 'repairs')
    : [];
  if (accepted.length === 0 || hasStopFile(config)) return [];
  const cluster = await readCluster(config, kinds);
  const findings: IntegrationCheckFinding[] = [];
  // The workers share one iterator, so each entry goes to one of them.
  const waiting = accepted.entries();
  const work = async () => {
    for (const [index, listed] of waiting) {
      const { ok, lines, problem } = await tryCommand(config, kinds, listed, cluster);
      const what = `${listed.kind} ${listed.entry.name}`;
      const says = [problem, ...lines.slice(-1)].join(': ');
      findings[index] = ok
        ? { result: 'ok', what, says: t`it ran in ${listed.entry.workload}`, fix: null }
        : {
            result: 'WARN',
            what,
            says,
            fix: t`if the application is healthy, correct or revoke it with homeostat review`,
          };
    }
  };
  await Promise.all(Array.from({ length: parallelMax }, work));
  return findings;
}
