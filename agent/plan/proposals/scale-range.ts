import type { ActionSpec } from '../../../model/actions.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import type { ProposalContext } from './context.ts';
import { type ProposalRefusal, proposalRefusal } from './refusal.ts';

/** Refuses a replica count that the engine would refuse, before anyone is asked to approve it. */
export function scaleRangeRefusal({ topology }: ProposalContext, action: ActionSpec): ProposalRefusal | null {
  if (action.name !== 'workload.scale') return null;
  const { id } = action.target;
  const { min = 0, max = null } = topology.workloads.get(id)?.scaleRange ?? {};
  if (action.params.to < min)
    return proposalRefusal(
      'PROPOSAL_VALUE_INVALID',
      templated(phrase('the agent removes only containers that it added, so {0} cannot go below {1}'), id, min),
      templated(phrase('lower the count where you set it, such as in the Compose file')),
    );
  if (max === null || action.params.to <= max) return null;
  return proposalRefusal(
    'PROPOSAL_VALUE_INVALID',
    templated(phrase('{0} cannot go above {1}, because a copy would share a host port or a volume'), id, max),
    templated(phrase('give each replica its own, and raise the count where you set it')),
  );
}
