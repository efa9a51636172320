import type { ActionName, RiskClass } from '../actions.ts';
import type { DecisionId, EntityKey, IncidentId } from '../entity.ts';
import type { Rendered } from '../messages/render.ts';
import type { PatchReview } from '../patches/patch-review.ts';
import type { PatchRequest } from '../patches/resource-patch.ts';
import type { Rehearsal } from '../plan.ts';
import type { VerdictEffect } from '../verdict.ts';

export const candidateActionsMax = 20;
export const proposalStepsMax = 3;

/** An action on one entity that can be proposed for an incident. */
export interface CandidateAction<Text = string> {
  /** `A1`, `A2`, …: the candidate's position in this listing. */
  readonly id: string;
  readonly action: ActionName;
  readonly target: EntityKey;
  /** The guard's verdict on a proposal of this action alone. */
  readonly effect: VerdictEffect;
  /** The values that a step may use, the default first; empty if the action takes none. */
  readonly values: readonly string[];
  readonly risk: RiskClass;
  readonly reversible: boolean;
  /** Why the guard denies the action; null if it does not. */
  readonly deniedBecause: Text | null;
  /** If no rule allows the action: the narrowest one that would. */
  readonly ruleToAdd?: string;
  /** The playbook that supplies the action's checks, timing and undo. */
  readonly playbook?: string;
  /** Set if `effect` comes before a rehearsal, which may change it. */
  readonly provisional?: true;
}

/** A proposed step as the proposer typed it, `ACTION:TARGET[:VALUE]`. The fields are not validated yet. */
export interface ProposedStep {
  readonly action: string;
  /** An entity key, or a name that matches one entity. */
  readonly target: string;
  readonly value: string | null;
}

/**
 * A plan proposed by an operator, the LLM or an MCP client. Proposers never supply conditions, undos or risk classes.
 */
export interface Proposal {
  /** Empty for a patch. */
  readonly steps: readonly ProposedStep[];
  readonly patch?: PatchRequest;
  /** In place of steps: the id of a recorded change, or of a change set, to undo. */
  readonly undo?: string;
  /** The facts that the proposer cites. Like the reason, they are shown as quotations. */
  readonly evidence?: readonly string[];
  /**
   * Ids of the signals that must clear for the plan to succeed. Null selects the signals about the service and the
   * plan's targets. If there are no such signals, all of the incident's signals must clear.
   */
  readonly clears: readonly string[] | null;
  readonly reason: string | null;
}

/** The result of rehearsing and evaluating a proposal. */
export interface ProposalResult<Text = string> {
  /** Null after a dry run, which records nothing. */
  readonly decisionId: DecisionId | null;
  readonly effect: VerdictEffect;
  readonly steps: readonly ProposedStep[];
  readonly rehearsal: Text extends string ? Rendered<Rehearsal> : Rehearsal;
  /** The rules and limits that require approval or deny the proposal. */
  readonly reasons: readonly Text[];
  /** The parts of a deploy that its undo cannot write, and the command that can. */
  readonly leftOut?: readonly Text[];
  /** Those of `reasons` that no approval lifts. */
  readonly deniedBecause?: readonly Text[];
  /** Set if the proposal is denied only by limits that end by themselves. */
  readonly mustWait?: true;
  /** Set after a dry run if only the proposer could approve the plan, and the policy does not let them. */
  readonly lacksApprover?: true;
  /** Those of `reasons` that an approval, or a short wait, lifts. */
  readonly asksBecause?: readonly Text[];
  /** What the plan would change, with the values that its steps resolve to. */
  readonly summary?: Text;
  readonly incidentId?: IncidentId | null;
  /** For a patch: the fields that the server's dry run changed. */
  readonly diff?: PatchReview['diff'];
  readonly patch?: Omit<PatchReview<Text>, 'diff'>;
}
