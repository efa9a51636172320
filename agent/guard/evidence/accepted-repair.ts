import { whyRepairAlwaysAsks } from '../../../config/commands/unattended.ts';
import { type CustomActionSpec, isCustomAction } from '../../../model/actions.ts';
import { phrase } from '../../../model/messages/language.ts';
import { printedIdsOf } from '../../monitor/printed-ids.ts';
import type { Effect } from '../effects.ts';
import { isAcceptedAction } from '../limits/model-moves.ts';
import {
  allMet,
  type ConditionResult,
  type ConditionTest,
  type EvidenceCase,
  met,
  unmet,
  unobserved,
} from './evidence-case.ts';
import { runsNoLongTask } from './trial-costs.ts';
import { hasWayBack } from './way-back.ts';

/* The conditions of a repair from `commands.yaml`. The owner's acceptance stands for "it costs little if it is wrong". */

export const isAcceptedRepair = ({ action }: Effect): boolean => isAcceptedAction(action);

const ofEachRepair =
  (test: (action: CustomActionSpec, given: EvidenceCase) => ConditionResult): ConditionTest =>
  (given) =>
    allMet(
      given.targets
        .map(({ action }) => action)
        .filter(isCustomAction)
        .map((action) => test(action, given)),
    );

/** Nobody reads the values, so the owner or the program must have named each. Whoever chose them only picks among those. */
export const hasKnownValues = ofEachRepair(({ name, definition, params }, { monitor, facts, nowMs }) => {
  const why = whyRepairAlwaysAsks(definition);
  if (why) return { holds: false, why };
  for (const [key, parameter] of Object.entries(definition.params)) {
    if (!('printedBy' in parameter)) continue;
    const value = String(params.values[key]);
    const ids = printedIdsOf(monitor, parameter, facts.causeSinceMs, nowMs);
    if (ids === null) return unobserved(phrase('the inspection {0} has not run just now'), parameter.printedBy);
    if (!ids.includes(value))
      return unmet(phrase('the inspection {0} has not printed {1}'), parameter.printedBy, value);
  }
  return met(phrase('each value of {0} is listed, or was just printed by an inspection'), name);
});

/** A command without an undo is the one exception to the way back. In return it gets one try. */
export const hasWayBackOrIsFirstRun = ofEachRepair(({ name, definition }, given) => {
  if (definition.undo !== null) return hasWayBack(given);
  const earlier = given.journal.earlierRunOf(name);
  return earlier === undefined
    ? met(phrase('{0} has no undo, and has not run for this fault'), name)
    : unmet(phrase('{0} has no undo, and has already run in {1}'), name, earlier);
});

export const interruptsNoLongTask: ConditionTest = (given) =>
  given.instances.length > 0 ? runsNoLongTask(given) : met(phrase('it is declared to interrupt nothing'));
