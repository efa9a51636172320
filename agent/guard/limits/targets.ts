import { actionEntryOf } from '../../../model/actions.ts';
import { entityKey } from '../../../model/entity.ts';
import { isPatchPlan, type PlanStep } from '../../../model/plan.ts';
import { isWrittenAction } from '../../../model/plans/written-steps.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { isInInventory } from '../../monitor/inventory-index.ts';
import { failedCheck, passedCheck } from '../check.ts';
import { effectsOf, isSubject } from '../effects.ts';
import { describeFootprintChange } from '../footprint.ts';
import type { GuardContext } from '../guard-input.ts';
import { actionValidationError } from '../parameters.ts';
import { serverlessActionViolation } from './serverless.ts';

/** Requires at least one target, and no action twice on the same target. Written steps differ in their text. */
export function checkTargetsPresentAndDistinct({ actions }: GuardContext): GuardCheck {
  if (actions.length === 0) return failedCheck('targets', 'deny', 'GUARD_EMPTY_TARGETS', statement('no-action'));
  const seen = new Set<string>();
  for (const { name, target } of actions) {
    const key = `${name} ${entityKey(target)}`;
    if (seen.has(key) && !isWrittenAction(name)) {
      const why = statement('named-twice', { action: name, target: target.id });
      return failedCheck('targets', 'deny', 'GUARD_EMPTY_TARGETS', why);
    }
    seen.add(key);
  }
  return passedCheck('targets', statement('targets-named', { count: seen.size }));
}

/** Every target must be in the inventory under exactly that kind and id; there is no fuzzy matching. */
export function checkTargetsKnown({ actions, facts }: GuardContext): GuardCheck {
  const unknown = actions.find(({ target }) => !isInInventory(target, facts.inventory));
  if (unknown === undefined) return passedCheck('knownTargets', statement('all-in-inventory'));
  const why = statement('not-in-inventory', { target: entityKey(unknown.target) });
  return failedCheck('knownTargets', 'deny', 'GUARD_UNKNOWN_TARGET', why);
}

/** Every action must be supported on its target by some integration. */
export function checkActionsSupported({ actions, facts }: GuardContext): GuardCheck {
  const [violation] = actions.flatMap((action) => serverlessActionViolation(action, facts.inventory) ?? []);
  if (violation !== undefined) return failedCheck('supportedActions', 'deny', 'GUARD_UNSUPPORTED_ACTION', violation);
  const unsupported = actions.find((action) => !facts.canBeDone(action));
  if (unsupported === undefined) return passedCheck('supportedActions', statement('all-supported'));
  const why = statement('not-supported', { action: unsupported.name, target: entityKey(unsupported.target) });
  return failedCheck('supportedActions', 'deny', 'GUARD_UNSUPPORTED_ACTION', why);
}

/** No action in the catalogue takes longer than a day. */
const timeoutMsMax = 86_400_000;

/** The parameters, timeout and stored undo of every step must be valid according to the catalogue. */
export function checkActionParameters({ plan, actions }: Pick<GuardContext, 'plan' | 'actions'>): GuardCheck {
  for (const action of actions) {
    const wrong = actionValidationError(action);
    if (wrong !== null) return failedCheck('parameters', 'deny', 'GUARD_INVALID_PARAMETERS', wrong);
  }
  for (const step of plan.steps) {
    const wrong = invalidStep(step);
    if (wrong === null) continue;
    return failedCheck(
      'parameters',
      'deny',
      'GUARD_INVALID_PARAMETERS',
      statement('about', { what: step.id, why: wrong }),
    );
  }
  return passedCheck('parameters', statement('within-catalogue'));
}

function invalidStep(step: PlanStep): Statement | null {
  const { action, undo, timeoutMs } = step;
  if (!(timeoutMs > 0 && timeoutMs <= timeoutMsMax)) return statement('timeout-invalid', { timeoutMs });
  if (undo === null) return null;
  const expected = actionEntryOf(action).inverse;
  if (undo.name !== expected) return statement('undo-does-not-undo', { undo: undo.name, action: action.name });
  if (entityKey(undo.target) !== entityKey(action.target))
    return statement('undo-of-other-target', { target: undo.target.id });
  return actionValidationError(undo);
}

/** Denies a plan if the cluster state that it depends on has changed since planning, other than by its own actions. */
export function checkFootprint({ plan, facts }: GuardContext): GuardCheck {
  const own = facts.history.filter((entry) => entry.decisionId === plan.decisionId);
  // Once patching has started, changes to the host are expected: patching itself restarts units and moves pods. The
  // other limits still check each action.
  if (isPatchPlan(plan) && own.length > 0) return passedCheck('footprint', statement('footprint-holds'));
  const actedOn = new Set<string>(own.map((entry) => entityKey(entry.target)));
  const planned = effectsOf(
    plan.steps.map(({ action }) => action),
    facts.inventory,
  );
  // Restoring a configuration restarts its readers, which later steps may target.
  for (const { action, entity } of planned.filter((effect) => isSubject(effect) || effect.how.includes('reverts')))
    if (actedOn.has(entityKey(action.target))) actedOn.add(entityKey(entity));
  const bound = plan.steps.find(({ action }) => !Object.hasOwn(plan.footprint.targets, entityKey(action.target)));
  const changed =
    bound === undefined
      ? describeFootprintChange(plan.footprint, facts.inventory, actedOn)
      : statement('not-in-footprint', { target: entityKey(bound.action.target) });
  if (changed === null) return passedCheck('footprint', statement('footprint-holds'));
  return failedCheck('footprint', 'deny', 'GUARD_FOOTPRINT_CHANGED', changed);
}
