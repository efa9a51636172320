import type { AgentCommand } from '../model/command.ts';
import { t } from '../model/messages/language.ts';
import { isWrittenPlan } from '../model/plans/written-steps.ts';
import type { Decision, Knowledge } from '../views/agent-api.ts';
import { continuingIncidentOf, recall } from '../views/agent-api.ts';
import type { UnderstoodLine } from '../views/commands/parse.ts';
import { isOnlyOffer, waitingDecisions } from '../views/current-decisions.ts';
import { isProposal } from '../views/proposal.ts';
import { planTitle } from '../views/situation/titles.ts';
import type { ChatTurn } from './turn.ts';

/** Turns `approve 0042` or `reject D-12` into the answer to one plan, or returns why it cannot. */
export function typedAnswer(knowledge: Knowledge, turn: ChatTurn, parsed: UnderstoodLine): AgentCommand | string {
  const { entry, args } = parsed;
  // A decision id always refers to the same plan, because a changed plan gets a new id.
  const decision = args.decisionId ? knowledge.decisions.get(args.decisionId) : seenDecision(knowledge, turn, parsed);
  if (decision !== undefined) {
    const answer = entry.name === 'approve' ? 'approve' : 'deny';
    return {
      type: 'answer',
      decisionId: decision.id,
      planHash: decision.plan.planHash,
      answer,
      reason: args.why ?? null,
    };
  }
  const choices = candidatesOf(knowledge, parsed).map(({ id, plan }) => `${entry.name} ${id} (${planTitle(plan)})`);
  return choices.length === 0
    ? t`No approval is pending there; nothing ran.`
    : t`Name the decision: ${choices.join(' | ')}. Nothing ran.`;
}

/** A bare `2` is an incident's number, but a person who reads "D-2" may type it too. */
function candidatesOf(knowledge: Knowledge, { args, line }: UnderstoodLine): Decision[] {
  if (args.incidentId === undefined) return [];
  const namesake = knowledge.decisions.get(`D-${Number(/ ([1-9]\d*)$/.exec(line)?.[1])}`);
  const others = namesake?.approval?.state === 'requested' ? [namesake] : [];
  return [...new Set([...waitingDecisions(knowledge, args.incidentId), ...others])];
}

/** The incident's plan, if the user cannot have had another in mind. */
function seenDecision(knowledge: Knowledge, { cards }: ChatTurn, parsed: UnderstoodLine): Decision | undefined {
  const { id } = continuingIncidentOf(recall(knowledge, parsed.args.incidentId!), parsed.args.incidentId!)!;
  const [only, ...others] = candidatesOf(knowledge, parsed);
  // Approving a written plan shows its text first, and waits for a yes.
  if (parsed.entry.name === 'approve' && only && others.length === 0 && isWrittenPlan(only.plan)) return only;
  const onlyOffer = () =>
    knowledge.decisions
      .values()
      .filter((one) => one.approval?.incidentId === id && isOnlyOffer(knowledge, one))
      .toArray()
      .at(-1);
  const seenId = cards ? cards.shownDecision(id) : onlyOffer()?.id;
  const isClear = candidatesOf(knowledge, parsed).every((one) => one.id === seenId && !isProposal(one.plan));
  return seenId && isClear ? knowledge.decisions.get(seenId) : undefined;
}
