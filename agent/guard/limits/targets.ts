import { actionCatalogue } from '../../../model/actions.ts';
import { entityKey } from '../../../model/entity.ts';
import { isPatching, type PlanStep } from '../../../model/plan.ts';
import { type Statement, stated } from '../../../model/statement.ts';
import type { Check } from '../../../model/verdict.ts';
import { isKnown } from '../../monitor/inventory-index.ts';
import { passed, refused } from '../check.ts';
import { footprintChanged } from '../footprint.ts';
import type { Judged } from '../guard-input.ts';
import { invalidAction } from '../parameters.ts';
import { platformObjection } from './serverless.ts';

/** At least one target, and no action twice on the same one. */
export function checkTargetsNamed({ actions }: Judged): Check {
  if (actions.length === 0) return refused('targets', 'deny', 'GUARD_EMPTY_TARGETS', stated('no-action'));
  const seen = new Set<string>();
  for (const { name, target } of actions) {
    const key = `${name} ${entityKey(target)}`;
    if (seen.has(key)) {
      const why = stated('named-twice', { action: name, target: target.id });
      return refused('targets', 'deny', 'GUARD_EMPTY_TARGETS', why);
    }
    seen.add(key);
  }
  return passed('targets', stated('targets-named', { count: seen.size }));
}

/** Every target is in the inventory under exactly that kind and id; near spellings are other entities. */
export function checkTargetsKnown({ actions, facts }: Judged): Check {
  const stranger = actions.find(({ target }) => !isKnown(target, facts.inventory));
  if (stranger === undefined) return passed('knownTargets', stated('all-in-inventory'));
  const why = stated('not-in-inventory', { target: entityKey(stranger.target) });
  return refused('knownTargets', 'deny', 'GUARD_UNKNOWN_TARGET', why);
}

/** Some integration must be able to do every action on its target. */
export function checkSupported({ actions, facts }: Judged): Check {
  const [unfit] = actions.flatMap((action) => platformObjection(action, facts.inventory) ?? []);
  if (unfit !== undefined) return refused('supportedActions', 'deny', 'GUARD_UNSUPPORTED_ACTION', unfit);
  const foreign = actions.find((action) => !facts.canBeDone(action));
  if (foreign === undefined) return passed('supportedActions', stated('all-supported'));
  const why = stated('not-supported', { action: foreign.name, target: entityKey(foreign.target) });
  return refused('supportedActions', 'deny', 'GUARD_UNSUPPORTED_ACTION', why);
}

/** A day: no step of the catalogue takes longer. */
const timeoutMsMax = 86_400_000;

/** Parameters, timeouts and stored undo of every step are within the catalogue. */
export function checkParameters({ plan, actions }: Judged): Check {
  for (const action of actions) {
    const wrong = invalidAction(action);
    if (wrong !== null) return refused('parameters', 'deny', 'GUARD_INVALID_PARAMETERS', wrong);
  }
  for (const step of plan.steps) {
    const wrong = invalidStep(step);
    if (wrong === null) continue;
    return refused('parameters', 'deny', 'GUARD_INVALID_PARAMETERS', stated('about', { what: step.id, why: wrong }));
  }
  return passed('parameters', stated('within-catalogue'));
}

function invalidStep(step: PlanStep): Statement | null {
  const { action, undo, timeoutMs } = step;
  if (!(timeoutMs > 0 && timeoutMs <= timeoutMsMax)) return stated('timeout-invalid', { timeoutMs });
  if (undo === null) return null;
  const expected = Object.hasOwn(actionCatalogue, action.name) ? actionCatalogue[action.name].inverse : null;
  if (undo.name !== expected) return stated('undo-does-not-undo', { undo: undo.name, action: action.name });
  if (entityKey(undo.target) !== entityKey(action.target))
    return stated('undo-of-other-target', { target: undo.target.id });
  return invalidAction(undo);
}

/** The cluster is still the one that the plan was made for, apart from what the plan itself has changed. */
export function checkFootprint({ plan, facts }: Judged): Check {
  const own = facts.history.filter((past) => past.decisionId === plan.decisionId);
  // A package's scripts restart units, and a drain moves pods and leaders: the limits judge each step on fresh facts instead.
  if (isPatching(plan) && own.length > 0) return passed('footprint', stated('footprint-holds'));
  const actedOn = new Set<string>(own.map((past) => entityKey(past.target)));
  const bound = plan.steps.find(({ action }) => !Object.hasOwn(plan.footprint.targets, entityKey(action.target)));
  const changed =
    bound === undefined
      ? footprintChanged(plan.footprint, facts.inventory, actedOn)
      : stated('not-in-footprint', { target: entityKey(bound.action.target) });
  if (changed === null) return passed('footprint', stated('footprint-holds'));
  return refused('footprint', 'deny', 'GUARD_FOOTPRINT_CHANGED', changed);
}
