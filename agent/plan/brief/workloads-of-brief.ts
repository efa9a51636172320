import { infrastructureName } from '../../../model/cluster/infrastructure.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import { isInstanceReady } from '../../../model/inventory.ts';
import { hourMs, minuteMs } from '../../../model/time.ts';
import {
  calleesOf,
  callersOf,
  namespaceOf,
  volumeSharersOf,
  workloadRef,
} from '../../analyze/services/service-graph.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { type Topology, topologyOf } from '../../monitor/topology.ts';
import type { BriefSources } from './sources.ts';
import { signalsOf, workloadsConcernedBy } from './subjects.ts';

const workloadsMax = 15;

/** How much each tie to the incident counts. A dependency counts less with each step between it and the symptoms. */
const ties = { own: 100, dependency: 50, caller: 30, neighbour: 20, application: 6, namespace: 3 };
/** What a workload's own state adds to its tie. A change counts less the further it is from the incident's start. */
const signs = { holder: 80, change: 60, symptom: 40 };
/** In a large incident, its own workloads leave this much room for others, among which the cause may be. */
const othersMin = 7;

/**
 * The workloads that a brief describes, the most relevant first. A small application is described whole, whatever the
 * rules suspect. Without an incident, the brief is about whatever is unhealthy.
 */
export function workloadsOfBrief(
  agent: BriefSources,
  incident: Incident | null,
  nowMs: number,
  mayRead: (entity: EntityRef) => boolean,
): readonly string[] {
  const inventory = agent.monitor.observedInventory;
  if (inventory === null) return [];
  const topology = topologyOf(inventory);
  const unhealthy = unhealthyWorkloads(agent, topology);
  const own = incident === null ? [...unhealthy] : workloadsOfIncident(agent, topology, incident);
  return relevantWorkloads(agent, own, incident?.openedAtMs ?? nowMs, mayRead);
}

/**
 * The same for a fault that is known by its workloads.
 * @param own the workloads that show the fault; if there are none, any workload may be relevant
 */
export function relevantWorkloads(
  agent: BriefSources,
  own: readonly string[],
  sinceMs: number,
  mayRead: (entity: EntityRef) => boolean,
): string[] {
  const inventory = agent.monitor.observedInventory;
  if (inventory === null) return [];
  const topology = topologyOf(inventory);
  const scores = tiesTo(agent, topology, own);
  const add = (id: string, score: number) => scores.has(id) && scores.set(id, (scores.get(id) ?? 0) + score);
  for (const id of unhealthyWorkloads(agent, topology)) add(id, signs.symptom);
  for (const [id, distanceMs] of changedWorkloads(agent, topology, sinceMs))
    add(id, signs.change / (1 + distanceMs / (10 * minuteMs)));
  for (const id of holders(agent, topology, scores)) scores.set(id, (scores.get(id) ?? 0) + signs.holder);
  const ranked = [...scores]
    .filter(([id]) => topology.workloads.has(id))
    .map(([id, score]) => ({ id, score: infrastructureName.test(id) && score < ties.own ? score / 20 : score }))
    .sort((a, b) => b.score - a.score || (a.id < b.id ? -1 : 1))
    .map(({ id }) => id)
    .filter((id) => mayRead(workloadRef(id)));
  const isOwn = new Set(own);
  const others = ranked.filter((id) => !isOwn.has(id) && (scores.get(id) ?? 0) >= ties.dependency).slice(0, othersMin);
  const kept = new Set([...new Set([...others, ...ranked])].slice(0, workloadsMax));
  return ranked.filter((id) => kept.has(id));
}

/** A deleted workload is not among those of a brief, but it still belongs to the application of one of them. */
export const isDeletedPeer = (
  { monitor, topology }: Pick<BriefSources, 'monitor'> & { readonly topology: Topology },
  workloadIds: readonly string[],
  id: string,
): boolean =>
  !topology.workloads.has(id) && workloadIds.some((own) => applicationOf(monitor, own) === applicationOf(monitor, id));

function workloadsOfIncident(agent: BriefSources, topology: Topology, incident: Incident): string[] {
  const signals = signalsOf(agent, incident);
  const entities = [
    incident.entity,
    ...(agent.knowledge.diagnoses.get(incident.id)?.causes.map(({ entity }) => entity) ?? []),
    ...signals.flatMap(({ entity, condition }) => [entity, ...(condition?.explains ?? [])]),
  ];
  const ids = entities.flatMap((entity) => workloadsConcernedBy(topology, entity));
  return [...new Set([...ids, ...(incident.workloadIds ?? [])])];
}

function unhealthyWorkloads({ knowledge }: BriefSources, topology: Topology): Set<string> {
  const { instances, conditions = [] } = topology.inventory;
  const found = [...knowledge.signals.values().filter(({ severity }) => severity !== 'info'), ...conditions];
  return new Set([
    ...instances.flatMap((one) => (isInstanceReady(one) || one.unreadyByDesign ? [] : one.workloadId)),
    ...found.flatMap(({ entity }) => (entity.kind === 'node' ? [] : workloadsConcernedBy(topology, entity))),
  ]);
}

/** Each workload that is tied to these, with the strength of its closest tie. */
function tiesTo({ monitor }: BriefSources, topology: Topology, own: readonly string[]): Map<string, number> {
  const scores = new Map<string, number>();
  const tie = (ids: Iterable<string>, score: number) => {
    for (const id of ids) scores.set(id, Math.max(score, scores.get(id) ?? 0));
  };
  tie(own, ties.own);
  const depths = new Map(own.map((id) => [id, 0]));
  for (const [id, depth] of depths)
    for (const callee of calleesOf(topology, id)) if (!depths.has(callee)) depths.set(callee, depth + 1);
  for (const [id, depth] of depths) {
    tie([id], Math.max(ties.neighbour, ties.dependency - 5 * depth));
    // Another client of a store may hold its locks or connections, or be the consumer of what is put there.
    const callers = callersOf(topology, id);
    tie(callers, depth === 0 ? ties.caller : ties.neighbour / (1 + Math.log10(callers.length || 1)));
    if (depth <= 1) tie(volumeSharersOf(topology, id), ties.neighbour);
  }
  const applications = new Set(own.map((id) => applicationOf(monitor, id)));
  const namespaces = new Set(own.map(namespaceOf).filter(Boolean));
  for (const { id } of topology.inventory.workloads) {
    if (own.length === 0 || applications.has(applicationOf(monitor, id))) tie([id], ties.application);
    else if (namespaces.has(namespaceOf(id))) tie([id], ties.namespace);
  }
  return scores;
}

/** For each workload that was changed in the hour before a time or since, how close to that time. */
function changedWorkloads(agent: BriefSources, topology: Topology, sinceMs: number): Map<string, number> {
  const distances = new Map<string, number>();
  const note = (atMs: number, idsOf: () => readonly string[]) => {
    for (const id of atMs < sinceMs - hourMs ? [] : idsOf())
      distances.set(id, Math.min(Math.abs(atMs - sinceMs), distances.get(id) ?? Infinity));
  };
  for (const { atMs, workloadIds, traits } of topology.inventory.recordedChanges ?? [])
    if (!traits.includes('cosmetic')) note(atMs, () => workloadIds);
  for (const { atMs, entity } of agent.knowledge.changesMade.values())
    note(atMs, () => workloadsConcernedBy(topology, entity));
  return distances;
}

/** The workloads that an inspection found holding the locks or the connections of one that is tied to the incident. */
function holders({ monitor }: BriefSources, { instances }: Topology, tied: ReadonlyMap<string, number>) {
  const workloadOf = (instanceId = '') => instances.get(instanceId)?.workloadId;
  const looks = [...monitor.looks.latest.values()].filter(({ entity }) => tied.has(workloadOf(entity.id) ?? ''));
  return new Set(looks.flatMap(({ findings }) => findings.flatMap(({ holderId }) => workloadOf(holderId) ?? [])));
}
