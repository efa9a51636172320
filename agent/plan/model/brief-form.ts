import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import type { BriefQuestion } from '../../../model/plans/brief.ts';
import { statement } from '../../../model/statement.ts';
import { workloadRef } from '../../analyze/services/service-graph.ts';
import { type BriefForms, briefFormsOf } from '../brief/brief.ts';
import { workloadsOfBrief } from '../brief/workloads-of-brief.ts';
import { menuOf } from '../menu/menu.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import type { DraftForm } from '../proposals/draft-form.ts';
import { investigatedDraftForm } from '../proposals/investigated-draft.ts';
import { proposalRefusal } from '../proposals/refusal.ts';
import { openModelProposalOf } from '../proposals/state.ts';
import { situationOf } from '../situation.ts';
import { actionsChosenIn } from './advice.ts';
import { isPredicted } from './news.ts';
import { type LlmOptions, systemPromptOf } from './options.ts';
import { briefReplySchema, briefReplyTokensMax, defaultPlanTimeoutMs, readBriefReply, replyFields } from './reply.ts';
import { readerOfTeams, teamsOfIncident } from './team-reader.ts';

/**
 * The request that gives the model an incident's brief, and how its reply is read. Null until there is a diagnosis.
 * @param mayDraft whether the model may draft a repair of its own if it goes on to read with its tools
 */
export function briefForm(
  agent: AgentStateForPlanner,
  incident: Incident,
  nowMs: number,
  mayDraft: boolean,
): DraftForm | null {
  const { advice: options } = agent.options;
  const situation = situationOf(agent, incident, nowMs);
  if (options === null || situation === null) return null;
  const { inventory, instancesOfWorkload } = situation.topology;
  const { mayRead } = readerOfTeams(inventory, teamsOfIncident(agent.knowledge, inventory, incident));
  const workloadIds = workloadsOfBrief(agent, incident, nowMs, mayRead);
  const menu = menuOf(situation, workloadIds);
  const brief = briefFormsOf(agent, { incident, workloadIds, menu, mayRead, mayInspect: true, nowMs });
  const replicasOf = (id: string): EntityRef[] =>
    instancesOfWorkload.get(id)?.map((instance) => ({ kind: 'instance', id: instance.id })) ?? [];
  const subjects = [
    ...workloadIds.flatMap((id) => [workloadRef(id), ...replicasOf(id)]),
    ...menu.flatMap(({ target }) => target ?? []),
  ];
  const question: BriefQuestion = {
    incidentId: incident.id,
    menu: menu
      .filter(({ id }) => brief.menu.some((shown) => shown.id === id))
      .map(({ id, action, target, value, does, params }) => ({
        id,
        action,
        target,
        value,
        does,
        ...(params && { params }),
      })),
    subjects: [...new Map(subjects.map((entity) => [entityKey(entity), entity])).values()],
    isPredicted: isPredicted(situation.moveScope?.signals ?? []),
    inspects: true,
  };
  const form: DraftForm = {
    request: requestOf(options, brief, question),
    read(answer, context) {
      const reply = readBriefReply(answer.reply, question);
      // A correction would keep the rules waiting past the deadline, so an invalid reply leaves them in charge.
      if ('error' in reply)
        return {
          ...proposalRefusal('DRAFT_INVALID', statement('draft-reply-invalid', reply)),
          isOfReply: true,
          isFinal: true,
        };
      const wantsTools = reply.readMore && actionsChosenIn(reply.advice).length === 0;
      // A second investigation would only draft again what already awaits approval.
      const mayUseTools = wantsTools && options.investigate && !openModelProposalOf(agent, incident.id);
      const next = mayUseTools ? investigatedDraftForm(agent, context, options, mayDraft) : null;
      return { advice: reply.advice, culprit: reply.culprit, next };
    },
    corrected: () => form,
  };
  return form;
}

/** The prompt and the reply's schema grow only by what this menu needs. */
function requestOf(options: LlmOptions, brief: BriefForms, question: BriefQuestion): DraftForm['request'] {
  const mayObject = brief.menu.some(({ verdict, target }) => verdict === 'auto' && target !== null);
  const additions = [
    ...(mayObject ? [{ prompt: 'objection', field: 'risk' } as const] : []),
    ...(question.menu.some(({ params }) => params) ? [{ prompt: 'parameters', field: 'values' } as const] : []),
  ];
  return {
    system: systemPromptOf(options, 'plan') + additions.map(({ prompt }) => systemPromptOf(options, prompt)).join(''),
    user: brief.text,
    shorterUsers: brief.shorter,
    replySchema: briefReplySchema(question, [...replyFields, ...additions.map(({ field }) => field)]),
    timeoutMs: options.planTimeoutMs ?? defaultPlanTimeoutMs,
    maxCompletionTokens: briefReplyTokensMax,
    question,
  };
}
