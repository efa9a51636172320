import type { Incident } from '../../../model/incident.ts';
import type { Instance, Workload } from '../../../model/inventory.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import type { ManualRepair } from '../../../model/plans/moves.ts';
import { aftermathMs } from '../../analyze/diagnose/rank-changes.ts';
import { settlesMs } from '../../analyze/services/repair-aftermath.ts';
import {
  namespaceOf,
  servicesBehind,
  volumeSharersOf,
  withAllCallees,
  withAllCallers,
} from '../../analyze/services/service-graph.ts';
import { isObserved, isResponseTo } from '../../knowledge/incident-attempts.ts';
import type { Decision } from '../../knowledge/knowledge-types.ts';
import type { Topology } from '../../monitor/topology.ts';
import { conditionFacts, type PlaybookConditionFacts } from '../conditions/condition-facts.ts';
import { type Fault, faultOf } from '../moves/fault.ts';
import { isCulprit, membersOf, workloadsBehind } from '../moves/workload-facts.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import type { IncidentPlanning, RepairWatch, WorkloadSize } from '../planner-state.ts';
import { limitOf } from '../playbooks/limited-container.ts';
import { editOf, signatureOf } from './precedents.ts';

const watchEveryMs = 5_000;
const keysMax = 50;

function sizeOf(facts: PlaybookConditionFacts, topology: Topology, { id, desired, version }: Workload): WorkloadSize {
  const members = membersOf({ topology }, id);
  const wasRunning = members.length === desired && members.every(({ state }) => state === 'running');
  return { scale: desired, cpu: limitOf(facts, id, 'cpu'), memory: limitOf(facts, id, 'memory'), version, wasRunning };
}

/** Notes an open incident's symptoms, and how its namespaces looked before anybody intervened. */
export function watchForRepair(
  agent: AgentStateForPlanner,
  incident: Incident,
  planning: IncidentPlanning,
  nowMs: number,
): void {
  if (Math.abs(nowMs - (planning.watch?.hurtAtMs ?? 0)) < watchEveryMs) return;
  const fault = faultOf(agent, incident, nowMs);
  if (fault === null) return;
  const { topology, facts, cause } = fault;
  const hurtIds = [...fault.symptoms, ...(cause ? [cause] : [])].flatMap((found) => workloadsBehind(fault, found));
  if (hurtIds.length === 0 || (cause && ['node', 'zone'].includes(cause.entity.kind))) return;
  if (planning.watch === null) {
    const namespaces = new Set(hurtIds.map(namespaceOf));
    const near = topology.inventory.workloads.filter(({ id }) => namespaces.has(namespaceOf(id)));
    const before = new Map(near.map((workload) => [workload.id, sizeOf(facts, topology, workload)]));
    planning.watch = {
      sinceMs: nowMs,
      hurtAtMs: nowMs,
      hurtIds: new Set(),
      culpritIds: new Set(),
      before,
      symptoms: new Map(),
      causes: new Map(),
    };
  }
  const { watch } = planning;
  watch.hurtAtMs = nowMs;
  for (const id of hurtIds) watch.hurtIds.add(id);
  noteStops(fault, watch);
  const signature = signatureOf(fault);
  for (const part of ['symptoms', 'causes'] as const)
    for (const key of signature[part])
      if (watch[part].size < keysMax && !watch[part].has(key)) watch[part].set(key, nowMs);
}

/** Stopping a workload that was not at fault is an outage of its own, so starting it again repairs only that. */
function noteStops(fault: Fault, { before, culpritIds }: RepairWatch): void {
  const isStopped = ({ state }: Instance) => state === 'stopped';
  // A restart is seen as a stop for a moment.
  const hasLasted = ({ exits }: Instance) => fault.nowMs - (exits.at(-1)?.atMs ?? 0) > watchEveryMs;
  for (const [id, size] of before) {
    const stopped = membersOf(fault, id).filter(isStopped);
    if (stopped.length === 0 && isCulprit(fault, id)) culpritIds.add(id);
    if (stopped.some(hasLasted) && !culpritIds.has(id)) before.set(id, { ...size, wasRunning: false });
  }
}

interface Intervention {
  readonly atMs: number;
  readonly workloadIds: readonly string[];
  /** Null if the agent cannot repeat it, as with a new release. */
  readonly move: ManualRepair['move'] | null;
}

interface Ended {
  readonly agent: AgentStateForPlanner;
  readonly watch: RepairWatch;
  readonly facts: PlaybookConditionFacts;
  readonly topology: Topology;
  /** What the agent did meanwhile, for any incident. */
  readonly acted: readonly Decision[];
}

/**
 * The one change before a recovery, if it was not the agent's. Several teach nothing. One without an edge to the fault
 * counts only if nothing else changed, and the harm ended as soon as the rates could show it.
 */
export function repairToLearn(
  agent: AgentStateForPlanner,
  incident: Incident,
  watch: RepairWatch,
  nowMs: number,
): ManualRepair | null {
  const { monitor, analysis, knowledge } = agent;
  const facts = conditionFacts({ monitor, analysis, holds: [], nowMs });
  const { topology } = facts;
  if (topology === null || incident.resolution !== 'recovered') return null;
  const acted = [...knowledge.decisions.values()].filter(
    ({ plan, actions, outcome }) =>
      actions.size > 0 && !isPageOnlyPlan(plan) && (outcome?.atMs ?? nowMs) >= watch.sinceMs,
  );
  const graph = analysis.context?.topology ?? topology;
  const sharers = [...watch.hurtIds].flatMap((id) => volumeSharersOf(topology, id));
  const related = withAllCallees(graph, [...withAllCallers(graph, [...watch.hurtIds]), ...sharers]);
  const all = interventionsOf({ agent, watch, facts, topology, acted }).filter(({ atMs }) => atMs > watch.sinceMs);
  const timely = all
    .filter(({ atMs }) => isResponseTo(incident, atMs))
    .filter(({ atMs }) => watch.hurtAtMs - atMs < aftermathMs && atMs <= watch.hurtAtMs + 2 * watchEveryMs);
  const isAlone = all.length === 1 && !acted.some(({ plan, outcome }) => plan.incidentId === incident.id && !outcome);
  const [last, ...others] = timely.filter(
    ({ atMs, workloadIds }) =>
      workloadIds.some((id) => related.has(id)) || (isAlone && watch.hurtAtMs - atMs < settlesMs),
  );
  if (!last?.move || others.length > 0) return null;
  const mayHaveCured = ({ plan, actions, outcome }: Decision) =>
    (plan.incidentId === incident.id || plan.blastRadius.workloads.some((id) => related.has(id))) &&
    (outcome?.result === 'succeeded' || actions.values().some(({ atMs }) => atMs >= last.atMs));
  if (acted.some(mayHaveCured)) return null;
  const seenBefore = (keys: ReadonlyMap<string, number>) =>
    [...keys].flatMap(([key, atMs]) => (atMs <= last.atMs ? key : []));
  return {
    type: 'repair',
    incidentId: incident.id,
    atMs: nowMs,
    changedAtMs: last.atMs,
    move: last.move,
    symptoms: seenBefore(watch.symptoms),
    causes: seenBefore(watch.causes),
  };
}

function interventionsOf(ended: Ended): Intervention[] {
  const { watch, topology } = ended;
  const undos = (topology.inventory.recordedChanges ?? []).flatMap((change): Intervention[] => {
    const { entity, workloadIds, atMs, triedAtMs, ended: end } = change;
    const isByHand =
      end?.how === 'taken-back' && triedAtMs === undefined && atMs < watch.sinceMs && end.atMs > watch.sinceMs;
    return isByHand && !change.traits.includes('takes-back')
      ? [{ atMs: end.atMs, workloadIds, move: { kind: 'undo', entity, edit: editOf(change) } }]
      : [];
  });
  const others = [...watch.before].filter(([id]) => !undos.some(({ workloadIds }) => workloadIds.includes(id)));
  return [...undos, ...others.flatMap(([id, before]) => interventionOn(ended, id, before))];
}

function interventionOn(
  { agent, watch, facts, topology, acted }: Ended,
  workloadId: string,
  before: WorkloadSize,
): Intervention[] {
  const workload = topology.workloads.get(workloadId);
  if (workload === undefined) return [];
  const now = sizeOf(facts, topology, workload);
  // No engine reports who deleted a pod. An engine's own restart raises the count.
  const starts = membersOf({ topology }, workloadId).flatMap(
    ({ restarts, startedAtMs }) => (restarts === 0 && startedAtMs) || [],
  );
  const raised = (['memory', 'cpu', 'scale'] as const).find((size) => before[size] > 0 && now[size] > before[size]);
  if (raised === undefined && Math.max(...starts) <= watch.sinceMs) return [];
  const reportedMs = [...agent.knowledge.changesMade.values()]
    .filter((change) => change.atMs > watch.sinceMs && isObserved(change) && change.id.startsWith('seen '))
    .flatMap(({ entity, atMs }) => (servicesBehind(topology, entity).includes(workloadId) ? atMs : []));
  const isOwn = acted.some(
    ({ plan }) => plan.blastRadius.workloads.includes(workloadId) || `workload/${workloadId}` in plan.footprint.targets,
  );
  if (reportedMs.length === 0 && (isOwn || !before.wasRunning)) return [];
  const about = { atMs: Math.max(...(reportedMs.length > 0 ? reportedMs : starts)), workloadIds: [workloadId] };
  if (raised === 'scale' && workload.autoscaler) return [{ ...about, move: null }];
  if (raised !== undefined) return [{ ...about, move: { kind: raised, workloadId, to: now[raised] } }];
  const wasEdited =
    topology.inventory.recordedChanges?.some(
      ({ atMs, workloadIds, traits, isOwn }) =>
        atMs > watch.sinceMs && workloadIds.includes(workloadId) && !isOwn && !traits.includes('cosmetic'),
    ) ?? now.version !== before.version;
  return [{ ...about, move: wasEdited || !before.wasRunning ? null : { kind: 'restart', workloadId } }];
}
