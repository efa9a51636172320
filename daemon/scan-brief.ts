import { createBadWorkState } from '../agent/analyze/detectors/bad-work.ts';
import type { Integration } from '../agent/integration.ts';
import { createKnowledge } from '../agent/knowledge/knowledge.ts';
import { ingestCollectedObservations } from '../agent/monitor/ingest.ts';
import type { Monitor } from '../agent/monitor/monitor.ts';
import { topologyOf } from '../agent/monitor/topology.ts';
import { briefOf } from '../agent/plan/brief/brief.ts';
import { workloadsConcernedBy } from '../agent/plan/brief/subjects.ts';
import { relevantWorkloads } from '../agent/plan/brief/workloads-of-brief.ts';
import type { Config } from '../config/config.ts';
import { readRunbooksIn } from '../investigate/tools/runbooks.ts';
import { memoizeWeak } from '../model/collections/memoize.ts';
import type { Condition } from '../model/conditions/condition.ts';
import type { Brief } from '../model/plans/brief.ts';
import type { IntegrationPorts } from './open-integrations.ts';
import { briefReadersOf } from './start-series-search.ts';

/** The findings of one scan share their readers, so that no log is counted twice. */
const readersOf = memoizeWeak((_: Monitor): { readers?: ReturnType<typeof briefReadersOf> } => ({}));

/**
 * The brief of a scan's findings. A scan has watched nothing, so the past comes from the engine's logs and revisions, and
 * from the metrics server. The brief says what could not be read.
 */
export async function scanBriefOf(
  options: { readonly config: Config; readonly integrations: readonly Integration[] },
  ports: IntegrationPorts,
  monitor: Monitor,
  findings: readonly Condition[],
): Promise<Brief> {
  const ignore = () => {};
  const nowMs = ports.clock.nowMs();
  const runbooks = await readRunbooksIn(options.config.runbooks, ignore);
  const sources = {
    monitor,
    knowledge: createKnowledge(),
    analysis: { badWork: createBadWorkState() },
    options: { runbooks },
  };
  const inventory = monitor.observedInventory;
  const own = findings
    .flatMap(({ entity, explains }) => [entity, ...explains])
    .flatMap((entity) => (inventory ? workloadsConcernedBy(topologyOf(inventory), entity) : []));
  const mayRead = () => true;
  const workloadIds = relevantWorkloads(sources, own, nowMs, mayRead);
  const kept = readersOf(monitor);
  kept.readers ??= briefReadersOf(options, ports, ignore, (_, batch) =>
    ingestCollectedObservations(monitor, ports.clock.nowMs(), batch),
  );
  await kept.readers.pastLogs.read(monitor, workloadIds, nowMs);
  await kept.readers.search.search(sources, null, workloadIds, nowMs);
  return briefOf(sources, { incident: null, workloadIds, menu: [], mayRead, mayInspect: true, nowMs });
}
