import { canonicalJson } from '../../../model/collections/canonical-json.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Plan, PlanStep, Proposer } from '../../../model/plan.ts';
import type { MenuChoice } from '../../../model/plans/brief.ts';
import {
  type WrittenActionSpec,
  type WrittenClaims,
  writtenCommandTimeoutMs,
} from '../../../model/plans/written-repair.ts';
import { templated } from '../../../model/statement.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import { inverseActionOf } from '../../guard/inverse-action.ts';
import { candidateOf } from '../candidate.ts';
import { type ModelRepair, type ResolvedStep, refusalOfStep } from '../model/resolve-steps.ts';
import { finalizePlan } from '../playbooks/bind-playbook.ts';
import { lastingDenialOf } from '../ranking/readiness.ts';
import { type Situation, situationOf } from '../situation.ts';
import { offersForChoice } from '../sources/model-choices.ts';
import { offersOfRules } from '../sources/source-table.ts';
import { whyRefused } from '../vetoes/veto-table.ts';
import type { CandidatePlanStep } from './bind-candidate.ts';
import { resolveStep } from './compile.ts';
import { composeProposalPlan } from './compose.ts';
import type { ProposalContext } from './context.ts';
import { isProposalRefusal, type ProposalRefusal, proposalRefusal } from './refusal.ts';
import type { AgentStateForProposals } from './scope.ts';

/** A temporary copy takes some time to start, on top of the command's own. */
const timeoutMs = { 'command.run': writtenCommandTimeoutMs + 30 * secondMs, 'setting.change': 5 * minuteMs };
/** As for a general move. The model waits for this result before it can try something else. */
const judgedWithinMs = 3 * minuteMs;

/**
 * Builds the one plan of the model's steps.
 * @param previewed the actions of its written steps, in their order
 */
export function composeRepair(
  agent: AgentStateForProposals,
  context: ProposalContext,
  repair: ModelRepair,
  previewed: readonly WrittenActionSpec[],
  proposer: Omit<Proposer, 'reason'>,
): Plan | ProposalRefusal {
  const situation = situationOf(agent, context.incident, context.nowMs);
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
        : stepsOfChoice(step.choice, situation, writtenCount > 0);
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

/**
 * An entry is drafted as if the model had chosen it alone, and is refused for the same reasons.
 * @param followsWrittenStep then a restart makes that step take effect, even where it would be futile by itself
 */
function stepsOfChoice(
  choice: MenuChoice,
  situation: Situation | null,
  followsWrittenStep: boolean,
): readonly PlanStep[] | ProposalRefusal {
  // The last offer is the general move, whose steps need nothing from a playbook.
  const offer = situation && offersForChoice(situation, choice, offersOfRules(situation)).at(-1);
  if (!offer) return proposalRefusal('PROPOSAL_NOT_APPLICABLE', templated(phrase('that entry no longer applies')));
  const isExempt = followsWrittenStep && (choice.action === 'restart' || choice.action === 'start');
  const candidate = candidateOf(offer, { ...situation, last: null });
  const why = isExempt ? null : whyRefused(candidate, situation);
  // The guard judges the whole plan later, and tells a denial from a wait.
  if (why !== null && canonicalJson(why) !== canonicalJson(lastingDenialOf(candidate)))
    return proposalRefusal('DRAFT_DENIED', why);
  const { steps, checks } = offer.draft;
  return checks.length === 0 ? steps : steps.map((step) => ({ ...step, checks }));
}
