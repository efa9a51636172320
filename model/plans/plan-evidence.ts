import { isCustomActionName } from '../actions/custom-action.ts';
import type { ActionName } from '../actions.ts';
import { phrase } from '../messages/language.ts';
import { hasTemplate, type Statement } from '../statement.ts';

/** What the guard can prove about a fault by itself, and the move that each kind of evidence speaks for. */
export const provableMoves = {
  crash: phrase('start what crashed'),
  hang: phrase('restart what hangs'),
  regression: phrase('undo a harmful change'),
  saturation: phrase('add replicas or memory'),
} as const;
export type ProvableKind = keyof typeof provableMoves;
export const provableKinds = Object.keys(provableMoves) as ProvableKind[];

/** What lets a plan run unattended: a proof of its fault, or the conditions of a bounded trial, which needs no proof. */
export type GrantKind = ProvableKind | 'trial';
export const grantKinds: readonly GrantKind[] = [...provableKinds, 'trial'];

/** A condition answers yes, no or not observed. Only yes permits. */
export interface EvidenceCondition {
  readonly name: string;
  /** Whether the answer is yes. */
  readonly holds: boolean;
  /** Set if the condition does not hold because the agent has not seen enough to say yes or no. */
  readonly isUnobserved?: true;
  /** The measurement. */
  readonly why: Statement;
  /** The warning for an approver, if the measurement shows that the plan could do harm. A mere lack of proof has none. */
  readonly danger?: Statement;
}

/** The conditions of the one kind of evidence that could speak for a plan. */
export interface PlanEvidence {
  readonly kind: GrantKind;
  /** The conditions are those of prevention. It runs under the rule that would grant the same plan as a trial later. */
  readonly isPrevention?: true;
  readonly workloadIds: readonly string[];
  readonly conditions: readonly EvidenceCondition[];
  /** Digests of the versions and values that the plan takes away, to know them if they are deployed again. */
  readonly undoneStates?: readonly string[];
}

/** What the guard has seen, and must still know after a restart of the agent. `id` names what it is about. */
export type KeptFact =
  /** A workload's log mentions a migration; so does the log of a container that runs once; or the name of what ran does. */
  | { readonly kind: 'migration-log' | 'unlisted-migration-log' | 'migration-name'; readonly id: string }
  | { readonly kind: 'lost-dependency'; readonly id: string; readonly callerId: string }
  /** The agent watched from `sinceMs` until the workload had started after this change, so it would have seen a migration. */
  | { readonly kind: 'watched-start'; readonly id: string; readonly changedAtMs: number; readonly sinceMs: number };

export const keptFactKey = (fact: KeptFact): string => Object.values(fact).sort().join(' ');

/** The danger of going back after a migration. `{0}` is the sign of it. */
export const migrationWarning = phrase('{0}; the earlier version may not work with the migrated data');

export const isMigrationWarning = (danger: Statement): boolean => hasTemplate(danger, migrationWarning);

export const unmetConditionOf = (evidence: PlanEvidence | undefined): EvidenceCondition | undefined =>
  evidence?.conditions.find(({ holds }) => !holds);

/** The value of the rule variable `plan.evidence`. */
export const provenKindOf = (evidence: PlanEvidence | undefined): GrantKind | 'none' =>
  evidence === undefined || unmetConditionOf(evidence) ? 'none' : evidence.kind;

/** The actions that each kind of evidence can speak for. */
export const provableActions: Readonly<Record<GrantKind, readonly [ActionName, ...ActionName[]]>> = {
  crash: ['instance.restart', 'instance.start'],
  hang: ['instance.restart', 'workload.restart'],
  regression: ['change.revert', 'workload.rollback'],
  saturation: ['workload.scale', 'workload.set-resources'],
  trial: [
    'instance.restart',
    'workload.restart',
    'change.revert',
    'workload.rollback',
    'workload.scale',
    'workload.set-resources',
  ],
};

/** A policy knows only the name of an owner's action. It can be a trial if it is an accepted repair. */
export const kindsProvableFor = (action: ActionName): GrantKind[] =>
  isCustomActionName(action) ? ['trial'] : grantKinds.filter((kind) => provableActions[kind].includes(action));
