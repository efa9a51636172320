import type { ChangeNote, OutstandingChange } from '../../model/changes/outstanding-change.ts';
import type { DecisionId } from '../../model/entity.ts';
import { type ControlRecord, createControlRecord } from '../../model/record.ts';
import type { Statement } from '../../model/statement.ts';
import type { CapacityState } from '../capacity/plan-capacity.ts';
import type { Knowledge } from '../knowledge/knowledge.ts';
import type { Topology } from '../monitor/topology.ts';
import type { AgentStateForPlanner } from '../plan/planner-scope.ts';
import type { TwinRequest } from '../plan/rehearsal/twin-requests.ts';

/** What this process has observed of one outstanding change. After a restart, the quiet period starts again. */
export interface ChangeWatch {
  quietSinceMs: number;
  listedAtMs: number;
  /** When the inventory last showed the change, or could not say. */
  inForceAtMs: number;
  /** Rehearsals in a row that predicted a loss, and when the next one may run. */
  refusals: number;
  retryAtMs: number;
  rehearsal: TwinRequest | null;
}

export interface GiveBackState {
  reviewedAtMs: number;
  readonly watches: Map<string, ChangeWatch>;
  /** The decisions that wait for an approval, or have one and wait for the guard. */
  readonly asking: Set<DecisionId>;
  /** The open decisions that end a block early. */
  lifting: ReadonlySet<DecisionId>;
}

export function createGiveBackState({ decisions }: Knowledge): GiveBackState {
  const asking = decisions.values().filter(({ plan, outcome }) => plan.kind === 'give-back' && outcome === null);
  return {
    reviewedAtMs: Number.NEGATIVE_INFINITY,
    watches: new Map(),
    lifting: new Set(),
    asking: new Set(asking.map(({ id }) => id)),
  };
}

export interface AgentStateForGiveBack extends AgentStateForPlanner {
  readonly capacity: CapacityState;
  readonly giveBack: GiveBackState;
}

export interface GiveBackContext {
  readonly agent: AgentStateForGiveBack;
  readonly topology: Topology;
  readonly nowMs: number;
}

export function changeControlRecord(
  event: ControlRecord['event'],
  { key, spec, decisionIds }: OutstandingChange,
  nowMs: number,
  why: Statement,
  note: Omit<ChangeNote, 'key'> = {},
): ControlRecord {
  const about = { entity: spec.target, decisionId: decisionIds[0]!, change: { key, ...note } };
  return { ...createControlRecord(event, nowMs, why), ...about };
}
