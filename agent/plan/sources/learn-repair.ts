import { isCustomAction } from '../../../model/actions.ts';
import type { Incident } from '../../../model/incident.ts';
import type { Instance, Workload } from '../../../model/inventory.ts';
import { isPageOnlyPlan, type Plan } from '../../../model/plan.ts';
import { chooserOf } from '../../../model/plans/chooser.ts';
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
import { lastDecision } from '../../knowledge/blocks.ts';
import { isObserved, isResponseTo } from '../../knowledge/incident-attempts.ts';
import type { Decision } from '../../knowledge/knowledge-types.ts';
import { type Topology, topologyOf } from '../../monitor/topology.ts';
import { conditionFacts, type PlaybookConditionFacts } from '../conditions/condition-facts.ts';
import { choiceOf } from '../menu/choices.ts';
import { type Fault, faultOf } from '../moves/fault.ts';
import { isCulprit, membersOf, workloadsBehind } from '../moves/workload-facts.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import type { IncidentPlanning, RepairWatch, WorkloadSize } from '../planner-state.ts';
import { limitOf } from '../playbooks/limited-container.ts';
import { changesUndoneBy } from './draft-choice.ts';
import { editOf, signatureOf } from './precedents.ts';

/* Learns the move that ended an incident, whether an operator made it or the model chose it. */

const watchEveryMs = 5_000;
const keysMax = 50;

function sizeOf(facts: PlaybookConditionFacts, topology: Topology, { id, desired, version }: Workload): WorkloadSize {
  const members = membersOf({ topology }, id);
  const wasRunning = members.length === desired && members.every(({ state }) => state === 'running');
  return { scale: desired, cpu: limitOf(facts, id, 'cpu'), memory: limitOf(facts, id, 'memory'), version, wasRunning };
}

/** The workloads that have an edge to a fault, directly or not, or share a volume with it. */
function relatedTo({ analysis }: AgentStateForPlanner, topology: Topology, hurtIds: readonly string[]) {
  const graph = analysis.context?.topology ?? topology;
  const sharers = hurtIds.flatMap((id) => volumeSharersOf(topology, id));
  return withAllCallees(graph, [...withAllCallers(graph, hurtIds), ...sharers]);
}

/** Those of a fault's namespaces. So much changes in a storm that only a related workload can be credited with a repair. */
function workloadsToWatch(
  agent: AgentStateForPlanner,
  { stormId }: Incident,
  topology: Topology,
  hurtIds: readonly string[],
): Workload[] {
  if (stormId !== undefined)
    return [...relatedTo(agent, topology, hurtIds)].flatMap((id) => topology.workloads.get(id) ?? []);
  const namespaces = new Set(hurtIds.map(namespaceOf));
  return topology.inventory.workloads.filter(({ id }) => namespaces.has(namespaceOf(id)));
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
    const near = workloadsToWatch(agent, incident, topology, hurtIds);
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

/** The record of the move that ended an incident; null if there is nothing to learn. */
export function repairToLearn(
  agent: AgentStateForPlanner,
  incident: Incident,
  watch: RepairWatch,
  nowMs: number,
): ManualRepair | null {
  const found = countedMoveOf(agent, incident, watch) ?? moveByHandOf(agent, incident, watch, nowMs);
  if (found === null) return null;
  const seenBefore = (keys: ReadonlyMap<string, number>) =>
    [...keys].flatMap(([key, atMs]) => (atMs <= found.changedAtMs ? key : []));
  const signature = { symptoms: seenBefore(watch.symptoms), causes: seenBefore(watch.causes) };
  return { type: 'repair', incidentId: incident.id, atMs: nowMs, ...found, ...signature };
}

type FoundMove = Pick<ManualRepair, 'changedAtMs' | 'move' | 'isModelsChoice'>;

/** The general move with which the model ended an incident, if counted work has confirmed that. It then needs no model again. */
function countedMoveOf(
  { knowledge, monitor }: AgentStateForPlanner,
  incident: Incident,
  watch: RepairWatch,
): FoundMove | null {
  const decision = lastDecision(knowledge, incident);
  if (decision === null || chooserOf(decision.plan) !== 'model-move' || monitor.inventory === null) return null;
  const { plan, outcome, intendedAtMs } = decision;
  const move = moveOf(plan, topologyOf(monitor.inventory));
  if (outcome?.result !== 'succeeded' || outcome.verifiedBy !== 'work' || move === null) return null;
  const [changedAtMs = plan.atMs] = intendedAtMs.values();
  // An agent that was restarted since then has not seen whether the recovery followed promptly.
  return watch.sinceMs > changedAtMs ? null : { changedAtMs, move, isModelsChoice: true };
}

/** Another replica may fail the next time, so a restart is remembered for the whole workload. */
function moveOf(plan: Plan, topology: Topology): ManualRepair['move'] | null {
  const { action: kind, target, value } = choiceOf(plan, topology);
  if (kind === 'undo') {
    const [change, ...others] = changesUndoneBy({ topology }, value);
    return change && others.length === 0 ? { kind, entity: change.entity, edit: editOf(change) } : null;
  }
  const [workloadId] = target === null ? [] : servicesBehind(topology, target);
  if (workloadId === undefined) return null;
  if (kind === 'restart') return { kind, workloadId };
  if (kind === 'custom') return customMoveOf(plan, workloadId);
  return kind === 'scale' || kind === 'cpu' || kind === 'memory' ? { kind, workloadId, to: Number(value) } : null;
}

/** A printed id or a free value belongs to one occasion, so only a repair with listed values is remembered. */
function customMoveOf({ steps }: Plan, workloadId: string): ManualRepair['move'] | null {
  const action = steps.map((step) => step.action).find(isCustomAction);
  // Other faults have the same symptoms, so only the model may choose a kept repair again.
  if (action === undefined || action.definition.repair?.keptFrom !== undefined) return null;
  const { name, definition, params } = action;
  if (Object.keys(definition.params).length === 0) return { kind: 'custom', workloadId, name };
  const isListed = Object.values(definition.params).every((one) => 'oneOf' in one || one.default !== undefined);
  return isListed ? { kind: 'custom', workloadId, name, values: params.values } : null;
}

/**
 * The one change before a recovery, if it was not the agent's. Several teach nothing. One without an edge to the fault
 * counts only if nothing else changed, and the harm ended as soon as the rates could show it.
 */
function moveByHandOf(
  agent: AgentStateForPlanner,
  incident: Incident,
  watch: RepairWatch,
  nowMs: number,
): FoundMove | null {
  const { monitor, analysis, knowledge } = agent;
  const facts = conditionFacts({ monitor, analysis, holds: [], nowMs });
  const { topology } = facts;
  if (topology === null || incident.resolution !== 'recovered') return null;
  const acted = [...knowledge.decisions.values()].filter(
    ({ plan, actions, outcome }) =>
      actions.size > 0 && !isPageOnlyPlan(plan) && (outcome?.atMs ?? nowMs) >= watch.sinceMs,
  );
  const related = relatedTo(agent, topology, [...watch.hurtIds]);
  const all = interventionsOf({ agent, watch, facts, topology, acted }).filter(({ atMs }) => atMs > watch.sinceMs);
  const timely = all
    .filter(({ atMs }) => isResponseTo(incident, atMs))
    .filter(({ atMs }) => watch.hurtAtMs - atMs < aftermathMs && atMs <= watch.hurtAtMs + 2 * watchEveryMs);
  const isAlone =
    incident.stormId === undefined &&
    all.length === 1 &&
    !acted.some(({ plan, outcome }) => plan.incidentId === incident.id && !outcome);
  const [last, ...others] = timely.filter(
    ({ atMs, workloadIds }) =>
      workloadIds.some((id) => related.has(id)) || (isAlone && watch.hurtAtMs - atMs < settlesMs),
  );
  if (!last?.move || others.length > 0) return null;
  const mayHaveCured = ({ plan, actions, outcome }: Decision) =>
    (plan.incidentId === incident.id || plan.blastRadius.workloads.some((id) => related.has(id))) &&
    (outcome?.result === 'succeeded' || actions.values().some(({ atMs }) => atMs >= last.atMs));
  return acted.some(mayHaveCured) ? null : { changedAtMs: last.atMs, move: last.move };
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
