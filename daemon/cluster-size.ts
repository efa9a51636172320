import type { Integration, IntegrationCheckFinding } from '../agent/integration.ts';
import type { Config } from '../config/config.ts';
import { phrase, t } from '../model/messages/language.ts';
import { configuredIntegrations } from './open-integrations.ts';
import { inventorySources, readCluster } from './read-cluster.ts';
import { shedFromRatio } from './resource-use.ts';

/*
 * From docs/measurements/performance.md: an idle agent takes 205 MiB, and one that watches 10,000 pods with their metrics takes
 * 75 KiB more for each. A third is added for incidents.
 */
const idleBytes = 205 * 2 ** 20;
const bytesPerInstance = 100 * 2 ** 10;
/** The largest cluster on which one agent has been measured. */
const instancesPerAgentMax = 10_000;
const roundedToBytes = 256 * 2 ** 20;

/** What to change if a cluster is too large for one agent with this much memory; null if it is not. */
export function clusterSizeAdvice(instances: number, memoryBytes: number): { says: string; fix: string } | null {
  const neededFor = (count: number) => (idleBytes + count * bytesPerInstance) / shedFromRatio;
  const limitFor = (count: number) => `${(Math.ceil(neededFor(count) / roundedToBytes) * roundedToBytes) / 2 ** 20}MiB`;
  const agents = Math.ceil(instances / instancesPerAgentMax);
  if (agents > 1)
    return {
      says: t`the cluster has ${instances} instances, and one agent is known to keep up with ${instancesPerAgentMax}`,
      fix: t`divide its namespaces or hosts among ${agents} agents, each with \`ownLimits.memory: ${limitFor(instances / agents)}\``,
    };
  // A small cluster may well do with less than the estimate, which starts from the idle agent.
  if (neededFor(instances) <= memoryBytes || instances * bytesPerInstance < idleBytes / 4) return null;
  return {
    says: t`the cluster has ${instances} instances, for which the agent may need more than its ${Math.round(memoryBytes / 2 ** 20)} MiB, and would then shed work`,
    fix: t`set \`ownLimits.memory: ${limitFor(instances)}\`, and give the agent's container more than that`,
  };
}

/** Warns if the configured cluster is too large for the agent. */
export async function checkClusterSize(
  config: Config,
  integrations: readonly Integration[],
): Promise<IntegrationCheckFinding[]> {
  if (inventorySources(configuredIntegrations(config, integrations)).length === 0) return [];
  const { monitor } = await readCluster(config, integrations);
  const advice = clusterSizeAdvice(monitor.observedInventory?.instances.length ?? 0, config.ownLimits.memoryBytes);
  return advice === null ? [] : [{ result: 'WARN', what: phrase('cluster size'), ...advice }];
}
