import type { CauseLayer } from '../../../model/conditions/condition.ts';
import { causeTraits, diagnosisConfidenceMin, type RankedCause } from '../../../model/incident.ts';
import type { SharedTrait } from '../../../model/incidents/storm.ts';
import { placeOnlyCauses } from '../../../model/incidents/symptom-causes.ts';
import { mostSevereSignal } from '../../../model/signal.ts';
import { blamesChange } from '../../knowledge/unproven-causes.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { consumersOf, hasNoReadyReplica, type Topology } from '../../monitor/topology.ts';
import { servicesBehind, withAllCallees } from '../services/service-graph.ts';
import { isRollout } from '../services/symptoms.ts';
import type { TrackedIncident } from './incident-registry.ts';
import { causeLateMs, changeShowsWithinMs, sameFaultMs } from './timing.ts';

export interface FaultTraits {
  readonly tracked: TrackedIncident;
  /** All that it may have in common with other faults. */
  readonly traits: readonly SharedTrait[];
  /** Those of them that are the fault itself: the node or the workload through which it reaches others. */
  readonly spreads: readonly SharedTrait[];
  /** Whether the diagnosis names a fault of its own, and not just the place where one shows. */
  readonly hasOwnCause: boolean;
}

const runtimeLayers: readonly CauseLayer[] = ['workload', 'instance', 'network', 'job'];
const lostNodes: SharedTrait = { kind: 'node', id: '' };

/** What the open faults say about their surroundings. */
interface Surroundings {
  readonly topology: Topology;
  /** By workload or node: when the earliest incident about it opened. */
  readonly faultyWorkloads: ReadonlyMap<string, number>;
  readonly faultyNodes: ReadonlyMap<string, number>;
  readonly rolloutsAtMs: ReadonlyMap<string, readonly number[]>;
}

/**
 * Finds what each fault could share with others. A node or a dependency counts only while it has an incident itself, because
 * in a large cluster unrelated faults share healthy ones all the time.
 */
export function traitsOfFaults(
  faults: readonly TrackedIncident[],
  { events }: Pick<Monitor, 'events'>,
  topology: Topology,
): FaultTraits[] {
  const earliest = (idsOf: (tracked: TrackedIncident) => readonly string[]) =>
    new Map(faults.toReversed().flatMap((one) => idsOf(one).map((id) => [id, one.incident.openedAtMs] as const)));
  const rollouts = Map.groupBy(events.filter(isRollout), ({ entity }) => entity.id);
  const surroundings: Surroundings = {
    topology,
    faultyWorkloads: earliest((one) => subjectWorkloadsOf(one, topology)),
    faultyNodes: earliest(subjectNodesOf),
    rolloutsAtMs: new Map([...rollouts].map(([id, all]) => [id, all.map(({ observedAtMs }) => observedAtMs)])),
  };
  return faults.map((tracked) => traitsOf(tracked, surroundings));
}

function traitsOf(tracked: TrackedIncident, surroundings: Surroundings): FaultTraits {
  const { topology } = surroundings;
  const cause = ownCauseOf(tracked);
  const hasLostNodes = tracked.signals.values().some(({ kind }) => kind === 'node-down');
  const spreads: SharedTrait[] = [
    ...(hasLostNodes ? [lostNodes] : []),
    ...subjectNodesOf(tracked).map((id) => ({ kind: 'node', id }) as const),
    ...subjectWorkloadsOf(tracked, topology).map((id) => ({ kind: 'dependency', id }) as const),
  ];
  const workloadIds = affectedWorkloadsOf(tracked, topology);
  // A process that exits, hangs or is unready may do so for what it lacks. A leak or a bad setting is its own fault.
  const mayFollow = cause === undefined || cause.kind === 'instance-crash' || isLayerSymptom(cause);
  const traits = [
    ...spreads,
    ...(mayFollow ? faultyDependenciesOf(tracked, workloadIds, cause, surroundings) : []),
    ...(mayFollow ? faultyNodesOf(tracked, cause ? [] : workloadIds, surroundings) : []),
    ...(!hasLostNodes && (mayFollow || blamesChange(cause)) ? changesOf(tracked, workloadIds, surroundings) : []),
    ...(hasLostNodes ? [] : [symptomOf(tracked, cause)]),
  ];
  return { tracked, traits, spreads, hasOwnCause: cause !== undefined };
}

const isLayerSymptom = ({ kind, condition }: RankedCause): boolean =>
  causeTraits[kind]?.symptomOn !== undefined || (condition !== undefined && runtimeLayers.includes(condition.layer));

function ownCauseOf({ diagnosis }: TrackedIncident): RankedCause | undefined {
  const cause = diagnosis?.causes[0];
  const isOwn = cause && cause.confidence >= diagnosisConfidenceMin && !placeOnlyCauses.has(cause.kind);
  return isOwn ? cause : undefined;
}

function symptomOf({ signals, diagnosis }: TrackedIncident, cause: RankedCause | undefined): SharedTrait {
  const { kind, metric } = mostSevereSignal([...signals.values()]);
  return { kind: 'symptom', id: (cause ?? diagnosis?.causes[0])?.kind ?? [kind, metric ?? []].flat().join(' ') };
}

const subjectWorkloadsOf = (tracked: TrackedIncident, topology: Topology): string[] =>
  servicesBehind(topology, ownCauseOf(tracked)?.entity ?? tracked.incident.entity);

const subjectNodesOf = ({ signals }: TrackedIncident): string[] => [
  ...new Set(
    signals
      .values()
      .flatMap(({ entity, severity }) => (entity.kind === 'node' && severity !== 'info' ? [entity.id] : [])),
  ),
];

/** The workloads whose signals an incident holds. A queue's are its consumers. */
export function affectedWorkloadsOf({ incident }: TrackedIncident, topology: Topology): readonly string[] {
  const { entity, workloadIds = [] } = incident;
  if (workloadIds.length > 0 || entity.kind !== 'queue') return workloadIds;
  return consumersOf(topology, entity.id).map(({ id }) => id);
}

/** Whether a fault began soon after another, or so shortly before it that it may only have been seen first. */
const follows = ({ incident }: TrackedIncident, otherAtMs: number | undefined, withinMs = sameFaultMs): boolean =>
  otherAtMs !== undefined &&
  incident.openedAtMs >= otherAtMs - causeLateMs &&
  incident.openedAtMs <= otherAtMs + withinMs;

/** A fault with a cause of its own follows only a dependency that is down. A mere symptom follows any faulty one. */
function faultyDependenciesOf(
  tracked: TrackedIncident,
  workloadIds: readonly string[],
  cause: RankedCause | undefined,
  { topology, faultyWorkloads }: Surroundings,
): SharedTrait[] {
  const explains = (id: string) =>
    hasNoReadyReplica(topology, id)
      ? follows(tracked, faultyWorkloads.get(id), Infinity)
      : cause === undefined && follows(tracked, faultyWorkloads.get(id));
  return [...withAllCallees(topology, workloadIds)].filter(explains).map((id) => ({ kind: 'dependency', id }));
}

/** @param workloadIds the workloads that suffer from a fault under any of their replicas */
function faultyNodesOf(
  tracked: TrackedIncident,
  workloadIds: readonly string[],
  { topology, faultyNodes }: Surroundings,
): SharedTrait[] {
  const instances = [
    ...tracked.signals.values().flatMap(({ entity }) => [topology.instances.get(entity.id) ?? []].flat()),
    ...workloadIds.flatMap((id) => topology.instancesOfWorkload.get(id) ?? []),
  ];
  const nodeIds = [...new Set(instances.flatMap(({ nodeId }) => nodeId ?? []))].filter((id) =>
    follows(tracked, faultyNodes.get(id), changeShowsWithinMs),
  );
  const isLost = nodeIds.some((id) => topology.nodes.get(id)?.state === 'not-ready');
  return [...(isLost ? [lostNodes] : []), ...nodeIds.map((id) => ({ kind: 'node', id }) as const)];
}

function changesOf(
  tracked: TrackedIncident,
  workloadIds: readonly string[],
  { rolloutsAtMs }: Surroundings,
): SharedTrait[] {
  const { openedAtMs } = tracked.incident;
  const isJustBefore = (atMs: number) => atMs <= openedAtMs && openedAtMs - atMs <= changeShowsWithinMs;
  return workloadIds.some((id) => rolloutsAtMs.get(id)?.some(isJustBefore)) ? [{ kind: 'change', id: '' }] : [];
}
