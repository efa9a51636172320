import { unblockedConditions } from '../../../model/actions/containment.ts';
import { containmentSubjectParams } from '../../../model/actions/containment-subjects.ts';
import type { ActionName } from '../../../model/actions.ts';
import { type EntityRef, isSameEntity } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import { addressesPerActionMax, containmentKindLiftedBy } from '../../../model/security/containment-kinds.ts';
import { templated } from '../../../model/statement.ts';
import { type CandidatePlanStep, candidateWithoutPlaybook } from './bind-candidate.ts';
import type { ProposalContext } from './context.ts';
import { type ProposalRefusal, proposalRefusal } from './refusal.ts';

/**
 * Builds the plan step that lifts an intrusion containment, such as an address block. `value` names the address,
 * account or process to release; it may be omitted if there is only one, or to unblock all addresses.
 */
export function liftContainmentCandidate(
  context: ProposalContext,
  action: ActionName,
  target: EntityRef,
  value: string | null,
): CandidatePlanStep | ProposalRefusal {
  const kind = containmentKindLiftedBy(action);
  const contained = (context.topology.inventory.containments ?? [])
    .filter((one) => one.kind === kind && isSameEntity(one.entity, target))
    .map(({ name }) => name);
  const names = contained.filter((name) => (value ?? name) === name).slice(0, addressesPerActionMax);
  const isClear = names.length === 1 || (kind === 'block' && names.length > 1);
  const candidate = isClear
    ? candidateWithoutPlaybook(context, action, target, containmentSubjectParams(action, names), null)
    : null;
  if (candidate !== null)
    return {
      ...candidate,
      value,
      step: { ...candidate.step, ...(kind === 'block' && { expect: unblockedConditions(names) }) },
    };
  return proposalRefusal(
    'PROPOSAL_VALUE_INVALID',
    templated(phrase('{0} must name one of the containments of {1}'), action, target.id),
    templated(phrase('contained there: {0}'), contained.slice(0, 10).join(', ') || '-'),
  );
}
