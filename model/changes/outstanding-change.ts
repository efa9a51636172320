import type { ChangeClass } from '../actions/lasting-change.ts';
import { type ActionSpec, actionEntryOf } from '../actions.ts';
import type { DecisionId, EntityRef, IncidentId } from '../entity.ts';
import type { CauseKind } from '../incident.ts';
import type { PlanKind } from '../plans/plan-kind.ts';
import type { Statement } from '../statement.ts';
import type { FieldSource } from './field-source.ts';

/** Who or what ends an outstanding change. `plan` is the running plan that made it. */
export type ChangeEnding = 'give-back' | 'approval' | 'operator' | 'expiry' | 'plan' | 'capacity' | 'patching';

/** What a control record says about one outstanding change. */
export interface ChangeNote {
  readonly key: string;
  readonly endsBy?: ChangeEnding;
  /** What is in force, if the engine granted less than the agent asked for. */
  readonly spec?: ActionSpec;
}

/** A change of the agent's that goes beyond what the owner declared (docs/adr/0004). */
export interface OutstandingChange {
  readonly key: string;
  readonly class: ChangeClass;
  /** The latest action that set it. */
  readonly spec: ActionSpec;
  /** The action that restores what the owner declared; null if there is none. */
  readonly restore: ActionSpec | null;
  /** Set if the change also ends once this source has it. */
  readonly source?: FieldSource;
  readonly sinceMs: number;
  readonly changedAtMs: number;
  /** The decisions that made it, changed it or tried to give it back, oldest first. */
  readonly decisionIds: readonly DecisionId[];
  readonly incidentId: IncidentId;
  readonly planKind: PlanKind;
  readonly cause: { readonly kind: CauseKind; readonly entity: EntityRef };
  /** When the remediation that made it could be repeated. */
  readonly cooledDownAtMs: number;
  /** A release without the ledger made it, so an operator may have come to rely on it. */
  readonly predatesLedger: boolean;
  /** How often in a row giving it back has failed, or the fault has returned afterwards. */
  readonly setbacks: number;
  /** When a part of it was last given back; null if it was added to since. */
  readonly givenBackAtMs: number | null;
  /** When an operator asked to give it back, and the last decision that existed then. */
  readonly requested?: { readonly atMs: number; readonly after: DecisionId };
  readonly review?: { readonly atMs: number; readonly endsBy: ChangeEnding; readonly why: Statement };
  readonly remindedAtMs?: number;
  /** An ended change is remembered for the back-off. */
  readonly endedAtMs: number | null;
}

export const lastingChangeOf = ({ name }: Pick<ActionSpec, 'name'>) => actionEntryOf(name).leaves;
