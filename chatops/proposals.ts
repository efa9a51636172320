import type { CommandResult, ProposalCommand } from '../model/command.ts';
import type { DecisionId, IncidentId } from '../model/entity.ts';
import { t, term } from '../model/messages/language.ts';
import type { CandidateAction, ProposalResult } from '../model/plans/proposal.ts';
import { escapeForDisplay } from '../model/text.ts';
import type { RequiredApprover } from '../views/approver.ts';
import type { CommandArguments } from '../views/commands/arguments.ts';
import {
  candidateToStep,
  candidateVerdictText,
  parseProposalSteps,
  proposalResultLines,
  proposedStepText,
  reversibilityText,
} from '../views/proposal-steps.ts';
import { incidentConfirmationNumber } from './approval-message.ts';
import { type ChatMessage, clipText, textChatMessage } from './message.ts';

type ProposalCommandName = 'moves' | 'rehearse' | 'propose' | 'draft';

/** One user's conversation with the agent about a proposal. Texts are rendered when sent, in the user's language. */
export interface ProposalConversation {
  submit(command: ProposalCommand): Promise<CommandResult>;
  approverOf(proposed: ProposalResult): RequiredApprover | null;
  follow(decisionId: DecisionId): void;
  /** Replies publicly. */
  reply(render: () => ChatMessage): Promise<void>;
  /** Replies only to the user. */
  replyPrivately(render: () => string): Promise<void>;
}

/** Maximum lines per reply, and items per list. Slack messages are cut off after 12. */
const linesMax = 10;

/**
 * Handles the chat commands for proposing a plan: `moves` lists possible actions, `rehearse` does a dry run, `propose`
 * submits the plan, and `draft` asks the LLM for one.
 */
export async function handleProposalCommand(
  conversation: ProposalConversation,
  name: ProposalCommandName,
  args: CommandArguments,
): Promise<void> {
  const incidentId = args.incidentId!;
  if (name === 'draft') {
    await conversation.replyPrivately(() => t`Asking the model for a draft; that can take minutes.`);
    return submit(conversation, { type: 'draft-plan', incidentId });
  }
  const listed = await conversation.submit({ type: 'list-moves', incidentId });
  if (!listed.ok) return replyWithRefusal(conversation, listed);
  const candidates = listed.moves ?? [];
  if (name === 'moves') return conversation.reply(() => candidatesMessage(incidentId, candidates));
  const { steps: stepArgs = [], why: reason = null } = args;
  const number = incidentConfirmationNumber(incidentId);
  const parsed = parseProposalSteps(stepArgs, candidates);
  if (!parsed.ok) {
    // Parse again when the reply is rendered, to get the error message in the user's language.
    const why = () => (parseProposalSteps(stepArgs, candidates) as typeof parsed).message;
    return conversation.replyPrivately(
      () => t`${why()}. Example: ${name} ${number} A1. To list the moves: moves ${number}`,
    );
  }
  const proposal = { steps: parsed.steps, clears: null, reason };
  const dryRun = name === 'rehearse';
  return submit(conversation, { type: 'propose', incidentId, proposal, origin: 'person', dryRun });
}

async function submit(conversation: ProposalConversation, command: ProposalCommand): Promise<void> {
  const result = await conversation.submit(command);
  if (!result.ok) return replyWithRefusal(conversation, result);
  const { message, proposed } = result;
  if (proposed?.decisionId && proposed.effect !== 'deny') conversation.follow(proposed.decisionId);
  // The restart of a workload may have become more steps than a proposal can name.
  const typed =
    command.type === 'propose' && command.proposal.steps.length !== proposed?.steps.length && command.proposal;
  await conversation.reply(() => {
    const approver = conversation.approverOf(proposed!);
    const next = nextText(command.incidentId, { ...proposed!, ...(typed && { steps: typed.steps }) }, approver);
    const lines = [
      ...proposalResultLines(proposed!).slice(0, linesMax),
      ...(approver ? [approver.text] : []),
      t`next: ${next}`,
    ];
    return textChatMessage(
      escapeForDisplay(message),
      lines.map((line) => escapeForDisplay(line)),
    );
  });
}

function replyWithRefusal(
  conversation: ProposalConversation,
  { message, hint }: CommandResult & { ok: false },
): Promise<void> {
  return conversation.replyPrivately(() => t`${message}. Nothing happened${hint === null ? '' : ` (${hint})`}.`);
}

function nextText(
  incidentId: IncidentId,
  { decisionId, effect, steps, lacksApprover }: ProposalResult,
  approver: RequiredApprover | null,
): string {
  if (lacksApprover) return `incident ${incidentConfirmationNumber(incidentId)}`;
  if (effect === 'deny') return `moves ${incidentConfirmationNumber(incidentId)}`;
  if (decisionId === null)
    return `propose ${incidentConfirmationNumber(incidentId)} ${steps.map(proposedStepText).join(' ')}`;
  if (approver === null) return `why ${decisionId}`;
  return approver.callerMayApprove ? `approve ${decisionId}` : t`ask an approver to run ${`approve ${decisionId}`}`;
}

function candidatesMessage(incidentId: IncidentId, candidates: readonly CandidateAction[]): ChatMessage {
  if (candidates.length === 0) return textChatMessage(t`no action can be proposed for ${incidentId}`);
  const lists = Array.from({ length: Math.ceil(candidates.length / linesMax) }, (_, index) => {
    const part = candidates.slice(index * linesMax, (index + 1) * linesMax);
    return { heading: `${part[0]!.id} – ${part.at(-1)!.id}`, items: part.map(candidateText) };
  });
  const first = candidates.find(({ effect }) => effect !== 'deny');
  const next = first ? [t`next: ${`rehearse ${incidentConfirmationNumber(incidentId)} ${first.id}`}`] : [];
  return { ...textChatMessage(t`Moves for ${incidentId}`, next), lists };
}

function candidateText(candidate: CandidateAction): string {
  const others = candidate.values.length < 2 ? '' : ` (${t`values: ${candidate.values.join(' ')}`})`;
  const about =
    candidate.deniedBecause === null
      ? `, ${t`risk ${term(candidate.risk)}`}, ${reversibilityText(candidate)}`
      : `: ${clipText(candidate.deniedBecause, 80)}`;
  return escapeForDisplay(
    `${candidate.id} ${proposedStepText(candidateToStep(candidate))}${others} – ${candidateVerdictText(candidate.effect)}${about}`,
  );
}
