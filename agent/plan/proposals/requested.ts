import type { ActionSpec } from '../../../model/actions.ts';
import { isInstanceReady } from '../../../model/inventory.ts';
import type { ProposedStep } from '../../../model/proposal.ts';
import { executingIntegrationOf } from '../../monitor/owners.ts';
import type { CandidatePlanStep } from './bind-candidate.ts';
import type { ProposalContext } from './context.ts';

/* What only a person's proposals get. They may have no fault to clear, and may name a whole workload. */

/** The guard judges each step of a plan that runs in turn, inside the control loop. */
const restartsMax = 50;

/** The restart of each instance, if the step restarts a workload whose engine has no rollouts. Otherwise none. */
export function restartsInTurn(
  { agent, topology }: ProposalContext,
  { step: { action } }: CandidatePlanStep,
): ProposedStep[] {
  if (action.name !== 'workload.restart' || executingIntegrationOf(agent.monitor, action)) return [];
  const members = topology.instancesOfWorkload.get(action.target.id) ?? [];
  if (members.length > restartsMax) return [];
  // Those that are down go first, which costs no capacity.
  return members
    .toSorted((a, b) => Number(isInstanceReady(a)) - Number(isInstanceReady(b)))
    .map(({ id }) => ({ action: 'instance.restart', target: `instance/${id}`, value: null }));
}

const allReady = 'workload.ready(target.workload) >= workload.desired(target.workload)';

function effectConditionsOf({ topology }: ProposalContext, action: ActionSpec): string[] {
  switch (action.name) {
    case 'instance.restart':
      return ['instance.ready(target)'];
    case 'workload.scale': {
      const { to } = action.params;
      // Scaling does not repair the replicas that are down already.
      const down =
        topology.instancesOfWorkload.get(action.target.id)?.filter((member) => !isInstanceReady(member)).length ?? 0;
      return [
        `workload.scaledTo(target.workload) == ${to}.0`,
        `workload.ready(target.workload) >= ${Math.max(to - down, Math.sign(to))}.0`,
      ];
    }
    case 'workload.restart':
    case 'workload.rollback':
      return ['workload.rollout(target.workload) == "done"', allReady];
    case 'node.drain':
      return ['node.carries(target) == 0.0'];
    default:
      return [];
  }
}

/** Verifies a step by its own effect. A playbook's expectations and prediction are about a fault. */
export function verifiedByEffect(context: ProposalContext, candidate: CandidatePlanStep): CandidatePlanStep {
  const expect = effectConditionsOf(context, candidate.step.action);
  return expect.length === 0 ? candidate : { ...candidate, step: { ...candidate.step, expect, predict: null } };
}
