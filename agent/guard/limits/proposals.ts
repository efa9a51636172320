import { actionCatalogue } from '../../../model/actions.ts';
import { stated } from '../../../model/statement.ts';
import type { Check } from '../../../model/verdict.ts';
import { refused } from '../check.ts';
import type { Judged } from '../guard-input.ts';
import { isWorseThanNothing } from '../rehearsed.ts';
import { isReversible } from './trust.ts';

/* Limits on what a model or an MCP client proposes (docs/adr/0056). They only appear in a verdict where they deny. */

export function checkMachineProposal({ plan: { proposal, steps, rehearsal } }: Judged): Check[] {
  if (proposal === undefined || proposal.source === 'person') return [];
  const riskOf = ({ action }: (typeof steps)[number]) => actionCatalogue[action.name].risk;
  const severe = steps.find((step) => riskOf(step) === 'severe');
  if (severe !== undefined)
    return [
      refused('proposal.risk', 'deny', 'GUARD_PROPOSAL_RISK', stated('machine-severe', { action: severe.action.name })),
    ];
  if (isWorseThanNothing(rehearsal))
    return [
      refused('proposal.rehearsal', 'deny', 'GUARD_REHEARSAL', stated('reason-code', { code: 'GUARD_REHEARSAL' })),
    ];
  const bold = steps.find((step) => riskOf(step) === 'high' || !isReversible(step.action.name, step.undo === null));
  if (rehearsal.status === 'rehearsed' || bold === undefined) return [];
  const why = stated('machine-unrehearsed', { action: bold.action.name, why: rehearsal.why });
  return [refused('proposal.rehearsal', 'deny', 'GUARD_UNREHEARSED', why)];
}

/** An approver takes about this long to answer, ms. */
const soonMs = 60_000;

/** Whether a denial ends by itself soon. It does not keep a proposal from being put to approvers, only from starting. */
export function passesSoon({ effect, retryAfterMs }: Check): boolean {
  return effect === 'deny' && retryAfterMs !== null && retryAfterMs <= soonMs;
}
