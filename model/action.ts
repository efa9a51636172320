import type { ActionSpec } from './actions.ts';
import type { LaunchCause } from './capacity/node-group.ts';
import type { Throughput } from './capacity/throughput.ts';
import type { FieldSource } from './changes/field-source.ts';
import type { RollbackChange } from './changes/rollback-change.ts';
import type { ActionId, DecisionId, EntityKey, IncidentId } from './entity.ts';
import type { ExperimentState } from './plans/experiment-state.ts';
import type { ExpectedMove } from './plans/state-after.ts';
import type { WorkBefore } from './plans/work-before.ts';
import type { Statement } from './statement.ts';

/**
 * The states of an action. It starts as `intended` (journalled, about to be sent) and becomes one of:
 * - `answered`: it took effect, but only partly if `ok` is false.
 * - `refused`: nothing changed.
 * - `unknown`: there was no clear response. The agent then asks the engine, and updates the state.
 */
export const actionStates = ['intended', 'answered', 'refused', 'unknown'] as const;
export type ActionState = (typeof actionStates)[number];

/** One call that changes the cluster. It is durably journalled before the request is sent. */
export interface Action {
  readonly type: 'action';
  readonly id: ActionId;
  readonly decisionId: DecisionId;
  readonly incidentId: IncidentId;
  readonly atMs: number;
  readonly stepId: string;
  /** `finish` completes a step that stopped halfway. */
  readonly purpose: 'apply' | 'finish' | 'undo';
  readonly spec: ActionSpec;
  /** The integration that executes the action; null if none supports it. Absent in older journals. */
  readonly integration?: string | null | undefined;
  /** Maps the agent's entity keys to the integration's own ids. Absent if they are the same. */
  readonly knownAs?: Readonly<Record<EntityKey, string>> | undefined;
  readonly undo: ActionSpec | null;
  readonly state: ActionState;
  /** The lease epoch in which the action was issued. It serves as a fencing token. */
  readonly epoch: number;
  /**
   * The version of the target's spec when the agent last read it. An engine that tracks such versions must refuse the
   * action if it has changed.
   */
  readonly generation: string | null;
  /**
   * When the target's process had started, by the engine's clock, as read before the action. Used to check later
   * whether a restart happened. Null if no process was running; absent in older journals.
   */
  readonly startedAtMs?: number | null | undefined;
  /** The guard's bound on the instances that a rollout may have unavailable; absent if its own strategy will do. */
  readonly unavailableMax?: number;
  /** What the action evicts. It is journalled so that a restarted agent can still verify the move. */
  readonly moves?: readonly ExpectedMove[];
  /** What the target got done before a scale-out, which has to improve on it. */
  readonly throughput?: Throughput;
  readonly experiment?: ExperimentState;
  /** Only on a plan's first call. */
  readonly workBefore?: readonly WorkBefore[];
  /** This undo takes back a plan that made the work worse. */
  readonly isWorse?: true;
  /** For an action with a lasting effect: whether the cluster already showed that effect. Absent in older journals. */
  readonly wasInForce?: boolean;
  /** The chart or manifest from which the action makes its target drift. */
  readonly source?: FieldSource;
  /** For a rollback or a revert, the change that it takes back. */
  readonly reverses?: Pick<RollbackChange, 'fields' | 'redoCommand'>;
  /** The call did a part of its step, and the next call goes on from there. */
  readonly resumable?: true;
  readonly ok: boolean | null;
  /** Why a provider could not deliver a node. */
  readonly launchCause?: LaunchCause | undefined;
  /** The engine's answer or the reason for refusing, in one line. */
  readonly detail: Statement | null;
  /** The lines that an `evidence.*` action collected or an owner's action printed, truncated and redacted. */
  readonly evidence?: { readonly text: readonly string[] };
}
