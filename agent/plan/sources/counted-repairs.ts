import { isCustomAction } from '../../../model/actions.ts';
import type { Incident } from '../../../model/incident.ts';
import type { Plan } from '../../../model/plan.ts';
import { chooserOf } from '../../../model/plans/chooser.ts';
import type { ManualRepair } from '../../../model/plans/moves.ts';
import { servicesBehind } from '../../analyze/services/service-graph.ts';
import { lastDecision } from '../../knowledge/blocks.ts';
import { type Topology, topologyOf } from '../../monitor/topology.ts';
import { choiceOf } from '../menu/choices.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import type { RepairWatch } from '../planner-state.ts';
import { changesUndoneBy } from './draft-choice.ts';
import { editOf } from './precedents.ts';

/** The general move with which the model ended an incident, if counted work has confirmed that. It then needs no model again. */
export function countedRepairOf(
  { knowledge, monitor }: AgentStateForPlanner,
  incident: Incident,
  watch: RepairWatch,
  nowMs: number,
): ManualRepair | null {
  const decision = lastDecision(knowledge, incident);
  if (decision === null || chooserOf(decision.plan) !== 'model-move' || monitor.inventory === null) return null;
  const { plan, outcome, intendedAtMs } = decision;
  const move = moveOf(plan, topologyOf(monitor.inventory));
  if (outcome?.result !== 'succeeded' || outcome.verifiedBy !== 'work' || move === null) return null;
  const [changedAtMs = plan.atMs] = intendedAtMs.values();
  // An agent that was restarted since then has not seen whether the recovery followed promptly.
  if (watch.sinceMs > changedAtMs) return null;
  const seenBefore = (keys: ReadonlyMap<string, number>) =>
    [...keys].flatMap(([key, atMs]) => (atMs <= changedAtMs ? key : []));
  return {
    type: 'repair',
    incidentId: incident.id,
    atMs: nowMs,
    changedAtMs,
    move,
    isModelsChoice: true,
    symptoms: seenBefore(watch.symptoms),
    causes: seenBefore(watch.causes),
  };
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
  if (action === undefined) return null;
  const { name, definition, params } = action;
  if (Object.keys(definition.params).length === 0) return { kind: 'custom', workloadId, name };
  const isListed = Object.values(definition.params).every((one) => 'oneOf' in one || one.default !== undefined);
  return isListed ? { kind: 'custom', workloadId, name, values: params.values } : null;
}
