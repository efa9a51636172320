import type { ActionSpec } from '../../model/actions.ts';
import type { TeamDomain } from '../../model/cluster/domain.ts';
import type { BlastRadius, Plan } from '../../model/plan.ts';
import type { Approval } from '../../model/plans/approval.ts';
import type { GrantKind } from '../../model/plans/plan-evidence.ts';
import type { Statement } from '../../model/statement.ts';
import type { AgentMode } from '../../model/verdict.ts';
import type { TrackRecords } from '../knowledge/track-record.ts';
import type { Policy, RestrictingPolicy } from '../policy/policy.ts';
import { blastRadiusOf, instancesDisruptedOneByOne } from './blast-radius.ts';
import { disruptionOf } from './disruption.ts';
import { type Effect, effectsOf } from './effects.ts';
import type { ClusterFacts } from './facts.ts';
import { containedInstances } from './security-facts.ts';

/** Input to the guard. Everything is plain data, including the current time. */
export interface GuardInput {
  readonly plan: Plan;
  readonly purpose: 'apply' | 'undo';
  readonly facts: ClusterFacts;
  readonly policy: Policy;
  /** The agent's current autonomy mode. The guard applies the stricter of this and the policy's mode. */
  readonly mode: AgentMode;
  readonly nowMs: number;
  readonly approval: Approval | null;
  /** Returns the policy of the team that owns a target; absent if there are no team policies. */
  readonly narrowed?: (domain: TeamDomain) => Policy | Statement;
  /** The fleet-wide platform policy, or the reason why it is unavailable. */
  readonly platform?: RestrictingPolicy | Statement | undefined;
  /** Ids of the steps to evaluate; default: all. */
  readonly stepIds?: readonly string[];
  /** Past successes and failures per rule, playbook and kind of target. Computed from `facts.history` if absent. */
  readonly effectiveRecord?: TrackRecords;
}

/** Assumptions for a what-if evaluation, used only to explain a verdict. A real verdict never uses them. */
export interface GuardAssumptions {
  readonly approved: boolean;
  readonly clauses: readonly { readonly rule: string; readonly text: string }[];
}

export interface HypotheticalGuardInput extends GuardInput {
  readonly suppose: GuardAssumptions | null;
  /** The evidence on which the cluster's own policy lets the plan run unattended. The guard sets it. */
  readonly granted?: GrantKind | undefined;
}

/** The guard's input, plus derived values that all limits share. */
export interface GuardContext extends HypotheticalGuardInput {
  /** The actions to check: those of the plan's steps, or their undo actions if an undo is being evaluated. */
  readonly actions: readonly ActionSpec[];
  /** What those actions do, to every entity that they affect. */
  readonly effects: readonly Effect[];
  /** The effect of each action on its own target. */
  readonly targets: readonly Effect[];
  readonly blast: BlastRadius;
  /**
   * Instances that a rollout replaces at its pace. The other instances in the blast radius go down together.
   */
  readonly oneByOne: ReadonlySet<string>;
  /** Instances that plans in flight disrupt or may still disrupt, plus throttled or isolated instances. */
  readonly takenInFlight: ReadonlySet<string>;
}

/** The input that policy rules need: the guard's context without the blast radius data. */
export type RuleInput = Omit<GuardContext, 'effects' | 'targets' | 'blast' | 'oneByOne' | 'takenInFlight'>;

/** Adds to the guard's input the actions to check: those of the selected plan steps, or their undo actions. */
export function ruleInputOf(input: HypotheticalGuardInput): RuleInput {
  const actions: ActionSpec[] = [];
  for (const step of input.plan.steps) {
    if (input.stepIds !== undefined && !input.stepIds.includes(step.id)) continue;
    const action = input.purpose === 'apply' ? step.action : step.undo;
    if (action !== null) actions.push(action);
  }
  return { ...input, actions };
}

/** Adds the actions, their effects and blast radius, and the instances disrupted by plans in flight. */
export function buildGuardContext(input: HypotheticalGuardInput): GuardContext {
  const { facts } = input;
  const given = ruleInputOf(input);
  const inFlight = facts.inFlight.flatMap((other) => other.steps.map((step) => step.action));
  const takenInFlight = new Set([
    ...inFlight.flatMap((action) => disruptionOf(action, facts.inventory).instanceIds),
    ...containedInstances(facts.inventory),
  ]);
  const seen = { ...facts, takenInFlight, removedFirst: failedAdditions(input) };
  const { actions } = given;
  const effects = effectsOf(actions, facts.inventory);
  return {
    ...given,
    effects,
    targets: effects.filter(({ isTarget }) => isTarget),
    blast: blastRadiusOf(actions, seen),
    oneByOne: instancesDisruptedOneByOne(actions, seen),
    takenInFlight,
  };
}

/**
 * Unhealthy replicas that were created after the plan was made. Undoing a scale-out is assumed to remove these first,
 * as engines do.
 */
function failedAdditions({ plan: { footprint }, purpose, facts }: HypotheticalGuardInput): ReadonlySet<string> {
  if (purpose !== 'undo' || footprint.members.length === 0) return new Set();
  return facts.unhealthyInstances.difference(new Set(footprint.members));
}

/** Whether the executor is returning from a plan. No limit on pace, health or budget binds that. */
export const isTakingBack = ({ purpose, plan }: Pick<GuardInput, 'purpose' | 'plan'>): boolean =>
  purpose === 'undo' && plan.steps.every(({ isReturn }) => isReturn);
