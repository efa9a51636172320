import { isSameEntity } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { ManualRepair, MoveBasis, UndoMove } from '../../../model/plans/moves.ts';
import { statement, templated } from '../../../model/statement.ts';
import { dateText } from '../../../model/text.ts';
import type { Offer } from '../candidate.ts';
import type { Fault } from '../moves/fault.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import type { Situation } from '../situation.ts';
import { draftUndo } from './draft-choice.ts';
import { draftMove } from './draft-move.ts';
import { editOf, isByHand, type Precedent, precedentsOf } from './precedents.ts';

const successesToAdopt = 3;

/** Repeats what operators did by hand about the same fault. */
export function movesFromPrecedents(situation: Situation): Offer[] {
  const { fault } = situation;
  if (fault === null) return [];
  return precedentsOf(situation).flatMap((precedent) => {
    const { original } = precedent;
    if (!isByHand(original)) return [];
    const { move } = original;
    const basis = basisOf(original, precedent);
    const draft =
      move.kind === 'undo' ? draftRepeatedUndo(fault, move, original, basis) : draftMove(fault, move, basis);
    return draft === null ? [] : [{ draft }];
  });
}

function basisOf(repair: ManualRepair, { successes, repeatedAs }: Precedent): MoveBasis {
  const { incidentId, move, changedAtMs, isModelsChoice, hasNamedRisk } = repair;
  const record = isModelsChoice
    ? phrase('this repaired the same symptoms in {0} on {1}; successes so far: {2}')
    : phrase('an operator did this in {0} on {1}, and the same symptoms ended; successes so far: {2}');
  const adopt = phrase('to adopt it as a playbook with its policy rule: homeostat playbook new --from {0}');
  const all = [
    templated(record, incidentId, dateText(changedAtMs), successes),
    ...(repeatedAs && successes >= successesToAdopt && move.kind !== 'undo' ? [templated(adopt, repeatedAs)] : []),
  ];
  return {
    source: 'operator',
    why: statement('each', { all }),
    learntFrom: incidentId,
    // A risky repair does not stand in for the model, which must be asked so that the approver can read its warning.
    ...((successes > 1 || isModelsChoice) && !hasNamedRisk && { isConfirmed: true }),
  };
}

/** Null unless the change that the operator took back has been made again. */
function draftRepeatedUndo(
  fault: Fault,
  { entity, edit }: UndoMove,
  repair: ManualRepair,
  basis: MoveBasis,
): PlanDraft | null {
  const change = fault.topology.inventory.recordedChanges?.find(
    (found) => isSameEntity(found.entity, entity) && editOf(found) === edit,
  );
  // The operator's own repair has the same fields.
  if (!change || change.atMs <= repair.atMs || change.atMs > fault.incident.openedAtMs) return null;
  return draftUndo(fault, [change], basis);
}
