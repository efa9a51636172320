import type { RecordedChange } from '../../../model/changes/recorded-change.ts';
import { isSameEntity } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { ManualRepair, MoveBasis, UndoMove } from '../../../model/plans/moves.ts';
import { statement, templated } from '../../../model/statement.ts';
import { dateText } from '../../../model/text.ts';
import { causesByElimination } from '../../analyze/services/repair-aftermath.ts';
import { knowledgeRetentionMs } from '../../knowledge/knowledge.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import { mayUndo } from '../undo/offer-undo.ts';
import { undoPlanParts, undoPlaybook } from '../undo/undo-plan.ts';
import { partsOfMove } from './draft-move.ts';
import type { Fault } from './fault.ts';
import { workloadsBehind } from './workload-facts.ts';

const successesToAdopt = 3;

/** What a fault is recognized by. Instances come and go, so each stands for its workload. */
export function signatureOf(fault: Fault): Pick<ManualRepair, 'symptoms' | 'causes'> {
  const { symptoms, cause } = fault;
  const placeOf = (found: Pick<UndoMove, 'entity'>) => workloadsBehind(fault, found).join() || found.entity.id;
  return {
    symptoms: symptoms.map((signal) =>
      [signal.condition?.type ?? signal.kind, placeOf(signal), signal.metric].join(' '),
    ),
    causes: cause ? [`${causesByElimination.includes(cause.kind) ? 'unexplained' : cause.kind} ${placeOf(cause)}`] : [],
  };
}

export const editOf = ({ verb, fields }: RecordedChange): string => [verb, ...fields.map(({ path }) => path)].join(' ');

/** What ended the same symptoms before, the latest first. A later failure or rejection cancels it. */
export function repairsThatFit(fault: Fault): { move: ManualRepair['move']; basis: MoveBasis }[] {
  const { repairs, decisions } = fault.agent.knowledge;
  const { symptoms, causes } = signatureOf(fault);
  const fitting = repairs.filter(
    (repair) =>
      fault.nowMs - repair.atMs < knowledgeRetentionMs &&
      causes.every((cause) => repair.causes.length === 0 || repair.causes.includes(cause)) &&
      2 * symptoms.filter((symptom) => repair.symptoms.includes(symptom)).length >= symptoms.length,
  );
  const byMove = Map.groupBy(fitting.reverse(), ({ move }) => JSON.stringify({ ...move, to: 0 }));
  return [...byMove.values()].flatMap((same) => {
    const [latest] = same;
    const offers = [
      ...decisions.values().filter(({ plan }) => same.some(({ incidentId }) => incidentId === plan.move?.learntFrom)),
    ];
    const failures = offers.filter(
      ({ outcome, approval }) =>
        outcome?.result === 'failed' || outcome?.result === 'inconclusive' || approval?.state === 'rejected',
    );
    if (latest === undefined || failures.some(({ plan }) => plan.atMs > latest.atMs)) return [];
    const repeats = offers.filter(({ outcome, relapsed }) => outcome?.result === 'succeeded' && !relapsed);
    // One change may have ended several incidents.
    const successes = new Set(same.map(({ changedAtMs }) => changedAtMs)).size + repeats.length;
    const { incidentId, move, changedAtMs } = latest;
    const record = phrase('an operator did this in {0} on {1}, and the same symptoms ended; successes so far: {2}');
    const adopt = phrase('to adopt it as a playbook with its policy rule: homeostat playbook new --from {0}');
    const all = [
      templated(record, incidentId, dateText(changedAtMs), successes),
      ...(successes >= successesToAdopt && move.kind !== 'undo'
        ? repeats.slice(-1).map(({ id }) => templated(adopt, id))
        : []),
    ];
    return { move, basis: { source: 'operator', why: statement('each', { all }), learntFrom: incidentId } };
  });
}

/** Empty unless the change that the operator took back has been made again. */
export function draftLearntUndo(fault: Fault, { entity, edit }: UndoMove, basis: MoveBasis): PlanDraft[] {
  const change = fault.topology.inventory.recordedChanges?.find(
    (found) => isSameEntity(found.entity, entity) && editOf(found) === edit,
  );
  const repair = fault.agent.knowledge.repairs.find(({ incidentId }) => incidentId === basis.learntFrom);
  // The operator's own repair has the same fields.
  if (!change || !repair || change.atMs <= repair.atMs || change.atMs > fault.incident.openedAtMs) return [];
  if (!mayUndo(fault.agent, change)) return [];
  const parts = undoPlanParts([change]);
  return [{ ...parts, ...partsOfMove(fault, parts.steps, basis), playbook: undoPlaybook }];
}
