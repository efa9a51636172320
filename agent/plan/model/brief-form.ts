import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { BriefQuestion, MenuChoice } from '../../../model/plans/brief.ts';
import { findsNothingToDo } from '../../../model/plans/brief.ts';
import { statement } from '../../../model/statement.ts';
import { workloadRef } from '../../analyze/services/service-graph.ts';
import { isHarmByModel } from '../../knowledge/model-advice.ts';
import type { LanguageModelRequest } from '../../ports.ts';
import { briefFormsOf } from '../brief/brief.ts';
import { correctionOf, earlierStepsOf } from '../brief/earlier-steps.ts';
import { workloadsOfBrief } from '../brief/workloads-of-brief.ts';
import { menuOf } from '../menu/menu.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import type { ProposalContext } from '../proposals/context.ts';
import type { DraftForm } from '../proposals/draft-form.ts';
import { proposalRefusal } from '../proposals/refusal.ts';
import { situationOf } from '../situation.ts';
import { actionsChosenIn } from './advice.ts';
import { isPredicted } from './news.ts';
import { type LlmOptions, planTimeoutMsOf } from './options.ts';
import { readBriefReply } from './reply.ts';
import { explanationText, type ModelRequest, requestOf } from './request.ts';
import { type MenuStep, repairOfEntry, resolveSteps } from './resolve-steps.ts';
import { type OfferedSteps, offeredStepsOf } from './step-kinds.ts';
import { stepsOfChoice } from './steps-of-choice.ts';
import { readerOfTeams, teamsOfIncident } from './team-reader.ts';

/**
 * The one request to the model about an incident, and how its reply is read. Null until there is a diagnosis.
 * @param occasion `requested` if an operator has run `plan draft`
 */
export function briefForm(
  agent: AgentStateForPlanner,
  context: ProposalContext,
  occasion: 'requested' | 'fault' | 'anomaly',
): DraftForm | null {
  const { advice: configured } = agent.options;
  if (configured === null || context.signals.length === 0) return null;
  // Reading with tools costs many briefs, so a minor anomaly gets them only once it has been found to be harm.
  const isBriefOnly =
    occasion === 'anomaly' && context.incident.severity === 4 && !isHarmByModel(agent.knowledge, context.incident.id);
  const options = isBriefOnly ? { ...configured, investigate: false } : configured;
  const offered = offeredStepsOf(context, options, occasion === 'requested' || options.draft === 'auto');
  const asked = context.explainsOnly
    ? explanationRequest(context, options, offered)
    : briefRequest(agent, context, options, offered);
  if (asked === null) return null;
  const question: BriefQuestion = { ...asked.question, ...(occasion === 'anomaly' && { isAboutAnomaly: true }) };
  const request = { ...asked, question, timeoutMs: timeoutMsOf(options, question) };
  // Without `llm.plans` the planner follows no advice, so the first choice is proposed like steps.
  const isFollowed = options.plans === true && !context.explainsOnly;
  const menuStepOf = (choice: MenuChoice): MenuStep => ({
    kind: 'menu',
    choice,
    draft: (...present) => stepsOfChoice(agent, choice, ...present),
  });
  const form: DraftForm = {
    request,
    read({ reply: text, subjects }, present) {
      const reply = readBriefReply(text, question, subjects);
      // A correction would keep the rules waiting past the deadline, so an invalid reply leaves them in charge.
      if ('error' in reply) return proposalRefusal('DRAFT_INVALID', statement('draft-reply-invalid', reply));
      const { advice, blame, fallback, steps } = reply;
      const written =
        steps.length === 0 ? null : resolveSteps({ reply, question, subjects, offered, context: present, menuStepOf });
      const finding = findsNothingToDo(advice) ? 'calm' : 'fault';
      if (isFollowed) return { advice, blame, finding, fallback, repair: written };
      const [first] = actionsChosenIn(advice);
      return { advice: null, blame, finding, fallback: [], repair: first ? repairOfEntry(menuStepOf(first)) : written };
    },
    corrected: (refusal, reply) => ({
      ...form,
      request: {
        ...followedBy(request, correctionOf(refusal.message, reply)),
        question: { ...question, refused: { why: refusal.message, ...(refusal.diff && { diff: refusal.diff }) } },
      },
    }),
  };
  return form;
}

function briefRequest(
  agent: AgentStateForPlanner,
  { incident, nowMs }: ProposalContext,
  options: LlmOptions,
  { whyNoPatch: _, ...offered }: OfferedSteps,
): ModelRequest | null {
  const situation = situationOf(agent, incident, nowMs);
  if (situation === null) return null;
  const { inventory, instancesOfWorkload } = situation.topology;
  const { mayRead } = readerOfTeams(inventory, teamsOfIncident(agent.knowledge, inventory, incident));
  const workloadIds = workloadsOfBrief(agent, incident, nowMs, mayRead);
  const menu = menuOf(situation, workloadIds);
  // `llm.investigate: true` by itself is no consent to send what the inspections find.
  const mayInspect = options.plans === true || options.investigate === 'always';
  const brief = briefFormsOf(agent, { incident, workloadIds, menu, mayRead, mayInspect, nowMs });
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
    inspects: mayInspect,
    ...(options.investigate && { tools: 'beside-brief' as const }),
    ...offered,
  };
  const mayObject =
    options.plans === true && brief.menu.some(({ verdict, target }) => verdict === 'auto' && target !== null);
  const request = requestOf(options, question, { user: brief.text, shorterUsers: brief.shorter }, mayObject);
  return options.writesRepairs ? followedBy(request, earlierStepsOf(agent.knowledge, incident)) : request;
}

/** No engine reports anything from which a brief could be written, so the investigator reads ahead with the tools. */
function explanationRequest(
  { incident }: ProposalContext,
  options: LlmOptions,
  { stepKinds = [] }: OfferedSteps,
): ModelRequest {
  const question = { incidentId: incident.id, menu: [], subjects: [], isPredicted: false, inspects: false };
  return requestOf(options, { ...question, stepKinds, tools: 'without-brief' }, explanationText);
}

/** The rules wait no longer for steps or findings, but they have no substitute for those, so a late reply is worth having. */
function timeoutMsOf(options: LlmOptions, { stepKinds }: BriefQuestion): number {
  const budget = options.ask?.[options.investigate === 'always' ? 'perInvestigation' : 'perQuestion'];
  return Math.max(planTimeoutMsOf(options), (stepKinds && budget?.timeMs) ?? 0);
}

function followedBy<Request extends Pick<LanguageModelRequest, 'user' | 'shorterUsers'>>(
  request: Request,
  text: string,
): Request {
  return {
    ...request,
    user: request.user + text,
    shorterUsers: request.shorterUsers?.map((user) => user + text) ?? [],
  };
}
