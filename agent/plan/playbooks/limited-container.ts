import { containerOf, mainContainerOf, runningLimitsOf } from '../../../model/cluster/containers.ts';
import { exhaustionOfSignal } from '../../../model/prediction/signal.ts';
import { ConditionEntity, type PlaybookConditionFacts, requireTopology } from '../conditions/condition-facts.ts';

export type LimitedResource = 'cpu' | 'memory';

/**
 * The container whose limit is meant where a playbook or a person names none: that of the running plan, the one that is
 * short of the resource, or else the main one. Undefined if the workload has only one.
 */
function limitedContainerOf(
  facts: PlaybookConditionFacts,
  workloadId: string,
  resource: LimitedResource,
): string | undefined {
  const main = mainContainerOf(workloadId, requireTopology(facts));
  if (main === undefined) return undefined;
  for (const { action } of facts.decision?.plan.steps ?? [])
    if (action.name === 'workload.set-resources' && action.target.id === workloadId) return action.params.container;
  return containerShortOf(facts, workloadId, resource) ?? main;
}

/** The largest limit of the workload's instances, in cores or bytes; 0 if there is none. */
export function limitOf(
  facts: PlaybookConditionFacts,
  workloadId: string,
  resource: LimitedResource,
  container = limitedContainerOf(facts, workloadId, resource),
): number {
  const key = resource === 'cpu' ? 'cpuLimitCores' : 'memoryLimitBytes';
  return Math.max(
    0,
    ...runningLimitsOf(workloadId, requireTopology(facts), container).map((limits) => limits[key] ?? 0),
  );
}

function containerShortOf(facts: PlaybookConditionFacts, workloadId: string, resource: LimitedResource) {
  const topology = requireTopology(facts);
  const signals = facts.signals.filter(({ entity }) => new ConditionEntity(entity, topology).workload === workloadId);
  const diagnosed = signals.find(({ condition }) => condition?.field?.path.endsWith(`.limits.${resource}`));
  if (resource === 'cpu') return diagnosed?.condition?.object.container;
  const looping = new Set(signals.flatMap(({ kind, entity }) => (kind === 'crash-looping' ? entity.id : [])));
  // A pod keeps a container's last exit for good, so that of a pod which has recovered says nothing.
  const [kill] = (topology.instancesOfWorkload.get(workloadId) ?? [])
    .flatMap(({ id, state, exits }) => (state === 'crash-looping' || looping.has(id) ? exits.slice(-1) : []))
    .filter(({ reason }) => reason === 'out-of-memory')
    .sort((a, b) => b.atMs - a.atMs);
  const [filling] = signals.flatMap((signal) => {
    const found = exhaustionOfSignal(signal);
    if (found?.resource !== 'memory' || typeof found.part !== 'string') return [];
    return containerOf(topology.instances.get(signal.entity.id), found.part) ?? [];
  });
  return kill?.container ?? diagnosed?.condition?.object.container ?? filling?.name;
}

/** The parameters of `workload.set-resources`, with the container if there is a choice. */
export function withLimitedContainer<Value>(
  facts: PlaybookConditionFacts,
  workloadId: string,
  params: Readonly<Record<string, Value>>,
): Record<string, Value | string> {
  const container =
    params.container ?? limitedContainerOf(facts, workloadId, params.memoryBytes === null ? 'cpu' : 'memory');
  return container === undefined ? params : { ...params, container };
}
