import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import { inLanguage } from '../../../model/messages/language.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import type { BriefQuestion, StepKind } from '../../../model/plans/brief.ts';
import { statement } from '../../../model/statement.ts';
import { workloadRef } from '../../analyze/services/service-graph.ts';
import { redactText } from '../../knowledge/redact.ts';
import { type BriefForms, briefFormsOf } from '../brief/brief.ts';
import { workloadsOfBrief } from '../brief/workloads-of-brief.ts';
import { menuOf } from '../menu/menu.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import type { DraftForm, DraftRefusal } from '../proposals/draft-form.ts';
import { investigatedDraftForm } from '../proposals/investigated-draft.ts';
import { proposalRefusal } from '../proposals/refusal.ts';
import { openModelProposalOf } from '../proposals/state.ts';
import { situationOf } from '../situation.ts';
import { actionsChosenIn } from './advice.ts';
import { earlierStepsOf } from './earlier-steps.ts';
import { isPredicted } from './news.ts';
import { type LlmOptions, planTimeoutMsOf, systemPromptOf } from './options.ts';
import { briefReplySchema, briefReplyTokensMax, readBriefReply, replyFields, stepsReplyTokensMax } from './reply.ts';
import { resolveSteps } from './resolve-steps.ts';
import { readerOfTeams, teamsOfIncident } from './team-reader.ts';

const writtenKinds: readonly StepKind[] = ['command', 'read', 'variable', 'file', 'menu'];
/** Of refused steps, the model is sent this much back. */
const echoedCharsMax = 4_000;

/**
 * The request that gives the model an incident's brief, and how its reply is read. Null until there is a diagnosis.
 * @param mayDraft whether the model may draft a repair of its own that is not on the menu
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
    ...(options.writesRepairs && mayDraft && { stepKinds: writtenKinds }),
  };
  const earlier = options.writesRepairs ? earlierStepsOf(agent.knowledge, incident) : '';
  const request = followedBy(requestOf(options, brief, question), earlier);
  const form: DraftForm = {
    request,
    read(answer, context) {
      const reply = readBriefReply(answer.reply, question);
      // A correction would keep the rules waiting past the deadline, so an invalid reply leaves them in charge.
      if ('error' in reply)
        return {
          ...proposalRefusal('DRAFT_INVALID', statement('draft-reply-invalid', reply)),
          isOfReply: true,
          isFinal: true,
        };
      const wantsTools = reply.readMore && reply.steps.length === 0 && actionsChosenIn(reply.advice).length === 0;
      // A second investigation would only draft again what already awaits approval.
      const mayUseTools = wantsTools && options.investigate && !openModelProposalOf(agent, incident.id);
      const next = mayUseTools ? investigatedDraftForm(agent, context, options, mayDraft) : null;
      const { advice, culprit, fallback } = reply;
      const repair = reply.steps.length === 0 ? null : resolveSteps({ reply, question, context });
      return { advice, culprit, fallback, repair, next };
    },
    corrected: (refusal, refusedReply) => ({
      ...form,
      request: followedBy(request, correctionOf(refusal, refusedReply)),
    }),
  };
  return form;
}

const followedBy = (request: DraftForm['request'], text: string): DraftForm['request'] => ({
  ...request,
  user: request.user + text,
  shorterUsers: request.shorterUsers?.map((user) => user + text) ?? [],
});

function correctionOf({ message }: DraftRefusal, reply: string): string {
  return [
    '\nYOUR LAST ANSWER WAS REFUSED, AND NOTHING HAS RUN',
    `Your answer: ${redactText(reply.slice(0, 2 * echoedCharsMax))
      .slice(0, echoedCharsMax)
      .toWellFormed()}`,
    `The reason: ${redactText(inLanguage('en', () => renderStatement(message)))}`,
    'Give your whole answer again, with corrected steps or with none.\n',
  ].join('\n');
}

/** The prompt and the reply's schema grow only by what this menu needs. */
function requestOf(options: LlmOptions, brief: BriefForms, question: BriefQuestion): DraftForm['request'] {
  const mayObject = brief.menu.some(({ verdict, target }) => verdict === 'auto' && target !== null);
  const additions = [
    ...(mayObject ? [{ prompt: 'objection', fields: ['risk'] } as const] : []),
    ...(question.menu.some(({ params }) => params) ? [{ prompt: 'parameters', fields: ['values'] } as const] : []),
    ...(question.stepKinds ? [{ prompt: 'writing', fields: ['steps', 'mayLose'] } as const] : []),
  ];
  return {
    system: systemPromptOf(options, 'plan') + additions.map(({ prompt }) => systemPromptOf(options, prompt)).join(''),
    user: brief.text,
    shorterUsers: brief.shorter,
    replySchema: briefReplySchema(question, [...replyFields, ...additions.flatMap(({ fields }) => fields)]),
    // The rules wait no longer for steps, but they have no substitute for them, so a late reply is still worth having.
    timeoutMs: Math.max(planTimeoutMsOf(options), (question.stepKinds && options.ask?.perQuestion.timeMs) ?? 0),
    maxCompletionTokens: question.stepKinds ? stepsReplyTokensMax : briefReplyTokensMax,
    question,
  };
}
