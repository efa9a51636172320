import type { Incident } from '../../../model/incident.ts';
import { phrase } from '../../../model/messages/language.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import { candidateActionsMax } from '../../../model/plans/proposal.ts';
import { templated } from '../../../model/statement.ts';
import { minuteMs } from '../../../model/time.ts';
import { effectiveMode } from '../../guard/guard.ts';
import { isAlike, isSameChoice } from '../../guard/menu-choices.ts';
import type { Decision } from '../../knowledge/knowledge-types.ts';
import { redactText } from '../../knowledge/redact.ts';
import { candidateOf } from '../candidate.ts';
import { choiceOf, type PlannedEntry } from '../menu/choices.ts';
import { incidentMenuOf } from '../menu/incident-menu.ts';
import { byNearnessIn, sparesBystanders } from '../menu/suspects.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import { incidentPlanningOf } from '../planner-state.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import type { ProposalContext } from '../proposals/context.ts';
import type { DraftForm } from '../proposals/draft-form.ts';
import { proposalRefusal } from '../proposals/refusal.ts';
import { situationOf } from '../situation.ts';
import { offersOfRules } from '../sources/source-table.ts';
import { choiceLeadsMs } from './advice.ts';
import { type LlmOptions, systemPromptOf } from './options.ts';
import { type PlaceholderBrief, placeholderBriefOf } from './placeholder-brief.ts';
import { placeholderReplySchema, readPlaceholderReply } from './placeholder-reply.ts';

const replyTokensMax = 400;
/** The model may prefer only a plan that ends this soon, so a bad choice delays the rules' own by under 10 min. */
const runMsMax = 7 * minuteMs;

type Agent = AgentStateForPlanner;

/**
 * The request with a brief of placeholders. Null if the model could choose nothing.
 * @param unsure the rules' decision, if the model is only to say which of the plans behind it it prefers
 */
export function placeholderForm(agent: Agent, context: ProposalContext, unsure?: Decision): DraftForm | null {
  const { advice: options } = agent.options;
  if (options === null || effectiveMode(agent.guard) === 'observe') return null;
  const rivals = unsure && rivalsOf(agent, context.incident, unsure, context.nowMs);
  if (rivals?.length === 0) return null;
  const { entries: all } = incidentMenuOf(agent, context);
  const own = unsure && choiceOf(unsure.plan, context.topology);
  const rulesChoice =
    own &&
    (all.find((entry) => isSameChoice(entry, own)) ?? all.find((entry) => isAlike(entry, own, context.topology)));
  const isOffered = (entry: PlannedEntry) =>
    rivals ? rivals.some((rival) => isSameChoice(rival, entry)) : sparesBystanders(context, entry.draft?.steps ?? []);
  const actions = all
    .filter((entry) => entry.draft !== null && entry.verdict !== 'deny' && entry !== rulesChoice && isOffered(entry))
    .toSorted(byNearnessIn(context))
    .slice(0, candidateActionsMax - 2);
  if (actions.length === 0 || (unsure && !rulesChoice)) return null;
  const entries = [rulesChoice ?? [], actions, all.filter(({ action }) => action === 'hand-over')].flat();
  const brief = { ...placeholderBriefOf(context, entries), ...(rulesChoice && { rulesChoice: rulesChoice.id }) };
  return formOf(agent, options, { brief, entries, unsure });
}

/** The other plans among which the rules chose this decision, as the menu names them. */
function rivalsOf(agent: Agent, incident: Incident, { plan }: Decision, nowMs: number) {
  const situation = situationOf(agent, incident, nowMs);
  if (situation === null) return [];
  const { considered } = incidentPlanningOf(agent.planner, incident.id);
  const own = choiceOf(plan, situation.topology);
  return offersOfRules(situation)
    .filter(({ draft }) => !isPageOnlyPlan(draft) && endsSoon(draft))
    .filter((offer) => considered.includes(candidateOf(offer, situation).plan.planHash))
    .map(({ draft }) => choiceOf(draft, situation.topology))
    .filter((choice) => !isSameChoice(choice, own));
}

const endsSoon = ({ steps, verification: { afterMs, withinMs, inconclusive } }: PlanDraft): boolean =>
  inconclusive !== 'hold' &&
  steps.reduce((sum, { timeoutMs }) => sum + timeoutMs, Math.max(afterMs, withinMs)) <= runMsMax;

interface Asked {
  readonly brief: PlaceholderBrief;
  readonly entries: readonly PlannedEntry[];
  readonly unsure: Decision | undefined;
}

function formOf(agent: Agent, options: LlmOptions, asked: Asked): DraftForm {
  const { brief, entries, unsure } = asked;
  return {
    request: {
      decisionId: unsure?.id ?? 'D-0',
      system: systemPromptOf(options, 'placeholders'),
      user: redactText(JSON.stringify(brief)),
      replySchema: placeholderReplySchema(entries),
      timeoutMs: options.timeoutMs,
      maxCompletionTokens: replyTokensMax,
    },
    read({ reply }, { nowMs }) {
      const read = readPlaceholderReply(reply, brief.rulesChoice, entries);
      // The rules have a plan while they are unsure, so a correction is not worth its tokens.
      if ('error' in read)
        return { ...proposalRefusal(read.error, read.why), isOfReply: true, ...(unsure && { isFinal: true }) };
      if (read.result !== 'used' || unsure === undefined || mayBeReplaced(agent, unsure, nowMs)) return read;
      const why = templated(phrase('{0}, but the reply came too late'), read.why);
      return { result: 'late', why, explanation: read.explanation };
    },
    corrected: ({ code }) =>
      formOf(agent, options, { ...asked, brief: { ...brief, errors: [...(brief.errors ?? []), code] } }),
  };
}

function mayBeReplaced({ planner, executions }: Agent, { id, plan, outcome, approval }: Decision, nowMs: number) {
  const hasBegun = outcome !== null || executions.has(id) || approval?.state === 'approved';
  const isCurrent = incidentPlanningOf(planner, plan.incidentId).current === id;
  return isCurrent && !hasBegun && Math.abs(nowMs - plan.atMs) < choiceLeadsMs;
}
