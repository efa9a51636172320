import { actionEntryOf, settingsOf } from '../../../model/actions.ts';
import { describeGraphRehearsal, passesGraphRehearsal } from '../../../model/patches/graph-rehearsal.ts';
import { chooserOf } from '../../../model/plans/chooser.ts';
import { isWrittenPlan } from '../../../model/plans/written-steps.ts';
import { statement } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { failedCheck, passedCheck } from '../check.ts';
import type { GuardContext } from '../guard-input.ts';
import { isWorseThanDoingNothing, unfitTwinObjects } from '../rehearsed.ts';
import { isReversible } from '../reversible.ts';
import { checkModelMoves, isAcceptedAction } from './model-moves.ts';

/*
 * Denies a plan proposed by an LLM or an MCP client if it is too risky or rehearses badly (docs/adr/0056). Returns no
 * check otherwise.
 */

export function checkAutomatedProposal(context: GuardContext): GuardCheck[] {
  const { steps, rehearsal, graphRehearsal } = context.plan;
  // A general move that the model chose from the menu has the bounds of a move that it proposes.
  const chooser = chooserOf(context.plan);
  const isModels = chooser === 'model-move' || chooser === 'model-proposal';
  if (!isModels && chooser !== 'mcp') return [];
  const riskOf = ({ action }: (typeof steps)[number]) => actionEntryOf(action).risk;
  // The owner has read what an accepted repair may destroy, and has put it on the menu all the same.
  const severe = steps.find((step) => riskOf(step) === 'severe' && !isAcceptedAction(step.action));
  if (severe !== undefined)
    return [
      failedCheck(
        'proposal.risk',
        'deny',
        'GUARD_PROPOSAL_RISK',
        statement('machine-severe', { action: severe.action.name }),
      ),
    ];
  const namesMoves = isModels && (context.policy.modelMoves || isWrittenPlan(context.plan));
  const harms = namesMoves ? checkModelMoves(context) : [];
  if (harms.length > 0) return harms;
  if (isWorseThanDoingNothing(rehearsal))
    return [
      failedCheck(
        'proposal.rehearsal',
        'deny',
        'GUARD_REHEARSAL',
        statement('reason-code', { code: 'GUARD_REHEARSAL' }),
      ),
    ];
  if (unfitTwinObjects(rehearsal))
    return [failedCheck('proposal.rehearsal', 'deny', 'GUARD_REHEARSAL', statement('unfit-twin-objects'))];
  const rehearsedIndex = graphRehearsal?.verdict === 'unknown' ? undefined : graphRehearsal?.stepIndex;
  const risky = steps
    .filter((_, index) => index !== rehearsedIndex)
    // The twin models few real faults. An approver can judge these unrehearsed, unlike a node's loss or a patch.
    .filter(({ action }) => !namesMoves || action.target.kind === 'node' || settingsOf(action).fields !== undefined)
    .find((step) => riskOf(step) === 'high' || !isReversible(step.action, step.undo === null));
  if (rehearsal.status === 'rehearsed' || risky === undefined) return [];
  const why = statement('machine-unrehearsed', { action: risky.action.name, why: rehearsal.why });
  return [failedCheck('proposal.rehearsal', 'deny', 'GUARD_UNREHEARSED', why)];
}

/**
 * Denies a change that leaves the fault, or causes another, on the integration's reference graph. An operator may know
 * more than the graph, such as a node that is about to join, so their approver is told instead.
 */
export function checkGraphRehearsal({ plan }: GuardContext): GuardCheck[] {
  const { graphRehearsal } = plan;
  if (graphRehearsal === undefined) return [];
  const [name, why] = ['stateAfter.findings', describeGraphRehearsal(graphRehearsal)];
  if (graphRehearsal.verdict === 'unknown' || passesGraphRehearsal(graphRehearsal)) return [passedCheck(name, why)];
  return [failedCheck(name, chooserOf(plan) === 'person' ? 'ask' : 'deny', 'GUARD_GRAPH_REHEARSAL', why)];
}

/** Typical time for an approver to answer. */
const soonMs = 60_000;

/**
 * Whether a denial will expire before an approver typically answers. Approval for a proposed plan can then be requested
 * already.
 */
export function isShortLivedDenial({ effect, retryAfterMs }: GuardCheck): boolean {
  return effect === 'deny' && retryAfterMs !== null && retryAfterMs <= soonMs;
}
