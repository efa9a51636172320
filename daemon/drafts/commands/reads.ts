import type { Integration } from '../../../agent/integration.ts';
import { commandState, type ListedCommand } from '../../../config/commands/acceptance.ts';
import { isForDrafting } from '../../../config/commands/schema.ts';
import type { Config } from '../../../config/config.ts';
import { tryCommand } from '../../commands/try-command.ts';
import { readCluster } from '../../read-cluster.ts';
import { quoted, section } from './describe-workloads.ts';
import type { ReadApplication } from './read-workloads.ts';

/* Settings and logs seldom show the form of real work, so the model may ask to read it. The owner accepts each read. */

/** About 2,000 tokens. */
const bytesMax = 6_000;

/** The reads that the model has asked for in these workloads, whatever the owner has decided. */
export const readsOf = (entries: readonly ListedCommand[], { workloads }: ReadApplication): ListedCommand[] =>
  entries.filter(
    ({ entry }) =>
      isForDrafting(entry) && workloads.some(({ service }) => [service.name, service.id].includes(entry.workload)),
  );

/** Runs those that are accepted, and returns their output as lines of a request. */
export async function sectionsOfReads(
  config: Config,
  integrations: readonly Integration[],
  reads: readonly ListedCommand[],
): Promise<string[]> {
  const accepted = reads.filter((read) => commandState(read) === 'accepted');
  if (accepted.length === 0) return [];
  const cluster = await readCluster(config, integrations);
  const sections = ['', '## what you asked to read'];
  for (const read of accepted) {
    const { lines, problem = [] } = await tryCommand(config, integrations, read, cluster);
    const output = [problem, lines].flat().map((line) => quoted(line));
    sections.push(...section(quoted(`${read.entry.name} in ${read.entry.workload}`), output, bytesMax));
  }
  return sections;
}
