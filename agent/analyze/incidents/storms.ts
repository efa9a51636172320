import type { IncidentId } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import type { SharedTrait } from '../../../model/incidents/storm.ts';
import { isOnlyLostTelemetry } from '../../knowledge/blind-spots.ts';
import type { Knowledge } from '../../knowledge/knowledge-types.ts';
import { faultsOfStorm, openStorms, type StormIncident } from '../../knowledge/storms.ts';
import { incidentIdOfNumber } from '../../knowledge/summaries.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { type Topology, topologyOf } from '../../monitor/topology.ts';
import { intrusionIdOf } from './by-intrusion.ts';
import { tierOfIncident } from './by-trust.ts';
import { isSourceStaleSignal } from './group-signals.ts';
import type { IncidentRegistry, TrackedIncident } from './incident-registry.ts';
import { summarizeStorm } from './storm-summary.ts';
import { affectedWorkloadsOf, type FaultTraits, traitsOfFaults } from './storm-traits.ts';
import { changeShowsWithinMs, sameOnsetMs } from './timing.ts';

/** An operator can read and answer fewer incidents than this one by one. */
const stormFaultsMin = 5;
/** Fewer faults are a storm too if they reach this many workloads, as two lost nodes may. */
const stormWorkloadsMin = 20;
/** In a smaller cluster, even a total outage opens only a few incidents. */
const stormInstancesMin = 25;

interface StormScope {
  readonly knowledge: Knowledge;
  readonly monitor: Pick<Monitor, 'events' | 'observedInventory'>;
  readonly nowMs: number;
}

/** A storm while its faults are being sorted. */
interface Gathering {
  /** Undefined for a new one. */
  readonly known: StormIncident | undefined;
  readonly tier: number;
  readonly firstOnsetMs: number;
  lastOnsetMs: number;
  readonly shared: Map<string, SharedTrait>;
  readonly faults: Set<FaultTraits>;
}

const keyOf = ({ kind, id }: SharedTrait): string => `${kind} ${id}`;
const onsetOf = ({ tracked }: FaultTraits): number => tracked.incident.openedAtMs;

/** What explains more comes first: a symptom is shared only if nothing else is. */
const traitOrder: readonly SharedTrait['kind'][] = ['node', 'dependency', 'change', 'symptom'];

/**
 * Gathers the faults that began together and share a trait into storms. It sets `stormId` on the tracked faults, and returns
 * their records and those of the storms that have changed.
 */
export function groupStorms(registry: IncidentRegistry, scope: StormScope, nextNumber: number): Incident[] {
  const { knowledge, monitor, nowMs } = scope;
  const inventory = monitor.observedInventory;
  const storms = openStorms(knowledge);
  const isTooSmall = inventory === null || inventory.instances.length < stormInstancesMin || registry.cases.size < 2;
  if (inventory === null || (storms.length === 0 && isTooSmall)) return [];
  const topology = topologyOf(inventory);
  const all = traitsOfFaults([...registry.cases.values()].filter(mayBeGrouped), monitor, topology);
  const gatherings = storms.map((storm) => gatheringOf(storm, all, knowledge));
  const loose = new Set(all.filter((one) => !gatherings.some(({ faults }) => faults.has(one))));
  for (const gathering of gatherings) absorb(gathering, loose);
  for (let next = newGathering(loose, topology); next !== null; next = newGathering(loose, topology)) {
    absorb(next, loose);
    gatherings.push(next);
  }
  let number = nextNumber;
  const left = [...loose].flatMap(({ tracked }) => assign(tracked, undefined, nowMs));
  const records = gatherings.flatMap((gathering) => {
    const id = gathering.known?.id ?? incidentIdOfNumber(number++);
    const joined = [...gathering.faults].flatMap(({ tracked }) => assign(tracked, id, nowMs));
    return [...joined, ...recordOf(gathering, id, joined, { ...scope, registry, topology })];
  });
  return [...left, ...records];
}

/** An attacker must not be able to hide in a storm, and a source that is silent says nothing about any workload. */
function mayBeGrouped({ signals, incident, quietSinceMs }: TrackedIncident): boolean {
  if (signals.size === 0 || (quietSinceMs !== null && incident.stormId === undefined)) return false;
  return !signals.values().some((signal) => intrusionIdOf(signal) !== undefined || isSourceStaleSignal(signal));
}

/** Lost telemetry and less trusted evidence form storms of their own, so that neither can hold back the page of a fault. */
const tierOf = ({ tracked }: FaultTraits): number =>
  2 * tierOfIncident(tracked.incident) + Number(isOnlyLostTelemetry(tracked.signals.values()));

/** A known storm with its open faults, without those that have turned out to have an unrelated cause. */
function gatheringOf(known: StormIncident, all: readonly FaultTraits[], knowledge: Knowledge): Gathering {
  const own = all.filter(({ tracked }) => tracked.incident.stormId === known.id);
  const onsetsMs = faultsOfStorm(knowledge, known).map(({ openedAtMs }) => openedAtMs);
  const gathering: Gathering = {
    known,
    tier: known.storm.tier,
    firstOnsetMs: known.openedAtMs,
    lastOnsetMs: Math.max(known.openedAtMs, ...onsetsMs),
    shared: new Map(known.storm.shared.map((trait) => [keyOf(trait), trait])),
    faults: new Set(own),
  };
  addCommonTraits(gathering);
  const isBeingRepaired = ({ tracked }: FaultTraits) =>
    tracked.incident.decisionIds
      .flatMap((id) => knowledge.decisions.get(id) ?? [])
      .some(({ actions, approval }) => actions.size > 0 || approval !== null);
  const isUnrelated = (fault: FaultTraits) =>
    fault.hasOwnCause && !fault.traits.some((trait) => gathering.shared.has(keyOf(trait))) && !isBeingRepaired(fault);
  // A storm keeps its last fault, so that it ends with it.
  for (const fault of own.filter(isUnrelated)) if (gathering.faults.size > 1) gathering.faults.delete(fault);
  return gathering;
}

/** The faults that have each trait, the most telling trait first. */
function byTrait(faults: Iterable<FaultTraits>): { trait: SharedTrait; faults: FaultTraits[] }[] {
  const groups = new Map<string, { trait: SharedTrait; faults: FaultTraits[] }>();
  for (const fault of faults)
    for (const trait of fault.traits) {
      const key = `${tierOf(fault)} ${keyOf(trait)}`;
      const group = groups.get(key) ?? { trait, faults: [] };
      groups.set(key, group);
      if (group.faults.at(-1) !== fault) group.faults.push(fault);
    }
  const rankOf = ({ kind }: SharedTrait) => traitOrder.indexOf(kind);
  // Faults of one workload do not depend on it. They may still share a symptom.
  const isReal = ({ trait, faults: alike }: { trait: SharedTrait; faults: FaultTraits[] }) =>
    trait.kind !== 'dependency' || alike.some(({ spreads }) => !spreads.some((own) => keyOf(own) === keyOf(trait)));
  return [...groups.values()]
    .filter(isReal)
    .sort((a, b) => rankOf(a.trait) - rankOf(b.trait) || b.faults.length - a.faults.length);
}

/** A diagnosis may come later than the storm, so what most of its faults have in common by now counts too. */
function addCommonTraits(gathering: Gathering): void {
  const countMin = Math.max(2, Math.min(stormFaultsMin, gathering.faults.size), gathering.faults.size / 2);
  for (const { trait, faults } of byTrait(gathering.faults))
    if (faults.length >= countMin) gathering.shared.set(keyOf(trait), trait);
}

/** Moves into a storm the loose faults that belong to it. */
function absorb(gathering: Gathering, loose: Set<FaultTraits>): void {
  const spreads = new Set([...gathering.faults].flatMap((fault) => fault.spreads.map(keyOf)));
  for (const fault of [...loose].sort((a, b) => onsetOf(a) - onsetOf(b))) {
    if (tierOf(fault) !== gathering.tier) continue;
    const onsetMs = onsetOf(fault);
    const isTimely =
      onsetMs >= gathering.firstOnsetMs - sameOnsetMs &&
      onsetMs <= Math.min(gathering.lastOnsetMs + sameOnsetMs, gathering.firstOnsetMs + changeShowsWithinMs);
    // The traits of a node and of a dependency have had their own test of time.
    const isShared = (trait: SharedTrait) =>
      gathering.shared.has(keyOf(trait)) && (isTimely || (trait.id !== '' && trait.kind !== 'symptom'));
    const isReached = (trait: SharedTrait) => !fault.spreads.includes(trait) && spreads.has(keyOf(trait));
    if (!fault.traits.some((trait) => isShared(trait) || isReached(trait))) continue;
    gathering.faults.add(fault);
    gathering.lastOnsetMs = Math.max(gathering.lastOnsetMs, onsetMs);
    loose.delete(fault);
  }
}

/** Takes the faults of the next storm out of the loose ones; null if they hold none. */
function newGathering(loose: Set<FaultTraits>, topology: Topology): Gathering | null {
  const isStorm = (faults: readonly FaultTraits[]) =>
    faults.length >= stormFaultsMin ||
    (faults.length > 1 &&
      new Set(faults.flatMap(({ tracked }) => affectedWorkloadsOf(tracked, topology))).size >= stormWorkloadsMin);
  for (const { trait, faults: alike } of byTrait(loose)) {
    const lastOnsetMs = Math.max(...alike.map(onsetOf));
    const faults = alike.filter((fault) => lastOnsetMs - onsetOf(fault) <= sameOnsetMs);
    if (!isStorm(faults)) continue;
    for (const fault of faults) loose.delete(fault);
    const gathering: Gathering = {
      known: undefined,
      tier: tierOf(faults[0]!),
      firstOnsetMs: Math.min(...faults.map(onsetOf)),
      lastOnsetMs,
      shared: new Map([[keyOf(trait), trait]]),
      faults: new Set(faults),
    };
    addCommonTraits(gathering);
    return gathering;
  }
  return null;
}

/** @returns the fault's record if it has changed */
function assign(tracked: TrackedIncident, stormId: IncidentId | undefined, nowMs: number): Incident[] {
  const { stormId: before, ...rest } = tracked.incident;
  if (before === stormId) return [];
  tracked.incident = { ...rest, atMs: nowMs, ...(stormId && { stormId }) };
  return [tracked.incident];
}

/** The storm's record, if its faults or their traits have changed. */
function recordOf(
  { known, shared: traits, tier, firstOnsetMs }: Gathering,
  id: IncidentId,
  joined: readonly Incident[],
  { knowledge, registry, topology, nowMs }: StormScope & { registry: IncidentRegistry; topology: Topology },
): Incident[] {
  const faults = [...new Set([...(known?.storm.faultIds ?? []), ...joined.map((fault) => fault.id)])]
    .flatMap((one) => registry.cases.get(one)?.incident ?? knowledge.incidents.get(one) ?? [])
    .filter(({ stormId }) => stormId === id);
  const isSame = joined.length === 0 && faults.length === known?.storm.faultIds.length;
  if (faults.length === 0 || (isSame && traits.size === known.storm.shared.length)) return [];
  const shared = [...traits.values()].sort((a, b) => traitOrder.indexOf(a.kind) - traitOrder.indexOf(b.kind));
  const base = known ?? { id, openedAtMs: firstOnsetMs, state: 'open' as const, decisionIds: [] };
  return [
    summarizeStorm({ ...base, storm: { ...known?.storm, shared, tier } }, faults, { knowledge, topology, nowMs }),
  ];
}
