import { phrase } from '../../../model/messages/language.ts';
import type { Plan, PlanStep, Proposer } from '../../../model/plan.ts';
import {
  type WrittenActionSpec,
  type WrittenClaims,
  writtenCommandTimeoutMs,
} from '../../../model/plans/written-repair.ts';
import { templated } from '../../../model/statement.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import { inverseActionOf } from '../../guard/inverse-action.ts';
import { type ModelRepair, type ResolvedStep, refusalOfStep } from '../model/resolve-steps.ts';
import { finalizePlan } from '../playbooks/bind-playbook.ts';
import type { CandidatePlanStep } from './bind-candidate.ts';
import { resolveStep } from './compile.ts';
import { composeProposalPlan } from './compose.ts';
import type { ProposalContext } from './context.ts';
import { isProposalRefusal, type ProposalRefusal } from './refusal.ts';

/** A temporary copy takes some time to start, on top of the command's own. */
const timeoutMs = { 'command.run': writtenCommandTimeoutMs + 30 * secondMs, 'setting.change': 5 * minuteMs };
/** As for a general move. The model waits for this result before it can try something else. */
const judgedWithinMs = 3 * minuteMs;

/**
 * Builds the one plan of the model's steps.
 * @param previewed the actions of its written steps, in their order
 */
export function composeRepair(
  context: ProposalContext,
  repair: ModelRepair,
  previewed: readonly WrittenActionSpec[],
  proposer: Omit<Proposer, 'reason'>,
): Plan | ProposalRefusal {
  const candidates: CandidatePlanStep[] = [];
  const purposes: string[] = [];
  let writtenCount = 0;
  const candidatesOf = (step: ResolvedStep): CandidatePlanStep[] | ProposalRefusal => {
    if (step.kind === 'action') {
      const resolved = resolveStep(context, step.step, candidates);
      return isProposalRefusal(resolved) ? resolved : [resolved];
    }
    const steps =
      step.kind === 'written'
        ? previewed.slice(writtenCount, ++writtenCount).map((action) => stepOfAction(action, context))
        : step.draft(context, writtenCount > 0);
    return isProposalRefusal(steps) ? steps : steps.map((one) => ({ step: one, value: null, playbook: null, fit: 1 }));
  };
  for (const [index, step] of repair.steps.entries()) {
    const found = candidatesOf(step);
    if (isProposalRefusal(found)) return refusalOfStep(index, found);
    candidates.push(...found);
    purposes.push(...found.map(() => step.purpose));
  }
  if (previewed.length === 0) return composeProposalPlan(context, candidates, { ...proposer, reason: null });
  const { isReading, mayLose, cause } = repair;
  const written: WrittenClaims = { kind: isReading ? 'reading' : 'repair', purposes, mayLose, cause };
  const base = composeProposalPlan(
    context,
    candidates,
    { ...proposer, reason: null, written },
    isReading ? [] : undefined,
  );
  const verification = { ...base.verification, withinMs: judgedWithinMs, ...(isReading && { afterMs: 0 }) };
  const rehearsal = {
    status: 'none',
    why: templated(phrase('the twin cannot run what the model has written')),
  } as const;
  // A person approves each run, so the next attempt need not wait for a pause to end.
  return finalizePlan(
    { ...base, verification, rehearsal, cooldownMs: 0, backOffMs: 0 },
    base.decisionId,
    base.revision,
  );
}

function stepOfAction(action: WrittenActionSpec, { topology }: ProposalContext): PlanStep {
  const { undo, reason: undoReason } = inverseActionOf(action, topology);
  return { id: action.name, action, timeoutMs: timeoutMs[action.name], predict: null, undo, undoReason };
}
