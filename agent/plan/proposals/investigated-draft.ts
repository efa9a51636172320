import type { DraftBrief } from '../../../model/investigation/investigated-draft.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { ProposedStep } from '../../../model/plans/proposal.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { effectiveMode } from '../../guard/guard.ts';
import { onlyHasToWait } from '../../guard/waiting.ts';
import type { LlmOptions } from '../model/options.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import type { CandidateActionOffer } from './candidate-actions.ts';
import type { ProposalContext } from './context.ts';
import type { DraftForm } from './draft-form.ts';
import { mayBeDrafted, stepsOfOffer, triedFor } from './draft-offers.ts';
import { proposalOfInvestigation } from './investigated-draft-reply.ts';
import { investigatedDraftSchema, parseInvestigatedDraft } from './investigated-draft-schema.ts';
import { movesOfMenu } from './menu-moves.ts';
import { actionsForModel } from './named-moves.ts';
import { isProposalRefusal, proposalRefusal } from './refusal.ts';

interface Offer {
  readonly steps: ReadonlyMap<string, ProposedStep>;
  readonly whyNoPatch: Statement | null;
}

/**
 * The draft under `llm.investigate`, for which `investigate/` runs the model's tool loop. With `true` it needs something
 * that the model may draft, and is otherwise null. With `always` it does not: explaining needs no right to act.
 */
export function investigatedDraftForm(
  agent: AgentStateForPlanner,
  context: ProposalContext,
  options: LlmOptions,
  mayDraft: boolean,
): DraftForm | null {
  const isAlways = options.investigate === 'always';
  const steps =
    mayDraft && !context.explainsOnly ? offeredSteps(agent, context, isAlways) : new Map<string, ProposedStep>();
  const whyNoPatch = whyNoPatchIn(context, mayDraft);
  const { guard } = context.agent;
  const mayAct = mayDraft && !context.explainsOnly && effectiveMode(guard) !== 'observe';
  const actions = guard.policy.modelMoves && mayAct ? actionsForModel(context) : [];
  if (!isAlways && steps.size + actions.length === 0 && whyNoPatch !== null) return null;
  const tried = triedFor(context).map(({ plan, result }) => ({ plan: plan.summary, result }));
  const brief = { incidentId: context.incident.id, moves: [...steps.keys()], mayPatch: whyNoPatch === null };
  return formOf(
    { ...brief, ...(guard.policy.modelMoves && { actions }), tried, refused: null },
    { steps, whyNoPatch },
    options,
  );
}

function whyNoPatchIn(
  { agent: { guard, monitor }, incident, explainsOnly }: ProposalContext,
  mayDraft: boolean,
): Statement | null {
  if (explainsOnly) return templated(phrase('no engine reports anything to act on'));
  if (!mayDraft) return templated(phrase('llm.draft is not auto'));
  if (effectiveMode(guard) === 'observe') return templated(phrase('mode observe permits no change'));
  if (guard.policy.modelMoves && !monitor.integrations.some(({ actions }) => actions.includes('resource.patch')))
    return templated(phrase('No integration can patch {0}'), incident.entity.id);
  const isGranted = guard.policy.rules.some(({ effect, grants }) => effect !== 'deny' && grants.has('resource.patch'));
  return isGranted ? null : templated(phrase('no rule of the policy grants resource.patch'));
}

function offeredSteps(
  agent: AgentStateForPlanner,
  context: ProposalContext,
  isAlways: boolean,
): Map<string, ProposedStep> {
  // An investigation that starts at once is usually within the hold-down, which is over when the model answers.
  const afterWaiting = (offer: CandidateActionOffer): CandidateActionOffer =>
    isAlways && onlyHasToWait(context.agent, offer.plan, offer.verdict)
      ? { ...offer, verdict: { ...offer.verdict, effect: 'ask' } }
      : offer;
  const steps = movesOfMenu(agent, context, 'model').map(afterWaiting).filter(mayBeDrafted).flatMap(stepsOfOffer);
  return new Map(steps.map((step) => [[step.action, step.target, step.value].filter(Boolean).join(':'), step]));
}

function formOf(brief: DraftBrief, offer: Offer, options: LlmOptions): DraftForm {
  const isAlways = options.investigate === 'always';
  const { steps, whyNoPatch } = offer;
  return {
    request: {
      // The investigator writes the prompts, and keeps the budgets.
      system: '',
      user: JSON.stringify({ moves: brief.moves, mayPatch: brief.mayPatch }),
      maxCompletionTokens: 0,
      replySchema: investigatedDraftSchema(brief),
      timeoutMs: options.ask?.[isAlways ? 'perInvestigation' : 'perQuestion'].timeMs ?? options.timeoutMs,
      investigation: brief,
    },
    read({ reply, shown = [], subjects }) {
      const proposal = proposalOfInvestigation(reply, shown, { ...brief, steps }, subjects);
      if (!isAlways) return proposal;
      // Every reader sees the journal and the plan, so the model's words and quotations stay in its report.
      if (!isProposalRefusal(proposal)) return { ...proposal, reason: '', evidence: [] };
      if (proposal.code === 'DRAFT_EMPTY')
        return {
          ...proposal,
          message: templated(
            phrase('the model drafted no change; homeostat incident show {0} has its findings'),
            brief.incidentId,
          ),
        };
      const hasNoMove =
        (steps.size === 0 && !brief.actions?.length) || parseInvestigatedDraft(reply)?.steps.length === 0;
      return whyNoPatch !== null && hasNoMove && proposal.code !== 'REPLY_SHAPE'
        ? { ...proposalRefusal('DRAFT_DENIED', whyNoPatch), isFinal: true }
        : proposal;
    },
    corrected: ({ code, message: why, diff }) =>
      formOf({ ...brief, refused: { code, why, ...(diff && { diff }) } }, offer, options),
  };
}
