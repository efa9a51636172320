import type { Action } from '../../model/action.ts';
import { actionDoes, isPagingAction } from '../../model/actions.ts';
import { type EntityKey, entityKey, isSameEntity } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import { wasNotEnough } from '../../model/outcome.ts';
import { isCapacityPlan, isPatchPlan, type Plan } from '../../model/plan.ts';
import { isExperiment, wasChangedSince } from '../../model/plans/experiment.ts';
import { isAttempt, isReadingCommand } from '../../model/plans/written-steps.ts';
import { wasVerificationInterrupted } from './exits.ts';
import type { Decision, Knowledge } from './knowledge-types.ts';
import type { ActionHistoryEntry } from './track-record.ts';

/*
 * An attempt is a `Decision`, as the journal holds it. The guard reads the same decisions as a list of their actions, because
 * that list outlives them when old history is summarized.
 */

/**
 * How an attempt ended. It is `interrupted` if its verification was cut short, which says nothing about the plan, and
 * `too-small` if it helped but more of the same is needed. Every other end without a success is `failed`.
 */
type Ending = 'open' | 'succeeded' | 'interrupted' | 'too-small' | 'failed';

export function endingOf({ outcome }: Pick<Decision, 'outcome'>): Ending {
  if (!outcome) return 'open';
  if (wasVerificationInterrupted(outcome)) return 'interrupted';
  if (wasNotEnough(outcome)) return 'too-small';
  return outcome.result === 'succeeded' ? 'succeeded' : 'failed';
}

/** The last record of each step that reached an engine and was not refused, without pages and reading commands. */
export function appliedStepsOf({ actions }: Pick<Decision, 'actions'>): Action[] {
  const made = [...actions.values()].filter(
    ({ purpose, state, spec }) =>
      purpose === 'apply' && state !== 'refused' && !isPagingAction(spec.name) && !isReadingCommand(spec),
  );
  return [...new Map(made.map((action) => [action.stepId, action])).values()];
}

/** The retained decisions, oldest first. A page or a request to read is no attempt. */
export const attemptsOf = ({ decisions }: Pick<Knowledge, 'decisions'>): Decision[] =>
  [...decisions.values()].filter(({ plan }) => isAttempt(plan));

/** The steps of a plan that changed something, or may have. */
export const changesMadeBy = (decision: Decision): Action[] =>
  appliedStepsOf(decision)
    .filter(({ spec }) => !actionDoes(spec, spec.target.kind, 'reads', 'prepares'))
    // Only a step's first call knows the state before it, and only its last how far a scale-out went.
    .map((last) => ({
      ...last,
      ...decision.actions.values().find(({ stepId }) => stepId === last.stepId),
      spec: last.spec,
    }));

/** Whether the agent changed something that nobody approved. Capacity plans and patch rollouts have their own reports. */
export function isUnattendedChange(decision: Decision): boolean {
  const { plan, approval, actions } = decision;
  if (actions.size === 0 || isCapacityPlan(plan) || isPatchPlan(plan)) return false;
  return !approval?.answers.some(({ answer }) => answer === 'approve') && changesMadeBy(decision).length > 0;
}

/** The unattended repairs that are still open, or whose time of ending `isRecent` accepts. */
export const unattendedRepairsOf = ({ decisions }: Knowledge, isRecent: (endedAtMs: number) => boolean): Decision[] =>
  [...decisions.values()].filter(
    (one) => one.plan.kind === 'remediation' && (!one.outcome || isRecent(one.outcome.atMs)) && isUnattendedChange(one),
  );

type History = readonly ActionHistoryEntry[];
type MatchedField = 'by' | 'purpose' | 'name' | 'cause' | 'planKind' | 'outcome';

/** An action matches if it has every field that is given here. */
interface ActionMatch extends Partial<Pick<ActionHistoryEntry, MatchedField>> {
  readonly target?: EntityKey;
  readonly afterMs?: number;
}

/** An attempt is an action that the agent applied, so neither an undo nor an operator's change is one. */
export const agentsAttempts: ActionMatch = { by: 'agent', purpose: 'apply' };

/** The matching actions of a history, oldest first. A plan's own actions never count as earlier ones, nor does a reading. */
export function actionsBefore(
  { decisionId }: Pick<Plan, 'decisionId'>,
  history: History,
  { target, afterMs = -Infinity, ...fields }: ActionMatch = {},
): ActionHistoryEntry[] {
  const keys = Object.keys(fields) as MatchedField[];
  return history.filter(
    (one) =>
      one.decisionId !== decisionId &&
      !one.isReading &&
      one.atMs > afterMs &&
      keys.every((key) => one[key] === fields[key]) &&
      (target === undefined || entityKey(one.target) === target),
  );
}

/** A decision is one attempt however many actions it had, and its last action stands for it. */
export const onePerDecision = (actions: History): ActionHistoryEntry[] => [
  ...new Map(actions.map((one) => [one.decisionId ?? one.atMs, one])).values(),
];

/** Finds the action that took back an earlier try of the same undo, unless the target has changed since. */
export function returnBefore(
  plan: Plan,
  { inventory, history }: { readonly inventory: Inventory; readonly history: History },
): ActionHistoryEntry | undefined {
  if (!isExperiment(plan, inventory)) return undefined;
  return history.findLast(
    ({ stage, target, atMs }) =>
      stage === 'return' &&
      plan.steps.some(({ action }) => isSameEntity(action.target, target)) &&
      !wasChangedSince(target, atMs, inventory),
  );
}
